/** The kind of a protocol's metric, which decides how it is aggregated and what evidence it needs. */
import type { EventMetric, MetricKind } from "../../protocol/metric.ts";
import type { MetricUnit } from "../metric.ts";

/** Inferred from the other fields unless it is declared. */
export function kindOf({ kind, field, unit, gauge, sum, start, detects }: EventMetric): MetricKind {
  if (kind !== undefined) return kind;
  if (start !== undefined || detects !== undefined) return "interval";
  if (field === undefined) return "count";
  if (gauge !== undefined) return "gauge";
  if (unit === "duration") return "interval";
  return sum === true ? "amount" : "sample";
}

export function unitOf(metric: EventMetric): MetricUnit {
  if (kindOf(metric) === "interval") return "duration";
  return metric.unit ?? (metric.kind === "amount" ? "count" : "number");
}

/** Whether it has values, and does not only count events. */
export const isMeasured = (metric: EventMetric): boolean => kindOf(metric) !== "count";

export const hasSum = ({ kind, sum }: EventMetric): boolean => sum === true || kind === "amount";

/** Whether `.count` counts the things in each event, such as records. An inferred amount keeps counting events. */
export const countsItems = (metric: EventMetric): boolean => metric.kind === "amount" && unitOf(metric) === "count";

export const isWhole = (unit: MetricUnit): boolean => unit === "count" || unit === "duration" || unit === "bytes";
