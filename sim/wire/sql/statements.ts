/**
 * Finds the tables and rows that a SQL statement reads and writes. It scans tokens without a grammar, and skips syntax
 * that it does not know. `UPDATE accounts SET balance = 70 WHERE id = 7` gives one access: the table `accounts`, the
 * verb `set`, `where: { id: "7" }` and `values: { balance: "70" }`.
 *
 * Only conditions that are joined by AND narrow an access. An empty `where` means that any row may be meant.
 */
import { filterEntries } from "../../data/records.ts";
import { abridge, MAX_STATEMENT } from "../bytes.ts";
import type { Access, Operation } from "../operation.ts";

interface Token {
  readonly type: "word" | "value" | "symbol";
  /** A word in lower case, or a value without its quotes. */
  readonly text: string;
}

/** A comment, a quoted string or name, a parameter, a number, a word, or an operator. */
const TOKEN =
  /--[^\n]*|\/\*[^]*?\*\/|\$(\w*)\$[^]*?\$\1\$|'(?:[^']|'')*'|"[^"]*"|`[^`]*`|\$\d+|\d+(?:\.\d+)?|[\p{L}_][\p{L}\w$]*|::|[<>!]=|<>|\S/gu;
const isComment = (text: string): boolean => text.startsWith("--") || text.startsWith("/*");

function literalOf(value: string | null): string {
  if (value === null) return "NULL";
  return /^-?\d+(\.\d+)?$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`;
}

/** The statements of a query, without comments. */
export function splitStatements(sql: string): string[] {
  // Only a semicolon that is a separate token separates statements, so not one in a string or a comment.
  const marked = sql.slice(0, 25 * MAX_LENGTH).replace(TOKEN, (text) => {
    if (isComment(text)) return " ";
    return text === ";" ? "\0" : text;
  });
  return marked.split("\0").filter((statement) => statement.trim() !== "");
}

/** The tokens of a statement, without casts and qualifiers, and with a minus sign joined to its number. */
function tokensOf(sql: string): Token[] {
  const tokens: Token[] = [];
  for (const [text] of sql.matchAll(TOKEN)) {
    const last = tokens.at(-1);
    const lastSymbol = last?.type === "symbol" ? last.text : undefined;
    const isQualified = lastSymbol === "." && /^[\p{L}_"`]/u.test(text);
    const isNegative = last?.text === "-" && /^\d/.test(text) && /^[=(,]$/.test(tokens.at(-2)?.text ?? "");

    // Neither a cast nor the qualifier in `public.accounts` changes which row is meant.
    if (lastSymbol === "::") tokens.pop();
    else if (isQualified) tokens.splice(-2, 2, tokenOf(text));
    else if (isNegative) tokens.splice(-1, 1, { type: "value", text: `-${text}` });
    else tokens.push(tokenOf(text));
  }
  return tokens;
}

