/** Follows one connection to MySQL or MariaDB. A packet has no type, so its meaning depends on all earlier ones. */
import { COM, errorOf, MARKERS, okOf, Reader, readPackets, standardSql, UNSIGNED, type Packet } from "./packets.ts";

type Row = readonly (string | null)[];

/** A COM_QUERY, which may have several statements, or a COM_STMT_EXECUTE. */
export interface Query {
  /** As `standardSql` returns it. */
  readonly sql: string;
  readonly parameters: Row;
}

export type Result = { readonly query: Query } & (
  | { readonly type: "error"; readonly code: number; readonly message: string }
  | ({ readonly type: "done"; readonly count: number } & Status)
  | ({ readonly type: "rows"; readonly columns: readonly string[]; readonly rows: Row[]; count: number } & Status)
);

interface Status {
  readonly isInTransaction: boolean;
  /** Another result of the same query follows. */
  readonly hasMore: boolean;
}

interface Column {
  readonly name: string;
  readonly type: number;
}

interface Prepared {
  readonly sql: string;
  parameters: number;
  /** A client sends the parameters' types only when they change, and MariaDB does the same with the columns. */
  types: readonly number[];
  columns: readonly Column[];
  /** The parameters that were sent ahead, and are left out of the next execution. */
  readonly sentAhead: Set<number>;
}

interface Command {
  readonly code: number;
  readonly query?: Query;
  readonly prepared?: Prepared;
}

/** Each `yield` waits for the server's next packet. */
type Reading<T> = Generator<undefined, T, Packet>;

const CLIENT = { mysql: 1, compress: 0x20, ssl: 0x800, deprecateEof: 1 << 24, queryAttributes: 1 << 27 };
const MARIADB_CACHE_METADATA = 1 << 4;
const STATUS = { inTransaction: 1, moreResults: 8, cursorExists: 0x40 };
const { OK, LOCAL_INFILE, EOF, ERR } = MARKERS;
const PROGRESS = "\xff\xff\xff";
const UNSIGNED_COLUMN = 0x20;
const PARAMETER_COUNT_AVAILABLE = 8;
/** With this id, a MariaDB client executes a statement before it has the reply to its COM_STMT_PREPARE. */
const LAST_PREPARED = 0xff_ff_ff_ff;
const MAX_ROWS = 50;

const statusOf = (flags: number): Status => ({
  isInTransaction: (flags & STATUS.inTransaction) !== 0,
  hasMore: (flags & STATUS.moreResults) !== 0,
});

function columnOf(payload: string): Column {
  const [names, facts] = [new Reader(payload), new Reader(payload.slice(-6))];
  // Catalog, schema, table, original table, name.
  const name = Array.from({ length: 5 }, () => names.text()).at(-1) as string;
  return { name, type: facts.int(1) | ((facts.int(2) & UNSIGNED_COLUMN) === 0 ? 0 : UNSIGNED) };
}

/** The first two bits of its bitmap of NULLs are unused. */
function binaryRow(payload: string, columns: readonly Column[]): Row {
  const reader = new Reader(payload.slice(1));
  const nulls = reader.take((columns.length + 9) >> 3);
  return columns.map(({ type }, at) => reader.value(type, nulls, at + 2));
}

const failure = (payload: string, query: Query): Result => ({ type: "error", query, ...errorOf(payload) });

export class MysqlSession {
  #input = "";
  #output = "";
  /** What both sides support, once the client has logged in. */
  #capabilities = -1;
  #extended = -1;
  #isLoggingIn = true;
  /** With TLS or compression, nothing can be read. */
  #isOpaque = false;
  readonly #prepared = new Map<number, Prepared>();
  readonly #pending: Command[] = [];
  readonly #results: Result[] = [];
  readonly #replies = this.#readReplies();

  constructor() {
    this.#replies.next();
  }

