/**
 * `require` and `import` for the user's files and packages. Each file is a separate module, as in Node.js.
 *
 * ES modules arrive compiled to functions, so there is no link phase, and both kinds of module share `require.cache`.
 * A module's format is "cjs" for CommonJS, and "async" if it has a top-level `await`.
 * A "provided" module is one that the simulated Node.js supplies, such as `node:fs`. A "refusal" is the error for a
 * feature that is not simulated (see `host.ts`).
 *
 * Not modelled: native addons, loader hooks, `new Module`, and handlers in `require.extensions` (they are never
 * called).
 */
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
  /** The `exports` objects of ES modules. */
  readonly namespaces = new WeakSet<object>();
  /** The evaluation of each module that waits for a top-level `await`, its own or a dependency's. */
  readonly evaluations = new Map<string, Promise<unknown>>();
  /** Modules that cannot reach a top-level `await`. */
  readonly synchronous = new Set<string>();
}

const loaded = { registry: new Registry() };
onReset(() => (loaded.registry = new Registry()));

const mainPath = (): string => loadModule("process").argv[1];

/** What the compiled code of a bundle receives from the environment. */
export const helpers = {
  __modules: defineModules,
  __refuel: refuel,
  __runAsync: runAsync,
  __runAsyncGenerator: runAsyncGenerator,
};

/** Registers compiled files. With `entry`, also imports that one. */
function defineModules(modules: readonly ModuleDefinition[], entry?: string): unknown {
  const { definitions } = loaded.registry;
  for (const module of modules) if (!definitions.has(module.path)) definitions.set(module.path, module);
  return entry === undefined ? undefined : importPath(entry, null, []);
}

/** The compiled file at a path, which the host supplies if it is not registered yet. */
function definitionOf(path: string): ModuleDefinition {
  const { definitions } = loaded.registry;
  // Packages catch this, and fall back to JavaScript.
  if (path.endsWith(".node")) throw noteAddonFailure(path);
  // oxlint-disable-next-line no-eval
  if (!definitions.has(path)) ((0, eval)(host.moduleScript(path)) as LoadBundle)(helpers);
  return definitions.get(path) as ModuleDefinition;
}

/**
 * Runs a module's body, unless it has run or is running. The module is cached first, so a cycle sees its partial
 * exports, and it is evicted if the body throws. An "async" module passes the code after its imports to `deferBody`.
 */
function evaluate(path: string, parent: Module | null, deferBody?: (rest: () => Promise<void>) => void): Module {
  const { cache, namespaces } = loaded.registry;
  if (cache[path] !== undefined) return cache[path];
  const definition = definitionOf(path);
  if (definition.format === "async" && deferBody === undefined) {
    throw codedError("ERR_REQUIRE_ASYNC_MODULE", `require() cannot load ${path}, which has a top-level await`);
  }

  const module = createModule(definition, parent);
  cache[path] = module;
  const isPackage = path.includes("/node_modules/");
  const isImportedByPackage = loading.isPackage;
  const addonFailure = addon.failure;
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
      hooksOf(definition, module, deferBody),
    );
  } catch (error) {
    delete cache[path];
    // A package that imports this module may still catch a refusal.
    if (!isImportedByPackage) reportRefusal(error);
    throw error;
  } finally {
    loading.isPackage = isImportedByPackage;
  }

  // The package has loaded, so it has fallen back to JavaScript if one of its addons failed.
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

/** Evaluates a module, and returns what `require` or a static `import` receives. */
function exportsAt(path: string, parent: Module | null, isRequire: boolean): unknown {
  const { definitions, namespaces } = loaded.registry;
  const { exports } = evaluate(path, parent);
  // A test may have put its own module in `require.cache`.
  if ((definitions.get(path)?.format ?? "cjs") === "cjs") return exports;
  // In a cycle, the module has not finished yet.
  namespaces.add(exports);
  // An ES module can choose what `require` returns, with an export named "module.exports".
  return isRequire && "module.exports" in exports ? exports["module.exports"] : exports;
}

/** `require.extensions`. The values are only placeholders, and are never called. */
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

/**
 * A module's `require`. `hasCode` is false for the stand-in module of `createRequire`, which is never
 * `require.main`.
 */
function requireOf(module: Module, hasCode = true): (specifier: string) => unknown {
  const { cache } = loaded.registry;
  const require = (specifier: string): unknown => module.require(specifier);
  const resolve = (specifier: string, options?: ResolveOptions): string =>
    Module._resolveFilename(specifier, module, false, options);
  resolve.paths = (specifier: string) => {
    if (isProvided(specifier)) return null;
    return specifier.startsWith(".") ? [module.path] : [...module.paths];
  };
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

/** `import.meta`. */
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

/** The helpers that a compiled module calls as `__load`. `modules/rewrite.ts` writes those calls. */
function hooksOf(definition: ModuleDefinition, module: Module, deferBody: unknown): object {
  return {
    later: deferBody,
    isNamespace,
    callableNamespace,
    tscExports,
    exports: (getters: object) => Object.defineProperties(module.exports, Object.getOwnPropertyDescriptors(getters)),
    // A dynamic `import()`. `call` receives the function that loads a specifier, and runs in a later microtask.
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

/** Whether neither this module nor any that it reaches through static imports has a top-level `await`. */
function isSynchronous(path: string): boolean {
  const { synchronous } = loaded.registry;
  const reached = new Set([path]);
  // A breadth-first search: the loop also visits the paths that it adds.
  for (const reachedPath of reached) {
    if (synchronous.has(reachedPath) || reachedPath.endsWith(".node")) continue;
    const definition = definitionOf(reachedPath);
    if (definition.format === "async") return false;
    for (const dependency of dependenciesOf(definition)) reached.add(dependency);
  }

  for (const reachedPath of reached) synchronous.add(reachedPath);
  return true;
}

/**
 * The module's exports, or a promise of them. `importers` is the chain of modules that are waiting for this one.
 * To avoid a deadlock in a cycle, it does not wait for them.
 */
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
  const placeholder = createModule(definition, parent);
  namespaces.add(placeholder.exports);
  cache[path] = placeholder;

  for (const dependency of dependenciesOf(definition)) {
    if (importers.includes(dependency)) continue;
    if (isSynchronous(dependency)) evaluate(dependency, placeholder);
    else await importPath(dependency, placeholder, importers);
  }

  delete cache[path];
  let deferredBody: (() => Promise<void>) | undefined;
  const { exports } = evaluate(path, parent, (body) => (deferredBody = body));
  const running = deferredBody?.();
  Object.defineProperties(placeholder.exports, Object.getOwnPropertyDescriptors(exports));
  await running;
  return exports;
}
