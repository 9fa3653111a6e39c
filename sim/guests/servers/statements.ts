/** The statements in a client's TCP segment, without the values that differ from one execution to the next. */
import { abridge, utf8 } from "../../wire/bytes.ts";
import { COM, MYSQL_PORT } from "../../wire/mysql/packets.ts";
import { readFrames, stringsOf } from "../../wire/postgres/messages.ts";
import { readValues, type RedisValue } from "../../wire/redis/values.ts";
import { FIRST_EPHEMERAL_PORT } from "../../wire/types.ts";
import type { Segment } from "../tcp/connection.ts";

export type { Segment };

/** A connection's prepared statements, by name. */
export type Prepared = Map<string, string>;

const MAX_LENGTH = 100;
const REDIS_HOUSEKEEPING = /^(HELLO|INFO|CLIENT|AUTH|SELECT|PING|QUIT|COMMAND|SCRIPT|CONFIG|CLUSTER|READONLY)\b/;
const SQL_HOUSEKEEPING = /^(SET|SHOW|RESET|DISCARD|DEALLOCATE)\b|^;?$/i;
const READ =
  /^(SELECT|BEGIN|START|GET|MGET|HEAD|EXISTS|P?TTL|HM?GET|HGETALL|[LXH]LEN|[LXZ](REV)?RANGE\w*|LINDEX|SMEMBERS|SISMEMBER|[SZ]CARD|ZSCORE|KEYS|[HSZ]?SCAN|WATCH|MULTI)\b/i;

export const isRead = (statement: string): boolean => READ.test(statement);

/** `order:17` and `order:3f2a-9c` both become `order:?`. */
const withoutIds = (name: string): string => name.replace(/[\w.-]*\d[\w.-]*/g, "?");

function sqlStatement(sql: string): string {
  const plain = sql
    .slice(0, 20 * MAX_LENGTH)
    .replace(/'(?:[^']|'')*'?|--.*|\/\*[^]*?\*\//g, (text) => (text.startsWith("'") ? "?" : " "))
    .replace(/\$\d+|\b\d+(\.\d+)?\b/g, "?")
    .replace(/\?(\s*,\s*\?)+/g, "?")
    .replace(/\(\?\)(\s*,\s*\(\?\))+/g, "(?)");
  return abridge(plain, MAX_LENGTH);
}

function postgresStatements(bytes: string, prepared: Prepared): string[] {
  return readFrames(bytes).frames.flatMap(({ type, body }) => {
    const [first = "", second = ""] = type !== "" && "PBQ".includes(type) ? stringsOf(body, 2) : [];
    if (type === "P") prepared.set(first, sqlStatement(second));
    return type === "Q" ? [sqlStatement(first)] : type === "B" ? [prepared.get(second) ?? ""] : [];
  });
}

/** The server numbers prepared statements in its reply, so a new number is taken for the last that was prepared. */
function mariadbStatements(bytes: string, prepared: Prepared): string[] {
  const [sequence, command] = [bytes.charCodeAt(3), bytes.charCodeAt(4)];
  if (sequence !== 0) return [];
  if (command === COM.query) return [sqlStatement(utf8(bytes.slice(5)))];
  if (command === COM.prepare) prepared.set("last", sqlStatement(utf8(bytes.slice(5))));
  if (command !== COM.execute) return [];
  const id = bytes.slice(5, 9);
  if (!prepared.has(id)) prepared.set(id, prepared.get("last") ?? "");
  return [prepared.get(id) as string];
}

/** A command with its first key. Scripts are told apart by their first two keys. */
function redisStatement({ content }: RedisValue): string {
  const words = Array.isArray(content) ? content.slice(0, 5).map((one: RedisValue) => String(one.content)) : [];
  const name = (words[0] ?? "").toUpperCase().replace("EVALSHA", "EVAL");
  const keys = /^(EVAL|FCALL)/.test(name) ? words.slice(3, 3 + Number(words[2])) : words.slice(1, 2);
  return abridge([name, ...keys.map((key) => withoutIds(utf8(key.slice(0, MAX_LENGTH))))].join(" "), MAX_LENGTH);
}

function httpStatement(bytes: string): string {
  const [method, target = ""] = bytes.slice(0, 4 * MAX_LENGTH).split(" ", 2);
  return abridge(`${method} ${withoutIds(target.replace(/\?.*/, ""))}`, MAX_LENGTH);
}

/** Whether a segment carries data from the side that opened the connection. */
export const isRequest = ({ port, text, base64 }: Segment): boolean =>
  (text ?? base64) !== undefined && port < FIRST_EPHEMERAL_PORT;

/** Empty for a handshake, and for the rest of a long message. An unknown protocol has one statement for each port. */
export function statementsIn({ type, port, text, base64 = "" }: Segment, prepared: Prepared): string[] {
  const bytes = text ?? atob(base64);
  if (type === "HTTP" || prepared.has("HTTP")) {
    prepared.set("HTTP", "");
    return /^[A-Z-]+ \S+ HTTP\/1\./.test(bytes) ? [httpStatement(bytes)] : [];
  }
  if (type === "RedisCommand") {
    const commands = bytes.startsWith("*") ? readValues(bytes).values.map(redisStatement) : [];
    return commands.filter((one) => one !== "" && !REDIS_HOUSEKEEPING.test(one));
  }
  if (type !== "SQLQuery" && port !== MYSQL_PORT) return [`port ${port}`];
  const statements = (type === "SQLQuery" ? postgresStatements : mariadbStatements)(bytes, prepared);
  return statements.filter((one) => !SQL_HOUSEKEEPING.test(one));
}
