/**
 * How long the cluster was without a leader, by the protocol's events `election.started`, `election.won` and
 * `leader.stepped-down`. The time that Ongaro and Ousterhout plot in Figure 16 of “In search of an understandable
 * consensus algorithm” (USENIX ATC 2014) goes on to the new leader's first heartbeat: one message more.
 *
 * It begins with the run, and with the loss of a leader: when it crashes, pauses or steps down, or when so many nodes
 * are paused, have called an election or have lost a message to or from it that it reaches no majority. A leader that
 * goes on, or reaches a majority again, needs no election, so its absence counts only in the maximum. Where a leader is replaced that was
 * not lost, because messages are slow, the time begins when its successor calls the election.
 */
import type { TraceEvent } from "../trace/event.ts";
import { Histogram } from "./histogram.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "./metric.ts";

const time = (which: string): MetricInfo => ({ unit: "duration", summary: `The time from the start of the run, or from the loss of a leader, until a leader is elected: ${which}.` });

export const electionMetrics: Readonly<Record<string, MetricInfo>> = {
  "elections.started": {
    unit: "count",
    counted: { things: "elections started" },
    summary: "Elections started, including those in parts of the protocol. Counts the event election.started.",
  },
  "leader.changes": {
    unit: "count",
    counted: { things: "elections won" },
    summary: "Elections won, including the first one and those in parts of the protocol. Counts the event election.won.",
  },
  "election.time": time("the most recent election"),
  "election.time.p50": time("the median"),
  "election.time.p99": time("the 99th percentile"),
  "election.time.max": { unit: "duration", summary: "The longest time without a leader that reaches a majority, including one that lasts until the end of the run." },
};

/** What the elections of all parts add up to. */
export class ElectionTotals {
  started = 0;
  lastWon: MetricMoment | undefined;
  lastNs: number | null = null;
  times = new Histogram();
  /** The longest absence of a leader that then went on. */
  absenceNs = 0;

  /** `openNs`: how long each group that has no leader has been without one. */
  report(values: MetricValues, openNs: readonly number[]): void {
    const times = this.times.copy();
    for (const ns of openNs) if (ns > (this.times.percentile(500) ?? 0)) times.add(ns);
    const [p50, p99] = times.percentiles(500, 990) as [number | null, number | null];
    values["elections.started"] = this.started;
    values["leader.changes"] = this.times.count;
    values["election.time"] = openNs.length > 0 ? Math.max(...openNs) : this.lastNs;
    values["election.time.p50"] = p50;
    values["election.time.p99"] = p99;
    values["election.time.max"] = times.max === null ? null : Math.max(times.max, this.absenceNs);
  }

  copy(): ElectionTotals {
    return Object.assign(new ElectionTotals(), this, { times: this.times.copy() });
  }
}

const NEVER = -1;
/** The directions in which a node can be cut off, as bits. */
const [FROM_LEADER, TO_LEADER] = [1, 2];

/** The elections of one group of nodes that has one leader at a time. */
export class Elections {
  readonly #nodes: number;
  /** The nodes that belong to the group. */
  readonly #voters: readonly number[];
  readonly #totals: ElectionTotals;
  #leader = NEVER;
  /** Since when there is no leader: because it is down or has stepped down, pauses, or is cut off. -1 where it is not. */
  #goneAt = 0;
  #pausedAt = NEVER;
  #cutOffAt = NEVER;
  /** By node: when it last called an election, and in which directions it is cut off from the leader. */
  #calledAt: Float64Array;
  #hasMissed: Uint8Array;
  #missing = 0;

  constructor(nodes: number, voters: readonly number[], totals: ElectionTotals) {
    this.#voters = voters;
    this.#totals = totals;
    this.#nodes = nodes;
    this.#calledAt = new Float64Array(nodes).fill(NEVER);
    this.#hasMissed = new Uint8Array(nodes);
  }

  /** Who won the last election; -1 before the first. */
  get leader(): number {
    return this.#leader;
  }

  start(event: TraceEvent): void {
    this.#totals.started += 1;
    this.#calledAt[event.node] = event.time;
    this.#miss(event.node, event.time);
  }

