/**
 * Play as a story: virtual time passes slowly where something happens, so that messages can be followed and the caption read, and
 * quickly over the rest. Both ways between virtual and real time are one search, so play may begin anywhere.
 */
import type { Beat } from "./beats.ts";
import { firstAbove } from "../indexing/columns.ts";
import type { Story } from "./story.ts";

/** To see the first leader elected is no story yet: such a run is played evenly. */
const LEAST_WITH_LEADERS = 3;
/** Around a beat, in messages' ways: what is seen slowly. */
const BEFORE = 1.5;
const AFTER = 5;
/** Real milliseconds: before a caption, to read one, and over what is skipped. */
const LEAD_MS = 350;
const SKIP_MS = 700;

export class Tale {
  readonly beats: readonly Beat[];
  /** Whether there is enough to tell. */
  readonly isWorthTelling: boolean;
  /** Virtual nanoseconds and real milliseconds, ascending, at the same places. */
  readonly #virtual: readonly number[];
  readonly #real: readonly number[];

  constructor(beats: readonly Beat[], flightNs: number, least = 1) {
    this.beats = beats;
    this.isWorthTelling = beats.length >= least;
    const virtual = [0];
    const real = [0];
    const add = (timeNs: number, tookMs: number): void => {
      const last = virtual.at(-1) as number;
      virtual.push(Math.max(last + 1, timeNs));
      real.push((real.at(-1) as number) + tookMs);
    };
    beats.forEach(({ text, timeNs }, at) => {
      const [before, after] = [beats[at - 1], beats[at + 1]];
      const from = Math.max(timeNs - BEFORE * flightNs, before === undefined ? 0 : (before.timeNs + timeNs) / 2);
      const to = Math.min(timeNs + AFTER * flightNs, after === undefined ? Infinity : (timeNs + after.timeNs) / 2);
      if (from > (virtual.at(-1) as number) + 1) add(from, SKIP_MS);
      add(timeNs, LEAD_MS);
      add(to, readingMs(text));
    });
    this.#virtual = virtual;
    this.#real = real;
  }

  /** Where the last caption has been read. */
  get endNs(): number {
    return this.#virtual.at(-1) ?? 0;
  }

  /** Virtual time after so much real time. */
  after(timeNs: number, elapsedMs: number): number {
    return Math.min(
      this.endNs,
      between(this.#real, this.#virtual, between(this.#virtual, this.#real, timeNs) + elapsedMs),
    );
  }

  /** Where play begins so that a beat is seen with what comes right before it. */
  leadTo(timeNs: number): number {
    if (!this.beats.some((beat) => beat.timeNs === timeNs)) return timeNs;
    return this.#virtual[Math.max(0, firstAbove(this.#virtual, timeNs - 1) - 1)] ?? 0;
  }

  /** The last caption up to an event. */
  at(event: number): Beat | undefined {
    return this.beats.findLast((beat) => beat.event <= event);
  }
}

/** The beats of a run with what was broken among them; of those at one instant the first says enough. */
export function taleOf(
  { beats, elections, news, troubles, typicalFlightNs }: Story,
  timeOf: (event: number) => number,
): Tale {
  const broken = troubles
    .slice(0, 12)
    .map(({ event, caption }): Beat => ({ event, timeNs: timeOf(event), text: caption.replace(/\.$/, "") }));
  const told = new Set([...beats, ...broken].map(({ timeNs }) => timeNs));
  const all = [...beats, ...broken, ...news.filter(({ timeNs }) => !told.has(timeNs))].sort(
    (a, b) => a.timeNs - b.timeNs || a.event - b.event,
  );
  const apart = all.filter((beat, at) => at === 0 || beat.timeNs > (all[at - 1] as Beat).timeNs);
  return new Tale(apart, typicalFlightNs, elections.length > 0 ? LEAST_WITH_LEADERS : 1);
}

function readingMs(text: string): number {
  return Math.min(4000, 1200 + 34 * text.length);
}

/** The value of one ascending list at the place that a value has in another. */
function between(from: readonly number[], to: readonly number[], value: number): number {
  const at = Math.max(1, Math.min(from.length - 1, firstAbove(from, value)));
  const [low, high] = [from[at - 1] as number, from[at] as number];
  const share = high > low ? Math.min(1, Math.max(0, (value - low) / (high - low))) : 0;
  return (to[at - 1] as number) + share * ((to[at] as number) - (to[at - 1] as number));
}
