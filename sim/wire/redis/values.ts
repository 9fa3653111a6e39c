/**
 * RESP2 and RESP3, the protocols of Redis: their framing, and descriptions of their values.
 *
 * A value starts with a line whose first byte is its type. The rest of the line is the value (`+OK`), the length of a
 * string that follows (`$5`), or the number of elements that follow (`*2`, or `%2` for two pairs of a map).
 *
 * - One line: `+` string, `-` error, `:` integer, `,` double, `#` boolean, `(` big number, `_` null.
 * - A length and a string: `$` bulk string, `=` verbatim string, `!` bulk error.
 * - A count and elements: `*` array, `~` set, `>` push, `%` map.
 */
import { abridge, isBinary, utf8 } from "../bytes.ts";

export interface RedisValue {
  /** Its first byte, such as `$` for a bulk string. */
  readonly type: string;
  readonly content: string | null | readonly RedisValue[];
  /** The offset after it. */
  readonly end: number;
}

const MAX_DEPTH = 64;
const MAX_VALUE = 48;
const MAX_TEXT = 200;

/** The value at an offset; undefined if it is incomplete. */
export function readValue(bytes: string, at = 0, depth = 0): RedisValue | undefined {
  const lineEnd = bytes.indexOf("\r\n", at);
  if (lineEnd < 0 || depth > MAX_DEPTH) return undefined;
  const type = bytes.charAt(at);
  const line = bytes.slice(at + 1, lineEnd);
  let end = lineEnd + 2;
  // RESP2 writes null as `$-1` or `*-1`.
  if (type === "_" || ("$*".includes(type) && line === "-1")) return { type, content: null, end };

  const count = /^\d+$/.test(line) ? Number(line) : undefined;
  if (count === undefined || !"$=!*~>%".includes(type)) {
    // A line with an unknown type, such as an inline command, is kept whole.
    return { type, content: "+-:,#(".includes(type) ? line : type + line, end };
  }

  const isString = "$=!".includes(type);
  if (isString) {
    const stringEnd = end + count + 2;
    if (stringEnd > bytes.length) return undefined;
    return { type, content: bytes.slice(end, end + count), end: stringEnd };
  }

  const content: RedisValue[] = [];
  while (content.length < (type === "%" ? 2 * count : count)) {
    const element = readValue(bytes, end, depth + 1);
    if (element === undefined) return undefined;
    content.push(element);
    end = element.end;
  }
  return { type, content, end };
}

/** The complete values at the start of `bytes`, and what follows them. */
export function readValues(bytes: string): { values: RedisValue[]; rest: string } {
  const values: RedisValue[] = [];
  let end = 0;
  for (let value = readValue(bytes); value !== undefined; value = readValue(bytes, end)) {
    values.push(value);
    end = value.end;
  }
  return { values, rest: bytes.slice(end) };
}

function describeValue({ type, content }: RedisValue): string {
  if (content === null) return "nil";
  if (typeof content !== "string") return `[${content.slice(0, 20).map(describeValue).join(", ")}]`;
  // A verbatim string starts with its format, `txt:`.
  const text = utf8(content.slice(type === "=" ? 4 : 0, 8 * MAX_VALUE));
  if (isBinary(text)) return `(${content.length} bytes)`;
  return abridge(text, type === "-" ? MAX_TEXT : MAX_VALUE) || '""';
}

export function describeCommand(command: RedisValue): string {
  if (typeof command.content === "string" || command.content === null) return describeValue(command);
  const [name = "", ...parameters] = command.content.slice(0, 40).map(describeValue);
  // A script's digest is shortened to seven characters.
  if (/^evalsha/i.test(name)) parameters[0] = parameters[0]?.slice(0, 7) ?? "";
  return abridge([name.toUpperCase(), ...parameters].join(" "), MAX_TEXT);
}

function describeAll(bytes: string, describe: (value: RedisValue) => string): string | undefined {
  const { values } = readValues(bytes);
  return values.length === 0 ? undefined : abridge(values.slice(0, 40).map(describe).join("; "), MAX_TEXT);
}

/** What a client sent, such as `SET lock a1 NX PX 1000`. Undefined if it is part of a longer command. */
export const describeRedisRequest = (bytes: string): string | undefined => describeAll(bytes, describeCommand);
export const describeRedisReply = (bytes: string): string | undefined => describeAll(bytes, describeValue);

export const isRedisCommand = (bytes: string): boolean => /^\*\d+\r\n\$\d+\r\n/.test(bytes);

/** Whether a segment from an unknown port consists of whole replies. */
export function isRedisReply(bytes: string): boolean {
  if (!/^(\+[A-Z]+|-[A-Z]+ .*|[:$*%>=]-?\d+|_)\r\n/.test(bytes)) return false;
  const { values, rest } = readValues(bytes);
  return rest === "" && values.every(({ type }) => "+-:$*%>=_,#~".includes(type));
}

/** Whether a segment starts with a command that only sets up the connection, or with an error. */
export function redisFacts(bytes: string) {
  const first = readValue(bytes);
  const isSetup =
    first !== undefined && /^(INFO|HELLO|CLIENT SETINFO|SENTINEL SENTINELS)\b/i.test(describeCommand(first));
  return { isSetup, isError: first?.type === "-" };
}
