/** What the rules for unchecked harm (see ../unchecked.ts) know about a run, and whether an expectation covers a harm. */
import type { Wipe } from "../../../check/lost.ts";
import type { Observed } from "../../../metrics/evidence.ts";
import { readLabelled } from "../../../metrics/labels.ts";
import type { Facts } from "../../../scenario/outcome/expectations.ts";
import type { ExpectationResult, FaultResult } from "../../../result/result.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Ending } from "../../../run/ending.ts";
import type { WorkDone } from "../../checks/rules/work.ts";

export interface EndState {
  readonly scenario: Scenario;
  readonly expectations: readonly ExpectationResult[];
  readonly facts: Facts;
  readonly observed: Observed;
  readonly work: WorkDone;
  readonly ending: Ending;
  readonly isEveryNodeDown: boolean;
  /** The lasting partitions only drop what nodes that are down have sent, as in the losses of `survive`. */
  readonly blocksOnlyDownNodes: boolean;
  readonly understatesStaleness: boolean;
  /** The nodes that are down at the end. */
  readonly down: readonly string[];
  readonly wipes: readonly Wipe[];
  readonly faults: readonly FaultResult[];
}

/** More than this share is "most". */
export const HALF = 0.5;

/** Whether the run has an expectation with one of these names. */
export function expects({ expectations }: Pick<EndState, "expectations">, ...names: string[]): boolean {
  return expectations.some(({ name }) => names.includes(name));
}

/**
 * Whether expectations limit all the events of a metric that the protocol declares. `family` is the name without its
 * statistic: `retries` for `retries.count`. An expectation with a label covers only the events with that label.
 */
export function coversAllEvents(family: string, { expectations, facts: { metrics } }: EndState): boolean {
  const countMetrics = new Set<string>();
  for (const { name } of expectations) {
    const withoutLabel = readLabelled(name)?.figure ?? name;
    if (withoutLabel.replace(/\.\w+$/, "") === family) countMetrics.add(name.replace(/\w+$/, "count"));
  }
  if (countMetrics.size === 0) return false;

  let covered = 0;
  for (const name of countMetrics) covered += metrics[name] ?? 0;
  return covered >= (metrics[`${family}.count`] ?? 0);
}

/** A lag or a stale read this long shows that replication has stopped. A long idle tail must not hide it. */
export function longTimeNs({ ending, observed }: EndState): number {
  return Math.max(observed.floors.partialNs, Math.min(ending.endNs / 4, ending.settledNs / 3));
}
