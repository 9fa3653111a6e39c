/** State transfer: a node that has fallen behind, but has not crashed, fetches the rest of the log. */
import type { NodeId } from "../../sim/protocol.ts";
import { primaryOf, type ViewCtx } from "./context.ts";
import type { GetState, NewState } from "./messages.ts";
import { extendLog, installView, suffixOf } from "./replica.ts";
import { isNormalIn, type State } from "./state.ts";

/**
 * The new view may have replaced the entries after the commit-number. Unlike in the paper, the node keeps them and its
 * view until the reply arrives: some may be committed, and another view change may need them first.
 */
export function requestView(state: State, view: number, ctx: ViewCtx): void {
  state.requestedView = view;
  getState(view, state.commit, ctx);
}

export function getState(view: number, after: number, ctx: ViewCtx): void {
  ctx.emit("state.requested", { view, after });
  ctx.send(primaryOf(view, ctx), { type: "GetState", view, after });
}

export function onGetState(state: State, { view, after }: GetState, from: NodeId, ctx: ViewCtx): void {
  if (isNormalIn(state, view)) ctx.send(from, { type: "NewState", view, ...suffixOf(state, after) });
}

export function onNewState(state: State, m: NewState, _from: NodeId, ctx: ViewCtx): void {
  if (isNormalIn(state, m.view)) return extendLog(state, m, ctx);
  // The reply to a request from before a crash can start beyond the commit-number.
  if (state.status === "recovering" || !ctx.rules.isNewView(state, m.view) || m.after > state.commit) return;
  ctx.sometimes("view.transferred");
  installView(state, m.view, m, ctx);
}
