/** The build makes the bindings of its chunks constant. */
import { build } from "esbuild";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeBindingsConstant } from "../../sim/cli/bundling/constants.mjs";
import { codeOf, sourceFiles } from "../house/source.ts";
import { emptyFolder, root } from "./cli.ts";

/** Both shared modules declare `name`, so esbuild renames an import and an export. */
const MODULES = {
  "package.json": '{ "type": "module" }',
  "private.js": 'const name = "private"; export const hidden = () => name;',
  "inner.js": 'export { hidden } from "./private.js"; export const name = "inner";',
  "outer.js":
    'import { hidden, name as inner } from "./inner.js"; export const name = () => `${hidden()} ${inner} outer`;',
  "a.js": 'import { name } from "./outer.js"; console.log(name());',
  "b.js": 'export { name } from "./outer.js";',
  "c.js": 'export { hidden, name } from "./inner.js";',
};

test("a shared chunk becomes a function, with the same exports and lines", async () => {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(MODULES)) writeFileSync(join(folder, name), text);
  const { metafile } = await build({
    absWorkingDir: folder,
    entryPoints: ["a.js", "b.js", "c.js"],
    outdir: "out",
    bundle: true,
    splitting: true,
    format: "esm",
    metafile: true,
  });
  const chunks = Object.keys(metafile.outputs).filter((path) => path.includes("chunk-"));
  const read = (): string[] => chunks.map((path) => readFileSync(join(folder, path), "utf8"));
  const firstDeclaration = (code: string): number => code.split("\n").findIndex((line) => line.startsWith("var "));
  const before = read();

  makeBindingsConstant(folder, metafile.outputs);

  expect(read().map((code) => code.includes("} = (function ("))).toEqual([true, true]);
  expect(read().map(firstDeclaration)).toEqual(before.map(firstDeclaration));
  expect(String(execFileSync(process.execPath, [join(folder, "out/a.js")]))).toBe("private inner outer\n");
});

test("no module exports a variable that can change, because other chunks get a copy", () => {
  const files = sourceFiles("sim", "protocols", "viz");
  expect(files.filter((file) => /^export (let|var) /m.test(codeOf(file)))).toEqual([]);

  // esbuild initializes a module late, with this helper, if CommonJS code requires it.
  const folder = join(root, ".dist/chunks");
  const chunks = readdirSync(folder).filter((name) => name.endsWith(".js"));
  expect(chunks.length).toBeGreaterThan(0);
  expect(chunks.filter((name) => readFileSync(join(folder, name), "utf8").includes("__esm("))).toEqual([]);
});
