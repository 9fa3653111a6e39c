/** What a decoder makes of the bytes of a connection: requests, their replies, and the data that they touch. */

export interface Moment {
  readonly event: number;
  readonly timeNs: number;
}

/** Rows of a table, a Redis key, a file, or a service that is reached by HTTP or another protocol. */
export interface Access {
  readonly store: "table" | "key" | "file" | "service";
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

/** What a protocol's decoder knows about a statement, command or request. */
export interface Operation {
  readonly protocol: "sql" | "redis" | "http" | "tcp" | "file";
  /** With its parameters in place. */
  text: string;
  /** The same for every execution of a line of code. */
  readonly shape: string;
  accesses: readonly Access[];
  /** The data in it, without its syntax. */
  values: readonly string[];
  /** For a command that takes a lock: how long that lasts. */
  readonly lockNs?: number;
  readonly idempotencyKey?: string;
  reply?: Reply;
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
  /** Fills in the operations that these bytes answer, and returns them. */
  onReply(bytes: string, at: Moment): Operation[];
}

export const isWrite = ({ verb }: Access): boolean => verb !== "read";
export const writesOf = ({ accesses }: Operation): Access[] => accesses.filter(isWrite);
export const readsOf = ({ accesses }: Operation): Access[] => accesses.filter((one) => !isWrite(one));
