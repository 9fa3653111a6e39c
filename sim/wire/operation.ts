/** What a decoder makes of the bytes of a connection: requests, their replies, and the data that they touch. */
import { abridge, MAX_STATEMENT } from "./bytes.ts";

/** A point in a run: the id of a trace event, and its time. */
export interface Moment {
  readonly event: number;
  readonly timeNs: number;
}

/** Rows of a table, a Redis key, a queue, a file, or a service that is reached by HTTP or another protocol. */
export interface Access {
  readonly store: "table" | "key" | "queue" | "file" | "service";
  readonly name: string;
  /** `take` removes what it returns, as a queue's pop does. `change` depends on the stored value, as INCR does. */
  readonly verb: "read" | "insert" | "set" | "change" | "delete" | "take";
  /** The columns, hash field or path that select part of it. Empty if any part may be meant. */
  readonly where: { readonly [column: string]: string };
  /** For a read: its comparisons of a column with a number, such as `id > 7`. */
  readonly bounds?: readonly (readonly [column: string, sign: string, limit: number])[];
  /** What `set` assigns, by column. */
  readonly values?: { readonly [column: string]: string };
}

export type Reply =
  | {
      readonly type: "rows";
      readonly columns: readonly string[];
      /** Only the first ones. */
      readonly rows: readonly (readonly (string | null)[])[];
      readonly count: number;
    }
  /** A statement that returns no rows. `count` is how many it changed. */
  | { readonly type: "done"; readonly count?: number }
  | { readonly type: "value"; readonly value: string | null }
  | { readonly type: "status"; readonly status: number; readonly body: string }
  | { readonly type: "error"; readonly message: string };

/** A message that a request hands to a broker. */
export interface Publication {
  readonly queue: string;
  /** Empty in a protocol whose messages always have an id. */
  readonly body: string;
  /** Set once the broker has confirmed it, if the protocol has ids. */
  id?: string | undefined;
}

/** A message that a broker hands to a consumer. */
export interface Delivery extends Publication {
  /** Its fields, if `body` is empty. */
  readonly values?: readonly string[];
  /** Each consumer group gets every message. */
  readonly group?: string | undefined;
  /** Unset if it needs no acknowledgement. */
  readonly receipt?: string | undefined;
  /** For a log, whose acknowledgements cover all earlier records with that receipt. */
  readonly offset?: number;
  /** Only for a protocol without ids. */
  readonly isRedelivered?: boolean;
}

/** A message that its consumer discards permanently counts as acknowledged. */
export interface Acknowledgement {
  readonly receipt: string;
  /** For a log: it covers the records below this offset. */
  readonly below?: number;
}

/** What a protocol's decoder knows about a statement, command or request. */
export interface Operation {
  readonly protocol:
    | "sql"
    | "redis"
    | "http"
    | "amqp"
    | "mongodb"
    | "nats"
    | "kafka"
    | "grpc"
    | "websocket"
    | "tcp"
    | "file";
  /** With its parameters in place. */
  text: string;
  /** The same for every execution of a line of code. */
  readonly shape: string;
  /** How a fault's `when` names it, such as `UPDATE accounts SET balance = ?`. Housekeeping has none. */
  readonly statement?: string | undefined;
  /** The statement of earlier releases, by which a fault's `when` may still name it. */
  readonly formerStatement?: string;
  /** How lists show it, where that differs from `text`: `UPDATE accounts SET balance = $1 [70]`. */
  summary?: string;
  /** Lists leave it out. */
  readonly isSetup?: boolean;
  /** We could not read all its data, which may be encrypted, compressed, binary, too long or of an unknown protocol. */
  isUndecoded?: boolean;
  /** It need not get a reply. */
  isOneWay?: boolean;
  /** The server sent it unasked, as a broker delivers a message. */
  readonly isPushed?: boolean;
  /** It asks for messages, and is repeated whatever their consumer does. */
  readonly isPoll?: boolean;
  /** The same for a delivered message and for its acknowledgement. */
  readonly receipt?: string | undefined;
  publications?: readonly Publication[];
  deliveries?: readonly Delivery[];
  acks?: readonly Acknowledgement[];
  accesses: readonly Access[];
  /** The data in it, without its syntax. */
  values: readonly string[];
  /** For a command that takes a lock: how long that lasts. */
  readonly lockNs?: number;
  /** How long SQS is asked to hide a delivered message. */
  readonly visibilityNs?: number;
  readonly idempotencyKey?: string;
  /** The Lua script that EVAL runs or SCRIPT LOAD loads, or the digest that EVALSHA names. */
  readonly script?: { readonly text?: string; readonly digest?: string };
  reply?: Reply;
  /** Up to `MAX_ALL_ROWS` rows, if `reply` has only the first ones; or each element of the list that Redis returned. */
  allRows?: readonly (readonly (string | null)[])[];
  /** The reply as lists show it. */
  replySummary?: string;
  replied?: Moment;
  /** When its writes became visible to others. Unset if it changed nothing, or if that is unknown. */
  applied?: Moment;
  isRolledBack?: boolean;
  /** The statement that ended its transaction. */
  commit?: Operation;
  /** The BEGIN of its transaction. */
  begin?: Operation;
}

