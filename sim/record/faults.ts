/**
 * Derives from a run's events when each fault began and ended, and which endpoints it affected. No other code decides
 * that.
 *
 * Each fault has one `FaultSpan`, which opens at its `fault` event. It closes
 *
 * - at its `faultEnd` event;
 * - at once, if the fault has no duration, such as a `heal`;
 * - or, if it keeps nodes down, when a later `restart` has started the last of them.
 *
 * An endpoint is a node or a client.
 */
import { faultRecord } from "../faults/kinds.ts";
import type { TraceEvent, TraceSink } from "../trace/event.ts";

/** What a `fault` event carries. */
export interface FaultData {
  readonly name?: string;
  /** The names of the endpoints that it hit. */
  readonly nodes?: readonly string[];
  /** False if it matched no node, or changed nothing. */
  readonly did?: boolean;
  /**
   * The sides of a partition or a bridge. For `block`, the senders and then the receivers. For a ring, each node
   * followed by those that it reaches.
   */
  readonly groups?: readonly (readonly string[])[];
  /** The nodes that have not joined yet, or have left. */
  readonly away?: readonly string[];
  readonly [parameter: string]: unknown;
}

export interface FaultSpan {
  readonly id: number;
  /** Its position in the result's `faults`. */
  readonly index: number;
  readonly kind: string;
  readonly data: FaultData;
  /** The endpoints on each side of a partition. Other faults have one side: their targets. */
  readonly sides: readonly (readonly string[])[];
  /** The event that began it. */
  readonly event: number;
  readonly fromNs: number;
  /** A `heal`, or a `restart` of nodes that other faults have stopped. */
  readonly isRepair: boolean;
  /** Both are Infinity while it is active, and equal to its start if it has no duration. */
  endEvent: number;
  untilNs: number;
  /** Whether it changed anything when it began. A crash with `amid` does so once a node has crashed. */
  did: boolean;
  /** It hit a node that was already down, and kept it down after the earlier fault had ended. */
  prolongs: boolean;
  /** The nodes that it keeps down. */
  holds: readonly string[];
  /** The reply to an operator's command, or null if there was none. */
  answer?: unknown;
}

/** Endpoints, by name, in groups. */
type Sides = readonly (readonly string[])[];

const NO_SPANS: readonly FaultSpan[] = [];

export class FaultSpans implements TraceSink {
  readonly takesRoutine = false;
  /** In order of their start. */
  // oxlint-disable-next-line id-denylist
  all: FaultSpan[] = [];
  /** When the latest fault ended. */
  lastEndNs = 0;
  /** When a fault last affected the cluster by starting or ending. */
  lastChangeNs = 0;
  /** By the fault's id: the spans that have not ended. */
  readonly #open = new Map<number, FaultSpan>();
  readonly #isClockJump: ((fault: number) => boolean) | undefined;

  /** A clock's jump without `for` is over at once. Only the scenario says whether it has a `for`. */
  constructor(isClockJump?: (fault: number) => boolean) {
    this.#isClockJump = isClockJump;
  }

  /** Returns the faults that end with this event. */
  event(event: TraceEvent): readonly FaultSpan[] {
    if (event.fault < 0) return NO_SPANS;
    if (event.kind === "fault") return this.#onFault(event);
    if (event.kind === "faultEnd") return this.#onFaultEnd(event);
    if (event.kind === "crash") this.#onCrash(event);
    return NO_SPANS;
  }

  #onFault(event: TraceEvent): readonly FaultSpan[] {
    const span = this.#newSpan(event);
    this.all.push(span);
    this.#open.set(span.id, span);
    if (span.did && span.kind !== "heal") this.lastChangeNs = event.time;

    const isClockJump = span.kind === "skew" && this.#isClockJump?.(span.id) === true;
    if (isClockJump) this.lastEndNs = event.time;

    // An operator's command has a `faultEnd` event, which carries the reply.
    const isCommand = span.data.command !== undefined;
    const endsAtOnce = isClockJump || (!isCommand && hasNoEnd(span.kind));
    return endsAtOnce ? [this.#close(span, event)] : NO_SPANS;
  }

  #newSpan(event: TraceEvent): FaultSpan {
    const kind = event.name;
    const data = (event.data ?? {}) as FaultData;
    const { nodes = [], groups } = data;
    // A crash with `amid` takes effect later, in `#onCrash`.
    const isDeferred = data.amid !== undefined;
    const keepsNodesDown = stopsNodes(kind) && !isDeferred && data.command === undefined;
    const restartsStoppedNodes =
      kind === "restart" && nodes.length > 0 && nodes.every((node) => this.#isKeptDown(node));

    return {
      id: event.fault,
      index: this.all.length,
      kind,
      data,
      sides: kind === "partition" && groups !== undefined ? groups : [nodes],
      event: event.id,
      fromNs: event.time,
      isRepair: kind === "heal" || restartsStoppedNodes,
      endEvent: Infinity,
      untilNs: Infinity,
      did: data.did !== false && !isDeferred,
      prolongs: false,
      holds: keepsNodesDown ? nodes : [],
    };
  }

  #isKeptDown(node: string): boolean {
    return [...this.#open.values()].some(({ holds }) => holds.includes(node));
  }

