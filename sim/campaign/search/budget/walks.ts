/** Each job has one *slice* of walks, which is a batch with a budget of steps. Aimed and plain walks take turns. */
import { Stream } from "../../../kernel/stream.ts";
import type { Job } from "../../jobs/job.ts";
import { LATE, positionInRound, positionOf, ROUND } from "./position.ts";

/**
 * Plain walks have positions 2, 4, 5, 7, 9, 11, 14, 16 and so on, and aimed walks the others. Simply alternating would
 * give one of two shards all walks of a kind. So each block of four jobs starts with the kind that the Thue–Morse
 * sequence gives, which has no period.
 */
function isTurnOfPlainWalks(job: Job): boolean {
  const position = positionOf(job);
  const block = Math.floor((position - 1) / 4);
  const onesInBlockNumber = block.toString(2).replaceAll("0", "").length;
  return (position + onesInBlockNumber) % 2 === 0;
}

/** The seeds' own runs find the easy bugs at a lower cost, so the first jobs take no aimed walks. */
const JOBS_WITHOUT_AIMED = 5;
const AIMED_STEPS = { forOrders: 11_000, forTime: 16_000 };

/** The steps of this job's aimed walks. They may search for bugs in the order of events, and for bugs about time. */
export function aimedSteps(job: Job, searches: { readonly orders: boolean; readonly time: boolean }): number {
  if (positionInRound(job) <= JOBS_WITHOUT_AIMED || isTurnOfPlainWalks(job)) return 0;

  const forOrders = searches.orders ? AIMED_STEPS.forOrders : 0;
  const forTime = searches.time ? AIMED_STEPS.forTime : 0;
  return forOrders + forTime;
}

/** The slice of every job in a hunt of an explicit schedule, which has no other proposer. */
export const ONWARD_STEPS = 30_000;

/** A slice grows with the seed's own run, so that runs and walks each get about half of the time. */
const PLAIN_STEPS = { least: 9_000, perEvent: 1.5, most: 24_000 };
/** A run that is scaled to a long timer may consist of heartbeats, and cost as much as a hundred others. */
const SCALED_STEPS = { perEvent: 0.35, most: 120_000 };
/** The slices of the first jobs are short, for the same reason that those jobs take no aimed walks. */
export const EARLY = { jobs: 16, share: 0.2 };

/** One slice in so many searches in depth, and takes `length` times its steps. */
export const DEPTH = { every: 4, length: 4 };

export interface Slice {
  /** From 1. It selects the slice's cluster, and whether it searches in depth. */
  readonly number: number;
  readonly steps: number;
}

/** This job's slice of plain walks, if it has one. `events` are those of the seed's own run. */
export function plainSlice(job: Job, events: number, isScaled: boolean): Slice | undefined {
  if (!isTurnOfPlainWalks(job)) return undefined;

  // Each pair of jobs has one slice, which counts as early or late by the pair's second position.
  const number = Math.ceil(positionOf(job) / 2);
  const secondPosition = 2 * number;
  const isEarly = secondPosition % ROUND < EARLY.jobs;
  const isLate = secondPosition % ROUND > LATE.afterJobs;
  if (isLate && new Stream(`${secondPosition}/walks/taken`).next() >= LATE.share) return undefined;

  const fullSteps = Math.min(PLAIN_STEPS.most, PLAIN_STEPS.least + PLAIN_STEPS.perEvent * events);
  const usualSteps = isEarly ? EARLY.share * fullSteps : fullSteps;
  if (!isScaled) return { number, steps: usualSteps };

  const scaledSteps = Math.min(SCALED_STEPS.most, SCALED_STEPS.perEvent * events);
  return { number, steps: Math.max(usualSteps, scaledSteps) };
}
