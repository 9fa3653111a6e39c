/**
 * ECMAScript's Promise (ECMA-262 §27.2) on the environment's own microtask queue. A native promise reports an unhandled
 * rejection only to the host process, and only after the run. The bundler lowers async functions to use this class.
 *
 * The order of callbacks is observable, so the number of microtasks in each operation must not change.
 * Not modelled: promise hooks, and the event `rejectionHandled`.
 */
import { current, microtasks, noteOrigin, rejections, taskOf, watchers, type Scope, type Task } from "./tasks.ts";

type Callback = ((value: any) => unknown) | undefined;
type Settle = (value?: unknown) => void;
type State = "pending" | "fulfilled" | "rejected";

/** Marks a promise that only the environment settles, which saves creating its resolving functions. */
const INTERNAL = (): void => undefined;

// The class defines these, which gives the rest of this file access to its private members.
let resolvePromise: (promise: SimulatedPromise, value: unknown) => void;
let settlePromise: (promise: SimulatedPromise, state: State, value: unknown) => void;
let subscribe: (promise: SimulatedPromise, waiter: Waiter) => void;
let stateOf: (promise: SimulatedPromise) => State;

export const isPending = (promise: SimulatedPromise): boolean => stateOf(promise) === "pending";

interface Waiter {
  /** Queues the microtask that handles a promise's outcome. */
  queue(state: State, value: unknown): void;
}

/** The handlers of one `then`. It waits for the promise, and is then queued as a microtask that settles `result`. */
class Reaction implements Task {
  readonly scope: Scope = current.scope;
  state: State = "pending";
  value: unknown = undefined;
  readonly #onFulfilled: Callback;
  readonly #onRejected: Callback;
  readonly #result: SimulatedPromise;

  constructor(onFulfilled: unknown, onRejected: unknown, result: SimulatedPromise) {
    this.#onFulfilled = typeof onFulfilled === "function" ? (onFulfilled as Callback) : undefined;
    this.#onRejected = typeof onRejected === "function" ? (onRejected as Callback) : undefined;
    this.#result = result;
  }

  queue(state: State, value: unknown): void {
    this.state = state;
    this.value = value;
    microtasks.push(this);
  }

