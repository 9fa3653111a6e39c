/** Pairs the statements of a PostgreSQL connection with their results, and follows its transactions. */
import { hexOf, isBinary, utf8 } from "../bytes.ts";
import {
  columnsOf,
  describeParameters,
  describeStatement,
  fieldsOf,
  int16,
  int32,
  PROTOCOL_3,
  readFrames,
  startupParameters,
  stringsOf,
  type Frame,
} from "./messages.ts";
import type { Decoder, Moment, Operation, Reply } from "../operation.ts";
import { splitStatements, sqlOperation } from "../sql/statements.ts";
import { MAX_ROWS, Transaction } from "../sql/transaction.ts";

/** Drivers that use the binary format send integers in big-endian order. */
function valueOf(bytes: string): string {
  const text = utf8(bytes);
  if (!isBinary(text)) return text;
  const hex = hexOf(bytes.slice(0, 16));
  if ([1, 2, 4, 8].includes(bytes.length)) return String(BigInt.asIntN(8 * bytes.length, BigInt(`0x${hex}`)));
  return bytes.length === 16 ? hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") : `\\x${hex}`;
}

function valuesAt(body: string, at: number): (string | null)[] {
  const values: (string | null)[] = [];
  for (let next = at + 2; values.length < int16(body, at) && next < body.length;) {
    const length = int32(body, next);
    values.push(length < 0 ? null : valueOf(body.slice(next + 4, next + 4 + length)));
    next += 4 + Math.max(0, length);
  }
  return values;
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
  /** The server's process for this connection. */
  process = 0;
  #input = "";
  #output = "";
  readonly #prepared = new Map<string, string>();
  /** By shape. A driver asks for the columns of a prepared statement only once. */
  readonly #columns = new Map<string, readonly string[]>();
  #lastParsed = "";
  readonly #pending: (Operation | typeof SYNC)[] = [];
  readonly #transaction = new Transaction();
  #rows: (string | null)[][] = [];
  /** The statements before each ReadyForQuery that is due, and those since the last Sync. */
  readonly batches: Operation[][] = [];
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
      if (frame.type === "B" && this.#lastType !== "P") this.#listener?.onExecute(statements[0] as Operation);
      this.#lastType = frame.type;
      if (frame.type !== "Q" && frame.type !== "S") return statements;
      this.#pending.push(SYNC);
      this.batches.push(this.#batch.splice(0));
      return statements;
    });
  }

  #statementsIn({ type, body }: Frame): Operation[] {
    if (type === "" && int32(body, 0) >> 16 === PROTOCOL_3 >> 16) {
      const parameters = startupParameters(body);
      this.database = parameters.get("database") || (parameters.get("user") ?? "");
    }
    if (type !== "P" && type !== "Q" && type !== "B") return [];
    const [first = "", second = ""] = stringsOf(body, 2);
    if (type === "Q")
      return splitStatements(first).map((sql) => ({ ...sqlOperation(sql), summary: describeStatement(sql) }));
    if (type === "P") return (this.#prepared.set(first, (this.#lastParsed = second)), []);
    const formats = body.indexOf("\0", body.indexOf("\0") + 1) + 1;
    const sql = this.#prepared.get(second) ?? "";
    const operation = sqlOperation(sql, valuesAt(body, formats + 2 + 2 * int16(body, formats)));
    return [{ ...operation, summary: describeStatement(sql) + describeParameters(body) }];
  }

  onReply(bytes: string, at: Moment): Operation[] {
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
    for (const one of this.#pending) if (one !== SYNC) this.#transaction.add(one);
    this.#transaction.end(at);
  }

  #onFrame({ type, body }: Frame, at: Moment): Operation | undefined {
    const statement = this.#pending[0] === SYNC ? undefined : this.#pending[0];
    if (type === "K") this.process = int32(body, 0);
    if (type === "T")
      this.#columns.set((statement ?? sqlOperation(this.#lastParsed)).shape.replace(/\$\d+/g, "?"), columnsOf(body));
    if (type === "D" && this.#rows.length < MAX_ROWS) this.#rows.push(valuesAt(body, 0));
    if (type === "E" || (type === "C" && body.startsWith("ROLLBACK"))) this.#transaction.hasFailed = true;
    if (type === "Z") this.#pending.splice(0, this.#pending.indexOf(SYNC) + 1);
    if (type === "Z" && body === "I") this.#transaction.end(at);
    if (statement === undefined || type === "" || !"CEIs".includes(type)) return undefined;
    if (statement.shape.startsWith("rollback to")) this.#transaction.hasFailed = false;
    this.#pending.shift();
    this.#transaction.add(statement);
    const reply: Reply =
      type === "E" ? { type: "error", message: fieldsOf(body)["M"] ?? "" } : this.#resultOf(statement, body);
    this.#rows = [];
    return Object.assign(statement, { reply, replied: at });
  }

  #resultOf({ shape }: Operation, tag: string): Reply {
    const counted = / (\d+)\0$/.exec(tag)?.[1];
    const [rows, columns] = [this.#rows, this.#columns.get(shape)];
    if (columns !== undefined || rows.length > 0)
      return { type: "rows", columns: columns ?? [], rows, count: Number(counted ?? rows.length) };
    return counted === undefined ? { type: "done" } : { type: "done", count: Number(counted) };
  }
}
