/**
 * A lossless mapping between plain data and JSON. Unlike the trace's encoding, it keeps logs, sorted maps, numeric map
 * keys, `undefined`, -0, NaN and the infinities. Records stay objects; everything else that is not a JSON scalar
 * becomes an array whose first element is a tag: `{ list: [1, NaN] }` is encoded as `{"list":["a",1,["n","NaN"]]}`.
 */
import { setField } from "./copy.ts";
import { Log } from "./log.ts";
import { RecordVersion } from "./noted-record.ts";
import { SortedMap } from "./sorted-map.ts";

const ARRAY = "a";
const LOG = "l";
const COMPACTED_LOG = "c";
const MAP = "m";
const NUMBER = "n";
const UNDEFINED = "u";

const specialNumbers = new Map([
  ["NaN", NaN],
  ["Infinity", Infinity],
  ["-Infinity", -Infinity],
  ["-0", -0],
]);

/** Throws a TypeError if the value is not plain data. */
export function encode(value: unknown): string {
  return JSON.stringify(toTagged(value));
}

/** Returns frozen data. Throws a SyntaxError or a TypeError on text that `encode` did not produce. */
export function decode(text: string): unknown {
  return fromTagged(JSON.parse(text));
}

function toTagged(value: unknown): unknown {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (value === undefined) return [UNDEFINED];
  if (typeof value === "number") {
    if (Object.is(value, -0)) return [NUMBER, "-0"];
    return Number.isFinite(value) ? value : [NUMBER, String(value)];
  }
  if (typeof value !== "object") throw new TypeError(`a ${typeof value} is not plain data`);

  if (Array.isArray(value)) return [ARRAY, ...Array.from(value, toTagged)];
  if (value instanceof Log && value.base > 0) return [COMPACTED_LOG, value.base, ...value.slice().map(toTagged)];
  if (value instanceof Log) return [LOG, ...value.slice().map(toTagged)];
  if (value instanceof SortedMap) return [MAP, ...[...value].map(([key, item]) => [toTagged(key), toTagged(item)])];
  if (value instanceof RecordVersion) return toTagged(value.toJSON());

  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new TypeError(`a ${value.constructor?.name ?? "class instance"} is not plain data`);
  }
  return mapRecord(value, toTagged);
}

function fromTagged(json: unknown): unknown {
  if (typeof json !== "object" || json === null) return json;
  if (!Array.isArray(json)) return Object.freeze(mapRecord(json, fromTagged));

  const tag: unknown = json[0];
  const items: unknown[] = json.slice(1);
  if (tag === ARRAY) return Object.freeze(items.map(fromTagged));
  if (tag === LOG) return Log.of(items.map(fromTagged));
  if (tag === COMPACTED_LOG) return compactedLog(items[0], items.slice(1).map(fromTagged));
  if (tag === MAP) return SortedMap.of(items.map(mapEntry));
  if (tag === UNDEFINED) return undefined;
  if (tag === NUMBER && specialNumbers.has(items[0] as string)) return specialNumbers.get(items[0] as string);
  throw new SyntaxError("unknown tag in an encoded value");
}

/** A log whose first entry is at position `base`, which must be an unsigned 32-bit integer. */
function compactedLog(base: unknown, entries: readonly unknown[]): Log<unknown> {
  if (typeof base !== "number" || base >>> 0 !== base) throw new SyntaxError("a log's base must be a position");
  return entries.reduce<Log<unknown>>((log, entry) => log.append(entry), Log.of().compact(base));
}

function mapEntry(entry: unknown): [string | number, unknown] {
  if (!Array.isArray(entry) || entry.length !== 2) throw new SyntaxError("a map entry must be a key and a value");
  return [fromTagged(entry[0]) as string | number, fromTagged(entry[1])];
}

function mapRecord(record: object, convert: (value: unknown) => unknown): object {
  const result = {};
  for (const [key, value] of Object.entries(record)) setField(result, key, convert(value));
  return result;
}
