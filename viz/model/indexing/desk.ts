/** Answers the page's questions about a run that the worker holds. */
import { describeEvent, describeResult, type Words } from "../../../sim/explain/event.ts";
import type { Names } from "../../../sim/explain/names.ts";
import { FilePaths, journalEntryOf } from "../../../sim/explain/services/files.ts";
import { isSegment } from "../../../sim/wire/segments.ts";
import type { Trace } from "../../../sim/trace/decode.ts";
import { eventSchema, TraceEvent } from "../../../sim/trace/event.ts";
import { EventLookup } from "../../../sim/trace/lookup.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { replicasBy } from "../../drawing/copies.ts";
import { drawingOf, drawnIn } from "../../drawing/drawing.ts";
import { isRecord, sizeOf, type Known } from "../../drawing/fields.ts";
import { GRAPH_TAB, graphOf } from "../../drawing/graph.ts";
import { CLIENTS_TAB, overviewOf, PARTITIONS_TAB } from "../../drawing/partitions.ts";
import { JOURNAL_TAIL, workflowsIn, WORKFLOWS_TAB } from "../../drawing/workflows.ts";
import { partingOf } from "../narrative/divergence.ts";
import { rowsNamed } from "../narrative/evidence.ts";
import type { FieldAt } from "./fields.ts";
import { NEVER } from "./intervals.ts";
import type { Indexer } from "./indexer.ts";
import { LogAt } from "./logTrack.ts";
import { rowsOf, type Rows } from "../rows.ts";
import type { LogLine, Details, FieldDifference, FieldShown, Mention, OpenField, Shown, Want } from "../wire.ts";

/** So many effects are named; the rest is counted. */
const EFFECTS_NAMED = 12;
/** So many entries at the end of a log are shown with a node. */
const TAIL = 50;

/** Blocks of the trace that stay at hand: an event, its cause and its effects may lie far apart. */
const BLOCKS_KEPT = 16;

export class Desk {
  readonly #trace: Trace;
  readonly #events: EventLookup;
  readonly #index: Indexer;
  readonly #names: Names;
  readonly #words: Words;
  readonly #protocol: AnyProtocol | undefined;
  readonly #paths = new FilePaths();
  /** How many blocks `#paths` has seen. */
  #pathBlocks = 0;

  constructor(trace: Trace, index: Indexer, words: Words, protocol?: AnyProtocol) {
    this.#protocol = protocol;
    this.#trace = trace;
    this.#events = new EventLookup(trace, BLOCKS_KEPT);
    this.#index = index;
    this.#names = trace.header;
    this.#words = words;
  }

  /** An event in full. */
  eventAt(event: number): TraceEvent {
    return this.#events.at(event) ?? new TraceEvent();
  }

