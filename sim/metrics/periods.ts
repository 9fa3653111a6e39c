/** The built-in slices `before`, `during` and `after`, which follow the faults as they happen. */
import type { RunRecord } from "../record/record.ts";
import type { Fates } from "./fates/fates.ts";
import { groupFaults, unionOf } from "./impact/groups.ts";
import { rowsByPhase, type PhaseRows } from "./impact/phases.ts";
import { clip, type Span } from "./window.ts";

export const PERIODS = ["before", "during", "after"] as const;
export type Period = (typeof PERIODS)[number];

/** `during.eu` is the period `during` for the clients in the region `eu`. */
export function splitPeriod(slice: string): { readonly period: Period; readonly region?: string } | undefined {
  const [first, ...others] = slice.split(".");
  const period = PERIODS.find((name) => name === first);
  return period && { period, ...(others.length > 0 && { region: others.join(".") }) };
}

/**
 * The operations of each period over all faults, as positions in the log. `before` starts once the cluster has
 * elected its first leaders. `blocked` has the operations that a fault held up until its end.
 */
export function rowsByPeriod(fates: Fates): PhaseRows {
  const { faults, readyNs } = fates.record;
  const rows = fates.log.rowsBetween(readyNs);
  const groups = groupFaults(faults.effective);
  const phases = rowsByPhase(fates, rows, groups);
  // Nothing comes after a fault that never ends.
  const lasting = groups.findIndex(({ untilNs }) => untilNs === Infinity);
  // Whether a group's `after` counts as such. For groups that follow a permanent fault, it counts as `during`.
  const isOver = (index: number): boolean => lasting < 0 || index <= lasting;
  return {
    before: phases[0]?.before ?? rows,
    during: phases.flatMap(({ during, after }, index) => (isOver(index) ? during : during.concat(after))),
    blocked: phases.flatMap(({ blocked }) => blocked),
    after: phases.flatMap(({ after }, index) => (isOver(index) ? after : [])),
  };
}

/** The parts of a window that belong to a period. */
export function spansOfPeriod({ faults, readyNs }: RunRecord, period: Period, window: Span): Span[] {
  const during = unionOf(faults.effective);
  const spansByPeriod = {
    before: [{ fromNs: readyNs, untilNs: during[0]?.fromNs ?? Infinity }],
    during,
    after: during.map(({ untilNs }, index) => ({ fromNs: untilNs, untilNs: during[index + 1]?.fromNs ?? Infinity })),
  };
  return spansByPeriod[period].map((span) => clip(span, window)).filter(({ fromNs, untilNs }) => fromNs < untilNs);
}
