/**
 * Shares a hunt's steps among the proposers. A step is one event of a run, or one move of a walk. Each job gives:
 *
 * - 1,000 steps to each range, which saves them until it can pay for a run;
 * - a third of the steps of the seed's own run to faults that outlast a long timer;
 * - one slice of walks, which is a batch with a budget of steps. Aimed and plain walks take turns.
 *
 * All of it follows from counts of steps and from the job's position, which is its place in the whole hunt. So it is the
 * same on any machine, from any first seed, in any shard and with any number of workers.
 */
import { Stream } from "../../kernel/stream.ts";
import type { CampaignPlan, Job } from "../jobs/job.ts";

/** A long hunt repeats its opening after so many jobs. */
const ROUND = 1_000;
/** The first runs of a hunt find its easy bugs, so the first slices of plain walks take only a share of their steps. */
const EARLY = { untilPosition: 16, share: 0.2 };
/** Later in each round, plain walks and the ranges that taper get only a share of their steps. */
const LATE = { afterPosition: 64, share: 0.25 };

/** From 1. A hunt of a single run (`isAlone`) uses its seed, and seed 0 counts as the end of a round. */
export const positionOf = ({ index, indexInHunt = index, seed, isAlone }: Job): number =>
  isAlone ? seed || ROUND : indexInHunt + 1;

/** Whether this is one of the first `count` jobs of a round. */
export const isOpening = (job: Job, count: number): boolean => (positionOf(job) - 1) % ROUND < count;

/** The flags of `hunt` that repeat one job with all its turns. */
export function flagsToRepeat(job: Job): string {
  if (job.isAlone) return `--seed ${job.seed} --runs 1`;
  const position = positionOf(job);
  const runs = Math.max(2, position);
  return `--seed ${job.seed - position + 1} --runs ${runs} --shard ${position}/${runs}`;
}

const RANGE_STEPS = 1_000;

export interface RangeCost {
  /** The steps of a typical run. Without it, the range has a turn in every job. */
  readonly steps?: number;
  /** True: it finds its bugs early, so it gets fewer steps late in a round. */
  readonly tapers?: boolean;
}

/**
 * The number of the range's turn in this job, from 1, or undefined if it has none. A range may borrow under half of a
 * run's steps, so one whose runs take 5,000 has its turns at positions 3, 8, 13 and so on.
 */
export function turnOfRange({ steps = RANGE_STEPS, tapers }: RangeCost, job: Job): number | undefined {
  const turnsUpTo = (position: number): number => {
    const payingJobs = tapers ? taperedJobs(position) : position;
    return Math.ceil(payingJobs / (steps / RANGE_STEPS) - 0.5);
  };

  const position = positionOf(job);
  const turn = turnsUpTo(position);
  return turn > turnsUpTo(position - 1) ? turn : undefined;
}

/** The jobs up to a position, of which the late ones count only with their share. */
function taperedJobs(position: number): number {
  const inOneRound = (jobs: number): number => jobs - (1 - LATE.share) * Math.max(0, jobs - LATE.afterPosition);
  return Math.floor(position / ROUND) * inOneRound(ROUND) + inOneRound(position % ROUND);
}

/** Long faults get this many steps for each step of the seeds' own runs. At 0.5 they would be a third of the hunt. */
const LONG_FAULTS = { share: 0.35, mostSteps: 2_000_000 };
/** Each of the first jobs may borrow this many steps, so that even a short hunt outlasts a timer of 30 s. */
const ADVANCE = { jobs: 8, steps: 15_000 };

export interface LongFaultBudget {
  readonly isEarly: boolean;
  /** What this job may spend on average. A run that costs four times as much is made by one job in four. */
  readonly steps: number;
  /** The limit on one run: the budget of all the jobs so far. A larger run would take most of a short hunt. */
  readonly mostSteps: number;
  /** Whether this job skips its run, because the first jobs' runs of this cost are still over a third of all steps. */
  repaysAdvance(cost: number): boolean;
}

export function longFaultBudget(job: Job, ownSteps: number): LongFaultBudget {
  const position = positionOf(job) % ROUND;
  const isEarly = position <= ADVANCE.jobs;
  const steps = LONG_FAULTS.share * ownSteps;
  const stepsSoFar = ADVANCE.jobs * ADVANCE.steps + Math.max(position, ADVANCE.jobs) * steps;

  return {
    isEarly,
    steps: isEarly ? steps + ADVANCE.steps : steps,
    mostSteps: Math.min(LONG_FAULTS.mostSteps, stepsSoFar),
    repaysAdvance: (cost) => !isEarly && position * ownSteps < 2 * ADVANCE.jobs * Math.min(cost, steps + ADVANCE.steps),
  };
}

