/** Custom models, which a scenario names by path, or a protocol declares itself. */
import { anyModelOf, defineModel, type Model, type ModelDefinition } from "../../check/index.ts";
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol } from "../../protocol.ts";

export function isOwnModel(value: unknown): value is Model {
  return typeof value === "object" && value !== null && "specify" in value && "misfit" in value;
}

/** Accepts a model, or a definition for `defineModel`. Throws a `ModelError` if the value is neither. */
export const asModel = (value: Model | ModelDefinition): Model =>
  isOwnModel(value) ? value : defineModel(value as ModelDefinition);

/** The protocols with the scenario's custom model in place of their own, if it has one. */
export function withModel(
  protocols: { readonly [name: string]: AnyProtocol },
  model: Model | undefined,
): { readonly [name: string]: AnyProtocol } {
  if (model === undefined) return protocols;
  return mapValues(protocols, (protocol) => ({ ...protocol, model }));
}

/** The name and access pattern of a bundled or custom model. */
export const knownModel = (model: string | Model): Pick<Model, "name" | "access"> =>
  typeof model === "string" ? anyModelOf(model) : model;
