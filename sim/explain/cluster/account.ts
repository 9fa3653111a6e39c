/** A real cluster's failure as about ten steps of plain data: faults, changes of leader, and the operations that matter. */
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

/** As much as an instance has reported. */
export type Position = { readonly [field in "term" | "commit" | "last"]?: number };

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

/** What the instances reported of themselves before the failure. */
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

/** What the test's process knows about a call. */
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
/** A shrunk run has no more actions and bursts, and needs each of them. */
const FEW_ACTIONS = 3;
const MAX_VALUE = 200;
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

type Weighed = readonly [step: ClusterStep, weight: number];

/** A result stores the account, so a long list is kept only as text. */
const brief = (value: unknown): unknown =>
  JSON.stringify(value ?? null).length > MAX_VALUE ? formatValue(value) : value;

function roleOf(node: string, event: number, { elections, resignations }: ClusterRecorder): CallStep["role"] {
  const [last, before] = elections.filter((one) => one.event < event).reverse();
  if (last?.node !== node) return before?.node === node ? "former leader" : undefined;
  return resignations.some((one) => last.event < one.event && one.event < event) ? "former leader" : "leader";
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
    ...(f !== "call" && { input: brief(input), output: brief(end?.output ?? null) }),
    ...(end !== undefined && outcome !== "ok" && { reason: end.reason }),
    ...(role && { role }),
    ...(refusals.length > 0 && f !== "read" && { refusals }),
    ...(iteration !== undefined && { iteration }),
  };
}

const isByTest = (name: string): boolean => name === "action" || name === "load";

/**
 * A hunt's run can have dozens of actions, or slow a link in many steps, which would crowd out everything else. The last
 * of each kind stands for the others. `suspect` is the instance that reported the wrong state.
 */
function withoutRepeats(faults: readonly Weighed[], suspect: string | undefined): Weighed[] {
  const keys = faults.map(([step]) =>
    step.type === "fault" && (isByTest(step.name) || step.name === "slow")
      ? JSON.stringify([step.name, step.data.nodes, step.data["run"]])
      : undefined,
  );
  if (keys.filter(Boolean).length <= FEW_ACTIONS) return [...faults];
  return faults.map(([step, weight], at) => {
    if (step.type !== "fault" || keys[at] === undefined) return [step, weight];
    if (keys.lastIndexOf(keys[at]) > at) return [step, Math.min(weight, WEIGHT.repeat)];
    const most = step.data.nodes?.includes(suspect ?? "") ? WEIGHT.log - 1 : WEIGHT.state - 1;
    return [step, isByTest(step.name) ? Math.min(weight, most) : weight];
  });
}

/** Those that were active while the shown operations ran weigh most, and of those the ones that affected their instances. */
function faultSteps(
  faults: readonly RecordedFault[],
  calls: readonly CallStep[],
  firstNs: number,
  atNs: number,
): Weighed[] {
  const lastNs = Math.max(0, ...calls.map((one) => one.timeNs));
  return faults.flatMap(({ name, data, from, until }): Weighed[] => {
    const untilNs = until?.timeNs ?? Infinity;
    const isActive = (call: CallStep): boolean => from.timeNs <= call.timeNs && call.timeNs <= untilNs;
    const isDirect = calls.some((call) => isActive(call) && call.instances.some((one) => data.nodes?.includes(one)));
    const isNear = faults.length <= 3 || untilNs + AFTERMATH_NS >= firstNs;
    const weight = isDirect ? WEIGHT.fault : isNear ? WEIGHT.fault - (from.timeNs <= lastNs ? 10 : 15) : WEIGHT.distant;
    const start: Weighed = [{ type: "fault", ...from, name, data, ...(until && { untilNs }) }, weight];
    if (isByTest(name)) return [start];
    if (until === undefined || untilNs === from.timeNs || untilNs > atNs || hasEffect(name, "shutdown")) return [start];
    return [start, [{ type: "faultEnd", name, ...until }, Math.min(weight - 1, WEIGHT.faultEnd + Number(isDirect))]];
  });
}

/** The leader at the first operation, and its successors. A wrong state is most often the work of the last leaders. */
function leaderSteps(elections: readonly Election[], firstNs: number, isOfState: boolean): Weighed[] {
  const first = elections.findLastIndex(({ timeNs }) => timeNs <= firstNs);
  return elections.map((election, at) => {
    const early =
      at >= first ? WEIGHT.leader - 4 * (at - first) : elections.length <= 3 ? WEIGHT.faultEnd : WEIGHT.distant;
    const late = isOfState ? WEIGHT.fault - 8 * (elections.length - 1 - at) : 0;
    return [{ type: "leader", ...election, isFirst: at === 0 }, Math.max(early, late)];
  });
}

function leadershipSteps(
  recorder: ClusterRecorder,
  { leaders }: ReportedCourse,
  firstNs: number,
  { atNs, isOfState = false }: ClusterFailure,
): Weighed[] {
  const elections = recorder.elections
    .filter(({ timeNs }) => timeNs <= atNs)
    .map((one) => ({ ...leaders.find(({ node, timeNs }) => node === one.node && timeNs === one.timeNs), ...one }));
  const newest = elections.at(-1);
  // A successor's step says more, but it may be known only after the failure. A stale leader's report has its own step.
  const resignations = recorder.resignations
    .filter(({ timeNs }) => timeNs <= atNs && timeNs > (newest?.timeNs ?? 0))
    .filter(({ node }) => node === newest?.node || leaders.length === 0)
    .map((one): Weighed => [{ type: "resignation", ...one }, WEIGHT.call]);
  return [...resignations, ...leaderSteps(elections, firstNs, isOfState)];
}

