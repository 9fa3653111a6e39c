/**
 * What a leader derives from its log about producers: epochs, sequence numbers and open transactions (KIP-98).
 * For each partition, `producers` has each producer's epoch and latest batches, by which it recognizes a retry.
 * `unstable` lists the transactions whose marker is not committed, and `aborted` the offsets of aborted batches.
 * A marker is the batch that ends a transaction in a partition. `markerAt` is its offset, or null while that is open.
 */
import { SortedMap } from "../../../sim/protocol.ts";
import type { Batch, Marker, Producer } from "../batch.ts";
import { DEDUPLICATED_BATCHES } from "../options.ts";
import type { Node, ProducerState, State } from "../state.ts";
import { withItem } from "../topics.ts";

export function loadProducers(state: State, partition: string, ctx: Node): void {
  state.producers[partition] = {};
  state.unstable[partition] = [];
  state.aborted[partition] = SortedMap.of();
  for (const batch of state.logs[partition]!) trackBatch(state, partition, batch, ctx);
  advanceLastStableOffset(state, partition);
}

export const deduplicatedBatches = (): number => DEDUPLICATED_BATCHES;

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

/** The first offset of the oldest transaction whose marker is not committed, or else the high watermark. */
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

/** The next transaction runs in the marker's epoch, so writing a repeated marker would end that one. */
export const hasMarker = (known: ProducerState | undefined, { epoch }: Marker): boolean =>
  known !== undefined && epoch <= known.epoch;

/** The offset of an earlier copy of the batch, or whether its sequence number is the next one. */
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
