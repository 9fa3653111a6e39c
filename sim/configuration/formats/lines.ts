/** Lines of words: redis.conf, postgresql.conf, environment files, systemd units, Dockerfiles and shell scripts. */
import { splitWords } from "./words.ts";
import type { Text } from "./text.ts";

export interface Word {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** A comment, a continued line, the end of a line, or a word with its quotes. */
const TOKEN = /(?:#|\/\/|^;).*|\\[ \t]*\n|(\n)|((?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\.|[^\s\\])+)/gm;
const FLAG = /^--?([a-z][\w.-]+)(?:=([^]*))?$/i;
const ASSIGNMENT = /^([a-z_][\w.-]*)=([^]*)$/i;
const OPERATOR = /^(?:[;&|]+|\],?|\d?[<>].*)$/;
/** Quoted items of a list in brackets, as in `args = ["--a=1", "--b=2"]`. */
const ITEMS = /^(?:(?:\w+=)?\[)?(?:(?:"[^"\\]*"|'[^']*')(?:,|\],?$|$))+$/;
const URI = /^[\w+:]+:\/\/\S*$/;

export function readLines(text: Text): void {
  let words: Word[] = [];
  for (const { 1: end, 2: word, index } of `${text.text}\n`.matchAll(TOKEN)) {
    if (word !== undefined && ITEMS.test(word)) {
      for (const { 0: item, index: at } of word.matchAll(/"[^"]*"|'[^']*'/g))
        words.push({ text: item.slice(1, -1), from: index + at, to: index + at + item.length });
    } else if (word !== undefined) {
      const from = index;
      const bare = word.replace(/(?<=.);$/, "");
      words.push({ text: splitWords(bare)?.[0] ?? bare, from, to: from + bare.length });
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
  if (first.text.startsWith("Environment="))
    return readArguments(text, [withText(first, first.text.slice("Environment=".length)), ...rest]);
  if (first.text === "CMD" || first.text === "ENTRYPOINT")
    return readArguments(
      text,
      rest.map((word) => withText(word, word.text.replace(/^\[|[,\]]$/g, ""))),
    );
  if (first.text === "ENV" && rest.length > 1 && !rest[0]!.text.includes("="))
    return readVariable(text, rest[0]!.text, withText(rest[0]!, valueOf(rest.slice(1))));
  const [, name, joined] = /^([a-z_][\w.-]*)(?:[=:](?!\/\/)([^]*))?$/i.exec(first.text) ?? [];
  const isDirective = name !== undefined && (joined === undefined || name !== name.toUpperCase());
  if (isDirective) {
    const own = joined === undefined ? rest : [withText(first, joined), ...rest];
    const next = own.findIndex((word, at) => at > 0 && joined !== undefined && ASSIGNMENT.test(word.text));
    text.add("line", name, valueOf(next === -1 ? own : own.slice(0, next)).replace(/^[=:] ?/, ""), first.from);
  }
  readArguments(text, isDirective && !/\s|^--/.test(joined ?? "") ? rest : words);
}

function valueOf(words: readonly Word[]): string {
  const end = words.findIndex(({ text }) => OPERATOR.test(text));
  return (end === -1 ? words : words.slice(0, end))
    .map(({ text }) => text)
    .join(" ")
    .trim();
}

/** A flag's value is all the words up to the next flag, as in `--save 60 1`. */
export function readArguments(text: Text, words: readonly Word[]): void {
  for (const [at, word] of words.entries()) {
    text.file.budget.step();
    const [, variable, value = word.text] = ASSIGNMENT.exec(word.text) ?? [];
    const [, flag, joined] = FLAG.exec(value) ?? [];
    if (flag !== undefined && !(variable !== undefined && /\s/.test(value))) {
      let end = at + 1;
      while (end < words.length && !/^--?[a-z]/i.test(words[end]!.text)) end += 1;
      const values = words.slice(at + 1, end);
      const isSwitch = values.length === 0 || OPERATOR.test(values[0]!.text);
      const isSeveral = / --\w/.test(joined ?? "");
      if (!isSeveral) text.add("flag", flag, joined ?? (isSwitch ? "true" : valueOf(values)), word.from);
      if (joined !== undefined) readValue(text, withText(word, isSeveral ? value : joined));
    } else if (variable !== undefined) readVariable(text, variable, withText(word, value));
    else if (URI.test(value)) text.add("line", "uri", value, word.from);
    else readValue(text, word);
  }
}

export function readVariable(text: Text, name: string, value: Word, at = value.from): void {
  text.add("variable", name, value.text, at);
  readValue(text, value);
}

/** A value may itself be a command, a script or a configuration. */
function readValue(text: Text, { text: value, from, to }: Word): void {
  if (/[\s({]|^--/.test(value)) text.embed(value, from, to);
}
