/** Does one job of a property in the test's process, and finds the scenario of its failure. */
import { isAborted } from "../../campaign/hunt/as-written.ts";
import type { Failure, Outcome } from "../../campaign/jobs/job.ts";
import { FULL_RUN, runScenario, withoutResult, type SeedContext } from "../../campaign/jobs/outcome.ts";
import { runJob } from "../../campaign/jobs/run-job.ts";
import { scenarioOf } from "../../campaign/jobs/scenario.ts";
import { quickScenario } from "../../campaign/swarm/plan.ts";
import { StoppedRunError } from "../../campaign/workers/watchdog.ts";
import { repeatRemarks } from "../../diagnose/repeatable.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { SlowRunError } from "../../run/driving/patience.ts";
import { load } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Property } from "./plan.ts";

/** So many seeds of a user's protocol are run twice, to see whether it is deterministic. */
const REPEATED_SEEDS = { ofBasicSearch: 10, ofHunt: 1 };

/** A failure, with the scenario in which it occurred. */
export interface Found {
  readonly scenario: Scenario;
  readonly failure: Failure;
  readonly seed: number;
  /** Set if no search found it, but a rerun of the failure that the test last saved. */
  readonly isLastSaved?: true;
}

export interface AbortedRun {
  readonly seed: number;
  readonly scenario: Scenario | undefined;
}

export interface FinishedJob {
  readonly outcome: Outcome;
  /** About the protocol's determinism. */
  readonly remarks: readonly Remark[];
  readonly found?: Found | undefined;
  /** Set if a run did not end. A walk has no scenario. */
  readonly aborted?: AbortedRun | undefined;
}

export const ownScenario = ({ plan, job, protocols }: SeedContext): Scenario => scenarioOf(plan, job, protocols);

/** A run that a guard has ended gives an outcome too. Any other error belongs to the test. */
export function runInTest(property: Property, seed: SeedContext): FinishedJob {
  try {
    return finishJob(property, seed);
  } catch (error) {
    const isStopped = error instanceof StoppedRunError;
    if (!isStopped && !(error instanceof SlowRunError)) throw error;

    const outcome = withoutResult(seed.job, { kind: "died", message: error.message });
    const scenario = isStopped ? error.scenario : ownScenario(seed);
    return { outcome, remarks: [], aborted: { seed: outcome.seed, scenario } };
  }
}

function finishJob(property: Property, seed: SeedContext): FinishedJob {
  const remarks = determinismRemarks(property, seed);
  const outcome = runJob(seed.plan, seed.job, seed);
  if (isAborted(outcome)) return { outcome, remarks, aborted: { seed: outcome.seed, scenario: ownScenario(seed) } };

  const failure = failureToReport(outcome, property);
  return { outcome, remarks, found: failure && withScenario(failure, seed) };
}

/**
 * A job's runs are lean, so they have no digest to compare. This makes a full run, and repeats it. It comes before the
 * job, because state in a module may change only the first run. The wait for long deadlines is left out.
 */
function determinismRemarks({ protocol, isBundled, isBasic }: Property, seed: SeedContext): Remark[] {
  if (isBundled || seed.job.index >= REPEATED_SEEDS[isBasic ? "ofBasicSearch" : "ofHunt"]) return [];

  const scenario = quickScenario(seed.plan, seed.job, seed.protocols) ?? ownScenario(seed);
  const { kind, digest } = runScenario(seed, scenario, FULL_RUN);
  return kind === "endless" ? [] : repeatRemarks(scenario, protocol, digest);
}

/** A violation of one of the test's own invariants comes first. */
export function failureToReport({ failures }: Outcome, { invariants }: Property): Failure | undefined {
  const isOfTest = (failure: Failure) => invariants?.some(({ name }) => name === failure.name);
  return failures.find(isOfTest) ?? failures[0];
}

/** A failure may carry its scenario's text, as that of a walk does. Otherwise the seed's scenario is generated again. */
function withScenario(failure: Failure, seed: SeedContext): Found {
  const { plan, job, protocols } = seed;
  const text = failure.walked ?? failure.minimal?.text;
  const scenario = text === undefined ? ownScenario(seed) : load({ text, file: plan.file, protocols });
  return { scenario, failure, seed: job.seed };
}