  /** A fault that had no effect when it began has one once it crashes a node. */
  #onCrash(event: TraceEvent): void {
    const span = this.#open.get(event.fault);
    if (span?.did === false) {
      span.did = true;
      span.holds = span.sides.flat();
    }
    this.lastChangeNs = event.time;
  }

  #onFaultEnd(event: TraceEvent): readonly FaultSpan[] {
    const span = this.#open.get(event.fault);
    if (span === undefined) return NO_SPANS;

    const ended = [this.#close(span, event)];
    span.answer = Object(event.data).answer;
    this.lastEndNs = event.time;
    if (span.did || span.prolongs) this.lastChangeNs = event.time;

    // The end can affect other faults that keep the same nodes down.
    for (const other of this.#open.values()) {
      if (other.holds.length === 0) continue;
      const sharesNode = other.holds.some((node) => span.holds.includes(node));
      if (sharesNode && !other.did) other.prolongs = true;

      // A restart starts a node whatever keeps it down, so an earlier crash is over once all its nodes have had one.
      if (span.kind !== "restart" || other.index > span.index) continue;
      const restarted = span.sides[0]!;
      other.holds = other.holds.filter((node) => !restarted.includes(node));
      if (other.holds.length === 0) ended.push(this.#close(other, event));
    }
    return ended;
  }

  #close(span: FaultSpan, event: TraceEvent): FaultSpan {
    this.#open.delete(span.id);
    span.endEvent = event.id;
    span.untilNs = event.time;
    return span;
  }

  /** When the first fault began, or Infinity. */
  get firstNs(): number {
    return this.all[0]?.fromNs ?? Infinity;
  }

  /** The faults that affected the cluster. */
  get effective(): FaultSpan[] {
    return this.all.filter(isEffective);
  }

  /** Whether an active fault targets this node or client. */
  isOn(name: string, nowNs: number): boolean {
    return this.#activeAt(nowNs).some((span) => targetsOf(span).includes(name));
  }

  /** Whether a fault explains why a node suspects a member: it is on that member, or between the two. */
  explains({ node, time }: Pick<TraceEvent, "node" | "time">, member: string, nodes: readonly string[]): boolean {
    if (this.isOn(member, time)) return true;
    const suspectingNode = nodes[node] ?? "";
    return this.#activeAt(time).some((span) => separates(span, member, suspectingNode, nodes));
  }

  /** A fault is still active at the instant of its end, so the order of two ends at one instant is irrelevant. */
  #activeAt(nowNs: number): FaultSpan[] {
    if (this.lastEndNs === nowNs) return this.all.filter(({ untilNs }) => untilNs >= nowNs);
    return [...this.#open.values()];
  }
}

/** For the events of a trace, whose stored result shows which jumps of a clock had no `for`. */
export function faultSpansFor(result: unknown): FaultSpans {
  const faults: readonly { fromNs: number; untilNs: number | null }[] = Object(result).faults ?? [];
  const hasNoDuration = (id: number): boolean => faults[id] !== undefined && faults[id].fromNs === faults[id].untilNs;
  return new FaultSpans(hasNoDuration);
}

/** A `restart` of its nodes ends such a fault. */
export const stopsNodes = (kind: string): boolean => kind === "crash" || kind === "kill" || kind === "stop";

/** No event ends these. A deploy continues as the stops and starts of its nodes. */
export const hasNoEnd = (kind: string): boolean =>
  faultRecord(kind)?.isMomentary === true || kind === "heal" || kind === "promote" || kind === "deploy";

export const isEffective = ({ did, prolongs, isRepair }: FaultSpan): boolean => (did || prolongs) && !isRepair;

function targetsOf({ holds, sides, data }: FaultSpan): readonly string[] {
  if (holds.length > 0) return holds;

  // A partition into many sides is like the isolation of all but its largest. Its `nodes` name only one side.
  const smallestFirst = sides.filter((side) => side.length > 0).toSorted((a, b) => a.length - b.length);
  if (smallestFirst.length > 2) return smallestFirst.slice(0, -1).flat();
  return data.nodes ?? [];
}

/** The groups that a partition or an isolation separates from each other. A partition isolates the `nodes` it omits. */
export function sidesCutBy({ kind, sides }: FaultSpan, nodes: readonly string[]): Sides {
  const named = sides.flat();
  const others = nodes.filter((node) => !named.includes(node));
  const eachAlone = (endpoints: readonly string[]): Sides => endpoints.map((endpoint) => [endpoint]);

  if (kind === "isolate") return [...eachAlone(named), others];
  if (kind === "partition") return [...sides, ...eachAlone(others)];
  return [];
}

/** Whether the fault puts `a` and `b` on different sides. */
function separates(span: FaultSpan, a: string, b: string, nodes: readonly string[]): boolean {
  const sides = separatedSides(span, nodes);
  const sidesOfA = sides.filter((side) => side.includes(a));
  return sidesOfA.some((sideOfA) => sides.some((side) => side !== sideOfA && side.includes(b)));
}

function separatedSides(span: FaultSpan, nodes: readonly string[]): Sides {
  const { groups = [] } = span.data;
  if (span.kind === "block") return groups;
  // The middle group of a bridge reaches both of the others.
  if (span.kind === "bridge") return groups.filter((_, position) => position !== 1);
  return sidesCutBy(span, nodes);
}

/** Whether an event starts or ends a fault, for an observer that must act at that instant. */
export const faultChangeOf = ({ kind }: Pick<TraceEvent, "kind">): "fault" | "faultEnd" | undefined =>
  kind === "fault" || kind === "faultEnd" ? kind : undefined;
