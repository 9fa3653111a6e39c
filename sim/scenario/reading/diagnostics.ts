/** A mistake in what a user wrote, in the shape of a compiler's message. */
import { addTo } from "../../data/maps.ts";
import width from "../../text/width.ts";
import { withoutControls } from "../../text/controls.ts";

export interface Diagnostic {
  /** The file as the user named it; `-` for standard input; `--set path=value` for an override. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** From 1, in UTF-16 units, as editors count. */
  readonly column: number;
  /** One sentence that stands alone, `did you mean …?` included. */
  readonly message: string;
  /** The source line that it is about. */
  readonly excerpt?: string;
  /** How many characters of the line are wrong. 1 unless said otherwise. */
  readonly length?: number;
  /** What was expected, or the cure. */
  readonly hint?: string;
  /** The text that was probably meant in place of the marked characters. */
  readonly replacement?: string;
  /** A key has no value, which may only be the result of an error in the next line. */
  readonly lacksValue?: true;
}

export type Message = string | (Pick<Diagnostic, "message" | "replacement"> & {
  /** The name that `replacement` replaces, where the marked text may contain more: `ue` in `zone(ue)`. */
  readonly written?: string;
});

/** A message that ends in `did you mean …?` if there is a replacement, which an editor can then apply. */
export function suggesting(message: string, replacement: string | undefined): Message {
  return replacement === undefined ? message : { message: `${message}, did you mean \`${replacement}\`?`, replacement };
}

/** Suggests the closest candidate for a name that is somewhere in the marked text. */
export function misspelt(message: string, written: string, candidates: readonly string[]): Message {
  const said = suggesting(message, closest(written, candidates));
  return typeof said === "string" ? said : { ...said, written };
}

/** The message with a replacement for all of the marked text, or with none if the name is not there exactly once. */
export function messageAbout(marked: string, said: Message): Pick<Diagnostic, "message" | "replacement"> {
  if (typeof said === "string") return { message: said };
  const { message, replacement, written } = said;
  if (written === undefined) return said;
  const name = written.replace(/\W/g, "\\$&");
  const around = marked.split(new RegExp(`(?<![\\w-])${name}(?![\\w-])`));
  return around.length === 2 ? { message, replacement: around.join(replacement) } : { message };
}

/** The user's input was wrong. Holds every mistake, in the order of the file. */
export class InputError extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super(withoutControls(formatDiagnostics(diagnostics, { color: false })));
    this.name = "InputError";
    this.diagnostics = diagnostics;
  }
}

/** An error that has no line: a missing file, a wrong option. */
export function inputError(file: string, message: string, hint?: string): InputError {
  return new InputError([{ file, line: 1, column: 1, message, ...(hint === undefined ? {} : { hint }) }]);
}

const RED = "\u001b[31m";
const BOLD = "\u001b[1m";
const BLUE = "\u001b[34m";
const RESET = "\u001b[0m";

/** Lines longer than this are shown in part, around the mistake. */
const WIDEST = 160;

/** So many times a mistake is shown with its line; where it is made more often, the numbers of so many further lines are told. */
const SHOWN = 5;
const LISTED = 20;
/** So many blocks can be read; each file says how much is left over. */
const MOST_BLOCKS = 50;

/**
 * `file:line:column: message`, the line itself, and a caret under what is wrong: a block for each mistake. What is wrong alike on many
 * lines, as those of a history are that does not fit its model, has one block for the rest of them.
 */
export function formatDiagnostics(diagnostics: readonly Diagnostic[], { color }: { readonly color: boolean }): string {
  const paint: Paint = (code, text) => (color ? `${code}${text}${RESET}` : text);
  const alike = new Map<string, Diagnostic[]>();
  const shown = withoutRepeats(diagnostics).filter((one) => {
    const name = JSON.stringify([one.file, one.message]);
    if (!alike.has(name)) alike.set(name, []);
    return alike.get(name)!.push(one) <= SHOWN;
  });
  const left = shown.slice(MOST_BLOCKS);
  const isLeft = new Set(left.map(({ file, message }) => JSON.stringify([file, message])));
  const further = [...alike].filter(([name, { length }]) => length > SHOWN && !isLeft.has(name)).map(([, all]) => formatFurther(all.slice(SHOWN), paint));
  return [...shown.slice(0, MOST_BLOCKS).map((one) => formatDiagnostic(one, paint)), ...further, ...formatLeft(left, paint)].join("\n\n");
}

/** An error that recurs with the same advice is shown once, with its other lines. */
function withoutRepeats(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const kinds = new Map<unknown, Diagnostic[]>();
  for (const one of diagnostics) {
    const kind = one.hint === undefined ? one : JSON.stringify([one.file, one.message, one.hint]);
    addTo(kinds, kind, one);
  }
  return [...kinds.values()].map(([first, ...others]) =>
    others.length === 0 ? first! : { ...first!, hint: `${first!.hint}\n   = ${alsoOn(others)}` });
}