function tokenOf(text: string): Token {
  if (text.length > 1 && text.startsWith("'")) return { type: "value", text: text.slice(1, -1).replaceAll("''", "'") };
  if (/^(\d|true$|false$)/i.test(text)) return { type: "value", text: text.toLowerCase() };
  if (/^["`]./.test(text)) return { type: "word", text: text.slice(1, -1) };
  return /^[\p{L}_]/u.test(text) ? { type: "word", text: text.toLowerCase() } : { type: "symbol", text };
}

/** Whether a token is one of these words or symbols. */
const is = (token: Token | undefined, ...texts: string[]): boolean =>
  token !== undefined && token.type !== "value" && texts.includes(token.text);

/** The tokens from `start` to the first of `ends` outside parentheses, or to the enclosing `)`. */
function clause(tokens: readonly Token[], start: number, ...ends: string[]): Token[] {
  let at = start;
  let depth = 0;
  for (; at < tokens.length; at += 1) {
    if (depth === 0 && is(tokens[at], ")", ...ends)) break;
    if (is(tokens[at], "(")) depth += 1;
    else if (is(tokens[at], ")")) depth -= 1;
  }
  return tokens.slice(start, at);
}

/** Splits at the separators outside parentheses. */
function split(tokens: readonly Token[], separator: string): Token[][] {
  const parts: Token[][] = [];
  let at = 0;
  while (at < tokens.length) {
    const part = clause(tokens, at, separator);
    parts.push(part);
    at += part.length + 1;
  }
  return parts;
}

/** The clause that `keyword` starts, in the query that continues at `start`. */
function clauseAfter(tokens: readonly Token[], start: number, keyword: string, ...ends: string[]): Token[] {
  const at = start + clause(tokens, start, keyword).length;
  return is(tokens[at], keyword) ? clause(tokens, at + 1, ...ends) : [];
}

/** The 7 in `ANY('{7}'::int[])`. */
function onlyElement(tokens: readonly Token[]): string | undefined {
  const [any, , array, ...rest] = tokens;
  const isAny = is(any, "any") && array?.type === "value" && rest.every((token) => is(token, "[", "]", ")"));
  return isAny ? /^\{([^{}",]+)\}$/.exec(array.text)?.[1] : undefined;
}

/** The parts of a condition that AND joins. There are none if it has an OR outside parentheses. */
function conjunctsOf(condition: readonly Token[]): Token[][] {
  const hasOr = clause(condition, 0, "or").length < condition.length;
  return hasOr ? [] : split(condition, "and");
}

/** The conjuncts of the form `column = value`. */
function equalities(condition: readonly Token[]): Access["where"] {
  const pairs = conjunctsOf(condition).flatMap((part): [string, string][] => {
    if (is(part[0], "(") && is(part.at(-1), ")")) return Object.entries(equalities(clause(part, 1)));
    const [column, sign, rightSide] = part;
    if (column?.type !== "word" || !is(sign, "=")) return [];

    const element = onlyElement(part.slice(2));
    if (element !== undefined) return [[column.text, element]];
    return part.length === 3 && rightSide?.type === "value" ? [[column.text, rightSide.text]] : [];
  });
  return Object.fromEntries(pairs);
}

const CLAUSES = ["group", "order", "limit", "for", "returning", "union", "having"];
const whereOf = (tokens: readonly Token[], start: number): Access["where"] =>
  equalities(clauseAfter(tokens, start, "where", ...CLAUSES));

/** The conjuncts of the form `column > number`. */
function boundsOf(tokens: readonly Token[], start: number): Pick<Access, "bounds"> {
  const condition = clauseAfter(tokens, start, "where", ...CLAUSES);
  const bounds = conjunctsOf(condition).flatMap(([column, sign, value, extraToken]) => {
    if (column?.type !== "word" || !is(sign, "<", "<=", ">", ">=")) return [];
    const isLoneNumber = extraToken === undefined && /^\d+(\.\d+)?$/.test(value?.text ?? "");
    return isLoneNumber ? [[column.text, (sign as Token).text, Number(value?.text)] as const] : [];
  });
  return bounds.length === 0 ? {} : { bounds };
}

/**
 * The constants that a SET clause assigns, and its verb. `SET n = 5` is a `set`. `SET n = n + 1` is a `change`, as it
 * depends on the stored value. A clause that has both kinds is a `set`.
 */
function assignmentsOf(tokens: readonly Token[], start: number): Pick<Access, "verb" | "values"> {
  const parts = split(clauseAfter(tokens, start, "set", "where", "from", "returning"), ",");
  // `n = n + 1` depends on the stored value. `n = excluded.n` does not, as it names the row that was to be inserted.
  const isRelative = ([column, ...rest]: Token[]): boolean =>
    rest.some((token, at) => is(token, column?.text ?? "") && !is(rest[at - 1], "excluded"));
  const constants = parts.filter((part) => part.length === 3 && part[2]?.type === "value");
  const values = Object.fromEntries(constants.map(([column, , value]) => [column?.text, value?.text]));
  return { verb: constants.length === 0 && parts.some(isRelative) ? "change" : "set", values };
}

/** The access of an INSERT. With `ON CONFLICT … DO UPDATE`, it is an update of the row with the conflict's keys. */
function insertOf(tokens: readonly Token[], start: number, name: string): Access {
  const columns = is(tokens[start], "(") ? split(clause(tokens, start + 1), ",") : [];
  const rows = split(clauseAfter(tokens, start, "values", "on", "returning"), ",");
  // Values are recorded only for an insert of one row.
  const cells = rows.length === 1 ? split(clause(rows[0] as Token[], 1), ",") : [];
  const pairs = columns.flatMap(([column], at) => {
    const [value, extraToken] = cells[at] ?? [];
    const isConstant = value?.type === "value" && extraToken === undefined;
    return column !== undefined && isConstant ? [[column.text, value.text]] : [];
  });
  const row = Object.fromEntries(pairs) as Access["where"];

  const conflict = clauseAfter(tokens, start, "conflict", "returning");
  if (!conflict.some((token) => is(token, "update"))) return { store: "table", name, verb: "insert", where: row };

  const keys = clause(conflict, 1).map(({ text }) => text);
  const columnsOfRow = (isKey: boolean): Access["where"] =>
    filterEntries(row, (column) => keys.includes(column) === isKey);
  // An addition, a subtraction or `||` is taken to depend on the stored value.
  const isRelative = conflict.some((token) => is(token, "+", "-", "|"));
  return {
    store: "table",
    name,
    verb: isRelative ? "change" : "set",
    where: columnsOfRow(true),
    values: columnsOfRow(false),
  };
}

/** One access for each table that follows INTO, UPDATE, FROM or JOIN. */
function accessesOf(tokens: readonly Token[]): Access[] {
  return tokens.flatMap((token, at): Access[] => {
    const before = tokens[at - 1];
    const next = tokens[at + 1];
    if (next?.type !== "word") return [];
    const table = { store: "table", name: next.text } as const;
    if (is(token, "into") && is(before, "insert", "ignore", "replace", "merge")) {
      return [insertOf(tokens, at + 2, next.text)];
    }
    // Not the UPDATE of `FOR UPDATE`, `DO UPDATE`, `KEY UPDATE` or `ON UPDATE`.
    if (is(token, "update") && !is(before, "for", "do", "key", "on")) {
      return [{ ...table, ...assignmentsOf(tokens, at), where: whereOf(tokens, at) }];
    }

    // Neither `IS DISTINCT FROM x` nor `FROM f(…)` names a table.
    if (!is(token, "from", "join") || is(before, "distinct") || is(tokens[at + 2], "(")) return [];
    if (is(before, "delete")) return [{ ...table, verb: "delete", where: whereOf(tokens, at) }];
    return [{ ...table, verb: "read", where: whereOf(tokens, at), ...boundsOf(tokens, at) }];
  });
}

/** Longer statements are bulk loads, whose start names their table. */
const MAX_LENGTH = 4_000;
/** The write of a WITH statement may come last. */
const MAX_WITH_LENGTH = 16_000;
/** A statement that starts with WITH, possibly after comments. */
const WITH = /^\s*(?:(?:--.*\n|\/\*(?:(?!\*\/)[^])*\*\/)\s*)*WITH\s/i;
/** `COPY … FROM STDIN`. Its rows follow in other messages, so it counts as undecoded. */
const COPY = /^\s*COPY\b[^]*\bFROM\s+STDIN\b/i;

/** Keeps only the writes of a WITH statement: `WITH … UPDATE jobs SET taken = true`. Other SQL is unchanged. */
export function abbreviateWith(sql: string): string {
  if (!WITH.test(sql.slice(0, MAX_LENGTH))) return sql;

  const parts: string[] = [];
  let write: { readonly from: number; readonly depth: number } | undefined;
  let depth = 0;
  let previous = "";
  for (const { 0: text, index } of sql.slice(0, MAX_WITH_LENGTH).matchAll(TOKEN)) {
    if (isComment(text)) continue;
    // Unlike the UPDATE of `FOR UPDATE`, a write starts a query of the WITH clause, or follows the last one.
    const isStart = (previous === "(" && depth === 1) || (previous === ")" && depth === 0);
    if (isStart && /^(INSERT|UPDATE|DELETE|MERGE)$/i.test(text)) write ??= { from: index, depth };
    if (text === "(") depth += 1;
    else if (text === ")") depth -= 1;
    previous = text;
    if (write === undefined || depth >= write.depth) continue;
    parts.push(sql.slice(write.from, index).trim());
    write = undefined;
  }

  if (parts.length === 0 && write === undefined) return sql;
  return ["WITH", ...parts, write ? sql.slice(write.from) : ""].join(" … ").trim();
}

const HOUSEKEEPING = /^(SET|SHOW|RESET|DISCARD|DEALLOCATE)\b|^;?$/i;

/**
 * The statement with `?` for the values that differ between executions. A list of them, or of rows, becomes one:
 * `IN (1, 2, 3)` gives `IN (?)`. Undefined for housekeeping.
 */
function maskedOf(sql: string): string | undefined {
  const plain = sql
    .slice(0, 20 * MAX_STATEMENT)
    .replace(/'(?:[^']|'')*'?|--.*|\/\*[^]*?\*\//g, (text) => (text.startsWith("'") ? "?" : " "))
    .replace(/\$\d+|\b\d+(\.\d+)?\b/g, "?")
    .replace(/\?(\s*,\s*\?)+/g, "?")
    .replace(/\(\?\)(\s*,\s*\(\?\))+/g, "(?)");
  const statement = abridge(plain, MAX_STATEMENT);
  return HOUSEKEEPING.test(statement) ? undefined : statement;
}

/**
 * Decodes one statement. `text` has its parameters filled in. `shape` is its tokens with `?` for each value, and
 * `statement` is the abridged form from `maskedOf`.
 */
export function sqlOperation(sql: string, parameters: readonly (string | null)[] = []): Operation {
  const prefix = sql.slice(0, WITH.test(sql.slice(0, MAX_LENGTH)) ? MAX_WITH_LENGTH : MAX_LENGTH);
  const filled = prefix.replace(TOKEN, (text) => {
    if (isComment(text)) return " ";
    const value = /^\$\d+$/.test(text) ? parameters[Number(text.slice(1)) - 1] : undefined;
    return value === undefined ? text : literalOf(value);
  });

  const tokens = tokensOf(filled);
  return {
    protocol: "sql",
    text: filled.replace(/\s+/g, " ").trim(),
    shape: tokens.map(({ type, text }) => (type === "value" ? "?" : text)).join(" "),
    statement: maskedOf(sql),
    accesses: accessesOf(tokens),
    values: tokens.filter(({ type }) => type === "value").map(({ text }) => text),
    ...((prefix.length < sql.length || COPY.test(prefix)) && { isUndecoded: true }),
  };
}
