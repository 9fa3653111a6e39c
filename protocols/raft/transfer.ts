/** Leadership transfer (dissertation §3.10), at an operator's request or for `preferredLeader`. */
import type { NodeId, Request } from "../../sim/protocol.ts";
import { isTakeoverDue, outranks } from "../consensus/index.ts";
import { tuningOf, type RaftCtx } from "./context.ts";
import { startElection } from "./election.ts";
import { orInitial } from "./membership/configuration.ts";
import type { TimeoutNow } from "./messages.ts";
import { redirect } from "./requests.ts";
import { lastLogIndex } from "./state.ts";
import type { State } from "./state.ts";

/** Handles the operator's command. A transfer to the leader itself succeeds at once, and only one runs at a time. */
export function onTransfer(state: State, request: Request, ctx: RaftCtx): void {
  if (state.role !== "leader") return redirect(state, request, ctx);
  const to = request.value as NodeId;
  if (to === ctx.self) return ctx.reply(request, { type: "ok" });
  if (!orInitial(state.configuration, ctx).voters.includes(to)) {
    return ctx.reply(request, { type: "fail", error: `${to} is not a voter` });
  }
  if (state.handOver !== null) return redirect(state, request, ctx);
  startTransfer(state, to, request, ctx);
}

/** Requests are refused during a transfer, so it starts only when at most one message of entries remains to be sent. */
export function transferIfPreferred(state: State, to: NodeId, ctx: RaftCtx): void {
  if (!outranks(to, ctx.self, tuningOf(ctx)) || state.role !== "leader") return;
  if (state.handOver !== null || state.changes.length > 0) return;
  if (!orInitial(state.configuration, ctx).voters.includes(to)) return;
  if (state.probing[to] || lastLogIndex(state.log) - state.nextIndex[to]! >= ctx.options.maxEntries) return;
  if (isTakeoverDue(state, ctx.options.electionTimeout[1], ctx)) startTransfer(state, to, null, ctx);
}

export function startTransfer(state: State, to: NodeId, request: Request | null, ctx: RaftCtx): void {
  state.handOver = { to, request };
  ctx.setTimer("transfer", ctx.options.electionTimeout);
  handOver(state, ctx);
}

/** Sends TimeoutNow once the target's log matches the leader's. With a shorter log, it might lose the election. */
export function handOver(state: State, ctx: RaftCtx): void {
  if (state.handOver === null) return;
  const { to } = state.handOver;
  if (!ctx.rules.isReadyToLead(state, to)) return;
  state.hasSentTimeoutNow = true;
  ctx.send(to, { type: "TimeoutNow", term: state.currentTerm });
}

export const isReadyToLead = (state: State, node: NodeId): boolean =>
  state.matchIndex[node]! >= lastLogIndex(state.log);

/** The target starts an election at once. It skips the pre-vote, which nodes with a live leader would refuse. */
export function onTimeoutNow(state: State, { term }: TimeoutNow, _: NodeId, ctx: RaftCtx): void {
  if (term === state.currentTerm && state.role !== "leader" && ctx.rules.mayCampaign(state, ctx)) {
    ctx.rules.takeOver(state, ctx);
  }
}

export const takeOver = (state: State, ctx: RaftCtx): void => startElection(state, ctx, true);

/** The target has not taken over within an election timeout, so the leader aborts the transfer and resumes. */
export function onTransferTimeout(state: State, ctx: RaftCtx): void {
  if (state.handOver === null) return;
  const { to, request } = state.handOver;
  state.handOver = null;
  if (request !== null) ctx.reply(request, { type: "fail", error: `${to} did not become leader in time` });
}
