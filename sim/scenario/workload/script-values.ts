/**
 * Reads and validates `value`, `index` and `returns` in a step of `workload.script`, such as
 * `{ write: x, value: 1 }`.
 */
import { isMap, isSeq } from "yaml";
import { models, type Operation } from "../../check/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { TXN } from "../../world/clients/steps.ts";
import type { ScriptedOperation } from "../../world/config.ts";
import type { ScenarioFile, ScriptedFile } from "../file.ts";
import { entriesOf } from "../reading/collections.ts";
import type { Spot } from "../reading/spot.ts";
import type { Reader } from "../reading/reader.ts";
import { operationsOf } from "./operations.ts";
import { modelOfHistory } from "./transactions.ts";

type StepValues = Pick<ScriptedOperation, "value" | "index" | "returns">;

/**
 * Those of the three keys that the step has, except any that names one of the protocol's operations (`served`). With a
 * reader they are read from the YAML at `path`, and otherwise from `step`.
 */
export function stepValues(step: ScriptedFile, served: readonly string[], path: string, reader?: Reader): StepValues {
  const given = ["value", "index", "returns"].filter((name) => name in step && !served.includes(name));
  const dataOf = (name: string): unknown => (reader ? dataAt(reader.spotOf(`${path}.${name}`), reader) : step[name]);
  return Object.fromEntries(given.map((name) => [name, dataOf(name)]));
}

const MAX_DEPTH = 32;

export function dataAt(spot: Spot, reader: Reader, depth = 0): unknown {
  const { node } = spot;
  if (depth > MAX_DEPTH) return reader.report(spot, `a value may be nested at most ${MAX_DEPTH} levels deep`);
  const inner = (below: Spot): unknown => {
    reader.read({ type: "anything" }, below); // Counts towards the limit on aliases that multiply.
    return dataAt(below, reader, depth + 1);
  };
  if (isSeq(node)) return node.items.map((item, position) => inner(reader.below(spot, item, position)));
  if (isMap(node)) return Object.fromEntries(entriesOf(spot, reader)!.map(({ name, value }) => [name, inner(value)]));
  return node?.toJSON() ?? null;
}

/** Reports a `value` or `index` that does not suit the step's operation in the history's model. */
export function checkStepValues(
  step: ScriptedFile,
  file: ScenarioFile,
  protocol: AnyProtocol,
  path: string,
  reader: Reader,
): void {
  const served = operationsOf(protocol);
  const f = served.find((name) => name in step);
  const { value, index } = stepValues(step, served, path, reader);
  if (f === undefined || (value === undefined && index === undefined)) return;
  const spot = reader.spotOf(`${path}.${index === undefined ? "value" : "index"}`);
  if (Array.isArray(step[TXN])) {
    return reader.report(spot, "a transaction takes no `value` or `index`; its values are generated");
  }

  const name = modelOfHistory(file, protocol);
  const model = typeof name === "string" ? models[name] : undefined;
  if (model?.functions.includes(f) !== true) return;
  if (index !== undefined) return reader.report(spot, `\`${f}\` takes no \`index\` in the model ${model.name}`);
  if (f === "read" && model.collection !== "list") {
    return reader.report(spot, "`read` takes no `value`", "use `returns` to check its result");
  }
  const problem = model.misfit({ f, key: String(step[f]), input: value, output: null, outcome: "info" } as Operation);
  if (problem !== undefined) reader.report(spot, problem);
}
