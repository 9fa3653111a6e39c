/**
 * Pairs the statements of a PostgreSQL connection with their results, and follows its transactions.
 *
 * The server answers in order, so statements wait in a queue, with a `SYNC` marker for each ReadyForQuery that is due.
 * A message's type is one letter. From the client: Q Query, P Parse, B Bind, D Describe and S Sync. From the server:
 * K BackendKeyData, t ParameterDescription, T RowDescription, D DataRow, C CommandComplete, E ErrorResponse,
 * I EmptyQueryResponse, s PortalSuspended and Z ReadyForQuery. A Bind counts as the execution of its statement.
 *
 * A statement's `shape` is its SQL with `?` for each value. A `Moment` is the id and time of a trace event.
 */
import {
  columnsOf,
  describeParameters,
  describeStatement,
  fieldsOf,
  int32,
  numbersAt,
  PROTOCOL_3,
  readBind,
  readFrames,
  startupParameters,
  stringsOf,
  typesOfParse,
  valuesOf,
  type Columns,
  type Frame,
} from "./messages.ts";
import { MAX_ALL_ROWS, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";
import { splitStatements, sqlOperation } from "../sql/statements.ts";
import { MAX_ROWS, Transaction } from "../sql/transaction.ts";

interface Prepared {
  readonly sql: string;
  /** The parameters' types: those that Parse names, until the server describes them all. */
  types: readonly number[];
  columns?: Columns;
}

const SYNC = "sync";

/** For the observer of a server, which needs more than the statements and their results. */
export interface SessionListener {
  /** A statement that was prepared earlier, so that its text is not in the message that executes it. */
  onExecute(statement: Operation): void;
  /** `tag` is that of CommandComplete, such as `UPDATE 1`. */
  onComplete(tag: string): void;
  onError(code: string, message: string): void;
  /** ReadyForQuery, after these statements. `status` is `I` outside a transaction. */
  onReady(statements: readonly Operation[] | undefined, status: string): void;
}

export class PostgresDecoder implements Decoder {
  database = "";
  /** The id of the server's process for this connection, from BackendKeyData. */
  process = 0;
  /** The bytes of an incomplete message from the client, and from the server. */
  #input = "";
  #output = "";
  readonly #prepared = new Map<string, Prepared>();
  /** The statements whose descriptions are due, and the one whose RowDescription comes next. */
  readonly #undescribed: (Prepared | undefined | typeof SYNC)[] = [];
  #described: Prepared | undefined;
  /** For each Bind, its prepared statement and the formats (text or binary) of its result columns. */
  readonly #bound = new WeakMap<Operation, { readonly prepared: Prepared; readonly formats: readonly number[] }>();
  /**
   * The result columns, by a statement's shape. A client library asks for them only once for each prepared
   * statement.
   */
  readonly #columns = new Map<string, Columns>();
  /** The SQL of the latest Parse. */
  #lastParsed = "";
  /** The statements that await their results. */
  readonly #pending: (Operation | typeof SYNC)[] = [];
  readonly #transaction = new Transaction();
  #rows: (string | null)[][] = [];
  /** For each ReadyForQuery that is due, the statements that precede it. */
  readonly batches: Operation[][] = [];
  /** The statements since the last Sync or Query. */
  readonly #batch: Operation[] = [];
  #lastType = "";
  readonly #listener: SessionListener | undefined;

  constructor(listener?: SessionListener) {
    this.#listener = listener;
  }

  onRequest(bytes: string): Operation[] {
    const { frames, rest } = readFrames(this.#input + bytes);
    this.#input = rest;
    return frames.flatMap((frame) => {
      const statements = this.#statementsIn(frame);
      this.#pending.push(...statements);
      this.#batch.push(...statements);
      const reusesPrepared = frame.type === "B" && this.#lastType !== "P";
      if (reusesPrepared) this.#listener?.onExecute(statements[0] as Operation);
      this.#lastType = frame.type;
      if (frame.type !== "Q" && frame.type !== "S") return statements;

      this.#pending.push(SYNC);
      this.#undescribed.push(SYNC);
      this.batches.push(this.#batch.splice(0));
      return statements;
    });
  }

  /** Records what a client's message changes in the session, and returns the statements that it executes. */
  #statementsIn({ type, body }: Frame): Operation[] {
    // A startup message has no type. The upper half of its first number is the protocol's major version.
    const isStartup = type === "" && int32(body, 0) >> 16 === PROTOCOL_3 >> 16;
    if (isStartup) {
      const parameters = startupParameters(body);
      this.database = parameters.get("database") || (parameters.get("user") ?? "");
    }
    // A Describe of a statement (`S`), as opposed to a portal.
    if (type === "D" && body.startsWith("S")) {
      const [name = ""] = stringsOf(body.slice(1), 1);
      this.#undescribed.push(this.#prepared.get(name));
    }
    if (type !== "P" && type !== "Q" && type !== "B") return [];

    // Query starts with its SQL, Bind with a portal and a statement's name, and Parse with a name and its SQL.
    const [first = "", second = ""] = stringsOf(body, 2);
    if (type === "Q") {
      return splitStatements(first).map((sql) => ({ ...sqlOperation(sql), summary: describeStatement(sql) }));
    }
    if (type === "B") return [this.#bind(this.#prepared.get(second) ?? { sql: "", types: [] }, body)];
    this.#lastParsed = second;
    this.#prepared.set(first, { sql: second, types: typesOfParse(body) });
    return [];
  }

  #bind(prepared: Prepared, body: string): Operation {
    const { sql, types } = prepared;
    const { values, resultFormats: formats, isUndecoded } = readBind(body, types);
    const summary = describeStatement(sql) + describeParameters(values);
    const operation = {
      ...sqlOperation(sql, values),
      summary,
      ...((isUndecoded || sql === "") && { isUndecoded: true }),
    };
    this.#bound.set(operation, { prepared, formats });
    return operation;
  }

  /**
   * Records the types of parameters and columns. The server describes a statement with a `t`, and then a `T` if it
   * returns rows, so `#described` lasts for one message. `statement` is the oldest one without a result.
   */
  #onDescription({ type, body }: Frame, statement: Operation | undefined): void {
    const described = this.#described;
    this.#described = undefined;
    if (type === "Z") this.#undescribed.splice(0, this.#undescribed.indexOf(SYNC) + 1);
    if (type === "t" && this.#undescribed[0] !== SYNC) {
      this.#described = this.#undescribed.shift() as Prepared | undefined;
    }
    if (this.#described !== undefined) this.#described.types = numbersAt(body, 0, 4);
    if (type !== "T") return;

    const columns = columnsOf(body);
    const prepared = described ?? (statement && this.#bound.get(statement)?.prepared);
    if (prepared !== undefined) prepared.columns = columns;

    // The columns belong to the statement just described, or else to the running one, or else to the last parsed.
    const { shape } = described ? sqlOperation(described.sql) : (statement ?? sqlOperation(this.#lastParsed));
    this.#columns.set(shape.replace(/\$\d+/g, "?"), columns);
  }

  #rowOf(body: string, statement: Operation | undefined): (string | null)[] {
    const bound = statement && this.#bound.get(statement);
    const columns = bound?.prepared.columns ?? this.#columns.get(statement?.shape ?? "");
    const { types = [], formats = [] } = columns ?? {};
    return valuesOf(body, { types, formats: bound?.formats ?? formats });
  }

  onReply(bytes: string, at: Moment): Operation[] {
    // `process` is 0 until the connection is established.
    if (this.process === 0 && bytes === "N") return []; // The reply to an SSL request has no frame.
    const { frames, rest } = readFrames(this.#output + bytes);
    this.#output = rest;
    return frames.flatMap((frame) => {
      this.#notify(frame);
      return this.#onFrame(frame, at) ?? [];
    });
  }

  #notify({ type, body }: Frame): void {
    if (type === "C") this.#listener?.onComplete(stringsOf(body, 1)[0] ?? "");
    if (type === "E") this.#listener?.onError(fieldsOf(body)["C"] ?? "", fieldsOf(body)["M"] ?? "");
    if (type !== "Z") return;
    const statements = this.batches.shift();
    this.#listener?.onReady(statements, body);
  }

  /** The server has committed, although its reply may never be sent. */
  onCommit(at: Moment): void {
    for (const statement of this.#pending) if (statement !== SYNC) this.#transaction.add(statement);
    this.#transaction.end(at);
  }

  /** Handles a message from the server. Returns the statement that it completes, if any. */
  #onFrame({ type, body }: Frame, at: Moment): Operation | undefined {
    const statement = this.#pending[0] === SYNC ? undefined : this.#pending[0];
    if (type === "K") this.process = int32(body, 0);
    this.#onDescription({ type, body }, statement);
    if (type === "D" && this.#rows.length < MAX_ALL_ROWS) this.#rows.push(this.#rowOf(body, statement));
    if (type === "E" || (type === "C" && body.startsWith("ROLLBACK"))) this.#transaction.hasFailed = true;
    if (type === "Z") {
      this.#pending.splice(0, this.#pending.indexOf(SYNC) + 1);
      // The status `I` means that no transaction is open.
      if (body === "I") this.#transaction.end(at);
    }

    const endsStatement = type !== "" && "CEIs".includes(type);
    if (statement === undefined || !endsStatement) return undefined;
    // `ROLLBACK TO` a savepoint also has the tag ROLLBACK, but the transaction goes on.
    if (statement.shape.startsWith("rollback to")) this.#transaction.hasFailed = false;
    this.#pending.shift();
    this.#transaction.add(statement);

    const reply: Reply =
      type === "E" ? { type: "error", message: fieldsOf(body)["M"] ?? "" } : this.#resultOf(statement, body);
    if (this.#rows.length > MAX_ROWS) statement.allRows = this.#rows;
    this.#rows = [];
    return Object.assign(statement, { reply, replied: at });
  }

  #resultOf({ shape }: Operation, tag: string): Reply {
    // The count that ends a tag such as `UPDATE 3`.
    const counted = / (\d+)\0$/.exec(tag)?.[1];
    const rows = this.#rows.slice(0, MAX_ROWS);
    const columns = this.#columns.get(shape)?.names;
    if (columns !== undefined || rows.length > 0) {
      return { type: "rows", columns: columns ?? [], rows, count: Number(counted ?? rows.length) };
    }
    return counted === undefined ? { type: "done" } : { type: "done", count: Number(counted) };
  }
}
