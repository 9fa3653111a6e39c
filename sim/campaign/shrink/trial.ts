/**
 * The attempts of shrinking. A protocol's run in this thread. Runs of services are slow, so each attempt is a `Trial`,
 * which a worker can do, and which also observes the failure.
 */
import { repeatIfDiverged } from "../../run/snapshots.ts";
import type { CampaignPlan, Failure, Job, Outcome } from "../jobs/job.ts";
import { withoutResult, type Means } from "../jobs/outcome.ts";
import { judgeRun } from "../jobs/verdict.ts";
import { readData, type ScenarioData } from "./data.ts";
import { observationOf, observedRun, type Observation } from "./observe.ts";
import type { Attempt, Cutoff } from "./search.ts";
import type { RunOptions } from "../../run/options.ts";
import { review } from "../../run/run.ts";
import { scenarioFrom } from "./candidate.ts";
import { driveNow, type Driving } from "../../run/drive.ts";
import { OBSERVERS } from "../../observe/index.ts";

export interface Trial {
  readonly data: ScenarioData;
  readonly target: Failure;
  /** The run may end as soon as its verdict is known. */
  readonly isSearching: boolean;
  /** A run without the faults, which is neither observed nor reviewed. */
  readonly isControl?: boolean;
}

export interface Trials {
  /** How many run at a time. */
  readonly width: number;
  run(trial: Trial): Promise<Outcome>;
}

export type Limits = Partial<Pick<CampaignPlan, "mostEvents" | "budget">>;
type Observed = Outcome & { readonly observation?: Observation | undefined };

/** How many steps run between two looks for a failure. */
const STRIDE = 50;
const DEFAULT_STEPS = 5_000_000;

export const observationIn = (outcome: Observed): Observation | undefined => outcome.observation;

/** An attempt without a cutoff is the run that a user gets. */
export const attemptsOf =
  (trials: Trials, target: Failure): Attempt =>
  (candidate, cutoff) =>
    trials.run({ data: readData(candidate), target, isSearching: cutoff !== undefined });

export const localTrials = (means: Means, limits: Limits = {}): Trials => ({
  width: 1,
  run: async (trial) => runTrial(limits, { index: 0, seed: 0, trial }, means),
});

/** The first failure in `client` or `always` is final. One in `check` is not, because it is retried. */
function concludingAt({ target, isSearching }: Trial): Driving["cutoff"] {
  if (!isSearching || target.name === "check") return undefined;
  let seen = 0;
  return {
    everySteps: STRIDE,
    // `conclude` ends the run so that it is checked as a complete one. The cutoff itself therefore never stops it.
    isReached(run) {
      const { notes } = run.world.supervisor;
      if (notes.slice(seen).some((note) => note.type === "failed" && note.stage === target.name)) run.conclude();
      seen = notes.length;
      return false;
    },
  };
}

function stopAt({ invariant, untilNs = Infinity }: Cutoff): Driving["cutoff"] {
  return {
    everySteps: STRIDE,
    isReached: ({ world }) =>
      world.watch.violations.some((violation) => violation.invariant === invariant) || world.now > untilNs,
  };
}

/** A protocol's attempts. With a cutoff they are lean. */
export const attempter =
  ({ mostEvents, budget, module }: CampaignPlan, { protocols, guard }: Means) =>
  (candidate: string | ScenarioData, cutoff?: Cutoff): Outcome => {
    // Only a modified message or state needs frozen objects to fail, and bundled protocols have none.
    const strict = module !== undefined || cutoff?.invariant === "handlers return";
    const search: RunOptions = { purpose: "search", strict, budget };
    const options: RunOptions = cutoff ? search : { purpose: "control", budget };
    const driving = { mostSteps: mostEvents, guard, cutoff: cutoff && stopAt(cutoff) };
    return runAttempt(candidate, protocols, { options, driving });
  };

/** A protocol's attempt that also looks at the run. The observation is undefined if it does not fail in this way. */
export function observe(
  candidate: string | ScenarioData,
  target: Failure,
  means: Means,
  limits: Limits = {},
): Observed {
  const driving = { mostSteps: limits.mostEvents ?? DEFAULT_STEPS };
  return runAttempt(candidate, means.protocols, {
    options: { purpose: "control", budget: limits.budget },
    driving,
    target,
  });
}

export function runTrial({ mostEvents = DEFAULT_STEPS, budget }: Limits, job: Job, means: Means): Observed {
  const trial = job.trial as Trial;
  const { data, target, isSearching, isControl } = trial;
  // An attempt that may decide what the user gets boots from nothing.
  const programs = isSearching ? { snapshots: { keepsBranches: true } } : {};
  const options: RunOptions = { budget, programs, isSearching, purpose: "search" };
  const outcome = repeatIfDiverged(() => {
    const driving = { mostSteps: mostEvents, guard: means.guard, cutoff: concludingAt(trial) };
    return runAttempt(data, means.protocols, { options, driving, ...(isControl ? { isControl } : { target }) });
  });
  return { ...outcome, index: job.index, seed: job.seed };
}

interface AttemptSettings {
  readonly options: RunOptions;
  readonly driving: Driving;
  /** The failure to observe. */
  readonly target?: Failure;
  readonly isControl?: boolean;
}

/** The outcome has no coverage and no metrics. An invalid candidate is an outcome too. */
function runAttempt(candidate: string | ScenarioData, protocols: Means["protocols"], how: AttemptSettings): Observed {
  const { options, driving, target, isControl } = how;
  try {
    const observed = target && observedRun(readData(candidate), protocols, options, driving);
    const { run } = observed ?? driveNow(scenarioFrom(candidate, protocols), OBSERVERS, options, driving);
    const { result } = isControl ? run.finish() : review(run);
    const { kind, failures } = judgeRun(result, run.scenario.protocol);
    const { seed, digest, events, virtualTimeNs: virtualNs } = result;
    const outcome = { ...withoutResult({ index: 0, seed }, { kind }), digest, events, virtualNs, failures };
    return observed && target ? { ...outcome, observation: observationOf(observed, result, target) } : outcome;
  } catch (error) {
    return withoutResult({ index: 0, seed: 0 }, { kind: "error", message: String(error) });
  }
}
