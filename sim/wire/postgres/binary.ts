/** PostgreSQL's binary values, as the server would write them in text. */
import { hexOf, isBinary, utf8 } from "../bytes.ts";
import { Cursor } from "../cursor.ts";

/** How one parameter or column is sent. The type is an OID, or 0 if the connection has not named it. */
export interface Encoding {
  readonly isBinary: boolean;
  readonly type: number;
}

const EPOCH_MS = Date.UTC(2000, 0);
const MAX_HEX_BYTES = 16;
const MAX_DIGIT_GROUPS = 50;

const viewOf = (bytes: string) => new DataView(Uint8Array.from(bytes, (one) => one.charCodeAt(0)).buffer);
const integer = (bytes: string): bigint => BigInt.asIntN(8 * bytes.length, BigInt(`0x${hexOf(bytes)}`));
const uuid = (bytes: string): string => hexOf(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
const hex = (bytes: string): string => `\\x${hexOf(bytes.slice(0, MAX_HEX_BYTES))}`;

function float4(bytes: string): number {
  const value = viewOf(bytes).getFloat32(0);
  return (
    [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits))).find((one) => Math.fround(one) === value) ?? value
  );
}

/** From microseconds since 2000. */
function timestamp(micros: bigint, zone = ""): string {
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const date = new Date(EPOCH_MS + Number((micros - fraction) / 1000n));
  if (Number.isNaN(date.getTime())) return micros < 0 ? "-infinity" : "infinity";
  const decimals = `.${String(fraction).padStart(6, "0")}`.replace(/\.?0*$/, "");
  return date.toISOString().slice(0, -5).replace("T", " ") + decimals + zone;
}

/** Its digits are in base 10,000, and `weight` is the exponent of the first. */
function numeric(bytes: string): string {
  const cursor = new Cursor(bytes);
  const [count, weight, sign, scale] = [cursor.unsigned(2), cursor.signed(2), cursor.unsigned(2), cursor.unsigned(2)];
  if (sign >= 0xc000) return sign === 0xc000 ? "NaN" : sign === 0xd000 ? "Infinity" : "-Infinity";
  if (Math.max(weight, scale / 4) > MAX_DIGIT_GROUPS) return hex(bytes);
  const digits = cursor.repeat(count, () => cursor.unsigned(2));
  const groups = (from: number, length: number): string =>
    Array.from({ length }, (_, at) => String(digits[from + at] ?? 0).padStart(4, "0")).join("");
  const whole = groups(0, weight + 1).replace(/^0+/, "") || "0";
  const decimals = groups(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === 0 ? "" : "-"}${whole}${decimals && "."}${decimals}`;
}

/** By OID, with the length if that is fixed. */
const TYPES: { readonly [oid: number]: readonly [decode: (bytes: string) => unknown, length?: number] } = {
  16: [(bytes) => (bytes === "\0" ? "f" : "t"), 1],
  20: [integer, 8],
  21: [integer, 2],
  23: [integer, 4],
  26: [(bytes) => viewOf(bytes).getUint32(0), 4],
  700: [float4, 4],
  701: [(bytes) => viewOf(bytes).getFloat64(0), 8],
  1082: [(bytes) => timestamp(integer(bytes) * 86_400_000_000n).split(" ")[0], 4],
  1114: [(bytes) => timestamp(integer(bytes)), 8],
  1184: [(bytes) => timestamp(integer(bytes), "+00"), 8],
  1700: [numeric],
  2950: [uuid, 16],
  3802: [(bytes) => utf8(bytes.slice(1))],
};

export function decodeValue(bytes: string, encoding: Encoding): string {
  if (!encoding.isBinary) return utf8(bytes);
  const [decode, length = bytes.length] = TYPES[encoding.type] ?? [];
  if (decode !== undefined && length === bytes.length) return String(decode(bytes));
  const text = utf8(bytes);
  if (!isBinary(text)) return text;
  if (encoding.type !== 0) return hex(bytes);
  // Without a type, the length is the only clue.
  if ([1, 2, 4, 8].includes(bytes.length)) return String(integer(bytes));
  return bytes.length === 16 ? uuid(bytes) : hex(bytes);
}
