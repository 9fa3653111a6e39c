/**
 * Last write wins, as in Cassandra: the coordinator's clock timestamps each write, and the later version is kept.
 * A null value is a tombstone. An item's `past` lists the writes that it depends on, for session guarantees.
 */
import type { Request, Value } from "../../sim/protocol.ts";
import type { Versioning } from "./invariants.ts";
import { isLater, tokenUpdate } from "./sessions.ts";
import type { Item, OkReply, StampRules, State, StoreCtx } from "./state.ts";

export const written = (_state: State, request: Request, ctx: StoreCtx<StampRules>): Item => ({
  value: request.f === "delete" ? null : request.value,
  stamp: ctx.rules.stampFor(request, ctx),
  ...ctx.rules.pastOf(request, ctx),
});

/** Two sessions' deletes can be the same version with different dependencies. Replicas must still pick the same one. */
export function merge(stored: Item, other: Item): Item {
  if (isLater(other, stored)) return other;
  if (other.past === stored.past || isLater(stored, other)) return stored;
  return JSON.stringify(other.past ?? {}) > JSON.stringify(stored.past ?? {}) ? other : stored;
}

export const found = (item: Item | undefined, request: Request, ctx: StoreCtx): OkReply => ({
  type: "ok",
  value: item?.value ?? null,
  ...(item !== undefined && { version: item.stamp }),
  ...tokenUpdate(request, item, ctx),
});

export function acknowledged(item: Item, request: Request, ctx: StoreCtx, extra: { readonly last?: Value }): OkReply {
  const { token } = tokenUpdate(request, item, ctx);
  return {
    type: "ok",
    version: item.stamp,
    ...((token !== undefined || extra.last !== undefined) && { token: { ...(token as object), ...extra } }),
  };
}

/** How the invariants compare versions. */
export const lastWriter: Versioning = {
  includes: (stored, item) => !isLater(item, stored),
  join: merge,
  acknowledged({ f, value }, reply) {
    const newValue = f === "cas" && Array.isArray(value) ? value[1] : value;
    return { value: f === "delete" ? null : newValue, stamp: (reply as { readonly version: number }).version };
  },
  returned: ({ value = null, version }) => (value === null ? undefined : { value, stamp: version as number }),
  describe: ({ value, stamp }) =>
    `${value === null ? "a tombstone" : JSON.stringify(value)} (timestamp ${(stamp / 1e9).toFixed(6)}s)`,
};
