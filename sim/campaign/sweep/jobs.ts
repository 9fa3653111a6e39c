/** Runs the jobs of a matrix. It loads no simulator, so the page of an experiment calls it too. */
import type { Outcome } from "../jobs/job.ts";
import { runJobs, type Counter, type SweepOptions, type Workers } from "../jobs/loop.ts";
import { matrixSteering } from "./matrix.ts";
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
  const steering = matrixSteering(cells, firstSeed, hasFaults ? MAX_BINNED_SEEDS : 0, sample);
  return runJobs(workers, { ...options, firstSeed, runs: cells.length * repeat, keepGoing: true, steering }, counter);
}
