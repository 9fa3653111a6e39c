/**
 * The part of the library with which a module defines a protocol, a model or invariants. The replay carries only this
 * part, so it must not reach `run` or `explore` of library.ts.
 */
import { requireKnownOptions, type OptionNames } from "./app/known-options.ts";
import type { HistoryEvent, Operation } from "./check/history.ts";
import { check as checkHistory, type CheckOptions } from "./check/index.ts";
import type { Verdict } from "./check/verdict.ts";

export { keyValueStore, raftWith } from "../protocols/raft/index.ts";
export { epaxosWith } from "../protocols/epaxos/index.ts";
export { hotStuffWith } from "../protocols/hotstuff/index.ts";
export { viewstampedWith } from "../protocols/viewstamped/index.ts";
export { multiPaxosWith } from "../protocols/multi-paxos/index.ts";
export type { ApplyCtx, Command, Query, QueryCtx, StateMachine } from "../protocols/raft/index.ts";
export type * from "../protocols/types.ts";
export type { Readable } from "./data/readable/types.ts";
export { defineInvariant, type InvariantContext } from "./protocol/invariants/define-invariant.ts";
export { combine, extend, protocols, type CtxOf, type MessageOf, type StateOf } from "./extend.ts";
export { defineModel, ModelError } from "./check/index.ts";
export type { Model, ModelDefinition } from "./check/index.ts";
export type { HistoryEvent, Operation, OperationType } from "./check/history.ts";
/** What a client's program is to do: `Operation` is what a history has of it. */
export type { Operation as ClientOperation } from "./protocol/client.ts";
export type { Verdict, VerdictKind } from "./check/verdict.ts";
export { ExploreError } from "./explore/refusal.ts";
export type { ExploreResult } from "./explore/result.ts";
export { defineCrdt } from "../protocols/crdt/custom/define.ts";
export type { CrdtDefinition, EncodedCrdtDefinition } from "../protocols/crdt/custom/definition.ts";
export type { CrdtUpdate, CrdtUpdateContext } from "../protocols/crdt/custom/definition.ts";
export { defineArchitecture } from "./architecture/define.ts";
export type * from "./architecture/types.ts";
export { defineNode } from "./guests/async/define.ts";
export type { AsyncNode, NodeDeclaration, NodeOutcome, NodeRequest } from "./guests/async/node.ts";
export * from "./protocol.ts";
export { formatDiagnostics, InputError, type Diagnostic } from "./scenario/reading/diagnostics.ts";
export type { ScenarioObject } from "./scenario/object.ts";
export { parseScenario } from "./app/parse-scenario.ts";
export type { ExpectationResult, FaultResult, RunResult, ViolationResult } from "./result/result.ts";
export type { Scenario } from "./scenario/scenario.ts";
export { defineScenario } from "./scenario/typed/define.ts";
export type {
  DefinedScenario,
  MetricName,
  ProtocolName,
  ScenarioDefinition,
  ScenarioFault,
} from "./scenario/typed/define.ts";
export type { Duration } from "./scenario/typed/values.ts";
export type { MeasuredRun, RunValue } from "./run/run-value.ts";
export { VERSION } from "./version.ts";

const CHECK_OPTIONS: OptionNames<CheckOptions> = {
  model: true,
  consistency: true,
  budget: true,
  minimal: true,
  lines: true,
  hasRealTime: true,
  initial: true,
  versions: true,
  lattice: true,
  failed: true,
  hasIdleClients: true,
};

/** Checks a history against a consistency level, as `splitbrain check` does. */
export function check(history: readonly HistoryEvent[] | readonly Operation[], options: CheckOptions = {}): Verdict {
  requireKnownOptions("check", options, CHECK_OPTIONS);
  return checkHistory(history, options);
}
