/** The statements of a SQL session whose writes are not visible yet. */
import { writesOf, type Moment, type Operation } from "./exchange.ts";

/** Only the first rows of a result are kept. */
export const MAX_ROWS = 50;

export class Transaction {
  #statements: Operation[] = [];
  hasFailed = false;

  add(statement: Operation): void {
    this.#statements.push(statement);
  }

  end(at: Moment): void {
    const last = this.#statements.at(-1);
    for (const statement of this.#statements) {
      const { reply } = statement;
      const isEmpty = reply?.type === "error" || (reply !== undefined && "count" in reply && reply.count === 0);
      if (last !== undefined && last !== statement) statement.commit = last;
      if (writesOf(statement).length === 0 || isEmpty) continue;
      if (this.hasFailed) statement.isRolledBack = true;
      else statement.applied = at;
    }
    [this.#statements, this.hasFailed] = [[], false];
  }
}
