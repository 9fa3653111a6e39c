/**
 * How stale reads were, as far as their results show. `staleness/` defines that for registers, counters and sets.
 * A read of a linearizable store is never stale, and one that returns what is still being written is not either.
 *
 * The time is the t of “t-visibility” and the versions are the k of “k-staleness” in Bailis et al., “Probabilistically
 * bounded staleness for practical partial quorums”, PVLDB 5(8), 2012; here they are measured.
 */
import { Sample } from "./bounds.ts";
import { Histogram } from "./histogram.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "./metric.ts";
import { ratio } from "./metric.ts";
import type { Lag } from "./staleness/history.ts";
import { percentileValues } from "./percentiles.ts";

const inTime = (which: string): MetricInfo => ({ unit: "duration", isHarmful: true, summary: `How long ago the value that a read returned had been overwritten, or 0 for a fresh read: ${which} over all reads.` });
const inVersions = (which: string): MetricInfo => ({ unit: "number", isHarmful: true, summary: `How many newer writes a read missed, counting those acknowledged before it started: ${which} over all reads.` });

/** By so many versions a read may be behind, and be counted as such. */
const BEHIND = [2, 3, 5, 10] as const;

export const stalenessMetrics: Readonly<Record<string, MetricInfo>> = {
  "staleness.share": { unit: "ratio", isHarmful: true, summary: "The share of reads that returned a stale value." },
  "staleness.time.p50": inTime("the median"),
  "staleness.time.p99": inTime("the 99th percentile"),
  "staleness.time.max": inTime("the maximum"),
  "staleness.versions.p50": inVersions("the median"),
  "staleness.versions.p99": inVersions("the 99th percentile"),
  "staleness.versions.max": inVersions("the maximum"),
  ...Object.fromEntries(BEHIND.map((versions) => [`staleness.behind${versions}`, { unit: "ratio", isHarmful: true, summary: `The share of reads that missed at least ${versions} acknowledged writes.` } satisfies MetricInfo])),
};

export class Staleness {
  /** The read that returned what had been outdated for longest. */
  worst: MetricMoment | undefined;
  #times = new Histogram();
  #versions = new Histogram();
  #outdated = 0;
  /** How many reads were behind by as many versions as {@link BEHIND} says. */
  #behind: number[] = BEHIND.map(() => 0);

  add({ versions, ns }: Lag, event: number, timeNs: number): void {
    if (ns > (this.#times.max ?? 0)) this.worst = { event, timeNs };
    this.#times.add(ns);
    this.#versions.add(versions);
    if (versions === 0) return;
    this.#outdated += 1;
    BEHIND.forEach((least, at) => void (versions >= least && (this.#behind[at]! += 1)));
  }

  sampleOf(metric: string): Sample | undefined {
    if (metric.startsWith("staleness.time.")) return new Sample(this.#times);
    return metric.startsWith("staleness.versions.") ? new Sample(this.#versions) : undefined;
  }

  get share(): number | null {
    return ratio(this.#outdated, this.#times.count);
  }

  values(percentiles: readonly string[] = []): MetricValues {
    const reads = this.#times.count;
    const values: MetricValues = { "staleness.share": this.share };
    BEHIND.forEach((versions, at) => void (values[`staleness.behind${versions}`] = ratio(this.#behind[at]!, reads)));
    for (const [name, histogram] of [["time", this.#times], ["versions", this.#versions]] as const) {
      const [p50 = null, p99 = null] = histogram.percentiles(500, 990);
      values[`staleness.${name}.p50`] = p50;
      values[`staleness.${name}.p99`] = p99;
      values[`staleness.${name}.max`] = histogram.max;
      Object.assign(values, percentileValues(`staleness.${name}`, histogram, percentiles));
    }
    return values;
  }
}
