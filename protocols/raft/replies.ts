/** What a leader learns from the replies to its AppendEntries (§5.3), and from its own disk. */
import type { NodeId, Value } from "../../sim/protocol.ts";
import { advanceCommitIndex } from "./commit.ts";
import { syncsInParallel, type RaftCtx, type SyncToken } from "./context.ts";
import { becomeLeader } from "./leadership.ts";
import { advanceMembership } from "./membership/changes.ts";
import { noteLive } from "./membership/live-quorum.ts";
import type { AppendEntriesReply, InstallSnapshotReply } from "./messages.ts";
import { answerReads } from "./reads.ts";
import { probe, stream } from "./replication.ts";
import { continueTransfer } from "./snapshots/sending.ts";
import { lastLogIndex } from "./state.ts";
import type { State } from "./state.ts";
import { hearReply } from "./terms.ts";
import { handOver, transferIfPreferred } from "./transfer.ts";

export function onAppendEntriesReply(state: State, m: AppendEntriesReply, from: NodeId, ctx: RaftCtx): void {
  if (isFromFormerMember(state, from)) return;
  hearReply(state, m.term, ctx);
  if (state.role !== "leader" || ctx.rules.isReplyOfEarlierTerm(state, m)) return;
  if (!m.success && m.retryFrom === 0) return; // It refuses a message of an earlier term in which this node led.

  noteReply(state, m.round, from, ctx);
  state.matchIndex[from] = ctx.rules.matchAfterReply(state.matchIndex[from]!, m, state);
  if (m.success) advanceNextIndex(state, m, from, ctx);
  else backUp(state, m, from, ctx);
  answerReads(state, ctx);
  handOver(state, ctx);
  advanceMembership(state, ctx);
  transferIfPreferred(state, from, ctx);
}

export function onInstallSnapshotReply(state: State, m: InstallSnapshotReply, from: NodeId, ctx: RaftCtx): void {
  if (isFromFormerMember(state, from)) return;
  hearReply(state, m.term, ctx);
  if (state.role !== "leader" || m.term < state.currentTerm) return;
  noteReply(state, m.round, from, ctx);
  continueTransfer(state, m, from, ctx);
  answerReads(state, ctx);
}

const isFromFormerMember = (state: State, from: NodeId): boolean =>
  state.configuration !== null && state.role === "leader" && state.nextIndex[from] === undefined;

function noteReply(state: State, round: number, from: NodeId, ctx: RaftCtx): void {
  if (ctx.options.checkQuorum) state.heard[from] = true;
  noteLive(state, from);
  if (round > 0 && round > state.answeredRound[from]!) state.answeredRound[from] = round;
}

function reopenWindow(state: State, from: NodeId, ctx: RaftCtx): void {
  if (ctx.options.maxInflight > 0) state.inFlight[from] = Object.freeze(ctx.rules.stillInFlight(state, from));
}

/** What a follower held in an earlier term, another leader may have cut off since. */
export const isReplyOfEarlierTerm = (state: State, m: AppendEntriesReply): boolean => m.term < state.currentTerm;

/** Only a success shows what matches, and old replies move nothing back (§5.3). */
export const matchAfterReply = (known: number, m: AppendEntriesReply): number => (m.success ? Math.max(known, m.matchIndex) : known);

/** Rules for Servers, leaders: if successful, update nextIndex (§5.3). */
function advanceNextIndex(state: State, m: AppendEntriesReply, from: NodeId, ctx: RaftCtx): void {
  if (state.probing[from] && m.matchIndex >= state.nextIndex[from]! - 1) {
    state.probing[from] = false;
    state.nextIndex[from] = m.matchIndex + 1;
    if (state.sending[from] !== undefined) delete state.sending[from];
  }
  reopenWindow(state, from, ctx);
  // Two messages for each that was acknowledged: a follower that lags is sent more and more at a time, until one is lost.
  if (stream(state, from, ctx) !== undefined) stream(state, from, ctx);
  if (state.matchIndex[from]! > state.commitIndex) advanceCommitIndex(state, heldHere(state, ctx), ctx);
}

/** A leader can be the only voter and still have learners. Only what one of them has is certainly on its own disk. */
function heldHere(state: State, ctx: RaftCtx): number {
  if (syncsInParallel(ctx)) return state.syncedIndex;
  return state.configuration === null ? lastLogIndex(state.log) : Math.max(...Object.values(state.matchIndex));
}

/** Rules for Servers, leaders: if it fails because of a mismatch, go back and retry (§5.3). */
function backUp(state: State, m: AppendEntriesReply, from: NodeId, ctx: RaftCtx): void {
  if (ctx.rules.isOutdated(state, m, from)) return;
  // nextIndex is a guess and may go anywhere. It stays behind what matches, unless a follower refuses just that: it has
  // lost its disk, and must be given everything again.
  const least = m.prevLogIndex > state.matchIndex[from]! ? state.matchIndex[from]! + 1 : 1;
  state.nextIndex[from] = Math.max(least, Math.min(m.retryFrom, m.prevLogIndex));
  reopenWindow(state, from, ctx);
  probe(state, from, ctx);
}

/** One lost message makes the follower refuse all that were under way behind it; the first refusal is enough. */
export function isOutdated(state: State, m: AppendEntriesReply, from: NodeId): boolean {
  if (state.probing[from]) return m.prevLogIndex !== state.nextIndex[from]! - 1;
  return m.prevLogIndex < state.matchIndex[from]!;
}

/** A node's own disk completes the majority in a cluster of one, and may do so with `parallelSync`. */
export function onSynced(state: State, token: Value, ctx: RaftCtx): void {
  const [what, upTo, term] = token as SyncToken;
  if (what === "vote" && state.role === "candidate" && upTo === state.currentTerm) becomeLeader(state, ctx);
  if (what !== "log" || state.role !== "leader") return;
  if (term === state.currentTerm) state.syncedIndex = upTo;
  else if (term !== undefined) return;
  advanceCommitIndex(state, upTo, ctx);
  answerReads(state, ctx);
  advanceMembership(state, ctx);
}
