/** Transactions that stay open beyond their timeout, and so block read_committed consumers (KIP-664). */
import { positionOf } from "../batch.ts";
import type { Node, State } from "../state.ts";

/**
 * Reports a transaction that this coordinator has failed to abort for a whole cleanup interval. It counts heartbeats,
 * because after a pause or a clock jump the cleanup timer may not have had its turn yet.
 */
export function watchTransactions(state: State, ctx: Node): void {
  const { transactionTimeout, transactionCleanupInterval, brokerHeartbeatInterval } = ctx.options;
  for (const [id, { status, startedAt }] of Object.entries(state.transactions)) {
    const time = ctx.now - startedAt;
    if (status !== "Ongoing" || time < transactionTimeout) delete state.overdue[id];
    else state.overdue[id] = (state.overdue[id] ?? 0) + 1;
    // `overdue` counts the heartbeats since the timeout. Testing for equality reports each transaction only once.
    if (state.overdue[id] === Math.ceil(transactionCleanupInterval / brokerHeartbeatInterval) + 3) {
      ctx.emit("transaction.hanging", { id, time });
    }
  }
}

/** The transaction that holds back the partition's last stable offset, if it is older than its timeout. */
export function overdueIn(state: State, partition: string, ctx: Node): { id: string; time: number } | undefined {
  const [oldest] = state.unstable[partition]!;
  if (oldest === undefined) return undefined;
  const log = state.logs[partition]!;
  const time = ctx.now - log.at(positionOf(log, oldest.batches[0]!))!.time;
  return time < ctx.options.transactionTimeout ? undefined : { id: oldest.id, time };
}