/** Logs and snapshots are only context for a failure that a client saw. */
function stateSteps(steps: readonly StateStep[], firstNs: number, { isOfState, name }: ClusterFailure): Weighed[] {
  const near = steps.filter((step) => ("untilNs" in step ? step.untilNs : step.timeNs) + AFTERMATH_NS >= firstNs);
  const firstDivergence = near.find(({ type }) => type === "divergence");
  return near.map((step) => {
    if (!isOfState || step.type === "deposition") return [step, WEIGHT.state];
    if (step === firstDivergence) return [step, WEIGHT.leader];
    if (step.type === "campaign" && name !== "settles") return [step, WEIGHT.state];
    const isLast = step === near.findLast(({ type }) => type === step.type);
    return [step, isLast || "untilNs" in step ? WEIGHT.log : WEIGHT.state];
  });
}

/** An election has its own event, just after the one in which the leader also stored its first entry. */
function afterElection(step: StateStep, elections: readonly Election[]): StateStep {
  const own = elections.find(({ node, timeNs }) => node === step.node && timeNs === step.timeNs);
  return own && step.type === "divergence" ? { ...step, event: Math.max(step.event, own.event) } : step;
}

/** No operation shows when a wrong state began, so its account starts at the last fault that lasted. */
function stateStartNs(faults: readonly RecordedFault[], atNs: number): number {
  const lasting = faults.findLast(({ name, from, until = from }) => !isByTest(name) && until.timeNs > from.timeNs);
  return (lasting ?? faults.at(-1))?.from.timeNs ?? atNs;
}

/** The heaviest, and each change of leader from a time on. */
function chosenSteps(weighed: readonly Weighed[], leadersFromNs: number): ClusterStep[] {
  const heaviest = weighed
    .filter(([, weight]) => weight > WEIGHT.distant)
    .sort(([a, weightA], [b, weightB]) => weightB - weightA || b.event - a.event)
    .slice(0, MAX_STEPS);
  const isLaterLeader = ([{ type, timeNs }]: Weighed): boolean => type === "leader" && timeNs >= leadersFromNs;
  return weighed.flatMap((one) => (heaviest.includes(one) || isLaterLeader(one) ? one[0] : []));
}

export function accountOf(
  recorder: ClusterRecorder,
  failure: ClusterFailure,
  nodes: readonly string[],
  facts: CallFacts,
  reported: ReportedCourse = { leaders: [], steps: [] },
): ClusterAccount {
  const all = [...recorder.calls.values()];
  const suspects = suspectsOf(
    failure.message === undefined ? all : all.filter(({ start }) => start.timeNs <= failure.atNs),
    failure,
  );
  const atNs = Math.max(failure.atNs, ...[...suspects.keys()].map(({ start }) => start.timeNs));
  const earlier = all.filter(({ start, isFinal }) => start.timeNs <= atNs && !isFinal);
  const landmarks = suspects.size < 2 && !failure.isOfState ? landmarksOf(earlier, recorder).slice(-3) : [];
  const context = earlier.length <= FEW_CALLS ? earlier : landmarks;
  const calls = [...new Set([...suspects.keys(), ...context])].map((call): CallStep => {
    const mention = suspects.get(call);
    return { ...callStep(call, facts, recorder), ...(mention && { mention }), isSuspect: suspects.has(call) };
  });
  const faults = [...recorder.faults.values()].filter(({ from }) => from.timeNs <= atNs);
  const firstNs = Math.min(failure.isOfState ? stateStartNs(faults, atNs) : atNs, ...calls.map(({ timeNs }) => timeNs));
  const states = reported.steps.map((step) => afterElection(step, recorder.elections));
  const weighed: Weighed[] = [
    ...calls.map((step): Weighed => [
      step,
      step.isSuspect ? WEIGHT.suspect : WEIGHT.call + (suspects.size === 0 ? 12 : 0),
    ]),
    ...withoutRepeats(faultSteps(faults, calls, firstNs, atNs), failure.node),
    ...leadershipSteps(recorder, reported, firstNs, { ...failure, atNs }),
    ...stateSteps(states, firstNs, failure),
  ];
  // Reported state has many more leaders, and its own weights for them.
  const steps = withEvidence(chosenSteps(weighed, reported.leaders.length === 0 ? firstNs : Infinity), recorder, atNs);
  const missing = (matches: (step: ClusterStep) => boolean): number =>
    weighed.filter(([step]) => matches(step) && !steps.includes(step)).length;
  const omitted = {
    leaders: missing(({ type }) => type === "leader"),
    states: states.filter((step) => !steps.includes(step)).length,
  };
  const culprit = culpritOf(all, failure);
  const node = failure.node ?? (culprit && facts.get(culprit.operation)?.target);
  return {
    name: failure.name,
    nodes,
    ...(node && { node }),
    steps,
    otherFaults: missing(({ type }) => type === "fault"),
    ...(reported.leaders.length > 0 && { omitted }),
  };
}
