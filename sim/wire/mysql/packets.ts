/**
 * The client protocol of MySQL and MariaDB: its packets, and the values in them. Compression is not decoded.
 *
 * A packet is a length (3 bytes), a sequence number (1 byte) and the payload. Rows come in the text protocol, where
 * every cell is a string, or for prepared statements in the binary protocol, where a column's type decides. Bytes are
 * passed as strings, with one character for each byte.
 */
import { hexOf, isBinary, utf8 } from "../bytes.ts";

export const MYSQL_PORT = 3306;
/** The first byte of a command from the client. */
export const COM = { quit: 1, query: 3, ping: 0x0e, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19 };
/** The first byte of a packet from the server. */
export const MARKERS = { OK: "\0", LOCAL_INFILE: "\xfb", EOF: "\xfe", ERR: "\xff" };

/** The first packet of a server: the protocol 10, and its version. */
export const isMysqlGreeting = (bytes: string): boolean => /^[^]\0\0\0\n\d+\.\d+[ -~]*\0/.test(bytes);

export interface Packet {
  /** A command has 0, and its reply starts at 1. */
  readonly sequence: number;
  readonly payload: string;
}

/** The complete packets at the start of `bytes`, and what follows them. */
export function readPackets(bytes: string): { packets: Packet[]; rest: string } {
  const packets: Packet[] = [];
  let at = 0;
  while (bytes.length - at >= 4) {
    const header = new Reader(bytes.slice(at, at + 4));
    const end = at + 4 + header.int(3);
    if (end > bytes.length) break;
    packets.push({ sequence: header.int(1), payload: bytes.slice(at + 4, end) });
    at = end;
  }
  return { packets, rest: bytes.slice(at) };
}

/** A type has its number in the low byte, and this bit set if it is an unsigned integer. */
export const UNSIGNED = 0x8000;

/** The size in bytes of each integer type, by its number: TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_BYTES: { readonly [type: number]: number } = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const TYPES = { float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, dateTime: 12 };
const NULL_CELL = 0xfb;
const MAX_HEX_BYTES = 16;

const twoDigits = (number: number): string => String(number).padStart(2, "0");

function textOf(bytes: string): string {
  const text = utf8(bytes);
  return isBinary(text) ? `\\x${hexOf(bytes.slice(0, MAX_HEX_BYTES))}` : text;
}

/** Reads a payload from its start. Past the end it reads zeros and empty strings, so malformed input throws nothing. */
export class Reader {
  readonly #bytes: string;
  #at = 0;

  constructor(bytes: string) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  take(count = this.left): string {
    const bytes = this.#bytes.slice(this.#at, this.#at + count);
    this.#at += bytes.length;
    return bytes;
  }

  /** Little-endian and unsigned. */
  int(count: number): number {
    return [...this.take(count)].reduceRight((sum, byte) => sum * 256 + byte.charCodeAt(0), 0);
  }

  /** A length-encoded integer: one byte below 0xfc, or else 0xfc, 0xfd or 0xfe followed by 2, 3 or 8 bytes. */
  length(): number {
    const first = this.int(1);
    if (first < 0xfc) return first;
    if (first === 0xfc) return this.int(2);
    return this.int(first === 0xfd ? 3 : 8);
  }

  /** A length-encoded string. */
  text(): string {
    return textOf(this.take(this.length()));
  }

  /** The cells of a row in the text protocol. */
  textRow(): (string | null)[] {
    const cells: (string | null)[] = [];
    while (this.left > 0) {
      const isNull = this.#bytes.charCodeAt(this.#at) === NULL_CELL;
      if (isNull) this.take(1);
      cells.push(isNull ? null : this.text());
    }
    return cells;
  }

  /** A value in the binary protocol. It takes no bytes if its bit in the bitmap `nulls` is set. */
  value(type: number, nulls: string, bit: number): string | null {
    const isNull = ((nulls.charCodeAt(bit >> 3) >> (bit & 7)) & 1) === 1;
    return isNull ? null : this.#value(type & 0xff, (type & UNSIGNED) !== 0);
  }

