/**
 * PostgreSQL's frontend/backend protocol, version 3: its framing, and descriptions of its messages.
 *
 * A frame is a type letter, a length of 4 bytes that includes itself, and a body. The descriptions look at one segment
 * without its session, so they cannot show the SQL of a statement that was prepared in an earlier segment.
 *
 * The client's types are Q Query, P Parse, B Bind, d CopyData and X Terminate. The server's are T RowDescription,
 * D DataRow, C CommandComplete, K BackendKeyData, A NotificationResponse, E ErrorResponse and N NoticeResponse.
 */
import { countOf } from "../../text/units.ts";
import { abridge, isBinary, utf8 } from "../bytes.ts";
import { abbreviateWith } from "../sql/statements.ts";
import { decodeValue } from "./binary.ts";

export interface Frame {
  /** Empty for the first message of a connection, which has no type. */
  readonly type: string;
  readonly body: string;
}

/** The version number in a startup message. The other first messages have a request code in its place. */
export const PROTOCOL_3 = 0x30000;
const CANCEL_REQUEST = 80877102;
const requestCodes: { readonly [code: number]: string } = {
  [CANCEL_REQUEST]: "cancel request",
  80877103: "SSL request",
};
const MAX_STATEMENT = 200;
const MAX_VALUE = 40;
const MAX_ROWS = 3;

/**
 * A startup message, or a request to cancel or to encrypt. Kafka's Metadata request starts like version 3, but goes on
 * with a small number instead of a parameter's name.
 */
export const isPostgres = (bytes: string): boolean =>
  /^\0\0[^]{2}(\0\x03\0[^](?!\0[^]{3})|\x04\xd2\x16[./0])/.test(bytes);

export const int16 = (bytes: string, at: number): number => (bytes.charCodeAt(at) << 8) | bytes.charCodeAt(at + 1);
export const int32 = (bytes: string, at: number): number => (int16(bytes, at) << 16) | int16(bytes, at + 2);

/** The complete messages at the start of `bytes`, and what follows them. */
export function readFrames(bytes: string): { frames: Frame[]; rest: string } {
  const frames: Frame[] = [];
  let at = 0;
  while (bytes.length - at >= 5) {
    const type = bytes[at] === "\0" ? "" : (bytes[at] as string);
    const start = at + type.length;
    const length = int32(bytes, start);
    if (length < 4 || start + length > bytes.length) break;
    frames.push({ type, body: bytes.slice(start + 4, start + length) });
    at = start + length;
  }
  return { frames, rest: bytes.slice(at) };
}

/** The zero-terminated strings at the start of a body. */
export const stringsOf = (body: string, count?: number): string[] => body.split("\0", count).map(utf8);

/**
 * The types (as OIDs) and formats of a row's values or a statement's parameters. An empty `formats` means that all are
 * text, and a single code applies to all.
 */
export interface Layout {
  readonly types: readonly number[];
  readonly formats: readonly number[];
}

/** A count, and that many numbers of `size` bytes. */
export function numbersAt(body: string, at: number, size: 2 | 4): number[] {
  const length = Math.min(int16(body, at), body.length / size);
  return Array.from({ length }, (_, index) => (size === 2 ? int16 : int32)(body, at + 2 + size * index));
}

/** Parse and Bind start with two strings. */
const afterNames = (body: string): number => body.indexOf("\0", body.indexOf("\0") + 1) + 1;

export const typesOfParse = (body: string): number[] => numbersAt(body, afterNames(body), 4);

/** Reads a Bind's parameters and result formats. Without `mayGuess`, a binary value of unknown type is not decoded. */
export function readBind(body: string, types: readonly number[], mayGuess = true) {
  const formats = numbersAt(body, afterNames(body), 2);
  const { end, ...read } = readValues(body, afterNames(body) + 2 + 2 * formats.length, { types, formats }, mayGuess);
  return { ...read, resultFormats: numbersAt(body, end, 2) };
}

/** The values of a DataRow. */
export const valuesOf = (body: string, layout: Layout = { types: [], formats: [] }): (string | null)[] =>
  readValues(body, 0, layout).values;

/** Reads a count and that many values, each with its length. A negative length means NULL, and the format 1 binary. */
function readValues(body: string, at: number, { types, formats }: Layout, mayGuess = true) {
  const values: (string | null)[] = [];
  const count = int16(body, at);
  let next = at + 2;
  let isUndecoded = false;
  const onUndecoded = (): void => {
    isUndecoded = true;
  };

  while (values.length < count && next < body.length) {
    const type = types[values.length] ?? 0;
    const format = formats[values.length] ?? formats[0];
    const encoding = { type, isBinary: format === 1 && (mayGuess || type !== 0) };
    const length = int32(body, next);
    values.push(length < 0 ? null : decodeValue(body.slice(next + 4, next + 4 + length), encoding, onUndecoded));
    next += 4 + Math.max(0, length);
  }
  return { values, isUndecoded, end: next };
}

/** The fields of an ErrorResponse by their codes: `M` is the message, `C` the SQLSTATE. */
export const fieldsOf = (body: string): { readonly [code: string]: string | undefined } =>
  Object.fromEntries(stringsOf(body).map((field) => [field.charAt(0), field.slice(1)]));

export interface Columns extends Layout {
  readonly names: readonly string[];
}

/**
 * Each name in a RowDescription ends in a zero and is followed by 18 bytes, with the type at 6 and the format at 16.
 */
