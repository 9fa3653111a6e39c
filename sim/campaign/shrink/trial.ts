/** An attempt to shrink a failure of services. Their runs are slow, so each also observes, and workers can do them. */
import { repeatIfDiverged } from "../../run/snapshots.ts";
import { failuresOf } from "../../campaign/hunt/failures.ts";
import type { CampaignPlan, Failure, Job, Outcome } from "../../campaign/jobs/job.ts";
import { withoutResult, type Means } from "../../campaign/jobs/run-job.ts";
import { readData, type ScenarioData } from "../../campaign/shrink/data.ts";
import { observationOf, observedRun, type Observation, type ObservedRun } from "../../campaign/shrink/observe.ts";
import type { Attempt } from "../../campaign/shrink/search.ts";

export interface Trial {
  readonly data: ScenarioData;
  readonly target: Failure;
  /** The run may end as soon as its verdict is known. */
  readonly isSearching: boolean;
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
function advance({ run }: ObservedRun, { target, isSearching }: Trial): boolean {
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
    let started: ObservedRun | undefined;
    const start = (): ObservedRun =>
      (started ??= observedRun(trial.data, protocols, { budget, programs, isSearching: trial.isSearching }));
    let isGoingOn = true;
    for (let left = mostEvents; isGoingOn && left > 0; left -= SLICE)
      isGoingOn = guard(
        () => advance(start(), trial),
        () => "while shrinking",
      );
    const { result } = start().run.finish();
    const failures = isGoingOn ? [] : failuresOf(result, start().run.scenario.protocol);
    const kind = failures.length > 0 ? "fail" : isGoingOn ? "endless" : result.verdict;
    const { digest, events, virtualTimeNs: virtualNs } = result;
    const observation = observationOf(start(), result, trial.target);
    return { ...withoutResult(job, { kind }), digest, events, virtualNs, failures, observation };
  } catch (error) {
    return withoutResult(job, { kind: "error", message: String(error) });
  }
}
