/**
 * esbuild makes a chunk import every chunk that it depends on, even indirectly, and Node.js resolves each of those
 * imports separately. Most have no names, and only repeat what an earlier import has loaded.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

const BARE_IMPORT = /^import "(\.\.?\/[^"]+\.js)";$/gm;

/**
 * Removes the repeated imports. The chunks run in the same order as before, and each keeps its lines for its source map.
 * @type {(root: string, outputs: import("esbuild").Metafile["outputs"]) => void}
 */
export function removeRepeatedImports(root, outputs) {
  /** @param {string} path */
  const importsOf = (path) =>
    outputs[path]?.imports.flatMap((edge) => (edge.kind === "import-statement" && !edge.external ? edge.path : [])) ??
    [];

  for (const path of Object.keys(outputs).filter((name) => name.endsWith(".js"))) {
    const loaded = new Set();
    const repeated = new Set();
    for (const imported of importsOf(path)) {
      if (loaded.has(imported)) repeated.add(basename(imported));
      // A chunk's imports include the indirect ones.
      for (const indirect of importsOf(imported)) loaded.add(indirect);
    }

    const code = readFileSync(join(root, path), "utf8");
    writeFileSync(
      join(root, path),
      code.replace(BARE_IMPORT, (line, imported) => (repeated.has(basename(imported)) ? "" : line)),
    );
  }
}
