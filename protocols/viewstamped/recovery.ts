/** Recovery: a restarted node has no log, and takes no part in anything until it has the current primary's. */
import type { NodeId } from "../../sim/protocol.ts";
import { broadcast, primaryOf, quorumOf, type ViewCtx } from "./context.ts";
import type { Recovery, RecoveryResponse } from "./messages.ts";
import { enterView, installView, suffixOf } from "./replica.ts";
import type { State } from "./state.ts";
import { startViewChange } from "./view-change.ts";

export function onStart(state: State, ctx: ViewCtx): void {
  state.boots += 1;
  if (!ctx.rules.mustRecover(state)) return enterView(state, state.view, "normal", ctx);
  ctx.persist();
  ctx.emit("recovery.started", { tolerated: ctx.nodes.length - quorumOf(ctx.nodes) });
  sendRecovery(state, ctx);
  ctx.setTimer("heartbeat", ctx.options.heartbeat);
}

export const mustRecover = ({ boots }: State): boolean => boots > 1;

export function sendRecovery({ view, boots }: State, ctx: ViewCtx): void {
  broadcast({ type: "Recovery", view, nonce: boots }, ctx);
}

export function onRecovery(state: State, { view, nonce }: Recovery, from: NodeId, ctx: ViewCtx): void {
  // The sender crashed in a view change that this node has not heard of, and cannot return to an earlier view.
  if (state.status !== "recovering" && view > state.view) startViewChange(state, view, ctx);
  if (state.status !== "normal") return;
  ctx.send(from, { type: "RecoveryResponse", view: state.view, nonce, log: state.isPrimary ? suffixOf(state) : null });
}

export function onRecoveryResponse(state: State, m: RecoveryResponse, from: NodeId, ctx: ViewCtx): void {
  if (state.status !== "recovering" || !ctx.rules.isOwnNonce(state, m.nonce)) return;
  if (m.view >= (state.responses[from]?.view ?? 0)) state.responses[from] = m;
  const views = Object.values(state.responses).map(({ view }) => view);
  const view = Math.max(...views);
  const primary = state.responses[primaryOf(view, ctx)];
  if (views.length < quorumOf(ctx.nodes) || primary?.view !== view || primary.log === null) return;
  installView(state, view, primary.log, ctx);
  ctx.emit("recovery.completed", { view, entries: state.log.length });
}

/** A response to an earlier recovery lacks the operations that the node acknowledged after it. */
export const isOwnNonce = ({ boots }: State, nonce: number): boolean => nonce === boots;
