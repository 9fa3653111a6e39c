/** What services send to each other and to the models' nodes. */
import { getOrAdd } from "../data/maps.ts";
import { filterEntries, mapValues } from "../data/records.ts";
import type { AnyMessage, NodeId, Reply, Request, SystemCtx, Value } from "../protocol.ts";
import type { NodeContext } from "../runtime/context.ts";

export type Table<Item> = { readonly [name: string]: Item };

export type HostCtx = SystemCtx<any, string, any> & Pick<NodeContext, "sendAs" | "incarnation">;

/** What led to an input. Handlers do not see it. */
export type Origin = {
  /** The task of the client's request. */
  readonly cause: number;
  /** The call that sent the input or wrote the change. Null for a client's request. */
  readonly parent: number | null;
};

/** What a handler receives. */
export type Delivery = Origin & {
  readonly key: string;
  readonly value: Value;
  readonly version: number;
  readonly id: string;
};

/** One attempt of a call. `operation` is unique in the run, and `attempt` counts the redirects that it has followed. */
export interface CallRequest extends Request {
  readonly caller: NodeId;
  /** The calling handler: `indexer.retries`. */
  readonly by: string;
  readonly cause: number;
  /** The number of the call's first attempt. */
  readonly call: number;
  /** For a service. */
  readonly headers?: { readonly version: number; readonly id: string };
  /** How many services' calls it is nested in. */
  readonly depth?: number;
}

export const READS = ["read", "readWithVersion", "scan"];
/** No operation of a user's store has this name. Its value has `items`: updates, each with its key. */
export const BATCH = "(batch)";

/** The fields of `call.written` and `call.rejected`. An `add` has an amount, and no value. */
export interface Written {
  readonly key: string;
  readonly cause: number;
  readonly call: number;
  readonly by: string;
  /** Its place in the store's log, if that has one. A retried write can be acknowledged after a later one. */
  readonly order?: number;
  readonly value?: Value;
  readonly amount?: number;
}

export const valueAfter = ({ value, amount = 0 }: Written, before: Value): Value =>
  value === undefined ? (typeof before === "number" ? before : 0) + amount : value;

export type Call = { readonly type: "(call)"; readonly request: CallRequest };
export type Return = { readonly type: "(return)"; readonly operation: number; readonly reply: Reply };

/** From a broker or queue to the client program that runs in a service. */
export type ForClient = {
  readonly type: "(client)";
  readonly use: string;
  readonly session: string;
  readonly body: AnyMessage;
};

/** In the other direction, this field of the model's own message names the session. */
export const SESSION = "(session)";

/** `indexer-1:consumer.2` is the consumer in the second boot of `indexer-1`. */
export const sessionOn = (node: NodeId, kind: string, boot: number): string => `${node}:${kind}.${boot}`;

/** Undefined if the name is not a session's. */
export function nodeOfSession(name: string): NodeId | undefined {
  const colon = name.indexOf(":");
  return colon < 0 ? undefined : name.slice(0, colon);
}

/** Asks a database for its next committed changes. It responds as soon as it has some. */
export type Tail = { readonly type: "(tail)"; readonly use: string } & FeedPosition;

/** `epoch` is that of the last change read, in a database whose failover can replace changes. */
export type FeedPosition = { readonly cursor: number; readonly epoch?: number };

export type Changes = {
  readonly type: "(changes)";
  readonly use: string;
  readonly from: FeedPosition;
  /** `next` is the position after the change. */
  readonly changes: readonly { readonly next: FeedPosition; readonly delivery: Delivery }[];
};

/** Calls use connections, which deliver a packet once even if the network duplicates it. */
export const packetOf = ({ operation, attempt }: CallRequest): string => `${operation}/${attempt}`;

/** For names that each message needs. A newly built string must be hashed again in every lookup. */
function joinedBy(separator: string): (first: string, second: string) => string {
  const known = new Map<string, Map<string, string>>();
  return (first, second) => {
    const names = getOrAdd(known, first, () => new Map());
    return getOrAdd(names, second, () => first + separator + second);
  };
}

export const dotted = joinedBy(".");
export const spaced = joinedBy(" ");

export const mapTable = <From, To>(
  table: Table<From> | undefined,
  change: (item: From, name: string) => To,
): Table<To> => mapValues(table ?? {}, (item, name) => change(item, name));

export const filterTable = <Item>(
  table: Table<Item> | undefined,
  keeps: (name: string, item: Item) => boolean,
): Table<Item> => filterEntries(table ?? {}, (name, item) => keeps(name, item));
