/** How long operations took, over all and by kind. One that timed out or hangs took at least as long as it waited. */
import { getOrAdd } from "../data/maps.ts";
import { countOf, formatCount } from "../text/units.ts";
import { Sample, type LowerBounds } from "./bounds.ts";
import type { Interrupted } from "./hung.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "./metric.ts";

const statistics = {
  p50: "the median",
  p95: "the 95th percentile",
  p99: "the 99th percentile",
  p999: "the 99.9th percentile",
  max: "the maximum",
  mean: "the mean",
} as const;

const QUANTILES = { p50: 0.5, mean: 1, p95: 0.95, p99: 0.99, p999: 0.999, max: 1 };

/** The kinds of operations that always have their rows; others get them when they occur. */
const usualKinds = ["read", "write", "cas"];

export const latencyMetrics: Readonly<Record<string, MetricInfo>> = describeAll();

function describeAll(): Record<string, MetricInfo> {
  const described: Record<string, MetricInfo> = {};
  for (const prefix of ["latency", ...usualKinds.map((f) => `latency.${f}`)]) {
    for (const statistic in statistics) described[`${prefix}.${statistic}`] = describe(prefix, statistic as keyof typeof statistics);
  }
  return described;
}

function describe(prefix: string, statistic: keyof typeof statistics): MetricInfo {
  const of = prefix === "latency" ? "operations" : `${prefix.slice("latency.".length)} operations`;
  const about = { quantile: QUANTILES[statistic], ...(prefix !== "latency" && { operation: prefix.slice("latency.".length) }) };
  return { unit: "duration", kind: "latency", ...about, isHarmful: true, summary: `Latency of ${of}, from invocation to response: ${statistics[statistic]}. Errors are left out, and timeouts count as lower bounds.` };
}

/** `latency.append.p99`, for an operation of a protocol's own model; undefined where the name is not of that form. */
export function latencyInfo(name: string): MetricInfo | undefined {
  const parts = /^(latency\.[A-Za-z][\w-]*)\.(\w+)$/.exec(name);
  if (parts === null || !Object.hasOwn(statistics, parts[2] as string)) return undefined;
  return describe(parts[1] as string, parts[2] as keyof typeof statistics);
}

/** The operations of one kind, or of all. */
class Kind {
  took = new Sample();
  slowest: MetricMoment | undefined;
  slowestNs = -1;
  /** With those that failed, which have no latency. */
  invoked = 0;

  add(part: "finished" | "unfinished", tookNs: number, event: number, timeNs: number): void {
    this.took[part].add(tookNs);
    if (tookNs <= this.slowestNs) return;
    this.slowestNs = tookNs;
    this.slowest = { event, timeNs };
  }
}

export class Latency {
  #all = new Kind();
  #kinds = new Map<string, Kind>();

  invoke(name: string): void {
    this.#kind(name).invoked += 1;
    this.#all.invoked += 1;
  }

  answer(name: string, tookNs: number, id: number, time: number): void {
    this.#kind(name).add("finished", tookNs, id, time);
    this.#all.add("finished", tookNs, id, time);
  }

  /** An operation got no response. */
  abandon({ name, waitedNs, event, timeNs }: Omit<Interrupted, "client" | "lateNs">): void {
    this.#kind(name).add("unfinished", waitedNs, event, timeNs);
    this.#all.add("unfinished", waitedNs, event, timeNs);
  }

  /** The operation that took longest, among those that a metric is about. */
  slowest(metric: string): MetricMoment | undefined {
    return this.#about(metric)?.slowest;
  }

  sampleOf(metric: string): Sample | undefined {
    return this.#about(metric)?.took;
  }

  report(values: MetricValues, bounds: LowerBounds, percentiles: readonly string[] = []): void {
    for (const [f, kind] of this.#kinds) reportOne(values, bounds, `latency.${f}`, kind, percentiles);
    reportOne(values, bounds, "latency", this.#all, percentiles);
  }

  #kind(name: string): Kind {
    return getOrAdd(this.#kinds, name, () => new Kind());
  }

  #about(metric: string): Kind | undefined {
    const parts = metric.split(".");
    if (parts.length <= 2) return this.#all;
    const kind = this.#kinds.get(parts.slice(1, -1).join("."));
    return kind?.took.count === 0 ? undefined : kind;
  }
}

function reportOne(
  values: MetricValues,
  bounds: LowerBounds,
  prefix: string,
  { took, invoked }: Kind,
  percentiles: readonly string[],
): void {
  const extra = took.count === 0 ? [] : percentiles.map((name) => [name, took.percentile(name)] as const);
  let reason: string | undefined;
  for (const [statistic, { value, isLowerBound }] of [...Object.entries(took.statistics() ?? {}), ...extra]) {
    values[`${prefix}.${statistic}`] = value;
    if (!isLowerBound) continue;
    reason ??= `${formatCount(took.unfinished.count)} of ${countOf(invoked, "operation")} never completed`;
    bounds[`${prefix}.${statistic}`] = reason;
  }
}