/**
 * Plain walks have positions 2, 4, 5, 7, 9, 11, 14, 16 and so on, and aimed walks the others. Blocks of four jobs give
 * them their even or their odd positions, by the Thue–Morse sequence. That has no period, so no number of shards leaves
 * one of them without either kind.
 */
function isPlainPosition(position: number): boolean {
  const block = Math.floor((position - 1) / 4);
  const ones = block.toString(2).replaceAll("0", "").length;
  return (position + ones) % 2 === 0;
}

/** The seeds' own runs find the easy bugs at a lower cost, so they get a head start of so many jobs. */
const AIMED = { headStart: 5, ofOrders: 11_000, ofTime: 16_000 };

/** The steps of this job's aimed walks. They may search for bugs in the order of events, and for bugs about time. */
export function aimedSteps(job: Job, searches: { readonly orders: boolean; readonly time: boolean }): number {
  if (isOpening(job, AIMED.headStart) || isPlainPosition(positionOf(job))) return 0;
  return (searches.orders ? AIMED.ofOrders : 0) + (searches.time ? AIMED.ofTime : 0);
}

/** The slice of every job in a hunt of an explicit schedule, which has no other proposer. */
export const ONWARD_STEPS = 30_000;

/** The steps of a slice follow those of its run, so that runs and walks each get about half of the time. */
const PLAIN = { leastSteps: 9_000, stepsPerEvent: 1.5, mostSteps: 24_000 };
/** A run that is scaled to a long timer may consist of heartbeats, and cost as much as a hundred others. */
const SCALED = { stepsPerEvent: 0.35, mostSteps: 120_000 };

/** One slice in so many searches in depth, which needs more steps in one piece. */
export const DEPTH = { every: 4, length: 4 };

export interface Slice {
  /** From 1. It selects the slice's cluster and its kind of search. */
  readonly number: number;
  readonly steps: number;
}

/** This job's slice of plain walks, if it has one. `events` are those of the seed's own run. */
export function plainSlice(job: Job, events: number, isScaled: boolean): Slice | undefined {
  const position = positionOf(job);
  const number = Math.ceil(position / 2);
  const positionInRound = (2 * number) % ROUND;

  const isLate = positionInRound > LATE.afterPosition;
  const isSkipped = isLate && new Stream(`${2 * number}/walks/taken`).next() >= LATE.share;
  if (isSkipped || !isPlainPosition(position)) return undefined;

  const share = positionInRound < EARLY.untilPosition ? EARLY.share : 1;
  const usualSteps = share * Math.min(PLAIN.mostSteps, PLAIN.leastSteps + PLAIN.stepsPerEvent * events);
  const scaledSteps = isScaled ? Math.min(SCALED.mostSteps, SCALED.stepsPerEvent * events) : 0;
  return { number, steps: Math.max(usualSteps, scaledSteps) };
}

/** Even a property with one run takes so many slices. */
const CLOSING = { leastSlices: 16, steps: 4_500 };
/** A slice of a property's `walks: { steps }`. One in depth takes four times these steps. */
const BUDGETED = { steps: 12_000, inDepthPerRound: 3 };

/**
 * The further slices of a property's last job. They are all of a basic search's walks, or the rest of a hunt that had
 * only early ones, and then those of the property's own budget. The caller passes the steps that each slice took.
 */
export function* closingSlices({ closing, isBasic }: CampaignPlan, job: Job): Generator<Slice, void, number> {
  if (closing?.runs !== positionOf(job)) return;

  const { runs } = closing;
  const lastNumber = Math.max(CLOSING.leastSlices, Math.ceil(runs / 2));
  if (isBasic || runs < EARLY.untilPosition) {
    const firstNumber = isBasic ? 1 : Math.floor(runs / 2) + 1;
    for (let number = firstNumber; number <= lastNumber; number += 1) yield { number, steps: CLOSING.steps };
  }

  let stepsLeft = closing.steps ?? 0;
  for (let turn = lastNumber; stepsLeft > 0; turn += 1) {
    // A multiple of `DEPTH.every` is a slice in depth, and the next number is an ordinary one.
    const inDepth = DEPTH.every * turn;
    for (const number of turn % BUDGETED.inDepthPerRound === 0 ? [inDepth, inDepth + 1] : [inDepth]) {
      const steps = Math.min(BUDGETED.steps, stepsLeft);
      // A slice without walks is charged in full, so that the loop ends.
      if (steps > 0) stepsLeft -= Math.max(steps, yield { number, steps });
    }
  }
}

/** Slower worlds for one lead (`confirm/real-timing.ts`). A correct protocol has leads throughout a hunt. */
export const slowerWorldsOf = (job: Job): number => (positionOf(job) % ROUND > LATE.afterPosition ? 1 : 4);
