/** A model of the user's own, in a module: what `check --model ./my-model.ts` names. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import { defineModel, type Model, type ModelDefinition } from "../../check/index.ts";
import { isOwnModel } from "../../scenario/protocol/own-model.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../../input/usage-error.ts";
import { bundleModule, describeError, diagnosticAt, frameOf, loadBundle, suggestModule, type Bundle,
  type Exports } from "./module.node.ts";

export interface ModelModule {
  readonly model: Model;
  /** As one text, for those who load it elsewhere. */
  readonly bundled: PlannedModule;
  /** What the model threw while it judged, and where in the module: as a mistake of the user's. */
  locate(error: unknown): InputError;
}

/**
 * Bundles, loads and checks it; `folder` is where its name leads from. Throws a UsageError where there is no such file, and an InputError that
 * says where and why it cannot be used.
 */
export async function loadModelModule(name: string, folder = "."): Promise<ModelModule> {
  const path = resolve(folder, name);
  if (!existsSync(path)) throw new UsageError(`the model module ${name} does not exist${suggestModule(path, name)}`);
  return openModelModule({ name, ...(await bundleModule(path, "model")) });
}

/** Loads and checks what has been bundled already, here or elsewhere. Throws an InputError. */
export async function openModelModule(bundled: PlannedModule): Promise<ModelModule> {
  const { bundle, exports } = await loadBundle(bundled, "model");
  return { model: modelOf(exports, bundle), bundled, locate: (error) => new InputError([diagnosticAt(frameOf(error, bundle), bundle, whatWentWrong(error))]) };
}

/** What is wrong with the model itself is a sentence of ours; by its name, as the module may have brought its own `defineModel`. */
function whatWentWrong(error: unknown): string {
  return error instanceof Error && error.name === "ModelError" ? error.message : `the model threw an error: ${describeError(error)}`;
}

/** The default export, or the only one that looks like a model; made by `defineModel`, or what that takes. */
function modelOf(exports: Exports, bundle: Bundle): Model {
  const complain = (message: string, hint?: string): never => {
    throw new InputError([diagnosticAt(undefined, bundle, message, hint)]);
  };
  const names = Object.hasOwn(exports, "default") ? ["default"] : Object.keys(exports).filter((name) => isOwnModel(exports[name]) || isDefinition(exports[name]));
  const found = exports[names[0] ?? ""];
  if (names.length > 1) return complain(`the module exports several models: ${names.join(", ")}`, "Make one of them the default export.");
  if (isOwnModel(found)) return found;
  if (found === undefined) return complain("the module exports no model", "Export one: export default defineModel({ name, initial, next(state, operation) { return [ … ] } })");
  try {
    return defineModel(found as ModelDefinition);
  } catch (error) {
    return complain((error as Error).message, "A model is { name, initial, next(state, operation) { return [ … ] } }.");
  }
}

function isDefinition(value: unknown): boolean {
  return typeof value === "object" && value !== null && "next" in value && "initial" in value;
}
