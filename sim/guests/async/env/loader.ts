/** `require` and `import` for the user's files and packages. Each file is a module of its own, as in Node.js. */
import type { LoadBundle } from "../bridge.ts";
import { codedError, invalidType } from "./errors.ts";
import { boot, host, loading, NO_ADDON, reportRefusal } from "./host.ts";
import { isProvided, loadModule, provide } from "./modules.ts";
import { onReset } from "./reset.ts";
import { runAsyncGenerator } from "./scheduling/async-generator.ts";
import { runAsync } from "./scheduling/promise.ts";
import { refuel } from "./scheduling/tasks.ts";

/** A file as `modules/script.ts` writes it. */
export interface ModuleDefinition {
  readonly path: string;
  readonly format: "cjs" | "esm" | "async";
  /** The paths of the specifiers that were resolved in advance; null for a module that does not exist. */
  readonly imports: { readonly [specifier: string]: string | null };
  /** The specifiers that an ES module imports statically. */
  readonly dependencies?: readonly string[];
  /** With `defineNode`, each of the user's own files reports the path of the node's module. */
  readonly isFlat?: boolean;
  readonly body: (...parameters: unknown[]) => void;
}

export interface Module {
  readonly id: string;
  readonly path: string;
  readonly filename: string;
  exports: any;
  loaded: boolean;
  readonly children: Module[];
  readonly paths: string[];
  readonly parent: Module | null;
  require(specifier: string): unknown;
}

type Importer = Pick<ModuleDefinition, "path" | "imports" | "format">;

/** What one boot has loaded. */
class Registry {
  readonly definitions = new Map<string, ModuleDefinition>();
  /** `require.cache`. */
  readonly cache: { [path: string]: Module | undefined } = Object.create(null);
  readonly namespaces = new WeakSet<object>();
  /** The evaluation of each module that waits for a top-level `await`, its own or a dependency's. */
  readonly evaluations = new Map<string, Promise<unknown>>();
  /** Modules that cannot reach a top-level `await`. */
  readonly synchronous = new Set<string>();
}

const loaded = { registry: new Registry() };
onReset(() => (loaded.registry = new Registry()));

const folderOf = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/";
const mainPath = (): string => loadModule("process").argv[1];

export const helpers = {
  __modules: defineModules,
  __refuel: refuel,
  __runAsync: runAsync,
  __runAsyncGenerator: runAsyncGenerator,
};

function defineModules(modules: readonly ModuleDefinition[], entry?: string): unknown {
  const { definitions } = loaded.registry;
  for (const module of modules) if (!definitions.has(module.path)) definitions.set(module.path, module);
  return entry === undefined ? undefined : importPath(entry, null, []);
}

function resolve(specifier: string, { path, imports, format }: Importer, isDynamicImport = false): string {
  if (typeof specifier !== "string") throw invalidType("id", "of type string", specifier);
  const isImport = isDynamicImport || format !== "cjs";
  const key = isDynamicImport ? `import:${specifier}` : specifier;
  const name = specifier.startsWith("file:") ? decodeURIComponent(new URL(specifier).pathname) : specifier;
  const found = Object.hasOwn(imports, key) ? imports[key] : host.resolveModule(name, path, isImport);
  if (found) return found;
  if (!isImport) {
    const error = codedError("MODULE_NOT_FOUND", `Cannot find module '${specifier}'\nRequire stack:\n- ${path}`);
    throw Object.assign(error, { requireStack: [path] });
  }
  const kind = /^[./]/.test(name) ? "module" : "package";
  throw codedError("ERR_MODULE_NOT_FOUND", `Cannot find ${kind} '${name}' imported from ${path}`);
}

function definitionOf(path: string): ModuleDefinition {
  const { definitions } = loaded.registry;
  // Packages catch this, and fall back to JavaScript.
  if (path.endsWith(".node")) throw codedError("ERR_DLOPEN_FAILED", `${NO_ADDON} ${path}`);
  // oxlint-disable-next-line no-eval
  if (!definitions.has(path)) ((0, eval)(host.moduleScript(path)) as LoadBundle)(helpers);
  return definitions.get(path) as ModuleDefinition;
}

/** Runs a module's body, unless it has run or is running. The part after the imports of an `async` module goes to `later`. */
function evaluate(path: string, parent: Module | null, later?: (rest: () => Promise<void>) => void): Module {
  const { cache, namespaces } = loaded.registry;
  if (cache[path] !== undefined) return cache[path];
  const definition = definitionOf(path);
  if (definition.format === "async" && later === undefined)
    throw codedError("ERR_REQUIRE_ASYNC_MODULE", `require() cannot load ${path}, which has a top-level await`);
  const module = (cache[path] = createModule(definition, parent));
  const isPackage = path.includes("/node_modules/");
  const outer = loading.isPackage;
  loading.isPackage = isPackage;
  try {
    const { exports, filename, require } = module;
    const meta = definition.format === "cjs" ? undefined : metaOf(definition, module);
    definition.body.call(
      exports,
      exports,
      require,
      module,
      filename,
      module.path,
      meta,
      hooksOf(definition, module, later),
    );
  } catch (error) {
    delete cache[path];
    if (!outer) reportRefusal(error);
    throw error;
  } finally {
    loading.isPackage = outer;
  }
  if (definition.format !== "cjs") namespaces.add(module.exports);
  module.loaded = true;
  return module;
}

