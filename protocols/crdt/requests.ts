/**
 * Client requests. A node serves each at once from its local state, without coordination. It redirects only if it
 * lacks updates that the client's session guarantees require; a token in the reply records what the session has seen.
 *
 * A payload is the CRDT state of one key, and a dot is an update's unique ID. `rules.aim` turns a request into the
 * update's argument. Only the bounded counter refuses updates: it then asks its peers for rights, with `Wanted`.
 */
import { SortedMap } from "../../sim/protocol.ts";
import type { NodeId, Request } from "../../sim/protocol.ts";
import { saveAttempt } from "../consensus/index.ts";
import { contextOf, dotOf } from "./context.ts";
import { bufferDelta } from "./deltas.ts";
import { deliver } from "./operations.ts";
import { peersOf } from "./peers.ts";
import { timeOf, tokenOf, redirectTarget } from "./sessions.ts";
import type { CrdtCtx, Operation, State, Store, Wanted } from "./state.ts";
import { mergeIntoState } from "./store.ts";
import type { Asked, Update } from "./type.ts";

export function onRead(state: State, request: Request, ctx: CrdtCtx): void {
  if (!ctx.rules.isFreshEnough(state, request, ctx)) {
    return ctx.reply(request, { type: "redirect", to: redirectTarget(state, request, ctx.nodes) });
  }
  const payload = payloadOf(state, ctx.rules.objectOf(request.key), ctx);
  ctx.rules.measure(payload, ctx);
  const value = state.values.get(ctx.rules.objectOf(request.key)) ?? ctx.rules.value(payload);
  ctx.reply(request, { type: "ok", value, ...tokenOf(state, request, ctx) });
}

/** Applies an update locally. It is persisted before the reply, and before any peer receives it. */
export function onUpdate(state: State, request: Request, ctx: CrdtCtx): void {
  if (!ctx.rules.isFreshEnough(state, request, ctx)) {
    saveAttempt(ctx);
    return ctx.reply(request, { type: "redirect", to: redirectTarget(state, request, ctx.nodes) });
  }
  const key = ctx.rules.objectOf(request.key);
  const payload = payloadOf(state, key, ctx);
  state.time = Math.max(state.time, timeOf(request));
  const update = newUpdate(
    state,
    { f: request.f, key, value: ctx.rules.aim(payload, request), client: request.client },
    ctx,
  );
  const error = ctx.rules.refuse(payload, update);
  if (error !== undefined) {
    saveAttempt(ctx);
    for (const peer of peersOf(state, ctx)) ctx.send(peer, { type: "Wanted", key, replica: state.replica });
    return ctx.reply(request, { type: "fail", error });
  }
  applyLocally(state, update, ctx);
  ctx.reply(request, { type: "ok", ...tokenOf(state, request, ctx) });
}

/** A peer has run out of rights to a bounded counter. Transfer some of this node's rights, if it has any. */
export function onWanted(state: State, { key, replica }: Wanted, _: NodeId, ctx: CrdtCtx): void {
  const value = ctx.rules.share(payloadOf(state, key, ctx), state.replica, replica);
  if (value !== undefined) applyLocally(state, newUpdate(state, { f: "share", key, value, client: "" }, ctx), ctx);
}

const payloadOf = ({ objects }: State, key: string, ctx: CrdtCtx): unknown => objects.get(key) ?? ctx.rules.initial;

function newUpdate(state: State, { f, key, value, client }: Asked, ctx: CrdtCtx): Update {
  const { replica, context } = state;
  const nth = (context.upTo[replica] ?? 0) + 1;
  const time = ctx.rules.nextTime(state, ctx);
  return Object.freeze({ f, key, value, client, dot: dotOf(replica, nth), replica, nth, time });
}

export const save = (ctx: CrdtCtx): void => ctx.persist();

export const nextTime = (state: State, ctx: CrdtCtx): number => Math.max(ctx.now, state.time + 1);

function applyLocally(state: State, update: Update, ctx: CrdtCtx): void {
  state.latest = update;
  if (ctx.options.by === "operation") applyAsOperation(state, update, ctx);
  else applyAsDelta(state, update, ctx);
}

function applyAsDelta(state: State, update: Update, ctx: CrdtCtx): void {
  const { key, dot, time } = update;
  // `over` lists the dots that the update overwrites or removes.
  const { payload, over = [] } = ctx.rules.mutate(payloadOf(state, key, ctx), update);
  const delta: Store = { objects: SortedMap.of([[key, payload]]), context: contextOf([dot, ...over]), time };
  mergeIntoState(state, delta, ctx);
  if (ctx.options.by === "delta") bufferDelta(state, delta);
  ctx.rules.save(ctx);
}

function applyAsOperation(state: State, update: Update, ctx: CrdtCtx): void {
  const { key, dot, replica, time } = update;
  const effect = ctx.rules.prepare(payloadOf(state, key, ctx), update);
  const operation: Operation = { type: "Operation", dot, replica, time, key, effect, after: state.context.upTo };
  deliver(state, operation, ctx);
  ctx.rules.save(ctx);
  for (const peer of peersOf(state, ctx)) ctx.send(peer, operation);
}
