/**
 * Finds the modules that define a test's protocol and invariants, whose names are all that a test knows. This searches
 * the text of a folder's modules and their relative imports, and runs none of them. The library imports this file, so
 * it gets Node's modules from `builtin`.
 */
import { moduleExtensions } from "../../input/module-name.ts";
import { builtin } from "../../platform/machine.ts";

const MAX_FILES = 500;
/** A call that defines a protocol, such as `defineProtocol(`, `extend(` or `raftWith<`. */
const DEFINITION =
  /(?:\bdefine(?:Protocol|System|Node|Crdt|Architecture)|\b(?:raft|multiPaxos|viewstamped|epaxos|hotStuff)With|(?<![\w.])extend)\s*[<(]/g;
/** Captures the path in `from "./a.ts"` or `import("../b")`. */
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?["'](\.{1,2}(?:\/[^"']*)?)["']/g;
/** These capture `store` in `import store from "./a.ts"` and in `assertProperty(store)`. */
const DEFAULT_IMPORT = /\bimport\s+([\w$]+)[^;"']*\bfrom\s*["'][^"']+["']/g;
const PROPERTY_CALL = /\bassertProperty\(\s*([\w$]+)\s*[,)]/g;
export const TEST_FILE = /\.(test|spec)\.\w+$/;

const statOf = (path: string) => builtin("fs").statSync(path, { throwIfNoEntry: false });
export const isFile = (path: string): boolean => statOf(path)?.isFile() === true;
const isModule = (path: string): boolean =>
  moduleExtensions.some((extension) => path.endsWith(extension)) && isFile(path);

/** Resolves an import, which may omit the extension or `index`, or have `.js` for a TypeScript file. */
function importedFile(path: string): string | undefined {
  const isFolder = statOf(path)?.isDirectory() === true;
  const stems = [path.replace(/\.m?js$/, ""), ...(isFolder ? [builtin("path").join(path, "index")] : [])];
  return [path, ...stems.flatMap((stem) => moduleExtensions.map((extension) => stem + extension))].find(isModule);
}

export function importsOf(path: string, text: string): string[] {
  const { dirname, resolve } = builtin("path");
  return [...text.matchAll(RELATIVE_IMPORT)].flatMap(
    ([, name = ""]) => importedFile(resolve(dirname(path), name)) ?? [],
  );
}

/**
 * The paths and texts of the folder's modules, or of those in `only`, and of the files that they import. Empty if one
 * cannot be read: the caller then reports an unknown protocol.
 */
export function modulesFrom(folder: string, only?: readonly string[]): [path: string, text: string][] {
  const { readdirSync, readFileSync } = builtin("fs");
  const modules: [string, string][] = [];
  try {
    const names = only ?? readdirSync(folder).sort();
    const paths = new Set(names.map((name) => builtin("path").resolve(folder, name)).filter(isModule));
    // The loop also visits the paths that it adds.
    for (const path of paths) {
      if (modules.length === MAX_FILES) break;
      const text = readFileSync(path, "utf8");
      modules.push([path, text]);
      for (const imported of importsOf(path, text)) paths.add(imported);
    }
    return modules;
  } catch {
    return [];
  }
}

const quotes = (text: string, name: string): boolean =>
  ['"', "'", "`"].some((quote) => text.includes(quote + name + quote));

export interface DefiningFile {
  readonly path: string;
  /** It can be loaded as the protocol's module, because it has only one protocol and is not a test. */
  readonly isAlone: boolean;
}

/**
 * The files that may have the protocol of this test. A copy of a module often keeps the protocol's name, so the test's
 * own text decides first: the default imports that it passes to `assertProperty`, and then anything that it imports.
 */
export function filesTestedBy(test: string, name: string): DefiningFile[] {
  const folder = builtin("path").dirname(test);
  const imported = modulesFrom(folder, [test]);
  const [, text = ""] = imported[0] ?? [];

  const passedNames = [...text.matchAll(PROPERTY_CALL)].map(([, identifier]) => identifier);
  const passed = [...text.matchAll(DEFAULT_IMPORT)]
    .filter(([, identifier]) => passedNames.includes(identifier))
    .flatMap(([statement]) => importsOf(test, statement))
    .filter((path) => definitionsIn(modulesFrom(folder, [path]), name).length > 0);
  if (passed.length > 0) return passed.map((path) => ({ path, isAlone: true }));

  const defining = definitionsIn(imported, name);
  return defining.length > 0 ? defining : filesDefining(name, folder);
}

/** The files of a folder, and their imports, that may define the protocol. */
export function filesDefining(name: string, folder: string): DefiningFile[] {
  const namesake = moduleExtensions.map((ending) => builtin("path").resolve(folder, name + ending)).find(isFile);
  if (namesake !== undefined) return [{ path: namesake, isAlone: true }];

  return definitionsIn(modulesFrom(folder), name);
}

function definitionsIn(modules: readonly [path: string, text: string][], name: string): DefiningFile[] {
  return modules.flatMap(([path, text]) => {
    const definitions = text.match(DEFINITION)?.length ?? 0;
    if (definitions === 0 || !quotes(text, name)) return [];
    return { path, isAlone: definitions === 1 && !TEST_FILE.test(path) };
  });
}

/** The only one of a test's imports that has a default export and all these names, and defines no protocol. */
export function invariantsModuleOf(test: string, names: readonly string[]): string | undefined {
  const modules = new Map(modulesFrom(builtin("path").dirname(test)));
  const found = [...new Set(importsOf(test, modules.get(test) ?? ""))].filter((path) => {
    const text = modules.get(path) ?? "";
    return (
      /\bexport default\b/.test(text) && text.match(DEFINITION) === null && names.every((name) => quotes(text, name))
    );
  });
  return found.length === 1 ? found[0] : undefined;
}

/** The path as a relative import from `folder`, such as `./a/b.ts`. */
export function specifierOf(path: string, folder: string): string {
  const { relative, sep } = builtin("path");
  const file = relative(folder, path).split(sep).join("/");
  return file.startsWith("../") ? file : `./${file}`;
}
