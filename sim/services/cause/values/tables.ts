/**
 * The result of a read as tables of text, whatever its protocol, so that two runs can be compared. SQL rows and a Redis
 * list give one table. The document `{"total": 3, "ids": [1, 2]}` gives two: the list `ids`, and a map of the other
 * fields.
 */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { isRecord } from "../../../data/is-record.ts";

export type Row = readonly string[];

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** The result's number of rows. It exceeds `rows.length` if only the first rows were kept. */
  readonly length: number;
  /** `list`: any number of members. `map`: a name and a value in each row. `record`: one value or row, if it exists. */
  readonly form: "list" | "map" | "record";
}

/** By their path in a JSON document. The result itself has the empty path. */
export type Tables = ReadonlyMap<string, Table>;

const MAX_DEPTH = 4;

const cellOf = (value: unknown): string => (typeof value === "string" ? value : (JSON.stringify(value) ?? "null"));

const tableOf = (form: Table["form"], columns: readonly string[], rows: readonly Row[]): Table => ({
  form,
  columns,
  rows,
  length: rows.length,
});

/** A result that is a single table. */
const asResult = (table: Table): Tables => new Map([["", table]]);
const NOTHING: Tables = new Map();
const isDocument = (text: string): boolean => /^\s*[[{]/.test(text);

/** Undefined if it is no JSON document, or only the start of one. */
function documentIn(text: string): unknown {
  try {
    return isDocument(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/** Objects get a column for each field of the first. Any other members share one unnamed column. */
function listOf(members: readonly unknown[]): Table {
  const objects = members.filter(isRecord);
  const columns = objects.length === members.length ? Object.keys(objects[0] ?? {}) : [];
  const rows = members.map((member, index) =>
    columns.length === 0 ? [cellOf(member)] : columns.map((column) => cellOf(objects[index]?.[column])),
  );
  return tableOf("list", columns.length === 0 ? [""] : columns, rows);
}

/** Each array is a list, and all other fields are one map. */
function tablesOfDocument(document: unknown): Tables {
  const tables = new Map<string, Table>();
  const fields: Row[] = [];
  const visit = (value: unknown, path: readonly string[]): void => {
    if (Array.isArray(value)) tables.set(path.join("/"), listOf(value));
    else if (!isRecord(value) || path.length === MAX_DEPTH) fields.push([path.join("/"), cellOf(value)]);
    else for (const [name, inner] of Object.entries(value)) visit(inner, [...path, name]);
  };
  visit(document, []);
  return isRecord(document) ? tables.set("", tableOf("map", ["", ""], fields)) : tables;
}

function tablesOfText(text: string): Tables | undefined {
  if (isDocument(text)) {
    const document = documentIn(text);
    return document === undefined ? undefined : tablesOfDocument(document);
  }

  const lines = text.trim().split(/\r?\n/);
  return asResult(lines.length > 1 ? listOf(lines) : tableOf("record", [""], [lines]));
}

/**
 * A Redis reply that is an array. `MGET a b` gives a map by the requested keys. `HGETALL` and `WITHSCORES` give a map
 * from alternating names and values. Anything else is a list. `shape` is the command without its `values`.
 */
function tableOfRedis({ shape, values }: Exchange, elements: readonly string[]): Table {
  const mapOf = (names: readonly string[], valueAt: (index: number) => string | undefined): Table => {
    const rows = names.map((name, index) => [name, valueAt(index) ?? "nil"]).filter(([, value]) => value !== "nil");
    return tableOf("map", ["", ""], rows);
  };
  if (/^H?MGET /.test(shape)) return mapOf(values.slice(-elements.length), (index) => elements[index]);

  const mayHaveScores = /^withscores$/i.test(values.at(-1) ?? "");
  const isPaired = shape.startsWith("HGETALL ") || (mayHaveScores && !documentIn(elements[0] ?? ""));
  const names = elements.filter((_, index) => index % 2 === 0);
  if (isPaired) return mapOf(names, (index) => elements[2 * index + 1]);

  // A stream's entry is `[1700000000000-0, …]`. Its id is a time, which differs between runs, so it is removed.
  return listOf(elements.map((member) => documentIn(member) ?? member.replace(/^\[\d+-\d+, (.*)\]$/s, "$1")));
}

/** Undefined if the read failed, or its result is not known in full. */
export function tablesOf(read: Exchange): Tables | undefined {
  const { reply, protocol, allRows } = read;
  // `allRows` has more rows than `reply` if that was truncated, or the elements of a Redis list.
  if (reply?.type === "rows") {
    const rows = (allRows ?? reply.rows).map((row) => row.map((cell) => cell ?? "NULL"));
    return asResult({ form: reply.count === 1 ? "record" : "list", columns: reply.columns, rows, length: reply.count });
  }
  if (reply?.type === "status") {
    if (reply.status === 404) return NOTHING;
    return reply.status < 300 ? tablesOfText(reply.body) : undefined;
  }
  if (reply?.type !== "value" || protocol === "tcp") return undefined;

  if (protocol === "redis") {
    if (allRows !== undefined) return asResult(tableOfRedis(read, allRows.flat().map(String)));
    // The text of a longer list has only its first elements.
    const isList = /^\[.*, /s.test(reply.value ?? "") && !/^(H?GET|JSON\.GET) /.test(read.shape);
    if (isList) return undefined;
  }
  return reply.value === null ? NOTHING : tablesOfText(reply.value);
}
