/** A run as plain lists. The recounts see only this and the scenario, and import nothing from `sim/metrics`. */
import { fileURLToPath } from "node:url";
import { protocols } from "../../../protocols/index.ts";
import { loadSource } from "../../../sim/app/load/load-scenario.node.ts";
import { defineProtocol, ms, type AnyProtocol } from "../../../sim/protocol.ts";
import type { RunOptions } from "../../../sim/run/run.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { World } from "../../../sim/world/world.ts";
import { applyChange } from "../../../sim/trace/change.ts";
import type { Annotation, TraceEvent } from "../../../sim/trace/event.ts";
import { scenarioData, type Case } from "./scenarios.ts";

export type Event = Omit<TraceEvent, "data"> & { readonly data: any };

export interface Operation {
  readonly client: string;
  readonly f: string;
  readonly start: Event;
  readonly end: Event;
  readonly outcome: "ok" | "mismatch" | "refused" | "fail" | "timeout" | "pending";
  readonly isCompleted: boolean;
  readonly took: number;
}

export interface NodeState {
  readonly isUp: boolean;
  readonly isPaused: boolean;
  readonly shown: any;
}

export interface Recording {
  readonly given: Case;
  /** Nodes first, and then clients. */
  readonly names: readonly string[];
  readonly nodeCount: number;
  readonly events: readonly Event[];
  /** By event: the nodes just after it. */
  readonly states: readonly (readonly NodeState[])[];
  readonly operations: readonly Operation[];
  /** The same, with the pending ones as they end in a longer run. */
  readonly finished: readonly Operation[];
  readonly lines: readonly string[];
}

/** Null: not measured. Undefined: this recount does not cover such a run. */
export type Figure = number | null | undefined | { readonly atLeast: number; readonly mayBeExact?: boolean };
export type Figures = { readonly [metric: string]: Figure };

/** Version 2 sends a message that version 1 does not know. Writes fail. Each boot votes differently. */
const newer = defineProtocol<object, any>({
  name: "newer",
  boot: () => ({}),
  onStart(_, ctx) {
    for (let view = 0; view < 5; view += 1)
      ctx.send(ctx.peers[0]!, { type: "Vote", view, block: ctx.now % (view + 3) });
  },
  onMessage: { Vote() {} },
  twins: { claims: ({ view, block }) => ({ [view]: block }) },
  onRequest: {
    read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null }),
    write: (_, request, ctx) => ctx.reply(request, { type: "fail", error: "read-only" }),
  },
  versions: {
    2: {
      onStart: (_: object, ctx: any) => ctx.send(ctx.peers[0], { type: "Hello" }),
      onMessage: { Hello() {}, Vote() {} },
    },
  },
});
const known: { readonly [name: string]: AnyProtocol } = { ...protocols, newer };

async function scenarioOf(given: Case) {
  const text = JSON.stringify(scenarioData(given));
  if (given.protocol !== "services")
    return parseScenario(text, { file: "-", protocols: (name) => known[name], protocolNames: [] });
  const source = { text, file: "-", folder: fileURLToPath(new URL(".", import.meta.url)), slug: undefined };
  return (await loadSource(source, { seed: undefined, mutant: undefined, overrides: [] })).scenario;
}

function reportedBy(scenario: Scenario, sinks?: Partial<RunOptions>["sinks"]): Figures {
  const { result } = run(scenario, { sinks, measuresConvergence: true });
  const reported = Object.entries({ ...result.metrics, ...result.atLeast }).map(([key, value]) => {
    const name = key.replace(/Ns$/, "");
    return [name, value === null || result.lowerBounds?.[name] === undefined ? value : { atLeast: value }];
  });
  return Object.fromEntries(reported);
}

const reports = new Map<string, Figures>();

/** What Splitbrain says about a case, without a recording. Each case runs once. */
export async function reportOf(given: Case): Promise<Figures> {
  const key = JSON.stringify(given);
  if (!reports.has(key)) reports.set(key, reportedBy(await scenarioOf(given)));
  return reports.get(key)!;
}

