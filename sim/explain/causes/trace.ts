/** What caused each event, in columns. A run and the replay both fill it, so they find the same causes. */
import { firstWhere } from "../../record/copies/notes.ts";
import { ELECTED, withinPart } from "../../record/leaders.ts";
import type { EventKind, TraceEvent, TraceSink } from "../../trace/event.ts";
import { CUT_LINK, isCutLink } from "../links.ts";
import { endpointName, type Names } from "../names.ts";

/** Later events are left out. These take about 30 MB. */
export const MOST_INDEXED = 600_000;
/** How many events one scan reads. */
const MOST_SCANNED = 60_000;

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

const CAUSE = 0;
const NODE = 1;
const PEER = 2;
const MESSAGE = 3;
const OPERATION = 4;
/** The rows of an event's last effect, and of the previous effect of its own cause. 0 is none. */
const LAST_EFFECT = 5;
const SIBLING = 6;
const FAULT = 7;
const WIDTH = 8;

const pairOf = (a: number, b: number): number => Math.min(a, b) * 2 ** 20 + Math.max(a, b);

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
  #numbers = new Int32Array(WIDTH * 4096);
  #times = new Float64Array(4096);
  readonly #kinds: EventKind[] = [];
  readonly #eventNames: string[] = [];
  /** The faults that cut a link. The trace records their drops as ordinary packet loss. */
  readonly #cutLinks = new Set<number>();
  readonly #reasons = new Map<number, string>();
  /** By pair of endpoints: the events at which a packet between them was lost. */
  readonly #losses = new Map<number, number[]>();

  constructor(names: Names, first = 0) {
    this.#names = names;
    this.first = first;
  }

  get last(): number {
    return this.first + this.#kinds.length - 1;
  }

  event(event: TraceEvent): void {
    const row = this.#kinds.length;
    if (row === MOST_INDEXED) return;
    if (row === this.#times.length) this.#grow();
    const { id, kind, cause, node, peer } = event;
    const numbers = this.#numbers;
    const at = WIDTH * row;
    numbers[at + CAUSE] = cause;
    numbers[at + NODE] = node;
    numbers[at + PEER] = peer;
    numbers[at + MESSAGE] = event.message;
    numbers[at + OPERATION] = event.operation;
    numbers[at + FAULT] = event.fault;
    if (cause >= this.first && cause < id) {
      const effect = WIDTH * (cause - this.first) + LAST_EFFECT;
      numbers[at + SIBLING] = numbers[effect]!;
      numbers[effect] = row;
    }
    this.#times[row] = event.time;
    this.#kinds.push(kind);
    this.#eventNames.push(event.name);
    if (kind !== "deliver" && (kind !== "send" || this.isClient(peer))) this.#note(event);
  }

  #note({ id, kind, node, peer, name, reason, fault, data }: TraceEvent): void {
    if (kind === "fault" && isCutLink(name, Object(data))) this.#cutLinks.add(fault);
    if (kind === "drop") this.#reasons.set(id, reason === "loss" && this.#cutLinks.has(fault) ? CUT_LINK : reason);
    else if (kind === "fault") this.faults.set(fault, id);
    else if (kind === "send" && Object(data).type === REDIRECT) this.#reasons.set(id, REDIRECT);
    else if (kind === "crash" || kind === "pause" || kind === "resume") this.stops.push(this.at(id)!);
    else if (kind === "emit" && (withinPart(name) === ELECTED || withinPart(name) === "election.started"))
      this.elections.push({ ...this.at(id)!, isWon: withinPart(name) === ELECTED, term: Object(data).term });
    else if (kind === "packetLoss") {
      const pair = pairOf(node, peer);
      if (!this.#losses.has(pair)) this.#losses.set(pair, []);
      this.#losses.get(pair)!.push(id);
    }
  }

  #grow(): void {
    const numbers = new Int32Array(WIDTH * Math.min(MOST_INDEXED, 4 * this.#times.length));
    const times = new Float64Array(numbers.length / WIDTH);
    numbers.set(this.#numbers);
    times.set(this.#times);
    this.#numbers = numbers;
    this.#times = times;
  }

  nameOf(endpoint: number): string {
    return endpointName(endpoint, this.#names);
  }

  isClient(endpoint: number): boolean {
    return endpoint >= this.#names.nodes.length;
  }

  at(id: number): CausalEvent | undefined {
    const row = id - this.first;
    const kind = this.#kinds[row];
    if (kind === undefined) return undefined;
    return {
      id,
      kind,
      time: this.#times[row]!,
      cause: this.#field(id, CAUSE),
      node: this.#field(id, NODE),
      peer: this.#field(id, PEER),
      message: this.#field(id, MESSAGE),
      operation: this.#field(id, OPERATION),
      fault: this.#field(id, FAULT),
      name: this.#eventNames[row]!,
      reason: this.#reasons.get(id) ?? "",
    };
  }

  #field(id: number, field: number): number {
    return this.#numbers[WIDTH * (id - this.first) + field] ?? 0;
  }

  effectsOf(id: number): CausalEvent[] {
    const effects: CausalEvent[] = [];
    for (let row = this.#field(id, LAST_EFFECT); row > 0; row = this.#field(this.first + row, SIBLING))
      effects.push(this.at(this.first + row)!);
    return effects.reverse();
  }

  /** Its delivery or drop. It may pass an inbox on the way. */
  endOf(send: CausalEvent): CausalEvent | undefined {
    for (const effect of this.effectsOf(send.id)) {
      if (effect.message !== send.message) continue;
      const end = effect.kind === "deliver" || effect.kind === "drop" ? effect : this.endOf(effect);
      if (end !== undefined) return end;
    }
    return undefined;
  }

  /** Whether it left later than its handler ran, when a sync ended. A send names only that handler as its cause. */
  isHeldBySync({ id, node, time, cause }: CausalEvent): boolean {
    if (this.#times[cause - this.first] === time) return false;
    for (let at = id; this.#times[at - this.first] === time; at -= 1) if (this.#is(at, "synced", node)) return true;
    return false;
  }

  /** The last event, up to this one, in which a fault acted on a node or on a message to it, or else from it. */
  lastFaultAt(node: number, upTo: number): CausalEvent | undefined {
    for (const end of [NODE, PEER])
      for (let id = upTo; id >= this.first; id -= 1)
        if (this.#field(id, FAULT) >= 0 && this.#field(id, end) === node) return this.at(id);
    return undefined;
  }

  /** For each sender, the last message that a node received up to this event. The latest comes first. */
  lastDeliveriesTo(node: number, upTo: number): CausalEvent[] {
    const bySender = new Map<number, CausalEvent>();
    for (let id = upTo; id >= Math.max(this.first, upTo - MOST_SCANNED); id -= 1)
      if (this.#is(id, "deliver", node) && !bySender.has(this.#field(id, PEER)))
        bySender.set(this.#field(id, PEER), this.at(id)!);
    return [...bySender.values()];
  }

  /** The sends between two events. An endpoint that is undefined matches all. */
  sendsBetween(after: number, before: number, from?: number, to?: number): CausalEvent[] {
    const sends: CausalEvent[] = [];
    const end = Math.min(before, after + MOST_SCANNED, this.last + 1);
    for (let id = after + 1; id < end; id += 1) if (this.#is(id, "send", from, to)) sends.push(this.at(id)!);
    return sends;
  }

  #is(id: number, kind: EventKind, node?: number, peer?: number): boolean {
    return (
      this.#kinds[id - this.first] === kind &&
      (node === undefined || this.#field(id, NODE) === node) &&
      (peer === undefined || this.#field(id, PEER) === peer)
    );
  }

  /** The client's sends for an operation, and the event that ended it. */
  courseOf({ id: invoke, node, operation }: CausalEvent): { attempts: CausalEvent[]; end: CausalEvent | undefined } {
    const attempts: CausalEvent[] = [];
    for (let id = invoke + 1, { last } = this; id <= last; id += 1) {
      if (this.#field(id, OPERATION) !== operation || this.#field(id, NODE) !== node) continue;
      const event = this.at(id)!;
      if (event.kind === "send") attempts.push(event);
      else if (event.kind === "ok" || event.kind === "fail" || event.kind === "info") return { attempts, end: event };
    }
    return { attempts, end: undefined };
  }

  /**
   * Whether its connection lost a packet before the event `until`, and after the link's last delivered message was
   * sent. Either direction counts, because a lost acknowledgement stalls the sender too.
   */
  isRetransmitted({ id, node, peer }: CausalEvent, until: number): boolean {
    const losses = this.#losses.get(pairOf(node, peer));
    const loss = losses?.[firstWhere(losses, (one) => one >= until) - 1];
    if (loss === undefined || loss > id) return loss !== undefined;
    for (let at = id; at > Math.max(loss, id - MOST_SCANNED); at -= 1)
      if (this.#is(at, "deliver", peer, node)) return this.#field(at, CAUSE) < loss;
    return id - loss < MOST_SCANNED;
  }
}
