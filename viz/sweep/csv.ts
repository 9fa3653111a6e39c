/**
 * The numbers behind each figure of a sweep's report, as CSV. A cell is one combination of the sweep's settings.
 * Durations are in nanoseconds, as in the sweep's own table.
 *
 * An axis is one setting that the sweep varies, and `cell.at` has the cell's index on each axis.
 */
import type { DesignData } from "../../sim/campaign/design/page.ts";
import type { CellData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import type { Levels, OverTimeFigure } from "../../sim/explain/over-time/model.ts";
import { csvCell } from "../../sim/scenario/values/csv.ts";
import { estimateOf } from "./format.ts";

type Row = readonly (string | number | boolean | null | undefined)[];

const lineOf = (row: Row): string => `${row.map((value) => csvCell(String(value ?? ""))).join(",")}\n`;

/** A table whose first columns are each cell's settings, followed by `head`. */
function csvOf({ axes, cells }: SweepPage, head: Row, rowsOf: (cell: CellData) => Row[]): string {
  const rows = cells.flatMap((cell) => {
    const settings = cell.at.map((valueIndex, axis) => axes[axis]!.values[valueIndex]);
    return rowsOf(cell).map((row) => [...settings, ...row]);
  });
  const settingNames = axes.map(({ path }) => path);
  return [[...settingNames, ...head], ...rows].map(lineOf).join("");
}

function unitOf({ metrics }: SweepPage, metric: string): string {
  return metrics[metric]!.unit === "duration" ? "ns" : metrics[metric]!.unit;
}

/** A row for each cell and metric. The value is the mean of the runs, or a percentile of their pooled samples. */
export function estimatesCsv(page: SweepPage, metrics: readonly string[]): string {
  const head = ["metric", "unit", "runs", "measured", "statistic", "value", "ci95Low", "ci95High", "isLowerBound"];
  return csvOf(page, head, (cell) =>
    metrics.map((metric) => {
      const figures = cell.figures[metric] ?? undefined;
      const { value, ci95, isLowerBound } = figures === undefined ? {} : estimateOf(figures);
      const measured = figures?.measured ?? 0;
      const statistic = figures?.pooled ? "pooled" : "mean";
      const [low, high] = ci95 ?? [];
      return [metric, unitOf(page, metric), cell.runs, measured, statistic, value, low, high, isLowerBound];
    }),
  );
}

/** A row for each step of each cell's cumulative distribution: a value, and the share that is at most that value. */
export function distributionCsv(page: SweepPage, metric: string): string {
  return csvOf(page, ["metric", "unit", "seed", "value", "share"], ({ figures }) => {
    const { values = [], shares, seeds } = figures[metric]?.curve ?? {};
    return values.map((value, at) => [metric, unitOf(page, metric), seeds?.[at], value, shares?.[at]]);
  });
}

/**
 * A row for each design of a design search, with its two criteria: the `objective`, and what it is traded `against`.
 */
export function rankingCsv({ metrics }: SweepPage, { rows, objective, against, settingUnit }: DesignData): string {
  const units = [settingUnit ?? metrics[objective]?.unit, metrics[against]?.unit];
  const names = [objective, against].map((name, at) => (units[at] === "duration" ? `${name}Ns` : name));
  const head = [
    "design",
    "standing",
    ...names.flatMap((name) => [name, `${name}.isLowerBound`]),
    "isOnFrontier",
    "reason",
  ];

  const lines = rows.map((row) => {
    const figures = [row.objective, row.against].flatMap((figure) => [figure?.value, figure?.isLowerBound]);
    return [row.label, row.standing, ...figures, row.isOnFrontier, row.reason];
  });
  return [head, ...lines].map(lineOf).join("");
}

/** `factor` converts a curve's values to the metric's unit. */
const CURVES = [
  { level: "success", metric: "availability", suffix: "", factor: 1 },
  { level: "p50Us", metric: "latency.p50", suffix: "Ns", factor: 1000 },
  { level: "p99Us", metric: "latency.p99", suffix: "Ns", factor: 1000 },
  { level: "stale", metric: "staleness.share", suffix: "", factor: 1 },
] as const;

/** A row for each point of the figure over time. */
export function overTimeCsv({ groups }: OverTimeFigure): string {
  const lines = ["cell,metric,timeNs,mean,p10,p90"];
  for (const { heading, series } of groups) {
    for (const { name, levels } of series) {
      const cell = csvCell([name, heading].filter(Boolean).join(", "));
      for (const [scope, { curves }] of Object.entries(levels)) {
        lines.push(...curveLines(curves, scope === "both" ? "" : `@${scope}`).map((line) => `${cell},${line}`));
      }
    }
  }
  return `${lines.join("\n")}\n`;
}

function curveLines(curves: Levels["curves"], slice: string): string[] {
  return CURVES.flatMap(({ level, metric, suffix, factor }) =>
    curves[level].flatMap((point) => {
      if (point === null) return [];
      const values = [point.mean, point.low, point.high].map((value) => value * factor);
      return [`${metric}${slice}${suffix}`, point.timeNs, ...values].join(",");
    }),
  );
}
