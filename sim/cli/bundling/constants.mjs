/**
 * V8 assumes that a module's top-level functions, `var`s and imports may be reassigned, so optimized code loads and
 * checks them at every use. Inside a function, it sees that they never are, and treats them as constants. So a chunk's
 * body becomes a function, whose parameters are the chunk's imports:
 *
 *     import { a } from "./a.js";        import { a } from "./a.js"; const { b } = (function (a) {
 *     var b = () => a();           ──▶   var b = () => a();
 *     export { b };                      return { b }; })(a); export { b };
 *
 * Imports and exports are then copies, so no module may export a variable that it reassigns. A test checks that.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** A shared chunk as esbuild writes it: the imports of other chunks, the body, the exports, and any licences. */
const CHUNK = /^(?<imports>(?:import [^;]*;\n+)*)(?<body>[^]*\n)(?<exports>export \{[^}]*\};\n)(?<notices>[^]*)$/;

/** Each name in the braces has a line. The local one is the last in `import { a as b }`, and the first in an export. */
const IMPORTED_NAME = /(?<=^ {2}(?:[\w$]+ as )?)[\w$]+(?=,?$)/gm;
const EXPORTED_NAME = /(?<=^ {2})[\w$]+/gm;

/**
 * The body keeps its lines, for its source map.
 * @param {string} code
 */
function asFunction(code) {
  const parts = CHUNK.exec(code)?.groups;
  if (parts === undefined) return code;

  const { imports = "", body = "", exports = "", notices = "" } = parts;
  const imported = imports.match(IMPORTED_NAME) ?? [];
  const exported = exports.match(EXPORTED_NAME) ?? [];
  const opening = `const {${exported}} = (function (${imported}) {`;
  const head = imports.replace(/\n?$/, (lineBreak) => opening + lineBreak);
  return `${head}${body}return {${exported}};\n})(${imported});\n${exports}${notices}`;
}

/**
 * It leaves out the chunks that import Node's modules or a package, because those imports are inside the body. The
 * simulator's chunks have none.
 * @type {(root: string, outputs: import("esbuild").Metafile["outputs"]) => void}
 */
export function makeBindingsConstant(root, outputs) {
  for (const [path, { entryPoint, imports }] of Object.entries(outputs)) {
    const isSharedChunk = path.endsWith(".js") && entryPoint === undefined;
    const hasExternalImports = imports.some(({ kind, external }) => kind === "import-statement" && external);
    if (!isSharedChunk || hasExternalImports) continue;
    writeFileSync(join(root, path), asFunction(readFileSync(join(root, path), "utf8")));
  }
}
