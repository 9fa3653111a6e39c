/**
 * What the finders of facts read. A fact is one finding of a run's report, such as lost writes. A *row* is an
 * operation's position in the `FateLog`, and a *disruption* is a period in which clients were harmed.
 */
import type { FactKind, FiguresOf } from "../../explain/facts/kinds.ts";
import type { Disrupted } from "../../metrics/disruptions/disruption.ts";
import type { Span } from "../../metrics/window.ts";
import type { FateLog } from "../../record/operations.ts";
import type { RunResult } from "../../result/result.ts";
import type { Run } from "../../run/run.ts";
import type { OutageStart } from "./cluster-state.ts";
import type { Conditions } from "./conditions.ts";
import type { FactWatch } from "./watch.ts";

export interface FactSources {
  readonly run: Run;
  /** It is complete, except for its facts. */
  readonly result: RunResult;
  readonly log: FateLog;
  /** The result's disruptions, with their operations. */
  readonly disrupted: readonly Disrupted[];
  /** A rerun without faults, if one was made. */
  readonly healthy: Run | undefined;
  readonly conditions: Conditions;
  readonly watch: FactWatch;
}

export type Finder<Kind extends FactKind> = (sources: FactSources) => readonly FiguresOf<Kind>[];

export const periodOf = (log: FateLog, row: number): Span => ({
  fromNs: log.startsNs[row]!,
  untilNs: log.endsNs[row]!,
});

/**
 * The conditions during these operations, such as "n1 was down". If reruns showed which faults each of their
 * disruptions `needs`, only those faults are considered.
 */
export function stateOfRows(
  { run, log, disrupted, conditions }: FactSources,
  rows: readonly number[],
  start?: OutageStart,
) {
  const wanted = new Set(rows);
  const needs = disrupted.flatMap((found) =>
    found.rows.some((row) => wanted.has(row)) ? [found.disruption.needs ?? []] : [],
  );
  const isKnown = needs.length > 0 && needs.every(({ length }) => length > 0);
  const needed = isKnown ? needs.flat().map((index) => run.faults.all[index]!.id) : undefined;
  const periods = rows.map((row) => periodOf(log, row));
  return conditions.stateOf(periods, needed, start);
}

/** In the order of invocation. */
export function unservedRows({ disrupted }: FactSources): number[] {
  const unserved = disrupted.filter(({ disruption }) => disruption.type === "unserved");
  return unserved.flatMap(({ rows }) => rows).sort((a, b) => a - b);
}

export const isUnfinished = (log: FateLog, row: number): boolean => log.outcomeOf(row) === "pending";
