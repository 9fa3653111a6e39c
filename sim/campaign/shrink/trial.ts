/** An attempt to shrink a failure of services. Their runs are slow, so each also observes, and workers can do them. */
import { repeatIfDiverged } from "../../run/snapshots.ts";
import { failuresOf } from "../hunt/failures.ts";
import type { CampaignPlan, Failure, Job, Outcome } from "../jobs/job.ts";
import { withoutResult, type Means } from "../jobs/run-job.ts";
import { readData, type ScenarioData } from "./data.ts";
import { observationOf, observedRun, type Observation } from "./observe.ts";
import type { Attempt } from "./search.ts";
import { rerun, review, type Run } from "../../run/run.ts";
import { scenarioFrom } from "./candidate.ts";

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

/** How many steps run under one call of the guard, and between two looks for a failure. */
const [SLICE, STRIDE] = [2_000, 50];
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
function advance(run: Run, { target, isSearching }: Trial): boolean {
  const { notes } = run.world.supervisor;
  for (let steps = 0; steps < SLICE; steps += STRIDE) {
    const seen = notes.length;
    if (!run.advance(STRIDE)) return false;
    if (!isSearching || target.name === "check") continue;
    if (notes.slice(seen).some((note) => note.type === "failed" && note.stage === target.name)) run.conclude();
  }
  return true;
}

export const runTrial: typeof observeTrial = (...given) => repeatIfDiverged(() => observeTrial(...given));

function observeTrial({ mostEvents = DEFAULT_STEPS, budget }: Limits, job: Job, means: Means): Observed {
  const { protocols, guard = (part) => part() } = means;
  const trial = job.trial as Trial;
  // An attempt that may decide what the user gets boots from nothing.
  const programs = trial.isSearching ? { snapshots: { keepsBranches: true } } : {};
  try {
    const [scenario, options] = [
      scenarioFrom(trial.data, protocols),
      { budget, programs, isSearching: trial.isSearching },
    ];
    const guarded = <Result>(part: () => Result): Result => guard(part, () => "while shrinking", scenario);
    let isGoingOn = true;
    const toEnd = (run: Run): Run => {
      for (let left = mostEvents; left > 0 && (isGoingOn = guarded(() => advance(run, trial)));) left -= SLICE;
      return run;
    };
    const observed = trial.isControl ? undefined : guarded(() => observedRun(trial.data, protocols, options));
    const { result } = observed ? review(toEnd(observed.run)) : rerun(scenario, { ...options, lean: true }, toEnd);
    const failures = isGoingOn ? [] : failuresOf(result, scenario.protocol);
    const kind = failures.length > 0 ? "fail" : isGoingOn ? "endless" : result.verdict;
    const { digest, events, virtualTimeNs: virtualNs } = result;
    const observation = observed && observationOf(observed, result, trial.target);
    return { ...withoutResult(job, { kind }), digest, events, virtualNs, failures, observation };
  } catch (error) {
    return withoutResult(job, { kind: "error", message: String(error) });
  }
}
