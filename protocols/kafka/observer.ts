/**
 * Figures that need a view of several nodes or clients at once: duplicates, skipped records, lag, and the time that a
 * partition has no consumer. The observer derives them from events, and emits new events for the metrics. Work in a
 * transaction is tentative, and counts only when that commits.
 *
 * `at` describes the observed event: `source` is the number of the node or client that emitted it, and `sourceName`
 * its name. In `Processed`, `late` counts the dropped records, and `behind` those older than the watermark.
 */
import { seconds, type Observation, type Observer } from "../../sim/protocol.ts";
import * as transactions from "./tentative-work.ts";

interface Processed {
  /** The consumer group. */
  readonly group: string;
  readonly partition: string;
  readonly offsets: readonly number[];
  /** The sends that wrote them. Traces of earlier releases have only offsets. */
  readonly ids?: readonly number[];
  /** The offset that the consumer reads next. */
  readonly next: number;
  /** How long the oldest record waited for the consumer. */
  readonly age?: number;
  readonly tentative?: true;
  readonly late?: number;
  readonly behind?: number;
}

/** One group's work on one partition. */
interface Progress {
  readonly group: string;
  readonly partition: string;
  /** The ids of the sends that were processed. Offsets would not do: a truncation reuses them, and a retry adds one. */
  readonly processed: Set<number>;
  /** The highest position that the group has reached. */
  frontier: number;
  lag: number;
  /** The `source` of the consumer that owns the partition. */
  owner: number | null;
  unownedSince: number | null;
}

interface Memory {
  /** By incarnation: a broker's process, and when it crashed. It may have restarted by the time that it is fenced. */
  readonly brokers: Map<number, { readonly source: number; crashedAt: number | null }>;
  readonly progress: Map<string, Progress>;
  readonly tentative: transactions.TentativeWork<Processed>;
  /** Totals for consumers with time windows: their records, and how many of those were `late` and `behind`. */
  readonly windowed: { seen: number; late: number; behind: number };
  /** The ids of the sends that the final reader, which reads the whole log at the end, has seen. */
  readonly replayed: Set<number>;
  /** By producer and partition: the latest send that the final reader has seen. */
  readonly latest: Map<string, number>;
}

function progressOf(memory: Memory, group: string, partition: string): Progress {
  const name = `${group} ${partition}`;
  const known = memory.progress.get(name);
  if (known !== undefined) return known;
  const fresh = {
    group,
    partition,
    processed: new Set<number>(),
    frontier: 0,
    lag: 0,
    owner: null,
    unownedSince: null,
  };
  memory.progress.set(name, fresh);
  return fresh;
}

function countProcessed(
  memory: Memory,
  { group, partition, offsets, ids = offsets }: Processed,
  at: Observation,
): void {
  const { processed } = progressOf(memory, group, partition);
  for (const id of ids) {
    at.emit(processed.has(id) ? "record.duplicated" : "record.consumed", { group, partition });
    processed.add(id);
  }
}

function countEach(memory: Memory, committed: readonly Processed[], at: Observation): void {
  for (const work of committed) countProcessed(memory, work, at);
}

function onProcessed(memory: Memory, work: Processed, at: Observation): void {
  const progress = progressOf(memory, work.group, work.partition);
  progress.frontier = Math.max(progress.frontier, work.next);
  if (work.offsets.length > 0) {
    at.emit((work.age ?? 0) >= seconds(1) ? "backlog.formed" : "backlog.gone", { group: work.group });
  }

  if (work.tentative !== true) countProcessed(memory, work, at);
  else countEach(memory, transactions.onProcessedTentatively(memory.tentative, at.sourceName!, work), at);

  if (work.late === undefined || work.offsets.length === 0) return;
  const { windowed } = memory;
  windowed.seen += work.offsets.length;
  windowed.late += work.late;
  windowed.behind += work.behind ?? 0;
  at.emit("lateness.measured", { late: windowed.late / windowed.seen, behind: windowed.behind / windowed.seen });
}

