/** Reads with the concerns `local` and `majority`, on any member. */
import { documentAt, timeAt } from "./oplog.ts";
import type { Context, Read, Result, State } from "./state.ts";

export function resultAt(state: State, { operation, key }: Read, length: number): Result {
  return { operation, operationTime: timeAt(state.oplog, length), ...documentAt(state, key, length) };
}

/**
 * Answers the waiting reads whose `afterClusterTime` the snapshot has reached. A member that has just started has no
 * majority-committed snapshot until it learns a commit point.
 */
export function serveReads(state: State, ctx: Context): void {
  if (state.reads.size === 0) return;
  const length = ctx.rules.snapshotLength(state, ctx.options);
  if (length === 0 && ctx.options.readConcern === "majority") return;
  for (const [operation, { client, read, since }] of state.reads.entries()) {
    if (read.afterClusterTime > timeAt(state.oplog, length)) continue;
    state.reads = state.reads.delete(operation);
    ctx.emit("read.served", {
      wait: Math.max(0, ctx.now - since),
      member: state.role === "primary" ? "primary" : "secondary",
    });
    ctx.send(client, { type: "Ok", result: resultAt(state, read, length), clusterTime: state.clusterTime });
  }
}

/**
 * Asks the primary for a no-op entry (a note) at the latest time that a read waits for. That may be the time of a write
 * which was rolled back, and which no entry would otherwise reach.
 */
export function requestNote({ reads, oplog, primary }: State, ctx: Context): void {
  let clusterTime = 0;
  for (const { read } of reads.values()) clusterTime = Math.max(clusterTime, read.afterClusterTime);
  if (primary !== null && clusterTime > timeAt(oplog, oplog.length)) {
    ctx.send(primary, { type: "AppendOplogNote", clusterTime });
  }
}
