/**
 * What a member does with a driver's commands, under MongoDB's names: Hello is a health check, Update a write, and Find
 * a read. The oplog is the replicated log, and a position in it is a length. The cluster time is a logical clock that
 * messages carry. The write concern `w` is how many members must have a write, and `j` that the primary syncs it.
 */
import type { ClientId } from "../../sim/protocol.ts";
import { isOpen } from "./open-writes.ts";
import { opTimeAt, timeAt } from "./oplog.ts";
import { advanceCommitPoint, appendEntry, awaitConcern, replicate } from "./primary.ts";
import { requestNote, resultAt, serveReads } from "./reads.ts";
import { isWritable, type Context, type Of, type Read, type Result, type State, type Write } from "./state.ts";

export function onHello(state: State, { sentAt }: Of<"Hello">, driver: ClientId, ctx: Context): void {
  state.drivers[driver] = true;
  ctx.send(driver, { type: "HelloOk", term: state.term, isPrimary: isWritable(state), sentAt });
}

export function onUpdate(state: State, { write, clusterTime }: Of<"Update">, client: ClientId, ctx: Context): void {
  const { operation } = write;
  const { w, j, wtimeout } = ctx.options;
  state.clusterTime = Math.max(state.clusterTime, clusterTime);
  if (!isWritable(state)) return ctx.send(client, { type: "NotWritablePrimary", operation });

  // For a retry, this is the position of the write in the oplog.
  const known = ctx.rules.earlierAttempt(state, operation);
  if (known === undefined && isTooOld(state, write)) return;
  if (known === undefined) appendEntry(state, write, ctx);

  const length = known ?? state.oplog.length;
  const result: Result = {
    operation,
    operationTime: timeAt(state.oplog, length),
    opTime: opTimeAt(state.oplog, length),
  };
  if (w === "1" && !j) {
    ctx.send(client, { type: "Ok", result, clusterTime: state.clusterTime });
  } else {
    if (wtimeout !== undefined && !state.awaited.has(operation)) ctx.setTimer("wtimeout", wtimeout, String(operation));
    awaitConcern(state, operation, { client, result, length, w });
  }
  if (known === undefined) replicate(state, ctx);
  else advanceCommitPoint(state, ctx);
}

/** A delayed attempt must not overwrite a write that its session began after it (MongoDB's `TransactionTooOld`). */
function isTooOld({ sessions }: State, { session, sequence }: Write): boolean {
  const latest = sessions.get(session);
  return latest !== undefined && sequence < latest.sequence && !isOpen(latest.open, sequence);
}

/** The write stays in the oplog, and may still commit. */
export function onWriteConcernTimeout(state: State, ctx: Context, key: string): void {
  const operation = Number(key);
  const awaited = state.awaited.get(operation);
  if (awaited === undefined) return;
  state.awaited = state.awaited.delete(operation);
  ctx.send(awaited.client, { type: "WriteConcernTimeout", operation });
}

export function onFind(state: State, { read, clusterTime }: Of<"Find">, client: ClientId, ctx: Context): void {
  const { readPreference, readConcern } = ctx.options;
  state.clusterTime = Math.max(state.clusterTime, clusterTime);
  if (readPreference === "primary" && !isWritable(state)) {
    return ctx.send(client, { type: "NotWritablePrimary", operation: read.operation });
  }
  if (readConcern === "linearizable") return readLinearizably(state, read, client, ctx);

  state.reads = state.reads.set(read.operation, { client, read, since: ctx.now });
  if (state.role === "primary") appendNote(state, read.afterClusterTime, ctx);
  else if (read.afterClusterTime > timeAt(state.oplog, state.oplog.length)) requestNote(state, ctx);
  serveReads(state, ctx);
}

/** Reads the latest value, then commits a no-op. That shows that no other primary had acknowledged a later write. */
function readLinearizably(state: State, read: Read, client: ClientId, ctx: Context): void {
  const result = resultAt(state, read, state.oplog.length);
  if (!ctx.rules.confirmsLeadership()) return ctx.send(client, { type: "Ok", result, clusterTime: state.clusterTime });
  appendEntry(state, undefined, ctx);
  awaitConcern(state, read.operation, { client, result, length: state.oplog.length, w: "majority" });
  replicate(state, ctx);
}

/** On the primary: appends a no-op, so that the oplog reaches a cluster time for which a read waits. */
export function appendNote(state: State, clusterTime: number, ctx: Context): void {
  if (state.role !== "primary" || timeAt(state.oplog, state.oplog.length) >= clusterTime) return;
  state.clusterTime = Math.max(state.clusterTime, clusterTime);
  appendEntry(state, undefined, ctx);
  replicate(state, ctx);
}
