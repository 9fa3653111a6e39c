/** View changes: the nodes take turns as primary, and each starts with the most recent log of a majority. */
import type { NodeId } from "../../sim/protocol.ts";
import { broadcast, primaryOf, quorumOf, type ViewCtx } from "./context.ts";
import type { DoViewChange, StartView, StartViewChange } from "./messages.ts";
import { enterView, installView, suffixOf } from "./replica.ts";
import type { State } from "./state.ts";

export function onViewChangeTimeout(state: State, ctx: ViewCtx): void {
  ctx.emit("election.started", { term: state.view + 1 });
  startViewChange(state, state.view + 1, ctx);
}

export function startViewChange(state: State, view: number, ctx: ViewCtx): void {
  enterView(state, view, "view-change", ctx);
  sendViewChange(state, ctx);
}

export function sendViewChange(state: State, ctx: ViewCtx): void {
  broadcast({ type: "StartViewChange", view: state.view }, ctx);
  if (state.changing.length >= quorumOf(ctx.nodes) - 1) doViewChange(state, ctx);
}

const isChangingTo = (state: State, view: number): boolean => state.status === "view-change" && state.view === view;

export function onStartViewChange(state: State, m: StartViewChange | DoViewChange, from: NodeId, ctx: ViewCtx): void {
  if (state.status !== "recovering" && m.view > state.view) startViewChange(state, m.view, ctx);
  if (!isChangingTo(state, m.view) || state.changing.includes(from)) return;
  state.changing = [...state.changing, from];
  if (state.changing.length !== quorumOf(ctx.nodes) - 1) return;
  ctx.setTimer("viewChange", ctx.options.viewChangeTimeout); // The new primary needs another round trip.
  doViewChange(state, ctx);
}

function doViewChange(state: State, ctx: ViewCtx): void {
  const { view, lastNormalView } = state;
  const vote = { type: "DoViewChange", view, lastNormalView, ...suffixOf(state) } as const;
  if (primaryOf(view, ctx) === ctx.self) countVote(state, vote, ctx.self, ctx);
  else ctx.send(primaryOf(view, ctx), vote);
}

/** It implies the sender's StartViewChange, which may have been lost. */
export function onDoViewChange(state: State, m: DoViewChange, from: NodeId, ctx: ViewCtx): void {
  onStartViewChange(state, m, from, ctx);
  if (isChangingTo(state, m.view)) countVote(state, m, from, ctx);
}

function countVote(state: State, vote: DoViewChange, from: NodeId, ctx: ViewCtx): void {
  state.votes[from] = vote;
  const votes = Object.values(state.votes);
  if (votes.length < quorumOf(ctx.nodes)) return;
  if (state.view > state.lastNormalView + 1) ctx.sometimes("view.skipped");
  const commit = Math.max(...votes.map((one) => one.commit));
  installView(state, state.view, { ...votes.reduce(ctx.rules.preferred), commit }, ctx);
  broadcast({ type: "StartView", view: state.view, ...suffixOf(state) }, ctx);
}

/** A longer log of an earlier view may end in entries that a later view has replaced. */
export const preferred = (a: DoViewChange, b: DoViewChange): DoViewChange =>
  (b.lastNormalView - a.lastNormalView || b.entries.length - a.entries.length) > 0 ? b : a;

export function onStartView(state: State, m: StartView, _from: NodeId, ctx: ViewCtx): void {
  if (state.status !== "recovering" && ctx.rules.isNewView(state, m.view)) installView(state, m.view, m, ctx);
}
