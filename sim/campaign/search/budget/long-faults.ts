/**
 * The steps for runs whose faults outlast a long timer. One such run may cost as much as a hundred others, so the first
 * jobs get an advance, and the next ones repay it by making no such run.
 */
import type { Job } from "../../jobs/job.ts";
import { LATE, positionInRound } from "./position.ts";

/** The steps for each step of the seeds' own runs. At 0.5 they would be a third of the hunt. */
const SHARE = 0.35;
/** The limit on one run. */
const MOST_STEPS = 2_000_000;
/** Each of the first jobs may borrow so many steps, so that even a short hunt outlasts a timer of 30 s. */
const ADVANCE = { jobs: 8, steps: 15_000 };

export interface LongFaultBudget {
  /** Whether this job gets an advance. */
  readonly isEarly: boolean;
  /** What this job may spend on average. A run that costs four times as much is made by one job in four. */
  readonly steps: number;
  /** The limit on one run: the budget of the first jobs and all since. A larger run would take most of a short hunt. */
  readonly mostSteps: number;
  /** Whether this job skips a run of this cost, because the first jobs' runs are still over a third of all steps. */
  repaysAdvance(cost: number): boolean;
}

/** `ownSteps` is the cost of the seed's own run, and is taken as that of every earlier job too. */
export function longFaultBudget(job: Job, ownSteps: number): LongFaultBudget {
  const position = positionInRound(job);
  const isEarly = position <= ADVANCE.jobs;

  const usualSteps = SHARE * ownSteps;
  const earlySteps = usualSteps + ADVANCE.steps;
  const laterJobs = Math.max(0, position - ADVANCE.jobs);
  const stepsSoFar = ADVANCE.jobs * earlySteps + laterJobs * usualSteps;

  return {
    isEarly,
    steps: isEarly ? earlySteps : usualSteps,
    mostSteps: Math.min(MOST_STEPS, stepsSoFar),
    repaysAdvance(cost) {
      const spentEarly = ADVANCE.jobs * Math.min(cost, earlySteps);
      // They are a third of all steps once the seeds' own runs have taken twice as many.
      const spentOnOwnRuns = position * ownSteps;
      return !isEarly && spentOnOwnRuns < 2 * spentEarly;
    },
  };
}

/**
 * How many runs may follow one lead (`../confirm/real-timing.ts`). A correct protocol has leads throughout a hunt, so
 * late jobs get only one.
 */
export const slowerWorldsOf = (job: Job): number => (positionInRound(job) > LATE.afterJobs ? 1 : 4);
