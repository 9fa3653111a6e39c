/**
 * Summarizes the failure of a real cluster (real server programs, run in the simulator) as its "account": about ten
 * steps of plain data, with the faults, the changes of leader, and the operations that matter.
 *
 * Every candidate step gets a weight (see `WEIGHT`), and the heaviest are kept. A suspect is an operation that the
 * failure names. `atNs` is the time of the failure, and `firstNs` the start of the period that the account is about.
 *
 * An instance is one server, and a call is one operation of the test. A `Moment` is an event's id with its time. Some
 * instances report their state (term, log indexes), so a failure may be a wrong state (`isOfState`) that no client saw.
 */
import { hasEffect } from "../../faults/kinds.ts";
import type { Moment } from "../data/exchange.ts";
import type { FaultData } from "../fault.ts";
import { formatValue } from "../value.ts";
import type { ClusterRecorder, Election, FileLoss, RecordedCall, RecordedFault } from "./recorder.ts";
import { withEvidence } from "./traces-of-values.ts";
import type { PeerMessage } from "./peer-messages.ts";
import { culpritOf, landmarksOf, suspectsOf, type ClusterFailure } from "./suspects.ts";

export interface Refused {
  readonly node: string;
  readonly reason: string;
}

/** An operation that succeeded has the time of its completion, unless `acknowledgedNs` is set. Any other has its start. */
export interface CallStep extends Moment {
  readonly type: "call";
  readonly operation: number;
  readonly client: string;
  /** `call` for a call of `client`. */
  readonly f: string;
  readonly key: string;
  readonly input?: unknown;
  readonly output?: unknown;
  readonly outcome: "ok" | "fail" | "info" | "pending";
  readonly reason?: string;
  readonly instances: readonly string[];
  /** Its attempts before the one at `instances`. */
  readonly refusals?: readonly Refused[];
  /** Set for a write whose value appears in another step before this time. */
  readonly acknowledgedNs?: number;
  /** The role of the call's instance at the time of this step, if it went to only one. */
  readonly role?: "leader" | "former leader";
  readonly iteration?: number;
  /** What it sent that the assertion's message names. */
  readonly mention?: string;
  /** The failure names it. Other operations are context. */
  readonly isSuspect: boolean;
}

/** An instance's term, commit index and last log index, as far as it has reported them. */
export type Position = { readonly [field in "term" | "commit" | "last"]?: number };

/** A change in reported state. `deposition`: a stale leader steps down. `campaign`: a node keeps losing elections. */
export type StateStep = Moment & { readonly node: string } & (
    | { readonly type: "deposition"; readonly position: Position }
    | { readonly type: "truncation"; readonly index: number; readonly count: number }
    | { readonly type: "snapshot"; readonly count: number; readonly untilNs: number }
    | { readonly type: "campaign"; readonly count: number; readonly untilNs: number }
    | {
        readonly type: "divergence";
        readonly index: number;
        readonly term: number;
        readonly other: { readonly node: string; readonly term: number };
      }
  );

/** The elections and other changes of state that the instances reported before the failure. */
export interface ReportedCourse {
  readonly leaders: readonly (Election & { readonly position: Position })[];
  readonly steps: readonly StateStep[];
}

export type ClusterStep =
  | CallStep
  | StateStep
  | PeerMessage
  | (FileLoss & { readonly type: "loss" })
  | (Election & { readonly type: "leader"; readonly isFirst: boolean; readonly position?: Position })
  | (Moment & { readonly type: "resignation"; readonly node: string })
  | (Moment & { readonly type: "fault"; readonly name: string; readonly data: FaultData; readonly untilNs?: number })
  | (Moment & { readonly type: "faultEnd"; readonly name: string; readonly data: FaultData });

export interface ClusterAccount {
  /** The expectation that failed. */
  readonly name: string;
  readonly nodes: readonly string[];
  /** The instance that reported a wrong state, or returned a wrong result. */
  readonly node?: string;
  /** In order of time. */
  readonly steps: readonly ClusterStep[];
  /** How many faults before the failure have no step. */
  readonly otherFaults: number;
  /** The same for leaders and for steps of reported state. Set only if instances report their state. */
  readonly omitted?: { readonly leaders: number; readonly states: number };
}

/** By operation number, what the test's process knows about a call, such as the instance that it chose (`target`). */
export type CallFacts = ReadonlyMap<
  number,
  {
    readonly target?: string | undefined;
    readonly iteration?: number | undefined;
    readonly refusals?: readonly Refused[] | undefined;
  }