  /** The queries that these bytes of the client complete. */
  onRequest(bytes: string): Query[] {
    if (this.#isOpaque) return [];
    const { packets, rest } = readPackets(this.#input + bytes);
    this.#input = rest;
    return packets.flatMap(({ sequence, payload }) => {
      if (this.#isLoggingIn) this.#onLogin(payload);
      const command = sequence === 0 && !this.#isOpaque ? this.#commandOf(new Reader(payload)) : undefined;
      if (command !== undefined) this.#pending.push(command);
      return command?.query ?? [];
    });
  }

  /** The results that these bytes of the server complete. */
  onReply(bytes: string): Result[] {
    if (this.#isOpaque) return [];
    const { packets, rest } = readPackets(this.#output + bytes);
    this.#output = rest;
    for (const packet of packets) {
      if (this.#isLoggingIn) this.#onGreeting(packet.payload);
      else if (!packet.payload.startsWith(PROGRESS)) this.#replies.next(packet);
    }
    return this.#results.splice(0);
  }

  #onGreeting(payload: string): void {
    // After the version: the connection's id, the start of the scramble, and a filler.
    const reader = new Reader(payload.slice(payload.indexOf("\0") + 14));
    const [low, , high] = [reader.int(2), reader.take(3), reader.int(2), reader.take(7)];
    [this.#capabilities, this.#extended] = [low | (high << 16), (low & CLIENT.mysql) === 0 ? reader.int(4) : 0];
  }

  #onLogin(payload: string): void {
    const flags = new Reader(payload).int(4);
    this.#capabilities &= flags;
    this.#extended &= (flags & CLIENT.mysql) === 0 ? new Reader(payload.slice(28)).int(4) : 0;
    this.#isLoggingIn = false;
    this.#isOpaque = this.#has(CLIENT.ssl | CLIENT.compress);
  }

  #has(capability: number): boolean {
    return (this.#capabilities & capability) !== 0;
  }

  /** Undefined for a command that gets no reply. */
  #commandOf(reader: Reader): Command | undefined {
    const code = reader.int(1);
    if (code === COM.query) {
      const [attributes = 0] = this.#has(CLIENT.queryAttributes) ? [reader.length(), reader.length()] : [];
      this.#parameters(reader, attributes);
      return { code, query: { sql: standardSql(reader.take()).sql, parameters: [] } };
    }
    if (code === COM.prepare) {
      const prepared = { ...standardSql(reader.take()), types: [], columns: [], sentAhead: new Set<number>() };
      this.#prepared.set(LAST_PREPARED, prepared);
      return { code, prepared };
    }
    const id = reader.int(4);
    const prepared = this.#prepared.get(id);
    if (code === COM.close) this.#prepared.delete(id);
    if (code === COM.longData) prepared?.sentAhead.add(reader.int(2));
    if (code === COM.quit || code === COM.close || code === COM.longData) return undefined;
    if (code !== COM.execute || prepared === undefined) return { code };
    const [flags] = [reader.int(1), reader.take(4)];
    const hasCount = prepared.parameters > 0 || (flags & PARAMETER_COUNT_AVAILABLE) !== 0;
    const count = this.#has(CLIENT.queryAttributes) && hasCount ? reader.length() : prepared.parameters;
    return { code, prepared, query: { sql: prepared.sql, parameters: this.#parameters(reader, count, prepared) } };
  }

  #parameters(reader: Reader, count: number, prepared?: Prepared): Row {
    if (count === 0 || count > 8 * reader.left) return [];
    const nulls = reader.take((count + 7) >> 3);
    const readType = (): number => {
      const type = reader.int(2);
      if (this.#has(CLIENT.queryAttributes)) reader.text(); // Its name.
      return type;
    };
    const types = reader.int(1) === 1 ? Array.from({ length: count }, readType) : (prepared?.types ?? []);
    const values = types.map((type, at) =>
      prepared?.sentAhead.has(at) === true ? "…" : reader.value(type, nulls, at),
    );
    if (prepared !== undefined) prepared.types = types;
    prepared?.sentAhead.clear();
    return values;
  }

  /** Skips the rest of the login, and of replies to other commands, because those packets do not have the number 1. */
  *#readReplies(): Reading<never> {
    for (;;) {
      const { sequence, payload } = yield;
      const { code, query, prepared } = (sequence === 1 && this.#pending.shift()) || {};
      if (code === COM.prepare && prepared !== undefined) yield* this.#readPrepared(payload, prepared);
      if (query === undefined) continue;
      for (let first = payload; ; first = (yield).payload) {
        const result = yield* this.#readResult(first, query, prepared);
        this.#results.push(result);
        if (result.type === "error" || !result.hasMore) break;
      }
    }
  }

  *#readPrepared(payload: string, prepared: Prepared): Reading<void> {
    if (payload[0] !== OK) return void this.#results.push(failure(payload, { sql: prepared.sql, parameters: [] }));
    const reader = new Reader(payload.slice(1));
    this.#prepared.set(reader.int(4), prepared);
    const columns = reader.int(2);
    prepared.parameters = reader.int(2);
    for (const count of [prepared.parameters, columns]) {
      prepared.columns = yield* this.#readColumns(count);
      if (count > 0 && !this.#has(CLIENT.deprecateEof)) yield;
    }
  }

  *#readColumns(count: number): Reading<Column[]> {
    const columns: Column[] = [];
    while (columns.length < count) columns.push(columnOf((yield).payload));
    return columns;
  }

  *#readResult(first: string, query: Query, prepared: Prepared | undefined): Reading<Result> {
    const payload = first[0] === LOCAL_INFILE ? (yield).payload : first;
    if (payload[0] === ERR) return failure(payload, query);
    if (payload[0] === OK) return { type: "done", query, count: okOf(payload).count, ...statusOf(okOf(payload).flags) };
    const reader = new Reader(payload);
    const width = reader.length();
    const isCached = (this.#extended & MARIADB_CACHE_METADATA) !== 0 && reader.int(1) === 0;
    const columns = isCached ? (prepared?.columns ?? []) : yield* this.#readColumns(width);
    if (prepared !== undefined) prepared.columns = columns;
    const result = {
      type: "rows" as const,
      query,
      columns: columns.map(({ name }) => name),
      rows: [] as Row[],
      count: 0,
    };
    if (!this.#has(CLIENT.deprecateEof)) {
      const flags = this.#flagsOfEof((yield).payload);
      if ((flags & STATUS.cursorExists) !== 0) return { type: "done", query, count: 0, ...statusOf(flags) };
    }
    for (; ; result.count += 1) {
      const { payload: row } = yield;
      if (row[0] === ERR) return failure(row, query);
      if (row[0] === EOF) return { ...result, ...statusOf(this.#flagsOfEof(row)) };
      if (result.count >= MAX_ROWS) continue;
      result.rows.push(prepared === undefined ? new Reader(row).textRow() : binaryRow(row, columns));
    }
  }

  #flagsOfEof(payload: string): number {
    return this.#has(CLIENT.deprecateEof) ? okOf(payload).flags : new Reader(payload.slice(3)).int(2);
  }
}
