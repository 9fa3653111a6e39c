/**
 * `setTimeout` and its relatives, and `node:timers/promises`. Each timeout is one alarm of the event loop.
 *
 * Not modelled: Node.js's lists of timers by duration, the warning for a delay that overflows, and the effect of
 * `unref` on an immediate.
 */
import { abortError, requireFunction } from "../errors.ts";
import { host, status } from "../host.ts";
import { cancelAlarm, MS, queueImmediate, Reference, setAlarm, type Alarm } from "./loop.ts";
import { current, microtasks, noteOrigin, taskOf, ticks, type Task } from "./tasks.ts";
import { hiddenRoots, onReset, perBoot } from "../reset.ts";

type Callback = (...parameters: any[]) => void;

const MAX_DELAY_MS = 2 ** 31 - 1;
let lastId = 0;
onReset(() => (lastId = 0));
/** The timers that were converted to a number, which `clearTimeout` also accepts. Emptied before each boot. */
const timersById = perBoot(new Map<number, Timeout>());

const referenceOf = Symbol("reference");

/** What timeouts and immediates share: `ref` and `unref`, which decide whether one keeps the process alive. */
class Handle {
  _destroyed = false;
  readonly [referenceOf] = new Reference();

  ref(): this {
    this[referenceOf].isWanted = true;
    return this;
  }

  unref(): this {
    this[referenceOf].isWanted = false;
    return this;
  }

  hasRef(): boolean {
    return this[referenceOf].isWanted;
  }

  [Symbol.dispose ?? Symbol.for("nodejs.dispose")](): void {
    clearTimeout(this);
    clearImmediate(this);
  }
}

export class Timeout extends Handle {
  readonly _idleTimeout: number;
  readonly #kind: "setTimeout" | "setInterval";
  readonly #task: Task;
  #alarm: Alarm | undefined;
  #isCleared = false;
  #id: number | undefined;

  constructor(kind: "setTimeout" | "setInterval", callback: Callback, delayMs: unknown, parameters: unknown[]) {
    super();
    requireFunction(callback);
    const delay = Number(delayMs);
    this._idleTimeout = delay >= 1 && delay <= MAX_DELAY_MS ? Math.trunc(delay) : 1;
    this.#kind = kind;
    // A task is a callback with the asynchronous context in which it was created.
    this.#task = taskOf(() => {
      if (kind === "setInterval") this.refresh();
      else {
        this._destroyed = true;
        this[referenceOf].isActive = false;
      }
      callback.apply(this, parameters);
    });
    this.refresh();
  }

  refresh(): this {
    if (this.#isCleared) return this;
    cancelAlarm(this.#alarm);
    this._destroyed = false;
    this[referenceOf].isActive = true;
    this.#alarm = setAlarm(this.#kind, this._idleTimeout * MS, this.#task);
    return this;
  }

  close(): this {
    cancelAlarm(this.#alarm);
    this._destroyed = true;
    this.#isCleared = true;
    this[referenceOf].isActive = false;
    if (this.#id !== undefined) timersById.delete(this.#id);
    return this;
  }

  [Symbol.toPrimitive](): number {
    if (this.#id === undefined) {
      lastId += 1;
      this.#id = lastId;
    }
    timersById.set(this.#id, this);
    return this.#id;
  }
}

class Immediate extends Handle {}

hiddenRoots.push(Timeout, Immediate);

/**
 * For Node.js's own timeouts. A hunt chooses fault durations from the timers that are reported to it, and these are
 * not.
 */
export const setInternalTimeout = (callback: Callback, delayMs: number): Timeout =>
  new Timeout("setTimeout", callback, delayMs, []);

/** Creates a timer for the user's program, and reports it to the simulator if it lasts a second or more. */
function programTimer(...given: ConstructorParameters<typeof Timeout>): Timeout {
  const timer = new Timeout(...given);
  if (timer._idleTimeout >= 1_000 && !status.hasEnded) host.noteTimer(given[0], timer._idleTimeout * MS);
  return timer;
}

export function setTimeout(callback: Callback, delayMs?: unknown, ...parameters: unknown[]): Timeout {
  return programTimer("setTimeout", callback, delayMs, parameters);
}

export function setInterval(callback: Callback, delayMs?: unknown, ...parameters: unknown[]): Timeout {
  return programTimer("setInterval", callback, delayMs, parameters);
}

export function clearTimeout(timer: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === "number" || typeof timer === "string") timersById.get(Number(timer))?.close();
}

export function setImmediate(callback: Callback, ...parameters: unknown[]): Immediate {
  requireFunction(callback);
  const immediate = new Immediate();
  queueImmediate(taskOf(() => immediate._destroyed || callback.apply(immediate, parameters)));
  return immediate;
}

export function clearImmediate(immediate: unknown): void {
  if (immediate instanceof Immediate) immediate._destroyed = true;
}

export function nextTick(callback: Callback, ...parameters: unknown[]): void {
  requireFunction(callback);
  noteOrigin();
  ticks.push({ scope: current.scope, run: () => callback(...parameters) });
}

export function queueMicrotask(callback: Callback): void {
  requireFunction(callback);
  noteOrigin();
  microtasks.push(taskOf(() => callback()));
}

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

/**
 * Resolves to `value`, or rejects if the signal aborts. `start` begins the wait, and returns a function to cancel it.
 */
function abortable<T>(value: T, { signal }: Options, start: (done: () => void) => () => void): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(abortError(signal));
    const onAbort = (): void => {
      cancel();
      reject(abortError(signal as AbortSignal));
    };
    const cancel = start(() => {
      signal?.removeEventListener("abort", onAbort);
      resolve(value);
    });
    signal?.addEventListener("abort", onAbort, { once: true });
  });
}

const sleep = <T>(delayMs?: number, value?: T, options: Options = {}): Promise<T | undefined> =>
  abortable(value, options, (done) => {
    const timer = setTimeout(done, delayMs);
    if (options.ref === false) timer.unref();
    return () => timer.close();
  });

const pause = <T>(value?: T, options: Options = {}): Promise<T | undefined> =>
  abortable(value, options, (done) => clearImmediate.bind(undefined, setImmediate(done)));

/** Yields once for each tick of an interval. Ticks that pass while the consumer is busy are counted, and not lost. */
async function* repeat<T>(delayMs?: number, value?: T, options: Options = {}): AsyncGenerator<T | undefined> {
  let ticksDue = 0;
  let wake: (() => void) | undefined;
  const interval = setInterval(() => {
    ticksDue += 1;
    wake?.();
  }, delayMs);
  if (options.ref === false) interval.unref();

  try {
    while (true) {
      if (ticksDue === 0 || options.signal?.aborted) {
        await abortable(undefined, options, (done) => {
          wake = done;
          return Object; // There is nothing to cancel.
        });
      }
      yield value;
      ticksDue -= 1;
    }
  } finally {
    interval.close();
  }
}

export const promises = {
  setTimeout: sleep,
  setImmediate: pause,
  setInterval: repeat,
  scheduler: {
    wait: (delayMs: number, options?: Options) => sleep(delayMs, undefined, options),
    yield: () => pause(),
  },
};

Reflect.set(setTimeout, Symbol.for("nodejs.util.promisify.custom"), sleep);
Reflect.set(setImmediate, Symbol.for("nodejs.util.promisify.custom"), pause);

export const timers = {
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout,
  clearInterval: clearTimeout,
  clearImmediate,
};
