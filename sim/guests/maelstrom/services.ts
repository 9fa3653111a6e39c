/**
 * The services that Maelstrom's nodes can call: three key-value stores (linearizable, sequentially consistent, and
 * last-write-wins) and a timestamp oracle. Each is a pure function from a state and a request to the next state and a
 * reply. Sources: doc/services.md and src/maelstrom/service.clj of jepsen-io/maelstrom.
 */
import { equal, SortedMap, type Value } from "../../protocol.ts";
import { canonicalJson, formatJson } from "./json.ts";
import { errorBody, type Body } from "./messages.ts";

/** Picks a random item. */
export type Pick = <Item>(list: readonly Item[]) => Item;

export interface Service<State = any> {
  readonly initial: State;
  /** The request types that it serves. */
  readonly serves: readonly string[];
  handle(state: State, request: Body, from: string, pick: Pick): readonly [next: State, reply: Body];
}

const KV = ["read", "write", "cas"];
const keyOf = (request: Body): string => canonicalJson(request["key"] ?? null);

/** One request on one key. `current` is undefined if the key does not exist; `written` if nothing is stored. */
function apply(current: Value | undefined, request: Body): { readonly reply: Body; readonly written?: Value } {
  const { type, value = null, from = null, to = null } = request;
  if (type === "write") return { reply: { type: "write_ok" }, written: value };
  if (current === undefined && !(type === "cas" && request["create_if_not_exists"] === true)) {
    return { reply: errorBody("key-does-not-exist", "key does not exist") };
  }
  if (type === "read") return { reply: { type: "read_ok", value: current ?? null } };
  if (current === undefined || equal(current, from)) return { reply: { type: "cas_ok" }, written: to };
  return { reply: errorBody("precondition-failed", `current value ${formatJson(current)} is not ${formatJson(from)}`) };
}

type Store = SortedMap<string, Value>;
const EMPTY: Store = SortedMap.of<string, Value>([]);

/** Returns the same store if the request changes nothing. */
function applyToStore(store: Store, request: Body): readonly [Store, Body] {
  const key = keyOf(request);
  const { reply, written } = apply(store.get(key), request);
  return [written === undefined || equal(written, store.get(key)) ? store : store.set(key, written), reply];
}

const linKv: Service<Store> = { initial: EMPTY, serves: KV, handle: applyToStore };

interface Versions {
  /** The most recent versions of the store, oldest first. */
  readonly stores: readonly Store[];
  /** The number of the first of them. */
  readonly oldest: number;
  /** The version that each caller last observed. */
  readonly positions: { readonly [caller: string]: number };
}

const KEPT_VERSIONS = 32;

/** A request that changes nothing may run on any version from the caller's position on. Others run on the newest. */
const seqKv: Service<Versions> = {
  initial: { stores: [EMPTY], oldest: 0, positions: {} },
  serves: KV,
  handle(state, request, from, pick) {
    const { stores, oldest, positions } = state;
    const allowed = stores.map((_, at) => at).slice(Math.max(0, (positions[from] ?? 0) - oldest));
    const at = pick(allowed);
    const [after, reply] = applyToStore(stores[at] as Store, request);
    if (after === stores[at]) return [{ ...state, positions: { ...positions, [from]: oldest + at } }, reply];
    const [newest, newestReply] = applyToStore(stores.at(-1) as Store, request);
    const version = oldest + stores.length;
    const kept = [...stores, newest].slice(-KEPT_VERSIONS);
    return [
      { stores: kept, oldest: version + 1 - kept.length, positions: { ...positions, [from]: version } },
      newestReply,
    ];
  },
};

interface Replica {
  /** A Lamport clock. */
  readonly clock: number;
  readonly entries: SortedMap<string, { readonly timestamp: number; readonly value: Value }>;
  /** Keys written since the last merge into the other replica. */
  readonly unmerged: readonly string[];
}

const NEW_REPLICA: Replica = { clock: 0, entries: SortedMap.of([]), unmerged: [] };

/** The higher timestamp wins, and replica 0 wins a tie. */
function merge(replicas: readonly Replica[], from: number, to: number): readonly Replica[] {
  if (from === to) return replicas;
  const source = replicas[from] as Replica;
  const target = replicas[to] as Replica;
  let { entries } = target;
  for (const key of source.unmerged) {
    const entry = source.entries.get(key)!;
    const lead = entry.timestamp - (entries.get(key)?.timestamp ?? -1);
    if (lead > 0 || (lead === 0 && from < to)) entries = entries.set(key, entry);
  }
  const clock = Math.max(source.clock, target.clock);
  return replicas.with(from, { ...source, unmerged: [] }).with(to, { ...target, clock, entries });
}

/** Two replicas. Before each request, a random replica is merged into a random replica, which may be itself. */
const lwwKv: Service<readonly Replica[]> = {
  initial: [NEW_REPLICA, NEW_REPLICA],
  serves: KV,
  handle(before, request, _, pick) {
    const replicas = merge(before, pick([0, 1]), pick([0, 1]));
    const at = pick([0, 1]);
    const key = keyOf(request);
    const { clock, entries, unmerged } = replicas[at] as Replica;
    const { reply, written } = apply(entries.get(key)?.value, request);
    if (written === undefined) return [replicas, reply];
    const entry = { timestamp: clock, value: written };
    return [
      replicas.with(at, { clock: clock + 1, entries: entries.set(key, entry), unmerged: [...unmerged, key] }),
      reply,
    ];
  },
};

const linTso: Service<number> = { initial: 0, serves: ["ts"], handle: (ts) => [ts + 1, { type: "ts_ok", ts }] };

export const services: { readonly [name: string]: Service } = {
  "lin-kv": linKv,
  "seq-kv": seqKv,
  "lww-kv": lwwKv,
  "lin-tso": linTso,
};

export const serviceNames: readonly string[] = Object.keys(services);
