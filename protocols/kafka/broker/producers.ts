/**
 * What a leader derives from its log about producers: epochs, sequence numbers and open transactions (KIP-98).
 *
 * A marker is the batch that commits or aborts a transaction in a partition. For each partition:
 * - `producers` has each producer's epoch and latest batches, by which the leader recognizes a retry;
 * - `unstable` lists the transactions that are open, or whose marker is not yet below the high watermark.
 *   `markerAt` is the marker's offset, or null while the transaction is open;
 * - `aborted` has the offsets of aborted batches.
 */
import { SortedMap } from "../../../sim/protocol.ts";
import type { Batch, Marker, Producer } from "../batch.ts";
import { DEDUPLICATED_BATCHES } from "../options.ts";
import type { Node, ProducerState, State } from "../state.ts";
import { withItem } from "../topics.ts";

/** Rebuilds the producers' state from the partition's log. */
export function loadProducers(state: State, partition: string, ctx: Node): void {
  state.producers[partition] = {};
  state.unstable[partition] = [];
  state.aborted[partition] = SortedMap.of();
  for (const batch of state.logs[partition]!) trackBatch(state, partition, batch, ctx);
  advanceLastStableOffset(state, partition);
}

/** How many of a producer's batches are remembered. It is called through `ctx.rules`, where a mutant can replace it. */
export const deduplicatedBatches = (): number => DEDUPLICATED_BATCHES;

/**
 * Updates the state for one batch of the log. `transaction` is 0 outside one, and `sequence` is -1 without
 * idempotence.
 */
export function trackBatch(state: State, partition: string, batch: Batch, ctx: Node): void {
  const { producer, marker, offset, records } = batch;
  if (marker !== undefined) return trackMarker(state, partition, marker, offset);
  if (producer === undefined) return;

  const { id, epoch, sequence } = producer;
  if (producer.transaction > 0) trackTransaction(state, partition, id, offset);
  if (sequence < 0) return;

  const before = state.producers[partition]![id];
  const earlier = before?.epoch === epoch ? before.recent : [];
  const recent = [...earlier, { sequence, count: records.length, offset }].slice(-ctx.rules.deduplicatedBatches());
  state.producers[partition] = withItem(state.producers[partition], id, { epoch, recent });
}

function trackTransaction(state: State, partition: string, id: string, offset: number): void {
  const unstable = state.unstable[partition]!;
  const open = unstable.find((transaction) => transaction.id === id && transaction.markerAt === null);
  state.unstable[partition] =
    open === undefined
      ? [...unstable, { id, batches: [offset], markerAt: null }]
      : unstable.map((transaction) =>
          transaction === open ? { ...open, batches: [...open.batches, offset] } : transaction,
        );
}

function trackMarker(state: State, partition: string, { id, epoch, outcome }: Marker, offset: number): void {
  if (state.producers[partition]![id]?.epoch !== epoch) {
    state.producers[partition] = withItem(state.producers[partition], id, { epoch, recent: [] });
  }

  const open = state.unstable[partition]!.find((transaction) => transaction.id === id && transaction.markerAt === null);
  if (open === undefined) return;
  state.unstable[partition] = state.unstable[partition]!.map((transaction) =>
    transaction === open ? { ...open, markerAt: offset } : transaction,
  );
  if (outcome === "abort") {
    state.aborted[partition] = open.batches.reduce(
      (aborted, batch) => aborted.set(batch, true),
      state.aborted[partition]!,
    );
  }
}

/** Sets the last stable offset: the first offset of the oldest unstable transaction, and at most the high watermark. */
export function advanceLastStableOffset(state: State, partition: string): void {
  const highWatermark = state.highWatermarks[partition]!;
  const before = state.unstable[partition]!;
  const unstable = before.filter(({ markerAt }) => markerAt === null || markerAt >= highWatermark);
  if (unstable.length < before.length) state.unstable[partition] = unstable;
  state.lastStableOffsets[partition] = Math.min(highWatermark, unstable[0]?.batches[0] ?? highWatermark);
}

/** A marker carries the next epoch, so this also rejects a batch that arrives after its transaction ended (KIP-890). */
export const isFencedProducer = (known: ProducerState | undefined, { epoch }: Producer): boolean =>
  known !== undefined && epoch < known.epoch;

/**
 * Whether this marker was written already. Writing it twice would be harmful: the producer's next transaction runs
 * in the marker's epoch, and the duplicate would end that transaction.
 */
export const hasMarker = (known: ProducerState | undefined, { epoch }: Marker): boolean =>
  known !== undefined && epoch <= known.epoch;

/** "next" if the batch has the expected sequence number, the original's offset if it is a duplicate, and else "gap". */
export function checkSequence(
  known: ProducerState | undefined,
  { epoch, sequence }: Producer,
): number | "next" | "gap" {
  const recent = known?.epoch === epoch ? known.recent : [];
  const last = recent.at(-1);
  const nextSequence = last === undefined ? 0 : last.sequence + last.count;
  if (sequence === nextSequence) return "next";
  return recent.find((batch) => batch.sequence === sequence)?.offset ?? "gap";
}
