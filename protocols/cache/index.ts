/**
 * A cache like Memcached: each key lives in the memory of one node, until it expires or is evicted. It is used only
 * as a store in architectures (designs of services and stores). Leases follow Nishtala et al., “Scaling Memcache at
 * Facebook”, NSDI 2013, §3.2.1.
 *
 * A lease is a token that a client gets with `lease` and passes with its next write of the key. Any write, delete or
 * new lease in between invalidates it, so a slow client cannot fill the cache with a stale value.
 */
import { defineProtocol, ms, SortedMap } from "../../sim/protocol.ts";
import type { Ctx, NodeId, Request, Value } from "../../sim/protocol.ts";
import { decideUpdate, type Update } from "../../sim/protocol/parts/conditional-write.ts";
import { invariants, NO_LEASE } from "./invariants.ts";

interface Entry {
  /** Null after a delete, if the entry is kept for `newest` or `applied`. */
  readonly value: Value;
  /** The version of the last write with `ifNewer`. */
  readonly newest: number | null;
  /** The idempotency keys (`once`) of the writes that were applied. */
  readonly applied: readonly string[];
}

interface Options {
  readonly ttl: number | undefined;
  readonly capacity: number | undefined;
  readonly leaseHold: number;
}

export interface CacheShown {
  readonly entries: SortedMap<string, Entry>;
}

interface State {
  entries: SortedMap<string, Entry>;
  /** A logical clock that counts uses. */
  clock: number;
  /** The LRU order: `usedAt` maps a key to the `clock` of its last use, and `byUse` is the inverse map. */
  usedAt: SortedMap<string, number>;
  byUse: SortedMap<number, string>;
  /** By key: the lease that is valid. */
  leases: SortedMap<string, number>;
  /** The leases that were granted less than `leaseHold` ago. */
  held: SortedMap<string, number>;
}

/** The decisions that the mutants below replace. Handlers call them through `ctx.rules`. */
const rules = {
  holdsLease: (state: State, key: string, lease: number): boolean => lease === state.leases.get(key),
  cancelLease(state: State, key: string): void {
    state.leases = state.leases.delete(key);
  },
  hasRoom: (size: number, capacity: number): boolean => size <= capacity,
  /** A read counts as a use. */
  onHit: (state: State, key: string): void => touch(state, key),
};

type Context = Ctx<never, "expire" | "release", Options, typeof rules>;

export function ownerOfKey(key: string, nodes: readonly NodeId[]): NodeId {
  let hash = 0;
  for (let at = 0; at < key.length; at += 1) hash = (hash * 31 + key.charCodeAt(at)) % 1_000_003;
  return nodes[hash % nodes.length]!;
}

/** Makes the key the most recently used. Clock values start at 1, so deleting 0 does nothing. */
function touch(state: State, key: string): void {
  state.clock += 1;
  state.byUse = state.byUse.delete(state.usedAt.get(key) ?? 0).set(state.clock, key);
  state.usedAt = state.usedAt.set(key, state.clock);
}

function remove(state: State, key: string, ctx: Context): void {
  state.entries = state.entries.delete(key);
  state.byUse = state.byUse.delete(state.usedAt.get(key) ?? 0);
  state.usedAt = state.usedAt.delete(key);
  ctx.cancelTimer("expire", key);
}

/** With a `ttl` of "kept", the entry keeps its current expiry. With undefined, it does not expire. */
function put(state: State, key: string, entry: Entry, ttl: number | "kept" | undefined, ctx: Context): void {
  const { capacity = Infinity } = ctx.options;
  state.entries = state.entries.set(key, entry);
  touch(state, key);
  if (ttl === undefined) ctx.cancelTimer("expire", key);
  else if (ttl !== "kept") ctx.setTimer("expire", ttl, key);

  if (!ctx.rules.hasRoom(state.entries.size, capacity)) evict(state, ctx);
  if (capacity < Infinity) ctx.emit("entry.stored", { key, size: state.entries.size, capacity });
}

function evict(state: State, ctx: Context): void {
  const [, oldest] = state.byUse.first()!;
  remove(state, oldest, ctx);
  ctx.emit("entry.evicted", { key: oldest });
}

function onRead(state: State, request: Request, ctx: Context): void {
  const value = state.entries.get(request.key)?.value ?? null;
  if (value !== null) ctx.rules.onHit(state, request.key);
  ctx.emit(value === null ? "read.missed" : "read.hit", { key: request.key });
  ctx.reply(request, { type: "ok", value });
}

/**
 * Grants a lease, unless the current one is younger than `leaseHold`. Its token is the operation's number, which is
 * unique in the run, so a token from before a restart is never valid again.
 */
