/**
 * Decides which runs test the liveness that a protocol claims. Two seeds in seven are such runs, or every seed with the
 * option `tolerated`. Most are "degraded": nodes stay down, as far as `staysLive` allows. With `swarm.tolerates`, they
 * also cycle through conditions: several regions, limited bandwidth and overload.
 */
import type { Generation } from "../generate.ts";
import { excludes } from "../../../scenario/contract/assumptions.ts";
import { maySpareNodes, toleratesLoad } from "../../../scenario/contract/sufficiency.ts";

export type Condition = "plain" | "regions" | "bandwidth" | "overload";

/** An extra run for the same seed: with broken links, with many operations after the outage, or a focused run. */
export type AdditionalRun = "brokenLinks" | "sustainedLoad" | "focused";

export interface LivenessRun {
  /** Its number among the liveness runs. */
  readonly index: number;
  readonly condition: Condition;
  /** Whether nodes stay down until the end. */
  readonly isDegraded: boolean;
}

/**
 * By default, a seed is a liveness run if `seed % 7` is 3 or 6. The period shares no factor with those that select the
 * kinds of run and the full runs.
 */
const PERIOD = 7;
const POSITIONS = [3, 6];

/**
 * The conditions in turn. Costly ones are rare: an overload costs about ten other runs, and limited bandwidth three.
 */
const CYCLE: readonly (readonly [Condition, isDegraded: boolean])[] = [
  ["plain", true],
  ["regions", true],
  ["plain", true],
  ["bandwidth", true],
  ["plain", true],
  ["overload", false],
  ["plain", true],
  ["regions", true],
  ["plain", true],
  ["bandwidth", false],
  ["plain", true],
  ["plain", true],
  ["regions", true],
  ["plain", true],
  ["plain", true],
];

/** The scenario keys that a condition sets. It is impossible if the user has stated any of them. */
const NEEDS: { readonly [Name in Condition]: readonly string[] } = {
  plain: [],
  regions: ["nodes", "network", "expect"],
  bandwidth: ["network", "workload", "cpu", "disk", "expect"],
  overload: ["network", "workload", "cpu", "disk", "expect"],
};

/** Whether the load is sized to the cluster's capacity, which is known only with the default options. */
export const isLoaded = (run: LivenessRun | undefined): boolean =>
  run?.condition === "bandwidth" || run?.condition === "overload";

/** Undefined if this is no liveness run. If the condition that is due is impossible, the run is plain. */
export function livenessRunOf(
  { protocol, stated, kind, tolerated, additional, faultLengthMs }: Generation,
  seed: number,
): LivenessRun | undefined {
  if (tolerated === false || !(maySpareNodes(protocol) || toleratesLoad(protocol))) return undefined;
  // A run of another special kind, or with a given fault length, is no liveness run.
  if (kind !== undefined || faultLengthMs !== undefined || additional === "focused") return undefined;

  // `tolerated` is true for every seed, false for none, and undefined for two seeds in seven.
  const position = POSITIONS.indexOf(seed % PERIOD);
  const isDue = position >= 0 || additional !== undefined;
  if (tolerated === undefined && (!isDue || "expect" in stated)) return undefined;

  // The run has to choose its own faults and length.
  const { workload = {} } = stated;
  const hasFixedTiming =
    ["duration", "faults", "luck", "stop"].some((key) => key in stated) ||
    ["until", "script", "from", "bursts"].some((key) => key in workload) ||
    Array.isArray(workload["rate"]);
  if (hasFixedTiming) return undefined;

  // The conditions need clients that back off and retry.
  const mayAddLoad = toleratesLoad(protocol) && workload["retry"] !== false && !excludes(protocol, "retries");
  if (additional !== undefined) {
    const isRuledOut = excludes(protocol, additional) || (additional === "sustainedLoad" && !mayAddLoad);
    return isRuledOut ? undefined : { index: seed, condition: "plain", isDegraded: true };
  }

  const index = tolerated === true ? seed : Math.floor(seed / PERIOD) * POSITIONS.length + position;
  const [condition, isDegraded] = CYCLE[index % CYCLE.length]!;
  const isPossible =
    mayAddLoad &&
    !excludes(protocol, condition) &&
    !NEEDS[condition].some((key) => key in stated) &&
    (condition !== "overload" || !excludes(protocol, "cpu")) &&
    (condition !== "bandwidth" || protocol.model === "kv");
  return isPossible ? { index, condition, isDegraded } : { index, condition: "plain", isDegraded: true };
}
