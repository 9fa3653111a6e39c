/**
 * The names and descriptions of the values that a protocol's custom metrics give. The metric `lag` gives `lag.count`,
 * `lag.p99`, `lag.max` and so on. With labels, it also gives names such as `lag(billing).max`.
 */
import type { EventMetric } from "../protocol/metric.ts";
import { countsItems, hasSum, isMeasured, kindOf, unitOf } from "./kinds/kind.ts";
import { LABELS, readLabelled } from "./labels.ts";
import type { MetricInfo } from "./metric.ts";
import { PERCENTILE } from "./percentiles.ts";

export type DeclaredMetrics = { readonly [name: string]: EventMetric };

/** The pattern of those names. */
export const DECLARED_METRIC = `^[A-Za-z][A-Za-z0-9_-]*(\\.[A-Za-z0-9_-]+)*(${LABELS})?\\.(count|perNode|residue|falseAlarms|${PERCENTILE}|max|last|sum)$`;

const STATISTICS = {
  p50: "the median",
  p99: "the 99th percentile",
  p999: "the 99.9th percentile",
  max: "the maximum",
  last: "the last value",
} as const;

/** Turns `lag.max` into `lag`. */
export const withoutStatistic = (name: string): string => name.replace(/\.\w+$/, "");

/** Every value that a protocol's metrics give, by its name in expectations. */
export function declaredInfos(declared: DeclaredMetrics = {}): Record<string, MetricInfo> {
  const infos: Record<string, MetricInfo> = {};
  for (const [name, metric] of Object.entries(declared)) {
    infos[`${name}.count`] = countInfo(name, metric);
    if (metric.perNode === true) infos[`${name}.perNode`] = perNodeInfo(metric);
    if (metric.everywhere !== undefined) infos[`${name}.residue`] = residueInfo(metric);
    if (metric.detects !== undefined) infos[`${name}.falseAlarms`] = falseAlarmsInfo(metric);
    if (!isMeasured(metric)) continue;

    for (const [statistic, description] of Object.entries(STATISTICS)) {
      infos[`${name}.${statistic}`] = statisticInfo(metric, statistic, description);
    }
    if (hasSum(metric)) infos[`${name}.sum`] = statisticInfo(metric, "sum", "the total");
  }
  return infos;
}

const isEventHarmful = ({ harm }: EventMetric): boolean => harm === true || harm === "tolerated";

function countInfo(name: string, metric: EventMetric): MetricInfo {
  if (kindOf(metric) === "gauge") {
    return { unit: "count", samplesOf: name, summary: `The number of samples of the gauge ${name}.` };
  }
  return {
    unit: "count",
    kind: "events",
    ...(isEventHarmful(metric) && { isHarmful: true }),
    ...(metric.work !== undefined && { work: metric.work }),
    summary: countsItems(metric) ? metric.summary : `The number of ${metric.event} events.`,
  };
}

const perNodeInfo = (metric: EventMetric): MetricInfo => ({
  unit: "number",
  kind: "events",
  ...(isEventHarmful(metric) && { isHarmful: true }),
  summary: `The number of ${metric.event} events per node.`,
});

const residueInfo = ({ event }: EventMetric): MetricInfo => ({
  unit: "ratio",
  isHarmful: true,
  summary: `The share of nodes that never emitted ${event}.`,
});

const falseAlarmsInfo = ({ event }: EventMetric): MetricInfo => ({
  unit: "count",
  isHarmful: true,
  counted: { things: "false positives" },
  summary: `False positives: ${event} events about a node that was running, had no fault, and was not partitioned from the accuser.`,
});

function statisticInfo(metric: EventMetric, statistic: string, description: string): MetricInfo {
  const isGauge = kindOf(metric) === "gauge";
  const isSum = statistic === "sum";
  const needsLoad = isDelayOrBacklog(metric) && metric.detects === undefined;
  const summaryWithoutPeriod = metric.summary.replace(/[.\s]*$/, "");

  return {
    unit: unitOf(metric),
    ...(isGauge && { kind: "level" }),
    ...(!isGauge && isSum && { kind: "events" }),
    ...(metric.harm !== undefined && { isHarmful: true }),
    ...(metric.harm === "values" && { isRelative: true }),
    ...(needsLoad && { needsLoad: true }),
    ...(isSum && metric.key !== undefined && { per: metric.key }),
    summary: `${summaryWithoutPeriod}: ${description}.`,
  };
}

function isDelayOrBacklog(metric: EventMetric): boolean {
  if (metric.harm !== undefined) return metric.harm === "values";
  return kindOf(metric) === "interval" || kindOf(metric) === "gauge";
}

/** What a labelled name such as `lag(billing).max` means. Undefined if the metric is unknown or has fewer labels. */
export function labelledInfo(name: string, declared: DeclaredMetrics = {}): MetricInfo | undefined {
  const { figure: unlabelled = "", values: labels = [] } = readLabelled(name) ?? {};
  const metricName = withoutStatistic(unlabelled);
  const metric = Object.hasOwn(declared, metricName) ? declared[metricName] : undefined;
  if (metric?.by === undefined || labels.length > metric.by.length) return undefined;
  return declaredInfos({ [metricName]: metric })[unlabelled];
}

// Reports and sweeps read results, which have numbers and no protocol. So the process keeps a registry of the metrics
// of all protocols that it has loaded.
const knownInfos = new Map<string, MetricInfo>();
const knownLabelledMetrics: { [name: string]: EventMetric } = {};
let lastDeclared: DeclaredMetrics | undefined;

/** Makes the names of a protocol's metrics known to {@link declaredInfo}. */
export function declareMetrics(declared: DeclaredMetrics | undefined): void {
  if (declared === lastDeclared) return;
  lastDeclared = declared;

  for (const [name, info] of Object.entries(declaredInfos(declared))) knownInfos.set(name, info);
  for (const [name, metric] of Object.entries(declared ?? {})) {
    if (metric.by !== undefined) knownLabelledMetrics[name] = metric;
  }
}

export function declaredInfo(name: string): MetricInfo | undefined {
  const isLabelled = name.includes("(") && readLabelled(name) !== undefined;
  return isLabelled ? labelledInfo(name, knownLabelledMetrics) : knownInfos.get(name);
}
