/**
 * The nodes' network cards. All the links of a node share its bandwidth, so each node has one queue of outgoing
 * messages and one of incoming messages. The card transmits the oldest message of a queue while the others wait: at
 * 1 MB/s, three messages of 1 kB that enter together leave after 1, 2 and 3 ms.
 *
 * Unlike a `Pipe`, a card times only the message that it is transmitting. A `throttle` fault, which changes the
 * bandwidth, therefore also applies to the messages that already wait.
 */
import { Fifo } from "../../data/fifo.ts";
import { LONGEST_SAMPLE_NS } from "../../kernel/distribution.ts";
import type { World } from "../world.ts";
import { bytesOf, type Flight } from "./message.ts";

export type CardWorld = Pick<World, "cancel" | "config" | "meterOf" | "nameOf" | "now" | "post" | "schedule">;

type Direction = "out" | "in";

/** A card has finished transmitting the oldest message of one direction. */
export interface CardEvent {
  readonly type: "card";
  readonly node: number;
  readonly direction: Direction;
}

interface QueuedMessage {
  readonly flight: Flight;
  readonly bytes: number;
  /** When it joined the queue, and how many messages were ahead of it. */
  readonly sinceNs: number;
  readonly ahead: number;
}

interface Queue {
  /** Scheduled for the end of each transmission. It also says whose queue this is. */
  readonly event: CardEvent;
  readonly messages: Fifo<QueuedMessage>;
  /** The total size of the messages behind the oldest. */
  waitingBytes: number;
  /** The handle and the time of the event that ends the current transmission. */
  timer: number;
  endNs: number;
  /** The longest time that a message has spent in it since the bandwidth last changed. */
  longestNs: number;
}

interface Throttle {
  readonly fault: number;
  readonly nodes: readonly number[];
  /** In bytes a second. */
  readonly bandwidth: number;
}

export class Cards {
  readonly #world: CardWorld;
  /** By node. Clients have no card. */
  readonly #queues: readonly Readonly<Record<Direction, Queue>>[];
  #throttles: readonly Throttle[];

