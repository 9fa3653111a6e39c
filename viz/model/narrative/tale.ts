/**
 * Play as a story: virtual time passes slowly where something happens, so that messages can be followed and the caption read, and
 * quickly over the rest. Both ways between virtual and real time are one search, so play may begin anywhere.
 */
import { firstAbove } from "../indexing/columns.ts";
import type { Story } from "./story.ts";
import type { FoldedAxis } from "../../../sim/explain/figure/mechanism/folds.ts";

/** An event that play slows down for, with its caption. */
export interface Beat {
  readonly event: number;
  readonly timeNs: number;
  readonly text: string;
  /** Its position among the summary's steps. */
  readonly step?: number;
  /** The axis of its causes, which play follows at an even pace. */
  readonly axis?: FoldedAxis | undefined;
}

/** Around a beat, in messages' ways: what is seen slowly. */
const BEFORE = 1.5;
const AFTER = 5;
/** Real milliseconds: before a caption, to read one, and over what is skipped. */
const LEAD_MS = 350;
const SKIP_MS = 700;
/** For the whole width of a folded axis. */
const CAUSES_MS = 5000;

export class Tale {
  readonly beats: readonly Beat[];
  /** Whether the run has enough steps to be played as a story. */
  readonly isWorthTelling: boolean;
  /** Virtual nanoseconds and real milliseconds, ascending, at the same places. */
  readonly #virtual: readonly number[];
  readonly #real: readonly number[];
  /** By beat. Beats of one instant are a nanosecond apart, so that each has its turn. */
  readonly #startsNs: number[] = [];

  constructor(beats: readonly Beat[], flightNs: number, isWorthTelling = beats.length > 0) {
    this.beats = beats;
    this.isWorthTelling = isWorthTelling;
    const virtual = [0];
    const real = [0];
    const add = (timeNs: number, tookMs: number): void => {
      const last = virtual.at(-1) as number;
      virtual.push(Math.max(last + 1, timeNs));
      real.push((real.at(-1) as number) + tookMs);
    };
    beats.forEach(({ text, timeNs, axis }, at) => {
      const [before, after] = [beats[at - 1], beats[at + 1]];
      const from = axis
        ? Math.min(timeNs, axis.segments[1]!.fromNs)
        : Math.max(timeNs - BEFORE * flightNs, before === undefined ? 0 : (before.timeNs + timeNs) / 2);
      const to = Math.min(
        timeNs + AFTER * flightNs,
        axis?.range.untilNs ?? Infinity,
        after === undefined ? Infinity : (timeNs + after.timeNs) / 2,
      );
      if (from > (virtual.at(-1) as number) + 1) add(from, SKIP_MS);
      add(axis ? from : timeNs, LEAD_MS);
      this.#startsNs.push(virtual.at(-1)!);
      for (const { untilNs } of axis?.segments ?? []) {
        const share = axis!.shareOf(Math.min(untilNs, timeNs)) - axis!.shareOf(virtual.at(-1)!);
        if (share > 0) add(Math.min(untilNs, timeNs), share * CAUSES_MS);
      }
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

  /** Where play begins, so that the first beat is seen with what comes right before it. */
  get startNs(): number {
    return this.#virtual[Math.max(0, firstAbove(this.#virtual, (this.#startsNs[0] ?? 0) - 0.5) - 1)] ?? 0;
  }

  /** The beat that play has reached. */
  reached(timeNs: number): Beat | undefined {
    return this.beats[firstAbove(this.#startsNs, timeNs) - 1];
  }

  /** The last caption up to an event. */
  at(event: number): Beat | undefined {
    return this.beats.findLast((beat) => beat.event <= event);
  }
}

/** What is drawn for a step. One that sums up a period is drawn at the time of its example. */
type DrawingOfStep = (step: number) => Pick<Beat, "axis"> & { readonly exampleNs?: number | undefined };

/** The numbered steps. A run without a fault or harm plays at an even pace. */
export function taleOf({ summary, typicalFlightNs }: Story, drawingOf?: DrawingOfStep): Tale {
  const steps = summary?.steps ?? [];
  const beats = steps.map(({ event, timeNs, text }, step): Beat => {
    const { axis, exampleNs = timeNs } = drawingOf?.(step) ?? {};
    // Play never goes back, so it omits an example that comes after the next step.
    if (exampleNs > (steps[step + 1]?.timeNs ?? Infinity)) return { event, timeNs, text, step };
    return { event, timeNs: Math.max(timeNs, exampleNs), text, step, axis };
  });
  const isWorthTelling = steps.length > 1 && steps.some(({ kind }) => kind === "fault" || kind === "harm");
  return new Tale(beats, typicalFlightNs, isWorthTelling);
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
