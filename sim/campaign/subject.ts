/**
 * What a campaign asks of the system under test. The defaults are those of protocols.
 *
 * Protocols and services differ in how a run is checked, which faults a hunt generates, and how a failure is shrunk.
 * This interface hides these differences from `run` and `campaign`, and `services/subject.ts` implements it for
 * services.
 */
import type { Remark } from "../explain/remarks/remark.ts";
import { SUBJECT } from "../run/subject.ts";
import type { Running } from "../observe/judge.ts";
import type { RunResult } from "../result/result.ts";
import type { Override } from "../scenario/reading/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { CampaignPlan, Failure, HuntSetup, Outcome } from "./jobs/job.ts";
import type { Shrinking } from "./shrink/shrink.ts";
import type { Run } from "../run/run.ts";
import type { TraceSink } from "../trace/event.ts";
import type { Proposer } from "./search/proposer.ts";
import type { Hosting } from "../run/subject.ts";

/** Watches a run of a hunt, and adds to its outcome what the subject's `proposer` needs. */
export interface RunProfiler extends TraceSink {
  finish(run: Run, result: RunResult): Partial<Outcome>;
}

export interface Hunting {
  profiler?(scenario: Scenario): RunProfiler;
  /** It follows the seed's own scenario, in place of the proposers for protocols. */
  readonly proposer?: Proposer;
  /** The fields that it adds to an outcome only for its proposer. They are not stored. */
  readonly proposerFields?: readonly string[];
  /** How many seeds are tried to see whether a failure needs its faults. */
  readonly faultFreeSeeds: number;
  /** Whether its guarantees and timers are those of its protocol, so that a campaign can account for them. */
  readonly isAccounted?: boolean;
  /** The metrics whose limits hold under any faults. */
  readonly keptMetrics?: readonly string[];
  /** What replaces the scenario's `random` item for a seed. */
  faultsFor?(plan: CampaignPlan, seed: number): Override[];
  /** Whether a lean run has the digest and the failures of a full one, so that it need not be repeated for them. */
  isSameWhenLean?(scenario: Scenario): boolean;
  /** How much later the faults started than the scenario says. */
  delayNsOf?(result: RunResult): number | undefined;
  /** The node whose busy loop aborted the run. A higher limit on events would not help such a run. */
  busyNodeOf?(result: RunResult): string | undefined;
  wordsOfFailure?(result: RunResult, name: string): Pick<Failure, "words">;
  /** Its own fields. `covered` is added to the common keys. */
  outcomeOf?(result: RunResult, scenario: Scenario): Partial<Outcome>;
  /** What is counted across runs, in place of the run's own remarks. */
  remarksOf?(result: RunResult, scenario: Scenario, plan?: CampaignPlan): Remark[];
}

export interface Subject {
  readonly running: Running & Hosting;
  readonly hunting: Hunting;
  readonly shrinking: Shrinking;
}

export const subjectOf = (protocol: object = {}): Subject | undefined => Reflect.get(protocol, SUBJECT);
export const huntingOf = (protocol?: object): Hunting =>
  subjectOf(protocol)?.hunting ?? { faultFreeSeeds: 8, isAccounted: true };
export const huntingIn = ({ plan, protocols }: HuntSetup): Hunting =>
  huntingOf(plan.module && protocols[plan.module.name]);
