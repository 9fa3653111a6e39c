/** The statements of a SQL session whose writes are not visible yet. */
import { writesOf, type Moment, type Operation } from "../operation.ts";

/** Only the first rows of a result are kept. */
export const MAX_ROWS = 50;

/** Whether it is a write that neither failed nor matched no row. */
export function hasChanged(statement: Operation): boolean {
  const { reply } = statement;
  const isEmpty = reply?.type === "error" || (reply !== undefined && "count" in reply && reply.count === 0);
  return writesOf(statement).length > 0 && !isEmpty;
}

export class Transaction {
  #statements: Operation[] = [];
  /** The decoder sets it before `end` if the transaction rolled back. */
  hasFailed = false;

  add(statement: Operation): void {
    const begin = this.#statements.find(({ shape }) => /^(begin|start transaction)\b/.test(shape));
    if (begin !== undefined) statement.begin = begin;
    if (/^rollback (\w+ )?to /.test(statement.shape)) this.#rollBackTo(statement.shape.split(" ").at(-1));
    this.#statements.push(statement);
  }

  #rollBackTo(savepoint: string | undefined): void {
    const at = this.#statements.findLastIndex(({ shape }) => shape === `savepoint ${savepoint}`);
    if (at < 0) return;
    for (const statement of this.#statements.slice(at)) if (hasChanged(statement)) statement.isRolledBack = true;
  }

  /**
   * Marks each write as applied at this moment or, if `hasFailed`, as rolled back. Then it starts a new transaction.
   */
  end(at: Moment): void {
    const last = this.#statements.at(-1);
    for (const statement of this.#statements) {
      if (last !== undefined && last !== statement) statement.commit = last;
      if (!hasChanged(statement) || statement.isRolledBack === true) continue;
      if (this.hasFailed) statement.isRolledBack = true;
      else statement.applied = at;
    }
    this.#statements = [];
    this.hasFailed = false;
  }
}