  pause(event: TraceEvent): void {
    if (event.node === this.#leader && this.#pausedAt === NEVER) this.#pausedAt = event.time;
    this.#miss(event.node, event.time);
  }

  resume(event: TraceEvent): void {
    if (event.node !== this.#leader) return;
    this.#noteAbsence(event.time);
    this.#pausedAt = NEVER;
  }

  /** A message from node to node has arrived. Cheap while the leader is heard. */
  deliver(event: TraceEvent): void {
    if (this.#missing === 0 || (event.peer !== this.#leader && event.node !== this.#leader)) return;
    const [node, direction] = event.peer === this.#leader ? [event.node, FROM_LEADER] : [event.peer, TO_LEADER];
    const missed = this.#hasMissed[node] ?? 0;
    this.#hasMissed[node] = missed & ~direction;
    if (missed !== direction) return;
    this.#missing -= 1;
    if (this.#isInMinority()) return;
    this.#noteAbsence(event.time);
    this.#cutOffAt = NEVER;
  }

  /** How long there has been no leader; undefined if there is one. */
  leaderlessNs(nowNs: number): number | undefined {
    const lost = [this.#goneAt, this.#pausedAt, this.#cutOffAt].filter((at) => at !== NEVER);
    return lost.length === 0 ? undefined : nowNs - Math.min(...lost);
  }

  #noteAbsence(nowNs: number): void {
    this.#totals.absenceNs = Math.max(this.#totals.absenceNs, this.leaderlessNs(nowNs) ?? 0);
  }

  /** A message from node to node was lost; `node` is where it was to go. */
  drop(event: TraceEvent): void {
    if (event.peer === this.#leader && event.reason !== "loss") this.#miss(event.node, event.time);
    if (event.node === this.#leader && event.reason === "cut") this.#miss(event.peer, event.time, TO_LEADER);
  }

  /** A node is cut off from the leader, until a message in that direction is handled. */
  #miss(node: number, nowNs: number, direction = FROM_LEADER): void {
    if (this.#leader === NEVER || node === this.#leader || !this.#voters.includes(node)) return;
    const missed = this.#hasMissed[node] ?? 0;
    this.#hasMissed[node] = missed | direction;
    if (missed !== 0) return;
    this.#missing += 1;
    if (this.#isInMinority() && this.#cutOffAt === NEVER) this.#cutOffAt = nowNs;
  }

  copy(totals: ElectionTotals): Elections {
    const copy = new Elections(this.#nodes, this.#voters, totals);
    copy.#leader = this.#leader;
    copy.#goneAt = this.#goneAt;
    copy.#pausedAt = this.#pausedAt;
    copy.#cutOffAt = this.#cutOffAt;
    copy.#calledAt = this.#calledAt.slice();
    copy.#hasMissed = this.#hasMissed.slice();
    copy.#missing = this.#missing;
    return copy;
  }

  win(event: TraceEvent, paused: readonly number[]): void {
    const totals = this.#totals;
    totals.lastWon = { event: event.id, timeNs: event.time };
    totals.lastNs = event.time - this.#lostAt(event);
    totals.times.add(totals.lastNs);
    this.#leader = event.node;
    this.#goneAt = NEVER;
    this.#pausedAt = NEVER;
    this.#cutOffAt = NEVER;
    this.#hasMissed.fill(0);
    this.#calledAt[event.node] = NEVER;
    this.#missing = 0;
    for (const node of paused) this.#miss(node, event.time);
  }

  /** Since when there has been no leader, where one is elected now. */
  #lostAt(won: TraceEvent): number {
    const leaderlessNs = this.leaderlessNs(won.time);
    const calledAt = this.#calledAt[won.node] ?? NEVER;
    return Math.min(won.time - (leaderlessNs ?? 0), calledAt === NEVER ? won.time : calledAt);
  }

  lose(event: TraceEvent): void {
    if (event.node === this.#leader && this.#goneAt === NEVER) this.#goneAt = event.time;
  }

  /** The leader itself and those who hear it are no majority. */
  #isInMinority(): boolean {
    return this.#voters.length - this.#missing <= this.#voters.length / 2;
  }
}
