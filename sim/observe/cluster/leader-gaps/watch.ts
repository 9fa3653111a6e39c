/**
 * Finds the periods without a leader, called gaps. A review reads every node's role (see group.ts), which is too
 * expensive to do at each event. So this file decides when to review:
 *
 * - just after a fault starts or ends, and after a node boots, crashes, pauses or resumes;
 * - at each event of the protocol that may change which node leads;
 * - at intervals, for protocols whose roles change without an event.
 *
 * During a gap it also notes which timer started each election, and which votes were denied.
 */
import type { LeaderGap } from "../../../metrics/leader-gap.ts";
import { partOf, withinPart } from "../../../record/leaders.ts";
import { SOMETIMES, type Annotation, type EventKind, type TraceEvent, type TraceSink } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import { Group, type TimerOrigin } from "./group.ts";

const MAX_REPORTED_GAPS = 20;
const PERIODIC_REVIEWS_PER_RUN = 200;
/** During a gap, periodic reviews are this many times as frequent. */
const SPEEDUP_IN_GAP = 10;
/** A review may examine every pair of nodes, so a large cluster gets fewer. */
const MAX_PAIRS_EXAMINED = 2_000_000;
const MAX_REVIEWS = 20_000;
const MAX_ORIGINS = 20_000;

const DISTURBANCES: ReadonlySet<EventKind> = new Set(["boot", "crash", "pause", "resume", "fault", "faultEnd"]);
const ELECTION_EVENTS = ["election.started", "election.won", "leader.stepped-down", "primary.stepped-down"];
/** By the name that a protocol passes to `ctx.sometimes`: the counter of denied votes that it adds to. */
const DENIALS = new Map<string, "staleLogs" | "deniedPreVotes">([
  ["vote.denied-outdated", "staleLogs"],
  ["prevote.denied", "deniedPreVotes"],
]);

export class LeaderGapWatch implements TraceSink {
  readonly takesAnnotations = "lines";
  #world!: World;
  /** By part, with "" for the protocol itself. Empty before the start, and once the watch has stopped. */
  readonly #groups = new Map<string, Group>();
  /** The groups' gaps, once the watch has stopped. */
  readonly #gaps: LeaderGap[] = [];
  #isInGap = false;

  #reviewsLeft = 0;
  #nextPeriodicReviewNs = 0;
  /** A fault or a boot takes effect after its event, so it is reviewed at the next instant. */
  #unreviewedDisturbance: { readonly id: number; readonly time: number } | undefined;
  /** Caches `#mayChangeLeader`. */
  readonly #mayChangeLeaderByName = new Map<string, boolean>();

  /** During a gap, by event. */
  readonly #origins = new Map<number, TimerOrigin>();
  /** During a gap. A vote is denied to the sender of the request that was just delivered. */
  #lastDelivery = { id: -1, sender: -1 };

  start(world: World): void {
    this.#world = world;
    this.#reviewsLeft = Math.min(MAX_REVIEWS, MAX_PAIRS_EXAMINED / world.nodes.length ** 2);
    for (const part of ["", ...Object.keys(world.protocol.parts ?? {})]) {
      this.#groups.set(part, new Group(world, part));
    }
  }

