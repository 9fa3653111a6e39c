/** The conditional write that stores offer to architectures. A store calls `decideUpdate` and applies the result atomically. */
import { equal } from "../../data/equal.ts";
import type { Reply, Value } from "../../protocol.ts";

/** The argument of the operation `update`. It has `value` or `add`. A null value deletes the key. */
export type Update = {
  readonly value?: Value;
  readonly add?: number;
  readonly ifValue?: Value;
  readonly ifNewer?: number;
  readonly once?: string;
  readonly lease?: number;
  readonly ttl?: number;
  /** The reply has the new value. */
  readonly returning?: true;
};

export type KeyedUpdate = Update & { readonly key: string };

/** What a store knows about the key. */
export interface KeyRecord {
  readonly value: Value;
  /** The `ifNewer` of its last write that had one. */
  newest(): number | undefined;
  hasApplied(once: string): boolean;
}

export const REJECTIONS: readonly string[] = ["duplicate", "stale", "mismatch"];

export type Rejection = Extract<Reply, { readonly type: "fail" }>;

/** A repeated write is a duplicate even if its other conditions no longer hold, because it has already taken effect. */
export function decideUpdate(
  update: Update,
  held: KeyRecord,
): Rejection | { readonly type: "write"; readonly value: Value } {
  const { value = null, add, ifValue, ifNewer, once } = update;
  if (once !== undefined && held.hasApplied(once)) return { type: "fail", error: "duplicate" };
  if (ifNewer !== undefined && ifNewer <= (held.newest() ?? -Infinity)) return { type: "fail", error: "stale" };
  if (ifValue !== undefined && !equal(ifValue, held.value)) return { type: "fail", error: "mismatch" };
  if (add === undefined) return { type: "write", value };
  const total = held.value ?? 0;
  return typeof total === "number" ? { type: "write", value: total + add } : { type: "fail", error: "not a number" };
}
