/**
 * Tracks when a system has a working leader, for the election metrics.
 *
 * A system can consist of parts, such as shards, each with its own leader and quorum. An event's name has its part as a
 * prefix, and the protocol itself is the part "". Each part has one `Elections`, and the metrics add them up.
 *
 * A leader works while it is in office, is running, and reaches a quorum. That is checked again ("reviewed") after
 * every event that can change it, and `Elections` measures the times in between.
 */
import type { Evidence } from "../check/evidence.ts";
import { getOrAdd } from "../data/maps.ts";
import { formatDuration } from "../text/units.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { LowerBounds } from "./bounds.ts";
import { Elections, electionValues, lastElected, openElections } from "./elections.ts";
import type { Claim } from "./kinds/gaps.ts";
import type { MetricMoment, MetricValues } from "./metric.ts";
import { ELECTION_TIME, type Leaderless } from "./leaderless.ts";
import { ELECTED, partOf, withinPart } from "../record/leaders.ts";

/** The numbers of the nodes that run each part. */
export type PartNodes = { readonly [part: string]: readonly number[] };

/** What the network and the protocol know now. Nodes are numbers. */
export interface ClusterView {
  /** Why the voters are not known. A clause. */
  problem?: string;
  /** Whether a message in this direction can arrive. */
  isOpen(from: number, to: number): boolean;
  /** The leader needs all of these. Without a size, it needs a majority of the voters. */
  quorums(part: string, leader: number): readonly { voters: readonly number[]; size?: number | undefined }[];
}

/** The end of an election that never ends. */
const NEVER_NS = Number.MAX_SAFE_INTEGER;

const majorityOf = (voters: readonly number[]): number => Math.floor(voters.length / 2) + 1;

export class Leaderships {
  /** Without it, as in a fold over a trace, every link is open and every node votes. */
  view: ClusterView | undefined;
  readonly #nodeCount: number;
  readonly #partNodes: PartNodes;
  /** By part, from its first election on. */
  readonly #elections = new Map<string, Elections>();
  /** The nodes that are down or paused, or have not joined. */
  #stoppedNodes = new Set<number>();
  /** Whether any node is challenging a leader. A delivery matters only then, and finding its part is slow. */
  #hasCandidates = false;
  /** The parts whose leader cannot reach every node, so that a change of voters can matter. */
  #degradedParts = new Set<string>();

  /** Only the first `founders` nodes run from the start. */
  constructor(nodes: number, partNodes: PartNodes = {}, founders = nodes) {
    this.#nodeCount = nodes;
    this.#partNodes = partNodes;
    for (let node = founders; node < nodes; node += 1) this.#stoppedNodes.add(node);
  }

  // The run's events.

  /** Takes an event that the protocol emitted. */
  emit(event: TraceEvent): void {
    const isFromClient = event.node >= this.#nodeCount;
    if (isFromClient) return;

    const part = partOf(event.name);
    switch (withinPart(event.name)) {
      case "election.started":
        this.#findOrAdd(part).start(event);
        break;
      case ELECTED:
        this.#findOrAdd(part).win(event);
        break;
      case "sb_leader.resumed":
        this.#findOrAdd(part).resume(event);
        break;
      case "leader.stepped-down":
        this.#findOrAdd(part).lose(event);
        break;
      case "primary.stepped-down":
        this.#elections.get(part)?.lose(event);
        break;
      default: {
        const mayChangeQuorum = this.#degradedParts.has(part) && event.node === this.#elections.get(part)?.leader;
        if (!mayChangeQuorum) return;
      }
    }
    this.#reviewPart(part, event.time);
  }

