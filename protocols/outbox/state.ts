/** The state of the database and of the consumer, and the messages between them and the relays. */
import { SortedMap, type Ctx, type Request, type Value } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import type { Rules } from "./rules.ts";

/** `version` counts the changes of the row. */
export interface Row {
  readonly value: Value;
  readonly version: number;
}

/** A change event. `number` is the id that its transaction got when it started. */
export interface Event extends Row {
  readonly key: string;
  readonly number: number;
}

export interface State {
  /** The field that this node contributes to the convergence check. */
  readonly has: "rows" | "view" | "nothing";

  // The database, on the first node.
  /** The database's committed rows, by key. */
  rows: SortedMap<string, Row>;
  /** Transactions in progress, by id. */
  open: Record<number, Request>;
  /** The operations that have committed, to deduplicate a client's retries. */
  committed: SortedMap<number, true>;
  /** The id of the latest transaction. */
  lastTransaction: number;
  /** Unpublished events, in commit order. */
  outbox: SortedMap<number, Event>;
  /** How many events have been written to the outbox. */
  commits: number;
  /** The highest id published so far. */
  cursor: number;
  /** The relays' claims, by event id or by key. Like database locks, they do not survive a restart. */
  claims: SortedMap<string, { readonly relay: string; readonly until: number }>;

  // The consumer, on the last node.
  /** The consumer's copy of the rows, by key. */
  view: SortedMap<string, Row>;
  /** By key: the number of events applied. */
  applied: SortedMap<string, number>;
  /** By key: the highest version applied. A late event moves the view back, but not this. */
  newest: SortedMap<string, number>;
  /** By event id: how many times it was applied. */
  inbox: SortedMap<number, number>;
}

export const databaseOf = ({ nodes }: Pick<Node, "nodes">): string => nodes[0] as string;
export const consumerOf = ({ nodes }: Pick<Node, "nodes">): string => nodes.at(-1) as string;

function comparedField(ctx: Pick<Node, "self" | "nodes">): State["has"] {
  if (ctx.self === databaseOf(ctx)) return "rows";
  return ctx.self === consumerOf(ctx) ? "view" : "nothing";
}

export const boot = (ctx: Pick<Node, "self" | "nodes">): State => ({
  has: comparedField(ctx),
  rows: SortedMap.of(),
  open: {},
  committed: SortedMap.of(),
  lastTransaction: 0,
  outbox: SortedMap.of(),
  commits: 0,
  cursor: 0,
  claims: SortedMap.of(),
  view: SortedMap.of(),
  applied: SortedMap.of(),
  newest: SortedMap.of(),
  inbox: SortedMap.of(),
});

export const durable = [
  "rows",
  "committed",
  "lastTransaction",
  "outbox",
  "commits",
  "cursor",
  "view",
  "applied",
  "newest",
  "inbox",
] as const;

export type Message =
  /** A relay on another node queries the outbox. */
  | { type: "Fetch" }
  | { type: "Fetched"; events: readonly Event[] }
  | { type: "Publish"; events: readonly Event[] }
  | { type: "Published"; numbers: readonly number[] }
  /** For metrics only: the database reports how many transactions it has committed. */
  | { type: "Reconcile"; committed: number };

export type Of<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;
export type Timer = "commit" | "relay" | "reconcile";
export type Node = Ctx<Message, Timer, Options, Rules>;
