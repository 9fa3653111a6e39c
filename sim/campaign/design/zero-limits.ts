/** A limit of zero that held in a few runs is no guarantee, so the winner gets a short hunt under random faults. */
import { isSeq } from "yaml";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isZeroLimit } from "../hunt/as-written.ts";
import type { Outcome } from "../jobs/job.ts";
import type { SweepCell } from "../sweep/matrix.ts";
import { resultName } from "../sweep/names.ts";

/** The hunt's runs, in batches. It ends after the batch that breaks its last limit. */
export const HUNT_BATCHES = [1, 4, 15];
export const HUNT_RUNS = HUNT_BATCHES.reduce((sum, runs) => sum + runs);

export function faultCount(written: ScenarioDocument): number {
  const faults = written.resolve(written.yaml.get("faults", true));
  return isSeq(faults) ? faults.items.length : 0;
}

export function zeroLimitsOf(scenario: Scenario, written: ScenarioDocument): Pick<SweepCell, "zeroLimits" | "hunt"> {
  const zeroLimits = scenario.expect.flatMap((one) => (one.type === "metric" && isZeroLimit(one) ? one.metric : []));
  if (zeroLimits.length === 0) return {};
  const random: Override = { path: `faults.${faultCount(written)}`, value: '{"random":{}}' };
  return { zeroLimits, hunt: scenario.random === undefined ? [random] : [] };
}

export const breakingRun = (metric: string, runs: readonly Outcome[]): Outcome | undefined =>
  runs.find(({ metrics }) => (metrics[resultName(metric)] ?? 0) > 0);
