/** Percentiles that are measured only if a scenario names them. Every metric that has a `p99` can have any other. */
import type { Histogram } from "./histogram.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";

/** Digits after the first two are decimals: `p5`, `p90`, and `p9999` for 99.99. */
export const PERCENTILE = "p(?:[1-9][0-9]?|[0-9]{2,5}[1-9])";
/** Matches a percentile that ends a metric's name, before any `@slice`. */
const IN_NAME = new RegExp(`(?<=\\.)${PERCENTILE}(?=(?:@[^()]*)?$)`);

/** `p90` of `latency.read.p90@europe`. */
export const percentileIn = (metric: string): string | undefined => IN_NAME.exec(metric)?.[0];

export const withStatistic = (metric: string, statistic: string): string => metric.replace(IN_NAME, statistic);

/** `p90` gives 900,000. It is a whole number, so that ranks are exact. */
export const perMillion = (percentile: string): number => Number(percentile.slice(1).padStart(2, "0").padEnd(6, "0"));

const quantileOf = (percentile: string): number => perMillion(percentile) / 1e6;

/** The nearest rank, from 1. */
export const rankOf = (percentile: string, count: number): number => Math.ceil((perMillion(percentile) * count) / 1e6);

/** With fewer samples, the percentile is the maximum. */
export const samplesNeeded = (percentile: string): number => Math.ceil(1e6 / (1e6 - perMillion(percentile)));

export function valueAt(histogram: Histogram, percentile: string): number | null {
  return histogram.count === 0 ? null : histogram.atRanks([rankOf(percentile, histogram.count)])[0]!;
}

export function percentileValues(family: string, histogram: Histogram, percentiles: readonly string[]): MetricValues {
  return Object.fromEntries(
    percentiles.map((percentile) => [`${family}.${percentile}`, valueAt(histogram, percentile)]),
  );
}

/** Derived from what `infoOf` knows about the same metric's p99. */
export function percentileInfo(
  metric: string,
  infoOf: (name: string) => MetricInfo | undefined,
): MetricInfo | undefined {
  const percentile = percentileIn(metric);
  if (percentile === undefined || percentile === "p99") return undefined;
  const p99 = withStatistic(metric, "p99");
  const info = infoOf(p99);
  const summary = `As ${p99}, but at percentile ${perMillion(percentile) / 1e4}.`;
  return info && { ...info, summary, ...(info.quantile !== undefined && { quantile: quantileOf(percentile) }) };
}
