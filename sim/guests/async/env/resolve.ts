/**
 * Resolves a specifier to the path of a module on the node's disk. Specifiers that were resolved in advance are in the
 * importer's `imports`. The host resolves any other on demand.
 *
 * Not modelled: global folders such as `~/.node_modules`. The "Require stack" of an error names only the direct parent.
 */
import { codedError, invalidType } from "./errors.ts";
import { addon, host, noteAddonFailure } from "./host.ts";
import { isProvided, loadModule } from "./modules.ts";

export interface Importer {
  readonly path: string;
  readonly format: "cjs" | "esm" | "async";
  /** The paths of the specifiers that were resolved in advance; null for a module that does not exist. */
  readonly imports: { readonly [specifier: string]: string | null };
}

/** A module, or the imitation of one that packages such as resolve-from pass. */
export interface Parent {
  readonly filename?: string | null;
  readonly paths?: readonly string[];
}

export interface ResolveOptions {
  readonly paths?: readonly string[];
}

const importers = new WeakMap<Parent, Importer>();
export const setImporter = (module: Parent, importer: Importer): void => void importers.set(module, importer);

export const importerAt = (path: string): Importer => ({ path, imports: {}, format: "cjs" });
export const folderOf = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/";
export const pathOfUrl = (name: string): string =>
  name.startsWith("file:") ? decodeURIComponent(new URL(name).pathname) : name;

const absolute = (...parts: string[]): string => loadModule("path").resolve(...parts);
/** A bare specifier names a package, and not a relative or absolute path. */
const isBare = (specifier: string): boolean => !/^(\.\.?(\/|$)|\/)/.test(specifier);

/** The module's path, or "" if there is none. `key` is the specifier's key in `imports`. */
function find(specifier: string, { path, imports }: Importer, isImport: boolean, key = specifier): string {
  if (typeof specifier !== "string") throw invalidType("id", "of type string", specifier);
  if (Object.hasOwn(imports, key)) return imports[key] ?? "";
  return host.resolveModule(pathOfUrl(specifier), path, isImport);
}

/** The path for an `import` statement or, with `isDynamic`, an `import()`. Throws if there is no such module. */
export function resolveImport(specifier: string, importer: Importer, isDynamic = false): string {
  const found = find(specifier, importer, true, isDynamic ? `import:${specifier}` : specifier);
  if (found) return found;

  const name = pathOfUrl(specifier);
  const kind = isBare(name) ? "package" : "module";
  throw codedError("ERR_MODULE_NOT_FOUND", `Cannot find ${kind} '${name}' imported from ${importer.path}`);
}

/** `Module._nodeModulePaths`, for an absolute path. */
export function nodeModulePaths(folder: string): string[] {
  if (folder === "/") return ["/node_modules"];

  const outer = nodeModulePaths(folderOf(folder));
  return folder.endsWith("/node_modules") ? outer : [`${folder}/node_modules`, ...outer];
}

/** Searches the folders that the program has added to `module.paths`, and those of `NODE_PATH`. */
function findElsewhere(specifier: string, importer: Importer, parent: Parent | null | undefined): string {
  const defaultFolders = nodeModulePaths(folderOf(importer.path));
  const nodePath: string[] = loadModule("process").env.NODE_PATH?.split(":") ?? [];
  for (const folder of [...(parent?.paths ?? []), ...nodePath]) {
    if (folder === "" || defaultFolders.includes(folder)) continue;
    const found = find(absolute(folder, specifier), importer, false);
    if (found) return found;
  }
  return "";
}

/** `Module._resolveFilename`. */
export function resolveFilename(
  specifier: string,
  parent?: Parent | null,
  _isMain?: boolean,
  options?: ResolveOptions,
): string {
  const knownImporter = parent ? importers.get(parent) : undefined;
  const importer = knownImporter ?? importerAt(parent?.filename ?? "/app/index.js");
  // A module of the simulated Node.js, such as `node:fs`, resolves to its own name.
  if (isProvided(specifier) && !Object.hasOwn(importer.imports, specifier)) return specifier;

  // With the option `paths`, the search starts in each of those folders, and not at the importer.
  const startingPoints = options?.paths?.map((folder) => importerAt(absolute(folder, "index.js"))) ?? [importer];
  for (const start of startingPoints) {
    let found = find(specifier, start, false);
    if (!found && isBare(specifier)) found = findElsewhere(specifier, start, parent);
    if (found) return found;
  }

  // Treat a missing `.node` file as a failed native addon. The simulated machine is Linux on x64, for which the
  // package may have installed no binary.
  if (specifier.endsWith(".node") && addon.failure === undefined) noteAddonFailure(specifier);
  const error = codedError("MODULE_NOT_FOUND", `Cannot find module '${specifier}'\nRequire stack:\n- ${importer.path}`);
  throw Object.assign(error, { requireStack: [importer.path] });
}
