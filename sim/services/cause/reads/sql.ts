/**
 * Compares a SQL query with the writes that may have produced its result. It covers the queries that return one row of
 * one table, or none. If the row has `n = 5`, then `SET n = 5` is the `same`, `SET n = 6` is an `other` value, and
 * `SET n = n + 1` by the same key has `computed` it. A write is `unrelated` if it is to other rows or columns, and
 * `unknown` if it may have changed the row in any way.
 *
 * An `Access` is a statement's use of one table. Its `where` has the equalities that select the rows, or the values
 * of an INSERT, and its `values` has the constants that a SET assigns. A `shape` is the statement without its
 * values.
 */
import { filterEntries } from "../../../data/records.ts";
import { overlaps, writesOf, type Access, type Exchange } from "../../../explain/data/exchange.ts";
import type { Fit, ReadMatcher } from "./fit.ts";

type Cells = Access["where"];

const BOOLEANS: Cells = { t: "true", f: "false" };

/** A server may return a boolean as `t` or `f`, and a number in another notation. */
function isEqual(returned: string, written: string): boolean {
  if (written === returned || written === BOOLEANS[returned]) return true;
  return written !== "" && returned !== "" && Number(returned) === Number(written);
}

/** The columns to the left of a `=` in its SET clause. */
const assignedBy = ({ shape }: Exchange): string[] =>
  [...shape.matchAll(/(?:\bset|,) (\S+) =/g)].map(([, column]) => column as string);

/** Drops the conditions on assigned columns. In `SET n = 6 WHERE id = 1 AND n = 5`, only `id` identifies the row. */
const withKeyOnly = (access: Access, assigned: readonly string[]): Access => ({
  ...access,
  where: filterEntries(access.where, (column) => !assigned.includes(column)),
});

const hasSameColumns = (a: Cells, b: Cells): boolean =>
  Object.keys(a).length > 0 && Object.keys(a).sort().join() === Object.keys(b).sort().join();

/**
 * How a write fits the returned row. `cells` are the row's values other than NULL. `columns` are the returned columns
 * that are not in the query's WHERE.
 */
function rowFit(write: Exchange, access: Access, read: Access, cells: Cells, columns: readonly string[]): Fit {
  const row = { ...read.where, ...cells };
  const agrees = (given: Cells): boolean =>
    Object.entries(given).every(([column, value]) => !Object.hasOwn(row, column) || isEqual(row[column]!, value));

  if (access.verb === "insert") {
    const sharesColumn = Object.keys(access.where).some((column) => Object.hasOwn(row, column));
    if (!sharesColumn) return "unknown";
    return agrees(access.where) ? "same" : "other";
  }

  const assigned = assignedBy(write);
  const key = access.where;
  if (!agrees(key)) return "unrelated";
  if (access.verb === "delete") return "other";

  const changed = columns.filter((column) => assigned.includes(column));
  if (changed.length === 0) return "unrelated";
  const { values = {} } = access;
  if (!agrees(values)) return "other";

  const isSameRow = Object.keys(key).length > 0 && Object.keys(key).every((column) => Object.hasOwn(row, column));
  if (isSameRow && changed.some((column) => column in values && column in cells)) return "same";
  const isOneRow = write.reply !== undefined && "count" in write.reply && write.reply.count === 1;
  return isOneRow && hasSameColumns(key, read.where) ? "computed" : "unknown";
}

/** Only a delete explains an empty result. */
function emptyFit({ verb, where }: Access, read: Access): Fit {
  if (verb === "insert") return "other";
  return verb === "delete" && hasSameColumns(where, read.where) ? "same" : "unknown";
}

/** Undefined unless the query read one table, without calling a function, and returned at most one row. */
export function sqlMatcher({ reply, accesses: [read, second], shape }: Exchange): ReadMatcher | undefined {
  if (reply?.type !== "rows" || reply.count > 1) return undefined;
  if (read?.verb !== "read" || second !== undefined) return undefined;
  // The result of a function, such as `count`, is no stored value.
  if (/\(.* from /.test(shape)) return undefined;

  const [row = []] = reply.rows;
  const cells = Object.fromEntries(
    reply.columns.flatMap((name, index) => (row[index] == null ? [] : [[name, row[index]]])),
  );
  const columns = reply.columns.filter((name) => !Object.hasOwn(read.where, name));

  const fitOf = (write: Exchange): Fit => {
    const access = writesOf(write)
      .filter(({ name }) => name === read.name)
      .map((written) => withKeyOnly(written, assignedBy(write)))
      .find((written) => overlaps(written, read));
    if (access === undefined) return "unrelated";
    return reply.count === 0 ? emptyFit(access, read) : rowFit(write, access, read, cells, columns);
  };
  return { fitOf };
}
