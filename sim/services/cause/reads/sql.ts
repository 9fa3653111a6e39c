/** What SQL statements store, for the queries that return one row of one table, or none. */
import { overlaps, writesOf, type Access, type Exchange } from "../../../explain/data/exchange.ts";
import type { Fit, ReadMatcher } from "./fit.ts";

type Cells = Access["where"];

const BOOLEANS: Cells = { t: "true", f: "false" };

const isEqual = (returned: string, written: string): boolean =>
  [returned, BOOLEANS[returned]].includes(written) ||
  (written !== "" && returned !== "" && Number(returned) === Number(written));

/** The columns to the left of a `=` in its SET clause. */
const assignedBy = ({ shape }: Exchange): string[] =>
  [...shape.matchAll(/(?:\bset|,) (\S+) =/g)].map(([, column]) => column as string);

/** A condition on an assigned column is about its old value. */
const withKeyOnly = (access: Access, assigned: readonly string[]): Access => ({
  ...access,
  where: Object.fromEntries(Object.entries(access.where).filter(([column]) => !assigned.includes(column))),
});

const hasSameColumns = (a: Cells, b: Cells): boolean =>
  Object.keys(a).length > 0 && Object.keys(a).sort().join() === Object.keys(b).sort().join();

/** `cells` are the returned ones that are not NULL, and `columns` all that the query does not select by. */
function rowFit(write: Exchange, access: Access, read: Access, cells: Cells, columns: readonly string[]): Fit {
  const row = { ...read.where, ...cells };
  const agrees = (given: Cells): boolean =>
    Object.entries(given).every(([column, value]) => !Object.hasOwn(row, column) || isEqual(row[column]!, value));
  const known = Object.keys(access.where).filter((column) => Object.hasOwn(row, column));
  if (access.verb === "insert") return known.length === 0 ? "unknown" : agrees(access.where) ? "same" : "other";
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
const emptyFit = ({ verb, where }: Access, read: Access): Fit =>
  verb === "delete"
    ? hasSameColumns(where, read.where)
      ? "same"
      : "unknown"
    : verb === "insert"
      ? "other"
      : "unknown";

export function sqlMatcher({ reply, accesses: [read, second], shape }: Exchange): ReadMatcher | undefined {
  if (reply?.type !== "rows" || reply.count > 1 || read?.verb !== "read" || second !== undefined) return undefined;
  // The result of a function, such as `count`, is no stored value.
  if (/\(.* from /.test(shape)) return undefined;
  const [row = []] = reply.rows;
  const cells = Object.fromEntries(reply.columns.flatMap((name, at) => (row[at] == null ? [] : [[name, row[at]]])));
  const columns = reply.columns.filter((name) => !Object.hasOwn(read.where, name));
  const fitOf = (write: Exchange): Fit => {
    const access = writesOf(write)
      .filter(({ name }) => name === read.name)
      .map((one) => withKeyOnly(one, assignedBy(write)))
      .find((one) => overlaps(one, read));
    if (access === undefined) return "unrelated";
    return reply.count === 0 ? emptyFit(access, read) : rowFit(write, access, read, cells, columns);
  };
  return { fitOf };
}