/** Runs a case. `reported` is what Splitbrain says about it. */
export async function record(given: Case): Promise<{ readonly recording: Recording; readonly reported: Figures }> {
  const scenario = await scenarioOf(given);
  const { nodes } = scenario.world;
  const [events, states, lines] = [[] as Event[], [] as NodeState[][], [] as string[]];
  let now: NodeState[] = nodes.map(() => ({ isUp: false, isPaused: false, shown: undefined }));
  const update = (node: number, change: Partial<NodeState>): void => {
    states[events.length - 1] = now = now.map((state, index) => (index === node ? { ...state, ...change } : state));
  };
  const event = (one: TraceEvent): void => {
    events.push({ ...one });
    states.push(now);
    if (one.kind === "boot" || one.kind === "crash") update(one.node, { isUp: one.kind === "boot", isPaused: false });
    if (one.kind === "pause" || one.kind === "resume") update(one.node, { isPaused: one.kind === "pause" });
  };
  const annotation = (one: Annotation): void => {
    if (one.type === "change") update(one.node, { shown: applyChange(now[one.node]?.shown, one.change) });
    if (one.type === "log") lines.push(one.text);
  };
  const reported = reportedBy(scenario, [{ event, annotation }]);
  const names = [...nodes, "c1", "c2", "c3"];
  const operations = operationsIn(events, names, Object.keys(scenario.protocol.refusals ?? {}), ms(given.duration));
  const isCut = given.protocol !== "services" && operations.some(({ outcome }) => outcome === "pending");
  const finished = isCut ? inLongerRun(scenario, names, operations.length) : operations;
  return {
    recording: { given, names, nodeCount: nodes.length, events, states, operations, finished, lines },
    reported,
  };
}

function inLongerRun(scenario: Scenario, names: string[], count: number): Operation[] {
  const events: Event[] = [];
  const emits: Event[] = [];
  const event = (traced: TraceEvent): void => {
    events.push(...ofKind([{ ...traced }], "invoke", "ok", "fail", "info"));
    emits.push(...ofKind([{ ...traced }], "emit"));
  };
  const duration = scenario.world.duration + scenario.world.workload.timeout;
  new World({ ...scenario.world, duration }, scenario.protocol, { sinks: [{ event }] }).runWhile(
    () => events.length < 2 * count,
  );
  return operationsIn([...events, ...emits], names, Object.keys(scenario.protocol.refusals ?? {}), Infinity);
}

function operationsIn(events: Event[], names: string[], refusals: string[], endNs: number): Operation[] {
  const outcomeOf = ({ kind, reason, time }: Event): Operation["outcome"] => {
    if (kind === "ok") return "ok";
    if (kind === "info") return time === endNs ? "pending" : "timeout";
    return reason === "mismatch" ? "mismatch" : refusals.includes(reason) ? "refused" : "fail";
  };
  const ends = ofKind(events, "ok", "fail", "info");
  const timeouts = emitted(events, "sb_refusal.timeout");
  return ofKind(events, "invoke").map((start) => {
    const end = ends.find(({ operation }) => operation === start.operation)!;
    const outcome = outcomeOf(end);
    const hasTimedOut = timeouts.some(({ id, data }) => Object(data).operation === start.operation && id < end.id);
    const isCompleted = outcome === "ok" || (["mismatch", "refused"].includes(outcome) && !hasTimedOut);
    return { client: names[start.node]!, f: start.name, start, end, outcome, isCompleted, took: end.time - start.time };
  });
}

export const ofKind = (events: readonly Event[], ...kinds: Event["kind"][]): Event[] =>
  events.filter(({ kind }) => kinds.includes(kind));
export const emitted = (events: readonly Event[], event: string): Event[] =>
  ofKind(events, "emit").filter(({ name }) => name === event);
export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
export const ratio = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);
export const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);

/** The nearest rank, from 0, of a percentile such as `p999`. */
export const rankOf = (percentile: string, count: number): number =>
  Math.ceil((Number(percentile.slice(1)) * count) / 10 ** (percentile.length - 1)) - 1;

export function statistic(name: string, values: readonly number[]): number | null {
  if (name === "mean") return ratio(sum(values), values.length);
  return ascending(values).at(name === "max" ? -1 : rankOf(name, values.length)) ?? null;
}

export const statistics = (metric: string, names: readonly string[], values: readonly number[]): Figures =>
  Object.fromEntries(names.map((name) => [`${metric}.${name}`, statistic(name, values)]));