  run(): void {
    const handler = this.state === "fulfilled" ? this.#onFulfilled : this.#onRejected;
    if (handler === undefined) return settlePromise(this.#result, this.state, this.value);
    try {
      resolvePromise(this.#result, handler(this.value));
    } catch (error) {
      settlePromise(this.#result, "rejected", error);
    }
  }
}

export class SimulatedPromise {
  #state: State = "pending";
  #value: unknown = undefined;
  #reactions: Waiter[] | undefined = undefined;
  #isHandled = false;

  static {
    resolvePromise = (promise, value) => promise.#resolve(value);
    settlePromise = (promise, state, value) => promise.#settle(state, value);
    subscribe = (promise, waiter) => promise.#subscribe(waiter);
    stateOf = (promise) => promise.#state;
    Object.defineProperty(this, "name", { value: "Promise" });
    Object.defineProperty(this.prototype, Symbol.toStringTag, { value: "Promise", configurable: true });
  }

  constructor(executor: (resolve: Settle, reject: Settle) => void) {
    if (executor === INTERNAL) return;
    if (typeof executor !== "function") throw new TypeError(`Promise resolver ${String(executor)} is not a function`);

    noteOrigin();
    if (watchers.onExecutor === undefined) this.#follow(executor, undefined);
    else watchers.onExecutor(this, () => this.#follow(executor, undefined));
  }

  /** Calls an executor, or a thenable's `then`, with functions of which only the first call counts. */
  #follow(executor: (resolve: Settle, reject: Settle) => void, self: unknown): void {
    let isResolved = false;
    const resolve: Settle = (value) => {
      if (isResolved) return;
      isResolved = true;
      this.#resolve(value);
    };
    const reject: Settle = (reason) => {
      if (isResolved) return;
      isResolved = true;
      this.#settle("rejected", reason);
    };
    try {
      executor.call(self, resolve, reject);
    } catch (error) {
      reject(error);
    }
  }

  /** The resolution procedure: a thenable is followed in a later microtask, and any other value fulfils the promise. */
  #resolve(value: any): void {
    const mayBeThenable = (typeof value === "object" && value !== null) || typeof value === "function";
    if (!mayBeThenable) return this.#settle("fulfilled", value);

    try {
      if (value === this) throw new TypeError("Chaining cycle detected for promise #<Promise>");
      const { then } = value;
      if (typeof then === "function") microtasks.push(taskOf(() => this.#follow(then, value)));
      else this.#settle("fulfilled", value);
    } catch (error) {
      this.#settle("rejected", error);
    }
  }

  #settle(state: State, value: unknown): void {
    this.#state = state;
    this.#value = value;
    if (state === "rejected" && !this.#isHandled) {
      rejections.push({ promise: this, reason: value, isHandled: () => this.#isHandled });
    }

    if (this.#reactions !== undefined) for (const reaction of this.#reactions) reaction.queue(state, value);
    this.#reactions = undefined;
  }

  then(onFulfilled?: unknown, onRejected?: unknown): SimulatedPromise {
    const Kind = this.constructor as typeof SimulatedPromise;
    const result =
      Kind === SimulatedPromise
        ? new Kind(INTERNAL)
        : new (Kind?.[Symbol.species] ?? SimulatedPromise)(() => undefined);
    this.#subscribe(new Reaction(onFulfilled, onRejected, result));
    return result;
  }

  #subscribe(reaction: Waiter): void {
    this.#isHandled = true;
    if (this.#state !== "pending") reaction.queue(this.#state, this.#value);
    else if (this.#reactions === undefined) this.#reactions = [reaction];
    else this.#reactions.push(reaction);
  }

  catch(onRejected?: unknown): SimulatedPromise {
    return this.then(undefined, onRejected);
  }

  finally(onFinally?: () => unknown): SimulatedPromise {
    if (typeof onFinally !== "function") return this.then(undefined);
    return this.then(
      (value: unknown) => SimulatedPromise.resolve(onFinally()).then(() => value),
      (reason: unknown) =>
        SimulatedPromise.resolve(onFinally()).then(() => {
          throw reason;
        }),
    );
  }

  [Symbol.for("nodejs.util.inspect.custom")](
    _depth: number,
    options: object,
    inspect: (...parameters: unknown[]) => string,
  ): string {
    if (this.#state === "pending") return "Promise { <pending> }";
    return `Promise { ${this.#state === "rejected" ? "<rejected> " : ""}${inspect(this.#value, options)} }`;
  }

  static get [Symbol.species](): typeof SimulatedPromise {
    return this;
  }

  static resolve(value?: unknown): SimulatedPromise {
    if (value instanceof SimulatedPromise && value.constructor === this) return value;
    if (this !== SimulatedPromise) return new this((resolve) => resolve(value));
    noteOrigin();
    const promise = new SimulatedPromise(INTERNAL);
    promise.#resolve(value);
    return promise;
  }

  static reject(reason?: unknown): SimulatedPromise {
    return new this((_, reject) => reject(reason));
  }

  static withResolvers(): { promise: SimulatedPromise; resolve: Settle; reject: Settle } {
    const functions = {} as { resolve: Settle; reject: Settle };
    const promise = new this((resolve, reject) => Object.assign(functions, { resolve, reject }));
    return { promise, ...functions };
  }

  static try(act: (...parameters: unknown[]) => unknown, ...parameters: unknown[]): SimulatedPromise {
    return new this((resolve) => resolve(act(...parameters)));
  }

  // oxlint-disable-next-line id-denylist -- `Promise.all`
  static all(items: Iterable<unknown>): SimulatedPromise {
    return new this((resolve, reject) => collect(this, items, resolve, (promise, keep) => promise.then(keep, reject)));
  }

  static allSettled(items: Iterable<unknown>): SimulatedPromise {
    return new this((resolve) =>
      collect(this, items, resolve, (promise, keep) =>
        promise.then(
          (value: unknown) => keep({ status: "fulfilled", value }),
          (reason: unknown) => keep({ status: "rejected", reason }),
        ),
      ),
    );
  }

  static any(items: Iterable<unknown>): SimulatedPromise {
    return new this((resolve, reject) => {
      const fail = (errors: unknown[]): void => reject(new AggregateError(errors, "All promises were rejected"));
      collect(this, items, fail, (promise, keep) => promise.then(resolve, keep));
    });
  }

  static race(items: Iterable<unknown>): SimulatedPromise {
    return new this((resolve, reject) => {
      for (const item of items) this.resolve(item).then(resolve, reject);
    });
  }
}

/**
 * Calls `onAll` once `follow` has kept one result for each item. Invariant: `remaining` counts the missing results,
 * plus one until the loop has ended, so that it cannot reach zero early.
 */
function collect(
  Kind: typeof SimulatedPromise,
  items: Iterable<unknown>,
  onAll: (results: unknown[]) => void,
  follow: (promise: SimulatedPromise, keep: Settle) => void,
): void {
  const results: unknown[] = [];
  let remaining = 1;
  for (const item of items) {
    const at = results.push(undefined) - 1;
    remaining += 1;
    follow(Kind.resolve(item), (result) => {
      results[at] = result;
      remaining -= 1;
      if (remaining === 0) onAll(results);
    });
  }

  remaining -= 1;
  if (remaining === 0) onAll(results);
}

/**
 * V8 gives each generator function a separate prototype, and a lowered async function creates such a function in every
 * call. `runAsync` makes them all share this prototype instead.
 */
const sharedPrototype: Generator = Object.create(Object.getPrototypeOf(function* () {}).prototype);
const { next: resume, throw: resumeWithError } = sharedPrototype;

/** One call of an async function, lowered to a generator that yields each value that it awaits. */
class Coroutine implements Task, Waiter {
  scope: Scope = undefined;
  callers: Task["callers"] = undefined;
  readonly result = new SimulatedPromise(INTERNAL);
  readonly #generator: Generator;
  #state: State = "fulfilled";
  #value: unknown = undefined;

  constructor(generator: Generator) {
    this.#generator = generator;
  }

  queue(state: State, value: unknown): void {
    this.#state = state;
    this.#value = value;
    microtasks.push(this);
  }

  run(): void {
    try {
      const advance = this.#state === "fulfilled" ? resume : resumeWithError;
      const { done, value } = advance.call(this.#generator, this.#value);
      if (done) return resolvePromise(this.result, value);
      this.scope = current.scope;
      subscribe(SimulatedPromise.resolve(value), this);
    } catch (error) {
      settlePromise(this.result, "rejected", error);
    }
  }
}

/** Replaces esbuild's helper `__async`, and is several times as fast. */
export function runAsync(self: unknown, parameters: unknown[] | null, body: () => Generator): SimulatedPromise {
  body.prototype = sharedPrototype;
  let generator: Generator;
  try {
    generator = body.apply(self, parameters as []);
  } catch (error) {
    return SimulatedPromise.reject(error);
  }

  const coroutine = new Coroutine(generator);
  coroutine.callers = watchers.onCall?.(coroutine.result);
  const { scope } = current;
  coroutine.run();
  watchers.onReturn?.(scope);
  return coroutine.result;
}
