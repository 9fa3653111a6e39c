/** The part of a run that rates and costs cover: the workload, without its warm-up. Times are nanoseconds. */

export interface Span {
  readonly fromNs: number;
  readonly untilNs: number;
}

const NOTHING = {
  completed: 0,
  requests: 0,
  messages: 0,
  bytesSent: 0,
  crossZone: 0,
  crossRegion: 0,
  syncs: 0,
  bytesWritten: 0,
};

export type Usage = Readonly<typeof NOTHING>;

/**
 * Reads a run's counters at both ends of the window. A later response extends it, so that no operation is billed in
 * part.
 */
export class UsageMeter {
  /** Call `advance` before counting an event at this time or later. */
  nextNs: number;
  readonly #fromNs: number;
  #untilNs: number;
  #first: Usage | undefined;
  #last: Usage | undefined;

  constructor({ fromNs, untilNs }: Span) {
    this.nextNs = this.#fromNs = fromNs;
    this.#untilNs = Math.max(fromNs, untilNs);
  }

  advance(nowNs: number, totals: Usage): void {
    this.#first ??= totals;
    if (nowNs > this.#untilNs) this.#last = totals;
    this.nextNs = this.#last === undefined ? this.#untilNs + 1 : Infinity;
  }

  /** An operation has completed. */
  extendTo(nowNs: number): void {
    if (nowNs <= this.#untilNs) return;
    this.#untilNs = nowNs;
    this.#last = undefined;
    this.nextNs = nowNs + 1;
  }

  span(nowNs: number): Span {
    return clip({ fromNs: this.#fromNs, untilNs: this.#untilNs }, { fromNs: 0, untilNs: nowNs });
  }

  used(totals: Usage): Usage {
    const [first, used] = [this.#first ?? totals, { ...(this.#last ?? totals) }];
    for (const name of Object.keys(NOTHING) as (keyof Usage)[]) used[name] -= first[name];
    return used;
  }
}

/** The overlap of two spans, which has no length if they do not meet. */
export function clip(span: Span, limits: Span): Span {
  const fromNs = Math.max(span.fromNs, limits.fromNs);
  return { fromNs, untilNs: Math.max(fromNs, Math.min(span.untilNs, limits.untilNs)) };
}

export const shift = ({ fromNs, untilNs }: Span, byNs: number): Span => ({
  fromNs: fromNs + byNs,
  untilNs: untilNs + byNs,
});
