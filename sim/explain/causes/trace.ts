/**
 * An index of a trace's events that can be walked from effect to cause, and from cause to effect. `causes.ts` searches
 * it. A run and the replay both fill it, so they find the same causes.
 *
 * A trace can have hundreds of thousands of events, so they are stored in arrays and not as objects. An event's row is
 * its id minus the first id. An event's effects form a linked list, newest first:
 *
 *     row 4  timer    LAST_EFFECT = 6
 *     row 5  send     CAUSE = the timer    PREVIOUS_SIBLING = 0 (none)
 *     row 6  send     CAUSE = the timer    PREVIOUS_SIBLING = 5
 */
import { addTo } from "../../data/maps.ts";
import { firstWhere } from "../../record/copies/notes.ts";
import { ELECTED, withinPart } from "../../record/leaders.ts";
import type { EventKind, TraceEvent, TraceSink } from "../../trace/event.ts";
import { CUT_LINK, isCutLink } from "../links.ts";
import { endpointName, type Names } from "../names.ts";

/** Later events are left out. These take about 30 MB. */
export const MOST_INDEXED = 600_000;
/** How many events one scan reads. */
const MAX_SCANNED = 60_000;

export type CausalEvent = Pick<
  TraceEvent,
  "id" | "kind" | "time" | "cause" | "node" | "peer" | "message" | "operation" | "fault" | "name" | "reason"
>;

export interface ElectionEvent extends CausalEvent {
  readonly isWon: boolean;
  readonly term: unknown;
}

/** The `reason` of a send that redirects a client. */
export const REDIRECT = "redirect";

// The numeric columns of a row.
const CAUSE = 0;
const NODE = 1;
const PEER = 2;
const MESSAGE = 3;
const OPERATION = 4;
/** The row of the event's newest effect, or 0. */
const LAST_EFFECT = 5;
/** The row of the previous effect of the event's own cause, or 0. */
const PREVIOUS_SIBLING = 6;
const FAULT = 7;
const COLUMNS = 8;

const INITIAL_ROWS = 4096;

/** One number for two endpoints, in either order. */
const linkKey = (a: number, b: number): number => Math.min(a, b) * 2 ** 20 + Math.max(a, b);

export class CausalTrace implements TraceSink {
  readonly takesAnnotations = false;
  /** The starts and wins of elections. */
  readonly elections: ElectionEvent[] = [];
  /** Crashes, pauses and resumptions. */
  readonly stops: CausalEvent[] = [];
  /** By fault: the event of its start. */
  readonly faults = new Map<number, number>();
  /** The id of its first event. */
  readonly first: number;
  readonly #names: Names;

  /** `COLUMNS` numbers for each row. The next three have one element for each row. */
  #cells = new Int32Array(COLUMNS * INITIAL_ROWS);
  #times = new Float64Array(INITIAL_ROWS);
  readonly #kinds: EventKind[] = [];
  readonly #eventNames: string[] = [];

  /** By event. Only drops and redirects have one. */
  readonly #reasons = new Map<number, string>();
  /** The faults that cut a link. The trace records their drops as ordinary packet loss. */
  readonly #linkCuttingFaults = new Set<number>();
  /** By `linkKey`: the events at which a packet on that link was lost. */
  readonly #packetLosses = new Map<number, number[]>();

  constructor(names: Names, first = 0) {
    this.#names = names;
    this.first = first;
  }

  // Filling the index.

