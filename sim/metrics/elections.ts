/**
 * How long the cluster was without a leader, by the protocol's events `election.started`, `election.won` and
 * `leader.stepped-down`. The time that Ongaro and Ousterhout plot in Figure 16 of “In search of an understandable
 * consensus algorithm” (USENIX ATC 2014) goes on to the new leader's first heartbeat: one message more.
 *
 * It begins with the run, and with the loss of a leader: when it crashes, pauses or steps down, or no longer reaches a
 * quorum. A leader that resumes, or reaches a quorum again, needs no election, so its absence counts only in the
 * maximum. If a leader is replaced because messages are slow, the time begins when its successor calls the election.
 */
import { sumBy } from "../data/sum.ts";
import type { TraceEvent } from "../trace/event.ts";
import { Histogram } from "./histogram.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "./metric.ts";
import { percentileValues } from "./percentiles.ts";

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
  "election.time.max": { unit: "duration", summary: "The longest time without a leader that reaches a quorum, including one that lasts until the end of the run." },
};

/** NaN if the protocol's events have no numeric term. */
const termOf = (data: unknown): number => (typeof Object(data).term === "number" ? Object(data).term : NaN);

export interface Absence {
  readonly fromNs: number;
  /** Missing if it has not ended. */
  readonly untilNs?: number;
  /** False if the same leader continued. */
  readonly isElection: boolean;
}

/** The elections of one group of nodes that has one leader at a time. */
export class Elections {
  /** The winner of the last election; -1 before the first. */
  leader = -1;
  /** False once it has crashed or stepped down. */
  isLeading = false;
  /** Since when there is no leader that reaches a quorum. */
  lostAtNs: number | undefined = 0;
  started = 0;
  lastWon: MetricMoment | undefined;
  lastNs: number | null = null;
  times = new Histogram();
  /** The longest absence of a leader that then continued. */
  absenceNs = 0;
  /** Those that have ended. */
  absences: Absence[] = [];
  /** The nodes that have called an election and not heard from the leader since. */
  candidates = new Set<number>();
  /** By node: the last election that it called, until that term or a later one has a leader. */
  calls = new Map<number, { readonly timeNs: number; readonly term: number }>();

  start({ node, time, data }: TraceEvent): void {
    this.started += 1;
    this.calls.set(node, { timeNs: time, term: termOf(data) });
    if (node !== this.leader) this.candidates.add(node);
  }

  win({ id, node, time, data }: TraceEvent): void {
    this.elect(Math.min(this.lostAtNs ?? this.#startAbsence(time), this.calls.get(node)?.timeNs ?? time), { event: id, timeNs: time });
    this.leader = node;
    this.isLeading = true;
    this.candidates.clear();
    for (const [caller, { term }] of this.calls) if (caller === node || term <= termOf(data)) this.calls.delete(caller);
  }

  elect(fromNs: number, won: MetricMoment): void {
    this.lastWon = won;
    this.lastNs = won.timeNs - fromNs;
    this.times.add(this.lastNs);
    this.absences.push({ fromNs, untilNs: won.timeNs, isElection: true });
    this.lostAtNs = undefined;
  }

  /** A leader has restarted in its term. Unless another has been elected since, it leads again. */
  resume(event: TraceEvent): void {
    if (this.leader < 0) this.win(event);
    else if (event.node === this.leader) this.isLeading = true;
  }

  lose({ node }: TraceEvent): void {
    if (node === this.leader) this.isLeading = false;
  }

  update(hasLeader: boolean, nowNs: number): void {
    if (hasLeader && this.lostAtNs !== undefined) {
      this.absenceNs = Math.max(this.absenceNs, nowNs - this.lostAtNs);
      this.absences.push({ fromNs: this.lostAtNs, untilNs: nowNs, isElection: false });
    }
    this.lostAtNs = hasLeader ? undefined : (this.lostAtNs ?? this.#startAbsence(nowNs));
  }

  /**
   * When a partition heals, the old leader reaches its voters for a round trip before it learns of their higher terms.
   * That does not end the failover. Returns the start of the absence.
   */
  #startAbsence(nowNs: number): number {
    const last = this.absences.at(-1);
    if (last === undefined || last.isElection) return nowNs;
    const { fromNs, untilNs = nowNs } = last;
    const isContested = [...this.calls.values()].some(({ timeNs }) => timeNs >= fromNs);
    if (!isContested || nowNs - untilNs >= untilNs - fromNs) return nowNs;
    this.absences.pop();
    return fromNs;
  }
}

/** How long each group that has no leader has been without one. */
export const openElections = (groups: readonly Elections[], nowNs: number): number[] =>
  groups.flatMap(({ lostAtNs }) => (lostAtNs === undefined ? [] : [nowNs - lostAtNs]));

export const lastElected = (groups: readonly Elections[]): Elections | undefined =>
  groups.toSorted((a, b) => (b.lastWon?.event ?? -1) - (a.lastWon?.event ?? -1))[0];

/** The metrics of these groups together. An open election counts with its length so far. */
export function electionValues(
  groups: readonly Elections[],
  nowNs: number,
  percentiles: readonly string[] = [],
): MetricValues {
  const times = new Histogram();
  for (const group of groups) times.merge(group.times);
  const won = times.count;
  const openNs = openElections(groups, nowNs);
  for (const ns of openNs) times.add(ns);
  const [p50 = null, p99 = null] = times.percentiles(500, 990);
  return {
    "elections.started": sumBy(groups, ({ started }) => started),
    "leader.changes": won,
    "election.time": openNs.length > 0 ? Math.max(...openNs) : (lastElected(groups)?.lastNs ?? null),
    "election.time.p50": p50,
    "election.time.p99": p99,
    ...percentileValues("election.time", times, percentiles),
    "election.time.max": times.max === null ? null : Math.max(times.max, ...groups.map(({ absenceNs }) => absenceNs)),
  };
}
