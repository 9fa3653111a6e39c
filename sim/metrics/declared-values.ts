/** Computes the reported values of one custom metric, or of one of its labelled series, from what a run measured. */
import type { EventMetric } from "../protocol/metric.ts";
import type { LowerBounds } from "./bounds.ts";
import { whyLowerBound } from "./kinds/evidence.ts";
import type { Figure } from "./kinds/figure.ts";
import { countsItems, hasSum, isMeasured, isWhole, kindOf, unitOf } from "./kinds/kind.ts";
import type { MetricValues } from "./metric.ts";
import { valueAt } from "./percentiles.ts";
import type { Presence } from "./presence.ts";

/** A histogram takes integers. Values of other units are multiplied by this, and so keep six decimals. */
const DECIMAL_SCALE = 1_000_000;

export const toHistogramValue = (metric: EventMetric, value: number): number =>
  isWhole(unitOf(metric)) ? value : Math.round(value * DECIMAL_SCALE);

const fromHistogramValue = (metric: EventMetric, value: number | null): number | null =>
  value === null || isWhole(unitOf(metric)) ? value : value / DECIMAL_SCALE;

export interface DeclaredReport {
  /** These two receive the results. */
  readonly values: MetricValues;
  readonly bounds: LowerBounds;
  /** Percentiles such as `p90`, in addition to the usual three. */
  readonly percentiles: readonly string[];
  readonly presence: Presence;
}

/** `name` is such as `lag` or `lag(billing)`. */
export function reportFigure(name: string, figure: Figure, metric: EventMetric, report: DeclaredReport): void {
  const { values, bounds } = report;
  values[`${name}.count`] = countsItems(metric) ? figure.sum : figure.count;
  if (metric.perNode === true) values[`${name}.perNode`] = figure.perNode;
  if (metric.everywhere !== undefined) values[`${name}.residue`] = figure.residue(report.presence);
  if (metric.detects !== undefined) values[`${name}.falseAlarms`] = figure.falseAlarms;
  if (!isMeasured(metric)) return;

  const hadInvalidSample = figure.strange !== undefined;
  for (const [statistic, value] of statisticsOf(figure, metric, report.percentiles)) {
    values[`${name}.${statistic}`] = hadInvalidSample ? null : value;
    const reason = hadInvalidSample ? undefined : whyLowerBound(figure, value ?? 0);
    if (reason !== undefined) bounds[`${name}.${statistic}`] = reason;
  }
}

function statisticsOf(figure: Figure, metric: EventMetric, extraPercentiles: readonly string[]) {
  // A gauge is judged by its worst label, so that idle partitions do not hide a busy one.
  const isGauge = kindOf(metric) === "gauge";
  const candidates = isGauge ? figure.leaves().map(([, series]) => series) : [figure];

  const statistics = new Map<string, number | null>();
  const percentilesByCandidate = candidates.map(({ values }) => [
    ...values.percentiles(500, 990, 999),
    ...extraPercentiles.map((percentile) => valueAt(values, percentile)),
  ]);
  for (const [position, percentile] of ["p50", "p99", "p999", ...extraPercentiles].entries()) {
    const worst = highest(percentilesByCandidate.map((percentiles) => percentiles[position] ?? null));
    statistics.set(percentile, fromHistogramValue(metric, worst));
  }

  statistics.set("max", figure.greatest);
  statistics.set("last", isGauge ? highest(candidates.map((series) => series.level())) : figure.last);
  if (hasSum(metric)) statistics.set("sum", figure.sum);
  return statistics;
}

/** Null if all are null. */
function highest(values: readonly (number | null)[]): number | null {
  const numbers = values.filter((value) => value !== null);
  return numbers.length === 0 ? null : Math.max(...numbers);
}
