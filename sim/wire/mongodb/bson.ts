/** BSON as plain values for display. The `bson` package would add a tenth to the size of an exported replay. */
import { hexOf, utf8 } from "../bytes.ts";
import { Cursor } from "../cursor.ts";

/** A map keeps the order of keys such as `"0"`, and a command's name is its first key. */
export type Document = ReadonlyMap<string, Value>;
export type Value = string | number | boolean | null | Document | readonly Value[];

const MAX_DEPTH = 32;
const MAX_ELEMENTS = 200;
const MAX_DATE_MS = 8.64e15;

const text = (cursor: Cursor): string => utf8(cursor.take(cursor.int32()).slice(0, -1));

function int64(cursor: Cursor): number | string {
  const value = cursor.view(8).getBigInt64(0, true);
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

function date(cursor: Cursor): Value {
  const ms = Number(int64(cursor));
  return Math.abs(ms) <= MAX_DATE_MS ? new Date(ms).toISOString() : ms;
}

const skipped = (name: string, bytes: string): string => `(${name} of ${bytes.length} bytes)`;

/** By the type's number. Any other type has no bytes, as `null` has. */
const readers: { readonly [type: number]: (cursor: Cursor, depth: number) => Value } = {
  0x01: (cursor) => cursor.view(8).getFloat64(0, true),
  0x02: text,
  0x03: (cursor, depth) => readDocument(cursor, depth + 1),
  // An array is a document whose keys are its indexes.
  0x04: (cursor, depth) => [...readDocument(cursor, depth + 1).values()],
  // Binary data, after its length and a byte for its subtype.
  0x05: (cursor) => {
    const bytes = cursor.take(cursor.int32() + 1).slice(1);
    return bytes.length <= 16 ? hexOf(bytes) : skipped("binary", bytes);
  },
  // An ObjectId.
  0x07: (cursor) => hexOf(cursor.take(12)),
  0x08: (cursor) => cursor.unsigned(1) !== 0,
  0x09: date,
  // A regular expression, a DBPointer, JavaScript code and a symbol.
  0x0b: (cursor) => `/${utf8(cursor.terminated())}/${cursor.terminated()}`,
  0x0c: (cursor) => `${text(cursor)} ${hexOf(cursor.take(12))}`,
  0x0d: text,
  0x0e: text,
  0x0f: (cursor) => skipped("code", cursor.take(cursor.int32() - 4)),
  0x10: (cursor) => cursor.int32(),
  0x11: int64,
  0x12: int64,
  0x13: (cursor) => skipped("decimal", cursor.take(16)),
};

/** Only the first elements are read. */
export function readDocument(outer: Cursor, depth = 0): Document {
  const cursor = new Cursor(outer.take(outer.int32() - 4));
  const document = new Map<string, Value>();
  while (cursor.left > 1 && document.size < MAX_ELEMENTS && depth <= MAX_DEPTH) {
    const type = cursor.unsigned(1);
    const name = utf8(cursor.terminated());
    document.set(name, readers[type]?.(cursor, depth) ?? null);
  }
  return document;
}

export const isDocument = (value: Value | undefined): value is Document => value instanceof Map;

/** As MongoDB's shell writes it: `{_id: 7, name: "Ada"}`. */
export function formatValue(value: Value): string {
  if (isDocument(value)) return `{${[...value].map(([key, item]) => `${key}: ${formatValue(item)}`).join(", ")}}`;
  return Array.isArray(value) ? `[${value.map(formatValue).join(", ")}]` : JSON.stringify(value);
}

export function scalarsIn(value: Value): string[] {
  if (isDocument(value)) return [...value.values()].flatMap(scalarsIn);
  return Array.isArray(value) ? value.flatMap(scalarsIn) : [String(value)];
}
