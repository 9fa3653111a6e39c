/**
 * Tracks the intervals between a metric's samples, to distinguish a gap in its reporting from its usual rhythm.
 * Percentiles are per mille, and times are nanoseconds.
 */
import { Histogram } from "../histogram.ts";

export interface Gap {
  readonly fromNs: number;
  readonly untilNs: number;
  /** The last value before it. */
  readonly value: number;
}

const MIN_GAP_NS = 1_000_000_000;
/** Prometheus considers a series stale after five minutes, which is five of its default scrape intervals. */
const MISSED_SAMPLES = 5;

export class Cadence {
  firstNs: number | undefined;
  lastNs = 0;
  /** The longest time between two samples. */
  longest: Gap | undefined;
  /**
   * For a gauge that emits every change: the node that reported it last, and whether that node was healthy at the
   * end.
   */
  source: number | undefined;
  isCurrent = false;
  #value = 0;
  #intervals = new Histogram();

  sample(timeNs: number, value: number): void {
    if (this.firstNs !== undefined && timeNs > this.lastNs) {
      const intervalNs = timeNs - this.lastNs;
      if (intervalNs > (this.#intervals.max ?? 0)) {
        this.longest = { fromNs: this.lastNs, untilNs: timeNs, value: this.#value };
      }
      this.#intervals.add(intervalNs);
    }
    this.firstNs ??= timeNs;
    this.lastNs = timeNs;
    this.#value = value;
  }

  /** Whether a timer drives the samples. Otherwise silence may only mean that the value has not changed. */
  get isPeriodic(): boolean {
    const [lowerQuartile, upperQuartile] = this.#intervals.percentiles(250, 750);
    return this.#intervals.count >= 2 && upperQuartile! <= 1.25 * lowerQuartile!;
  }

  /** The longest silence that does not count as a gap. */
  get toleranceNs(): number {
    const [median, p90] = this.#intervals.percentiles(500, 900);
    const usualIntervalNs = this.isPeriodic ? median! : Math.min(p90 ?? 0, 4 * (median ?? 0));
    return Math.max(MIN_GAP_NS, MISSED_SAMPLES * usualIntervalNs);
  }
}
