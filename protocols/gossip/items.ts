/** The last-writer-wins key-value store that each node keeps. Rumour mongering and Plumtree both replicate it. */
import type { Ctx, Request, SortedMap, Value } from "../../sim/protocol.ts";
import type { ReceivedWrites } from "../consensus/index.ts";
import { sessionTimestamp, replyToken, mayWrite, pastOf, missingWrite } from "./sessions.ts";
import type { Stamp, Stamps } from "./stamps.ts";

/** The latest write of a key that the node has received. */
export interface Item extends Stamp {
  readonly value: Value;
  /** The write's dependencies: what its client had read and written before. Only session guarantees set it. */
  readonly past?: Stamps;
}

export type Items = SortedMap<string, Item>;

export interface Knowledge extends ReceivedWrites {
  items: Items;
  /** The sum of all items' hashes. Anti-entropy compares it to detect differences. */
  checksum: number;
}

export interface ItemRules {
  /** Whether one version wins over another. Called whenever a node receives one. */
  isNewer(a: Item, b: Item | undefined): boolean;
  /** An item's contribution to the checksum. */
  hashOf(key: string, item: Item): number;
}

export type ItemCtx = Ctx<any, any, any, ItemRules>;

/** Hashes an item with FNV-1a. A checksum is a sum of these, so it does not depend on the order of arrival. */
export function hashOf(key: string, { stamp, node }: Item): number {
  let hash = 0x811c9dc5;
  const text = `${key} ${stamp} ${node}`;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 0;
}

/** Stores an item if it is newer than the node's current one, and returns whether it was. */
export function storeIfNewer(state: Knowledge, key: string, item: Item, ctx: ItemCtx): boolean {
  const current = state.items.get(key);
  if (!ctx.rules.isNewer(item, current)) return false;
  const hash = ctx.rules.hashOf(key, item) - (current === undefined ? 0 : ctx.rules.hashOf(key, current));
  state.checksum = (state.checksum + hash) >>> 0;
  state.items = state.items.set(key, item);
  ctx.emit("rumour.heard", { rumour: `${key} ${item.stamp} ${item.node}`, delay: Math.max(0, ctx.now - item.stamp) });
  return true;
}

/** Peers may never send a write again. No acknowledgement depends on this save, so nothing waits for it. */
export const saveReceived = (ctx: ItemCtx): void => ctx.persist({ background: true });

export function onRead(state: Knowledge, request: Request, ctx: ItemCtx): void {
  const item = state.items.get(request.key);
  const known = missingWrite(request, item);
  if (known !== undefined) ctx.reply(request, { type: "redirect", ...(known.node !== ctx.self && { to: known.node }) });
  else ctx.reply(request, { type: "ok", value: item?.value ?? null, ...replyToken(request, item, ctx) });
}

/**
 * Applies and persists a client's write. Its timestamp exceeds any that the node or the session has seen for the key,
 * even if the clock is behind. Returns undefined for a retry that must be ignored: see {@link mayWrite}.
 */
export function write(state: Knowledge, request: Request, ctx: ItemCtx): Item | undefined {
  if (!mayWrite(request, ctx)) return undefined;
  const { key, value } = request;
  const known = Math.max(state.items.get(key)?.stamp ?? -1, sessionTimestamp(request));
  const item: Item = Object.freeze({ value, stamp: Math.max(ctx.now, known + 1), node: ctx.self, ...pastOf(request) });
  storeIfNewer(state, key, item, ctx);
  ctx.persist();
  ctx.reply(request, { type: "ok", ...replyToken(request, item, ctx) });
  return item;
}

/** Counts the items in a message. They are a `SortedMap` during a run, and a plain record in a stored trace. */
export const countIn = (items: { readonly size?: unknown }): number =>
  typeof items.size === "number" ? items.size : Object.keys(items).length;
