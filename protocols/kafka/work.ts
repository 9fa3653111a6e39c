/**
 * Kafka's work: each consumer group has to process every acknowledged record. A record is identified by its key and
 * value. It is pending for a group from its acknowledgement until the group processes it. A pending record counts as
 * lost once the group has passed its place in the log, or the log has been truncated there.
 *
 * This observer turns the run's events into one outcome per group and record, for the metrics `work.records.*`. Work in
 * a transaction is tentative until that commits. `at.source` is the number of the client that emitted an event, and
 * `at.emit` reports an outcome for the item "group key value".
 */
import type { SucceededOperation, Work, WorkObservation, WorkObserver } from "../../sim/protocol.ts";
import { placeInLog } from "./batch.ts";
import type { Options } from "./options.ts";
import * as transactions from "./tentative-work.ts";
import { groupOf, partitionOf, type Table } from "./topics.ts";

interface Processed {
  readonly group: string;
  readonly partition: string;
  readonly offsets: readonly number[];
  /** The offsets of records that the consumer could not decode. */
  readonly skipped?: readonly number[];
  /** The consumer's position after these records. */
  readonly next: number;
  readonly tentative?: true;
}

/** `consumer` is the number of the client that processed the records. */
type ConsumersWork = Processed & { readonly consumer: number };

interface Place {
  readonly partition: string;
  readonly offset: number;
  /**
   * For a pending record, the partition's newest leader epoch when it was acknowledged. The record's own may be older.
   */
  readonly leaderEpoch: number;
}

interface Group {
  /** The acknowledged records that it has not processed, with their places. Under acks=0 a place is unknown. */
  readonly pending: Map<string, Place | undefined>;
  /** A consumer may process a record before its producer has the acknowledgement. */
  readonly processed: Set<string>;
  readonly undecodable: Set<string>;
  /** By partition: the highest position that a consumer has reached. */
  readonly frontier: Map<string, number>;
}

interface Memory {
  readonly partitions: number;
  /** False under acks=0, where a producer does not learn the offsets of its records. */
  readonly hasOffsets: boolean;
  /** Under acks=0, by producer and partition: the records in the order of their sends. */
  readonly sent: Map<string, string[]>;
  /** Whether partitions were added. That moves keys, so the order of sends no longer predicts that of processing. */
  hasGrown: boolean;
  readonly groups: Map<string, Group>;
  /** The newest leader epoch of each partition. */
  readonly epochs: Map<string, number>;
  /** By consumer, partition and offset: the records that it has polled and not yet processed. */
  readonly polled: Map<string, string>;
  readonly tentative: transactions.TentativeWork<ConsumersWork>;
}

const recordOf = (key: string, value: unknown): string => `${key} ${JSON.stringify(value)}`;

/** Decodes an offset in an operation's result. If partitions were added, it also encodes their number (`among`). */
function placeOf(memory: Memory, key: string, encodedOffset: number): Place {
  const { among, offset } = placeInLog(encodedOffset);
  memory.hasGrown ||= among !== undefined && among !== memory.partitions;
  const partition = partitionOf(key, among ?? memory.partitions);
  return { partition, offset, leaderEpoch: memory.epochs.get(partition) ?? 0 };
}

function onSent(memory: Memory, { key, value, result }: SucceededOperation, at: WorkObservation): void {
  const record = recordOf(key, value);
  if (!memory.hasOffsets) {
    const stream = `${at.source} ${partitionOf(key, memory.partitions)}`;
    if (!memory.sent.has(stream)) memory.sent.set(stream, []);
    memory.sent.get(stream)!.push(record);
  }

  for (const [name, group] of memory.groups) {
    at.emit("record.acknowledged", `${name} ${record}`);
    if (group.processed.has(record)) at.emit("record.consumed", `${name} ${record}`);
    else if (group.undecodable.has(record)) at.emit("record.undecodable", `${name} ${record}`);
    else group.pending.set(record, memory.hasOffsets ? placeOf(memory, key, result as number) : undefined);
  }
}

/** Remembers which record a consumer got at each offset, because `records.processed` has only the offsets. */
function onPolled(memory: Memory, { result }: SucceededOperation, at: WorkObservation): void {
  const [[, byKey]] = result as unknown as [["poll", Table<readonly [number, unknown][]>]];
  for (const [key, records] of Object.entries(byKey)) {
    for (const [encodedOffset, value] of records) {
      const { partition, offset } = placeOf(memory, key, encodedOffset);
      memory.polled.set(`${at.source} ${partition} ${offset}`, recordOf(key, value));
    }
  }
}

function advanceFrontier({ groups }: Memory, group: string, partition: string, offset: number): void {
  const frontier = groups.get(group)?.frontier;
  frontier?.set(partition, Math.max(offset, frontier.get(partition) ?? 0));
}

function completeEach(memory: Memory, committed: readonly ConsumersWork[], at: WorkObservation): void {
  for (const work of committed) complete(memory, work, at);
}