/** A line for each file of which not all is shown, with the first of what is left and how many there are. */
function formatLeft(left: readonly Diagnostic[], paint: Paint): string[] {
  const byFile = new Map<string, Diagnostic[]>();
  for (const one of left) {
    addTo(byFile, one.file, one);
  }
  const lines = [...byFile].map(([file, [first, ...others]]) => {
    const more = others.length === 0 ? "" : `, and ${others.length} more ${others.length === 1 ? "error" : "errors"}`;
    return `${paint(BOLD, `${file}:${first!.line}:${first!.column}:`)} ${paint(RED, first!.message)}${more}`;
  });
  return lines.length === 0 ? [] : [lines.join("\n")];
}

type Paint = (code: string, text: string) => string;

function formatDiagnostic(one: Diagnostic, paint: Paint): string {
  const lines = [`${paint(BOLD, `${one.file}:${one.line}:${one.column}:`)} ${paint(RED, one.message)}`];
  if (one.excerpt !== undefined) {
    const { line, caret } = underline(one.excerpt, one.column, one.length ?? 1);
    const number = String(one.line);
    lines.push(`${paint(BLUE, ` ${number} |`)} ${line}`, `${paint(BLUE, ` ${" ".repeat(number.length)} |`)} ${paint(RED, caret)}`);
  }
  if (one.hint !== undefined) lines.push(`   ${paint(BLUE, "=")} ${one.hint}`);
  return lines.join("\n");
}

function formatFurther(alike: readonly Diagnostic[], paint: Paint): string {
  const { file, message } = alike[0]!;
  return `${paint(BOLD, `${file}:`)} ${paint(RED, message)}\n   ${paint(BLUE, "=")} ${alsoOn(alike)}`;
}

function alsoOn(alike: readonly Diagnostic[]): string {
  const left = alike.length - LISTED;
  const lines = `${alike.slice(0, LISTED).map(({ line }) => line).join(", ")}${left > 0 ? ` and ${left} more` : ""}`;
  return `also on ${alike.length === 1 ? "line" : "lines"} ${lines}`;
}

/** The line, cut where it is too long, and the carets below it. A tab stays a tab, so that both lines shift alike. */
function underline(excerpt: string, column: number, length: number): { line: string; caret: string } {
  const start = column - 1;
  const from = excerpt.length > WIDEST && start > WIDEST / 2 ? start - WIDEST / 2 : 0;
  const line = printable(excerpt.slice(from, from + WIDEST));
  const offset = start - from;
  // An error may be about what is missing after the end of the line.
  const before = line.slice(0, offset).padEnd(offset);
  const padding = before.replace(/[^\t]+/g, (text) => " ".repeat(width(text)));
  const marked = line.slice(offset, offset + length).replaceAll("\t", " ");
  return { line, caret: padding + "^".padEnd(width(marked), "~") };
}

/** Control characters must not reach a terminal. */
function printable(text: string): string {
  return text.replace(/[\u0000-\u0008\u000a-\u001f\u007f-\u009f]/g, "�");
}

/**
 * The candidate that a misspelt name most likely means: the nearest by insertions, deletions, substitutions and swaps
 * of neighbours, where at most a third of the letters differ. The first of several.
 */
export function closest(name: string, candidates: readonly string[]): string | undefined {
  if (name.length > 100) return undefined; // No name is that long, and the comparison is quadratic.
  let best: string | undefined;
  let bestDistance = Infinity;
  for (const candidate of candidates) {
    const farthest = Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3));
    const distance = spellingDistance(name.toLowerCase(), candidate.toLowerCase());
    const keepsSomething = distance < Math.max(name.length, candidate.length);
    if (distance > farthest || !keepsSomething || distance >= bestDistance) continue;
    best = candidate;
    bestDistance = distance;
  }
  return best;
}

/** The optimal string alignment distance: Levenshtein's, with a swap of two neighbours as one step. */
export function spellingDistance(a: string, b: string): number {
  let before: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const substitution = (last[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      let least = Math.min((last[j] as number) + 1, (row[j - 1] as number) + 1, substitution);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (isSwap) least = Math.min(least, (before[j - 2] as number) + 1);
      row.push(least);
    }
    before = last;
    last = row;
  }
  return last[b.length] as number;
}

/** `, did you mean `x`?` where a name is near, else nothing. To be put at the end of a message. */
export function didYouMean(name: string, candidates: readonly string[]): string {
  const meant = closest(name, candidates);
  return meant === undefined ? "" : `, did you mean \`${meant}\`?`;
}

/** `a, b or c`. */
export function oneOf(names: readonly string[], conjunction = "or"): string {
  if (names.length <= 1) return names.join("");
  return `${names.slice(0, -1).join(", ")} ${conjunction} ${names[names.length - 1]}`;
}

export const MOST_LISTED = 8;

/** Of too many names, the first ones and the one that `given` resembles. `command` is named for the rest. */
export function someOf(names: readonly string[], conjunction: string, command?: string, given = ""): string {
  if (names.length <= MOST_LISTED) return oneOf(names, conjunction);
  const listed = new Set([closest(given, names) ?? names[0], ...names]);
  const nearest = [...listed].slice(0, MOST_LISTED);
  const shown = [...names.filter((name) => nearest.includes(name)), `${names.length - MOST_LISTED} more`];
  return oneOf(shown, conjunction) + (command === undefined ? "" : ` (\`${command}\` lists all)`);
}
