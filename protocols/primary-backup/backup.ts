/**
 * A backup applies the primary's log in order. Real systems replicate over TCP, so a backup here does what TCP would: it
 * buffers entries that arrive early and asks for missing ones without waiting for a heartbeat.
 *
 * `matched` is the length up to which its log is known to equal the primary's, and `Held` acknowledges that length.
 * `primaryLength` is the longest log of the primary that it has heard of. An Append without entries is a heartbeat.
 */
import { equal, type NodeId } from "../../sim/protocol.ts";
import { append, epochBefore, lastEpoch, rollBack } from "./log.ts";
import { appliedReport, scheduleApply } from "./replica.ts";
import type { Context, Entry, Of, State } from "./state.ts";

export function onAppend(state: State, message: Of<"Append">, primary: NodeId, ctx: Context): void {
  const { epoch, from, previousEpoch, entries } = message;
  if (!ctx.rules.acceptsEpoch(epoch, state.config.epoch)) return;
  state.primaryLength = Math.max(state.primaryLength, from + entries.length);
  const matchedBefore = state.matched;

  if (from <= state.log.length && ctx.rules.previousMatches(previousEpoch, epochBefore(state.log, from))) {
    merge(state, from, entries, ctx);
    applyBuffered(state, ctx);
    ctx.persist(); // Before the acknowledgement: the primary counts this copy as durable.
    ctx.send(primary, { type: "Held", epoch, length: state.matched, ...appliedReport(state, ctx) });
    if (state.matched > matchedBefore) scheduleApply(state, ctx);
  } else {
    state.buffered = state.buffered.setAll(entries.map((entry, index) => [from + index, entry] as const));
  }

  // While a gap is open, asking again only when the buffer doubles keeps a busy stream from multiplying the requests.
  const isTimeToAsk = state.matched > matchedBefore || entries.length === 0 || isPowerOfTwo(state.buffered.size);
  if (state.matched < state.primaryLength && isTimeToAsk) requestMissing(state, primary, ctx);
}

const isPowerOfTwo = (count: number): boolean => count > 0 && (count & (count - 1)) === 0;

/** Rolls back only at a conflict: an old, reordered message must not truncate newer entries. */
function merge(state: State, from: number, entries: readonly Entry[], ctx: Context): void {
  for (const [index, entry] of entries.entries()) {
    const stored = state.log.at(from + index);
    if (equal(stored, entry)) continue;
    if (stored !== undefined) rollBack(state, from + index, ctx);
    append(state, entry);
  }
  state.matched = Math.max(state.matched, from + entries.length);
}

function applyBuffered(state: State, ctx: Context): void {
  for (const [position, entry] of state.buffered.entries()) {
    if (position > state.matched) return;
    if (position === state.matched) merge(state, position, [entry], ctx);
    state.buffered = state.buffered.delete(position);
  }
}

function requestMissing(state: State, primary: NodeId, ctx: Context): void {
  const { config, log, matched } = state;
  const to = state.buffered.first()?.[0] ?? state.primaryLength;
  ctx.send(primary, {
    type: "Resend",
    epoch: config.epoch,
    matched,
    length: log.length,
    lastEpoch: lastEpoch(log),
    to,
  });
}
