/**
 * When a search is due, and its budget. Both follow from a job's position in the whole hunt, so they are the same from
 * any first seed, in any shard and with any number of workers. The seed decides only what is random.
 *
 * - A job is all the work for one seed, and its position is its place in the hunt, from 1.
 * - A "turn" is a test of a position, which says whether a search is due there.
 * - A walk is a short random schedule of messages and faults. A slice is a batch of walks with a budget of steps.
 * - A property is a hunt inside a test. It is "basic" if it makes only the seed's own runs, and walks at its end.
 */
import { Stream } from "../../kernel/stream.ts";
import type { Job, Outcome } from "../jobs/job.ts";

/**
 * From 1. A hunt of a single run (`isAlone`) uses its seed as the position, and seed 0 counts as the end of a
 * round.
 */
export const positionOf = ({ index, indexInHunt = index, seed, isAlone }: Job): number =>
  isAlone ? seed || ROUND : indexInHunt + 1;

/** The flags of `hunt` that repeat one job with all its searches. */
export function flagsToRepeat(job: Job): string {
  if (job.isAlone) return `--seed ${job.seed} --runs 1`;
  const position = positionOf(job);
  const runs = Math.max(2, position);
  return `--seed ${job.seed - position + 1} --runs ${runs} --shard ${position}/${runs}`;
}

/** A long hunt repeats its opening after so many runs. */
const ROUND = 1_000;

export const inRound = (position: number): number => position % ROUND;

/** The turn of positions `first`, `first + period` and so on. */
export const every =
  (period: number, first = period) =>
  (position: number): boolean =>
    position % period === first % period;

/** The turn of the first `count` positions of each round. */
export const opening =
  (count: number) =>
  (position: number): boolean =>
    inRound(position - 1) < count;

/**
 * The first runs of a hunt find its easy bugs, so the first slices of walks take only a share of their steps. Those runs
 * keep their length: with faults for only 0.4 of the time, seeds 1 to 16 found three bugs instead of six.
 */
const EARLY = { untilPosition: 16, share: 0.2 };
/** Later in each round, only a share of the slices is taken. */
const LATE = { fromPosition: 65, share: 0.25 };
/** The steps of a slice follow the events of its run, so that runs and walks each get about half of the time. */
const SLICE = { leastSteps: 9_000, stepsPerEvent: 1.5, mostSteps: 24_000 };
/** A run that is scaled to a long timer may consist of heartbeats, and cost as much as a hundred others. */
const SCALED_SLICE = { stepsPerEvent: 0.35, mostSteps: 120_000 };

/** One slice in so many searches in depth, which needs more steps in one piece. */
export const DEPTH = { every: 4, length: 4 };

/** Each pair of runs has one slice of walks. */
export const sliceAt = (position: number): number => Math.ceil(position / 2);

const isTaken = (slice: number): boolean =>
  inRound(2 * slice) < LATE.fromPosition || new Stream(`${2 * slice}/walks/taken`).next() < LATE.share;

/** When a focused run is due: at the even position of each slice that is taken. */
export const focusTurn = (position: number): boolean => position % 2 === 0 && isTaken(sliceAt(position));

/**
 * Positions 2, 4, 5, 7, 9, 11, 14, 16 and so on. Blocks of four runs walk at their even or their odd positions, by the
 * Thue–Morse sequence. That has no period, so no number of shards leaves one of them without walks.
 */
export function isWalkPosition(position: number): boolean {
  const block = Math.floor((position - 1) / 4);
  const ones = block.toString(2).replaceAll("0", "").length;
  return (position + ones) % 2 === 0;
}

export const walkTurn = (position: number): boolean => isWalkPosition(position) && isTaken(sliceAt(position));

export function stepsOfSlice(slice: number, { scaledToMs, events }: Pick<Outcome, "scaledToMs" | "events">): number {
  const share = inRound(2 * slice) < EARLY.untilPosition ? EARLY.share : 1;
  const usual = share * Math.min(SLICE.mostSteps, SLICE.leastSteps + SLICE.stepsPerEvent * events);
  const scaled = Math.min(SCALED_SLICE.mostSteps, SCALED_SLICE.stepsPerEvent * events);
  return scaledToMs === undefined ? usual : Math.max(usual, scaled);
}

/**
 * How many slower runs try to confirm a failure that needed shortened timing (see `real-timing.ts`). Later
 * positions get one, because a correct protocol has such failures throughout a hunt.
 */
export const followUpsAt = (position: number): number => (inRound(position) < LATE.fromPosition ? 4 : 1);

/** Even a property with one run takes so many slices. */
export const CLOSING = { leastSlices: 16, steps: 4_500 };

/** The slices after a property's last run: all of a basic search, and the rest of a hunt that had only early ones. */
export function closingSlices(runs: number, isHunt: boolean): number[] {
  const slices = Array.from({ length: Math.max(CLOSING.leastSlices, sliceAt(runs)) }, (_, at) => at + 1);
  if (!isHunt) return slices;
  return runs < EARLY.untilPosition ? slices.slice(Math.floor(runs / 2)) : [];
}

/** A slice of a property's budget. One in depth takes four times its steps. */
const BUDGETED = { steps: 12_000, inDepthPerRound: 3 };

/** The slices of a property's budget, without end. They are numbered after those that its runs have taken. */
export function* budgetedSlices(runs: number): Generator<{ slice: number; steps: number }> {
  const { steps, inDepthPerRound } = BUDGETED;
  for (let turn = Math.max(CLOSING.leastSlices, sliceAt(runs)); ; turn += 1) {
    // A multiple of `DEPTH.every` is a slice in depth, and the next number is an ordinary one.
    yield { slice: DEPTH.every * turn, steps };
    if (turn % inDepthPerRound === 0) yield { slice: DEPTH.every * turn + 1, steps };
  }
}
