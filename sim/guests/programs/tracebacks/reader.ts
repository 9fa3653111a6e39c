/**
 * Finds tracebacks, panics and failed assertions in a program's output, as its lines arrive.
 *
 * The reader keeps a window of recent lines. A traceback is pending from its first recognized line until it is known to
 * be complete: enough other lines have followed it, the program has gone quiet, or it has reached the maximum length.
 */
import type { ProgramErrorFacts } from "../../../runtime/program-error.ts";
import { plainText } from "../../../scenario/services/describe.ts";
import { LIBRARY } from "../stacks/project.ts";
import { exceptionFormats } from "./exceptions.ts";
import type { Format, Traceback } from "./format.ts";
import { panicFormats } from "./panics.ts";

/** An error that a program has printed. */
export interface Logged extends ProgramErrorFacts {
  /** When its first line was printed. */
  readonly sinceNs: number;
}

const FORMATS = [...exceptionFormats, ...panicFormats];
/** A cheap first test: every format's `start` needs one of these, and most lines have none. */
const PREFILTER =
  /Traceback|Fatal |^\s+at |:in [`']|^goroutine |panicked|Sanitizer|RACE|runtime error|Assertion|\(\): |^double |^\*\*\* |^terminate /;
const MAX = { lineLength: 500, earlierLines: 40, lines: 1_000, frames: 12 };
/** This many lines after a traceback show that it is over, whatever its format. */
const LOOKAHEAD = 10;

const formatOf = (line: string): Format | undefined =>
  PREFILTER.test(line) ? FORMATS.find(({ start }) => start.test(line)) : undefined;

/** The stack shows only the user's frames, unless there are none. */
function factsOf({ kind, message, frames }: Traceback): ProgramErrorFacts {
  const userFrames = frames.filter(({ file, isLibrary }) => isLibrary !== true && !LIBRARY.test(file));
  const shown = (userFrames.length > 0 ? userFrames : frames)
    .slice(0, MAX.frames)
    .map(({ file, line, name }) => ({ name, place: file.replace(/^(\/app|\.)\//, "") + (line ? `:${line}` : "") }));

  const stack = shown.map(({ place, name }) => `    at ${name === "" ? place : `${name} (${place})`}`);
  return { kind, message: message.trim(), stack: stack.join("\n"), ...(shown[0] && { place: shown[0].place }) };
}

/**
 * A JSON log line may have a traceback inside a string. Returns the lines of its multi-line strings, if it is such
 * a line.
 */
function linesInJson(line: string): string[] | undefined {
  if (!line.startsWith("{") || !line.includes("\\n")) return undefined;
  const texts: string[] = [];
  try {
    JSON.parse(line, (_, value: unknown) => {
      if (typeof value === "string" && value.includes("\n")) texts.push(value);
      return value;
    });
  } catch {
    return undefined;
  }
  return texts.flatMap((text) => text.split(/\r?\n/));
}

export class TracebackReader {
  #lines: string[] = [];
  /** When each of those lines was printed. */
  #timesNs: number[] = [];
  /** Where the first traceback starts that has not been taken, or -1. */
  #start = -1;
  /** The first line after the last traceback that was taken. No earlier line may serve as a message. */
  #from = 0;

  get isPending(): boolean {
    return this.#start >= 0;
  }

  add(line: string, nowNs: number): void {
    for (const text of linesInJson(line) ?? [line]) {
      const plain = plainText(text.slice(0, MAX.lineLength));
      if (this.#start < 0 && formatOf(plain) !== undefined) this.#start = this.#lines.length;
      this.#lines.push(plain);
      this.#timesNs.push(nowNs);
    }
    if (this.#start < 0 && this.#lines.length > 2 * MAX.earlierLines) {
      this.#forget(this.#lines.length - MAX.earlierLines);
    }
  }

  /** The tracebacks that are complete. `isQuiet`: no more lines are about to follow. */
  take(isQuiet: boolean): Logged[] {
    const found: Logged[] = [];
    while (this.#start >= 0) {
      const lines = this.#lines;
      const at = this.#start;
      const traceback = (formatOf(lines[at] as string) as Format).read(lines, at, this.#from);
      const mayContinue = !isQuiet && traceback.end + LOOKAHEAD > lines.length;
      if (mayContinue && lines.length - at < MAX.lines) break;

      if (traceback.message !== "") found.push({ ...factsOf(traceback), sinceNs: this.#timesNs[at] as number });
      this.#from = Math.max(traceback.end, at + 1);

      let next = this.#from;
      while (next < lines.length && formatOf(lines[next] as string) === undefined) next += 1;
      this.#start = next < lines.length ? next : -1;
    }
    if (this.#start > MAX.lines) this.#forget(this.#start - MAX.earlierLines);
    return found;
  }

  /** The lines that are not empty, after the last traceback that was taken. Only the latest few dozen are kept. */
  get linesSince(): string[] {
    return this.#lines.slice(this.#from).filter((line) => line.trim() !== "");
  }

  /** Drops the oldest lines, and shifts the indexes to match. */
  #forget(count: number): void {
    this.#lines = this.#lines.slice(count);
    this.#timesNs = this.#timesNs.slice(count);
    this.#from = Math.max(0, this.#from - count);
    if (this.#start >= 0) this.#start -= count;
  }
}