function createModule(definition: ModuleDefinition, parent: Module | null): Module {
  const filename = definition.isFlat ? `/app/${boot.file}` : definition.path;
  const isMain = (): boolean => filename === mainPath();
  const module: Module = {
    id: filename,
    path: folderOf(filename),
    exports: {},
    filename,
    loaded: false,
    children: [],
    paths: [],
    get parent() {
      return definition.isFlat || isMain() ? null : parent;
    },
    require: requireFrom(definition, () => module),
  };
  parent?.children.push(module);
  return module;
}

/** `own` is the module that gets the function; `createRequire` has none. */
function requireFrom(importer: Importer, own: () => Module | null = () => null): (specifier: string) => unknown {
  const { cache } = loaded.registry;
  const isAliased = (specifier: string): boolean => Object.hasOwn(importer.imports, specifier);
  function require(specifier: string): unknown {
    if (isProvided(specifier) && !isAliased(specifier)) return loadModule(specifier);
    const path = resolve(specifier, importer);
    const { exports } = evaluate(path, own());
    if (loaded.registry.definitions.get(path)?.format === "cjs") return exports;
    // In a cycle, the module has not finished yet.
    loaded.registry.namespaces.add(exports);
    return importer.format === "cjs" && "module.exports" in exports ? exports["module.exports"] : exports;
  }
  require.resolve = (specifier: string) => (isProvided(specifier) ? specifier : resolve(specifier, importer));
  require.cache = cache;
  require.extensions = { ".js": Object, ".json": Object, ".node": Object };
  return Object.defineProperty(require, "main", {
    get: () => (own()?.filename === mainPath() ? own() : cache[mainPath()]),
    configurable: true,
  });
}

function createRequire(file: string | URL): unknown {
  const path = String(file).startsWith("file:") ? decodeURIComponent(new URL(file).pathname) : String(file);
  return requireFrom({ path: path.endsWith("/") ? `${path}index.js` : path, imports: {}, format: "cjs" });
}

provide("module", () =>
  (require("./library/module.ts") as typeof import("./library/module.ts")).moduleWith(createRequire),
);

function metaOf(definition: ModuleDefinition, { filename, path }: Module): object {
  return {
    url: `file://${encodeURI(filename)}`,
    dirname: path,
    filename,
    resolve: (specifier: string) =>
      isProvided(specifier) ? specifier : `file://${encodeURI(resolve(specifier, definition, true))}`,
    get main() {
      return filename === mainPath();
    },
  };
}

const isNamespace = (value: object): boolean => loaded.registry.namespaces.has(value);

/** `__load` in the code that `modules/rewrite.ts` writes. */
function hooksOf(definition: ModuleDefinition, module: Module, later: unknown): object {
  return {
    later,
    isNamespace,
    exports: (getters: object) => Object.defineProperties(module.exports, Object.getOwnPropertyDescriptors(getters)),
    import: (toNamespace: (exports: unknown, isNodeMode: boolean) => unknown, call: (then: unknown) => unknown) =>
      Promise.resolve().then(() =>
        call((given: unknown, isNodeMode = definition.format !== "cjs" || /\.c?js$/.test(definition.path)) => {
          const specifier = String(given);
          if (isProvided(specifier)) return toNamespace(loadModule(specifier), true);
          const path = resolve(specifier, definition, true);
          if (isSynchronous(path)) return toNamespace(evaluate(path, module).exports, isNodeMode);
          return importPath(path, module, []);
        }),
      ),
  };
}

const dependenciesOf = (definition: ModuleDefinition): string[] =>
  (definition.dependencies ?? []).flatMap((name) => (isProvided(name) ? [] : resolve(name, definition)));

/** Whether no module that this one imports statically has a top-level `await`. */
function isSynchronous(path: string): boolean {
  const { synchronous } = loaded.registry;
  const reached = new Set([path]);
  for (const one of reached) {
    if (synchronous.has(one) || one.endsWith(".node")) continue;
    const definition = definitionOf(one);
    if (definition.format === "async") return false;
    for (const dependency of dependenciesOf(definition)) reached.add(dependency);
  }
  for (const one of reached) synchronous.add(one);
  return true;
}

/** The module's exports, or a promise of them. `importers` are waiting for it, so it must not wait for them. */
function importPath(path: string, parent: Module | null, importers: readonly string[]): unknown {
  const { evaluations } = loaded.registry;
  if (isSynchronous(path)) return evaluate(path, parent).exports;
  const evaluation = evaluations.get(path) ?? evaluateAsync(path, parent, [...importers, path]);
  evaluations.set(path, evaluation);
  return evaluation;
}

async function evaluateAsync(path: string, parent: Module | null, importers: readonly string[]): Promise<unknown> {
  const { cache, namespaces } = loaded.registry;
  const definition = definitionOf(path);
  // A dependency in a cycle gets this object before the module has run.
  const early = createModule(definition, parent);
  namespaces.add(early.exports);
  cache[path] = early;
  for (const dependency of dependenciesOf(definition)) {
    if (importers.includes(dependency)) continue;
    if (isSynchronous(dependency)) evaluate(dependency, early);
    else await importPath(dependency, early, importers);
  }
  delete cache[path];
  let rest: (() => Promise<void>) | undefined;
  const { exports } = evaluate(path, parent, (body) => (rest = body));
  const running = rest?.();
  Object.defineProperties(early.exports, Object.getOwnPropertyDescriptors(exports));
  await running;
  return exports;
}
