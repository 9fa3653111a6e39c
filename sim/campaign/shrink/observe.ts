/** Observes one run for the passes: when it failed, which operations it had, and which nodes its faults targeted. */
import type { AlertGrades } from "../../metrics/alerts/grade.ts";
import { promisesIn } from "../../scenario/contract/guarantees.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Run, RunOptions } from "../../run/run.ts";
import { advanceToEnd } from "../../run/rerun.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { ELECTED } from "../../trace/service-names.ts";
import { outsiders } from "../../world/endpoints.ts";
import { stays } from "../../world/faults/index.ts";
import { isProgram, ownOperationsOf } from "../../runtime/program.ts";
import { TXN } from "../../world/clients/steps.ts";
import type { Failure } from "../jobs/job.ts";
import type { Registry } from "../../scenario/load.ts";
import { subjectOf } from "../subject.ts";
import { scenarioFrom } from "./candidate.ts";
import { faultsOf, type ScenarioData } from "./data.ts";
import { Recording } from "./record.ts";
import { isSameFailure } from "./search.ts";
import { outlineOf, type StoryOutline } from "./story.ts";
import { judgeRun } from "../jobs/verdict.ts";
import { driveNow, type Driving } from "../../run/drive.ts";
import { probe } from "../../run/probe.ts";
import { OBSERVERS } from "../../observe/index.ts";

export interface Observation {
  /** When the run failed, or its end if the failure has no time. */
  readonly failedNs: number;
  readonly message: string;
  readonly nodes: readonly string[];
  readonly operations: readonly ObservedOperation[];
  /** The occurrences of each fault, in the scenario's order. */
  readonly faults: readonly (readonly ObservedFault[])[];
  /** Messages that were lost, and those that took far longer than most. */
  readonly disturbed: number;
  /** Faults that were not over when the run was, and nodes that left. */
  readonly forGood: readonly { readonly fault: string; readonly nodes: readonly string[] }[];
  /** Whether the protocol guarantees the failed check with these options, or an option of that name turns it on. */
  readonly isPromised: boolean;
  readonly events?: number;
  /** When the first operation that succeeded was invoked. */
  readonly firstServedNs?: number | undefined;
  readonly elections?: readonly { readonly atNs: number; readonly node: string }[];
  readonly alerts?: AlertGrades | undefined;
  /** So many of the last operations only waited for a recovery. */
  readonly recoveryCalls?: number | undefined;
  /** Of an architecture's failure. */
  readonly story?: StoryOutline | undefined;
}

export interface ObservedOperation {
  /** The `operation` of its events. */
  readonly id?: number;
  readonly isOk?: boolean;
  readonly atNs: number;
  readonly client: string;
  readonly f: string;
  readonly key: string;
  readonly level?: string | undefined;
  /** Of a transaction: what each step did, and to which key, as a script says it. */
  readonly steps: readonly string[] | undefined;
  /** The node that got the first request. */
  readonly to: string;
}

export interface ObservedFault {
  /** The `fault` of its events. */
  readonly id: number;
  readonly fromNs: number;
  /** Undefined if it lasted to the end. */
  untilNs: number | undefined;
  readonly nodes: readonly string[];
  readonly groups: readonly (readonly string[])[] | undefined;
  /** Of a command: what it was given. */
  readonly command: unknown;
}

/** The consistency level in a request, or in the message that a preset's client sends for one. */
function levelIn(data: unknown): string | undefined {
  const { level, request } = Object(data);
  const found: unknown = level ?? request?.level;
  return typeof found === "string" ? found : undefined;
}

/** A message is late if it takes so many times as long as the median. */
const LATE = 4;

/** The `data` of a `fault` event. `observedRun` names each fault by its position. */
interface FaultData {
  readonly name: string;
  readonly nodes: string[];
  readonly groups?: string[][];
  readonly command?: unknown;
}

