/** `node:events`: the `events` package, with the helpers that Node.js has added since. */
import type * as NodeEvents from "node:events";
import { abortError } from "../errors.ts";
import { onReset } from "../reset.ts";
import { watchers } from "../scheduling/tasks.ts";
import { nextTick } from "../scheduling/timers.ts";

const Base = require("events/") as typeof NodeEvents.EventEmitter;
const errorMonitor = Symbol("events.errorMonitor");
const captureRejectionSymbol = Symbol.for("nodejs.rejection");
const { emit } = Base.prototype;

/** The package's constructor ignores its options. */
export const EventEmitter = function EventEmitter(this: any, options?: { captureRejections?: boolean }) {
  // A query builder such as Knex's runs only once it is awaited, when its line is no longer on the stack.
  watchers.onCallback?.();
  Reflect.apply(Base, this, []);
  if (options?.captureRejections === true || Reflect.get(EventEmitter, "captureRejections") === true)
    this[capturing] = true;
} as unknown as typeof Base;

const capturing = Symbol("captureRejections");

Object.defineProperties(EventEmitter, Object.getOwnPropertyDescriptors(Base));
Base.prototype.constructor = EventEmitter;
onReset(() => (Base.defaultMaxListeners = 10));

Base.prototype.emit = function (this: any, name: string | symbol, ...values: unknown[]): boolean {
  if (name === "error" && this._events?.[errorMonitor] !== undefined) this.emit(errorMonitor, ...values);
  if (this[capturing] !== true || name === "error") return emit.call(this, name, ...values);
  const onRejected = (error: unknown): void =>
    nextTick(() =>
      this[captureRejectionSymbol] ? this[captureRejectionSymbol](error, name, ...values) : this.emit("error", error),
    );
  const listeners = this.rawListeners(name);
  for (const listener of listeners) listener.apply(this, values)?.then?.(undefined, onRejected);
  return listeners.length > 0;
};

type Listener = (...parameters: any[]) => void;
type Options = { readonly signal?: AbortSignal; readonly close?: readonly string[] };

/** Subscribes to an emitter or an event target. Returns what unsubscribes. */
function listen(source: any, name: string, listener: Listener): () => void {
  if (typeof source.on === "function") source.on(name, listener);
  else source.addEventListener(name, listener);
  return () => (source.removeListener ?? source.removeEventListener).call(source, name, listener);
}

function listenUntilFailure(
  source: any,
  name: string,
  signal: AbortSignal | undefined,
  onEvent: Listener,
  onError: Listener,
) {
  if (signal?.aborted) throw abortError(signal);
  const stops = [listen(source, name, onEvent)];
  if (name !== "error" && typeof source.on === "function") stops.push(listen(source, "error", onError));
  if (signal !== undefined) stops.push(listen(signal, "abort", () => onError(abortError(signal))));
  return stops;
}

async function once(source: unknown, name: string, { signal }: Options = {}): Promise<unknown[]> {
  return new Promise((resolve, reject) => {
    const ending = (settle: Listener, value: unknown): void => {
      for (const stop of stops) stop();
      settle(value);
    };
    const stops = listenUntilFailure(
      source,
      name,
      signal,
      (...values) => ending(resolve, values),
      (error) => ending(reject, error),
    );
  });
}

export function on(source: unknown, name: string, { signal, close = [] }: Options = {}): AsyncIterableIterator<any[]> {
  const queued: unknown[][] = [];
  const waiting: Listener[] = [];
  let end: { error?: unknown } | undefined;
  const finish = (how: { error?: unknown }): void => {
    end ??= how;
    for (const stop of stops) stop();
    for (const resolve of waiting.splice(0)) resolve(next());
  };
  const next = (): Promise<IteratorResult<any>> => {
    if (queued.length > 0) return Promise.resolve({ value: queued.shift(), done: false });
    if (end === undefined) return new Promise((resolve) => waiting.push(resolve));
    const last = end;
    end = {};
    return "error" in last ? Promise.reject(last.error) : Promise.resolve({ value: undefined, done: true });
  };
  const onEvent: Listener = (...value) =>
    waiting.length > 0 ? waiting.shift()?.({ value, done: false }) : queued.push(value);
  const stops = listenUntilFailure(source, name, signal, onEvent, (error) => finish({ error }));
  stops.push(...close.map((event) => listen(source, event, () => finish({}))));
  return {
    next,
    return() {
      finish({});
      return Promise.resolve({ value: undefined, done: true });
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

Object.assign(EventEmitter, {
  on,
  once,
  EventEmitter,
  errorMonitor,
  captureRejectionSymbol,
  captureRejections: false,
  getEventListeners: (emitter: any, name: string) => emitter.listeners?.(name) ?? [],
  getMaxListeners: (emitter: any) => emitter.getMaxListeners?.() ?? 10,
  setMaxListeners: (count: number, ...emitters: any[]) => emitters.forEach((one) => one.setMaxListeners?.(count)),
  addAbortListener: (signal: AbortSignal, listener: Listener) => ({
    [Symbol.dispose]: listen(signal, "abort", listener),
  }),
});
