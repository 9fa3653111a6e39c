/**
 * Finds the sides of a network partition that no client used. In a leaderless protocol, conflicts need writes on both
 * sides, so such a partition cannot cause one.
 */
import type { UnusedSide } from "../../../record/conditions.ts";
import { sidesCutBy, type FaultSpan, type FaultSpans } from "../../../record/faults.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import { Electorate } from "../leader-gaps/electorate.ts";
import { replicaNames } from "../../replicas/node-views.ts";

const isActive = ({ untilNs }: FaultSpan): boolean => untilNs === Infinity;

export class UnusedSideWatch {
  readonly #world: World;
  readonly #faults: FaultSpans;
  /** By fault: the nodes that received a client's message while it was active. */
  readonly #reached = new Map<number, Set<string>>();
  #active: FaultSpan[] = [];

  constructor(world: World, faults: FaultSpans) {
    this.#world = world;
    this.#faults = faults;
  }

  /** `faults` gets each event before this does, so its last entry is the fault that has just begun. */
  event({ kind, name, fault, node, peer, operation }: TraceEvent): void {
    if (kind === "fault" && (name === "partition" || name === "isolate")) {
      this.#reached.set(fault, new Set());
      this.#active = [...this.#active.filter(isActive), this.#faults.all.at(-1)!];
    } else if (kind === "deliver" && operation >= 0 && this.#world.isClient(peer)) {
      for (const span of this.#active) if (isActive(span)) this.#reached.get(span.id)!.add(this.#world.nameOf(node));
    }
  }

  #unusedIn(span: FaultSpan, replicas: readonly string[]): UnusedSide[] {
    const reached = this.#reached.get(span.id);
    const sides = sidesCutBy(span, replicas).map((side) => side.filter((node) => replicas.includes(node)));
    const unused = sides.filter((side) => !side.some((node) => reached?.has(node)));
    const nodes = unused.flat();
    return nodes.length > 0 && unused.length < sides.length ? [{ fault: span.index, nodes }] : [];
  }

  /** Call it only if no leader was ever elected. */
  finish(): UnusedSide[] {
    if (this.#reached.size === 0 || this.#hasLeader) return [];
    const replicas = replicaNames(this.#world);
    return this.#faults.effective.flatMap((span) => this.#unusedIn(span, replicas));
  }

  /** Whether the protocol has leaders, or may have. */
  get #hasLeader(): boolean {
    const { quorums, live, parts } = this.#world.protocol;
    if (quorums !== undefined || live?.noLeader !== undefined || parts !== undefined) return true;
    try {
      return new Electorate(this.#world, "").leaders.length > 0;
    } catch {
      return true;
    }
  }
}