/** Counts a consumer's polled records as processed, or as undecodable, and reports duplicates. */
function complete(memory: Memory, work: ConsumersWork, at: WorkObservation): void {
  const { consumer, group: name, partition, offsets, skipped = [], next } = work;
  advanceFrontier(memory, name, partition, next);

  const group = memory.groups.get(name);
  for (const offset of [...offsets, ...skipped]) {
    const record = memory.polled.get(`${consumer} ${partition} ${offset}`);
    memory.polled.delete(`${consumer} ${partition} ${offset}`);
    if (record === undefined || group === undefined) continue;

    const isSkipped = skipped.includes(offset);
    if (group.processed.has(record) && !isSkipped) at.duplicate?.(`${name} ${record}`);
    if (group.processed.has(record)) continue;

    // An upgraded consumer may return to a record that an old one skipped.
    if (group.pending.delete(record) || group.undecodable.has(record)) {
      at.emit(isSkipped ? "record.undecodable" : "record.consumed", `${name} ${record}`);
    }
    const outcomes = isSkipped ? group.undecodable : group.processed;
    outcomes.add(record);
  }
}

/** A record behind the group's position was skipped, deleted or truncated. No consumer will return to it. */
function dropPassed({ groups }: Memory, at: WorkObservation): void {
  for (const [name, { pending, frontier }] of groups) {
    for (const [record, place] of pending) {
      if (place !== undefined && place.offset < (frontier.get(place.partition) ?? 0)) {
        at.emit("records.skipped", `${name} ${record}`);
      }
    }
  }
}

/** Under acks=0, a pending record is lost if the group processed a later one from the same producer and partition. */
function dropOvertaken({ groups, sent, hasGrown }: Memory, at: WorkObservation): void {
  if (hasGrown) return;
  for (const [name, { pending, processed }] of groups) {
    for (const records of sent.values()) {
      const last = records.findLastIndex((record) => processed.has(record));
      for (const record of records.slice(0, last + 1)) {
        if (pending.has(record)) at.emit("record.dropped", `${name} ${record}`);
      }
    }
  }
}

/**
 * Reports the pending records in a truncated range as lost, for a run that does not track which replicas have each
 * write. A later leader may have stored another record at the same offset, so the epoch must match.
 */
function dropTruncated({ groups }: Memory, first: Place & { readonly records: number }, at: WorkObservation): void {
  for (const [name, { pending }] of groups) {
    for (const [record, place] of pending) {
      if (place?.partition !== first.partition || place.leaderEpoch !== first.leaderEpoch) continue;
      if (place.offset >= first.offset && place.offset < first.offset + first.records) {
        at.emit("log.truncated", `${name} ${record}`);
      }
    }
  }
}

const observer: WorkObserver<Memory, Options> = {
  begin(options, clients) {
    const names = clients.filter((client) => client.startsWith("consumer-")).map((client) => groupOf(client, options));
    if (names.length === 0) return undefined;
    const groups = new Map<string, Group>();
    for (const name of names) {
      groups.set(name, { pending: new Map(), processed: new Set(), undecodable: new Set(), frontier: new Map() });
    }
    const { partitions, acks } = options;
    return {
      partitions,
      hasOffsets: String(acks) !== "0",
      sent: new Map(),
      hasGrown: false,
      groups,
      epochs: new Map(),
      polled: new Map(),
      tentative: new Map(),
    };
  },
  onEvent: {
    "records.processed"(memory, processed: Processed, at) {
      const work = { ...processed, consumer: at.source };
      if (work.tentative !== true) return complete(memory, work, at);
      completeEach(memory, transactions.onProcessedTentatively(memory.tentative, at.sourceName!, work), at);
    },
    "transaction.committed": ({ tentative }, { id }) => transactions.onCommitDecided(tentative, id),
    "transaction.aborted": ({ tentative }, { id }) => transactions.onAbortDecided(tentative, id),
    "transaction.ended": (memory, { outcome }, at) =>
      completeEach(memory, transactions.onOutcomeHeard(memory.tentative, at.sourceName!, outcome), at),
    "leader.elected": ({ epochs }, { partition, leaderEpoch }) => void epochs.set(partition, leaderEpoch),
    "log.truncated": dropTruncated,
    "partition.resumed"(memory, resumed, at) {
      completeEach(memory, transactions.onResumed(memory.tentative, resumed), at);
      advanceFrontier(memory, resumed.group, resumed.partition, resumed.offset);
    },
    "offset.reset"(memory, { group, partition, from, to }, at) {
      advanceFrontier(memory, group, partition, to);
      if (to >= from) return;
      // The log has lost its end, so the offsets after `to` will hold new records.
      dropPassed(memory, at);
      memory.groups.get(group)?.frontier.set(partition, to);
    },
  },
  onOperation(memory, operation, at) {
    if (operation.f === "send") onSent(memory, operation, at);
    else if (operation.f === "poll" && memory.groups.has(operation.key)) onPolled(memory, operation, at);
  },
  lostWrite: { rolledBack: "log.truncated", erased: "record.erased" },
  onCrash: ({ tentative }, { sourceName }) => transactions.onConsumerCrash(tentative, sourceName!),
  onEnd(memory, at) {
    completeEach(memory, transactions.onRunEnd(memory.tentative), at);
    dropPassed(memory, at);
    dropOvertaken(memory, at);
  },
};

export const work: { readonly [name: string]: Work<Options> } = {
  records: {
    noun: "record",
    key: "record",
    accepted: "record.acknowledged",
    completed: "record.consumed",
    duplicated: "record.duplicated",
    verb: "were processed",
    failed: { "record.undecodable": "skipped as undecodable" },
    lost: {
      "records.skipped": "skipped",
      "log.truncated": "truncated",
      "record.dropped": "dropped",
      "record.erased": "lost",
    },
    derivedBy: observer,
  },
};
