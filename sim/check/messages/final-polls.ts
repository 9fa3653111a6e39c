/**
 * Final reads of a log. A message that was never polled may only be late, so it counts as lost only if a consumer read
 * its partition to the end after the sends were over.
 *
 * There are two kinds of poll. A plain poll names one log in its key, and some protocols answer it with the whole log.
 * A Jepsen consumer's poll has the key "", and returns the next batch from the partitions that the consumer owns.
 *
 * A poll is a final read of a partition if both hold:
 * 1. the harness marked it as final, or it started after the last acknowledged send was invoked (for a plain poll,
 *    its client's whole session must have started after that);
 * 2. it reached the end of that partition (see `#finalReads`).
 *
 * `invoked` and `returned` are positions in the history, and the outcome `info` means no response. A partition's
 * `polled` lists every message that a poll returned. `Whole` is an integer type for offsets.
 */
import { groupBy } from "../../data/group-by.ts";
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import type { Whole } from "../whole.ts";
import { type Message, type Partition, polledKeys, sentBy } from "./partitions.ts";

/** An acknowledged message that a final read should have returned. */
export interface Missing {
  readonly message: Message;
  readonly finalRead: Operation;
  /** Whether a poll had returned it before it disappeared. */
  readonly wasPolled: boolean;
}

export class FinalPolls {
  /** By key. Those under "" may cover any partition. */
  readonly #polls: ReadonlyMap<string, readonly Poll[]>;
  readonly #isPlain: (operation: Operation) => boolean;

  /** `isPlain` distinguishes the two kinds of poll. */
  constructor(operations: readonly Operation[], isPlain: (operation: Operation) => boolean) {
    const lastSend =
      operations.findLast((operation) => operation.outcome === "ok" && sentBy(operation).length > 0)?.invoked ?? -1;
    // In reverse, so that each client's first operation is the entry that stays.
    const sessionStarts = new Map(operations.toReversed().map(({ client, invoked }) => [client, invoked]));
    // A plain poll counts only in a new session. One that ran the workload may still be talking to a replica that
    // lags.
    const isAfterLastSend = (poll: Operation): boolean => {
      const startedAt = isPlain(poll) ? (sessionStarts.get(poll.client) ?? -1) : poll.invoked;
      return startedAt > lastSend;
    };

    const polls = pollsOf(operations).filter(
      ({ operation }) => operation.notes?.isFinal === true || isAfterLastSend(operation),
    );
    this.#polls = groupBy(polls, ({ operation }) => operation.key);
    this.#isPlain = isPlain;
  }