export function columnsOf(body: string): Columns {
  const names: string[] = [];
  const types: number[] = [];
  const formats: number[] = [];
  let at = 2;
  for (;;) {
    const end = body.indexOf("\0", at);
    if (end < 0) break;
    names.push(utf8(body.slice(at, end)));
    types.push(int32(body, end + 7));
    formats.push(int16(body, end + 17));
    at = end + 19;
  }
  return { names, types, formats };
}

export function startupParameters(body: string): Map<string, string> {
  const strings = stringsOf(body.slice(4));
  return new Map(strings.flatMap((name, at) => (at % 2 === 0 ? [[name, strings[at + 1] ?? ""] as const] : [])));
}

export function describeValues(values: readonly (string | null)[]): string {
  const shown = values.map((value) => {
    if (value === null) return "NULL";
    return isBinary(value) ? "binary" : abridge(value, MAX_VALUE);
  });
  return abridge(shown.join(", "), 3 * MAX_VALUE);
}

export const describeStatement = (sql: string): string =>
  abridge(abbreviateWith(sql.replace(/^\s*--.*$/gm, "")), MAX_STATEMENT);

/** The parameters of a Bind, such as ` [7, alice]`. */
export function describeParameters(values: readonly (string | null)[]): string {
  return values.length === 0 ? "" : ` [${describeValues(values)}]`;
}

function describeStartup(body: string): string {
  const parameters = startupParameters(body);
  const user = parameters.get("user");
  return requestCodes[int32(body, 0)] ?? `connect as ${user} to ${parameters.get("database") ?? user}`;
}

/** What a client sent, such as `UPDATE accounts SET balance = $1 [70]`. Undefined if it is part of a longer message. */
export function describePostgresRequest(bytes: string): string | undefined {
  const parts: string[] = [];
  const { frames } = readFrames(bytes);
  let parsedStatement: string | undefined;
  let types: number[] = [];
  for (const { type, body } of frames) {
    if (type === "") parts.push(describeStartup(body));
    if (type === "Q") parts.push(describeStatement(utf8(body.slice(0, -1))));
    if (type === "X") parts.push("disconnect");
    if (type === "d") parts.push("COPY data");
    if (type === "P") {
      parsedStatement = describeStatement(stringsOf(body, 2)[1] ?? "");
      types = typesOfParse(body);
      parts.push(`prepare ${parsedStatement}`);
    }
    if (type !== "B") continue;

    // A Parse and its Bind are shown as one statement.
    if (parsedStatement !== undefined) parts.pop();
    // `false`: a binary parameter of unknown type is not guessed from its length.
    const parameters = describeParameters(readBind(body, types, false).values);
    parts.push(`${parsedStatement ?? "execute a prepared statement"}${parameters}`);
    parsedStatement = undefined;
    types = [];
  }
  if (frames.length === 0) return undefined;
  // A segment with nothing else to show, such as a lone Sync, is described as "sync".
  return abridge(parts.join("; "), 2 * MAX_STATEMENT) || "sync";
}

function describeRow(body: string, columns: Columns): string {
  // The server names a column without a name `?column?`.
  const label = (at: number): string => (/^[^?]/.test(columns.names[at] ?? "") ? `${columns.names[at]} = ` : "");
  const cells = valuesOf(body, columns).map((value, at) => label(at) + describeValues([value]));
  return `(${abridge(cells.join(", "), 3 * MAX_VALUE)})`;
}

function describeResult(tag: string, rows: readonly string[]): string {
  const count = /^SELECT (\d+)$/.exec(tag)?.[1];
  if (rows.length === 0) return count === "0" ? "no rows" : tag;
  return `${count === undefined ? tag : countOf(Number(count), "row")}: ${rows.join(" ")}`;
}

/** What the server sent, such as `1 row: (balance = 100)` or `ERROR 40P01 deadlock detected`. */
export function describePostgresReply(bytes: string): string | undefined {
  // The server declines an SSL request with this single byte.
  if (bytes === "N") return "no SSL";
  const parts: string[] = [];
  const { frames } = readFrames(bytes);
  let rows: string[] = [];
  let columns = columnsOf("");
  for (const { type, body } of frames) {
    if (type === "T") columns = columnsOf(body);
    if (type === "D" && rows.length <= MAX_ROWS) rows.push(rows.length < MAX_ROWS ? describeRow(body, columns) : "…");
    if (type === "C") {
      parts.push(describeResult(stringsOf(body, 1)[0] ?? "", rows));
      rows = [];
    }
    if (type === "K") parts.push(`connected, process ${int32(body, 0)}`);
    if (type === "A") parts.push(`notification ${stringsOf(body.slice(4), 2).join(" ").trim()}`);
    if (type !== "E" && type !== "N") continue;
    const { V: severity, C: code, M: message } = fieldsOf(body);
    parts.push(`${severity} ${code} ${message}`);
  }
  if (frames.length === 0) return undefined;
  return abridge([...parts, ...rows].join("; "), MAX_STATEMENT) || "ready";
}

/** Whether a segment only opens or closes the connection, and whether it contains an error. */
export function postgresFacts(bytes: string) {
  const { frames } = readFrames(bytes);
  const [first] = frames;
  const isOpening = first?.type === "" && int32(first.body, 0) !== CANCEL_REQUEST;
  const isSetup = isOpening || first?.type === "X";
  return { isSetup, isError: frames.some(({ type }) => type === "E") };
}
