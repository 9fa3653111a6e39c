/** etcd's strict reconfiguration check: `addVoter` and `removeMember` must leave a quorum of live voters. */
import type { NodeId } from "../../../sim/protocol.ts";
import type { RaftCtx } from "../context.ts";
import { sendHeartbeats } from "../replication.ts";
import type { State } from "../state.ts";

const hasQuorum = (voters: readonly NodeId[], live: readonly NodeId[]): boolean =>
  2 * voters.filter((voter) => live.includes(voter)).length > voters.length;

/**
 * A new voter counts as down, because it has not started yet. A single node could then never grow, so etcd exempts it.
 * The current voters need a quorum too, because in etcd they commit the change.
 */
export function keepsLiveQuorum(before: readonly NodeId[], after: readonly NodeId[], live: readonly NodeId[]): boolean {
  if (before.length === 1) return true;
  const liveVoters = live.filter((node) => before.includes(node));
  return hasQuorum(before, liveVoters) && hasQuorum(after, liveVoters);
}

/**
 * Whether enough voters have responded. The first call sends heartbeats, and gives them an election timeout to do so.
 */
export function passesCheck(state: State, before: readonly NodeId[], after: readonly NodeId[], ctx: RaftCtx): boolean {
  if (!ctx.options.strictReconfigCheck) return true;
  if (ctx.rules.keepsLiveQuorum(before, after, state.livePeers ?? [ctx.self], state)) return true;
  if (state.livePeers !== null) return false;
  state.livePeers = [ctx.self];
  ctx.setTimer("liveQuorum", ctx.options.electionTimeout[1]);
  sendHeartbeats(state, ctx);
  return false;
}

export function noteLive(state: State, peer: NodeId): void {
  if (state.livePeers?.includes(peer) === false) state.livePeers = [...state.livePeers, peer];
}

export function stopCheck(state: State, ctx: RaftCtx): void {
  if (state.livePeers !== null) ctx.cancelTimer("liveQuorum");
  state.livePeers = null;
}
