/** Splits an SQL file into statements as psql does, so that the output of pg_dump loads. */

export interface Statement {
  readonly line: number;
  /** SQL, or a psql command if it starts with a backslash. */
  readonly text: string;
  /** The rows that follow `COPY … FROM stdin`. */
  readonly rows?: string;
}

const WORD = /[\w\u0080-\uffff][\w$\u0080-\uffff]*/;
/** In order: spaces, comments and psql commands; quoted strings and names; `$tag$…$tag$`; a word; any character. */
const TOKEN = new RegExp(
  [
    /\s+|--.*|\/\*|\\.*/,
    // An open string must match even if it ends in a backslash. Failing there would take exponential time.
    /[eE]'(?:[^'\\]+|\\[^]|'')*(?:'|\\?$)|'[^']*(?:'|$)|"[^"]*(?:"|$)/,
    /(\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$)[^]*?(?:\1|$)/,
    WORD,
    /[^]/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "y",
);

/** Block comments nest. Returns undefined if the comment is never closed. */
function commentEnd(script: string, start: number): number | undefined {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  let depth = 0;
  for (let mark = marks.exec(script); mark !== null; mark = marks.exec(script)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return undefined;
}

function tokenAt(script: string, at: number): string {
  TOKEN.lastIndex = at;
  const token = TOKEN.exec(script)?.[0] ?? "";
  return token === "/*" ? script.slice(at, commentEnd(script, at)) : token;
}

const isBlank = (token: string): boolean => /^(\s|--|\/\*)/.test(token);

/** It is sent like a statement, so that the server reports the error. */
const isOpenComment = (token: string): boolean => token.startsWith("/*") && commentEnd(token, 0) === undefined;

/** A semicolon ends a statement unless it is in parentheses, or in the `BEGIN ATOMIC … END` of a function. */
function statementEnd(script: string, start: number): number {
  let at = start;
  let parentheses = 0;
  let blocks = 0;
  let previous = "";
  while (at < script.length) {
    const token = tokenAt(script, at);
    at += token.length;
    if (isBlank(token)) continue;
    // No keyword below is longer than "atomic".
    const word = token.length > 6 ? "" : token.toLowerCase();
    parentheses += Number(word === "(") - Number(word === ")");
    if ((word === "atomic" && previous === "begin") || (word === "case" && blocks > 0)) blocks += 1;
    if (word === "end" && blocks > 0) blocks -= 1;
    if (word === ";" && parentheses <= 0 && blocks === 0) break;
    previous = word;
  }
  return at;
}

export function splitScript(script: string): Statement[] {
  const statements: Statement[] = [];
  for (let at = 0, line = 1; at < script.length;) {
    const token = tokenAt(script, at);
    let end = isBlank(token) || token.startsWith("\\") ? at + token.length : statementEnd(script, at);
    const text = script.slice(at, end);
    if (/^copy\b[^]*\bfrom\s+stdin\b/i.test(text)) {
      // The rows start on the next line, and end at a line with `\.`.
      const [copyData = "", rows = ""] = /^.*\r?\n([^]*?)(?:(?<=\n)\\\.(?=\r?\n|$)|$)/.exec(script.slice(end)) ?? [];
      statements.push({ line, text, rows });
      end += copyData.length;
    } else if (!isBlank(token) || isOpenComment(token)) statements.push({ line, text });
    line += script.slice(at, end).split("\n").length - 1;
    at = end;
  }
  return statements;
}