>;

const MAX_STEPS = 10;
/** In a run with no more calls, such as a shrunk one, each is shown. */
const FEW_CALLS = 5;
/** A fault may have caused what happens this long after its end. */
const AFTERMATH_NS = 3_000_000_000;
/** With at most this many actions, load bursts and slow links, none loses weight: a shrunk run needs each of them. */
const FEW_ACTIONS = 3;
/** In characters of JSON. */
const MAX_VALUE = 200;
/**
 * How much each kind of step matters. `log` is for important changes of a log, and `repeat` for a fault that recurs
 * later. Small offsets from these only order steps among themselves. A `distant` step is not kept for its weight.
 */
const WEIGHT = {
  suspect: 100,
  fault: 80,
  leader: 75,
  log: 64,
  call: 60,
  state: 55,
  repeat: 45,
  faultEnd: 50,
  distant: 10,
};

type WeightedStep = readonly [step: ClusterStep, weight: number];

/** A result stores the account, so a long list is kept only as text. */
const shortenedValue = (value: unknown): unknown =>
  JSON.stringify(value ?? null).length > MAX_VALUE ? formatValue(value) : value;

/** Whether a node was the leader at an event, or had been the leader just before. */
function roleOf(node: string, event: number, { elections, resignations }: ClusterRecorder): CallStep["role"] {
  const [latest, previous] = elections.filter((election) => election.event < event).reverse();
  if (latest?.node !== node) return previous?.node === node ? "former leader" : undefined;

  const hasResigned = resignations.some((resignation) => latest.event < resignation.event && resignation.event < event);
  return hasResigned ? "former leader" : "leader";
}

function callStep(call: RecordedCall, facts: CallFacts, recorder: ClusterRecorder): Omit<CallStep, "isSuspect"> {
  const { operation, client, f, key, input, start, end, peers } = call;
  const { target, iteration, refusals = [] } = facts.get(operation) ?? {};
  const instances = target === undefined ? peers : [target];
  const { event, timeNs } = end?.outcome === "ok" ? end : start;
  const role = instances.length === 1 ? roleOf(instances[0] as string, event, recorder) : undefined;
  const outcome = end?.outcome ?? "pending";
  return {
    type: "call",
    ...{ event, timeNs, operation, client, f, key, outcome, instances },
    ...(f !== "call" && { input: shortenedValue(input), output: shortenedValue(end?.output ?? null) }),
    ...(end !== undefined && outcome !== "ok" && { reason: end.reason }),
    ...(role && { role }),
    ...(refusals.length > 0 && f !== "read" && { refusals }),
    ...(iteration !== undefined && { iteration }),
  };
}

/** Whether a fault is something that the test did: an action, or a burst of load. */
const isByTest = (name: string): boolean => name === "action" || name === "load";

/**
 * Lowers the weight of repeated faults. A hunt's run can have dozens of actions, or slow a link in many steps, which
 * would crowd out everything else. Among faults with the same name, nodes and command, all but the last drop to
 * `WEIGHT.repeat`. The last action or load burst is capped too, less so if it affected `suspect`, the instance that
 * reported the wrong state.
 */
function withoutRepeats(faults: readonly WeightedStep[], suspect: string | undefined): WeightedStep[] {
  const keys = faults.map(([step]) => {
    const mayRepeat = step.type === "fault" && (isByTest(step.name) || step.name === "slow");
    return mayRepeat ? JSON.stringify([step.name, step.data.nodes, step.data["run"]]) : undefined;
  });
  if (keys.filter(Boolean).length <= FEW_ACTIONS) return [...faults];

  return faults.map(([step, weight], index) => {
    if (step.type !== "fault" || keys[index] === undefined) return [step, weight];
    if (keys.lastIndexOf(keys[index]) > index) return [step, Math.min(weight, WEIGHT.repeat)];
    const maxWeight = step.data.nodes?.includes(suspect ?? "") ? WEIGHT.log - 1 : WEIGHT.state - 1;
    return [step, isByTest(step.name) ? Math.min(weight, maxWeight) : weight];
  });
}