  /** A node booted, crashed, paused or resumed, which affects every part. */
  follow(event: TraceEvent): void {
    const { kind, node, time } = event;
    if (kind === "boot" || kind === "resume") this.#stoppedNodes.delete(node);
    else this.#stoppedNodes.add(node);

    if (kind === "crash") {
      for (const elections of this.#elections.values()) elections.lose(event);
    }
    this.review(time);
  }

  /** A candidate that receives a message from the leader follows it again. */
  deliver({ name, node, peer, time }: TraceEvent): void {
    if (!this.#hasCandidates) return;
    const part = partOf(name);
    const elections = this.#elections.get(part);
    if (elections?.leader !== peer) return;

    const wasCandidate = elections.candidates.delete(node);
    if (wasCandidate) this.#reviewPart(part, time);
  }

  /** Call it whenever links may have changed. */
  review(nowNs: number): void {
    for (const part of this.#elections.keys()) this.#reviewPart(part, nowNs);
  }

  #reviewPart(part: string, nowNs: number): void {
    const elections = this.#elections.get(part);
    if (elections !== undefined) {
      const hasRunningLeader = elections.isLeading && !this.#stoppedNodes.has(elections.leader);
      elections.update(hasRunningLeader && this.#checkQuorum(part, elections), nowNs);
    }
    this.#hasCandidates = this.#electionsOf().some(({ isLeading, candidates }) => isLeading && candidates.size > 0);
  }

  /** Returns whether the part's leader reaches a quorum. It also updates `#degradedParts`. */
  #checkQuorum(part: string, { leader, candidates }: Elections): boolean {
    const reaches = (node: number): boolean => {
      const canFollow = node >= 0 && !this.#stoppedNodes.has(node) && !candidates.has(node);
      return canFollow && this.#areLinked(leader, node);
    };

    const nodes = this.#nodesOf(part);
    if (nodes.every(reaches)) this.#degradedParts.delete(part);
    else this.#degradedParts.add(part);

    const quorums = this.view?.quorums(part, leader) ?? [{ voters: nodes }];
    for (const { voters, size = majorityOf(voters) } of quorums) {
      const hasQuorum = voters.filter(reaches).length >= size;
      if (!hasQuorum) return false;
    }
    return true;
  }

  #areLinked(a: number, b: number): boolean {
    if (this.view === undefined || a === b) return true;
    return this.view.isOpen(a, b) && this.view.isOpen(b, a);
  }

  #nodesOf(part: string): readonly number[] {
    if (Object.hasOwn(this.#partNodes, part)) return this.#partNodes[part]!;
    return [...Array(this.#nodeCount).keys()];
  }

  #findOrAdd(part: string): Elections {
    return getOrAdd(this.#elections, part, () => new Elections());
  }

  // The results.

  /** The latest election that was won in any part. */
  get lastWon(): MetricMoment | undefined {
    return lastElected(this.#electionsOf())?.lastWon;
  }

  /** The node that won the last election, by part. */
  get leaders(): ReadonlyMap<string, number> {
    const leaders = new Map<string, number>();
    for (const [part, { leader }] of this.#elections) {
      if (leader >= 0) leaders.set(part, leader);
    }
    return leaders;
  }

  /** The election metrics of one part, or of the whole system. */
  values(nowNs: number, part?: string, percentiles?: readonly string[]): MetricValues {
    return electionValues(this.#electionsOf(part), nowNs, percentiles);
  }

  /** The periods in which a part had no working leader, including those that have not ended. */
  leaderless(): Leaderless[] {
    const periods: Leaderless[] = [];
    for (const [part, { absences, lostAtNs }] of this.#elections) {
      for (const absence of absences) periods.push({ part, ...absence });
      if (lostAtNs !== undefined) periods.push({ part, fromNs: lostAtNs, isElection: true });
    }
    return periods;
  }

  /** The metrics, also those of parts, that would be higher if the open elections never ended. */
  lowerBounds(nowNs: number, percentiles?: readonly string[]): LowerBounds {
    const bounds: LowerBounds = {};
    const wholeSystem = undefined;

    for (const part of [wholeSystem, ...Object.keys(this.#partNodes)]) {
      const openNs = openElections(this.#electionsOf(part), nowNs);
      if (openNs.length === 0) continue;

      const values = this.values(nowNs, part, percentiles);
      const worstValues = this.values(NEVER_NS, part, percentiles);
      const reason = `an election was still open after ${formatDuration(Math.max(...openNs))} when the run ended`;
      const prefix = part ? `${part}.` : "";
      for (const name in values) {
        if (values[name] !== worstValues[name]) bounds[prefix + name] = reason;
      }
    }
    return bounds;
  }

  /** Undefined unless the claim is about the time without a leader, as `shard-2.election.time.max` is. */
  evidence({ metric }: Claim, nowNs: number): Evidence | undefined {
    const match = ELECTION_TIME.exec(metric);
    if (match === null) return undefined;
    const part = match[1];
    const elections = this.#electionsOf(part);
    if (elections.length === 0) return undefined;

    let count = openElections(elections, nowNs).length;
    for (const { times } of elections) count += times.count;
    return { count, noun: "interval", gap: this.view?.problem };
  }

  /** Those of one part, or of all. */
  #electionsOf(part?: string): Elections[] {
    if (part === undefined) return [...this.#elections.values()];
    const elections = this.#elections.get(part);
    return elections === undefined ? [] : [elections];
  }
}
