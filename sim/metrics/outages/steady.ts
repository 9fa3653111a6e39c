/** Recognizes a new, steady latency, such as that of a distant primary. Waiting that long is not an outage. */

const SAMPLES = 5;
const MIN_SAMPLES = 3;

/** Some consecutive latencies, in nanoseconds. */
export type Window = readonly number[];

/** 0 if there are too few samples. */
export function medianOf(window: Window): number {
  return window.length < MIN_SAMPLES ? 0 : window.toSorted((a, b) => a - b)[(window.length - 1) >> 1]!;
}

/**
 * The latencies of successes that do not overlap. All operations that one stall delays overlap, so they give one sample
 * and cannot pass for a steady latency.
 */
export class LatencySamples {
  #recent: number[] = [];
  #count = 0;
  #lastEndNs = -1;
  /** By bookmark: the samples that followed it. */
  #following = new Map<number, Window>();
  #incomplete: number[] = [];

  add(endNs: number, tookNs: number): void {
    if (endNs - tookNs < this.#lastEndNs) return;
    this.#lastEndNs = endNs;
    this.#recent[this.#count++ % SAMPLES] = tookNs;
    if (this.#incomplete.length === 0) return;
    for (const mark of this.#incomplete) this.#following.set(mark, [...this.#following.get(mark)!, tookNs]);
    this.#incomplete = this.#incomplete.filter((mark) => this.#count - mark < SAMPLES);
  }

  get recent(): Window {
    return this.#recent;
  }

  /** Starts to keep the next samples, for `after`. */
  bookmark(): number {
    if (!this.#following.has(this.#count)) {
      this.#following.set(this.#count, []);
      this.#incomplete.push(this.#count);
    }
    return this.#count;
  }

  after(bookmark: number): Window {
    return this.#following.get(bookmark) ?? [];
  }

  copy(): LatencySamples {
    const copy = new LatencySamples();
    copy.#recent = this.#recent.slice();
    copy.#count = this.#count;
    copy.#lastEndNs = this.#lastEndNs;
    copy.#following = new Map(this.#following);
    copy.#incomplete = this.#incomplete.slice();
    return copy;
  }
}
