/** Runs the jobs of a matrix. It loads no simulator, so the page of an experiment calls it too. */
import type { Outcome } from "../jobs/job.ts";
import { runJobs, type Counter, type SweepOptions, type Workers } from "../jobs/loop.ts";
import { matrixJobs } from "./matrix.ts";
import type { SweepPlan } from "./sweep.ts";

/** Bins double the size of a run in the journal, and more seeds would not visibly move a curve. */
const MAX_BINNED_SEEDS = 50;

/** `counter` and `sample` take the outcomes in the order of their jobs. */
export function runMatrix(
  workers: Workers,
  { cells, firstSeed, repeat, hasFaults }: SweepPlan,
  options: SweepOptions,
  counter?: Counter,
  sample: (outcome: Outcome, cell: number) => void = () => {},
): Promise<void> {
  const jobAt = matrixJobs(cells, firstSeed, hasFaults ? MAX_BINNED_SEEDS : 0);
  const add: Counter["add"] = (outcome, job) => {
    counter?.add(outcome, job);
    sample(outcome, outcome.index % cells.length);
  };
  const limits = { ...options, firstSeed, runs: cells.length * repeat, keepGoing: true, jobAt };
  return runJobs(workers, limits, {
    add,
    get cannotStart() {
      return counter?.cannotStart === true;
    },
  });
}
