/**
 * How much a write adds to a number that the test read. `INCRBY k 5` adds 5 to `GET k`, an INSERT adds 1 to a
 * count, and `SET n = n - 2` adds -2 to `sum(n)`. The sign tells whether repeating or losing the write can explain
 * a wrong number.
 *
 * A request's `shape` is its text without the values. For SQL it is in lower case with spaces between the tokens, as
 * in `select sum ( n ) from t`, which the regular expressions here rely on. An `Exchange` is a request with its reply,
 * and an `Access` is its use of one table, key or service.
 */
import { sumBy } from "../../../data/sum.ts";
import { itemOf, writesOf, type Access, type Exchange } from "../../../explain/data/exchange.ts";

/** A number in the result of a read. */
export interface Quantity {
  readonly read: Exchange;
  /** The data that it comes from. */
  readonly accesses: readonly Access[];
  readonly column: string;
  /** It is the number of rows or members in the result. */
  readonly isLength?: boolean;
  /** Its value in the passing rerun, and that run's writes. */
  readonly rerunValue: number;
  readonly rerunWrites: readonly Exchange[];
}

export const isNumber = (text: string | null | undefined): boolean => /^-?\d+(\.\d+)?$/.test(text ?? "");

/** The write's access to one of these tables, keys or services. */
export const writeTo = (accesses: readonly Access[], write: Exchange): Access | undefined =>
  writesOf(write).find((access) => accesses.some((other) => itemOf(access) === itemOf(other)));

