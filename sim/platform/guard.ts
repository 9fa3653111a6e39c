import { ambientBytes, ambientFraction, ambientNow, ambientUuid, clearAmbient } from "../protocol/ambient.ts";
import { AT_ONCE, ForbiddenError, PROMISE } from "../runtime/forbidden.ts";
import { cloneable, setCloningScope } from "../runtime/invariants/cloning.ts";
import { setScopeReader } from "../runtime/invariants/outer-names.ts";
import { scopesOf } from "./scopes.ts";

const CLOCK = "use ctx.now, this node's own clock";
const CHANCE = "for randomness, use ctx.pick, or ctx.setTimer with a range";
const TIMER = "use ctx.setTimer, and a handler in onTimer";
const OUTSIDE = "a protocol can use only its state and ctx";

/** By the advice for a protocol: that for `defineCrdt`. */
export const CURES_IN_CRDT: { readonly [cure: string]: string } = {
  [CLOCK]: "an update's clock is the field `now` of its third argument",
  [CHANCE]: "for randomness, an update calls `random(limit)` of its third argument",
};

type Globals = { [name: string]: unknown };

/** Returns undefined unless an `Ambient` is set. */
type Substitute = (argument: never) => unknown;

function forbid(what: string, cure: string): never {
  throw new ForbiddenError(what, cure);
}

/** What gives back each thing that is out of reach now. A second call takes it away again. */
const undo: (() => void)[] = [];

/** This entry of `undo` shows that all bans are in force. Observers call hooks during a run, and need not repeat them. */
const ALL_BANNED = (): void => {};

/**
 * Runs something with the machine's clock, chance and I/O out of reach: whoever calls one of them meets an error that
 * names the cure. Everything is as before when it returns or throws. It must not wait for promises. `mayPromise`: a module that
 * is loaded may make some, as libraries do; a run makes none.
 */
export function withoutMachine<T>(act: () => T, mayPromise = false): T {
  if (undo.includes(ALL_BANNED)) return act();

  const taken = undo.length;
  const replace = (target: object | undefined, name: string, value: unknown): void => {
    if (target === undefined || (target as Globals)[name] === undefined) return;
    let other = Object.getOwnPropertyDescriptor(target, name);
    Object.defineProperty(target, name, { value, configurable: true, writable: true, enumerable: other?.enumerable ?? false });
    undo.push(() => {
      const present = Object.getOwnPropertyDescriptor(target, name);
      if (other === undefined) delete (target as Globals)[name];
      else Object.defineProperty(target, name, other);
      other = present;
    });
  };
  const ban = (target: object | undefined, name: string, what: string, cure: string, ambient?: Substitute): void =>
    replace(target, name, (argument: never) => ambient?.(argument) ?? forbid(what, cure));

  const globals = globalThis as unknown as Globals;
  ban(Math, "random", "Math.random", CHANCE, ambientFraction);
  ban(globals["performance"] as object, "now", "performance.now", CLOCK, ambientNow);
  ban(globals["crypto"] as object, "getRandomValues", "crypto.getRandomValues", CHANCE, ambientBytes);
  ban(globals["crypto"] as object, "randomUUID", "crypto.randomUUID", CHANCE, ambientUuid);
  for (const name of ["setTimeout", "setInterval", "setImmediate", "queueMicrotask", "requestAnimationFrame"]) ban(globals, name, name, TIMER);
  ban(globals, "fetch", "fetch", OUTSIDE);
  replace(globals, "Date", withoutNow(Date));
  if (!mayPromise) {
    replace(globals, "Promise", withoutPromises(Promise));
    ban(Promise.prototype, "then", PROMISE, AT_ONCE);
    undo.push(ALL_BANNED);
  }
  try {
    return act();
  } finally {
    restoreMachine(taken);
  }
}

/**
 * Gives everything back, but for the first `kept`. For whoever has cut a run off from outside: then not even what stands in
 * its `finally` was done.
 */
export function restoreMachine(kept = 0): void {
  if (kept === 0) clearAmbient();
  while (undo.length > kept) undo.pop()?.();
}

/** Lifts the bans for work of the simulator's own that happens during a run, such as compiling a module. */
export function withMachine<T>(act: () => T): T {
  const swaps = undo.splice(0);
  for (const swap of swaps.toReversed()) swap();
  try {
    return act();
  } finally {
    for (const swap of swaps) swap();
    undo.push(...swaps);
  }
}

const nativeClone = globalThis.structuredClone;
const cloneOfState = ((value: unknown) => nativeClone(cloneable(value))) as typeof nativeClone;

// The swap is in `undo`, so `restoreMachine` also reverts it after a time limit has aborted an invariant.
setCloningScope((evaluate) => {
  let other = cloneOfState;
  const swap = (): void => void ([globalThis.structuredClone, other] = [other, globalThis.structuredClone]);
  swap();
  undo.push(swap);
  try {
    return evaluate();
  } finally {
    undo.pop()?.();
  }
});

setScopeReader((code) => withMachine(() => scopesOf(code)));

/** A Date that can be made of a given time and not of the present one. */
function withoutNow(real: DateConstructor): DateConstructor {
  return new Proxy(real, {
    construct(target, args: [], newTarget) {
      const given = args.length === 0 ? [ambientNow() ?? forbid("new Date()", CLOCK)] : args;
      return Reflect.construct(target, given, newTarget) as object;
    },
    apply() {
      throw new ForbiddenError("Date()", CLOCK);
    },
    get(target, name, receiver) {
      if (name !== "now") return Reflect.get(target, name, receiver) as unknown;
      return () => ambientNow() ?? forbid("Date.now", CLOCK);
    },
  });
}

/** A Promise that is a class, and of which none can be made. */
function withoutPromises(real: PromiseConstructor): PromiseConstructor {
  const refuse = (): never => {
    throw new ForbiddenError(PROMISE, AT_ONCE);
  };
  return new Proxy(real, {
    // Yjs creates promises with each document. Without `then`, they run no code later.
    construct: (target, args) => (ambientNow() === undefined ? refuse() : Reflect.construct(target, args)),
    get: (target, name, receiver) => (name === "prototype" || typeof name === "symbol" ? (Reflect.get(target, name, receiver) as unknown) : refuse()),
  });
}
