/**
 * Turns a fault that a walk chose into the form that the world needs. Loading a scenario for that would cost as much as
 * the whole walk. A walk's faults name only nodes, clients and `all`, and the run that confirms a violation loads them.
 */
import type { Shape } from "../../protocol.ts";
import { defaultOf } from "../../scenario/reading/collections.ts";
import { parseDistribution } from "../../scenario/values/distributions.ts";
import type { FaultConfig, Selector } from "../../world/config.ts";
import { faults } from "../../world/faults/index.ts";
import { isFields, type Fields } from "../swarm/data.ts";
import { readOption } from "../swarm/written-options.ts";

export function selectorOf(target: unknown): Selector {
  if (Array.isArray(target)) return { type: "list", of: target.map(selectorOf) };
  return target === "all" ? { type: "all" } : { type: "node", node: String(target) };
}

function parameterOf(shape: Shape, value: unknown): unknown {
  switch (shape.type) {
    case "selector":
      return selectorOf(value);
    case "groups":
      return (value as unknown[]).map(selectorOf);
    case "either":
      return parameterOf(isFields(value) ? shape.map : shape.scalar, value);
    case "fields":
      return parametersOf(shape.fields, value as Fields);
    case "distribution":
      return parseDistribution(String(value));
    default:
      return readOption(shape, value);
  }
}

function parametersOf(shapes: { readonly [name: string]: Shape }, written: Fields): Fields {
  const parameters: { [name: string]: unknown } = {};
  for (const [name, shape] of Object.entries(shapes)) {
    const value = written[name] === undefined ? defaultOf(shape) : parameterOf(shape, written[name]);
    if (value !== undefined) parameters[name] = value;
  }
  return parameters;
}

/** The first key of `item` is its kind. */
export function faultConfigOf(item: Fields): FaultConfig {
  const kind = Object.keys(item)[0]!;
  const { params, beside = {} } = faults[kind]!;
  const parameters = { value: parameterOf(params, item[kind]), ...parametersOf(beside, item) };
  return { kind, start: { type: "at", at: [0, 0] }, params: parameters, text: kind };
}