/** The starts and ends of faults. A fault weighs most if it was active on the instance of a shown operation. */
function faultSteps(
  faults: readonly RecordedFault[],
  calls: readonly CallStep[],
  firstNs: number,
  atNs: number,
): WeightedStep[] {
  const lastNs = Math.max(0, ...calls.map((call) => call.timeNs));
  return faults.flatMap(({ name, data, from, until }): WeightedStep[] => {
    const untilNs = until?.timeNs ?? Infinity;
    const isActive = (call: CallStep): boolean => from.timeNs <= call.timeNs && call.timeNs <= untilNs;
    const affectsInstance = (call: CallStep): boolean =>
      call.instances.some((instance) => data.nodes?.includes(instance));
    const isDirect = calls.some((call) => isActive(call) && affectsInstance(call));
    // Among at most three faults, none counts as distant.
    const isNear = faults.length <= 3 || untilNs + AFTERMATH_NS >= firstNs;

    // Heaviest first: on an operation's instance, started before the last operation, started after it, long over.
    let weight = WEIGHT.distant;
    if (isDirect) weight = WEIGHT.fault;
    else if (isNear) weight = WEIGHT.fault - (from.timeNs <= lastNs ? 10 : 15);
    const start: WeightedStep = [{ type: "fault", ...from, name, data, ...(until && { untilNs }) }, weight];
    if (isByTest(name) || hasEffect(name, "shutdown")) return [start];

    const endsBeforeFailure = until !== undefined && untilNs !== from.timeNs && untilNs <= atNs;
    if (!endsBeforeFailure) return [start];
    const endWeight = Math.min(weight - 1, WEIGHT.faultEnd + Number(isDirect));
    return [start, [{ type: "faultEnd", name, ...until }, endWeight]];
  });
}

/**
 * Weighs the elections. The leader at `firstNs` weighs most, and each successor a little less. If the failure is a
 * wrong state, the order is also counted from the other end: the last leader weighs most.
 */
function leaderSteps(elections: readonly Election[], firstNs: number, isOfState: boolean): WeightedStep[] {
  const current = elections.findLastIndex(({ timeNs }) => timeNs <= firstNs);
  const weightOfEarlier = elections.length <= 3 ? WEIGHT.faultEnd : WEIGHT.distant;
  return elections.map((election, index) => {
    const forOperations = index >= current ? WEIGHT.leader - 4 * (index - current) : weightOfEarlier;
    const forState = isOfState ? WEIGHT.fault - 8 * (elections.length - 1 - index) : 0;
    return [{ type: "leader", ...election, isFirst: index === 0 }, Math.max(forOperations, forState)];
  });
}

/** The elections before the failure, with the positions that instances reported, and resignations since the last. */
function leadershipSteps(
  recorder: ClusterRecorder,
  { leaders }: ReportedCourse,
  firstNs: number,
  { atNs, isOfState = false }: ClusterFailure,
): WeightedStep[] {
  const elections = recorder.elections
    .filter(({ timeNs }) => timeNs <= atNs)
    .map((election) => ({
      ...leaders.find(({ node, timeNs }) => node === election.node && timeNs === election.timeNs),
      ...election,
    }));
  const newest = elections.at(-1);

  // Only resignations after the last election get a step, because an election already shows that the leader changed.
  // If instances report their state, a stale leader's resignation is already a `deposition` step.
  const resignations = recorder.resignations
    .filter(({ timeNs }) => timeNs <= atNs && timeNs > (newest?.timeNs ?? 0))
    .filter(({ node }) => node === newest?.node || leaders.length === 0)
    .map((resignation): WeightedStep => [{ type: "resignation", ...resignation }, WEIGHT.call]);
  return [...resignations, ...leaderSteps(elections, firstNs, isOfState)];
}

/** Weighs the steps of reported state. For a failure that a client saw, logs and snapshots are only context. */
function stateSteps(steps: readonly StateStep[], firstNs: number, { isOfState, name }: ClusterFailure): WeightedStep[] {
  const recent = steps.filter((step) => ("untilNs" in step ? step.untilNs : step.timeNs) + AFTERMATH_NS >= firstNs);
  const firstDivergence = recent.find(({ type }) => type === "divergence");
  return recent.map((step) => {
    if (!isOfState || step.type === "deposition") return [step, WEIGHT.state];
    if (step === firstDivergence) return [step, WEIGHT.leader];
    if (step.type === "campaign" && name !== "settles") return [step, WEIGHT.state];
    const isLast = step === recent.findLast(({ type }) => type === step.type);
    return [step, isLast || "untilNs" in step ? WEIGHT.log : WEIGHT.state];
  });
}

/** Orders a divergence after its node's election, whose event comes just after the leader stored its first entry. */
function afterElection(step: StateStep, elections: readonly Election[]): StateStep {
  const election = elections.find(({ node, timeNs }) => node === step.node && timeNs === step.timeNs);
  return election && step.type === "divergence" ? { ...step, event: Math.max(step.event, election.event) } : step;
}

