/**
 * A run as the page holds it. When everything happened, the messages, the operations and the story are here whole, and answer
 * at once. What the events say is here for the pages that somebody looks at; the others are asked for, and until they come an
 * event has no name and no node.
 */
import { getOrAdd } from "../../sim/data/maps.ts";
import { shortNames } from "../cluster/names.ts";
import { CLIENTS_TAB } from "../drawing/partitions.ts";
import { ALERTS_TAB, REQUESTS_TAB, TRANSACTIONS_TAB, ANOMALY_TAB, type Overviews } from "../overviews/data.ts";
import type { ClientLane } from "./indexing/clientLanes.ts";
import type { LeaderSpan } from "./indexing/partitionLeaders.ts";
import { eventKinds, type EventKind } from "../../sim/trace/event.ts";
import { Tally, type ActivityData } from "./indexing/activity.ts";
import { Axis, type AxisKind } from "./layout/axis.ts";
import { firstAbove } from "./indexing/columns.ts";
import { nextOf, previousOf } from "./indexing/effects.ts";
import type { FlightColumns, OperationColumns, RunData } from "./indexing/indexer.ts";
import { Intervals, NEVER } from "./indexing/intervals.ts";
import { NO_OUTCOME, type Check, type RunOutcome } from "./narrative/outcome.ts";
import { Roles } from "./layout/roles.ts";
import { Pages, PAGE, type LoadRows, type Rows } from "./rows.ts";
import { outcomes, type FaultSpan, type Outcome, type Span, type Story, type Trouble } from "./narrative/story.ts";
import type { Mentions } from "../../sim/explain/free-text.ts";
import { newestLeader, type Leader } from "./layout/conflicts.ts";
import { nodeOrder } from "./layout/nodeOrder.ts";
import { stateTabs } from "./layout/tabs.ts";
import { evidenceAt } from "./narrative/evidence.ts";
import { bisect } from "../../sim/data/bisect.ts";

/** What one may jump to. */
export type Jump = "fault" | "violation" | "leader";

/** A message on its way at some moment. */
export interface Flight {
  readonly flight: number;
  readonly from: number;
  readonly to: number;
  readonly type: string;
  /** How much of its way is behind it, from 0 to 1. */
  readonly progress: number;
  /** It will not arrive. */
  readonly lost: boolean;
}

export class Run {
  readonly story: Story;
  readonly outcome: RunOutcome;
  readonly count: number;
  readonly nodes: readonly string[];
  /** The state panel's tabs that are not a field of the nodes. */
  readonly overviewTabs: readonly string[];
  readonly overviews: Overviews;
  /** The clients that have a lane on the timeline. */
  readonly clientLanes: readonly ClientLane[];
  readonly partitionLeaders: readonly LeaderSpan[];
  /** Nodes, then clients. */
  readonly endpoints: readonly string[];
  readonly flights: Intervals;
  readonly operations: Intervals;
  readonly activity: ActivityData;
  /** Events of each node, and messages to it that were lost. */
  readonly went: Tally;
  readonly lost: Tally;
  readonly pages: Pages;
  readonly #roles: Roles;
  readonly #time: Float64Array;
  readonly #flights: FlightColumns;
  readonly #operations: OperationColumns;
  /** By the event at which a fault begins or ends: its place in the story. */
  readonly #faults: ReadonlyMap<number, number>;
  readonly #axes = new Map<AxisKind, Axis>();
  readonly #jumps: { readonly [What in Jump]: readonly number[] };

