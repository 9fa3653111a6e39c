/**
 * Reads files that are lines of words: redis.conf, postgresql.conf, environment files, systemd units, Dockerfiles and
 * shell scripts. The reader does not know which it has, so one line can yield several kinds of entry: a directive
 * (`appendonly yes`), flags (`--save 60 1`) and variables (`NAME=value`).
 *
 * A `Text` is both input and output: `text.text` is the source, `text.add` records an entry (of the syntax `line` for
 * a directive), and `text.embed` reads a value as a nested file.
 */
import { splitWords } from "./words.ts";
import type { Text } from "./text.ts";

/** A word without its quotes, and its offsets in the text. */
export interface Word {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** Matches a comment, a continued line, the end of a line (group 1), or a word with its quotes (group 2). */
const TOKEN = /(?:#|\/\/|^;).*|\\[ \t]*\n|(\n)|((?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\.|[^\s\\])+)/gm;
const FLAG = /^--?([a-z][\w.-]+)(?:=([^]*))?$/i;
const ASSIGNMENT = /^([a-z_][\w.-]*)=([^]*)$/i;
/** A word that ends a value: `;`, `&&`, `|`, the `]` of a list, or a redirection such as `2>log`. */
const OPERATOR = /^(?:[;&|]+|\],?|\d?[<>].*)$/;
/** Quoted items of a list in brackets, as in `args = ["--a=1", "--b=2"]`. */
const LIST_ITEMS = /^(?:(?:\w+=)?\[)?(?:(?:"[^"\\]*"|'[^']*')(?:,|\],?$|$))+$/;
const URI = /^[\w+:]+:\/\/\S*$/;

/** Splits the text into lines of words, and adds each line's entries to `text`. */
export function readLines(text: Text): void {
  let words: Word[] = [];
  for (const { 1: end, 2: word, index } of `${text.text}\n`.matchAll(TOKEN)) {
    if (word !== undefined && LIST_ITEMS.test(word)) {
      for (const { 0: item, index: at } of word.matchAll(/"[^"]*"|'[^']*'/g)) {
        words.push({ text: item.slice(1, -1), from: index + at, to: index + at + item.length });
      }
    } else if (word !== undefined) {
      const from = index;
      const bare = word.replace(/(?<=.);$/, "");
      // `splitWords` removes the quotes.
      words.push({ text: splitWords(bare)?.[0] ?? bare, from, to: from + bare.length });
      // A trailing semicolon becomes a separate word, which ends a value.
      if (bare !== word) words.push({ text: ";", from, to: from });
    } else if (end !== undefined) {
      readLine(text, words);
      words = [];
    }
  }
}

const withText = (word: Word, text: string): Word => ({ ...word, text });

function readLine(text: Text, words: readonly Word[]): void {
  const [first, ...rest] = words;
  if (first === undefined) return;

  // systemd's and Docker's keywords.
  if (first.text.startsWith("Environment=")) {
    return readArguments(text, [withText(first, first.text.slice("Environment=".length)), ...rest]);
  }
  if (first.text === "CMD" || first.text === "ENTRYPOINT") {
    // Strips the brackets and commas of the form `CMD ["redis-server", "--save", "60"]`.
    return readArguments(
      text,
      rest.map((word) => withText(word, word.text.replace(/^\[|[,\]]$/g, ""))),
    );
  }
  if (first.text === "ENV" && rest.length > 1 && !rest[0]!.text.includes("=")) {
    return readVariable(text, rest[0]!.text, withText(rest[0]!, valueOf(rest.slice(1))));
  }

  // `inlineValue` is the part of the first word after `=` or `:`. `UPPER_CASE=value` is a variable, not a directive.
  const [, name, inlineValue] = /^([a-z_][\w.-]*)(?:[=:](?!\/\/)([^]*))?$/i.exec(first.text) ?? [];
  const isDirective = name !== undefined && (inlineValue === undefined || name !== name.toUpperCase());
  if (!isDirective) return readArguments(text, words);

  // In `a=1 b=2`, the value of `a` ends at the next assignment.
  const following = inlineValue === undefined ? rest : [withText(first, inlineValue), ...rest];
  const end = inlineValue === undefined ? -1 : following.findIndex((word, at) => at > 0 && ASSIGNMENT.test(word.text));
  const value = valueOf(end === -1 ? following : following.slice(0, end));
  // Drops the separator of `name = value` and `name : value`.
  text.add("line", name, value.replace(/^[=:] ?/, ""), first.from);

  // The inline value may be a command line, as in `command="redis-server --save 60 1"`.
  const mayHoldArguments = /\s|^--/.test(inlineValue ?? "");
  readArguments(text, mayHoldArguments ? words : rest);
}

/** Joins the words up to the first shell operator. */
function valueOf(words: readonly Word[]): string {
  const end = words.findIndex(({ text }) => OPERATOR.test(text));
  return (end === -1 ? words : words.slice(0, end))
    .map(({ text }) => text)
    .join(" ")
    .trim();
}

/** Reads flags, variables and URIs. A flag's value is all the words up to the next flag, as in `--save 60 1`. */
export function readArguments(text: Text, words: readonly Word[]): void {
  for (const [at, word] of words.entries()) {
    // Counts towards the limit on the work for one file.
    text.file.budget.step();
    const [, variable, value = word.text] = ASSIGNMENT.exec(word.text) ?? [];
    const [, flag, inlineValue] = FLAG.exec(value) ?? [];
    // `OPTS="--a=1 --b=2"` is a variable, whose value is then read as a command line.
    const isFlag = flag !== undefined && (variable === undefined || !/\s/.test(value));
    if (isFlag) {
      let end = at + 1;
      while (end < words.length && !/^--?[a-z]/i.test(words[end]!.text)) end += 1;
      const values = words.slice(at + 1, end);

      // A flag without a value, such as `--verbose`, means true. In `--opts="--a=1 --b=2"`, only the inner flags count.
      const isSwitch = values.length === 0 || OPERATOR.test(values[0]!.text);
      const holdsMoreFlags = / --\w/.test(inlineValue ?? "");
      if (!holdsMoreFlags) text.add("flag", flag, inlineValue ?? (isSwitch ? "true" : valueOf(values)), word.from);
      if (inlineValue !== undefined) readValue(text, withText(word, holdsMoreFlags ? value : inlineValue));
    } else if (variable !== undefined) readVariable(text, variable, withText(word, value));
    else if (URI.test(value)) text.add("line", "uri", value, word.from);
    else readValue(text, word);
  }
}

export function readVariable(text: Text, name: string, value: Word, at = value.from): void {
  text.add("variable", name, value.text, at);
  readValue(text, value);
}

/** Reads a value as a nested file if it may be one: it has whitespace, `(` or `{`, or starts with `--`. */
function readValue(text: Text, { text: value, from, to }: Word): void {
  if (/[\s({]|^--/.test(value)) text.embed(value, from, to);
}
