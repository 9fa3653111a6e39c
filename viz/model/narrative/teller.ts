/** Folds a run into its story: roles and terms, faults, troubles. */
import { isRecord } from "../../../sim/data/is-record.ts";
import { FaultSpans } from "../../../sim/record/faults.ts";
import { mentionsIn, withoutTimes } from "../../../sim/explain/free-text.ts";
import { roleName, termName } from "../../../sim/explain/names.ts";
import { briefText } from "../../../sim/explain/refutation.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import type { Change, TraceEvent, TraceHeader, Violation } from "../../../sim/trace/event.ts";
import { isTurn, type SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import { Divergence } from "./divergence.ts";
import { cutsOf, groupsOf, numbersOf, type FaultData } from "./faults.ts";
import { NEVER } from "../indexing/intervals.ts";
import type { PairColumns } from "../indexing/pairs.ts";
import { mergeParts, PartTurns } from "./partTurns.ts";
import type { Ending, FaultSpan, NodeStatus, Span, Story, Trouble } from "./story.ts";
import { isLeading } from "../layout/roles.ts";

/** A node as it is now, and since when. */
interface Now {
  from: number;
  status: NodeStatus;
  role: string;
  term: number;
  away?: "left";
  version?: number;
}

export class StoryTeller {
  readonly parts = new PartTurns();
  readonly #header: TraceHeader;
  readonly #now: Now[];
  readonly #spans: Span[][];
  readonly #faults: FaultSpan[] = [];
  readonly #record = new FaultSpans();
  readonly #violations: Violation[] = [];
  readonly #stops: number[] = [];
  /** The nodes that the cluster began with: no fault started them. */
  readonly #founders = new Set<number>();
  /** By node that has been upgraded: the version with which it starts. */
  readonly #installed = new Map<number, number>();
  readonly #fields = new Map<string, "scalar" | "record" | "log">();
  readonly #divergence = new Divergence();
  #turning: Change | undefined;

  constructor(header: TraceHeader) {
    this.#header = header;
    this.#now = header.nodes.map(() => ({ from: 0, status: "down", role: "", term: -1 }));
    this.#spans = header.nodes.map(() => []);
  }

  /** To be called for all events of the kinds that an outline has in full. */
  event(event: TraceEvent, row: number): void {
    if (event.kind === "boot") this.#start(event, row);
    else if (event.kind === "crash") this.#stop(event, row);
    else if (event.kind === "pause") this.#become(event.node, row, { status: "paused" });
    else if (event.kind === "resume") this.#become(event.node, row, { status: "up" });
    else if (event.kind === "fault") this.#beginFault(event, row);
    for (const { index } of this.#record.event(event)) this.#faults[index] = { ...this.#faults[index]!, end: row };
  }

  /** One field of a change. A role and a term that change together are one turn, so they wait for the last field. */
  field(event: number, node: number, field: string, change: SkimmedChange, isLast: boolean): void {
    const shape = this.#fields.get(field);
    const isPlain = shape !== undefined && change.type === "set" && typeof change.value !== "object";
    if (!isPlain && shape !== change.type) this.#fields.set(field, shapeOf(change, shape));
    if (change.type === "log") this.#divergence.change(event, node, field, change);
    else if (isTurn(field)) this.#turning = { ...this.#turning, [field]: change };
    if (!isLast || this.#turning === undefined) return;
    this.#turn(event, node, this.#turning);
    this.#turning = undefined;
  }

  #turn(event: number, node: number, change: Change): void {
    const role = change["role"];
    const term = change["term"] ?? change["currentTerm"];
    const become: Partial<Now> = {};
    if (role?.type === "set") become.role = typeof role.value === "string" ? role.value : "";
    if (term?.type === "set") become.term = typeof term.value === "number" ? term.value : -1;
    if (role !== undefined || term !== undefined) this.#become(node, event, become);
  }

  violation(violation: Violation): void {
    this.#violations.push(violation);
  }

  story(ending: Ending, time: Float64Array, flights: PairColumns, messageTypes: Story["messageTypes"]): Story {
    const result = isRunResult(ending.result) ? ending.result : undefined;
    this.#now.forEach((_, node) => this.#close(node, time.length));
    const ofParts = this.parts.spans(this.#spans, time.length);
    return {
      header: this.#header,
      digest: ending.digest,
      complete: ending.complete,
      cutShort: ending.cutShort,
      result,
      spans: this.#spans.map((spans, node) => (this.#founders.has(node) ? spans : ofNewcomer(spans))),
      faults: this.#faults,
      troubles: troublesOf(this.#violations, result, time.length),
      elections: electionsOf(this.#spans),
      partLeaders: ofParts.flat().filter(leads).sort((a, b) => a.from - b.from),
      partElections: electionsOf(ofParts),
      partSpans: this.#spans.map((_, node) => mergeParts(ofParts.filter((spans) => spans[0]?.node === node && spans.some(({ role }) => role !== "")))),
      divergence: this.#divergence.event,
      stops: this.#stops,
      messageTypes,
      fields: [...this.#fields].map(([name, shape]) => ({ name, shape })),
      typicalFlightNs: typicalFlight(time, flights),
    };
  }

  #start(event: TraceEvent, row: number): void {
    if (event.incarnation === 1 && event.fault < 0) this.#founders.add(event.node);
    if (event.time > 0) this.#stops.push(row);
    const version = this.#installed.get(event.node);
    this.#become(event.node, row, { status: "up", ...(version !== undefined && { version }) });
  }

  #stop(event: TraceEvent, row: number): void {
    this.#stops.push(row);
    this.#become(event.node, row, { status: "down" });
  }

  #become(node: number, row: number, become: Partial<Now>): void {
    const now = this.#now[node];
    if (now === undefined) return;
    const next = { ...now, ...become };
    if (next.status === now.status && next.role === now.role && next.term === now.term && next.away === now.away) return;
    this.#close(node, row);
    this.#now[node] = { ...next, from: row };
  }

  #close(node: number, until: number): void {
    const now = this.#now[node] as Now;
    const word = termName(this.#header);
    const role = roleName(now.role, this.#header);
    const words = { ...(word !== "term" && { termName: word }), ...(role !== now.role && { roleName: role }) };
    if (until > now.from) this.#spans[node]?.push({ node, ...now, until, ...words });
  }

  #beginFault(event: TraceEvent, row: number): void {
    const data = (event.data ?? {}) as FaultData;
    const endpoints = [...this.#header.nodes, ...this.#header.clients];
    const groups = groupsOf(event.name, data, endpoints, this.#header.nodes.length);
    const nodes = numbersOf(data.nodes, endpoints);
    if (event.name === "upgrade") for (const node of nodes) this.#installed.set(node, (event.data as { readonly to: number }).to);
    // A node that is down when it leaves has no event of its own for that.
    if (event.name === "leave") for (const node of nodes) this.#become(node, row, { away: "left" });
    this.#faults.push({
      fault: event.fault,
      kind: event.name,
      name: data.name ?? event.name,
      begin: row,
      end: NEVER,
      did: data.did !== false,
      data: Object(event.data),
      nodes,
      groups,
      cuts: data.did === false ? [] : cutsOf(event.name, groups, this.#header.nodes.length),
    });
  }
}

/** Its first span is the time before its first boot. */
function ofNewcomer(spans: readonly Span[]): Span[] {
  return spans.map((span, at) => (at === 0 ? { ...span, away: "not joined" } : span));
}

function shapeOf(change: SkimmedChange, before: "scalar" | "record" | "log" | undefined): "scalar" | "record" | "log" {
  if (change.type === "log" || before === "log") return "log";
  if (change.type === "record" || before === "record") return "record";
  if (change.type === "array") return "scalar";
  const value = change.value;
  return isRecord(value) ? "record" : "scalar";
}

const leads = (span: Span | undefined): boolean => isLeading(span?.role ?? "") && span?.status !== "down";

/** Where a node leads that did not lead just before. What it showed when it went down says nothing. */
function electionsOf(spans: readonly (readonly Span[])[]): number[] {
  const won = spans.flatMap((of) => of.filter((span, at) => leads(span) && (!leads(of[at - 1]) || of[at - 1]?.term !== span.term)));
  return won.map((span) => span.from).sort((a, b) => a - b);
}

/** Broken invariants, and what refutes an expectation where an event is known for it; in order of events. */
function troublesOf(violations: readonly Violation[], result: RunResult | undefined, events: number): Trouble[] {
  const expectations = result?.expectations ?? [];
  // `invariants: false` passes when one breaks.
  const asked = expectations.some((expectation) => expectation.name === "invariants" && expectation.verdict === "pass");
  const broken = violations.map(({ event, invariant: title, message, nodes }): Trouble => {
    const [caption, mentions] = [withoutTimes(message), mentionsIn(message)];
    return { type: "violation", event, title, message, caption, mentions, nodes, expected: asked };
  });
  const refuted = expectations
    .filter((expectation) => expectation.event !== undefined && expectation.event >= 0)
    // Where an invariant's violation is marked already, the expectation that asks for it adds no second mark.
    .filter((expectation) => !broken.some((trouble) => trouble.event === expectation.event))
    .map(({ event = -1, name: title, detail, finding: message = detail, brief, key, verdict }): Trouble => {
      const [caption, mentions] = [brief ? briefText(brief) : message, { names: key ? [key] : [], values: [] }];
      return { type: "expectation", event, title, message, caption, mentions, nodes: [], expected: verdict === "pass" };
    });
  return [...broken, ...refuted].filter((trouble) => trouble.event < events).sort((a, b) => a.event - b.event);
}

/** The median time under way, of a sample of messages that arrived. */
function typicalFlight(time: Float64Array, { start, end, mark }: PairColumns): number {
  const step = Math.max(1, Math.floor(start.length / 2000));
  const took: number[] = [];
  for (let flight = 0; flight < start.length; flight += step) {
    if (end[flight] === NEVER || mark[flight] !== 0) continue;
    took.push((time[end[flight] as number] as number) - (time[start[flight] as number] as number));
  }
  took.sort((a, b) => a - b);
  return took[took.length >> 1] ?? 1_000_000;
}

function isRunResult(result: unknown): result is RunResult {
  return typeof result === "object" && result !== null && Array.isArray((result as RunResult).expectations);
}
