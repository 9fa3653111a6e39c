/** Loads the user's protocols and models that are embedded in the page. Only the worker imports this file. */
import * as definitions from "../../sim/definitions.ts";
import type { AnyProtocol, Invariant } from "../../sim/protocol.ts";
import { withoutMachine } from "../../sim/platform/guard.ts";
import { prepared, protocolExports } from "../../sim/app/load/exported.ts";
import { asModel, isOwnModel } from "../../sim/scenario/protocol/own-model.ts";
import { registryWith as registryWithOwn } from "../../sim/app/load/loaded.ts";
import { MODULE_END, MODULES, type CarriedModule } from "../model/navigation/carried.ts";
import { noteModule } from "./sources.ts";

type Load = (module: object, exports: object, require: (name: string) => unknown) => void;
type Exports = { readonly [name: string]: unknown };

const unavailable = (name: string) => (): never => {
  throw new Error(`a module cannot call \`${name}\` in a browser; move that call to a test`);
};
const library = { ...definitions, run: unavailable("run"), explore: unavailable("explore") };

/** The protocols that a scenario may name: bundled and embedded ones. A module was validated when it was embedded. */
export function registryWith(modules: readonly CarriedModule[]): { readonly [name: string]: AnyProtocol } {
  const embedded = modules
    .filter(({ kind }) => kind === "protocol")
    .map((module) => [module.name, prepared(protocolExports(exportsOf(module))[0]![1] as AnyProtocol)] as const);
  const model = modules.find(({ kind }) => kind === "model");
  const invariants = modules.find(({ kind }) => kind === "invariants");
  const list = invariants && (exported(invariants, Array.isArray) as Invariant[]);
  const ownModel = model && asModel(exported(model, isModel) as Parameters<typeof asModel>[0]);
  return registryWithOwn(Object.fromEntries(embedded), ownModel, list);
}

/** The first value that satisfies `is`: the module itself, its default export, or another export. */
function exported(carried: CarriedModule, is: (value: unknown) => boolean): unknown {
  const exports = exportsOf(carried);
  return [exports, exports["default"], ...Object.values(exports)].find(is);
}

/** Evaluates a module's CommonJS text, and returns its exports. It may require only `splitbrain`. */
function exportsOf(carried: CarriedModule): Exports {
  const { name, text } = carried;
  const script = `${text}${MODULE_END}//# sourceURL=module-${name.replace(/\W/g, (sign) => `-${sign.charCodeAt(0)}-`)}`;
  const module: { exports: Exports; end?: Error } = { exports: {} };
  // An exported page's security policy forbids `eval`, so there the module is already a function, in a global.
  const load =
    (self as { [MODULES]?: { readonly [module: string]: Load } })[MODULES]?.[name] ??
    (new Function("module", "exports", "require", script) as Load);
  const require = (name: string): unknown => {
    if (name === "splitbrain") return library;
    throw new Error(`the package ${name} cannot be loaded in a browser; use \`splitbrain run\`, and view its trace`);
  };
  withoutMachine(() => load(module, module.exports, require), true);
  // `module.end` is an Error that the module's last line creates. Its stack shows where the module's lines are.
  noteModule(carried, module.end);
  return module.exports;
}

const has = (value: unknown, ...names: readonly string[]): boolean =>
  typeof value === "object" && value !== null && names.every((name) => name in value);

const isModel = (value: unknown): boolean => isOwnModel(value) || has(value, "next", "initial");
