/**
 * Plans the hunt of one design (cell) in a design search. A limit of zero, such as `writes.lost: 0`, that held in a
 * few runs is no guarantee, so the winner gets a short hunt under random faults. So does a consistency level.
 */
import { isSeq } from "yaml";
import { isEventual } from "../../check/eventual.ts";
import { isRegister } from "../../check/lost.ts";
import { stalenessMetrics } from "../../metrics/staleness.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isZeroLimit } from "../hunt/as-written.ts";
import { guaranteesZero } from "../sweep/held.ts";
import type { SweepCell } from "../sweep/matrix.ts";

/** The hunt's number of keys: few to provoke stale reads, and many to expose lost writes. */
const HUNT_KEYS = 2;
const SPARSE_KEYS = 100;

export function faultCount(written: ScenarioDocument): number {
  const faults = written.resolve(written.yaml.get("faults", true));
  return isSeq(faults) ? faults.items.length : 0;
}

/**
 * The limits and levels that the cell's hunt tests, and in `hunt` the overrides of its runs. Empty if there is
 * nothing to test. `written` is the cell's scenario file.
 */
export function zeroLimitsOf(
  scenario: Scenario,
  written: ScenarioDocument,
  levelsToHunt: readonly string[],
): Pick<SweepCell, "huntedLevels" | "zeroLimits" | "hunt" | "unguaranteedZeros"> {
  const zeroLimits = scenario.expect.flatMap((expectation) =>
    expectation.type === "metric" && isZeroLimit(expectation) ? expectation.metric : [],
  );
  // What is eventual needs a quiet end, which the scenario may not leave after random faults.
  const huntedLevels = levelsToHunt.filter((level) => level !== "converged" && !isEventual(level));
  if (zeroLimits.length + huntedLevels.length === 0) return {};
  const randomFaults: Override = { path: `faults.${faultCount(written)}`, value: '{"random":{}}' };
  const unguaranteedZeros = zeroLimits.filter((metric) => !guaranteesZero(scenario, metric));
  const { keys, script, transactions } = scenario.world.workload;
  // A read is stale only soon after a write to its key, which is rare among many keys.
  const needsContention =
    huntedLevels.length > 0 || zeroLimits.some((metric) => Object.hasOwn(stalenessMetrics, metric));
  // A later write to its key hides a lost one.
  const hidesLosses = zeroLimits.includes("writes.lost") && isRegister(scenario.model) && keys.count < SPARSE_KEYS;
  let keyCount: number | undefined;
  if (needsContention && keys.count > HUNT_KEYS) keyCount = HUNT_KEYS;
  else if (!needsContention && hidesLosses) keyCount = SPARSE_KEYS;

  const isGenerated = script === undefined && transactions === undefined;
  const otherKeys: Override[] = keyCount && isGenerated ? [{ path: "workload.keys", value: `${keyCount}` }] : [];
  const hunt = [...(scenario.random === undefined ? [randomFaults] : []), ...otherKeys];
  return { zeroLimits, unguaranteedZeros, huntedLevels, hunt };
}
