/** How much a write adds to a number that the test read. */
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

export const writeTo = (accesses: readonly Access[], write: Exchange): Access | undefined =>
  writesOf(write).find((one) => accesses.some((other) => itemOf(one) === itemOf(other)));

const isCount = ({ read: { protocol, shape }, column, isLength }: Quantity): boolean =>
  isLength === true ||
  (protocol === "redis" && /^([LHX]LEN|[SZ]CARD|ZCOUNT|H?EXISTS|SISMEMBER) /.test(shape)) ||
  (protocol === "sql" && /\bcount \(/.test(shape) && (column === "count" || !/\bsum \(/.test(shape)));

function ofRedis({ shape, values }: Exchange): number | undefined {
  const [, direction, by] = /^[HZ]?(INCR|DECR)(BY)?/.exec(shape) ?? [];
  const size = by === undefined ? 1 : Number(values[shape.startsWith("H") ? 2 : 1]);
  return direction === undefined ? undefined : direction === "INCR" ? size : -size;
}

const summedIn = ({ shape }: Exchange): string | undefined => /\bsum \( (\w+) \)/.exec(shape)?.[1];

/** Whether the query uses none of the columns that the statement's SET assigns. */
function assignsUnread({ shape }: Exchange, read: Exchange): boolean {
  const assigned = / set (.*?)(?: where | returning |$)/.exec(shape)?.[1]?.match(/(?<=^|, )\w+(?= =)/g) ?? [];
  const used = read.shape.replaceAll("count ( * )", "").split(/[ .]/);
  return read.protocol === "sql" && assigned.length > 0 && ![...assigned, "*"].some((one) => used.includes(one));
}

/** Whether it is an upsert whose repeat finds the first attempt's row, and changes nothing that the query uses. */
export function isIdempotentFor(write: Exchange, read: Exchange): boolean {
  const [, inserted = "", target] = /^insert (.*) on conflict \( (.*?) \) do update /.exec(write.shape) ?? [];
  const isKeyed = target?.split(" , ").every((column) => inserted.split(" ").includes(column)) === true;
  return isKeyed && assignsUnread(write, read);
}

/** Whether it is an UPDATE that does not have the number's column. An alias hides which column that is. */
export function isOfOtherColumns(write: Exchange, quantity: Quantity): boolean {
  const { read, column } = quantity;
  const { shape } = write;
  const isPlain = read.protocol === "sql" && !/^select .*(\b(as|count|min|max|avg)\b|[-+]).* from /.test(read.shape);
  const isUsed = shape.split(" ").includes(summedIn(read) ?? column);
  return shape.startsWith("update ") && ((isPlain && column !== "" && !isUsed) || assignsUnread(write, read));
}

function ofSql({ text }: Exchange, { verb, where }: Access, { read, column }: Quantity): number | undefined {
  // A difference, such as `100 - sum(n)`, may turn the direction around.
  if (/ - .* from /.test(read.shape)) return undefined;
  const summed = summedIn(read);
  if (verb === "insert") return summed === undefined ? undefined : Number(where[summed]);
  const increments = text.matchAll(/\b(\w+)"? ?= ?(?:"?\w+"?\.)?"?\1"? ?([-+]) ?(-?[\d.]+)(?! ?[\d.*/+-])/g);
  const [, , sign, size] = [...increments].find(([, name]) => name === (summed ?? column)) ?? [];
  return sign === "-" ? -Number(size) : Number(size);
}

const numbersIn = ({ values }: Exchange): number[] => (values.join(" ").match(/\d+(\.\d+)?/g) ?? []).map(Number);

/** We cannot see what a service does with a request, but its number may be the count or a sum of such requests. */
function ofTally(write: Exchange, { rerunValue, rerunWrites }: Quantity): number | undefined {
  const alike = rerunWrites.filter(({ shape }) => shape === write.shape).map(numbersIn);
  if (alike.length === rerunValue) return 1;
  return numbersIn(write).find((_, at) => alike.reduce((sum, numbers) => sum + (numbers[at] ?? NaN), 0) === rerunValue);
}

function knownAmount(write: Exchange, access: Access, quantity: Quantity): number | undefined {
  if (write.protocol !== quantity.read.protocol || access.store === "service") return ofTally(write, quantity);
  if (isCount(quantity)) return { insert: 1, delete: -1, take: -1 }[access.verb as string];
  if (write.protocol === "sql") return ofSql(write, access, quantity);
  return write.protocol === "redis" ? ofRedis(write) : undefined;
}

/** Undefined if that is not known, or if it writes other data. */
export function amountOf(write: Exchange, quantity: Quantity): number | undefined {
  const access = writeTo(quantity.accesses, write);
  const amount = access && knownAmount(write, access, quantity);
  return amount === undefined || Number.isNaN(amount) || amount === 0 ? undefined : amount;
}

/** For a write that stores a number which it has computed from a read. */
export function computedAmountOf(read: Exchange, write: Exchange, quantity: Quantity): number | undefined {
  const { reply } = read;
  const { values = {} } = writeTo(quantity.accesses, write) ?? {};
  if (isCount(quantity) || write.protocol !== quantity.read.protocol) return undefined;
  const { column } = quantity;
  const before =
    reply?.type === "rows"
      ? reply.rows[0]?.[reply.columns.indexOf(column)]
      : reply?.type === "value" && (reply.value ?? "0");
  const after = values[reply?.type === "rows" ? column : "value"];
  return isNumber(String(before)) && isNumber(after) ? Number(after) - Number(before) : undefined;
}
