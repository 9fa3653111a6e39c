/**
 * Decodes PostgreSQL's binary values into the text that the server would write for them. Numbers are big-endian, and
 * dates and timestamps count from the year 2000. A type without a decoder is shown as text if it is readable.
 *
 * `bytes` is always a string with one character for each byte. An OID is the number of a type, such as 23 for `int4`.
 */
import { hexOf, isBinary, utf8 } from "../bytes.ts";
import { Cursor } from "../cursor.ts";
import { arrayText, readArray } from "./arrays.ts";

/** How one parameter or column is sent. The type is an OID, or 0 if the connection has not named it. */
export interface Encoding {
  readonly isBinary: boolean;
  readonly type: number;
}

const EPOCH_MS = Date.UTC(2000, 0);
const MAX_HEX_BYTES = 16;
/** A `numeric` with more groups of four digits before or after its point is shown in hexadecimal. */
const MAX_DIGIT_GROUPS = 50;
const BYTEA = 17;

const viewOf = (bytes: string) => new DataView(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)).buffer);
const integer = (bytes: string): bigint => BigInt.asIntN(8 * bytes.length, BigInt(`0x${hexOf(bytes)}`));
const uuid = (bytes: string): string => hexOf(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
const hex = (bytes: string): string => `\\x${hexOf(bytes.slice(0, MAX_HEX_BYTES))}`;

/** The first rounding, to 6 to 9 digits, that gives the same 32-bit float. */
function float4(bytes: string): number {
  const value = viewOf(bytes).getFloat32(0);
  const roundings = [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits)));
  return roundings.find((rounded) => Math.fround(rounded) === value) ?? value;
}

/** Formats a number of microseconds since 2000 as a timestamp. */
function timestamp(micros: bigint, zone = ""): string {
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const date = new Date(EPOCH_MS + Number((micros - fraction) / 1000n));
  if (Number.isNaN(date.getTime())) return micros < 0 ? "-infinity" : "infinity";
  const decimals = `.${String(fraction).padStart(6, "0")}`.replace(/\.?0*$/, "");
  return date.toISOString().slice(0, -5).replace("T", " ") + decimals + zone;
}

/** Formats microseconds as a time of day. The hours of an interval may exceed 24. */
function clock(micros: bigint): string {
  const size = micros < 0 ? -micros : micros;
  // `timestamp` formats the minutes and seconds, without its date and hour.
  const hours = String(size / 3_600_000_000n).padStart(2, "0");
  return `${micros < 0 ? "-" : ""}${hours}${timestamp(size % 3_600_000_000n).slice("2000-01-01 00".length)}`;
}

/** Formats an interval in the server's default style, in which a positive part after a negative one has a sign. */
function interval(bytes: string): string {
  const micros = integer(bytes.slice(0, 8));
  const months = integer(bytes.slice(12));
  const counts = { year: months / 12n, mon: months % 12n, day: integer(bytes.slice(8, 12)) };
  const parts = Object.entries(counts).flatMap(([unit, count]) =>
    count === 0n ? [] : `${count} ${unit}${count === 1n ? "" : "s"}`,
  );
  if (micros !== 0n || parts.length === 0) parts.push(clock(micros));

  const signed = parts.map((part, at) => {
    const followsNegative = parts[at - 1]?.[0] === "-";
    return followsNegative && part[0] !== "-" ? `+${part}` : part;
  });
  return signed.join(" ");
}

/** Decodes a `numeric`. Its digits are in base 10,000, and `weight` is the exponent of the first. */
function numeric(bytes: string): string {
  const cursor = new Cursor(bytes);
  const count = cursor.unsigned(2);
  const weight = cursor.signed(2);
  const sign = cursor.unsigned(2);
  const scale = cursor.unsigned(2);
  // The sign is 0 for positive and 0x4000 for negative. Higher codes mark the special values.
  if (sign === 0xc000) return "NaN";
  if (sign > 0xc000) return sign === 0xd000 ? "Infinity" : "-Infinity";
  if (Math.max(weight, scale / 4) > MAX_DIGIT_GROUPS) return hex(bytes);

  const digits = cursor.repeat(count, () => cursor.unsigned(2));
  const groups = (from: number, length: number): string =>
    Array.from({ length }, (_, at) => String(digits[from + at] ?? 0).padStart(4, "0")).join("");
  const whole = groups(0, weight + 1).replace(/^0+/, "") || "0";
  const decimals = groups(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === 0 ? "" : "-"}${whole}${decimals && "."}${decimals}`;
}

/** Each type's decoder by OID, with the value's length if that is fixed. */
const TYPES: { readonly [oid: number]: readonly [decode: (bytes: string) => unknown, length?: number] } = {
  16: [(bytes) => (bytes === "\0" ? "f" : "t"), 1], // bool
  20: [integer, 8],
  21: [integer, 2],
  23: [integer, 4],
  26: [(bytes) => viewOf(bytes).getUint32(0), 4], // oid
  700: [float4, 4],
  701: [(bytes) => viewOf(bytes).getFloat64(0), 8],
  1082: [(bytes) => timestamp(integer(bytes) * 86_400_000_000n).split(" ")[0], 4], // date
  1083: [(bytes) => clock(integer(bytes)), 8], // time
  1114: [(bytes) => timestamp(integer(bytes)), 8],
  1184: [(bytes) => timestamp(integer(bytes), "+00"), 8], // timestamptz
  1186: [interval, 16],
  1700: [numeric],
  2950: [uuid, 16],
  3802: [(bytes) => utf8(bytes.slice(1))], // jsonb, after its version byte
};

/** Decodes a value that is not an array. Returns undefined if it cannot be decoded. */
function decodeScalar(bytes: string, type: number): string | undefined {
  const [decode, length = bytes.length] = TYPES[type] ?? [];
  if (decode !== undefined && length === bytes.length) return String(decode(bytes));

  const text = utf8(bytes);
  if (!isBinary(text)) return text;
  if (type !== 0) return undefined;
  // Without a type, the length is the only clue.
  if ([1, 2, 4, 8].includes(bytes.length)) return String(integer(bytes));
  return bytes.length === 16 ? uuid(bytes) : undefined;
}

/** Decodes a value. One that cannot be decoded is shown as its first bytes, and reported to `onUndecoded`. */
export function decodeValue(bytes: string, encoding: Encoding, onUndecoded?: () => void): string {
  const { type } = encoding;
  if (!encoding.isBinary) return utf8(bytes);
  const scalar = (value: string, oid: number): string => {
    const text = decodeScalar(value, oid);
    if (text === undefined) onUndecoded?.();
    return text ?? hex(value);
  };

  // An unknown type may be an array, which `readArray` recognizes by its bytes.
  const array = type === BYTEA || type in TYPES ? undefined : readArray(bytes);
  if (array === undefined) return scalar(bytes, type);
  const texts = array.elements.map((element) => (element === null ? null : scalar(element, array.elementType)));
  return arrayText(array, texts);
}
