/** `require` and `import` for the user's files and packages. Each file is a module of its own, as in Node.js. */
import type { LoadBundle } from "../bridge.ts";
import { codedError } from "./errors.ts";
import { addon, boot, host, loading, noteAddonFailure, refusing, reportRefusal } from "./host.ts";
import { isProvided, loadModule, provide } from "./modules.ts";
import { onReset } from "./reset.ts";
import {
  folderOf,
  importerAt,
  nodeModulePaths,
  pathOfUrl,
  resolveFilename,
  resolveImport,
  setImporter,
  type Importer,
  type ResolveOptions,
} from "./resolve.ts";
import { runAsyncGenerator } from "./scheduling/async-generator.ts";
import { runAsync } from "./scheduling/promise.ts";
import { refuel } from "./scheduling/tasks.ts";
import { callableNamespace, tscExports } from "./tsc.ts";

/** A file as `modules/script.ts` writes it. */
export interface ModuleDefinition extends Importer {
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

function definitionOf(path: string): ModuleDefinition {
  const { definitions } = loaded.registry;
  // Packages catch this, and fall back to JavaScript.
  if (path.endsWith(".node")) throw noteAddonFailure(path);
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
  const [outer, addonFailure] = [loading.isPackage, addon.failure];
  loading.isPackage = isPackage;
  try {
    const { exports, filename } = module;
    const meta = definition.format === "cjs" ? undefined : metaOf(definition, module);
    definition.body.call(
      exports,
      exports,
      definition.format === "cjs" ? requireOf(module) : importFrom(definition, module),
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
  if (isPackage) addon.failure = addonFailure;
  if (definition.format !== "cjs") namespaces.add(module.exports);
  module.loaded = true;
  return module;
}

function createModule(definition: Importer & { readonly isFlat?: boolean }, parent: Module | null): Module {
  const filename = definition.isFlat ? `/app/${boot.file}` : definition.path;
  const module = {
    __proto__: Module.prototype,
    id: filename,
    path: folderOf(filename),
    exports: {},
    filename,
    loaded: false,
    children: [],
    paths: Module._nodeModulePaths(folderOf(filename)),
    get parent() {
      return definition.isFlat || filename === mainPath() ? null : parent;
    },
  } as unknown as Module;
  setImporter(module, definition);
  parent?.children?.push(module);
  return module;
}

function exportsAt(path: string, parent: Module | null, isRequire: boolean): unknown {
  const { definitions, namespaces } = loaded.registry;
  const { exports } = evaluate(path, parent);
  // A test may have put its own module in `require.cache`.
  if ((definitions.get(path)?.format ?? "cjs") === "cjs") return exports;
  // In a cycle, the module has not finished yet.
  namespaces.add(exports);
  return isRequire && "module.exports" in exports ? exports["module.exports"] : exports;
}

const extensions = { ".js": Object, ".json": Object, ".node": Object };

/** As in Node.js, `require` goes through these members, so that packages such as module-alias can replace them. */
const Module = Object.assign(refusing("new Module"), {
  _extensions: extensions,
  _nodeModulePaths: (folder: string) => nodeModulePaths(folder.startsWith("/") ? folder : `/app/${folder}`),
  _resolveFilename: resolveFilename,
  _load(specifier: string, parent: Module | null = null): unknown {
    const path = Module._resolveFilename(specifier, parent, false);
    return isProvided(path) ? loadModule(path) : exportsAt(path, parent, true);
  },
  // `NODE_PATH` is read on every search.
  _initPaths() {},
  createRequire(file: string | URL): unknown {
    const path = pathOfUrl(String(file));
    return requireOf(createModule(importerAt(path.endsWith("/") ? `${path}index.js` : path), null), false);
  },
});
Object.defineProperty(Module, "_cache", { get: () => loaded.registry.cache, enumerable: true });
Module.prototype.require = function (this: Module, specifier: string): unknown {
  return Module._load(specifier, this, false);
};

provide("module", () => (require("./library/module.ts") as typeof import("./library/module.ts")).completed(Module));

/** The module of `createRequire` has no code, and is never the main one. */
function requireOf(module: Module, hasCode = true): (specifier: string) => unknown {
  const { cache } = loaded.registry;
  const require = (specifier: string): unknown => module.require(specifier);
  const resolve = (specifier: string, options?: ResolveOptions): string =>
    Module._resolveFilename(specifier, module, false, options);
  resolve.paths = (specifier: string) =>
    isProvided(specifier) ? null : specifier.startsWith(".") ? [module.path] : [...module.paths];
  return Object.defineProperty(Object.assign(require, { resolve, cache, extensions }), "main", {
    get: () => (hasCode && module.filename === mainPath() ? module : cache[mainPath()]),
    configurable: true,
  });
}

/** The compiled `import` statements of an ES module call this. TypeScript may also use it as `require`. */
function importFrom(definition: ModuleDefinition, module: Module): (specifier: string) => unknown {
  const require = requireOf(module);
  const load = (specifier: string): unknown => {
    if (isProvided(specifier) || definition.dependencies?.includes(specifier) !== true) return require(specifier);
    return exportsAt(resolveImport(specifier, definition), module, false);
  };
  return Object.defineProperties(load, Object.getOwnPropertyDescriptors(require));
}

function metaOf(definition: ModuleDefinition, { filename, path }: Module): object {
  return {
    url: `file://${encodeURI(filename)}`,
    dirname: path,
    filename,
    resolve: (specifier: string) =>
      isProvided(specifier) ? specifier : `file://${encodeURI(resolveImport(specifier, definition, true))}`,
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
    callableNamespace,
    tscExports,
    exports: (getters: object) => Object.defineProperties(module.exports, Object.getOwnPropertyDescriptors(getters)),
    import: (toNamespace: (exports: unknown, isNodeMode: boolean) => unknown, call: (then: unknown) => unknown) =>
      Promise.resolve().then(() =>
        call((given: unknown, isNodeMode = definition.format !== "cjs" || /\.c?js$/.test(definition.path)) => {
          const specifier = String(given);
          if (isProvided(specifier)) return toNamespace(loadModule(specifier), true);
          const path = resolveImport(specifier, definition, true);
          if (isSynchronous(path)) return toNamespace(evaluate(path, module).exports, isNodeMode);
          return importPath(path, module, []);
        }),
      ),
  };
}

const dependenciesOf = (definition: ModuleDefinition): string[] =>
  (definition.dependencies ?? []).flatMap((name) => (isProvided(name) ? [] : resolveImport(name, definition)));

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