  /** The committed messages of a partition that its final reads should have returned, but did not. */
  missingFrom(partition: Partition): Missing[] {
    const batches = batchesOf(partition);
    const isWholeLog = partition.polled.every(({ operation }) => this.#isPlain(operation)) && returnsWholeLog(batches);
    const finalReads = this.#finalReads(partition, batches, isWholeLog);
    const finalRead = finalReads.at(-1);
    if (finalRead === undefined) return [];

    const polled = new Set(partition.polled.map(({ value }) => valueText(value)));
    const canDetectVanished = isWholeLog && this.#isPlain(finalRead);
    const hasVanished = canDetectVanished ? vanishedFrom(partition, new Set(finalReads)) : () => false;
    return committedIn(partition).flatMap((message) => {
      const wasPolled = polled.has(valueText(message.value));
      // A send without a response is here only if a poll proved that its transaction committed.
      const wasDue = message.operation.outcome === "info" || message.operation.returned < finalRead.invoked;
      const isMissing = wasDue && (!wasPolled || hasVanished(message));
      return isMissing ? [{ message, finalRead, wasPolled }] : [];
    });
  }

  /**
   * The polls that reached the end of a partition, in order of invocation.
   *
   * Usually a poll returns a limited batch. It has then reached the end if it is empty or marked as final, and no
   * later poll finds anything new.
   *
   * If polls return the whole log, a non-empty one counts too: if every batch starts at the same offset, or if it
   * ends where the same client's previous batch did.
   */
  #finalReads({ key, polled }: Partition, batches: Batches, isWholeLog: boolean): Operation[] {
    // By offset: when a poll first returned it. `lastDiscovery` is the last time that any poll found something new.
    const firstSightings = new Map(polled.toReversed().map(({ offset, operation }) => [offset, operation.returned]));
    const lastDiscovery = [...firstSightings.values()].reduce((latest, returned) => Math.max(latest, returned), -1);
    const allStartAtSameOffset = new Set([...batches.values()].map(({ first }) => first)).size === 1;

    const isAtEnd = (poll: Operation): boolean => {
      const batch = batches.get(poll);
      const isEmpty = batch === undefined;
      if (isWholeLog && this.#isPlain(poll)) return isEmpty || allStartAtSameOffset || batch.last === batch.reached;
      if (poll.returned < lastDiscovery) return false;
      return isEmpty || poll.notes?.isFinal === true;
    };

    return [...new Set([key, ""])]
      .flatMap((pollKey) => this.#polls.get(pollKey) ?? [])
      .flatMap(({ operation, covers }) => (covers(key) && isAtEnd(operation) ? [operation] : []))
      .sort((a, b) => a.invoked - b.invoked);
  }
}

interface Poll {
  readonly operation: Operation;
  /** Whether the poll would have returned the partition's messages. */
  readonly covers: (key: string) => boolean;
}

/**
 * The successful polls, each with the partitions that it covers. After `assign`, those are the assigned ones. After
 * `subscribe`, the broker chooses them, so only the partitions that the consumer's polls have named since then
 * count.
 */
function pollsOf(operations: readonly Operation[]): Poll[] {
  const hasAssignments = operations.some(({ f }) => f === "assign" || f === "subscribe");
  // By process and partition: the index of the first poll that covers it.
  const owned = new Map<number, Map<string, number>>();
  const polls: Poll[] = [];
  for (const operation of operations) {
    const { f, process, input, key, outcome } = operation;
    if (f === "assign" || f === "subscribe") {
      // An assigned partition is covered by every later poll, hence the index 0. A subscription starts with none.
      owned.set(process, new Map(f === "assign" ? keysIn(input).map((partition) => [partition, 0]) : []));
    }

    const polledPartitions = outcome === "ok" ? polledKeys(operation) : undefined;
    if (polledPartitions === undefined) continue;

    const coveredSince = owned.get(process) ?? new Map<string, number>();
    const pollIndex = polls.length;
    for (const partition of polledPartitions) if (!coveredSince.has(partition)) coveredSince.set(partition, pollIndex);
    owned.set(process, coveredSince);

    const owns = (partition: string): boolean => (coveredSince.get(partition) ?? Infinity) <= pollIndex;
    polls.push({
      operation,
      covers: (partition) => (key === "" ? !hasAssignments || owns(partition) : partition === key),
    });
  }
  return polls;
}

/** The partitions that an `assign` or `subscribe` names. */
export function keysIn(input: unknown): string[] {
  return Array.isArray(input) ? input.map(String) : [];
}

/** The offsets that a non-empty poll returned from one partition. */
interface Batch {
  readonly first: Whole;
  readonly last: Whole;
  /** The last offset of the same client's previous batch. */
  readonly reached: Whole | undefined;
}

type Batches = ReadonlyMap<Operation, Batch>;

function batchesOf({ polled }: Partition): Batches {
  const batches = new Map<Operation, Batch>();
  const positions = new Map<string, Whole>();
  for (const { operation, offset } of polled) {
    if (offset === null) continue;
    const { first, reached } = batches.get(operation) ?? { first: offset, reached: positions.get(operation.client) };
    batches.set(operation, { first, reached, last: offset });
    positions.set(operation.client, offset);
  }
  return batches;
}

/** Whether polls repeat the log: some client polled twice, and every batch overlaps its client's previous one. */
function returnsWholeLog(batches: Batches): boolean {
  const overlaps = [...batches.values()].flatMap(({ first, reached }) =>
    reached === undefined ? [] : [first <= reached],
  );
  return overlaps.length > 0 && !overlaps.includes(false);
}

/** Which messages the final reads no longer return. Those below the first offset returned may have expired. */
function vanishedFrom({ polled }: Partition, finalReads: ReadonlySet<Operation>): (message: Message) => boolean {
  const found = polled.filter(({ operation }) => finalReads.has(operation));
  const values = new Set(found.map(({ value }) => valueText(value)));
  const first = found[0]?.offset ?? -Infinity;
  return ({ value, offset }) => offset !== null && offset >= first && !values.has(valueText(value));
}

/** The acknowledged messages, and those of a transaction that must have committed because a poll saw one of them. */
function committedIn({ acknowledged, implied }: Partition): Message[] {
  return [...acknowledged, ...implied];
}