  /** `load` brings the rows that are not in the data. */
  constructor(data: RunData, load: LoadRows = async () => []) {
    this.story = data.story;
    this.outcome = data.story.outcome ?? NO_OUTCOME;
    this.#roles = new Roles(data.story);
    this.count = data.time.length;
    this.nodes = data.story.header.nodes;
    const { anomaly, requests, transactions } = (this.overviews = data.overviews ?? {});
    const tabs = { [ALERTS_TAB]: data.story.result?.alerts, [ANOMALY_TAB]: anomaly,
      ...Object.fromEntries(stateTabs(data.story.header).map((tab) => [tab, true])),
      [REQUESTS_TAB]: requests, [TRANSACTIONS_TAB]: transactions, [CLIENTS_TAB]: data.hasClientState };
    this.overviewTabs = Object.entries(tabs).flatMap(([tab, contents]) => (contents ? [tab] : []));
    this.clientLanes = data.clientLanes ?? [];
    this.partitionLeaders = data.partitionLeaders ?? [];
    this.endpoints = [...this.nodes, ...data.story.header.clients];
    this.activity = data.activity;
    this.went = new Tally(data.activity.events, this.nodes.length);
    this.lost = new Tally(data.activity.lost, this.nodes.length);
    this.pages = new Pages(data.rows, load);
    this.flights = new Intervals(data.flights.start, data.flights.end, this.count);
    this.operations = new Intervals(data.operations.start, data.operations.end, this.count);
    this.#time = data.time;
    this.#flights = data.flights;
    this.#operations = data.operations;
    this.#faults = new Map(this.story.faults.flatMap(({ begin, end }, index) => [[begin, index] as const, [end, index] as const]));
    this.#jumps = {
      fault: distinct([...this.story.faults.map((fault) => fault.begin), ...this.story.faults.map((fault) => fault.end).filter((end) => end !== NEVER), ...this.story.stops]),
      violation: distinct([...this.story.troubles.map((trouble) => trouble.event), ...this.checksAtEnd().map(() => this.count - 1)]),
      leader: distinct([...this.story.elections, ...this.story.partElections]),
    };
  }

  /** When the run ends, in nanoseconds. */
  get endNs(): number {
    return this.#time[this.count - 1] ?? 0;
  }

  /** In characters. */
  get longestLaneName(): number {
    const clients = this.clientLanes.map(({ endpoint }) => this.endpoints[endpoint] ?? "");
    return Math.max(...[...shortNames(this.nodes), ...clients].map(({ length }) => length));
  }

  axis(kind: AxisKind): Axis {
    return getOrAdd(this.#axes, kind, () => new Axis(kind, this.#time));
  }

  timeOf(event: number): number {
    return this.#time[event] ?? 0;
  }

  /** The last event at or before a time in nanoseconds; the first event before it. */
  eventAt(timeNs: number): number {
    return Math.max(0, firstAbove(this.#time, timeNs) - 1);
  }

  kindOf(event: number): EventKind | undefined {
    const rows = this.pages.of(event);
    return rows === undefined ? undefined : eventKinds[rows.kind[event % PAGE] as number];
  }

  nodeOf(event: number): number {
    return this.pages.of(event)?.node[event % PAGE] ?? -1;
  }

  peerOf(event: number): number {
    return this.pages.of(event)?.peer[event % PAGE] ?? -1;
  }

  /** The event that caused it; -1 where none did. */
  causeOf(event: number): number {
    return this.pages.of(event)?.cause[event % PAGE] ?? -1;
  }

  nameOf(event: number): string {
    return this.#word(event, "name");
  }

  keyOf(event: number): string {
    return this.#word(event, "key");
  }

  reasonOf(event: number): string {
    return this.#word(event, "reason");
  }

  #word(event: number, column: "name" | "key" | "reason"): string {
    const rows: Rows | undefined = this.pages.of(event);
    return rows?.words[rows[column][event % PAGE] as number] ?? "";
  }

  isClient(endpoint: number): boolean {
    return endpoint >= this.nodes.length;
  }

  jumpsTo(what: Jump): readonly number[] {
    return this.#jumps[what];
  }

  /** The events at which a check is violated. The header and the navigator both count these. */
  violationsOf({ name, status, event }: Check): number[] {
    const own = this.story.troubles.filter(({ type, title }) => (type === "violation" ? name === "invariants" : name === title));
    if (own.length > 0) return distinct(own.map((trouble) => trouble.event));
    return status === "fail" || status === "harm" ? [event ?? this.count - 1] : [];
  }

  /** Violated checks that no single event shows, such as a limit on a metric. They are judged at the last event. */
  checksAtEnd(): Check[] {
    const { troubles } = this.story;
    const isMarked = ({ name, event }: Check): boolean => troubles.some((one) => one.title === name || one.event === event || (name === "invariants" && one.type === "violation"));
    return this.outcome.checks.filter((check) => (check.status === "fail" || check.status === "harm") && !isMarked(check));
  }

  next(what: Jump, event: number): number {
    return nextOf(this.#jumps[what], event);
  }

  previous(what: Jump, event: number): number {
    return previousOf(this.#jumps[what], event);
  }

  /** What a node was at an event. */
  spanAt(node: number, event: number): Span | undefined {
    const spans = this.story.spans[node] ?? [];
    const low = bisect(0, spans.length, (span) => spans[span]!.from <= event);
    return spans[low - 1];
  }

  /** The same span with the role to display, which may be a declared one or one in a part. */
  roleAt(node: number, event: number): Span | undefined {
    return this.#roles.at(this.spanAt(node, event), event);
  }

  crashedAt(event: number): number[] {
    const spans = this.nodes.map((_, node) => this.spanAt(node, event));
    return spans.flatMap((span) => (span?.status === "down" && span.away === undefined ? [span.node] : []));
  }

  get nodeOrder(): readonly number[] {
    return nodeOrder(this);
  }

  get hasNewcomers(): boolean {
    return this.story.spans.some(([first]) => first?.away === "not joined");
  }

  leaderAt(log: string, event: number): Leader | undefined {
    return newestLeader(this, log, event);
  }

  evidenceAt(event: number): Mentions | undefined {
    return evidenceAt(this, event);
  }

  faultsAt(event: number): FaultSpan[] {
    return this.story.faults.filter((fault) => fault.begin <= event && fault.end > event);
  }

  /** The fault, by its place in the story, that begins or ends with an event; -1 where none does. */
  faultOf(event: number): number {
    return this.#faults.get(event) ?? -1;
  }

  troublesAt(event: number): Trouble[] {
    return this.story.troubles.filter((trouble) => trouble.event === event);
  }

  outcomeOf(operation: number): Outcome {
    return outcomes[this.#operations.outcome[operation] as number] ?? "pending";
  }

  /** The endpoint of the client that asked for it. */
  clientOf(operation: number): number {
    return this.#operations.client[operation] as number;
  }

  /** The event at which a message reached its node: where it was handled or lost, or came to wait before that. */
  endOfWay(flight: number): number {
    return Math.min(this.#arrival(flight), this.flights.end[flight] as number);
  }

  #arrival(flight: number): number {
    return this.#flights.arrived[flight] || NEVER;
  }

  /** Between whom a message goes, what it is called, and whether it is lost on its way. */
  wayOf(flight: number): { readonly from: number; readonly to: number; readonly type: string; readonly lost: boolean } {
    const { from, to, name, names, isLost } = this.#flights;
    return { from: from[flight] as number, to: to[flight] as number, type: names[name[flight] as number] as string, lost: isLost[flight] === 1 };
  }

  /** The types that nodes send to each other, as opposed to what goes to and from clients. */
  typesBetweenNodes(): readonly string[] {
    return this.#flights.betweenNodes;
  }

  /** How many messages wait in each node's inbox. */
  waitingAt(event: number): number[] {
    const waiting = this.nodes.map(() => 0);
    for (const flight of this.flights.openAt(event)) {
      const to = this.#flights.to[flight] as number;
      if (this.#arrival(flight) <= event && to < waiting.length) waiting[to] = (waiting[to] as number) + 1;
    }
    return waiting;
  }

  /** Where the messages are that left at or before an event and are still on their way. At most `limit`, the latest. */
  inFlight(event: number, timeNs: number, limit: number): { flights: Flight[]; total: number } {
    const open = this.flights.openAt(event).filter((flight) => this.#arrival(flight) > event);
    return { flights: open.slice(-limit).map((flight) => this.flightAt(flight, timeNs)), total: open.length };
  }

  flightAt(flight: number, timeNs: number): Flight {
    const end = this.endOfWay(flight);
    const left = this.timeOf(this.flights.start[flight] as number);
    const arrives = end === NEVER ? this.endNs + 1 : this.timeOf(end);
    const progress = arrives > left ? Math.min(1, Math.max(0, (timeNs - left) / (arrives - left))) : 1;
    return { flight, ...this.wayOf(flight), progress };
  }
}

function distinct(events: readonly number[]): number[] {
  return [...new Set(events)].sort((a, b) => a - b);
}