/** No operation shows when a wrong state began, so its account starts at the last fault that lasted. */
function stateStartNs(faults: readonly RecordedFault[], atNs: number): number {
  const lasting = faults.findLast(({ name, from, until = from }) => !isByTest(name) && until.timeNs > from.timeNs);
  return (lasting ?? faults.at(-1))?.from.timeNs ?? atNs;
}

/** The heaviest steps, and every change of leader from `leadersFromNs` on. */
function chosenSteps(weighed: readonly WeightedStep[], leadersFromNs: number): ClusterStep[] {
  const heaviest = weighed
    .filter(([, weight]) => weight > WEIGHT.distant)
    .sort(([a, weightA], [b, weightB]) => weightB - weightA || b.event - a.event)
    .slice(0, MAX_STEPS);
  const isLaterLeader = ([{ type, timeNs }]: WeightedStep): boolean => type === "leader" && timeNs >= leadersFromNs;
  return weighed.flatMap((entry) => (heaviest.includes(entry) || isLaterLeader(entry) ? entry[0] : []));
}

/** The entry point: chooses the operations, weighs all candidate steps, and keeps the heaviest. */
export function accountOf(
  recorder: ClusterRecorder,
  failure: ClusterFailure,
  nodes: readonly string[],
  facts: CallFacts,
  reported: ReportedCourse = { leaders: [], steps: [] },
): ClusterAccount {
  // Choose the operations: the suspects, and others as context.
  const allCalls = [...recorder.calls.values()];
  const candidates =
    failure.message === undefined ? allCalls : allCalls.filter(({ start }) => start.timeNs <= failure.atNs);
  const suspects = suspectsOf(candidates, failure);
  const atNs = Math.max(failure.atNs, ...[...suspects.keys()].map(({ start }) => start.timeNs));
  const earlier = allCalls.filter(({ start, isFinal }) => start.timeNs <= atNs && !isFinal);
  // With fewer than two suspects, operations next to faults and elections serve as context.
  const landmarks = suspects.size < 2 && !failure.isOfState ? landmarksOf(earlier, recorder).slice(-3) : [];
  const context = earlier.length <= FEW_CALLS ? earlier : landmarks;
  const calls = [...new Set([...suspects.keys(), ...context])].map((call): CallStep => {
    const mention = suspects.get(call);
    return { ...callStep(call, facts, recorder), ...(mention && { mention }), isSuspect: suspects.has(call) };
  });

  // Weigh every candidate step.
  const faults = [...recorder.faults.values()].filter(({ from }) => from.timeNs <= atNs);
  const firstNs = Math.min(failure.isOfState ? stateStartNs(faults, atNs) : atNs, ...calls.map(({ timeNs }) => timeNs));
  const states = reported.steps.map((step) => afterElection(step, recorder.elections));
  // Without suspects, the context is all that the account can show of the operations, so it weighs more.
  const contextWeight = WEIGHT.call + (suspects.size === 0 ? 12 : 0);
  const weighed: WeightedStep[] = [
    ...calls.map((step): WeightedStep => [step, step.isSuspect ? WEIGHT.suspect : contextWeight]),
    ...withoutRepeats(faultSteps(faults, calls, firstNs, atNs), failure.node),
    ...leadershipSteps(recorder, reported, firstNs, { ...failure, atNs }),
    ...stateSteps(states, firstNs, failure),
  ];

  // If instances report their state, there are many more leaders, so only their weights select them.
  const leadersFromNs = reported.leaders.length === 0 ? firstNs : Infinity;
  // `withEvidence` adds the messages and file losses that explain the values read and written.
  const steps = withEvidence(chosenSteps(weighed, leadersFromNs), recorder, atNs);

  const countOmitted = (matches: (step: ClusterStep) => boolean): number =>
    weighed.filter(([step]) => matches(step) && !steps.includes(step)).length;
  const omitted = {
    leaders: countOmitted(({ type }) => type === "leader"),
    states: states.filter((step) => !steps.includes(step)).length,
  };

  const culprit = culpritOf(allCalls, failure);
  const node = failure.node ?? (culprit && facts.get(culprit.operation)?.target);
  return {
    name: failure.name,
    nodes,
    ...(node && { node }),
    steps,
    otherFaults: countOmitted(({ type }) => type === "fault"),
    ...(reported.leaders.length > 0 && { omitted }),
  };
}