function onLease(state: State, request: Request, ctx: Context): void {
  const { key, operation } = request;
  const isHeld = state.held.has(key) && state.held.get(key) === state.leases.get(key);
  if (isHeld) return ctx.reply(request, { type: "ok", value: NO_LEASE });

  state.leases = state.leases.set(key, operation);
  if (ctx.options.leaseHold > 0) {
    state.held = state.held.set(key, operation);
    ctx.setTimer("release", ctx.options.leaseHold, key);
  }
  ctx.reply(request, { type: "ok", value: request.operation });
}

function onUpdate(state: State, request: Request, ctx: Context): void {
  const { key } = request;
  const update = request.value as Update;
  if (update.lease !== undefined && !ctx.rules.holdsLease(state, key, update.lease)) {
    return ctx.reply(request, { type: "fail", error: "stale" });
  }

  const entry = state.entries.get(key);
  const decision = decideUpdate(update, {
    value: entry?.value ?? null,
    newest: () => entry?.newest ?? undefined,
    hasApplied: (once) => entry?.applied.includes(once) === true,
  });
  if (decision.type === "fail") return ctx.reply(request, decision);

  ctx.rules.cancelLease(state, key);
  const newest = update.ifNewer ?? entry?.newest ?? null;
  const applied = [...(entry?.applied ?? []), ...(update.once === undefined ? [] : [update.once])];
  // As in Redis and Memcached, an increment keeps the expiry.
  const isIncrement = update.add !== undefined && entry?.value != null;
  const ttl = update.ttl ?? (isIncrement ? "kept" : ctx.options.ttl);
  const isEmpty = decision.value === null && newest === null && applied.length === 0;
  if (isEmpty) remove(state, key, ctx);
  else put(state, key, { value: decision.value, newest, applied }, ttl, ctx);
  ctx.reply(request, { type: "ok" });
}

function onExpire(state: State, ctx: Context, key: string): void {
  remove(state, key, ctx);
  ctx.emit("entry.expired", { key });
}

function onRelease(state: State, _: Context, key: string): void {
  state.held = state.held.delete(key);
}

export const cache = defineProtocol<State, never, "expire" | "release", Options, typeof rules, CacheShown>({
  name: "cache",
  summary: "An in-memory cache like Memcached, with expiry, LRU eviction and leases.",
  options: {
    ttl: {
      type: "duration",
      min: ms(1),
      retention: true,
      summary: "An entry expires this long after its last write. If unset, entries do not expire.",
    },
    capacity: {
      type: "integer",
      min: 1,
      summary: "The entries that each node holds. It evicts the least recently used one. If unset, there is no limit.",
    },
    leaseHold: {
      type: "duration",
      default: 0,
      retention: true,
      summary: "For this long, a key's lease stays with its first holder, and others get 0. A write or delete ends it.",
    },
  },
  rules,
  boot: () => ({
    entries: SortedMap.of(),
    clock: 0,
    usedAt: SortedMap.of(),
    byUse: SortedMap.of(),
    leases: SortedMap.of(),
    held: SortedMap.of(),
  }),
  onMessage: {},
  onTimer: { expire: onExpire, release: onRelease },
  onRequest: { read: onRead, lease: onLease, update: onUpdate },
  recovery: "discard",
  inspect: ({ entries }) => ({ entries }),
  events: {
    "read.hit": "A read finds a value. key: its key.",
    "read.missed": "A read finds no value. key: its key.",
    "entry.stored":
      "A node with a `capacity` stores an entry. key: its key; size: its entries now; capacity: its limit.",
    "entry.expired": "An entry expires. key: its key.",
    "entry.evicted": "A full node evicts an entry. key: its key.",
  },
  metrics: {
    hits: { event: "read.hit", summary: "Reads that found a value." },
    misses: { event: "read.missed", summary: "Reads that found no value." },
    expirations: { event: "entry.expired", summary: "Entries that expired." },
    evictions: { event: "entry.evicted", summary: "Entries that were evicted." },
  },
  invariants,
  mutants: {
    "ignores-leases": {
      summary: "A write succeeds with any lease, so a slow reader can fill the cache with a stale value.",
      rules: { holdsLease: () => true },
    },
    "keeps-leases": {
      summary: "A write or delete leaves the key's lease valid.",
      rules: { cancelLease() {} },
    },
    "never-evicts": { summary: "A full node keeps every entry.", rules: { hasRoom: () => true } },
    "evicts-by-age": {
      summary: "A read does not count as a use, so a node evicts popular entries.",
      rules: { onHit() {} },
    },
  },
});
