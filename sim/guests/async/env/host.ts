/**
 * The bridge from the user's code to the simulator (the "host"), and the two ways in which a process ends early:
 *
 * - a crash or exit (`endProcess`, `abort`, `halt`), which is part of the simulation;
 * - a refusal (`refuse`): the code used a feature that is not simulated, and the run ends with an input error.
 *
 * Running JavaScript cannot be killed. So once the process has ended, calls to the host throw to unwind the stack.
 */
import type { ProcessEnding } from "../../../runtime/program-error.ts";
import type { BootInfo, Bridge } from "../bridge.ts";
import { GENERAL_HINT } from "../builtins.ts";
import { codedError } from "./errors.ts";
import { onReset } from "./reset.ts";

/** The calls into the simulator, and the settings of this boot. Both are empty until `connect` fills them. */
export const host = {} as Bridge;
export const boot = {} as BootInfo;
export const status = { hasEnded: false };
/** `flush` passes to the kernel what sockets have buffered, because a real write would have reached it. */
export const beforeEnd = { flush: (): void => undefined };
/** Whether the top level of a package's module is running. */
export const loading = { isPackage: false };

/** Thrown to unwind the user's code once the process has ended. */
const ENDED = new Error("the process has ended");
/** The host calls that still work afterwards, in a `catch` or `finally` of the user's. */
const ALLOWED_AFTER_END = new Set([
  "clock",
  "steadyClock",
  "movesOf",
  "sourcePosition",
  "decode",
  "encode",
  "byteLength",
]);

let currentBridge: { readonly [name: string]: (...parameters: unknown[]) => unknown };

onReset(() => {
  status.hasEnded = false;
  loading.isPackage = false;
});

/**
 * Fills `host` and `boot` for a new boot. Each host call is wrapped, so that it throws once the process has ended, and
 * so that the user's code never holds an error object of the host.
 */
export function connect(bridge: Bridge, info: BootInfo): void {
  for (const key of Object.keys(boot)) Reflect.set(boot, key, undefined);
  Object.assign(boot, info);
  currentBridge = bridge as never;

  for (const name of Object.keys(bridge)) {
    if (name in host) continue;
    const isAllowedAfterEnd = ALLOWED_AFTER_END.has(name);
    const call = (a: unknown, b: unknown, c: unknown, d: unknown, e: unknown): unknown => {
      if (status.hasEnded && !isAllowedAfterEnd) throw ENDED;
      try {
        return currentBridge[name]?.(a, b, c, d, e);
      } catch (error) {
        // The host has a different `Error` class, so its errors are not instances of this one.
        throw error instanceof Error ? error : toContextError(error as NodeJS.ErrnoException);
      }
    };
    Reflect.set(host, name, call);
  }
}

function errorClassOf(name: string): ErrorConstructor {
  if (name === "TypeError") return TypeError;
  if (name === "RangeError") return RangeError;
  return name === "SyntaxError" ? SyntaxError : Error;
}

/** Copies an error of the host into the context of the user's code. */
function toContextError({ name, message, code }: NodeJS.ErrnoException): Error {
  const ErrorClass = errorClassOf(name);
  return Object.assign(new ErrorClass(message), code !== undefined && { code });
}

/** The frames of an error's stack, without its message. */
export function framesOf(error: unknown): string {
  const stack: unknown = (error as Error | undefined)?.stack;
  return typeof stack === "string" ? (stack.match(/^ +at .*$/gm) ?? []).join("\n") : "";
}

/**
 * Reports the end of the process, once. If an error ends it, `how` is a text that must be the same in every JavaScript
 * engine. `origin` is the error whose stack is reported.
 */
export function endProcess(
  how: ProcessEnding | string,
  message: string,
  origin: unknown = new Error(),
  isIdle = false,
): void {
  if (!status.hasEnded) beforeEnd.flush();
  if (!status.hasEnded) host.crash(JSON.stringify(how), message, framesOf(origin), isIdle);
  status.hasEnded = true;
}

/** Ends the process, and unwinds the user's code. */
export function abort(how: ProcessEnding | string, message: string): never {
  endProcess(how, message);
  throw ENDED;
}

/** Stops the code where it is, because a fault is about to kill the process. */
export function halt(): never {
  beforeEnd.flush();
  status.hasEnded = true;
  throw ENDED;
}

/** The errors that `refuse` has left to a package to catch, each with its report. */
const pendingRefusals = new WeakMap<object, () => void>();

/**
 * Ends the run with an input error, even if the user's code catches what is thrown.
 *
 * While a package is being loaded, it only throws an ordinary error, because many packages try an optional feature and
 * fall back. If the package does not catch that error, `reportRefusal` ends the run.
 */
export function refuse(what: string, hint = GENERAL_HINT): never {
  const error = Object.assign(new Error(`${what} is not simulated`), { code: "ERR_FEATURE_UNAVAILABLE_ON_PLATFORM" });
  const report = (): void => {
    host.refuse(what, hint, framesOf(error));
    status.hasEnded = true;
  };
  if (loading.isPackage) {
    host.log("debug", `a package tried ${what} while it was loaded, and got an error`);
    pendingRefusals.set(error, report);
    throw error;
  }
  report();
  throw ENDED;
}

/** Ends the run if this error is a refusal that a package did not catch. */
export const reportRefusal = (error: unknown): void => pendingRefusals.get(error as object)?.();

const NO_ADDON = "A simulated node cannot load the native addon";
const ADDON_HINT = "It is a native addon. Only JavaScript and WebAssembly are simulated.";
const MAX_CAUSES = 5;

/** The error of an addon that was required in this event, unless a package has fallen back to JavaScript since. */
export const addon: { failure: Error | undefined } = { failure: undefined };

export function noteAddonFailure(path: string): Error {
  addon.failure = codedError("ERR_DLOPEN_FAILED", `${NO_ADDON} ${path}`);
  return addon.failure;
}

/** Ends the run if this uncaught error comes from a native addon. Loaders often wrap it, or quote its message. */
export function reportAddon(uncaught: unknown): void {
  let error = uncaught;
  for (let depth = 0; depth < MAX_CAUSES && error instanceof Error; depth += 1, error = error.cause) {
    const path = new RegExp(`${NO_ADDON} (.+?\\.node)\\b`).exec(error.message)?.[1];
    if (path === undefined) continue;
    // The user's own line says more than that of the package's loader.
    const frames = framesOf(error);
    const userFrame = frames.split("\n").find((frame) => !frame.includes("node_modules/"));
    host.refuse(path.replace(/^\/app\//, ""), ADDON_HINT, userFrame ?? frames);
    status.hasEnded = true;
    return;
  }
}

/** Called when the process fails. Programs often catch an addon's error, and then exit or throw another. */
export function reportFailedAddon(): void {
  if (!status.hasEnded) reportAddon(addon.failure);
}

/** A function or class that refuses to be called. */
export function refusing(what: string, hint?: string): any {
  return function refused() {
    refuse(what, hint);
  };
}

/** Adds a refusing member for each of the space-separated names that the module lacks. */
export function withRefused<Module extends object>(
  module: Module,
  prefix: string,
  names: string,
  hint?: string,
): Module {
  for (const name of names.match(/\S+/g) ?? []) {
    if (!(name in module)) Reflect.set(module, name, refusing(`${prefix}.${name}`, hint));
  }
  return module;
}
