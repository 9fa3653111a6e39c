/** `node:module`. `loader.ts` has the members that load modules. There are no hooks for ES modules. */
import { builtinModules, isBuiltin } from "../../builtins.ts";

export function completed(Module: object): object {
  return Object.assign(Module, {
    Module,
    isBuiltin,
    builtinModules: [...builtinModules],
    globalPaths: [],
    // Named imports of Node.js's modules always follow their properties.
    syncBuiltinESMExports() {},
    findSourceMap: () => undefined,
  });
}