  event(event: TraceEvent): void {
    if (this.#groups.size === 0) return;
    const { id, kind, time, name } = event;

    const disturbance = this.#unreviewedDisturbance;
    if (disturbance !== undefined && time > disturbance.time && kind !== "boot") {
      this.#unreviewedDisturbance = undefined;
      this.#review(disturbance.id, disturbance.time);
    }

    if (this.#isInGap) this.#trackCauses(event);

    if (DISTURBANCES.has(kind)) {
      this.#unreviewedDisturbance = { id, time };
    } else if (kind === "emit" && this.#mayChangeLeader(name)) {
      if (withinPart(name) === "election.started") this.#onElectionStarted(event);
      else this.#review(id, time);
    } else if (this.#unreviewedDisturbance === undefined) {
      const senderHasNewRole = this.#isInGap && kind === "send" && this.#groups.get("")?.hasNewRole(event.node);
      if (senderHasNewRole || time >= this.#nextPeriodicReviewNs) this.#review(id, time);
    }
  }

  /** Counts denied votes. */
  annotation(annotation: Annotation): void {
    if (!this.#isInGap || annotation.type !== "log" || annotation.level !== SOMETIMES) return;
    const denial = DENIALS.get(withinPart(annotation.text));
    if (denial === undefined) return;

    const { id, sender } = this.#lastDelivery;
    const candidate = id === annotation.event ? this.#world.nameOf(sender) : undefined;
    const gap = this.#groups.get(partOf(annotation.text))?.openGap;
    gap?.phases.deny(denial, candidate, this.#world.now, this.#origins.get(annotation.event) ?? {});
  }

  /** Returns the longest gaps, in order of time. */
  finish(): LeaderGap[] {
    for (const group of this.#groups.values()) group.finish(this.#world.now);
    this.#stop();

    const lengthOf = ({ fromNs, untilNs }: LeaderGap): number => untilNs - fromNs;
    const longest = this.#gaps.sort((a, b) => lengthOf(b) - lengthOf(a)).slice(0, MAX_REPORTED_GAPS);
    return longest.sort((a, b) => a.fromNs - b.fromNs);
  }

  /** True for the usual election events, and for any that the protocol lists in its `timeline`. */
  #mayChangeLeader(eventName: string): boolean {
    if (!this.#mayChangeLeaderByName.has(eventName)) {
      const { timeline = {} } = this.#world.protocol;
      const isUsual = ELECTION_EVENTS.includes(withinPart(eventName)) || eventName === "primary.promoted";
      this.#mayChangeLeaderByName.set(eventName, isUsual || Object.hasOwn(timeline, eventName));
    }
    return this.#mayChangeLeaderByName.get(eventName)!;
  }

  #trackCauses({ id, kind, cause, node, name, peer }: TraceEvent): void {
    if (kind === "deliver") this.#lastDelivery = { id, sender: peer };
    if (this.#origins.size > MAX_ORIGINS) this.#origins.clear();

    // A timer is its own origin, and any other event inherits that of its cause.
    const origin =
      kind === "timer" ? { node: this.#world.nameOf(node), timer: withinPart(name) } : this.#origins.get(cause);
    if (origin !== undefined) this.#origins.set(id, origin);
  }

  #onElectionStarted({ id, name, node, time, data }: TraceEvent): void {
    const group = this.#groups.get(partOf(name));
    if (group === undefined || node >= this.#world.nodes.length) return;

    const candidate = this.#world.nameOf(node);
    const origin = this.#origins.get(id);
    const timer = origin?.node === candidate ? origin.timer : undefined;
    group.reportsElections = true;
    this.#review(id, time, () => {
      if (group.openGap === undefined || !group.hasQuorum(candidate)) return;
      group.openGap.phases.stand(candidate, time, timer, { term: Object(data).term });
    });
  }

  /** `afterwards` may call the protocol's hooks too, so it runs under the same `try`. */
  #review(event: number, nowNs: number, afterwards?: () => void): void {
    this.#reviewsLeft -= 1;
    if (this.#reviewsLeft < 0) return this.#stop();

    try {
      for (const group of this.#groups.values()) group.review(event, nowNs, this.#origins.get(event));
      afterwards?.();
    } catch {
      // The run reports an `inspect` or a `quorums` that throws.
      return this.#stop();
    }

    this.#isInGap = [...this.#groups.values()].some(({ openGap }) => openGap !== undefined);
    if (!this.#isInGap) this.#origins.clear();

    const intervalNs = this.#world.config.duration / PERIODIC_REVIEWS_PER_RUN;
    this.#nextPeriodicReviewNs = nowNs + (this.#isInGap ? intervalNs / SPEEDUP_IN_GAP : intervalNs);
  }

  /** Stops watching. A gap that is still open has no known end, and is left out. */
  #stop(): void {
    for (const group of this.#groups.values()) {
      for (const gap of group.gaps) this.#gaps.push(gap);
    }
    this.#groups.clear();
  }
}
