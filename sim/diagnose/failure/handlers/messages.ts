/**
 * An index of the messages in a range of a trace: when each was sent, and whether it was delivered, lost, late or
 * overtaken. A message has a `send` event, and an "end": its first `deliver` event, or else its `drop`.
 *
 * It also follows each node's disk syncs, because a node holds back its messages until its `persist` is on the disk.
 */
import { endpointName } from "../../../explain/names.ts";
import { equal } from "../../../protocol.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { EventLookup } from "../../../trace/lookup.ts";
import type { Call, HandlerEffect } from "./calls.ts";
import { addTo, type Slice } from "./slice.ts";

/** How a message or a request reached its handler. */
export interface Arrival {
  readonly sentNs: number;
  readonly isLate?: boolean;
  readonly isDuplicate?: boolean;
  /** The type of an earlier message on its link that was still in flight. */
  readonly overtakes?: string | undefined;
  /** The type of a later message on its link that arrived first. */
  readonly overtakenBy?: string | undefined;
}

/** No faster message counts as late. */
const MIN_LATE_NS = 5_000_000;

export class Messages {
  readonly drops: TraceEvent[] = [];
  /** The crashes that came between a `persist` and the end of its sync. */
  readonly interruptedSyncs: { readonly crash: TraceEvent; readonly sinceNs: number }[] = [];
  /** A message that takes longer is late: three times the median delay. */
  readonly lateNs: number;

  readonly #events: EventLookup;
  readonly #slice: Slice;
  /** By the event of the call that sent them. */
  readonly #sends = new Map<number, TraceEvent[]>();
  /** By the id of a send. */
  readonly #ends = new Map<number, TraceEvent>();
  /** By link: the sends of the messages in flight. */
  readonly #inFlight = new Map<string, TraceEvent[]>();
  /** By the id of a send: the send of the other message. */
  readonly #overtakes = new Map<number, TraceEvent>();
  readonly #overtakenBy = new Map<number, TraceEvent>();
  /** Those of the messages that were delivered to another node. */
  readonly #delaysNs: number[] = [];

  /** By node: when each unfinished sync was requested. */
  readonly #pendingSyncs = new Map<number, readonly number[]>();
  /** The events that occurred on a node while a `persist` was not yet on its disk. */
  readonly #eventsDuringSync = new Set<number>();

  /** Reads the events with the ids `from` to `until`. */
  constructor(events: EventLookup, slice: Slice, from: number, until: number) {
    this.#events = events;
    this.#slice = slice;

    for (let id = from; id <= Math.min(until, events.count - 1); id += 1) {
      const event = events.at(id)!;
      this.#followSyncs(id, event);
      if (event.kind === "send") this.#onSend(id, event);
      else if (event.kind === "deliver" || event.kind === "drop") this.#onEnd(event);
    }

    const sortedNs = this.#delaysNs.sort((a, b) => a - b);
    const medianNs = sortedNs[Math.floor((sortedNs.length - 1) / 2)] ?? 0;
    this.lateNs = Math.max(MIN_LATE_NS, 3 * medianNs);
  }

  arrivalOf(call: Call): Arrival {
    const event = this.#events.at(call.event)!;
    const isReceipt = event.kind === "deliver" && (call.hook === "onMessage" || call.hook === "onRequest");
    const send = isReceipt ? this.#events.sendOf(event) : undefined;
    if (send === undefined) return { sentNs: event.time };

    return {
      sentNs: send.time,
      isLate: event.time - send.time > this.lateNs,
      isDuplicate: this.#isRepeat(event, send),
      overtakes: this.#typeIfOrderMatters(this.#overtakes.get(send.id), call),
      overtakenBy: this.#typeIfOrderMatters(this.#overtakenBy.get(send.id), call),
    };
  }

