/**
 * Anti-entropy (Demers et al., §1.3): two nodes compare their data and exchange the differences. It delivers the writes
 * that rumours missed.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { storeIfNewer, saveReceived } from "../items.ts";
import type { MessageOf, RumourCtx, State } from "./state.ts";

export function onCompareTimeout(state: State, ctx: RumourCtx): void {
  ctx.setTimer("compare", ctx.options.antiEntropyPeriod);
  ctx.send(ctx.rules.partner(state, ctx), { type: "Compare", checksum: state.checksum, way: ctx.options.antiEntropy });
}

/** Compares checksums. They usually match, and then no data is sent. */
export function onCompare(state: State, { checksum, way }: MessageOf<"Compare">, from: NodeId, ctx: RumourCtx): void {
  discoverPeer(state, from, ctx);
  if (checksum === state.checksum) return;
  if (way === "push") ctx.send(from, { type: "Differ" });
  else sendAllItems(state, from, way === "both", ctx);
}

/** Adds the sender to the peers, if it joined the cluster after the start. */
function discoverPeer(state: State, from: NodeId, ctx: RumourCtx): void {
  if (!ctx.nodes.includes(from) && !state.joined.includes(from)) state.joined = [...state.joined, from];
}

export function onDiffer(state: State, _: MessageOf<"Differ">, from: NodeId, ctx: RumourCtx): void {
  sendAllItems(state, from, false, ctx);
}

function sendAllItems({ items, checksum }: State, to: NodeId, wantsYours: boolean, ctx: RumourCtx): void {
  ctx.send(to, { type: "Everything", items, checksum, wantsYours });
}

export function onEverything(
  state: State,
  { items, checksum, wantsYours }: MessageOf<"Everything">,
  from: NodeId,
  ctx: RumourCtx,
): void {
  for (const { key, after } of items.changes(state.items)) {
    if (after !== undefined) storeIfNewer(state, key, after, ctx);
  }
  saveReceived(ctx);
  if (wantsYours && state.checksum !== checksum) sendAllItems(state, from, false, ctx);
}
