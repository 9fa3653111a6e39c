/** Nodes that are no longer members (dissertation §4.2.2, §4.2.3). */
import type { NodeId } from "../../../sim/protocol.ts";
import type { RaftCtx } from "../context.ts";
import type { Rejoin, Removed } from "../messages.ts";
import { lastLogIndex, lastLogTerm, termAt } from "../state.ts";
import type { State } from "../state.ts";
import { becomeFollower } from "../terms.ts";
import { configurationAt, isVoter, membersOf, orInitial } from "./configuration.ts";

/** A voter whose removal is not committed may have the only log that can win, so it still campaigns (Figure 4.6). */
export function mayCampaign(state: State, ctx: RaftCtx): boolean {
  if (state.isRemoved) return false;
  if (state.membership === "voter") return true;
  if (state.configurationIndex <= state.commitIndex) return false;
  return isVoter(orInitial(configurationAt(state, state.configurationIndex - 1).configuration, ctx), ctx.self);
}

/** A leader that removes itself leads until that change is committed. */
export const mustResign = (state: State): boolean =>
  state.membership !== "voter" && state.configurationIndex <= state.commitIndex;

/** Called when the leader has committed its current configuration. It notifies the nodes that were removed. */
export function announceConfiguration(state: State, ctx: RaftCtx): void {
  const { voters, oldVoters, learners } = orInitial(state.configuration, ctx);
  ctx.emit("configuration.committed", { index: state.configurationIndex, voters, oldVoters, learners });
  const previous = orInitial(configurationAt(state, state.configurationIndex - 1).configuration, ctx);
  for (const node of membersOf(previous)) if (node !== ctx.self) notifyIfRemoved(state, node, ctx);
}

/**
 * A removed node never receives the entry that removes it, and would otherwise start elections forever. Followers
 * notify it too, because the leader may have joined after the node's last configuration.
 *
 * The same holds for a node whose addition a later leader overwrote (§4.1), even if no change was ever committed.
 */
export function notifyIfRemoved(state: State, node: NodeId, ctx: RaftCtx): void {
  const { configuration, commitIndex } = state;
  if (state.configurationIndex > commitIndex) return;
  const members = configuration === null ? ctx.nodes : membersOf(configuration);
  if (members.includes(node)) return;
  ctx.send(node, { type: "Removed", commitIndex, commitTerm: termAt(state.log, commitIndex) });
}

export function onRemoved(state: State, m: Removed, _: NodeId, ctx: RaftCtx): void {
  // A log that is ahead of the notice may contain an entry that adds this node again.
  const lastTerm = lastLogTerm(state.log);
  if (lastTerm > m.commitTerm || (lastTerm === m.commitTerm && lastLogIndex(state.log) > m.commitIndex)) return;
  becomeFollower(state, null, ctx);
  state.isRemoved = true;
}

export function onRejoin(state: State, m: Rejoin, from: NodeId, ctx: RaftCtx): void {
  ctx.send(from, { type: "RejoinReply", term: m.term, lastLogIndex: lastLogIndex(state.log) });
}

/**
 * A former voter may return only with its data. A node with an old configuration still counts its vote, and with an
 * empty log it would vote for any candidate.
 */
export const mustProveIdentity = (state: State, node: NodeId): boolean =>
  state.configuration?.removed.includes(node) === true && !state.verified.includes(node);