  rows(page: number): Rows {
    return rowsOf(page, this.#trace);
  }

  sentence(event: number): string {
    const full = this.eventAt(event);
    const [invocation] = (full.kind === "ok" && this.#index.operations.of(full.operation)) || [];
    const result = invocation === undefined ? undefined : describeResult(this.eventAt(invocation), full, this.#names);
    if (result !== undefined) return result;
    const sent = full.kind === "deliver" ? this.#sendOf(full) : undefined;
    // "SQLQuery arrives" would not say which one.
    if (sent !== undefined && isSegment(sent.data) && (sent.data.text ?? sent.data.base64) !== undefined)
      return describeEvent(sent, this.#names, this.#words).replace(" ", " arrives: ");
    return describeEvent(journalEntryOf(full) === undefined ? full : this.#withPath(full), this.#names, this.#words);
  }

  /** Only of the types that carry a service's data, because the send may be in another block. */
  #sendOf({ name, message }: TraceEvent): TraceEvent | undefined {
    const flight = /^(HTTP|SQLQuery|RedisCommand|TCP)/.test(name) ? this.#index.flights.of(message) : undefined;
    return flight && this.eventAt(this.#original(flight[0]));
  }

  #withPath(event: TraceEvent): TraceEvent {
    const blocks = this.#trace.blockOf(event.id) + 1;
    if (blocks > this.#pathBlocks) this.#trace.forEach(this.#paths, this.#pathBlocks, blocks);
    this.#pathBlocks = Math.max(this.#pathBlocks, blocks);
    return this.#paths.withPath(event);
  }

  shown(want: Want): Shown {
    const before = this.#beforeRollback(want);
    if (before === undefined) return this.#shownAt(want);
    return { ...this.#shownAt({ ...want, event: before }), event: want.event, isBefore: true };
  }

  /** If the handler behind a step or a violation made diverged logs agree: the last event at which they differed. */
  #beforeRollback({ event, evidence, field, node }: Want): number | undefined {
    if (evidence === undefined || field === undefined || node !== undefined) return undefined;
    const diverges = (at: number): boolean => {
      const values = this.#names.nodes.map((_, one) => this.#index.fields.valueAt(at, one, field));
      return partingOf(values.filter((value) => value instanceof LogAt)) !== undefined;
    };
    const { kind, cause } = this.eventAt(event);
    const before = (kind === "emit" ? cause : event) - 1;
    return before >= 0 && !diverges(event) && diverges(before) ? before : undefined;
  }

  #shownAt(want: Want): Shown {
    const { fields } = this.#index;
    const nodes = this.#names.nodes.map((_, node) => fields.nodeAt(want.event, node));
    const event = want.node === undefined ? undefined : nodes[want.node];
    return {
      event: want.event,
      nodes: nodes.map((of) => of.map(summarised)),
      open: want.field === undefined ? undefined : this.#openField(want, want.field, nodes),
      node: event?.map(inFull),
      drawing: this.#drawing(want, nodes),
      ...this.#overview(want, nodes),
    };
  }

  #overview(
    { field, event, node }: Want,
    nodes: readonly (readonly FieldAt[])[],
  ): Pick<Shown, "partitions" | "clients" | "workflows" | "graph"> {
    const { header } = this.#trace;
    const graph = field === GRAPH_TAB ? drawnIn(header)?.graph : undefined;
    if (graph !== undefined) {
      const all = nodes.map((of, at) => [header.nodes[at]!, of.find((one) => one.field === graph.field)?.value] as const);
      const selected = all[node ?? -1];
      return { graph: graphOf(graph, selected === undefined ? all : [selected]) };
    }
    if (field === CLIENTS_TAB)
      return {
        clients: header.clients.map((_, at) => this.#index.fields.nodeAt(event, nodes.length + at).map(inFull)),
      };
    if (field === WORKFLOWS_TAB) {
      const journal = nodes.flat().find((one) => one.field === drawnIn(header)?.workflows?.field)?.value;
      return {
        workflows: workflowsIn(
          journal instanceof LogAt ? journal.slice(Math.max(0, journal.length - JOURNAL_TAIL)) : [],
        ),
      };
    }
    const drawn = field === PARTITIONS_TAB ? drawnIn(header)?.partitions : undefined;
    if (drawn === undefined) return {};
    return {
      partitions: overviewOf(
        drawn,
        header.nodes,
        nodes.map((of) => new Map(of.map((one) => [one.field, one.value]))),
      ),
    };
  }

  #drawing({ key }: Want, nodes: readonly (readonly FieldAt[])[]): Shown["drawing"] {
    const drawn = drawnIn(this.#trace.header);
    if (drawn === undefined) return undefined;
    const fields = nodes.map((of) => new Map(of.map(({ field, value }) => [field, value])));
    const sinceOf = (node: number, name: string): number =>
      nodes[node]?.find(({ field }) => field === name)?.since ?? 0;
    const starts = nodes.map((of) => of.reduce((least, { since }) => Math.min(least, since), Infinity));
    return drawingOf(drawn, this.#names.nodes, fields, key, this.#trace.header.roles !== undefined, {
      aheadNs: (node, name) => {
        const { time, nodeTime } = this.eventAt(sinceOf(node, name));
        return nodeTime - time;
      },
      replicasOf: this.#replicasIn(nodes),
      hasChanged: (node, name) => sinceOf(node, name) > (starts[node] as number),
    });
  }

  #replicasIn(nodes: readonly (readonly FieldAt[])[]): Known["replicasOf"] {
    const drawn = drawnIn(this.#trace.header)?.replicas;
    if (drawn === undefined || this.#protocol?.holds === undefined) return undefined;
    const fields = nodes.map((of) => new Map(of.map(({ field, value }) => [field, value])));
    return replicasBy(this.#protocol.holds, drawn, this.#names.nodes, fields);
  }

  details(row: number): Details | undefined {
    if (row < 0 || row >= this.#index.count) return undefined;
    const event = this.eventAt(row);
    const effects = this.#index.causes.effectsOf(row, EFFECTS_NAMED);
    const flight = this.#index.flights.of(event.message);
    const operation = this.#index.operations.of(event.operation);
    return {
      event,
      sentence: this.sentence(row),
      means: (event.kind === "emit" ? this.#index.meaningOf(event.name) : undefined) ?? eventSchema[event.kind].means,
      cause: event.cause < 0 ? undefined : this.#mention(event.cause),
      effects: effects.first.map((effect) => this.#mention(effect)),
      effectCount: effects.count,
      changes: this.#changes(row),
      lines: this.#lines(row),
      operation:
        operation === undefined
          ? undefined
          : {
              begin: this.#mention(operation[0]),
              end: operation[1] === NEVER ? undefined : this.#mention(operation[1]),
            },
      counterpart: this.#counterpart(row, flight),
      contents: event.data ?? (flight === undefined ? null : this.eventAt(this.#original(flight[0])).data),
    };
  }

  #mention(event: number): Mention {
    const { kind, time } = this.eventAt(event);
    return { event, kind, timeNs: time, sentence: this.sentence(event) };
  }

  /** What nodes said for people after an event; read from its block, as nobody else asks for it. */
  #lines(row: number): LogLine[] {
    const lines: LogLine[] = [];
    const block = this.#trace.blockOf(row);
    this.#trace.annotations(block, (one) => void (one.type === "log" && one.event === row && lines.push(one)));
    return lines;
  }

  #counterpart(row: number, flight: readonly [number, number] | undefined): Mention | undefined {
    if (flight === undefined) return undefined;
    const [start, end] = flight;
    if (row !== start) return this.#mention(start);
    return end === NEVER ? undefined : this.#mention(end);
  }

  /** Of a duplicate's event, the send of the message that it copies. */
  #original(start: number): number {
    const event = this.eventAt(start);
    return event.kind === "duplicate" ? (this.#index.flights.of(event.of)?.[0] ?? start) : start;
  }

  #openField(want: Want, field: string, nodes: readonly (readonly FieldAt[])[]): Shown["open"] {
    // Replicas may keep their copies in different fields, as a database and its consumer do. The first one shows them all.
    const copies = [drawnIn(this.#trace.header)?.replicas?.field ?? []].flat();
    const values = this.#names.nodes.map((_, node) => {
      const own = (copies[0] === field ? copies : [field]).map((name) =>
        this.#index.fields.valueAt(want.event, node, name),
      );
      return own.length === 1 ? own[0] : (own.find((value) => sizeOf(value) > 0) ?? own[0]);
    });
    const logs = values.filter((value) => value instanceof LogAt);
    const parting = partingOf(logs);
    // A log with at most one entry after its snapshot has just installed it, and may end far before the others.
    const snapshot = logs.find(({ base, length }) => base > 0 && length - base <= 1)?.base;
    const named = want.evidence === undefined ? [] : rowsNamed(want.evidence, logs);
    const last = named.at(-1);
    const firstInView = named.find((row) => last! - row < want.rows - BEFORE_PARTING - 1);
    const top = firstRow(
      want,
      Math.max(0, ...logs.map(({ length }) => length)),
      firstInView ?? parting ?? (snapshot && snapshot - BEFORE_PARTING),
    );
    const replicasOf = copies.includes(field) ? this.#replicasIn(nodes) : undefined;
    const keys = new Set(replicasOf && values.filter(isRecord).flatMap((record) => Object.keys(record)));
    const replicas = replicasOf && new Map([...keys].map((key) => [key, replicasOf(key)]));
    return { field, top, parting, named, ...(replicas && { replicas }), of: values.map((value) => opened(value, top, want.rows)) };
  }

  #changes(row: number): FieldDifference[] {
    const { fields } = this.#index;
    return [...this.#names.nodes, ...this.#names.clients].flatMap((_, node) =>
      fields
        .changedAt(row, node)
        .map((field) =>
          difference(node, field, fields.valueAt(row - 1, node, field), fields.valueAt(row, node, field)),
        ),
    );
  }
}

/** Rows above the one at which logs part, so that it is seen that they were the same. */
const BEFORE_PARTING = 2;

function firstRow({ top, rows }: Want, longest: number, parting: number | undefined): number {
  const tail = Math.max(0, longest - rows);
  if (top === "parting" && parting !== undefined) return Math.min(tail, Math.max(0, parting - BEFORE_PARTING));
  return typeof top === "number" ? Math.max(0, top) : tail;
}

function difference(node: number, field: string, before: unknown, after: unknown): FieldDifference {
  if (!(after instanceof LogAt)) return { node, field, before: plain(before), after: plain(after), log: undefined };
  const old = before instanceof LogAt ? before : undefined;
  const kept = after.keptOf(old);
  return {
    node,
    field,
    before: undefined,
    after: undefined,
    log: { cut: (old?.length ?? 0) - kept, length: after.length, appended: after.slice(kept, kept + TAIL) },
  };
}

/** A log cannot be cloned; the page gets its last entries. */
function plain(value: unknown): unknown {
  return value instanceof LogAt ? value.slice(value.length - TAIL) : value;
}

function summarised({ field, value, since }: FieldAt): FieldShown {
  if (value instanceof LogAt)
    return { name: field, value: undefined, summary: { type: "log", length: value.length }, since };
  if (typeof value !== "object" || value === null || Array.isArray(value))
    return { name: field, value, summary: undefined, since };
  return { name: field, value: undefined, summary: { type: "record", size: Object.keys(value).length }, since };
}

function inFull({ field, value, since }: FieldAt): FieldShown {
  if (!(value instanceof LogAt)) return { name: field, value, summary: undefined, since };
  return {
    name: field,
    value: value.slice(Math.max(0, value.length - TAIL)),
    summary: { type: "log", length: value.length },
    since,
  };
}

function opened(value: unknown, top: number, rows: number): OpenField {
  if (value instanceof LogAt) {
    const dropped = Array.from({ length: Math.max(0, Math.min(rows, value.base - top)) });
    return {
      type: "log",
      length: value.length,
      ...(value.base > 0 && { base: value.base }),
      entries: [...dropped, ...value.slice(top, top + rows)],
    };
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) return { type: "none" };
  return { type: "record", record: value as { readonly [key: string]: unknown } };
}
