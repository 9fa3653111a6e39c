/**
 * Estimates which acknowledged writes lost a conflict under last-writer-wins, from the protocol's hook `timestampOf`.
 *
 * Each time that a write's message reaches a node, this compares the key's timestamp there before and after the handler.
 * That gives each key a list of versions, one for each timestamp. A version survives if it is the newest, or was
 * overwritten by a write that had seen it. The writes of every other version were discarded.
 *
 * For example, n1 and n2 are partitioned, and acknowledge x = 1 at timestamp 10 and x = 2 at timestamp 12. After the
 * partition, replication replaces 10 with 12 on n1. The second write had not seen the first, so x = 1 was discarded.
 */
import { getOrAdd } from "../../../data/maps.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import { VERSION, type Annotation, type TraceEvent, type TraceSink } from "../../../trace/event.ts";

type TimestampAt = (node: number, key: string) => number | undefined;

interface Write {
  readonly key: string;
  readonly client: number;
  readonly invokeEvent: number;
  /** A node has stored it. */
  isStored: boolean;
  /** A node has sent `ok` to its client. */
  isAnswered: boolean;
  /** Another copy of its request may still arrive. */
  isRepeated: boolean;
  /** The key's timestamp on the node that last received its request, after the handler. */
  timestamp?: number | undefined;
}

/** The writes to one key that have one timestamp. At most one of them can win. */
interface Version {
  /** The events that invoked the acknowledged ones, in the order of acknowledgement. */
  readonly acknowledged: number[];
  firstAckEvent: number;
  /** A write that had seen it replaced it. */
  isOverwritten: boolean;
}

interface Delivery {
  readonly write: Write;
  readonly node: number;
  /** It came from the client, and not from another node. */
  readonly isRequest: boolean;
  readonly timestampBefore: number | undefined;
}

interface Acknowledgement {
  readonly write: Write;
  readonly event: number;
  timestamp: number | undefined;
}

export class TimestampConflicts implements TraceSink {
  readonly takesAnnotations = "lines";
  readonly #timestampAt: TimestampAt;
  /** By operation. */
  readonly #writes = new Map<number, Write>();
  /** By key, and then by timestamp. */
  readonly #versions = new Map<string, Map<number, Version>>();

  // A sink gets an event before its handler runs and before its annotations. So these wait for the next event.
  #lastDelivery: Delivery | undefined;
  #lastAck: Acknowledgement | undefined;

  constructor(timestampAt: TimestampAt) {
    this.#timestampAt = timestampAt;
  }

  event({ id, kind, operation, node, peer, name, key, attempt, data }: TraceEvent): void {
    this.#completeLastEvent();

    if (kind === "invoke" && !isReadOnly(name)) {
      const invoked = { key, client: node, invokeEvent: id, isStored: false, isAnswered: false, isRepeated: false };
      this.#writes.set(operation, invoked);
    }
    const write = operation < 0 ? undefined : this.#writes.get(operation);
    if (write === undefined) return;

    if (kind === "duplicate" || attempt > 1) write.isRepeated = true;
    if (kind === "deliver" && node !== write.client) {
      const timestampBefore = this.#timestampAt(node, write.key);
      this.#lastDelivery = { write, node, isRequest: peer === write.client, timestampBefore };
    } else if (kind === "send" && peer === write.client) {
      write.isAnswered ||= Object(data).type === "ok";
    } else if (kind === "ok") {
      this.#lastAck = { write, event: id, timestamp: write.timestamp };
    }

    const hasEnded = kind === "ok" || kind === "fail";
    if (hasEnded && !write.isRepeated) this.#writes.delete(operation);
  }

  /** If the acknowledgement reports the write's version, that replaces the timestamp that was read from the node. */
  annotation(annotation: Annotation): void {
    const ack = this.#lastAck;
    if (annotation.type !== "log" || annotation.level !== VERSION || annotation.event !== ack?.event) return;

    const [timestamp] = [annotation.fields as unknown].flat();
    if (typeof timestamp === "number") ack.timestamp = timestamp;
  }

  /** The events that invoked the discarded writes. Undefined if no write with a timestamp was acknowledged. */
  discarded(): number[] | undefined {
    this.#completeLastEvent();

    let discarded: number[] | undefined;
    for (const versions of this.#versions.values()) {
      const newestFirst = [...versions.keys()].sort((a, b) => b - a);
      for (const [rank, timestamp] of newestFirst.entries()) {
        const { acknowledged, isOverwritten } = versions.get(timestamp)!;
        if (acknowledged.length === 0) continue;

        // If several writes have the same timestamp, the first to be acknowledged is assumed to have won.
        const hasWinner = rank === 0 || isOverwritten;
        discarded ??= [];
        discarded.push(...(hasWinner ? acknowledged.slice(1) : acknowledged));
      }
    }
    return discarded;
  }

  #completeLastEvent(): void {
    if (this.#lastDelivery !== undefined) this.#afterHandler(this.#lastDelivery);
    this.#lastDelivery = undefined;

    const ack = this.#lastAck;
    if (ack?.timestamp !== undefined) {
      const version = this.#ensureVersion(ack.write.key, ack.timestamp);
      version.acknowledged.push(ack.write.invokeEvent);
      version.firstAckEvent = Math.min(version.firstAckEvent, ack.event);
    }
    this.#lastAck = undefined;
  }

  #afterHandler({ write, node, isRequest, timestampBefore }: Delivery): void {
    const timestamp = this.#timestampAt(node, write.key);
    if (isRequest) write.timestamp = timestamp;
    if (timestamp === undefined || timestamp <= (timestampBefore ?? -Infinity)) return;

    this.#ensureVersion(write.key, timestamp);
    if (timestampBefore !== undefined) {
      const replaced = this.#ensureVersion(write.key, timestampBefore);
      const isWhereWriteBegan = isRequest || !write.isStored;
      // Overlapping quorums order two writes that are not concurrent, even if the coordinator's own replica lags.
      const isOrderedByQuorum = !write.isAnswered && replaced.firstAckEvent < write.invokeEvent;
      if (isWhereWriteBegan || isOrderedByQuorum) replaced.isOverwritten = true;
    }
    write.isStored = true;
  }

  #ensureVersion(key: string, timestamp: number): Version {
    const versions = getOrAdd(this.#versions, key, () => new Map());
    return getOrAdd(versions, timestamp, () => ({ acknowledged: [], firstAckEvent: Infinity, isOverwritten: false }));
  }
}
