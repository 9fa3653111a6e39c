/** `node:module`. The loader has no hooks. */
import { builtinModules, isBuiltin } from "../../builtins.ts";
import { refusing } from "../host.ts";

export function moduleWith(createRequire: (file: string) => unknown): object {
  const Module = refusing("new Module");
  return Object.assign(Module, {
    Module,
    createRequire,
    isBuiltin,
    builtinModules: [...builtinModules],
    globalPaths: [],
    // Named imports of Node.js's modules always follow their properties.
    syncBuiltinESMExports() {},
    findSourceMap: () => undefined,
  });
}
