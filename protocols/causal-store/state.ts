/**
 * A node's state, and the messages between nodes and clients. A site is a data center with a full copy of the data,
 * partitioned over its nodes. A node's replicas store the same partition at the other sites. `explicit`, `scalar` and
 * `vector` are values of the option `dependencies`, which selects how causality is tracked.
 */
import { SortedMap, type Ctx, type NodeId, type ToClient, type Value } from "../../sim/protocol.ts";
import { usesStableTime, type Options } from "./options.ts";
import type { Rules } from "./rules.ts";
import { nodesIn, replicasOf, siteOf } from "./topology.ts";

/** Timestamps by site. With `dependencies: scalar` it has the single entry {@link ALL_SITES}. */
export type Vector = { readonly [site: string]: number };

export const ALL_SITES = "*";

/** The entry-wise maximum. */
export function latest(vector: Vector, other: Vector): Vector {
  const merged = { ...vector };
  for (const [site, time] of Object.entries(other)) merged[site] = Math.max(merged[site] ?? 0, time);
  return merged;
}

/** Identifies a write: the `sequence`th that `origin` accepted. */
export type Dependency = {
  readonly origin: NodeId;
  readonly sequence: number;
  readonly key: string;
  readonly time: number;
};

export const idOf = ({ origin, sequence }: Dependency): string => `${origin}#${sequence}`;

export type Update = Dependency & {
  readonly value: Value;
  /** With `explicit`: its nearest dependencies. */
  readonly after?: readonly Dependency[];
  /** With `scalar` or `vector`: the stable time at which a remote site may show it. */
  readonly needs?: Vector;
};

/** A session's causal past, as far as the chosen method tracks it. */
export interface Past {
  /** The latest timestamp that it has read or written. */
  readonly time: number;
  readonly after?: readonly Dependency[];
  /** With `scalar`, the latest stable time that it has seen. With `vector`, the latest timestamp from each site. */
  readonly vector?: Vector;
}

export interface State {
  readonly mode: Options["dependencies"];
  readonly self: NodeId;
  readonly site: string;
  /** The nodes of this site, in the order of their partitions. */
  readonly partitions: readonly NodeId[];
  readonly replicas: readonly NodeId[];

  // Durable.
  /** The newest visible write of each key. */
  values: SortedMap<string, Update>;
  /** The writes that this node has accepted, by sequence number. Their timestamps increase. */
  outbox: SortedMap<number, Update>;
  /** By operation ID: its write's sequence number, so that a retried write is applied once. */
  written: SortedMap<number, number>;
  /** By site: how many of its replica's writes have arrived, without a gap. */
  received: Record<string, number>;
  /** Remote writes that have arrived and are not visible yet. */
  hidden: SortedMap<string, Update>;
  /** Every node of this site has received all remote writes up to these times. */
  stable: Vector;
  /** No heartbeat has carried a later time. */
  ceiling: number;

  /** A hybrid logical clock: at least every timestamp that this node has sent or received. */
  clock: number;
  /** By site: its replica will send no more writes up to this time. */
  heard: Record<string, number>;
  /** The `heard` vector of each other node of this site. */
  reports: Record<NodeId, Vector>;
  /** By replica: how many writes it has acknowledged. */
  acked: Record<NodeId, number>;
  /** How many writes had been sent at the last check for lost messages. */
  sentBefore: number;
  /** Batches that overtook an earlier one, by site and position. */
  early: SortedMap<string, Of<"Replicate">>;
  /** With `explicit`: the dependencies that their owners have confirmed. */
  confirmed: SortedMap<string, true>;
  /** With `explicit`: the dependencies that other nodes are waiting for this node to confirm. */
  checks: SortedMap<string, { readonly dependency: Dependency; readonly askers: readonly NodeId[] }>;
}

export type Message =
  /** The sender's writes from position `from`. It will send no others up to `time`. Without writes it is a heartbeat. */
  | { type: "Replicate"; from: number; updates: readonly Update[]; time: number }
  | { type: "Received"; count: number; wantsMore: boolean }
  | { type: "Stabilize"; heard: Vector }
  | { type: "DependencyCheck"; dependencies: readonly Dependency[] }
  | { type: "DependenciesMet"; ids: readonly string[] }
  | { type: "Ping" }
  | { type: "Get"; operation: number; key: string; vector?: Vector }
  | { type: "Put"; operation: number; key: string; value: Value; past: Past }
  | ToClient<{ type: "Pong" }>
  /** `write` is the one that was read or written. `vector` is what the session adds to its own. */
  | ToClient<{ type: "Ok"; operation: number; value?: Value; write?: Dependency; vector?: Vector }>;

export type Of<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;
export type Timer = "heartbeat" | "stabilize" | "retry";
export type Context = Ctx<Message, Timer, Options, Rules>;

export function boot(ctx: Context): State {
  const site = siteOf(ctx.self);
  const replicas = replicasOf(ctx.self, ctx.nodes);
  return {
    mode: ctx.options.dependencies,
    self: ctx.self,
    site,
    partitions: nodesIn(site, ctx.nodes),
    replicas,
    values: SortedMap.of(),
    outbox: SortedMap.of(),
    written: SortedMap.of(),
    received: {},
    hidden: SortedMap.of(),
    stable: {},
    ceiling: 0,
    clock: 0,
    heard: Object.fromEntries(replicas.map((replica) => [siteOf(replica), 0])),
    reports: {},
    acked: {},
    sentBefore: 0,
    early: SortedMap.of(),
    confirmed: SortedMap.of(),
    checks: SortedMap.of(),
  };
}

export const durable = ["values", "outbox", "written", "received", "hidden", "stable", "ceiling"] as const;

/** What invariants and the replay see. */
export type Shown = Pick<State, "values" | "outbox" | "received"> & {
  /** The remote writes that are not visible yet: `State.hidden`. */
  readonly waiting: State["hidden"];
  /** The size of `waiting`. */
  readonly hidden: number;
  /** Only in the modes with a stable time: the time up to which remote writes can become visible. */
  readonly stable?: Vector;
};

export function inspect({ mode, values, outbox, received, hidden, stable }: State): Shown {
  const shown = { values, outbox, received, waiting: hidden, hidden: hidden.size };
  return usesStableTime({ dependencies: mode }) ? { ...shown, stable } : shown;
}
