/**
 * Mutation analysis. The original protocol runs first, and each mutant then repeats only the runs that it infects (Just,
 * Ernst and Fraser, “Efficient mutation analysis by propagating and partitioning infected execution states”, ISSTA 2014).
 *
 * A mutation infects a run if the mutated code is executed and would have another value. Any other run would be the
 * same as the original's. The runs of the original are the baseline.
 */
import { sumBy } from "../../data/sum.ts";
import { seedAt } from "../jobs/seeds.ts";
import type { Executor } from "../jobs/executor.ts";
import type { Job, Outcome } from "../jobs/job.ts";
import { reach } from "./switchboard.ts";

export interface MutationJob extends Job {
  /** How many mutations the instrumented protocol has. */
  readonly mutations: number;
  /** The index of the mutation to switch on. Undefined runs the original. */
  readonly active?: number;
  readonly mostEvents?: number;
}

export interface MutationOutcome extends Outcome {
  /** One digit for each mutation: not executed, executed, or infected. Missing, like `cpuMs`, if the worker died. */
  readonly reached?: string;
  readonly cpuMs?: number;
}

export interface AnalysisOptions {
  readonly mutations: number;
  readonly firstSeed: number;
  readonly runs: number;
  readonly runsPerMutant: number;
  readonly isOver: () => boolean;
  readonly onProgress: (phase: "runs" | "mutants", done: number) => void;
}

/** The run that caught a mutant. */
export interface Catch {
  /** The invariant or expectation that failed, `error` or `timeout` if the run had no result, or `no verdict`. */
  readonly by: string;
  readonly message: string;
  readonly seed: number;
  /** What a separate hunt of this mutant would have cost until this run, counting the uninfected runs skipped here. */
  readonly afterRuns: number;
  readonly afterEvents: number;
  readonly afterCpuMs: number;
}

export interface MutantVerdict {
  readonly status: "caught" | "survived" | "not-executed";
  /** How many runs of the original execute the mutated code, and in how many the mutation changes a value. */
  readonly executedRuns: number;
  readonly infectedRuns: number;
  /** How many runs the mutant was given, and in how many its events differed from the original's. */
  readonly runs: number;
  readonly divergedRuns: number;
  readonly caught?: Catch;
}

export interface Analysis {
  /** The runs of the original, in the order of their seeds. */
  readonly baseline: readonly MutationOutcome[];
  /** One verdict for each mutation, in order. The last ones are missing if the analysis was stopped. */
  readonly verdicts: readonly MutantVerdict[];
  readonly cpuMs: number;
}

/** A mutant's run is a timeout if it takes this many times the original's events, plus an allowance for short runs. */
const EVENT_FACTOR = 10;
const EVENT_ALLOWANCE = 50_000;

/**
 * A mutant also counts as caught if at least this many of its runs, and more than half, end as "unknown" where the
 * original passed. A user would notice that in a hunt's report.
 */
const LOST_VERDICTS = 3;

/** Only a run that the original does not fail can catch a mutant. */
export const isUsable = ({ kind }: Outcome): boolean => kind === "pass" || kind === "unknown";

/** Runs the baseline, and then each mutant. No mutant runs unless the baseline is complete and has a usable run. */
export async function analyse(executor: Executor, options: AnalysisOptions): Promise<Analysis> {
  const { mutations, firstSeed, runs, isOver, onProgress } = options;
  let jobs = 0;
  let cpuMs = 0;
  const run: RunJob = async (job) => {
    if (isOver()) return undefined;
    const indexInHunt = job.seed - firstSeed;
    const outcome: MutationOutcome | undefined = await executor.run({
      ...job,
      mutations,
      index: jobs++,
      indexInHunt,
    } as MutationJob);
    cpuMs += outcome?.cpuMs ?? 0;
    return outcome;
  };

  const baseline = await inParallel(
    runs,
    executor.width,
    (index) => run({ seed: seedAt(firstSeed, index) }),
    (done) => onProgress("runs", done),
  );

  const hasBaseline = baseline.length === runs && baseline.some(isUsable);
  const verdicts = await inParallel(
    hasBaseline ? mutations : 0,
    executor.width,
    (id) => huntMutant(id, baseline, options.runsPerMutant, run),
    (done) => onProgress("mutants", done),
  );
  return { baseline, verdicts, cpuMs };
}

type RunJob = (job: Omit<MutationJob, "index" | "mutations">) => Promise<MutationOutcome | undefined>;

/**
 * The results up to the first task that was stopped. Later ones are dropped even if they finished: caught mutants finish
 * sooner than survivors, so keeping them would raise the score.
 */
async function inParallel<Result>(
  count: number,
  concurrency: number,
  task: (index: number) => Promise<Result | undefined>,
  onDone: (done: number) => void,
): Promise<Result[]> {
  const results: Result[] = [];
  let next = 0;
  let done = 0;
  let end = count;
  const work = async (): Promise<void> => {
    while (next < end) {
      const index = next++;
      const result = await task(index);
      if (result === undefined) end = Math.min(end, index);
      else results[index] = result;
      onDone(++done);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return results.slice(0, end);
}

/** Runs one mutant on the seeds that it infects, until one catches it. Undefined if the analysis was stopped. */
async function huntMutant(
  id: number,
  baseline: readonly MutationOutcome[],
  mostRuns: number,
  run: RunJob,
): Promise<MutantVerdict | undefined> {
  // The usable runs of the original in which this mutation got at least as far as `level`: executed, or infected.
  const reaching = (level: number): MutationOutcome[] =>
    baseline.filter((original) => isUsable(original) && Number(original.reached?.[id]) >= level);
  const infected = reaching(reach.infected);
  const counts = {
    executedRuns: reaching(reach.executed).length,
    infectedRuns: infected.length,
    runs: 0,
    divergedRuns: 0,
  };

  let lostVerdicts = 0;
  for (const original of infected.slice(0, mostRuns)) {
    const outcome = await run({
      seed: original.seed,
      active: id,
      mostEvents: EVENT_FACTOR * original.events + EVENT_ALLOWANCE,
    });
    if (outcome === undefined) return undefined;

    counts.runs += 1;
    if (outcome.digest !== original.digest) counts.divergedRuns += 1;
    if (outcome.kind === "unknown" && original.kind === "pass") lostVerdicts += 1;

    const losesTooManyVerdicts = lostVerdicts >= LOST_VERDICTS && 2 * lostVerdicts > counts.runs;
    if (isUsable(outcome) && !losesTooManyVerdicts) continue;
    return { status: "caught", ...counts, caught: catchOf(outcome, baseline.slice(0, baseline.indexOf(original))) };
  }
  return { status: counts.executedRuns === 0 ? "not-executed" : "survived", ...counts };
}

function catchOf(outcome: MutationOutcome, earlier: readonly MutationOutcome[]): Catch {
  const [failure] = outcome.failures;
  const runs = [...earlier, outcome];
  let fallbackName = "timeout";
  if (outcome.kind === "error") fallbackName = "error";
  else if (outcome.kind === "unknown") fallbackName = "no verdict";

  return {
    by: failure?.name ?? fallbackName,
    message: failure?.message ?? outcome.message ?? "",
    seed: outcome.seed,
    afterRuns: runs.length,
    afterEvents: sumBy(runs, ({ events }) => events),
    afterCpuMs: Math.round(sumBy(runs, ({ cpuMs = 0 }) => cpuMs)),
  };
}
