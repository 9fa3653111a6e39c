/**
 * Compares the results of one read in the failed run and in a passing rerun. Single records are compared cell by cell.
 * Lists are joined on a key column, which gives members that are missing, extra or repeated, and cells that changed.
 *
 * The rerun may have completed other calls, and so may rightly differ. A difference counts only if it is larger than
 * those calls can account for (`fewerCalls`, `moreCalls`). Otherwise it is left out, or marked as doubtful.
 *
 * For example, the rerun completed two more deposits of at most 10 each. A balance that is 15 too low is then doubtful,
 * and one that is 25 too low is wrong. The entry point is `differencesIn`.
 */
import { maxOf } from "../../../data/sum.ts";
import type { Difference } from "../../../explain/data/differences.ts";
import type { Access, Exchange } from "../../../explain/data/exchange.ts";
import { abridge } from "../../../wire/bytes.ts";
import { amountOf, isNumber, writeTo, type Quantity } from "./amounts.ts";
import { countsOf, keyTokensOf, type ComparedRun } from "./runs.ts";
import type { Row, Table } from "./tables.ts";

export interface ComparedRead {
  readonly read: Exchange;
  /** The data that the read accesses, and the data that a service read in order to answer it. */
  readonly accesses: readonly Access[];
  readonly failed: ComparedRun;
  readonly passed: ComparedRun;
  /** How many calls' effects the failed run may rightly lack, and how many it may rightly have in addition. */
  readonly fewerCalls: number;
  readonly moreCalls: number;
}

/** A difference, with what decides whether a pattern explains it. */
export interface WrongValue {
  readonly fact: Difference;
  readonly source: ComparedRead;
  /** The members or rows that it is about, and the others in the result. */
  readonly ids: readonly string[];
  readonly otherIds: readonly string[];
  /** For a number: by how much it is too high. */
  readonly number?: { readonly quantity: Quantity; readonly excess: number };
  /** The two runs made different calls, which may account for it. */
  readonly isDoubtful?: boolean;
}

export const MAX_VALUES = 4;
const MAX_TEXT = 200;
const MAX_VALUE = 40;
/** How many changed rows are compared. Each needs a pass over the run's writes. */
const MAX_CHANGES = 20;
/** A date such as `2024-01-31`, or a Unix time. */
const TIME = /^"?\d{4}-\d\d-\d\d|^\d{10,}(\.\d+)?$/;
/** A UUID or a long hexadecimal id. */
const RANDOM = /^[\da-f-]{16,}$/i;

export const shortValue = (value: string): string => abridge(value, MAX_VALUE) || '""';
const readText = ({ read }: ComparedRead): string => abridge(read.text, MAX_TEXT);

/**
 * The id by which a read selects a key, a row or a resource, such as `order:7`, as a list of none or one. Only text
 * with a digit counts as an id.
 */
export function selectorOf({ accesses }: Exchange): string[] {
  const parts = accesses.flatMap(({ store, name, where }) => [store === "key" ? name : "", ...Object.values(where)]);
  const selector = parts.filter((part) => /\d/.test(part)).join(" ");
  return selector === "" ? [] : [selector];
}

/** Whether the calls that succeeded in only one of the runs cannot account for the excess. */
function isBeyondCalls(excess: number, quantity: Quantity, { passed, fewerCalls, moreCalls }: ComparedRead): boolean {
  if (fewerCalls + moreCalls === 0) return true;
  const amounts = passed.writes.flatMap((write) => amountOf(write, quantity) ?? []);
  if (amounts.length === 0) return false;

  // The average number of such writes in one call.
  const perCall = Math.ceil(amounts.length / Math.max(1, passed.succeededCalls));
  // The most that one write can move the number, in the direction of the excess and against it.
  const along = maxOf(amounts, (amount) => amount * Math.sign(excess), 0);
  const against = maxOf(amounts, (amount) => -amount * Math.sign(excess), 0);
  return Math.abs(excess) > perCall * (moreCalls * along + fewerCalls * against);
}

/** Where a value is in the result. `field` is how the report names it. */
type Place = Pick<Quantity, "column" | "isLength"> & Pick<WrongValue, "ids" | "otherIds"> & { readonly field: string };

