/**
 * The interface between the observers and the system under test, which is a protocol or services. `runningOf` returns
 * the `Running` for that kind of system, and its `judge` creates a `Judge` for one run.
 */
import type { Operation } from "../check/history.ts";
import type { Verdict } from "../check/verdict.ts";
import type { Remark } from "../explain/remarks/remark.ts";
import type { Measured } from "../metrics/brokered.ts";
import type { Metrics } from "../metrics/index.ts";
import type { RunEnd } from "../metrics/kinds/gaps.ts";
import type { Facts } from "../scenario/outcome/expectations.ts";
import type { ExpectationResult, FaultResult, RunResult, UncheckedHarm } from "../result/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { TraceSink } from "../trace/event.ts";
import type { FaultLog } from "../run/fault-log.ts";
import { protocolRunning } from "./checks/rules/protocol-judge.ts";
import type { Run, RunOptions } from "../run/run.ts";
import type { EndState } from "./warnings/unchecked.ts";
import type { WorkDone } from "./checks/rules/work.ts";
import type { Judgement } from "../run/observer.ts";
import { SUBJECT } from "../run/subject.ts";

/** What a run has shown when it ends. */
export interface RunFacts {
  /** The results of the scenario's `expect`. */
  // oxlint-disable-next-line id-denylist -- A field of an exported type, which the judges read.
  readonly own: readonly ExpectationResult[];
  readonly facts: Facts;
  readonly work: WorkDone;
  readonly end: RunEnd;
  readonly tallies: Metrics["tallies"];
  readonly stoppedBy: string | undefined;
  operations(): readonly Operation[];
}

export interface Verdicts {
  readonly expectations: readonly ExpectationResult[];
  /** The events that invoked the operations of a violated level's counterexample. */
  readonly counterexample: (level: string) => readonly number[];
  readonly endNs: number;
}

/** Watches one run. Only `control` and `explain` start other runs, and only `review` calls them. */
export interface Judge {
  readonly sinks: readonly TraceSink[];
  readonly tracer?: RunOptions["tracer"];
  /** The nodes that elect a leader, in place of the protocol's quorums. */
  readonly voters?: readonly string[] | undefined;
  /** Faults can postpone the end, so the times of two runs cannot be compared. */
  readonly shiftsTimes?: boolean;
  start?(): void;
  /** Called before all that follows. Returns its own metrics. */
  finish?(isComplete: boolean): Measured;
  convergence?(): Verdict | undefined;
  /** The results of all checks. */
  judge(facts: RunFacts): Judgement;
  /** Decides what needs a second run, such as whether a failure also occurs without faults. */
  control?(judgement: Judgement): Judgement;
  remarks(): Remark[];
  /** The damage at the end of the run that no check covers. */
  harm(endState: EndState): UncheckedHarm[];
  report?(verdicts: Verdicts): Partial<RunResult>;
  explain?(result: RunResult): RunResult;
}

/** What a report's facts can rest on: the replicas' states and the clients' history, only the history, or neither. */
export type FactBasis = "states" | "history" | "none";

/** What differs between running a protocol and running services. */
export interface Running {
  /** A run without `workload.final` is repeated with final reads, to check `eventual`. */
  readonly addsFinalReads?: boolean;
  factBasis(scenario: Scenario): FactBasis;
  /** Why a listed fault affected no node, if that is known. */
  whyMissed?(fault: FaultResult, scenario: Scenario): string | undefined;
  /** The values that no export may show. A trace gets their fingerprints. */
  readonly secretsOf?: (scenario: Scenario) => readonly string[];
  /** `run` has no world yet. */
  judge(run: Run, options: RunOptions, faults: FaultLog): Judge;
}

export const runningOf = (protocol: object): Running => Reflect.get(protocol, SUBJECT)?.running ?? protocolRunning;