  #value(type: number, isUnsigned: boolean): string | null {
    const size = INTEGER_BYTES[type];
    if (size !== undefined) {
      const bits = BigInt(`0x0${hexOf([...this.take(size)].reverse().join(""))}`);
      return String(isUnsigned ? bits : BigInt.asIntN(8 * size, bits));
    }
    if (type === TYPES.float) return String(Number(this.#view(4).getFloat32(0, true).toPrecision(7)));
    if (type === TYPES.double) return String(this.#view(8).getFloat64(0, true));
    if (type === TYPES.null) return null;
    if (![TYPES.timestamp, TYPES.date, TYPES.time, TYPES.dateTime].includes(type)) return this.text();

    // A date or time is a length and its fields. Trailing fields that are zero may be left out.
    const fields = new Reader(this.take(this.int(1)));
    if (type === TYPES.time) {
      const sign = fields.int(1) === 1 ? "-" : "";
      const days = fields.int(4);
      return `${sign}${fields.#clock(24 * days)}`;
    }
    const year = String(fields.int(2)).padStart(4, "0");
    const month = twoDigits(fields.int(1));
    const day = twoDigits(fields.int(1));
    const date = `${year}-${month}-${day}`;
    return type === TYPES.date ? date : `${date} ${fields.#clock(0)}`;
  }

  /** Reads hours, minutes, seconds and microseconds, and adds `hours` to the first. */
  #clock(hours: number): string {
    const time = [hours + this.int(1), this.int(1), this.int(1)].map(twoDigits).join(":");
    const micros = this.int(4);
    return micros === 0 ? time : `${time}.${String(micros).padStart(6, "0")}`;
  }

  #view(size: number): DataView {
    return new DataView(Uint8Array.from(this.take(size).padEnd(size, "\0"), (byte) => byte.charCodeAt(0)).buffer);
  }
}

/** Reads an OK packet. `count` is how many rows the statement affected. */
export function okOf(payload: string): { readonly count: number; readonly flags: number } {
  const reader = new Reader(payload.slice(1));
  const count = reader.length();
  reader.length(); // The last insert id.
  const flags = reader.int(2);
  return { count, flags };
}

/** Reads an ERR packet. A `#` introduces a SQLSTATE of five characters, which is skipped. */
export const errorOf = (payload: string): { readonly code: number; readonly message: string } => ({
  code: new Reader(payload.slice(1)).int(2),
  message: utf8(payload.slice(payload[3] === "#" ? 9 : 3)),
});

/** Strings, quoted names, comments and placeholders. */
const TOKEN = /'(?:[^'\\]|\\[^]|'')*'?|"(?:[^"\\]|\\[^]|"")*"?|`[^`]*`|(?:#|--\s)[^\n]*|\/\*[^]*?(?:\*\/|$)|\?/g;
/** Backslash escapes in a string. NUL, backspace and Ctrl-Z are dropped. */
const ESCAPES: { readonly [letter: string]: string } = { n: "\n", r: "\r", t: "\t", "0": "", b: "", Z: "" };
/** A longer statement is a bulk load, whose start names its table. */
const MAX_SQL = 100_000;

/** Rewrites a statement with standard quotes for strings, `$1` for the first `?`, and no comments. */
export function standardSql(bytes: string): { readonly sql: string; readonly parameters: number } {
  let parameters = 0;
  const sql = utf8(bytes.slice(0, MAX_SQL)).replace(TOKEN, (token) => {
    const [quote = ""] = token;
    if (quote === "?") {
      parameters += 1;
      return `$${parameters}`;
    }
    if (quote === "`") return token;
    const isComment = quote !== "'" && quote !== '"';
    if (isComment) return " ";

    const content = token.slice(1, -1).replace(/\\([^])|''|""/g, (pair, letter?: string) => {
      if (letter !== undefined) return ESCAPES[letter] ?? letter;
      return pair[0] === quote ? quote : pair;
    });
    return `'${content.replaceAll("'", "''")}'`;
  });
  return { sql, parameters };
}