/** The difference between two values, as a list of none or one. Two times or random ids do not count as different. */
function changedValue(source: ComparedRead, place: Place, value: string, rerunValue: string): WrongValue[] {
  const isGenerated = (text: string): boolean => TIME.test(text) || RANDOM.test(text);
  if (value === rerunValue || (isGenerated(value) && isGenerated(rerunValue))) return [];

  const { field, ids, otherIds, ...where } = place;
  const values = { field: abridge(field, 2 * MAX_VALUE), value: shortValue(value), rerunValue: shortValue(rerunValue) };
  const wrong = { fact: { type: "changed", read: readText(source), ...values }, source, ids, otherIds } as const;
  const { read, accesses, passed, fewerCalls, moreCalls } = source;
  if (!isNumber(value) || !isNumber(rerunValue)) return [{ ...wrong, isDoubtful: fewerCalls + moreCalls > 0 }];

  const quantity = { read, accesses, ...where, rerunValue: Number(rerunValue), rerunWrites: passed.writes };
  const excess = Number(value) - Number(rerunValue);
  return [{ ...wrong, number: { quantity, excess }, isDoubtful: !isBeyondCalls(excess, quantity, source) }];
}

/** Compares two rows. `otherIds` is set for a row of a list, whose first cell is then its key. */
function changedCells(
  source: ComparedRead,
  { columns }: Table,
  row: Row,
  rerunRow: Row,
  otherIds?: string[],
): WrongValue[] {
  const isKeyed = otherIds !== undefined;
  const ids = isKeyed ? row.slice(0, 1) : selectorOf(source.read);
  return row.flatMap((value, index) => {
    const column = columns[index] ?? "";
    let field = row.length > 1 ? column : "";
    if (isKeyed) field = [column, row[0]].filter(Boolean).join(" of ");
    return changedValue(source, { column, field, ids, otherIds: otherIds ?? [] }, value, rerunRow[index] ?? "");
  });
}

/**
 * The indexes of the columns, the likeliest key first. A serial `id` says only when a row was inserted, so it is
 * left out.
 */
function columnOrder(
  { columns, rows, form }: Table,
  others: readonly Row[],
  { accesses, passed }: ComparedRead,
): number[] {
  const inserts = passed.writes
    .flatMap((write) => writeTo(accesses, write) ?? [])
    .filter(({ verb }) => verb === "insert");
  const isSerial =
    columns.length > 1 && inserts.length > 0 && inserts.every(({ where }) => !Object.hasOwn(where, "id"));
  const kept = [...columns.keys()].filter((index) => !(isSerial && columns[index] === "id"));

  // A key column has many distinct values, some of which the other run has too, and contains no times. Values such
  // as `user7` are the best sign, and then a column name that ends in `id`.
  const scoreOf = (index: number): number => {
    const values = new Set(rows.map((row) => row[index] ?? ""));
    const isName = [...values].every((value) => /\d/.test(value) && !isNumber(value));
    const isShared = others.length === 0 || others.some((row) => values.has(row[index] ?? ""));
    if (!isShared || [...values].some((value) => TIME.test(value))) return 0;
    if (isName) return 4 * values.size;
    return /id$/i.test(columns[index] ?? "") ? 3 * values.size : values.size;
  };
  return form === "map" ? kept : kept.sort((a, b) => scoreOf(b) - scoreOf(a));
}

function memberDifference(
  source: ComparedRead,
  type: "missing" | "extra" | "repeated",
  ids: string[],
  present: string[],
): WrongValue[] {
  const otherIds = present.filter((key) => !ids.includes(key));
  const values = ids.slice(0, MAX_VALUES).map(shortValue);
  const fact = { type, read: readText(source), values, count: ids.length };
  return ids.length === 0 ? [] : [{ fact, source, ids, otherIds }];
}

/** The keys that are missing, extra or repeated. If the keys are no reliable ids, the lengths are compared too. */
function differentMembers(source: ComparedRead, keys: readonly string[], rerunKeys: readonly string[]): WrongValue[] {
  const { failed, passed } = source;
  const counts = countsOf(keys);
  const rerunCounts = countsOf(rerunKeys);
  const absent = [...rerunCounts.keys()].filter((key) => !counts.has(key));
  const added = [...counts.keys()].filter((key) => !rerunCounts.has(key));

  // A key that the failed run wrote and did not return is certainly missing. A key that it never wrote may be random,
  // or come from a call that failed there. Such keys count only if the opposite kind does not occur too, and if they
  // outnumber the calls in which the runs differ. The same holds for extra keys, with the runs swapped.
  const absentNeverWritten = absent.filter((key) => !failed.hasWritten(key));
  const addedNeverWritten = added.filter((key) => !passed.hasWritten(key));
  const areAllAbsentWrong = addedNeverWritten.length === 0 && absentNeverWritten.length > source.fewerCalls;
  const areAllAddedWrong = absentNeverWritten.length === 0 && addedNeverWritten.length > source.moreCalls;
  const missing = areAllAbsentWrong ? absent : absent.filter((key) => failed.hasWritten(key));
  const extra = areAllAddedWrong ? added : added.filter((key) => passed.hasWritten(key));
  const repeated = [...counts].flatMap(([key, count]) => (count > 1 && (rerunCounts.get(key) ?? 1) === 1 ? key : []));
  const extraOnce = extra.filter((key) => !repeated.includes(key));

  const present = [...counts.keys()];
  const found = [
    ...memberDifference(source, "missing", missing, present),
    ...memberDifference(source, "repeated", repeated, present),
    ...memberDifference(source, "extra", extraOnce, present),
  ];

  // The keys are reliable ids if most are distinct, and the runs do not both have keys that the other never wrote.
  const areIds =
    rerunCounts.size > rerunKeys.length / 2 && (absentNeverWritten.length === 0 || addedNeverWritten.length === 0);
  return areIds && found.length > 0 ? found : [...found, ...differentLength(source, keys.length, rerunKeys.length)];
}

