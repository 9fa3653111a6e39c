/**
 * Reads HOCON, the format of the Java driver's application.conf: `a { b = 2 s }` yields the entry `a.b` with the value
 * `2 s`. The contents of lists are skipped, and substitutions such as `${X}` stay as they are written.
 */
import type { Text } from "./text.ts";

/** Recognizes a text as HOCON. */
export const HOCON = /^[ \t]*(datastax-java-driver\b|[\w.-]+[ \t]*=?[ \t]*\{)/m;
/** A comment, or else a string, a substitution, a mark or a word. */
const TOKEN = /(?:#|\/\/).*|("(?:\\.|[^"\\\n])*"|\$\{[^{}\n]*\}|[{}[\],=:\n]|[^\s{}[\],=:"#]+)/g;
const MAX_DEPTH = 16;

export function readHocon(text: Text): void {
  // The names of the enclosing blocks, and the current entry's words and offset.
  const blocks: string[] = [];
  let words: string[] = [];
  let start = 0;
  let listDepth = 0;

  const endEntry = (): void => {
    const [name, ...value] = words;
    if (name === "include") text.add("line", name, value.join(""), start);
    else if (name !== undefined && blocks.length < MAX_DEPTH) {
      text.add("key", [...blocks, name].join("."), value.join(" "), start);
    }
    words = [];
  };

  for (const { 1: token, index } of `${text.text}\n`.matchAll(TOKEN)) {
    if (token === undefined || token === "=" || token === ":") continue;
    if (token === "[" || token === "]") listDepth = Math.max(0, listDepth + (token === "[" ? 1 : -1));
    else if (listDepth > 0) continue;
    else if (token === "{") blocks.push(words.splice(0)[0] ?? "");
    else if (token === "}" || token === "," || token === "\n") {
      endEntry();
      if (token === "}") blocks.pop();
    } else {
      if (words.length === 0) start = index;
      words.push(token.replace(/^"|"$/g, ""));
    }
  }
}