/** Takes the partition from the consumer that is the event's source, if that consumer owns it. */
function release(progress: Progress, at: Observation): void {
  if (progress.owner !== at.source) return;
  progress.owner = null;
  progress.unownedSince = at.timeNs;
  at.emit("partition.released", { group: progress.group, partition: progress.partition });
}

/** Moves the group's frontier forward to `until`, and reports the offsets in between as skipped. */
function skip(progress: Progress, until: number, at: Observation): void {
  const { group, partition, frontier } = progress;
  if (until > frontier) at.emit("records.skipped", { group, partition, offsets: until - frontier });
  progress.frontier = Math.max(frontier, until);
}

export const observer: Observer<Memory> = {
  begin: () => ({
    brokers: new Map(),
    progress: new Map(),
    tentative: new Map(),
    windowed: { seen: 0, late: 0, behind: 0 },
    replayed: new Set(),
    latest: new Map(),
  }),
  onEvent: {
    "broker.started": ({ brokers }, { incarnation }, { source }) =>
      void brokers.set(incarnation, { source, crashedAt: null }),
    "broker.fenced"({ brokers }, { incarnation }, at) {
      const crashedAt = brokers.get(incarnation)?.crashedAt ?? null;
      if (crashedAt !== null) at.emit("crash.detected", { time: at.timeNs - crashedAt });
    },
    "records.processed": onProcessed,
    "transaction.committed": ({ tentative }, { id }) => transactions.onCommitDecided(tentative, id),
    "transaction.aborted": ({ tentative }, { id }) => transactions.onAbortDecided(tentative, id),
    "transaction.ended": (memory, { outcome }, at) =>
      countEach(memory, transactions.onOutcomeHeard(memory.tentative, at.sourceName!, outcome), at),
    "partition.resumed"(memory, resumed, at) {
      countEach(memory, transactions.onResumed(memory.tentative, resumed), at);
      skip(progressOf(memory, resumed.group, resumed.partition), resumed.offset, at);
    },
    "offset.reset"(memory, { group, partition, from, to }, at) {
      const progress = progressOf(memory, group, partition);
      // The log has lost its end, so the offsets after `to` will hold new records.
      if (to < from) progress.frontier = to;
      skip(progress, to, at);
    },
    "partitions.revoked"(memory, { group, partitions }, at) {
      for (const partition of partitions) release(progressOf(memory, group, partition), at);
    },
    "partitions.assigned"(memory, { group, partitions }, at) {
      for (const partition of partitions) {
        const progress = progressOf(memory, group, partition);
        if (progress.unownedSince !== null) {
          at.emit("partition.unowned", { group, partition, time: at.timeNs - progress.unownedSince });
        } else {
          at.emit("partition.taken", { group, partition });
        }
        Object.assign(progress, { owner: at.source, unownedSince: null });
      }
    },
    "lag.measured"(memory, { group, partition, records }, at) {
      const measured = progressOf(memory, group, partition);
      measured.lag = records;
      // A partition that never had a consumer is reported as released. Its first assignment emits `partition.taken`,
      // which cancels the interval, so this wait counts only if it never ends.
      if (measured.owner === null && measured.unownedSince === null) {
        at.emit("partition.released", { group, partition });
      }

      let total = 0;
      for (const progress of memory.progress.values()) if (progress.group === group) total += progress.lag;
      at.emit("lag.totalled", { group, records: total });
      if (total === 0) at.emit("backlog.gone", { group });
    },
    "batch.replayed"({ replayed, latest }, { partition, session, ids }, at) {
      const name = `${session} ${partition}`;
      for (const id of ids as readonly number[]) {
        const highest = latest.get(name) ?? -1;
        if (replayed.has(id)) at.emit("log.duplicate", { partition });
        else if (id < highest) at.emit("log.reordered", { partition });
        replayed.add(id);
        latest.set(name, Math.max(highest, id));
      }
    },
  },
  onCrash(memory, at) {
    for (const broker of memory.brokers.values()) if (broker.source === at.source) broker.crashedAt ??= at.timeNs;
    transactions.onConsumerCrash(memory.tentative, at.sourceName!);
    for (const progress of memory.progress.values()) release(progress, at);
  },
  onEnd: (memory, at) => countEach(memory, transactions.onRunEnd(memory.tentative), at),
};
