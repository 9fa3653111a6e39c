/**
 * What the readers of configuration formats share. A reader gets a `Text`, and calls `add` for each setting (an
 * *entry*) that it finds. If a value is itself a script or a configuration, such as a redis.conf inside a ConfigMap, it
 * calls `embed`, which reads it as a nested `Text`. Entries of nested texts still report their place in the file.
 */
import type { FileEntry, SettingsFormat } from "../../protocol.ts";

export interface LocatedEntry extends FileEntry {
  /** Tells apart the YAML documents and the Compose services of one file. */
  readonly unit: string;
  /** The offset of its name in the file. */
  at(): number;
}

/** The message never quotes the file, which may hold passwords. */
export class FileProblem extends Error {
  readonly at: number;

  constructor(problem: string, at = 0) {
    super(problem);
    this.at = at;
  }
}

export const MOST_ENTRIES = 5000;
const MOST_CHARACTERS = 500_000;
/** Embedded text and aliases multiply what a file contains, so the work has its own limit. */
const MOST_STEPS = 100_000;
const DEEPEST_EMBEDDING = 5;

/** The limits on one named file, together with all that it includes. */
export class Budget {
  #characters = 0;
  #entries = 0;
  #steps = 0;

  addFile({ length }: string): void {
    this.#characters += length;
    if (length > MOST_CHARACTERS) throw new FileProblem("is larger than the limit of 500 kB");
    if (this.#characters > MOST_CHARACTERS) throw new FileProblem("brings the files' total above the limit of 500 kB");
    this.step(100);
  }

  addEntry(): void {
    if (++this.#entries > MOST_ENTRIES) throw new FileProblem(`has more than ${MOST_ENTRIES} settings`);
  }

  /** Charges for work, in rough units of one word, node or entry. */
  step(count = 1): void {
    this.#steps += count;
    if (this.#steps > MOST_STEPS) throw new FileProblem(`has more than ${MOST_ENTRIES} settings`);
  }
}

export interface FileReading {
  readonly formats: readonly SettingsFormat[];
  readonly budget: Budget;
  readonly entries: LocatedEntry[];
  /** Chooses a text's format, and reads it. */
  read(text: Text): void;
}

export class Text {
  readonly text: string;
  readonly file: FileReading;
  /** The `unit` of the entries that are added next. */
  unit = "";
  /** The values in the current document, by name. */
  values = new Map<string, string>();
  /** How deeply it is embedded: 0 for a whole file. */
  #depth = 0;
  /** Maps an offset in this text to one in the file. */
  #locate = (offset: number): number => offset;

  constructor(text: string, file: FileReading) {
    this.text = text;
    this.file = file;
  }

  /** Records a setting. `text` is its value, and `offset` is that of its name in this text. */
  add(
    syntax: FileEntry["syntax"],
    path: string | readonly string[],
    text: string,
    offset: number,
    isQuoted = false,
  ): void {
    const keys = [path].flat();
    const name = keys.join(".");
    const { unit, values, file } = this;
    const isEmbedded = this.#depth > 0;
    file.budget.step();
    if (!isEmbedded && (syntax === "key" || syntax === "line")) file.budget.addEntry();
    values.set(syntax === "flag" ? `--${name}` : name, text);
    // A directive's first word may be part of its name, as in `sentinel monitor`.
    if (syntax === "line") values.set(`${name} ${text.split(" ", 1)[0]}`, text);
    const beside = (other: string): string | undefined => values.get(other);
    file.entries.push({ syntax, name, keys, text, isQuoted, isEmbedded, unit, beside, at: () => this.#locate(offset) });
  }

  /** Reads a value as a nested text. `from` and `to` are its offsets here, where it may be quoted or indented. */
  embed(value: string, from: number, to: number): void {
    if (this.#depth === DEEPEST_EMBEDDING || value === this.text) return;
    // One step for each 64 characters.
    this.file.budget.step(1 + (value.length >> 6));
    const inner = new Text(value, this.file);
    inner.unit = this.unit;
    inner.#depth = this.#depth + 1;
    let offsets: ReadonlyMap<number, number> | undefined;
    inner.#locate = (offset) => {
      offsets ??= sameWords(value, this.text.slice(from, to));
      // Quoting and indentation shift offsets, so the place is found by the next word.
      const start = offset + Math.max(0, value.slice(offset, offset + 100).search(/\w/));
      return this.#locate(from + (offsets.get(start) ?? 0));
    };
    this.file.read(inner);
  }

  /** Embedded text may be anything, so only a file's own syntax error counts. */
  fail(problem: string, offset: number): void {
    if (this.#depth === 0) throw new FileProblem(problem, offset);
  }
}

/** Maps the offset of each word in `value` to the offset of the same occurrence in its `quoted` form. */
function sameWords(value: string, quoted: string): Map<number, number> {
  const offsetsByWord = new Map<string, number[]>();
  // Escapes such as \n are blanked, so that they do not join the next word. Reversed, so that `pop` gives the first.
  for (const { 0: word, index } of [...quoted.replace(/\\[nrt]/g, "  ").matchAll(/\w+/g)].reverse()) {
    (offsetsByWord.get(word) ?? offsetsByWord.set(word, []).get(word)!).push(index);
  }
  return new Map([...value.matchAll(/\w+/g)].map(({ 0: word, index }) => [index, offsetsByWord.get(word)?.pop() ?? 0]));
}

export const blank = (text: string): string => text.replace(/[^\n]/g, " ");

/** Replaces `#`, `//` and block comments, and lines that start with `;` or `-- `, by spaces, so that offsets stay. */
export const withoutComments = (text: string): string =>
  text.replace(/(?<!\S)(?:(?:#|\/\/).*|\/\*[\s*][^]*?(?:\*\/|(?![^])))|^[ \t]*(?:;|-- ).*/gm, blank);
