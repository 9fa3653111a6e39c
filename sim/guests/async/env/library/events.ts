/**
 * `node:events`: the `events` package, with what Node.js has added since: `captureRejections`, `errorMonitor`, `on`,
 * and abort signals. Not modelled: the high and low water marks of `on`, whose queue is unbounded.
 */
import type * as NodeEvents from "node:events";
import { abortError } from "../errors.ts";
import { onReset } from "../reset.ts";
import { watchers } from "../scheduling/tasks.ts";
import { nextTick, queueMicrotask } from "../scheduling/timers.ts";

const Base = require("events/") as typeof NodeEvents.EventEmitter;
const errorMonitor = Symbol("events.errorMonitor");
const captureRejectionSymbol = Symbol.for("nodejs.rejection");
const { emit } = Base.prototype;

/** Wraps the package's constructor, which ignores its options, to support `captureRejections`. */
export const EventEmitter = function EventEmitter(this: any, options?: { captureRejections?: boolean }) {
  // Record the user's current line. A query builder such as Knex's is an emitter, and runs only once it is awaited.
  // By then the line that created it is no longer on the stack.
  watchers.onCallback?.();
  Reflect.apply(Base, this, []);
  if (options?.captureRejections === true || Reflect.get(EventEmitter, "captureRejections") === true) {
    this[capturesRejections] = true;
  }
} as unknown as typeof Base;

const capturesRejections = Symbol("captureRejections");

Object.defineProperties(EventEmitter, Object.getOwnPropertyDescriptors(Base));
Base.prototype.constructor = EventEmitter;
onReset(() => (Base.defaultMaxListeners = 10));

Base.prototype.emit = function (this: any, name: string | symbol, ...values: unknown[]): boolean {
  if (name === "error" && this._events?.[errorMonitor] !== undefined) this.emit(errorMonitor, ...values);
  if (this[capturesRejections] !== true || name === "error") return emit.call(this, name, ...values);

  // With `captureRejections`, a promise that a listener returns is watched for rejection.
  const onRejected = (error: unknown): void =>
    nextTick(() => {
      if (this[captureRejectionSymbol]) this[captureRejectionSymbol](error, name, ...values);
      else this.emit("error", error);
    });
  const listeners = this.rawListeners(name);
  for (const listener of listeners) listener.apply(this, values)?.then?.(undefined, onRejected);
  return listeners.length > 0;
};

type Listener = (...parameters: any[]) => void;
type Options = { readonly signal?: AbortSignal; readonly close?: readonly string[] };

function addAbortListener(signal: AbortSignal, listener: Listener): Disposable {
  // The event has passed, so Node.js calls the listener from a microtask.
  if (signal.aborted) queueMicrotask(() => listener());
  return { [Symbol.dispose]: listen(signal, "abort", listener) };
}

/** Subscribes to an emitter or an event target. Returns a function that unsubscribes. */
function listen(source: any, name: string, listener: Listener): () => void {
  if (typeof source.on === "function") source.on(name, listener);
  else source.addEventListener(name, listener);
  return () => {
    const remove = source.removeListener ?? source.removeEventListener;
    return remove.call(source, name, listener);
  };
}

/** Also calls `onError` for an `error` event or an abort. Returns the functions that unsubscribe. */
function listenUntilFailure(
  source: any,
  name: string,
  signal: AbortSignal | undefined,
  onEvent: Listener,
  onError: Listener,
) {
  if (signal?.aborted) throw abortError(signal);
  const unsubscribers = [listen(source, name, onEvent)];
  if (name !== "error" && typeof source.on === "function") unsubscribers.push(listen(source, "error", onError));
  if (signal !== undefined) unsubscribers.push(listen(signal, "abort", () => onError(abortError(signal))));
  return unsubscribers;
}

async function once(source: unknown, name: string, { signal }: Options = {}): Promise<unknown[]> {
  return new Promise((resolve, reject) => {
    const finish = (settle: Listener, value: unknown): void => {
      for (const unsubscribe of unsubscribers) unsubscribe();
      settle(value);
    };
    const unsubscribers = listenUntilFailure(
      source,
      name,
      signal,
      (...values) => finish(resolve, values),
      (error) => finish(reject, error),
    );
  });
}

/** `events.on`. Invariant: at most one of `unreadEvents` and `pendingReads` has items. */
export function on(source: unknown, name: string, { signal, close = [] }: Options = {}): AsyncIterableIterator<any[]> {
  const unreadEvents: unknown[][] = [];
  const pendingReads: Listener[] = [];
  // Set once no more events can come.
  let end: { error?: unknown } | undefined;

  const finish = (how: { error?: unknown }): void => {
    end ??= how;
    for (const unsubscribe of unsubscribers) unsubscribe();
    for (const resolve of pendingReads.splice(0)) resolve(next());
  };

  const next = (): Promise<IteratorResult<any>> => {
    if (unreadEvents.length > 0) return Promise.resolve({ value: unreadEvents.shift(), done: false });
    if (end === undefined) return new Promise((resolve) => pendingReads.push(resolve));

    // An error is delivered once, after the queued events. Later reads just end.
    const ending = end;
    end = {};
    return "error" in ending ? Promise.reject(ending.error) : Promise.resolve({ value: undefined, done: true });
  };

  const onEvent: Listener = (...value) =>
    pendingReads.length > 0 ? pendingReads.shift()?.({ value, done: false }) : unreadEvents.push(value);
  const unsubscribers = listenUntilFailure(source, name, signal, onEvent, (error) => finish({ error }));
  unsubscribers.push(...close.map((event) => listen(source, event, () => finish({}))));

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
  setMaxListeners: (count: number, ...emitters: any[]) =>
    emitters.forEach((emitter) => emitter.setMaxListeners?.(count)),
  addAbortListener,
});
