/**
 * Reads the options of keyspaces and tables in CQL. `CREATE KEYSPACE shop WITH replication = { 'dc1': 3 } AND
 * durable_writes = false` yields the entries `replication.dc1` and `durable_writes`.
 */
import type { Text } from "./text.ts";

/** Recognizes a text as CQL. */
export const CQL = /^[ \t]*(CREATE|ALTER)\s+(KEYSPACE|TABLE)\b/im;
/** A comment, a string, a word, or any other character. */
const TOKEN = /(?:--|\/\/).*|\/\*[^]*?(?:\*\/|$)|('(?:[^']|'')*'|[\w.]+|\S)/g;
/** Cassandra's own keyspaces hold none of the application's data. */
const SYSTEM = /^(system|dse)(_\w+)?(\.|$)/i;

const unquoted = (token = ""): string => token.replace(/^'|'$/g, "");

export function readCql(text: Text): void {
  const tokens = [...text.text.matchAll(TOKEN)].filter((match) => match[1] !== undefined);
  const word = (at: number): string => tokens[at]?.[0] ?? "";
  // Undefined outside a CREATE or ALTER statement, "system." for a system keyspace, and otherwise "".
  let prefix: string | undefined;
  // The option whose `{ … }` is being read, such as `replication`.
  let map: string | undefined;

  for (const [at, { 0: token, index }] of tokens.entries()) {
    if (token === ";") prefix = undefined;
    if (token === ";" || token === "}") map = undefined;
    else if (/^(CREATE|ALTER)$/i.test(token)) prefix = "";
    else if (prefix === undefined) continue;
    else if (/^(KEYSPACE|TABLE|EXISTS)$/i.test(word(at - 1)) && SYSTEM.test(token)) prefix = "system.";
    else if (map !== undefined && word(at + 1) === ":") {
      text.add("key", `${map}.${unquoted(token)}`, unquoted(word(at + 2)), index);
    } else if (/^(WITH|AND)$/i.test(word(at - 1)) && word(at + 1) === "=") {
      const name = prefix + token.toLowerCase();
      if (word(at + 2) === "{") map = name;
      else text.add("key", name, unquoted(word(at + 2)), index);
    }
  }
}
