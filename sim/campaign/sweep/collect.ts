/**
 * What a sweep keeps of one run: its metrics, their qualifiers, and the samples from which percentiles are pooled.
 * A qualifier limits what a figure means: it is only a lower bound, it has a caveat, or a check was skipped.
 */
import type { Histogram } from "../../metrics/histogram.ts";
import type { RunOutcome } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import type { CampaignPlan, Job, Outcome, Qualifiers } from "../jobs/job.ts";
import { combined, type Frequencies, type RunSample } from "../statistics/pooled.ts";
import { metricOf, percentileOf, THROUGHPUT } from "./names.ts";
import { withBounds } from "../../metrics/bounds.ts";

/**
 * The part of a run's outcome that a sweep stores. A plan without `measure` keeps no metrics. `pools`: percentiles
 * are computed over the operations of all runs. `ranks`: the sweep is a design search. `isScript`: the workload is
 * a script.
 */
export function collect(
  { measure: requested, alsoMeasure = [], pools, ranks }: CampaignPlan,
  { keepsBins }: Job,
  { result, levels, sampleOf, overTime, backlog, begunFaults }: RunOutcome,
  isScript = false,
): Pick<Outcome, "metrics" | "qualifiers" | "samples" | "overTime" | "load"> {
  if (requested === undefined) return { metrics: {} };

  const measure = [...requested, ...alsoMeasure];
  const names = measure.map(metricOf);
  const values = Object.entries(withBounds(result)).filter(([name]) => name === THROUGHPUT || measure.includes(name));
  // A consistency level counts as a metric: 1 if it held, 0 if it was violated, and null if that is unknown.
  const held = Object.entries(levels).map(([level, verdict]) => [
    level,
    verdict === "unknown" ? null : Number(verdict === "pass"),
  ]);

  return {
    metrics: Object.fromEntries([...values, ...held]),
    qualifiers: {
      ...qualifiersOf(result, names, isScript),
      // `unmet` lists the expectations that did not pass.
      ...(ranks && { unmet: unmetIn(result) }),
      ...(begunFaults && !ranks && { faults: begunFaults }),
    },
    ...(backlog && {
      load: { ...backlog, busiest: result.utilization?.[0], availability: result.metrics["availability"] ?? null },
    }),
    ...(pools && { samples: samplesOf(names, sampleOf) }),
    ...(keepsBins && { overTime: overTime() }),
  };
}

const unmetIn = ({ expectations }: RunResult): NonNullable<Qualifiers["unmet"]> =>
  expectations.flatMap(({ name, verdict, limit }) => (verdict === "pass" ? [] : { name, verdict, limit }));

function qualifiersOf(result: RunResult, names: readonly string[], isScript: boolean): Qualifiers {
  // `notAsked` lists the skipped checks. A script may end too early for `progress`, which is no error, so leave it out.
  const skipped = result.notAsked?.filter(({ name }) => name !== "progress" || !isScript);
  const { caveats = {}, lowerBounds = {} } = result;
  const discarded = result.metrics["writes.discarded"] || undefined;

  const bounds: Record<string, string> = {};
  const otherCaveats: Record<string, string> = {};
  for (const name of names) {
    const bound = lowerBounds[name];
    const caveat = caveats[name];
    if (bound !== undefined) bounds[name] = bound;
    else if (caveat?.isLowerBound) bounds[name] = caveat.text;
    else if (caveat !== undefined) otherCaveats[name] = caveat.text;
  }

  return {
    ...(Object.keys(bounds).length > 0 && { lowerBounds: bounds }),
    ...(Object.keys(otherCaveats).length > 0 && { caveats: otherCaveats }),
    ...(result.checksLastWrites && names.includes("writes.lost") && { checksLastWrites: true }),
    ...(discarded !== undefined && names.includes("writes.lost") && { discardedWrites: discarded }),
    ...(skipped?.length && { skipped }),
  };
}

function samplesOf(names: readonly string[], sampleOf: RunOutcome["sampleOf"]): Record<string, RunSample> {
  const samples: Record<string, RunSample> = {};
  for (const name of names) {
    const key = percentileOf(name)?.sample;
    if (key === undefined || key in samples) continue;
    const sample = sampleOf(name);
    if (sample) samples[key] = { finished: rounded(sample.finished), unfinished: rounded(sample.unfinished) };
  }
  return samples;
}

/**
 * A histogram as [value, count] pairs, rounded to the three digits that reports print. That limits the stored sample to
 * 900 values for each power of ten.
 */
function rounded(histogram: Histogram): Frequencies {
  const { values, buckets = [] } = histogram.toJSON();
  const frequencies: Frequencies = values?.map((value) => [value, 1]) ?? buckets;
  return combined(frequencies.map(([value, count]) => [Number(value.toPrecision(3)), count]));
}
