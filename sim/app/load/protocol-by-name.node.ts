/**
 * Finds the module that defines a user's protocol. A scenario that a failed test printed has `protocol: my-raft`,
 * but not the module's path. This searches the text of a folder's modules and their relative imports, and runs none
 * of them.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { moduleExtensions } from "../../input/module-name.ts";
import { UsageError } from "../../input/usage-error.ts";
import { rootsFor } from "./project.node.ts";

const MAX_FILES = 500;
/** A call that defines a protocol, such as `defineProtocol(` or `raftWith<`. */
const DEFINITION =
  /\b(?:define(?:Protocol|System|Node|Crdt|Architecture)|(?:raft|multiPaxos|viewstamped|epaxos|hotStuff)With)\s*[<(]/g;
/** Captures the path in `from "./a.ts"` or `import("../b")`. */
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?["'](\.{1,2}(?:\/[^"']*)?)["']/g;

/** The comment in which `assertProperty` records its test's path in a scenario. */
const TEST_LINE = /^# test: (.+)$/m;
const TEST_FILE = /\.(test|spec)\.\w+$/;

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
const isModule = (path: string): boolean =>
  moduleExtensions.some((extension) => path.endsWith(extension)) && isFile(path);

/** Resolves an import, which may omit the extension or `index`, or have `.js` for a TypeScript file. */
function importedFile(path: string): string | undefined {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const stems = [path.replace(/\.m?js$/, ""), ...(isFolder ? [join(path, "index")] : [])];
  return [path, ...stems.flatMap((stem) => moduleExtensions.map((extension) => stem + extension))].find(isModule);
}

const importsOf = (path: string, text: string): string[] =>
  [...text.matchAll(RELATIVE_IMPORT)].flatMap(([, name = ""]) => importedFile(resolve(dirname(path), name)) ?? []);

/** The text of the folder's modules, which include the test, and of the files that they import. */
function modulesFrom(folder: string): Map<string, string> {
  const names = readdirSync(folder).sort();
  const paths = new Set(names.map((name) => join(folder, name)).filter(isModule));
  const texts = new Map<string, string>();
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (texts.size === MAX_FILES) break;
    const text = readFileSync(path, "utf8");
    texts.set(path, text);
    for (const imported of importsOf(path, text)) paths.add(imported);
  }
  return texts;
}

/** Undefined in a folder with files that cannot be read: the caller then reports an unknown protocol. */
function readableModulesFrom(folder: string): Map<string, string> | undefined {
  try {
    return modulesFrom(folder);
  } catch {
    return undefined;
  }
}

/** The module's path from `folder`; undefined if there is none. Throws a UsageError if the user must choose. */
function moduleDefining(name: string, folder: string): string | undefined {
  const extension = moduleExtensions.find((ending) => isFile(resolve(folder, name + ending)));
  if (extension !== undefined) return `./${name}${extension}`;

  const found = [...(readableModulesFrom(folder) ?? [])].flatMap(([path, text]) => {
    const definitions = text.match(DEFINITION)?.length ?? 0;
    const quotesName = ['"', "'", "`"].some((quote) => text.includes(quote + name + quote));
    if (definitions === 0 || !quotesName) return [];
    // `isAlone`: the file can be loaded as the protocol's module, because it defines only one and is not a test.
    return { file: specifierOf(path, folder), isAlone: definitions === 1 && !TEST_FILE.test(path) };
  });

  const [first] = found;
  if (first === undefined) return undefined;
  if (found.length === 1 && first.isAlone) return first.file;
  throw new UsageError(
    `the protocol '${name}' is defined in ${found.map(({ file }) => file).join(" or ")}`,
    "Make it the default export of a module other than the test, and set `protocol` to that module's path.",
  );
}

/**
 * The path from `folder` of the module that defines a scenario's protocol. A scenario that `assertProperty` wrote names
 * its test, and the search then starts in the test's folder.
 */
export function moduleFor(name: string, text: string, folder: string): string | undefined {
  const testPath = TEST_LINE.exec(text)?.[1];
  const candidates = testPath ? rootsFor(folder).map((root) => resolve(root, testPath)) : [];
  const test = candidates.find(isFile);
  const found = test && moduleDefining(name, dirname(test));
  if (!test || !found) return moduleDefining(name, folder);
  return specifierOf(resolve(dirname(test), found), folder);
}

/** Whether a scenario's text names its test. `assertProperty` writes that only for a user's own protocol. */
export const isOfOwnProtocol = (text: string): boolean => TEST_LINE.test(text);

export interface Neighbour {
  /** Its path from the scenario's folder. */
  readonly module: string;
  readonly text: string;
}

/**
 * The folder's modules that contain `name: "NAME"` and mention Splitbrain, each with the modules that import it.
 * Only loading one shows whether it defines a protocol.
 */
export function modulesNaming(name: string, folder: string): (Neighbour & { readonly importers: Neighbour[] })[] {
  const namePattern = new RegExp(`name["']?\\s*[:=]\\s*["'\`]${name}["'\`]`, "i");
  const modules = [...(readableModulesFrom(folder) ?? [])]
    .filter(([path]) => !TEST_FILE.test(path))
    .map(([path, text]) => ({ path, text, module: specifierOf(path, folder) }));
  return modules
    .filter(({ text }) => namePattern.test(text) && text.includes("splitbrain"))
    .map((neighbour) => ({
      ...neighbour,
      importers: modules.filter(({ path, text }) => importsOf(path, text).includes(neighbour.path)),
    }));
}

/** The path as a relative import from `folder`, such as `./a/b.ts`. */
function specifierOf(path: string, folder: string): string {
  const file = relative(folder, path).split(sep).join("/");
  return file.startsWith("../") ? file : `./${file}`;
}
