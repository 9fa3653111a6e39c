/**
 * Each range earns 1,000 steps in each job, and has a turn whenever it can pay for half of a run. So a range whose runs
 * take 5,000 steps has its turns at positions 3, 8, 13 and so on.
 */
import type { Job } from "../../jobs/job.ts";
import { LATE, positionOf, ROUND } from "./position.ts";

const STEPS_PER_JOB = 1_000;

export interface RangeCost {
  /** The steps of a typical run. Without it, the range has a turn in every job. */
  readonly steps?: number;
  /** True: it finds its bugs early, so it earns less late in a round. */
  readonly tapers?: boolean;
}

/** The number of the range's turn in this job, from 1. Undefined if it has none. */
export function turnOfRange(cost: RangeCost, job: Job): number | undefined {
  const position = positionOf(job);
  const turnsBefore = turnsAfter(position - 1, cost);
  const turns = turnsAfter(position, cost);
  return turns > turnsBefore ? turns : undefined;
}

/** How many turns the range has had after so many jobs. */
function turnsAfter(jobs: number, { steps = STEPS_PER_JOB, tapers }: RangeCost): number {
  const earningJobs = tapers ? taperedJobs(jobs) : jobs;
  const jobsPerRun = steps / STEPS_PER_JOB;
  return Math.ceil(earningJobs / jobsPerRun - 0.5);
}

/** Counts each late job with its share only: 100 jobs count as 64 + 36 / 4. */
function taperedJobs(jobs: number): number {
  const inOneRound = (jobsOfRound: number): number => {
    const earlyJobs = Math.min(jobsOfRound, LATE.afterJobs);
    return earlyJobs + LATE.share * (jobsOfRound - earlyJobs);
  };

  const wholeRounds = Math.floor(jobs / ROUND);
  return wholeRounds * inOneRound(ROUND) + inOneRound(jobs % ROUND);
}