  event(event: TraceEvent): void {
    const row = this.#kinds.length;
    if (row === MOST_INDEXED) return;
    if (row === this.#times.length) this.#grow();

    const { id, kind, cause, node, peer } = event;
    const cells = this.#cells;
    const offset = COLUMNS * row;
    cells[offset + CAUSE] = cause;
    cells[offset + NODE] = node;
    cells[offset + PEER] = peer;
    cells[offset + MESSAGE] = event.message;
    cells[offset + OPERATION] = event.operation;
    cells[offset + FAULT] = event.fault;
    this.#times[row] = event.time;
    this.#kinds.push(kind);
    this.#eventNames.push(event.name);

    // The event becomes the head of its cause's list of effects.
    const isCauseIndexed = cause >= this.first && cause < id;
    if (isCauseIndexed) {
      const listHead = COLUMNS * (cause - this.first) + LAST_EFFECT;
      cells[offset + PREVIOUS_SIBLING] = cells[listHead]!;
      cells[listHead] = row;
    }

    const isPlainMessage = kind === "deliver" || (kind === "send" && !this.isClient(peer));
    if (!isPlainMessage) this.#addToSideTables(event);
  }

  #addToSideTables({ id, kind, node, peer, name, reason, fault, data }: TraceEvent): void {
    switch (kind) {
      case "fault":
        this.faults.set(fault, id);
        if (isCutLink(name, Object(data))) this.#linkCuttingFaults.add(fault);
        return;
      case "drop": {
        const isOnCutLink = reason === "loss" && this.#linkCuttingFaults.has(fault);
        this.#reasons.set(id, isOnCutLink ? CUT_LINK : reason);
        return;
      }
      case "send":
        if (Object(data).type === REDIRECT) this.#reasons.set(id, REDIRECT);
        return;
      case "crash":
      case "pause":
      case "resume":
        this.stops.push(this.at(id)!);
        return;
      case "emit": {
        const isWon = withinPart(name) === ELECTED;
        const isElection = isWon || withinPart(name) === "election.started";
        if (isElection) this.elections.push({ ...this.at(id)!, isWon, term: Object(data).term });
        return;
      }
      case "packetLoss": {
        const link = linkKey(node, peer);
        addTo(this.#packetLosses, link, id);
        return;
      }
    }
  }

  #grow(): void {
    const rows = Math.min(MOST_INDEXED, 4 * this.#times.length);
    const cells = new Int32Array(COLUMNS * rows);
    const times = new Float64Array(rows);
    cells.set(this.#cells);
    times.set(this.#times);
    this.#cells = cells;
    this.#times = times;
  }

  // Look-ups.

  /** The id of its last event. */
  get last(): number {
    return this.first + this.#kinds.length - 1;
  }

  nameOf(endpoint: number): string {
    return endpointName(endpoint, this.#names);
  }

  isClient(endpoint: number): boolean {
    return endpoint >= this.#names.nodes.length;
  }

  /** Undefined if that event is not in the index. */
  at(id: number): CausalEvent | undefined {
    const row = id - this.first;
    const kind = this.#kinds[row];
    if (kind === undefined) return undefined;
    return {
      id,
      kind,
      time: this.#times[row]!,
      cause: this.#cell(id, CAUSE),
      node: this.#cell(id, NODE),
      peer: this.#cell(id, PEER),
      message: this.#cell(id, MESSAGE),
      operation: this.#cell(id, OPERATION),
      fault: this.#cell(id, FAULT),
      name: this.#eventNames[row]!,
      reason: this.#reasons.get(id) ?? "",
    };
  }

  #cell(id: number, column: number): number {
    return this.#cells[COLUMNS * (id - this.first) + column] ?? 0;
  }

  #timeOf(id: number): number | undefined {
    return this.#times[id - this.first];
  }

  /** An endpoint that is undefined matches all. */
  #matches(id: number, kind: EventKind, node?: number, peer?: number): boolean {
    if (this.#kinds[id - this.first] !== kind) return false;
    if (node !== undefined && this.#cell(id, NODE) !== node) return false;
    return peer === undefined || this.#cell(id, PEER) === peer;
  }

  /** An event's direct effects, oldest first. */
  effectsOf(id: number): CausalEvent[] {
    const effects: CausalEvent[] = [];
    let row = this.#cell(id, LAST_EFFECT);
    while (row > 0) {
      const effectId = this.first + row;
      effects.push(this.at(effectId)!);
      row = this.#cell(effectId, PREVIOUS_SIBLING);
    }
    return effects.reverse();
  }

  /** A message's delivery or drop. It may pass an inbox on the way. */
  endOf(send: CausalEvent): CausalEvent | undefined {
    for (const effect of this.effectsOf(send.id)) {
      if (effect.message !== send.message) continue;
      if (effect.kind === "deliver" || effect.kind === "drop") return effect;

      const end = this.endOf(effect);
      if (end !== undefined) return end;
    }
    return undefined;
  }

  // Scans.

  /** Whether a pause of the node began in this period. Its length then says nothing about the node's disk. */
  pausesWithin(node: number, fromNs: number, untilNs: number): boolean {
    const pauses = this.stops.filter((stop) => stop.kind === "pause" && stop.node === node);
    return pauses.some(({ time }) => fromNs <= time && time < untilNs);
  }

  /**
   * Whether a message left only when a disk sync ended. A send names only its handler as its cause, so this looks for a
   * sync of its node at the same instant.
   */
  isHeldBySync(send: CausalEvent): boolean {
    const leftAtOnce = this.#timeOf(send.cause) === send.time;
    if (leftAtOnce) return false;

    for (let id = send.id; this.#timeOf(id) === send.time; id -= 1) {
      if (this.#matches(id, "synced", send.node)) return true;
    }
    return false;
  }

  /** The last event, up to this one, in which a fault acted on a node or on a message to it, or else from it. */
  lastFaultAt(node: number, upTo: number): CausalEvent | undefined {
    for (const column of [NODE, PEER]) {
      for (let id = upTo; id >= this.first; id -= 1) {
        const hasFault = this.#cell(id, FAULT) >= 0;
        if (hasFault && this.#cell(id, column) === node) return this.at(id);
      }
    }
    return undefined;
  }

  /** For each sender, the last message that a node received up to this event. The latest comes first. */
  lastDeliveriesTo(node: number, upTo: number): CausalEvent[] {
    const bySender = new Map<number, CausalEvent>();
    const oldest = Math.max(this.first, upTo - MAX_SCANNED);
    for (let id = upTo; id >= oldest; id -= 1) {
      if (!this.#matches(id, "deliver", node)) continue;
      const sender = this.#cell(id, PEER);
      if (!bySender.has(sender)) bySender.set(sender, this.at(id)!);
    }
    return [...bySender.values()];
  }

  /** The sends between two events. An endpoint that is undefined matches all. */
  sendsBetween(after: number, before: number, from?: number, to?: number): CausalEvent[] {
    const sends: CausalEvent[] = [];
    const end = Math.min(before, after + MAX_SCANNED, this.last + 1);
    for (let id = after + 1; id < end; id += 1) {
      if (this.#matches(id, "send", from, to)) sends.push(this.at(id)!);
    }
    return sends;
  }

  /** The client's sends for an operation, and the event that ended it. */
  courseOf(invocation: CausalEvent): { attempts: CausalEvent[]; end: CausalEvent | undefined } {
    const attempts: CausalEvent[] = [];
    const { last } = this;
    for (let id = invocation.id + 1; id <= last; id += 1) {
      if (this.#cell(id, OPERATION) !== invocation.operation || this.#cell(id, NODE) !== invocation.node) continue;

      const event = this.at(id)!;
      if (event.kind === "ok" || event.kind === "fail" || event.kind === "info") return { attempts, end: event };
      if (event.kind === "send") attempts.push(event);
    }
    return { attempts, end: undefined };
  }

  /**
   * Whether a message's connection lost a packet before the event `until`, and after the link's last delivered message
   * was sent. Either direction counts, because a lost acknowledgement stalls the sender too.
   */
  isRetransmitted(send: CausalEvent, until: number): boolean {
    const losses = this.#packetLosses.get(linkKey(send.node, send.peer)) ?? [];
    const lastLoss = losses[firstWhere(losses, (loss) => loss >= until) - 1];
    if (lastLoss === undefined) return false;
    if (lastLoss > send.id) return true;

    // The loss preceded this send. The link has recovered if a message that was sent after the loss has arrived.
    const scanEnd = Math.max(lastLoss, send.id - MAX_SCANNED);
    for (let id = send.id; id > scanEnd; id -= 1) {
      if (this.#matches(id, "deliver", send.peer, send.node)) return this.#cell(id, CAUSE) < lastLoss;
    }
    const hasScannedToLoss = send.id - lastLoss < MAX_SCANNED;
    return hasScannedToLoss;
  }
}
