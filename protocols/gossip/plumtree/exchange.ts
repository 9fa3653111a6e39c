/**
 * Anti-entropy, which neither the Plumtree nor the HyParView paper has. A partition can leave two overlays that have
 * full views and no link to each other. So each node periodically compares checksums with a random node, and makes it a
 * neighbour if it has old writes that this node missed.
 */
import { seconds, type NodeId } from "../../../sim/protocol.ts";
import { storeIfNewer, saveReceived } from "../items.ts";
import { announce } from "./broadcast.ts";
import type { MessageOf, State, TreeCtx } from "./state.ts";

export function compare(state: State, ctx: TreeCtx): void {
  ctx.setTimer("compare", ctx.options.exchange);
  const other = ctx.pick(ctx.nodes);
  if (other !== ctx.self) ctx.send(other, { type: "Compare", checksum: state.checksum });
}

export function onCompare(state: State, { checksum }: MessageOf<"Compare">, from: NodeId, ctx: TreeCtx): void {
  if (checksum !== state.checksum) sendAllItems(state, from, true, ctx);
}

function sendAllItems({ items, checksum }: State, to: NodeId, wantsYours: boolean, ctx: TreeCtx): void {
  ctx.send(to, { type: "Everything", items, checksum, wantsYours });
}

/**
 * A more recent write is probably still travelling along the tree, so anti-entropy skips it. Clocks can be skewed
 * either way.
 */
const MIN_AGE = seconds(1);

export function onEverything(
  state: State,
  { items, checksum, wantsYours }: MessageOf<"Everything">,
  from: NodeId,
  ctx: TreeCtx,
): void {
  let hasMissed = false;
  for (const { key, after } of items.changes(state.items)) {
    if (after === undefined || Math.abs(ctx.now - after.stamp) < MIN_AGE) continue;
    if (!storeIfNewer(state, key, after, ctx)) continue;
    hasMissed = true;
    announce(key, after, state.active, ctx); // The neighbours may have missed it too.
  }

  if (hasMissed) saveReceived(ctx);
  if (hasMissed && !state.active.includes(from)) ctx.send(from, { type: "Neighbour", urgent: true });
  if (wantsYours && state.checksum !== checksum) sendAllItems(state, from, false, ctx);
}
