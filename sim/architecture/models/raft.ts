/**
 * Raft's key-value store as a database of an architecture, with conditional writes, atomic batches, scans and a change
 * feed. A write with `ifNewer: n` needs a higher `n` than the key has seen, and one with `once: id` is applied once
 * for each key and id. Both are decided when the entry is applied, so every replica reaches the same result.
 */
import { scan, type ScanRange } from "../../protocol/parts/scan.ts";
import { valueOf, write, type Store } from "../../../protocols/consensus/store.ts";
import { keyValueStore, raftWith } from "../../../protocols/raft/index.ts";
import { Log, SortedMap, type AnyProtocol, type Reply, type Value } from "../../protocol.ts";
import { decideUpdate, type KeyedUpdate, type Update } from "../../protocol/parts/conditional-write.ts";
import { BATCH, type CallRequest, type Origin } from "../messages.ts";
import { withFeed, type FeedChange } from "./feed.ts";
import type { InitialRows, Model } from "./model.ts";

interface ConditionalStore extends Store {
  /** By key: the last `ifNewer` that was applied. */
  newest: SortedMap<string, number>;
  /** The `once` ids that have been applied, each paired with its key by `appliedKey`. */
  applied: SortedMap<string, true>;
  /** How often each key has been written. */
  writes: SortedMap<string, number>;
  /** Every applied write, in order. A reader's cursor is an index into it. */
  feed: Log<FeedChange>;
}

const appliedKey = (key: string, once: string): string => JSON.stringify([key, once]);

/**
 * Applies all updates, or none if a condition fails. Their keys differ. `index` is that of the Raft log entry, and
 * `origin` names the request and the call that made the write, for the change feed.
 */
function commit(store: ConditionalStore, updates: readonly KeyedUpdate[], origin: Origin, index: number): Reply {
  const decisions = updates.map((update) =>
    decideUpdate(update, {
      value: valueOf(store, update.key),
      newest: () => store.newest.get(update.key),
      hasApplied: (once) => store.applied.has(appliedKey(update.key, once)),
    }),
  );
  const rejections = decisions.filter((decision) => decision.type === "fail");
  if (rejections.length > 0) return rejections.find(({ error }) => error === "duplicate") ?? rejections[0]!;

  const values = decisions.flatMap((decision) => (decision.type === "write" ? [decision.value] : []));
  for (const [at, { key, ifNewer, once }] of updates.entries()) {
    const value = values[at] as Value;
    write(store, key, value, index);
    if (ifNewer !== undefined) store.newest = store.newest.set(key, ifNewer);
    if (once !== undefined) store.applied = store.applied.set(appliedKey(key, once), true);
    const version = (store.writes.get(key) ?? 0) + 1;
    store.writes = store.writes.set(key, version);
    store.feed = store.feed.append({ next: store.feed.length + 1, key, value, version, ...origin });
  }
  return { type: "ok", version: index, ...(updates[0]?.returning && { value: values[0] as Value }) };
}

const rowOf = (store: ConditionalStore, key: string) => ({
  value: valueOf(store, key),
  version: store.writes.get(key) ?? 0,
});

const machineOf = (rows: InitialRows): AnyProtocol =>
  raftWith<ConditionalStore>({
    name: "raft",
    boot: () => ({
      kv: SortedMap.of(rows.map(([key, value]) => [key, { value, version: 0 }])),
      newest: SortedMap.of(),
      applied: SortedMap.of(),
      writes: SortedMap.of(rows.map(([key]) => [key, 1])),
      feed: Log.of(),
    }),
    apply: {
      update(store, { key, value }, { index }) {
        const { cause, parent, ...update } = value as Update & Origin;
        return commit(store, [{ ...update, key }], { cause, parent }, index);
      },
      [BATCH](store, { value }, { index }) {
        const { items, ...origin } = value as { items: KeyedUpdate[] } & Origin;
        return commit(store, items, origin, index);
      },
    },
    queries: {
      read: keyValueStore.queries!["read"]!,
      readWithVersion: (store, { key }) => ({ type: "ok", ...rowOf(store, key) }),
      scan: (store, { key, value }) => ({
        type: "ok",
        value: scan(store.kv, key, value as ScanRange, (rowKey) => rowOf(store, rowKey)),
      }),
    },
    inspect: ({ kv, feed }) => ({ kv, changes: feed.length }),
    replicated: ({ kv }) => kv,
  });

/** The protocol, with `rows` already in the store of every node. */
function startingWith(rows: InitialRows): AnyProtocol {
  const machine = machineOf(rows);
  // Only a request's value reaches the log, so its origin (the client request and the call) is put into the value.
  const onWrite: AnyProtocol["onRequest"][string] = (state, request, ctx) => {
    const { f, value, cause, call: parent } = request as CallRequest;
    machine.onRequest[f]!(state, { ...request, value: { ...(value as Update), cause, parent } }, ctx);
  };
  return withFeed<ConditionalStore & { readonly role: string }>(
    { ...machine, onRequest: { ...machine.onRequest, update: onWrite, [BATCH]: onWrite } },
    // Only the leader serves the change feed.
    ({ role, feed }, { cursor }, limit) =>
      role === "leader" && cursor < feed.length ? feed.slice(cursor, cursor + limit) : [],
  );
}

export const raftModel: Model = {
  name: "raft",
  protocol: startingWith([]),
  methods: ["read", "readWithVersion", "write", "delete", "add", "scan", "next", "batch"],
  count: 3,
  // Enough time for a few split votes. `electionTimeout` is [least, most].
  recoveryTime: ({ electionTimeout }) => 4 * electionTimeout[1],
  store: {
    conditions: ["ifValue", "ifNewer", "once"],
    hasFeed: true,
    startingWith,
    contents: (nodes: readonly Store[]) => nodes.flatMap(({ kv }) => [...kv.entries()]),
  },
};
