/**
 * The options that `run` was given for a generated scenario. fast-check prints only the scenario, which without its
 * `mutant` or its `invariants` would pass on the command line. The result is noted too, so that printing needs no run.
 */
import { isRecord } from "../../data/is-record.ts";
import type { Invariant } from "../../protocol.ts";
import type { RunResult } from "../../result/result.ts";
import type { ScenarioObject } from "../../scenario/object.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides, overridesOf, type Settings } from "../../scenario/reading/overrides.ts";

interface RunChanges {
  readonly mutant?: string;
  readonly invariants?: readonly Invariant[];
  readonly seed?: number;
  readonly set?: Settings;
}

/** By the scenario, and by its `expect`, which it shares with a copy such as `{ ...scenario }`. */
const notedRuns = new WeakMap<object, { readonly changes: RunChanges; readonly result: RunResult }>();

const keysOf = (scenario: ScenarioObject): object[] => [scenario, scenario["expect"]].filter(isRecord);

/** A property may run one scenario in several ways. The last run that failed is the one to print. */
export function noteRunOptions(scenario: ScenarioObject, changes: RunChanges, result: RunResult): void {
  for (const key of keysOf(scenario)) {
    const keepsFailure = result.verdict !== "fail" && notedRuns.get(key)?.result.verdict === "fail";
    if (!keepsFailure) notedRuns.set(key, { changes, result });
  }
}

/** Undefined if `run` has not run the scenario. */
export const notedRunOf = (scenario: ScenarioObject) => keysOf(scenario).flatMap((key) => notedRuns.get(key) ?? [])[0];

/** The scenario with those options written into it. */
export function asItRan(scenario: ScenarioObject): ScenarioObject {
  const { mutant, invariants, seed, set } = notedRunOf(scenario)?.changes ?? {};

  const overrides = overridesOf(set);
  if (seed !== undefined) overrides.push({ path: "seed", value: String(seed) });
  // A mutant may be named with its protocol, as in `raft/double-vote`.
  const protocolName = typeof scenario.protocol === "string" ? scenario.protocol : scenario.protocol.name;
  if (mutant !== undefined) overrides.push({ path: "options.mutant", value: mutant.replace(`${protocolName}/`, "") });

  // These two hold functions, so they cannot pass through a document.
  const { protocol, invariants: stated, ...data } = scenario;
  const document = new ScenarioDocument(JSON.stringify(data), "scenario");
  applyOverrides(document, overrides);

  const checked = invariants ?? stated;
  return { ...scenario, ...document.yaml.toJS(), protocol, ...(checked && { invariants: checked }) };
}
