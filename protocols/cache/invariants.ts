/** What the cache guarantees. */
import type { Invariant, NodeId, View } from "../../sim/protocol.ts";
import type { Update } from "../../sim/protocol/parts/conditional-write.ts";

/** The reply to `lease` while another client holds it. */
export const NO_LEASE = 0;

/** A node forgets everything when it restarts. */
const incarnationOf = (node: NodeId, view: View<any>): string => `${node} ${view.incarnation(node)}`;

const validLease: Invariant<any, Map<string, unknown>> = {
  name: "valid lease",
  summary: "A write with a lease succeeds only if the key has had no write, delete or lease since.",
  begin: () => new Map(),
  onReply(leases, node, { f, key, value }, reply, view) {
    if (reply.type !== "ok" || f === "read" || (f === "lease" && reply.value === NO_LEASE)) return undefined;
    const slot = `${incarnationOf(node, view)} ${key}`;
    const valid = leases.get(slot);
    leases.set(slot, f === "lease" ? reply.value : undefined);
    const lease = f === "update" ? (value as Update).lease : undefined;
    if (lease === undefined || lease === valid) return undefined;
    return { message: `${node} accepted a write of ${key} with a lease that was no longer valid`, nodes: [node] };
  },
};

const withinCapacity: Invariant<any, null> = {
  name: "within capacity",
  summary: "A node never holds more entries than its capacity.",
  begin: () => null,
  onEvent: {
    "entry.stored": (_, node, { size, capacity }) =>
      size <= capacity
        ? undefined
        : { message: `${node} holds ${size} entries, but its capacity is ${capacity}`, nodes: [node] },
  },
};

/** By incarnation of a node: its keys, least recently used first. */
type Uses = Map<string, Set<string>>;

function noteUse(uses: Uses, node: NodeId, { key }: { readonly key: string }, view: View<any>): undefined {
  const keys = uses.get(incarnationOf(node, view)) ?? new Set();
  keys.delete(key);
  uses.set(incarnationOf(node, view), keys.add(key));
}

const leastRecentlyUsed: Invariant<any, Uses> = {
  name: "LRU eviction",
  summary: "A node evicts the entry that was read or written least recently.",
  begin: () => new Map(),
  onEvent: {
    "read.hit": noteUse,
    "entry.stored": noteUse,
    "entry.evicted"(uses, node, { key }, view) {
      // Keys that have expired or were deleted are still in the order.
      const entries = view.before(node).entries;
      const oldest = [...(uses.get(incarnationOf(node, view)) ?? [])].find((candidate) => entries.has(candidate));
      if (oldest === undefined || oldest === key) return undefined;
      return { message: `${node} evicted ${key}, although ${oldest} was used less recently`, nodes: [node] };
    },
  },
};

export const invariants: readonly Invariant[] = [validLease, withinCapacity, leastRecentlyUsed];
