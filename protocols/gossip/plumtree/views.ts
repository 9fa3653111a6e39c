/** HyParView's two views. The active view holds the neighbours, and the passive view their possible replacements. */
import type { NodeId } from "../../../sim/protocol.ts";
import type { State, TreeCtx } from "./state.ts";

/** A random sample of at most `count` nodes. */
export function sample(list: readonly NodeId[], count: number, ctx: TreeCtx): NodeId[] {
  const kept = list.slice();
  while (kept.length > count) kept.splice(kept.indexOf(ctx.pick(kept)), 1);
  return kept;
}

/** Adds a node to the active view. If the view is full, a random neighbour is moved to the passive view. */
export function addNeighbour(state: State, node: NodeId, ctx: TreeCtx): void {
  if (node === ctx.self || state.active.includes(node)) return;
  if (state.active.length >= ctx.options.active) {
    const dropped = ctx.pick(state.active);
    removeNeighbour(state, dropped);
    addToPassiveView(state, [dropped], ctx);
    ctx.send(dropped, { type: "Disconnect" });
  }
  state.active = [...state.active, node];
  state.passive = state.passive.filter((other) => other !== node);
  state.silence[node] = 0;
}

export function removeNeighbour(state: State, node: NodeId): void {
  state.active = state.active.filter((other) => other !== node);
  delete state.silence[node];
  delete state.lazy[node];
}

/** Adds nodes to the passive view. If the view is full, random entries are evicted. */
export function addToPassiveView(state: State, nodes: readonly NodeId[], ctx: TreeCtx): void {
  const unknown = nodes.filter(
    (node) => node !== ctx.self && !state.active.includes(node) && !state.passive.includes(node),
  );
  if (unknown.length > 0) {
    state.passive = [
      ...sample(state.passive, Math.max(0, ctx.options.passive - unknown.length), ctx),
      ...unknown,
    ].slice(-ctx.options.passive);
  }
}
