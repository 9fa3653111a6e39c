/** A text that a reader turns into entries: a whole file, or a part of one, such as a script in YAML. */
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
  unit = "";
  /** The values in the current document, by name. */
  values = new Map<string, string>();
  #depth = 0;
  #locate = (offset: number): number => offset;

  constructor(text: string, file: FileReading) {
    this.text = text;
    this.file = file;
  }

  add(syntax: FileEntry["syntax"], path: string | readonly string[], text: string, offset: number): void {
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
    file.entries.push({ syntax, name, keys, text, isEmbedded, unit, beside, at: () => this.#locate(offset) });
  }

  /** Reads a value as a nested text. `from` and `to` are its offsets here, where it may be quoted or indented. */
  embed(value: string, from: number, to: number): void {
    if (this.#depth === DEEPEST_EMBEDDING || value === this.text) return;
    this.file.budget.step(1 + (value.length >> 6));
    const inner = new Text(value, this.file);
    inner.unit = this.unit;
    inner.#depth = this.#depth + 1;
    let offsets: ReadonlyMap<number, number> | undefined;
    inner.#locate = (offset) => {
      offsets ??= sameWords(value, this.text.slice(from, to));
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
  const later = new Map<string, number[]>();
  for (const { 0: word, index } of [...quoted.replace(/\\[nrt]/g, "  ").matchAll(/\w+/g)].reverse()) {
    (later.get(word) ?? later.set(word, []).get(word)!).push(index);
  }
  return new Map([...value.matchAll(/\w+/g)].map(({ 0: word, index }) => [index, later.get(word)?.pop() ?? 0]));
}

export const blank = (text: string): string => text.replace(/[^\n]/g, " ");

/** Comments become spaces, so offsets stay. */
export const withoutComments = (text: string): string =>
  text.replace(/(?<!\S)(?:(?:#|\/\/).*|\/\*[\s*][^]*?(?:\*\/|(?![^])))|^[ \t]*(?:;|-- ).*/gm, blank);
