/** Pairs the statements of a MySQL or MariaDB connection with their results, and follows its transactions. */
import { MysqlSession, type Query, type Result } from "./session.ts";
import type { Decoder, Moment, Operation, Reply } from "../operation.ts";
import { splitStatements, sqlOperation } from "../sql/statements.ts";
import { Transaction } from "../sql/transaction.ts";
import { describeQuery, describeResult } from "./words.ts";

/** A deadlock and a conflict under snapshot isolation undo the transaction. Other errors undo only their statement. */
const ABORTING_ERRORS = [1213, 1020];
const BEGIN = /^(begin|start transaction)\b/;

function replyOf(result: Result, { accesses }: Operation): Reply {
  if (result.type === "error") return { type: "error", message: result.message };
  if (result.type === "rows") return { type: "rows", columns: result.columns, rows: result.rows, count: result.count };
  return accesses.length === 0 ? { type: "done" } : { type: "done", count: result.count };
}

export class MysqlDecoder implements Decoder {
  readonly #session = new MysqlSession();
  readonly #pending = new WeakMap<Query, Operation[]>();
  readonly #transaction = new Transaction();
  #isInTransaction = false;

  onRequest(bytes: string): Operation[] {
    return this.#session.onRequest(bytes).flatMap((query) => {
      const statements = splitStatements(query.sql).map((sql) => ({
        ...sqlOperation(sql, query.parameters),
        summary: describeQuery(sql, query.parameters),
      }));
      this.#pending.set(query, [...statements]);
      return statements;
    });
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#session.onReply(bytes).flatMap((result) => this.#onResult(result, at) ?? []);
  }

  /** Gives a result to the first unanswered statement of its query. Returns the statement if that completes it. */
  #onResult(result: Result, at: Moment): Operation | undefined {
    const pending = this.#pending.get(result.query) ?? [];
    const [statement] = pending;
    if (statement === undefined) return undefined;
    statement.replySummary ??= describeResult(result);
    // A procedure's result sets come before its own OK.
    if (result.type === "rows" && result.hasMore && statement.shape.startsWith("call ")) {
      statement.reply ??= replyOf(result, statement);
      return undefined;
    }

    pending.shift();
    if (result.type === "error") statement.reply = replyOf(result, statement);
    Object.assign(statement, { reply: statement.reply ?? replyOf(result, statement), replied: at });

    this.#followTransaction(statement, result, at);
    return statement;
  }

  /** Adds a completed statement to the transaction, and ends the transaction if it committed or rolled back. */
  #followTransaction(statement: Operation, result: Result, at: Moment): void {
    // BEGIN commits an open transaction.
    if (BEGIN.test(statement.shape)) this.#transaction.end(at);
    this.#transaction.add(statement);

    const isAborted = result.type === "error" && ABORTING_ERRORS.includes(result.code);
    // `ROLLBACK TO` a savepoint leaves the transaction open.
    const isFullRollback = /^rollback\b(?!.* to )/.test(statement.shape);
    this.#transaction.hasFailed = isAborted || isFullRollback;

    // An error does not report whether a transaction is open.
    if (result.type !== "error") this.#isInTransaction = result.isInTransaction;
    if (isAborted) this.#isInTransaction = false;
    if (!this.#isInTransaction || this.#transaction.hasFailed) this.#transaction.end(at);
  }
}
