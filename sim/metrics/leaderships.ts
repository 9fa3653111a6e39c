/** The elections of a whole system: those of the protocol itself, and those of each of its parts. */
import type { Evidence } from "../check/evidence.ts";
import type { TraceEvent } from "../trace/event.ts";
import { Elections, ElectionTotals } from "./elections.ts";
import { intervalEvidence } from "./evidence.ts";
import type { Claim } from "./kinds/gaps.ts";
import type { MetricMoment, MetricValues } from "./metric.ts";

/** The part that an event or message belongs to: `config` for `config/election.won`, "" for the protocol itself. */
export const partOf = (name: string): string => (name.includes("/") ? name.slice(0, name.lastIndexOf("/")) : "");

/** The name that the part itself uses: `election.won` for `config/election.won`. */
export const withinPart = (name: string): string => name.slice(name.lastIndexOf("/") + 1);

/** The numbers of the nodes that run each part. */
export type PartNodes = { readonly [part: string]: readonly number[] };

/** Each part has its own leader and its own majority. The metrics add them up. */
export class Leaderships {
  readonly #nodes: number;
  readonly #partNodes: PartNodes;
  #totals = new ElectionTotals();
  /** By part, from its first election on. */
  #groups = new Map<string, Elections>();
  /** A delivery matters only after a node has missed its leader, and finding its group is slow. */
  #hasDropped = false;
  #paused: readonly number[] = [];

  constructor(nodes: number, partNodes: PartNodes = {}) {
    this.#nodes = nodes;
    this.#partNodes = partNodes;
  }

  get lastWon(): MetricMoment | undefined {
    return this.#totals.lastWon;
  }

  /** The node that won the last election, by part. */
  get leaders(): ReadonlyMap<string, number> {
    return new Map(
      [...this.#groups].filter(([, { leader }]) => leader >= 0).map(([part, { leader }]) => [part, leader]),
    );
  }

  emit(event: TraceEvent): void {
    if (event.node >= this.#nodes) return;
    if (event.name.endsWith("election.started")) this.#start(event);
    else if (event.name.endsWith("election.won")) this.#groupFor(event, "election.won")?.win(event, this.#paused);
    else if (event.name.endsWith("leader.stepped-down")) this.#groupFor(event, "leader.stepped-down")?.lose(event);
    else if (event.name.endsWith("primary.stepped-down")) this.#groupOfMessage(event)?.lose(event);
  }

  #start(event: TraceEvent): void {
    const group = this.#groupFor(event, "election.started");
    this.#hasDropped ||= group !== undefined && group.leader >= 0;
    group?.start(event);
  }

  /** A node crashed, paused or resumed, which affects every part that it leads. */
  follow(change: "lose" | "pause" | "resume", event: TraceEvent): void {
    this.#paused = this.#paused.filter((node) => node !== event.node).concat(change === "pause" ? event.node : []);
    this.#hasDropped ||= change === "pause";
    for (const group of this.#groups.values()) group[change](event);
  }

  deliver(event: TraceEvent): void {
    if (this.#hasDropped) this.#groupOfMessage(event)?.deliver(event);
  }

  drop(event: TraceEvent): void {
    this.#hasDropped = true;
    this.#groupOfMessage(event)?.drop(event);
  }

  report(values: MetricValues, nowNs: number): void {
    this.#totals.report(values, this.#openNs(nowNs));
  }

  evidence(claim: Claim, nowNs: number): Evidence {
    const [openNs, { times }] = [this.#openNs(nowNs), this.#totals];
    const open = { count: openNs.length, longestNs: Math.max(0, ...openNs), closedNs: times.max };
    return intervalEvidence(times.count + open.count, open, claim);
  }

  #openNs(nowNs: number): number[] {
    return [...this.#groups.values()].flatMap((group) => group.leaderlessNs(nowNs) ?? []);
  }

  copy(): Leaderships {
    const copy = new Leaderships(this.#nodes, this.#partNodes);
    copy.#paused = this.#paused;
    copy.#totals = this.#totals.copy();
    copy.#hasDropped = this.#hasDropped;
    for (const [part, group] of this.#groups) copy.#groups.set(part, group.copy(copy.#totals));
    return copy;
  }

  #groupOfMessage({ name }: TraceEvent): Elections | undefined {
    return this.#groups.get(name.includes("/") ? partOf(name) : "");
  }

  #groupFor({ name }: TraceEvent, expected: string): Elections | undefined {
    if (withinPart(name) !== expected) return undefined;
    const part = partOf(name);
    const own = Object.hasOwn(this.#partNodes, part) ? this.#partNodes[part] : undefined;
    const voters = own ?? Array.from({ length: this.#nodes }, (_, node) => node);
    const group = this.#groups.get(part) ?? new Elections(this.#nodes, voters, this.#totals);
    this.#groups.set(part, group);
    return group;
  }
}
