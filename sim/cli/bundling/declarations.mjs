/** Selects the type declarations to ship: those that the entries reach, and those of `yaml`, which is bundled. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, sep } from "node:path";

/** The module's name in `from "x"`, `import "x"` or `import("x")`. */
const SPECIFIER = /(?<=\b(?:from |import |import\()["'])[^"'\n]+/g;
const YAML = join(dirname(createRequire(import.meta.url).resolve("yaml/package.json")), "dist");

/** @param {string} path */
const declarationOf = (path) => `${path.replace(/\.[jt]s$/, "")}.d.ts`;

/** The compiler indents with four spaces, which would be 3% of the declarations. */
const withTabs = (/** @type {string} */ text) =>
  text.replace(/^(?: {4})+/gm, (spaces) => "\t".repeat(spaces.length / 4));

/**
 * Copies each entry's declarations, and every file that they import. An import of `yaml` is redirected to a copy of
 * that package's declarations in `to`.
 * @param {readonly string[]} entries relative to `from`
 * @param {string} from the folder that tsc wrote
 * @param {string} to
 */
export function copyDeclarations(entries, from, to) {
  const copied = new Set();
  /** @type {(source: string, target: string) => void} */
  const copy = (source, target) => {
    if (copied.has(target)) return;
    copied.add(target);
    const text = readFileSync(source, "utf8").replace(SPECIFIER, (written) => {
      // The declarations of `yaml` omit the extension, which an ES module such as ours must have.
      const specifier =
        source.startsWith(YAML) && written.startsWith(".") && !/\.[jt]s$/.test(written) ? `${written}.js` : written;
      if (/^\.\.?\/.*\.[jt]s$/.test(specifier)) {
        copy(declarationOf(join(dirname(source), specifier)), declarationOf(join(dirname(target), specifier)));
      }
      if (specifier !== "yaml") return specifier;
      copy(join(YAML, "index.d.ts"), join(to, "yaml/index.d.ts"));
      return relative(dirname(target), join(to, "yaml/index.js")).replaceAll(sep, "/");
    });
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, withTabs(text));
  };
  for (const entry of entries) copy(join(from, entry), join(to, entry));
}
