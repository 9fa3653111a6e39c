/**
 * Streaming moves data to its new replicas after a ring change (Dynamo, §4.9). The data is queued on the sender's disk
 * with the hints, but it ignores the options of hinted handoff, and never expires.
 *
 * A hint is a write that is queued for another node, and `isStreamed` marks streamed data in that queue. `members` is
 * the current ring, and `next` the ring after the changes in progress. A pending replica is one of a future ring.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { deliver, enqueue, forgetDelivered, isExpired, sendable } from "../repair/hints.ts";
import type { Stream, StreamReply } from "../messages.ts";
import { nextReplicasOf, replicasOf } from "../ring/placement.ts";
import { isSloppy } from "../ring/preference.ts";
import type { Hint, Item, State, StoreCtx } from "../state.ts";

export function stream(state: State, node: NodeId, key: string, item: Item, ctx: StoreCtx): void {
  enqueue(state, { node, key, item, since: ctx.now, isStreamed: true }, ctx);
  startStreaming(state, ctx);
}

const intervalOf = ({ options }: StoreCtx): number => Math.ceil(options.ringDelay / 2);

export function startStreaming(state: State, ctx: StoreCtx): void {
  if (state.sb_isStreaming || !hasStreams(state)) return;
  state.sb_isStreaming = true;
  ctx.setTimer("sb_stream", [0, intervalOf(ctx)]);
}

const hasStreams = ({ hints }: State): boolean => [...hints.values()].some(({ isStreamed }) => isStreamed);

export function onStreamTimeout(state: State, ctx: StoreCtx): void {
  state.sb_isStreaming = hasStreams(state);
  if (state.sb_isStreaming) ctx.setTimer("sb_stream", intervalOf(ctx));
  for (const [node, items] of sendable(state, true, ctx)) ctx.send(node, { type: "sb_Stream", items });
}

export const onStream = (state: State, { items }: Stream, from: NodeId, ctx: StoreCtx): void =>
  ctx.send(from, { type: "sb_StreamReply", digests: deliver(state, items, ctx) });

export const onStreamReply = (state: State, { digests }: StreamReply, from: NodeId, ctx: StoreCtx): void =>
  void forgetDelivered(state, from, digests, true, ctx);

export function streamToPendingReplicas(state: State, ctx: StoreCtx): void {
  state.items.forEach((item, key) => {
    const replicas = replicasOf(state, key, ctx);
    if (!replicas.includes(ctx.self)) return;
    for (const node of nextReplicasOf(state, key, ctx)) {
      if (!replicas.includes(node)) stream(state, node, key, item, ctx);
    }
  });
}

/** Streams the selected hints to the current and pending replicas of their keys. */
function streamHints(state: State, isSelected: (hint: Hint) => boolean, ctx: StoreCtx): void {
  for (const [id, hint] of [...state.hints].filter(([, candidate]) => isSelected(candidate))) {
    const { key, item } = hint;
    const replicas = new Set([...replicasOf(state, key, ctx), ...nextReplicasOf(state, key, ctx)]);
    if (replicas.size === 0) continue;
    state.hints = state.hints.delete(id);
    for (const node of replicas) {
      if (node === ctx.self) deliver(state, { [key]: item }, ctx);
      else stream(state, node, key, item, ctx);
    }
    ctx.persist();
  }
}

/** A leaving node hands over its hints, because one may be the only copy of a write. */
export const handOverHints = (state: State, ctx: StoreCtx): void =>
  streamHints(
    state,
    (hint) => !hint.isStreamed && (isSloppy(ctx) || ctx.options.handoff > 0) && !isExpired(hint, ctx),
    ctx,
  );

/** Redirects the data that is queued for a node that has left the ring. It never expires, so it would wait forever. */
export function redirectOrphans(state: State, ctx: StoreCtx): void {
  const hasLeft = (node: NodeId): boolean => !state.members.includes(node) && !state.next.includes(node);
  streamHints(state, ({ node, isStreamed }) => hasLeft(node) && (isStreamed === true || isSloppy(ctx)), ctx);
}
