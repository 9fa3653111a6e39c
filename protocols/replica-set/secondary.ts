/**
 * A secondary copies the primary's oplog, and rolls back the entries of its own that the primary lacks.
 *
 * A batch attaches if the local entry before it has the batch's `previousTerm`. A streamed batch that does not waits in
 * `early`. A catch-up (a heartbeat or a resend) that does not is answered with `resumeFrom`, the position from which to
 * send. `matched` is the length up to which the oplog is known to equal the primary's.
 */
import type { NodeId } from "../../sim/protocol.ts";
import { outranks, scheduleTakeover } from "./handoff.ts";
import { append, rollBack, termAt } from "./oplog.ts";
import { MAX_BATCH } from "./primary.ts";
import { requestNote, serveReads } from "./reads.ts";
import { adoptTerm, becomeSecondary, resetElectionTimer } from "./roles.ts";
import type { Context, Of, State } from "./state.ts";

export function onOplog(state: State, batch: Of<"Oplog">, primary: NodeId, ctx: Context): void {
  adoptTerm(state, batch.term, ctx);
  if (!ctx.rules.acceptsTerm(batch.term, state.term)) return updatePosition(state, primary, undefined, ctx);
  // The dry run of a takeover goes on, although there is a primary.
  if (state.role !== "secondary" || !state.isDryRun || !outranks(primary, ctx)) becomeSecondary(state, ctx);
  state.primary = primary;
  resetElectionTimer(ctx);
  scheduleTakeover(state, primary, ctx);

  const isAttached = termAt(state.oplog, batch.from) === batch.previousTerm;
  if (isAttached) merge(state, batch, ctx);
  else if (!batch.isCatchUp) keepForLater(state, batch);
  learnCommitPoint(state, batch, ctx);
  if (!isAttached && batch.isCatchUp) updatePosition(state, primary, commonPoint(state, batch.from), ctx);
  if (isAttached) {
    mergeEarly(state, ctx);
    ctx.persist(); // Before the acknowledgement: the primary counts this copy as durable.
    updatePosition(state, primary, batch.entries.length === MAX_BATCH ? state.matched : undefined, ctx);
  }
  serveReads(state, ctx);
  if (batch.isCatchUp) requestNote(state, ctx);
}

/** Rolls back only at a conflict: an old, reordered batch must not truncate newer entries. */
function merge(state: State, { from, entries }: Of<"Oplog">, ctx: Context): void {
  for (const [offset, entry] of entries.entries()) {
    const stored = state.oplog.at(from + offset);
    if (stored?.term === entry.term) continue;
    if (stored !== undefined) rollBack(state, from + offset, ctx);
    append(state, entry);
  }
  state.matched = Math.max(state.matched, from + entries.length);
}

function keepForLater(state: State, batch: Of<"Oplog">): void {
  const isKnown = (state.early.get(batch.from)?.entries.length ?? 0) > 0;
  if (!isKnown && state.early.size < MAX_BATCH) state.early = state.early.set(batch.from, batch);
}

function mergeEarly(state: State, ctx: Context): void {
  for (const [from, batch] of state.early.entries()) {
    if (from > state.matched) return;
    state.early = state.early.delete(from);
    merge(state, batch, ctx);
    learnCommitPoint(state, batch, ctx);
  }
}

function learnCommitPoint(state: State, { committed }: Of<"Oplog">, ctx: Context): void {
  state.committed = Math.max(state.committed, ctx.rules.commitPoint(committed, state));
}

/** Where the oplogs may still agree: this one's end if it is shorter, or else the start of the conflicting term. */
function commonPoint({ oplog, committed }: State, from: number): number {
  if (from > oplog.length) return oplog.length;
  let length = from - 1;
  while (length > committed && termAt(oplog, length) === termAt(oplog, from)) length -= 1;
  return length;
}

function updatePosition(
  { term, matched, committed }: State,
  to: NodeId,
  resumeFrom: number | undefined,
  ctx: Context,
): void {
  ctx.send(to, { type: "UpdatePosition", term, matched, committed, ...(resumeFrom !== undefined && { resumeFrom }) });
}
