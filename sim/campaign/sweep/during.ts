/** What the labels of a sweep's figure state: a cell's figures during the faults, against those of the first cell. */
import type { LabelledLevel, Levels, Scope } from "../../explain/over-time/model.ts";
import { Streams } from "../../kernel/stream.ts";
import type { BinnedLevels, RunOverTime } from "../../metrics/over-time.ts";
import { differenceOf, type Difference } from "./difference.ts";
import type { Column } from "./samples.ts";
import { isShareOfRuns } from "./summary.ts";
import type { SweptCell } from "./sweep.ts";

/** A level's value times `perUnit` is the metric's. */
const METRICS: Record<LabelledLevel, { readonly name: string; readonly perUnit: number }> = {
  success: { name: "availability", perUnit: 1 },
  p50Us: { name: "latency.p50", perUnit: 1000 },
  stale: { name: "staleness.share", perUnit: 1 },
};

export const levelsIn = (run: RunOverTime, scope: Scope): BinnedLevels => (scope === "both" ? run : run.byKind![scope]);

/**
 * `binned` has the means of the runs with bins. If the table has the same figure, that replaces it: it rests on every
 * seed, and the two must not disagree about what is noise.
 */
export function labelledFigures(
  cell: SweptCell,
  cells: readonly SweptCell[],
  scope: Scope,
  binned: Levels["during"],
): Pick<Levels, "during" | "differences"> {
  const during = { ...binned };
  const differences: Partial<Record<LabelledLevel, Difference | undefined>> = {};
  const dependsOnPhase = cells.some(({ phaseEffect }) => phaseEffect?.moved.length);

  for (const level of Object.keys(METRICS) as LabelledLevel[]) {
    const { name, perUnit } = METRICS[level];
    const summary = cell.metrics[scope === "both" ? `${name}@during` : `${name}@during.${scope}`];
    if (summary != null) {
      during[level] = summary.mean / perUnit;
      differences[level] = summary.difference;
    } else if (cell !== cells[0]) {
      const difference = binnedDifference(cell, cells[0]!, scope, level);
      differences[level] = difference && dependsOnPhase ? { ...difference, noise: { type: "unknown" } } : difference;
    }
  }
  return { during, differences };
}

function binnedDifference(cell: SweptCell, first: SweptCell, scope: Scope, level: LabelledLevel) {
  const column = columnOf(cell, scope, level);
  const firstColumn = columnOf(first, scope, level);
  const isShare = isShareOfRuns(METRICS[level].name, [...column.values, ...firstColumn.values]);
  const stream = new Streams(cell.samples.outcomes[0]!.seed).get(`bootstrap/during/${scope}/${level}`);
  return differenceOf(column, firstColumn, isShare, stream);
}

function columnOf({ samples }: SweptCell, scope: Scope, level: LabelledLevel): Column {
  const values = new Array<number>(samples.runs).fill(NaN);
  const bounded = new Set<number>();
  for (const { run, position } of samples.overTime) {
    const { during, isMedianBound } = levelsIn(run, scope);
    values[position] = (during[level] ?? NaN) * METRICS[level].perUnit;
    if (level === "p50Us" && isMedianBound) bounded.add(position);
  }
  return { values, bounded };
}
