/** Describes MySQL's packets in words: a segment alone, or a query and its results if the session is known. */
import { countOf } from "../../text/units.ts";
import { abridge, isBinary, utf8 } from "../bytes.ts";
import type { Query, Result } from "./session.ts";
import { COM, errorOf, MARKERS, okOf, readPackets, type Packet } from "./packets.ts";
import { describeStatement, describeValues } from "../postgres/messages.ts";

const MAX_TEXT = 200;
const MAX_ROWS = 3;
/** A greeting starts with the protocol's version, 10. */
const GREETING = "\n";
/** Every column definition starts with its catalog. */
const COLUMN = "\x03def";

const COMMANDS: { readonly [code: number]: string } = {
  [COM.quit]: "disconnect",
  [COM.ping]: "ping",
  [COM.execute]: "execute a prepared statement",
  [COM.close]: "close a prepared statement",
};

const joined = (parts: readonly string[]): string | undefined =>
  parts.length === 0 ? undefined : abridge(parts.join("; "), MAX_TEXT) || "an empty query";
const errorText = ({ code, message }: ReturnType<typeof errorOf>): string => `ERROR ${code} ${message}`;
const doneText = (count: number): string => (count === 0 ? "OK" : `OK, ${countOf(count, "row")} affected`);

function describeCommand({ sequence, payload }: Packet): string {
  // A command has the sequence number 0. The client's reply to the greeting has 1.
  if (sequence !== 0) return sequence === 1 ? "log in" : countOf(payload.length, "byte");
  const code = payload.charCodeAt(0);
  // A query to MySQL 8 starts with two counts of its attributes, which are 0 and 1 if it has none. Remove them.
  const text = utf8(payload.slice(1, 8 * MAX_TEXT).replace("\0\x01", ""));
  if (code !== COM.query && code !== COM.prepare) return COMMANDS[code] ?? `command ${code}`;
  return `${code === COM.prepare ? "prepare " : ""}${isBinary(text) ? "a query" : describeStatement(text)}`;
}

export const describeMysqlRequest = (bytes: string): string | undefined =>
  joined(readPackets(bytes).packets.map(describeCommand));

/** Describes a reply. It gives only the number of columns, because only the session knows the rows' encoding. */
export function describeMysqlReply(bytes: string): string | undefined {
  const [first, second] = readPackets(bytes).packets;
  if (first === undefined) return undefined;
  const { sequence, payload } = first;
  if (sequence === 0 && payload[0] === GREETING) return abridge(`server ${payload.slice(1).split("\0")[0]}`, MAX_TEXT);
  if (payload[0] === MARKERS.ERR) return abridge(errorText(errorOf(payload)), MAX_TEXT);
  const hasColumns = second?.payload.startsWith(COLUMN) === true;
  if (payload[0] === MARKERS.OK) {
    // The reply to a prepare also starts like OK. It is 12 bytes long, and column definitions may follow it.
    return hasColumns || payload.length === 12 ? "prepared" : doneText(okOf(payload).count);
  }
  if (sequence !== 1) return countOf(bytes.length, "byte");
  return `a result with ${countOf(payload.charCodeAt(0), "column")}`;
}

export function mysqlFacts(bytes: string) {
  const [first] = readPackets(bytes).packets;
  return { isSetup: false, isError: first?.payload[0] === MARKERS.ERR };
}

/** Describes a query in the same form as for PostgreSQL: `UPDATE accounts SET balance = $1 [70]`. */
export const describeQuery = (sql: string, parameters: Query["parameters"]): string =>
  describeStatement(sql) + (parameters.length === 0 ? "" : ` [${describeValues(parameters)}]`);

export function describeResult(result: Result): string {
  if (result.type === "error") return errorText(result);
  if (result.type === "done") return doneText(result.count);
  const { columns, rows, count } = result;
  const shown = rows
    .slice(0, MAX_ROWS)
    .map((row) => `(${row.map((cell, at) => `${columns[at]} = ${describeValues([cell])}`).join(", ")})`);
  return count === 0 ? "no rows" : `${countOf(count, "row")}: ${shown.join(" ")}${count > MAX_ROWS ? " …" : ""}`;
}