/** One end of a connection, as a decoder sees it. Bytes are strings with one character for each. */
export interface Decoder {
  /** Returns the operations that these bytes complete. */
  onRequest(bytes: string): Operation[];
  /** Fills in the operations that these bytes answer, and returns them with those that the server pushes. */
  onReply(bytes: string, at: Moment): Operation[];
}

/** Longer results are not compared between runs. */
export const MAX_ALL_ROWS = 2_000;

export const isWrite = ({ verb }: Access): boolean => verb !== "read";
export const writesOf = ({ accesses }: Operation): Access[] => accesses.filter(isWrite);
export const readsOf = ({ accesses }: Operation): Access[] => accesses.filter((access) => !isWrite(access));

/** Whether it gets messages or jobs, or asks for them. That may hide them from other consumers, but stores no data. */
export const isReceive = ({ isPoll, isPushed, accesses }: Operation): boolean =>
  isPoll === true || isPushed === true || (accesses.length > 0 && accesses.every(({ verb }) => verb === "take"));

export const isAcknowledgement = ({ acks, receipt, isPushed }: Operation): boolean =>
  acks !== undefined || (receipt !== undefined && isPushed !== true);

const MAX_TEXT = 400;

type Facts = Partial<
  Pick<Operation, "accesses" | "values" | "isSetup" | "isOneWay" | "isPushed" | "isPoll" | "receipt"> &
    Pick<Operation, "isUndecoded" | "publications" | "deliveries" | "acks">
>;

/** Creates an operation. `full` becomes its text, and `masked`, which lacks the varying values, its statement. */
export function message(
  protocol: Operation["protocol"],
  full: string,
  masked: string | undefined,
  facts: Facts = {},
): Operation {
  const text = abridge(full, MAX_TEXT);
  const statement = masked && abridge(masked, MAX_STATEMENT);
  return { protocol, text, shape: statement ?? text, statement, accesses: [], values: [], ...facts };
}

/**
 * Records an operation's reply, and returns the operation. A write that succeeded and changed something is marked as
 * applied, unless `isVisible` is false because others cannot see it yet.
 */
export function answer(operation: Operation, reply: Reply, at: Moment, isVisible = true): Operation {
  const hasFailed = reply.type === "error" || (reply.type === "status" && reply.status >= 400);
  const isEmpty = (reply.type === "value" && reply.value === null) || (reply.type === "done" && reply.count === 0);
  if (isVisible && !hasFailed && !isEmpty && writesOf(operation).length > 0) operation.applied = at;
  return Object.assign(operation, { reply, replied: at });
}

const READING = /^(SELECT|BEGIN|START|WATCH|MULTI|KEYS|SCAN)\b/i;

/** Whether it changes nothing, as far as we can tell. */
export const isRead = (operation: Operation): boolean =>
  operation.accesses.length > 0 ? writesOf(operation).length === 0 : READING.test(operation.statement ?? "");
