/** Reads that rely on clocks instead of a round of heartbeats (dissertation §6.4.1). */
import type { NodeId } from "../../sim/protocol.ts";
import type { Options, RaftCtx } from "./context.ts";
import { isVoter } from "./membership/configuration.ts";
import type { RequestVote } from "./messages.ts";
import type { State } from "./state.ts";

/** No follower helps to elect another leader within the shortest election timeout, measured on its own clock. */
export const leaseDuration = ({ electionTimeout, leaseDrift }: Options): number =>
  Math.floor(electionTimeout[0] / (1 + leaseDrift));

/** Starts a round of heartbeats. A lease counts from when the round was sent, because its replies can be delayed. */
export function nextRound(state: State, ctx: RaftCtx): void {
  state.round += 1;
  if (ctx.options.reads !== "lease") return;
  const running = state.leaseRounds.filter(({ sentAt }) => isWithinLease(sentAt, ctx));
  state.leaseRounds = [...running, Object.freeze({ round: state.round, sentAt: ctx.now })];
}

const isWithinLease = (sentAt: number, ctx: RaftCtx): boolean =>
  ctx.now >= sentAt && ctx.now - sentAt < ctx.rules.leaseDuration(ctx.options);

export function hasLease(state: State, confirmedRound: number, ctx: RaftCtx): boolean {
  if (ctx.options.reads !== "lease" || ctx.rules.isLeaseRevoked(state)) return false;
  return state.leaseRounds.some(({ round, sentAt }) => round <= confirmedRound && isWithinLease(sentAt, ctx));
}

/** TimeoutNow starts an election at once, and it can arrive at any later time in this term. */
export const isLeaseRevoked = (state: State): boolean => state.hasSentTimeoutNow;

/** Whether a node that hears a leader may ignore a candidate. */
export const protectsLeader = (state: State, { reads, changesMembership }: Options): boolean =>
  reads === "lease" || changesMembership === true || state.configuration !== null;

/**
 * While a node hears from a leader it ignores candidates, so that a removed node cannot depose that leader (§4.2.3).
 * With membership changes it ignores all of them, because a follower that lags has not seen the removal. So it does
 * with leases. The target of a leadership transfer is the exception.
 *
 * A schedule fires timers while no time passes, so its commands do not set `changesMembership`.
 */
export function ignoresCandidate(state: State, m: RequestVote, from: NodeId, ctx: RaftCtx): boolean {
  const { reads, changesMembership = false } = ctx.options;
  const isOutsider = state.configuration !== null && !isVoter(state.configuration, from);
  const isUnwelcome = isOutsider || reads === "lease" || (changesMembership && state.leader !== null);
  if (m.isTransfer === true || !isUnwelcome) return false;

  const silence = ctx.now - state.heardLeaderAt;
  return (
    state.role === "leader" || (state.heardLeaderAt !== -1 && silence >= 0 && silence < ctx.options.electionTimeout[0])
  );
}
