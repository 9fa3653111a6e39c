/** Node.js's modules, loaded on demand. The library also runs in browsers, so it cannot import them. */
import type * as Esbuild from "esbuild";
import { withMachine } from "./guard.ts";
import { restarting } from "./restart-esbuild.ts";

/** A built-in module of Node.js, such as `builtin("path")`. Throws outside Node.js. */
export const builtin: NodeJS.Process["getBuiltinModule"] = (name: string): any => {
  if (globalThis.process?.getBuiltinModule === undefined) {
    throw new Error("an async node runs only in Node.js, because it needs node:vm");
  }
  if (name !== "fs") return process.getBuiltinModule(name);
  fileSystem ??= openFileSystem();
  return fileSystem;
};

let fileSystem: object | undefined;

/** graceful-fs, which many packages load, makes `closeSync` read the clock, and a run forbids that. */
const CLOSING = ["closeSync", "readFileSync", "writeFileSync", "appendFileSync", "truncateSync", "cpSync"] as const;

/** `fs`, in which the functions that close a file run inside `withMachine`, which lifts the ban on the real clock. */
function openFileSystem(): object {
  const fs = process.getBuiltinModule("fs");
  const closing = CLOSING.map((name) => [
    name,
    { value: (...args: unknown[]): unknown => withMachine(() => Reflect.apply(fs[name], fs, args)) },
  ]);
  return Object.create(fs, Object.fromEntries(closing));
}

/** esbuild, with synchronous calls that can restart it after a failure. */
export function esbuild(): typeof Esbuild {
  const library: typeof Esbuild = builtin("module").createRequire(import.meta.url)("esbuild");
  return {
    ...library,
    buildSync: (options) => restarting(library, () => library.buildSync(options)),
    transformSync: (input, options) => restarting(library, () => library.transformSync(input, options)),
  };
}

/** A path as messages show it: relative if it is below the current folder. */
export function displayPath(path: string): string {
  const short = builtin("path").relative(process.cwd(), path);
  return short !== "" && !short.startsWith("..") ? short : path;
}

/** A separate context, because under Jest our `globalThis` is not that of `runInThisContext`. */
let caller: { readonly script: Script; readonly context: { act?: (() => unknown) | undefined } } | undefined;
type Script = { runInContext(context: object, options: object): unknown };

/** Ends `act` after a limit of wall time, without running its `finally` blocks. It costs about 140 µs. */
export function withTimeLimit<T>(limitMs: number, act: () => T, onTimeout: () => never): T {
  // A debugger may stop at a breakpoint for any length of time.
  if (process.features.inspector && builtin("inspector").url() !== undefined) return act();
  caller ??= { script: new (builtin("vm").Script)("act()"), context: builtin("vm").createContext({}) };
  const { script, context } = caller;
  context.act = act;
  try {
    return script.runInContext(context, { timeout: limitMs }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return onTimeout();
    throw error;
  } finally {
    context.act = undefined;
  }
}