class Observer implements TraceSink {
  readonly takesAnnotations = false;
  readonly operations = new Map<number, ObservedOperation>();
  readonly faults: ObservedFault[][];
  readonly elections: { atNs: number; node: string }[] = [];
  readonly succeeded = new Set<number>();
  readonly #names: readonly string[];
  /** The endpoints from this index on are not clients of the workload. */
  readonly #clientsEnd: number;
  readonly #faultsById = new Map<number, ObservedFault>();
  readonly #sentNs = new Map<number, number>();
  readonly #latenciesNs: number[] = [];
  #lost = 0;

  /** `names` has the nodes, and then the clients. */
  constructor(names: readonly string[], clientsEnd: number, faultCount: number) {
    this.#names = names;
    this.#clientsEnd = clientsEnd;
    this.faults = Array.from({ length: faultCount }, () => []);
  }

  get disturbed(): number {
    const medianNs = this.#latenciesNs.toSorted((a, b) => a - b)[this.#latenciesNs.length >> 1] ?? 0;
    return this.#lost + this.#latenciesNs.filter((latencyNs) => latencyNs > LATE * medianNs).length;
  }

  event(event: TraceEvent): void {
    const { kind, time } = event;
    if (kind === "send") this.#onSend(event);
    else if (kind === "deliver") this.#latenciesNs.push(time - (this.#sentNs.get(event.message) ?? time));
    else if (kind === "drop") this.#lost += 1;
    else if (kind === "invoke") this.#onInvoke(event);
    else if (kind === "ok") this.succeeded.add(event.operation);
    else if (kind === "fault") this.#onFault(event);
    else if (kind === "faultEnd") this.#onFaultEnd(event);
    else if (kind === "emit") this.#onEmit(event);
  }

  #onEmit({ name, time, node }: TraceEvent): void {
    if (name === ELECTED) this.elections.push({ atNs: time, node: this.#nameOf(node) });
  }

  #nameOf(endpoint: number): string {
    return this.#names[endpoint] as string;
  }

  #onInvoke(event: TraceEvent): void {
    const { time, node, operation, name, key } = event;
    if (node >= this.#clientsEnd) return;
    this.operations.set(operation, {
      atNs: time,
      client: this.#nameOf(node),
      f: name,
      key,
      steps: stepsIn(event),
      to: "",
    });
  }

  #onSend(event: TraceEvent): void {
    this.#sentNs.set(event.message, event.time);
    if (event.attempt !== 1 || event.operation < 0) return;

    const operation = this.operations.get(event.operation);
    const isFirstRequest = operation?.to === "" && operation.client === this.#nameOf(event.node);
    if (!isFirstRequest) return;
    this.operations.set(event.operation, { ...operation, to: this.#nameOf(event.peer), level: levelIn(event.data) });
  }

  #onFault({ fault: id, time, data }: TraceEvent): void {
    const { name: position, nodes, groups, command } = data as FaultData;
    const fault: ObservedFault = { id, fromNs: time, untilNs: undefined, nodes, groups, command };
    this.faults[Number(position)]?.push(fault);
    this.#faultsById.set(id, fault);
  }

  #onFaultEnd({ fault: id, time }: TraceEvent): void {
    const fault = this.#faultsById.get(id);
    if (fault !== undefined) fault.untilNs = time;
  }
}

function stepsIn({ name, data }: TraceEvent): readonly string[] | undefined {
  if (name !== TXN || !Array.isArray(data)) return undefined;
  return (data as readonly (readonly [f: string, key: string, value: unknown])[]).map(([f, key]) => `${f} ${key}`);
}

/** Adds a subject's own fields to an observation. */
interface SubjectObserver {
  readonly sinks: readonly TraceSink[];
  finish(run: Run, result: RunResult, failed: string): object;
}

export interface ObservedRun {
  readonly run: Run;
  readonly observer: Observer;
  readonly subject: SubjectObserver | undefined;
}

