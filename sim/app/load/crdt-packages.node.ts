/** The packages of a module that calls `defineCrdt` are loaded by Node.js, because many read a WebAssembly file. */
import { createRequire } from "node:module";
import type { Plugin } from "esbuild";
import { withAmbient } from "../../protocol/ambient.ts";
import { callsFunction } from "./async-node.node.ts";

/** Anything else, such as a path alias, is bundled. */
function isInstalled(name: string, from: string): boolean {
  try {
    return /\.[cm]?js$/.test(createRequire(from).resolve(name));
  } catch {
    return false;
  }
}

export function packagePlugins(entry: string): Plugin[] {
  const setup: Plugin["setup"] = (build) =>
    build.onResolve({ filter: /^[@\w][^:]*$/ }, ({ path }) =>
      isInstalled(path, entry) ? { path, external: true } : undefined,
    );
  return callsFunction("defineCrdt", entry) ? [{ name: "crdt-packages", setup }] : [];
}

/** The `require` of a bundle. */
export const requireFor =
  (entry: string, library: unknown) =>
  (name: string): unknown =>
    name === "splitbrain" ? library : withAmbient({ seed: 0, nowMs: 0 }, () => createRequire(entry)(name));
