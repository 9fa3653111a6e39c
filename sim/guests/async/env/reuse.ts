/** Prepares a context for many boots. V8 optimizes code per context, so a new one runs several times slower than a used one. */
import { builtinModules } from "../builtins.ts";
import { globalValues } from "./globals.ts";
import { extracted } from "./library/format.ts";
import { exportsOf } from "./modules.ts";
import { hiddenRoots, resetModules } from "./reset.ts";
import { nativePrototype } from "./scheduling/async-functions.ts";
import { restore, takeSnapshot } from "./snapshot.ts";

/**
 * Loads every module before any of the user's code can change it. Returns a function that makes the context as it is
 * now, or returns false if it cannot.
 */
export function prepareForReuse(): () => boolean {
  const modules = [...builtinModules, "splitbrain", "splitbrain/assert"].map(exportsOf);
  const lazyMembers = [exportsOf("fs").ReadStream, exportsOf("fs").WriteStream, exportsOf("url").Url];
  const { defaultOptions, colors, styles } = extracted().inspect;
  const iterators = [[].values(), new Map().values(), new Set().values(), ""[Symbol.iterator](), "".matchAll(/./g)];
  const functions = [function* () {}, nativePrototype("function"), nativePrototype("generator")];
  const values = globalValues();
  const snapshot = takeSnapshot([
    globalThis,
    values,
    modules,
    lazyMembers,
    defaultOptions,
    colors,
    styles,
    iterators,
    functions,
    hiddenRoots,
  ]);
  resetModules();
  return () => {
    if (!restore(snapshot)) return false;
    resetModules();
    // Clears `RegExp.$1` and its relatives.
    return /$|./.test("");
  };
}
