/**
 * The files in this folder share a hunt's steps among the proposers. A step is one event of a run, or one move of a walk.
 *
 * | file | what each job gives |
 * | --- | --- |
 * | `ranges.ts` | 1,000 steps to each range, which saves them until it can pay for a run |
 * | `long-faults.ts` | a third of the steps of the seed's own run to faults that outlast a long timer |
 * | `walks.ts` | one batch of walks, to aimed and plain walks in turn |
 * | `closing.ts` | in a property's last job, the walks that remain |
 *
 * All of it follows from counts of steps, and from the job's *position*: its place in the whole hunt, from 1. So it is
 * the same on any machine, from any first seed, in any shard and with any number of workers.
 */
import type { Job } from "../../jobs/job.ts";

/** A long hunt repeats its opening after so many jobs. */
export const ROUND = 1_000;

/** After so many jobs of a round, the searches that find their bugs early get only a share of their steps. */
export const LATE = { afterJobs: 64, share: 0.25 };

export function positionOf({ index, indexInHunt = index, seed, isAlone }: Job): number {
  if (!isAlone) return indexInHunt + 1;

  // A hunt of a single run repeats what a hunt from seed 1 does with that seed. Seed 0 counts as the end of a round.
  return seed === 0 ? ROUND : seed;
}

/** From 1 to `ROUND`. */
export const positionInRound = (job: Job): number => ((positionOf(job) - 1) % ROUND) + 1;

/** The flags of `hunt` that repeat one job at its position. */
export function flagsToRepeat(job: Job): string {
  if (job.isAlone) return `--seed ${job.seed} --runs 1`;

  const position = positionOf(job);
  const firstSeed = job.seed - position + 1;
  // With `--runs 1`, the job would be alone.
  const runs = Math.max(2, position);
  return `--seed ${firstSeed} --runs ${runs} --shard ${position}/${runs}`;
}