function differentLength(source: ComparedRead, length: number, rerunLength: number): WrongValue[] {
  const place = { column: "", isLength: true, field: "length", ids: selectorOf(source.read), otherIds: [] };
  return changedValue(source, place, String(length), String(rerunLength));
}

/** Compares two lists. `arranged` puts the key column first, and the rows are then paired by it. */
function differentRows(source: ComparedRead, table: Table, rerunTable: Table): WrongValue[] {
  // The rerun's table supplies the columns, unless it is empty.
  const model = rerunTable.length > 0 ? rerunTable : table;
  const other = model === rerunTable ? table : rerunTable;
  const order = columnOrder(model, other.rows, source);
  const arranged = (row: Row): Row => order.map((index) => row[index] ?? "");
  const rows = table.rows.map(arranged);
  const rerunRows = rerunTable.rows.map(arranged);
  const keyOf = ([key = ""]: Row): string => key;

  const keys = rows.map(keyOf);
  const counts = countsOf([...keys, ...rerunRows.map(keyOf)]);
  const rerunByKey = new Map(rerunRows.map((row) => [keyOf(row), row]));
  // Only a key that occurs once in each result pairs two rows.
  const pairs = rows.filter((row) => counts.get(keyOf(row)) === 2 && rerunByKey.has(keyOf(row)));

  const isSame = (row: Row): boolean => row.join() === rerunByKey.get(keyOf(row))?.join();
  const othersOf = (row: Row): string[] => keys.filter((key) => key !== keyOf(row));
  const header = { ...model, columns: arranged(model.columns) };
  const changes = pairs
    .filter((row) => !isSame(row))
    .slice(0, MAX_CHANGES)
    .flatMap((row) => changedCells(source, header, row, rerunByKey.get(keyOf(row)) as Row, othersOf(row)));
  return [...differentMembers(source, keys, rerunRows.map(keyOf)), ...changes];
}

/**
 * For a lookup that finds something in only one run. The report names the lookup's `ids`, because the value that it
 * found may be a mere word such as `paid`.
 */
function differentPresence(source: ComparedRead, ids: string[], isMissing: boolean): WrongValue[] {
  const lacking = isMissing ? source.failed : source.passed;
  const differingCalls = isMissing ? source.fewerCalls : source.moreCalls;
  const isDoubtful = !ids.some((id) => lacking.hasWritten(id)) && differingCalls > 0;
  const names = ids.map((id) => keyTokensOf(id).join(" "));
  return memberDifference(source, isMissing ? "missing" : "extra", names, []).map((value) => ({
    ...value,
    isDoubtful,
  }));
}

/** Compares the two runs' tables at one path of a result. One of them is undefined if that run has nothing there. */
export function differencesIn(
  source: ComparedRead,
  given: Table | undefined,
  rerunGiven: Table | undefined,
): WrongValue[] {
  const model = (rerunGiven ?? given) as Table;
  const isCounter = model.form === "record" && source.read.protocol === "redis" && isNumber(model.rows[0]?.[0]);
  const empty = isCounter ? { ...model, rows: [["0"]] } : { ...model, rows: [], length: 0 };
  const table = given ?? empty;
  const rerunTable = rerunGiven ?? empty;

  const isTruncated = [table, rerunTable].some(({ rows, length }) => rows.length < length);
  if (isTruncated) return differentLength(source, table.length, rerunTable.length);

  const [row] = table.rows;
  const [rerunRow] = rerunTable.rows;
  const areRecords = table.form === "record" && rerunTable.form === "record";
  if (row && rerunRow && areRecords) {
    return changedCells(source, table, row, rerunRow).map((value) => ({
      ...value,
      // A missing counter is compared as 0, but reported as Redis returned it.
      fact: { ...value.fact, ...(!given && { value: "nil" }), ...(!rerunGiven && { rerunValue: "nil" }) },
    }));
  }

  const selector = selectorOf(source.read);
  const isFoundInOnlyOne = (row === undefined) !== (rerunRow === undefined);
  if (selector.length > 0 && isFoundInOnlyOne) return differentPresence(source, selector, row === undefined);
  return differentRows(source, table, rerunTable);
}
