/** An attempt to shrink a failure of services. Their runs are slow, so each also observes, and workers can do them. */
import { repeatIfDiverged } from "../../run/snapshots.ts";
import type { CampaignPlan, Failure, Job, Outcome } from "../jobs/job.ts";
import { withoutResult, type Means } from "../jobs/run-job.ts";
import { readData, type ScenarioData } from "./data.ts";
import { observationOf, observedRun, type Observation } from "./observe.ts";
import type { Attempt } from "./search.ts";
import { review } from "../../run/run.ts";
import { scenarioFrom, attemptOutcome } from "./candidate.ts";
import { driveNow, type Driving } from "../../run/drive.ts";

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

type Limits = Partial<Pick<CampaignPlan, "mostEvents" | "budget">>;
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
    // A concluded run is judged as a complete one, so it is never cut off.
    isReached(run) {
      const { notes } = run.world.supervisor;
      if (notes.slice(seen).some((note) => note.type === "failed" && note.stage === target.name)) run.conclude();
      seen = notes.length;
      return false;
    },
  };
}

export const runTrial: typeof observeTrial = (...given) => repeatIfDiverged(() => observeTrial(...given));

function observeTrial({ mostEvents = DEFAULT_STEPS, budget }: Limits, job: Job, means: Means): Observed {
  const { protocols, guard } = means;
  const trial = job.trial as Trial;
  // An attempt that may decide what the user gets boots from nothing.
  const programs = trial.isSearching ? { snapshots: { keepsBranches: true } } : {};
  try {
    const options = { budget, programs, isSearching: trial.isSearching };
    const driving = { mostSteps: mostEvents, guard, cutoff: concludingAt(trial) };
    if (trial.isControl) {
      const scenario = scenarioFrom(trial.data, protocols);
      const { run } = driveNow(scenario, { ...options, history: false, lean: true }, driving);
      return attemptOutcome(job, run.finish().result, scenario);
    }
    const observed = observedRun(trial.data, protocols, options, driving);
    const { result } = review(observed.run);
    const observation = observationOf(observed, result, trial.target);
    return { ...attemptOutcome(job, result, observed.run.scenario), observation };
  } catch (error) {
    return withoutResult(job, { kind: "error", message: String(error) });
  }
}