  /**
   * The events of a message or a reply that a call sent. Without `send`, it has not left its node. Without `end`, it is
   * in flight.
   */
  fateOf(call: Call, effect: HandlerEffect) {
    const send = this.#sends.get(call.event)?.find((candidate) => this.#isSendOf(effect, candidate));
    return { send, end: send && this.#ends.get(send.id) };
  }

  /** Whether a reply to a client still waited for its node's disk at the failure, or when the node crashed. */
  isHeld(call: Call, effect: HandlerEffect): boolean {
    if (effect.method !== "reply") return false;
    const [request] = effect.args;
    if (!this.#events.trace.header.clients.includes(request.client)) return false;

    const persists = call.effects.some(({ method, args }) => method === "persist" && !args[0]?.background);
    const waitsForDisk = persists || this.#eventsDuringSync.has(call.event);
    return waitsForDisk && this.fateOf(call, effect).send === undefined;
  }

  /** Whether the message had already arrived. The network's copy may overtake the original. */
  #isRepeat(delivery: TraceEvent, send: TraceEvent): boolean {
    const first = this.#ends.get(send.id);
    return first !== undefined && first.id < delivery.id;
  }

  #followSyncs(id: number, event: TraceEvent): void {
    const pending = this.#pendingSyncs.get(event.node) ?? [];
    switch (event.kind) {
      case "persist":
        // However many calls of `persist` come during a sync, they need only one more.
        this.#pendingSyncs.set(event.node, [...pending, event.time].slice(0, 2));
        break;
      case "synced":
        this.#pendingSyncs.set(event.node, pending.slice(1));
        break;
      case "crash":
        this.#pendingSyncs.delete(event.node);
        if (pending.length > 0) this.interruptedSyncs.push({ crash: event, sinceNs: pending[0]! });
        break;
      default:
        if (pending.length > 0) this.#eventsDuringSync.add(id);
    }
  }

  #onSend(id: number, send: TraceEvent): void {
    addTo(this.#inFlight, linkOf(send), send);
    const [sender] = this.#slice.callsBehind(id);
    addTo(this.#sends, sender?.event ?? -1, send);
  }

  #onEnd(end: TraceEvent): void {
    if (end.kind === "drop") this.drops.push(end);
    const send = this.#events.sendOf(end);
    if (send === undefined) return;
    const wasDelivered = this.#ends.get(send.id)?.kind === "deliver";
    if (wasDelivered) return;

    this.#ends.set(send.id, end);
    const stillInFlight = this.#inFlight.get(linkOf(send))?.filter(({ id }) => id !== send.id) ?? [];
    this.#inFlight.set(linkOf(send), stillInFlight);
    if (end.kind !== "deliver") return;

    for (const earlier of stillInFlight.filter(({ id }) => id < send.id)) {
      this.#overtakes.set(send.id, earlier);
      this.#overtakenBy.set(earlier.id, send);
    }
    if (end.node !== end.peer) this.#delaysNs.push(end.time - send.time);
  }

  /** The type of the other message, unless it was lost, or neither handler uses a field that the other changes. */
  #typeIfOrderMatters(otherSend: TraceEvent | undefined, call: Call): string | undefined {
    if (otherSend === undefined) return undefined;
    const end = this.#ends.get(otherSend.id);
    if (end === undefined) return otherSend.name;
    if (end.kind !== "deliver") return undefined;

    const otherCalls = this.#slice.callsBehind(end.id);
    const conflicts = otherCalls.some((other) => changesFieldOf(other, call) || changesFieldOf(call, other));
    return conflicts ? otherSend.name : undefined;
  }

  #isSendOf({ method, args }: HandlerEffect, send: TraceEvent): boolean {
    if (method === "reply") {
      const [request] = args;
      return send.name === "reply" && send.operation === request.operation;
    }

    const [address, message] = args;
    const receiver = endpointName(send.peer, this.#events.trace.header);
    const isToReceiver = address === receiver || address.startsWith(`${receiver}.`);
    return isToReceiver && equal(send.data, message);
  }
}

const linkOf = ({ node, peer }: TraceEvent): string => `${node} ${peer}`;

/** Whether `writer` changes a field that `user` reads or changes. */
function changesFieldOf(writer: Call, user: Call): boolean {
  const isUsed = (field: string): boolean =>
    user.reads.has(field) || user.writes.some((write) => write.field === field);
  return writer.writes.some(({ field }) => isUsed(field));
}