/** Whether it counts rows or members. */
function isCount({ read: { protocol, shape }, column, isLength }: Quantity): boolean {
  if (isLength === true) return true;
  if (protocol === "redis") return /^([LHX]LEN|[SZ]CARD|ZCOUNT|H?EXISTS|SISMEMBER) /.test(shape);
  if (protocol !== "sql" || !/\bcount \(/.test(shape)) return false;
  return column === "count" || !/\bsum \(/.test(shape);
}

function redisAmount({ shape, values }: Exchange): number | undefined {
  const [, direction, by] = /^[HZ]?(INCR|DECR)(BY)?/.exec(shape) ?? [];
  if (direction === undefined) return undefined;
  // The amount follows the key in `INCRBY k 5`, and the field in `HINCRBY k f 5`.

  const size = by === undefined ? 1 : Number(values[shape.startsWith("H") ? 2 : 1]);
  return direction === "INCR" ? size : -size;
}

/** The column of a query's `sum`. */
const summedIn = ({ shape }: Exchange): string | undefined => /\bsum \( (\w+) \)/.exec(shape)?.[1];

/** Whether the query uses none of the columns that the statement's SET assigns. */
function assignsUnread({ shape }: Exchange, read: Exchange): boolean {
  const assigned = / set (.*?)(?: where | returning |$)/.exec(shape)?.[1]?.match(/(?<=^|, )\w+(?= =)/g) ?? [];
  const used = read.shape.replaceAll("count ( * )", "").split(/[ .]/);
  return read.protocol === "sql" && assigned.length > 0 && ![...assigned, "*"].some((column) => used.includes(column));
}

/**
 * Whether repeating this upsert leaves the query's result unchanged. It must insert every column of its conflict
 * target, so that the repeat finds the first row, and its `DO UPDATE` must assign no column that the query uses.
 */
export function isIdempotentFor(write: Exchange, read: Exchange): boolean {
  const [, inserted = "", target] = /^insert (.*) on conflict \( (.*?) \) do update /.exec(write.shape) ?? [];
  const isKeyed = target?.split(" , ").every((column) => inserted.split(" ").includes(column)) === true;
  return isKeyed && assignsUnread(write, read);
}

/** Whether it is an UPDATE that cannot change the number, such as `SET name = …` for `SELECT sum(n)`. */
export function isOfOtherColumns(write: Exchange, quantity: Quantity): boolean {
  const { read, column } = quantity;
  const { shape } = write;
  if (!shape.startsWith("update ")) return false;

  // With an alias, arithmetic or an aggregate other than `sum`, the result's column does not name the table's column.
  const isPlainQuery =
    read.protocol === "sql" && !/^select .*(\b(as|count|min|max|avg)\b|[-+]).* from /.test(read.shape);
  const isColumnKnown = isPlainQuery && column !== "";
  const hasColumn = shape.split(" ").includes(summedIn(read) ?? column);
  return (isColumnKnown && !hasColumn) || assignsUnread(write, read);
}

function sqlAmount({ text }: Exchange, { verb, where }: Access, { read, column }: Quantity): number | undefined {
  // A difference, such as `100 - sum(n)`, may turn the direction around.
  if (/ - .* from /.test(read.shape)) return undefined;
  const summed = summedIn(read);
  // For an INSERT, `where` has the inserted values.
  if (verb === "insert") return summed === undefined ? undefined : Number(where[summed]);

  // Assignments of the form `n = n + 5`, with nothing after the number.
  const increments = text.matchAll(/\b(\w+)"? ?= ?(?:"?\w+"?\.)?"?\1"? ?([-+]) ?(-?[\d.]+)(?! ?[\d.*/+-])/g);
  const [, , sign, size] = [...increments].find(([, name]) => name === (summed ?? column)) ?? [];
  return sign === "-" ? -Number(size) : Number(size);
}

const numbersIn = ({ values }: Exchange): number[] => (values.join(" ").match(/\d+(\.\d+)?/g) ?? []).map(Number);

/**
 * Guesses the amount for a request whose effect we cannot see, from the passing rerun. Suppose that it had three such
 * requests, with the numbers 2, 5 and 4. If it read 3, each request adds 1. If it read 11, each adds its number.
 */
function inferredAmount(write: Exchange, { rerunValue, rerunWrites }: Quantity): number | undefined {
  const alike = rerunWrites.filter(({ shape }) => shape === write.shape).map(numbersIn);
  if (alike.length === rerunValue) return 1;

  const totalAt = (index: number): number => sumBy(alike, (numbers) => numbers[index] ?? NaN);
  return numbersIn(write).find((_, index) => totalAt(index) === rerunValue);
}

function knownAmount(write: Exchange, access: Access, quantity: Quantity): number | undefined {
  if (write.protocol !== quantity.read.protocol || access.store === "service") return inferredAmount(write, quantity);
  if (isCount(quantity)) return { insert: 1, delete: -1, take: -1 }[access.verb as string];
  if (write.protocol === "sql") return sqlAmount(write, access, quantity);
  return write.protocol === "redis" ? redisAmount(write) : undefined;
}

/** What the write adds to the number. Undefined if that is zero or not known, or if it writes other data. */
export function amountOf(write: Exchange, quantity: Quantity): number | undefined {
  const access = writeTo(quantity.accesses, write);
  const amount = access && knownAmount(write, access, quantity);
  return amount === undefined || Number.isNaN(amount) || amount === 0 ? undefined : amount;
}

/** What a read-modify-write added: the number that `write` stored, less the one that `read` returned. */
export function computedAmountOf(read: Exchange, write: Exchange, quantity: Quantity): number | undefined {
  const { reply } = read;
  const { values = {} } = writeTo(quantity.accesses, write) ?? {};
  if (isCount(quantity) || write.protocol !== quantity.read.protocol) return undefined;
  const { column } = quantity;

  // A missing key counts as 0.
  let before: string | null | undefined;
  if (reply?.type === "rows") before = reply.rows[0]?.[reply.columns.indexOf(column)];
  else if (reply?.type === "value") before = reply.value ?? "0";
  const after = values[reply?.type === "rows" ? column : "value"];
  return isNumber(before) && isNumber(after) ? Number(after) - Number(before) : undefined;
}
