/** Raft's key-value store with a conditional write. */
import { valueOf, write, type Store } from "../../../protocols/consensus/store.ts";
import { keyValueStore, raftWith } from "../../../protocols/raft/index.ts";
import { SortedMap } from "../../protocol.ts";
import { decideUpdate, type Update } from "../../protocol/conditional-write.ts";
import type { Model } from "./model.ts";

interface MarkedStore extends Store {
  newest: SortedMap<string, number>;
  /** By key and idempotency key. */
  applied: SortedMap<string, true>;
}

const markOf = (key: string, once: string): string => JSON.stringify([key, once]);

const protocol = raftWith<MarkedStore>({
  name: "raft",
  boot: () => ({ kv: SortedMap.of(), newest: SortedMap.of(), applied: SortedMap.of() }),
  apply: {
    update(store, { key, value }, { index }) {
      const update = value as Update;
      const decision = decideUpdate(update, {
        value: valueOf(store, key),
        newest: () => store.newest.get(key),
        hasApplied: (once) => store.applied.has(markOf(key, once)),
      });
      if (decision.type === "fail") return decision;
      write(store, key, decision.value, index);
      if (update.ifNewer !== undefined) store.newest = store.newest.set(key, update.ifNewer);
      if (update.once !== undefined) store.applied = store.applied.set(markOf(key, update.once), true);
      return { type: "ok", version: index };
    },
  },
  queries: { read: keyValueStore.queries!["read"]! },
  inspect: ({ kv }) => ({ kv }),
  replicated: ({ kv }) => kv,
});

export const raftModel: Model = {
  name: "raft",
  protocol,
  methods: ["read", "write", "delete", "add"],
  count: 3,
  // A few split votes.
  recoveryTime: ({ electionTimeout }) => 4 * electionTimeout[1],
  store: {
    conditions: ["ifValue", "ifNewer", "once"],
    contents: (nodes: readonly Store[]) => nodes.flatMap(({ kv }) => [...kv.entries()]),
  },
};