  /** `original` is given when the world is being copied. */
  constructor(world: CardWorld, original?: Cards) {
    this.#world = world;
    this.#throttles = original ? original.#throttles : [];
    this.#queues = world.config.nodes.map((_, node) => {
      const copied = original && original.#queues[node];
      return { out: newQueue(node, "out", copied?.out), in: newQueue(node, "in", copied?.in) };
    });
  }

  /** Queues a message. Returns false if it passes at once instead, because its endpoint has no limit. */
  enter(flight: Flight, direction: Direction): boolean {
    const node = direction === "out" ? flight.from : flight.to;
    const queue = this.#queues[node]?.[direction];
    if (queue === undefined || flight.from === flight.to) return false;

    const ahead = queue.messages.length;
    if (ahead === 0 && this.#bandwidthOf(node) === Infinity) return false;

    const bytes = bytesOf(flight.body);
    queue.messages.push({ flight, bytes, sinceNs: this.#world.now, ahead });
    if (ahead === 0) this.#startTransmission(queue, bytes);
    else queue.waitingBytes += bytes;
    return true;
  }

  /** Starts the next transmission, and passes the finished message on. */
  onEvent({ node, direction }: CardEvent): void {
    const { post, now } = this.#world;
    const queue = this.#queues[node]![direction];
    const finished = queue.messages.shift()!;
    queue.longestNs = Math.max(queue.longestNs, now - finished.sinceNs);

    const next = queue.messages.first;
    if (next !== undefined) {
      // The bandwidth may have changed meanwhile, so the wait is known only now.
      post.waits(next.flight, next.ahead, now - next.sinceNs);
      queue.waitingBytes -= next.bytes;
      this.#startTransmission(queue, next.bytes);
    }

    if (direction === "out") post.enterLink(finished.flight);
    else post.handOver(finished.flight);
  }

  /** How long a new message would wait, in the busier direction. */
  backlogNs(node: number): number {
    let longestNs = 0;
    for (const queue of this.#busyQueuesOf(node)) {
      const transmittingNs = queue.endNs - this.#world.now;
      longestNs = Math.max(longestNs, transmittingNs + this.#transmissionNs(node, queue.waitingBytes));
    }
    return longestNs;
  }

  /** The longest delay that a throttle of this node has caused, or would cause now. 0 without a throttle. */
  throttledDelayNs(node: number): number {
    if (!this.#throttles.some(({ nodes }) => nodes.includes(node))) return 0;

    const queues = this.#queues[node]!;
    return Math.max(queues.in.longestNs, queues.out.longestNs, this.backlogNs(node));
  }

  /** Sets a fault's limit in bytes a second. Without one, it ends that fault. */
  limit(fault: number, nodes: readonly number[], bandwidth?: number): void {
    // Transmissions in progress stop at the old speed, and their remainder continues at the new one.
    const busyQueues = nodes.flatMap((node) => this.#busyQueuesOf(node));
    const stopped = busyQueues.map((queue) => ({ queue, bytesLeft: this.#stopTransmission(queue) }));

    const others = this.#throttles.filter((throttle) => throttle.fault !== fault);
    this.#throttles = bandwidth === undefined ? others : [...others, { fault, nodes, bandwidth }];

    for (const { queue, bytesLeft } of stopped) this.#startTransmission(queue, bytesLeft);
    for (const queue of nodes.flatMap((node) => Object.values(this.#queues[node]!))) queue.longestNs = 0;
  }

  /** Drops the queued messages of a crashed node. */
  onCrash(node: number, isMachineUp: boolean): void {
    for (const queue of Object.values(this.#queues[node] ?? {})) {
      if (queue.messages.length === 0) continue;
      // A machine that stays up still sends what its process wrote.
      if (isMachineUp && queue.event.direction === "out") continue;

      this.#stopTransmission(queue);
      queue.waitingBytes = 0;
      while (queue.messages.length > 0) {
        const { flight } = queue.messages.shift()!;
        this.#world.post.drop(flight, "reset", -1);
      }
    }
  }

  #busyQueuesOf(node: number): Queue[] {
    return Object.values(this.#queues[node]!).filter(({ messages }) => messages.length > 0);
  }

  #startTransmission(queue: Queue, bytes: number): void {
    const durationNs = this.#transmissionNs(queue.event.node, bytes);
    queue.endNs = this.#world.now + durationNs;
    queue.timer = this.#world.schedule(durationNs, queue.event);
    this.#bookBusyTime(queue, 1);
  }

  /** Returns the bytes that are left of the oldest message. */
  #stopTransmission(queue: Queue): number {
    this.#world.cancel(queue.timer);
    this.#bookBusyTime(queue, -1);

    const leftNs = queue.endNs - this.#world.now;
    if (leftNs === 0) return 0; // With an infinite bandwidth, the product would be NaN.
    return (leftNs * this.#bandwidthOf(queue.event.node)) / 1e9;
  }

  /** Adds the rest of the current transmission to the card's utilization (1), or takes it back (-1). */
  #bookBusyTime({ event, endNs }: Queue, share: 1 | -1): void {
    const name = this.#world.nameOf(event.node);
    const linkName = event.direction === "out" ? `${name}→all` : `all→${name}`;
    this.#world.meterOf?.("link", linkName)?.book(this.#world.now, endNs, share);
  }

  #transmissionNs(node: number, bytes: number): number {
    return Math.min(LONGEST_SAMPLE_NS, Math.ceil((bytes * 1e9) / this.#bandwidthOf(node)));
  }

  /** The lowest limit applies. */
  #bandwidthOf(node: number): number {
    let lowest = this.#world.config.network.nodeBandwidth ?? Infinity;
    for (const { nodes, bandwidth } of this.#throttles) {
      if (nodes.includes(node)) lowest = Math.min(lowest, bandwidth);
    }
    return lowest;
  }
}

function newQueue(node: number, direction: Direction, copied: Queue | undefined): Queue {
  if (copied !== undefined) return { ...copied, messages: new Fifo(copied.messages) };

  const event = { type: "card", node, direction } as const;
  return { event, waitingBytes: 0, timer: 0, endNs: 0, longestNs: 0, messages: new Fifo() };
}