export function observedRun(
  data: ScenarioData,
  protocols: Registry,
  options: RunOptions,
  driving: Driving,
): ObservedRun {
  const scenario = withNumberedFaults(scenarioFrom(data, protocols));
  const { nodes, workload } = scenario.world;
  const names = [...nodes, ...outsiders(scenario.world)];
  const observer = new Observer(names, nodes.length + workload.clients, faultsOf(data).length);
  const subject = subjectOf(scenario.protocol)?.shrinking.observer?.(scenario);

  const sinks = [observer, ...(subject?.sinks ?? [])];
  const { run } = driveNow(scenario, OBSERVERS, { ...options, sinks, purpose: "search", keepsAccount: true }, driving);
  return { run, observer, subject };
}

/** Names each fault by its position, so that its events can be traced back to it. That does not change the run. */
function withNumberedFaults(scenario: Scenario): Scenario {
  const { world } = scenario;
  const isHealedByName = (name: string | undefined): boolean =>
    name !== undefined && world.faults.some(({ kind, text }) => kind === "heal" && text.includes(JSON.stringify(name)));

  const faults = world.faults.map((fault, position) =>
    isHealedByName(fault.name) ? fault : { ...fault, name: String(position) },
  );
  return { ...scenario, world: { ...world, faults } };
}

/** Undefined if the run did not fail as `target` did. */
export function observationOf(observed: ObservedRun, result: RunResult, target: Failure): Observation | undefined {
  const { run, observer, subject } = observed;
  const { protocol, world } = run.scenario;
  const failure = judgeRun(result, protocol).failures.find((found) => isSameFailure(found, target));
  if (failure === undefined) return undefined;

  const violation = result.violations.find(({ invariant }) => invariant === failure.name);
  const expectation = result.expectations.find(({ name }) => name === failure.name);

  const invoked = [...observer.operations].filter(([, { f }]) => !ownOperationsOf(protocol)?.includes(f));
  const ids = invoked.map(([id]) => id);
  const { changeStory } = result;

  return {
    failedNs: violation?.atNs ?? expectation?.atNs ?? result.virtualTimeNs,
    message: failure.message,
    nodes: world.nodes,
    operations: isProgram(protocol.client) ? callsOf(invoked, observed) : invoked.map(([, operation]) => operation),
    firstServedNs: invoked.find(([id]) => observer.succeeded.has(id))?.[1].atNs,
    faults: observer.faults,
    disturbed: observer.disturbed,
    forGood: result.faults.filter(isPermanent),
    isPromised: world.options[target.name] === true || Object.hasOwn(promisesIn({ protocol, world }), target.name),
    events: result.events,
    elections: observer.elections,
    alerts: result.alerts,
    recoveryCalls: result.recoveryCalls,
    ...(changeStory?.check === failure.name && { story: outlineOf(changeStory, ids) }),
    ...subject?.finish(run, result, failure.name),
  };
}

function isPermanent({ did, fault, nodes, untilNs }: RunResult["faults"][number]): boolean {
  const hadEffect = did || nodes.length > 0;
  return hadEffect && (fault === "leave" || (untilNs === null && stays(fault)));
}

/** A program decides by itself where its messages go, so its call's target stands for the node. */
function callsOf(invoked: readonly [number, ObservedOperation][], { run, observer }: ObservedRun): ObservedOperation[] {
  const { notes } = run.world.supervisor;
  const targets = new Map(notes.flatMap((note) => (note.type === "call" ? [[note.operation, note.target]] : [])));
  return invoked.map(([id, call]) => ({ ...call, id, isOk: observer.succeeded.has(id), to: targets.get(id) ?? "" }));
}

/** A run that has not ended by then is recorded only so far. */
const MAX_RECORDED_STEPS = 5_000_000;

/** Runs a candidate to record its samples, and checks nothing. */
export function record(data: ScenarioData, protocols: Registry): Recording {
  const recording = new Recording();
  const scenario = { ...scenarioFrom(data, protocols), expect: [], promised: undefined, invariants: "off" } as const;
  const options: RunOptions = { purpose: "search", onSample: recording.listener };
  probe(scenario, OBSERVERS, options, (run) => advanceToEnd(run, MAX_RECORDED_STEPS));
  return recording;
}
