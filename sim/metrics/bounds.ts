/**
 * Lower bounds: the values of things that had not finished when they were measured. An operation that is still pending
 * after 3 s has a latency of at least 3 s, and a statistic that depends on it is a lower bound too.
 */
import { Histogram } from "./histogram.ts";
import { rankOf } from "./percentiles.ts";

/** By metric whose value is only a lower bound: the reason, as a clause. */
export type LowerBounds = Record<string, string>;

type Values = { readonly [key: string]: number | null };

/** A result's metrics, with the lower bounds of those that are null because nothing finished. */
export const withBounds = (result: { readonly metrics: Values; readonly atLeast?: Values | undefined }): Values =>
  result.atLeast === undefined ? result.metrics : { ...result.metrics, ...result.atLeast };

export interface Measurement {
  readonly value: number;
  readonly isLowerBound: boolean;
}

/** Whether every value from `bound` upwards compares with the limit as `bound` does. */
export function decides(bound: number, comparison: "<" | "<=" | ">" | ">=" | "==" | "!=", limit: number): boolean {
  return comparison === "<" || comparison === ">=" ? bound >= limit : bound > limit;
}

const PER_MILLE = { p50: 500, p95: 950, p99: 990, p999: 999 } as const;

export type Statistic = keyof typeof PER_MILLE | "max" | "mean";

/** Measurements of one quantity. The unfinished ones are lower bounds, and rank after all that finished. */
export class Sample {
  readonly finished: Histogram;
  readonly unfinished: Histogram;

  constructor(finished = new Histogram(), unfinished = new Histogram()) {
    this.finished = finished;
    this.unfinished = unfinished;
  }

  get count(): number {
    return this.finished.count + this.unfinished.count;
  }

  /** Undefined if the sample is empty. */
  statistic(name: Statistic): Measurement | undefined {
    return this.statistics()?.[name];
  }

  statistics(): Record<Statistic, Measurement> | undefined {
    const { finished, unfinished, count } = this;
    if (count === 0) return undefined;

    const isLowerBound = unfinished.count > 0;
    const combined = isLowerBound ? finished.copy() : finished;
    combined.merge(unfinished);

    // A percentile is exact if its rank falls among the finished measurements. The ranks are in ascending order.
    const ranks = Object.values(PER_MILLE).map((perMille) => Math.ceil((perMille * count) / 1000));
    const exact = finished.atRanks(ranks.filter((rank) => rank <= finished.count));
    const values = [...exact, ...combined.atRanks(ranks.slice(exact.length))];

    const at = (index: number): Measurement => ({ value: values[index]!, isLowerBound: index >= exact.length });
    const max = { value: combined.max!, isLowerBound };
    return {
      p50: at(0),
      p95: at(1),
      p99: at(2),
      p999: at(3),
      max,
      mean: { ...max, value: Math.round(combined.mean!) },
    };
  }

  /** Any percentile, such as `p90`. The sample must not be empty. */
  percentile(name: string): Measurement {
    const rank = rankOf(name, this.count);
    const isLowerBound = rank > this.finished.count;
    const ranked = isLowerBound ? this.finished.copy() : this.finished;
    if (isLowerBound) ranked.merge(this.unfinished);
    return { value: ranked.atRanks([rank])[0]!, isLowerBound };
  }
}
