/**
 * Keeps each connection's messages in order at the receiver, whether they travel whole or as packets. Call `add` when
 * a message is sent, `holds` when it arrives, and `remove` when it is delivered or dropped. A *lane* is the queue of
 * one direction of a connection.
 */
import type { Flight } from "../message.ts";

/** One direction of a connection. Its messages in flight form a list, of which only the first can be delivered. */
interface DirectionQueue {
  /** The ids at the list's ends. -1 if it is empty. */
  first: number;
  last: number;
}

interface QueuedMessage {
  readonly lane: DirectionQueue;
  readonly sentNs: number;
  /** The id of the next message, or -1. */
  next: number;
  /** The message, once it has arrived early. */
  early: Flight | undefined;
  /** It was delivered or dropped, and stays in the list until it is the first. */
  isGone: boolean;
}

/** A direction is encoded as `from * ENDPOINTS + to`. */
const ENDPOINTS = 2 ** 20;

export class Order {
  /** By the messages' ids. */
  readonly #places = new Map<number, QueuedMessage>();
  /** The lanes that take new messages, by their connection's name and their direction. */
  readonly #lanes = new Map<string, Map<number, DirectionQueue>>();

  has({ id }: Flight): boolean {
    return this.#places.get(id)?.isGone === false;
  }

  add({ id, from, to }: Flight, name: string, nowNs: number): void {
    let lanes = this.#lanes.get(name);
    if (lanes === undefined) {
      lanes = new Map();
      this.#lanes.set(name, lanes);
    }
    let lane = lanes.get(from * ENDPOINTS + to);
    if (lane === undefined) {
      lane = { first: -1, last: -1 };
      lanes.set(from * ENDPOINTS + to, lane);
    }

    if (lane.first < 0) lane.first = id;
    else this.#places.get(lane.last)!.next = id;
    lane.last = id;
    this.#places.set(id, { lane, sentNs: nowNs, next: -1, early: undefined, isGone: false });
  }

  /** When the oldest message was sent that a new one would wait for. Infinity if there is none. */
  oldestNs({ from, to }: Flight, name: string): number {
    const lane = this.#lanes.get(name)?.get(from * ENDPOINTS + to);
    return this.#places.get(lane?.first ?? -1)?.sentNs ?? Infinity;
  }

  /** True if the message has overtaken another, and now waits for it. */
  holds(flight: Flight): boolean {
    const place = this.#places.get(flight.id)!;
    if (place.lane.first === flight.id) return false;
    place.early = flight;
    return true;
  }

  /** The message was delivered or dropped. Returns the one that waited only for it. */
  remove({ id }: Flight): Flight | undefined {
    let place = this.#places.get(id);
    if (place === undefined) return undefined;
    place.isGone = true;
    const { lane } = place;
    if (lane.first !== id) return undefined;
    while (place?.isGone === true) {
      this.#places.delete(lane.first);
      lane.first = place.next;
      place = this.#places.get(lane.first);
    }
    return place?.early;
  }

  /** Later messages take a new connection, so they wait for none of these. */
  reopen({ from, to }: Flight, name: string): void {
    this.#lanes.get(name)?.delete(from * ENDPOINTS + to);
    this.#lanes.get(name)?.delete(to * ENDPOINTS + from);
  }

  onCrash(endpoint: number): void {
    for (const lanes of this.#lanes.values()) {
      for (const direction of lanes.keys()) {
        if (direction % ENDPOINTS === endpoint || Math.floor(direction / ENDPOINTS) === endpoint) {
          lanes.delete(direction);
        }
      }
    }
  }

  copy(): Order {
    const copy = new Order();
    const copies = new Map<DirectionQueue, DirectionQueue>();
    const copyOf = (lane: DirectionQueue): DirectionQueue =>
      copies.get(lane) ?? copies.set(lane, { ...lane }).get(lane)!;
    for (const [id, place] of this.#places) copy.#places.set(id, { ...place, lane: copyOf(place.lane) });
    for (const [name, lanes] of this.#lanes) {
      copy.#lanes.set(name, new Map(Array.from(lanes, ([direction, lane]) => [direction, copyOf(lane)])));
    }
    return copy;
  }
}
