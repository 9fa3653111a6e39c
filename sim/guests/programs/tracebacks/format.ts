/** What the readers of each runtime's tracebacks share. They never see a line of more than `MAX_LINE_LENGTH`. */
import type { ProgramErrorKind } from "../../../runtime/program-error.ts";
import type { RawFrame } from "../stacks/dump.ts";

export interface Traceback {
  readonly kind: ProgramErrorKind;
  readonly message: string;
  /** The innermost first. */
  readonly frames: readonly RawFrame[];
  /** The index after its last line. */
  readonly end: number;
}

export interface Format {
  /** The first line that shows a traceback of this format. Its message may be in earlier lines. */
  readonly start: RegExp;
  /**
   * `from` is the first line that no earlier traceback has used. The message is empty if this is no traceback (yet).
   */
  read(lines: readonly string[], at: number, from: number): Traceback;
}

/** The index after the last line from `at` on that matches. Up to `gap` other lines may lie between two of them. */
export function endOf(lines: readonly string[], at: number, part: RegExp, gap = 0): number {
  let end = at;
  for (let next = at; next < lines.length && next <= end + gap; next += 1) {
    if (part.test(lines[next] as string)) end = next + 1;
  }
  return end;
}

/** The errors that code raises because it is wrong, and not because its input or its peers are. */
const BUGS = new Set(
  `TypeError NameError UnboundLocalError AttributeError KeyError IndexError ZeroDivisionError RecursionError
  ReferenceError NoMethodError SystemStackError NullPointerException ClassCastException ArithmeticException
  IndexOutOfBoundsException ArrayIndexOutOfBoundsException ConcurrentModificationException StackOverflowError`.split(
    /\s+/,
  ),
);
const OF_SURROUNDINGS =
  /connect|socket|broken ?pipe|time(d )?out|fetch failed|: terminated|unreachable|\bEOF|no space left|\bE(CONN\w+|PIPE|NOSPC|IO)\b|\b(IO|OS)(Error|Exception)|input\/output/i;

/** Whether a message is about the network or the disk, which faults make fail. */
export const isOfSurroundings = (message: string): boolean => OF_SURROUNDINGS.test(message);

/** `type` is the exception's class, with or without its module. */
export function kindOfException(type: string, message: string, hasEndedThread = false): ProgramErrorKind {
  const name = type.split(/\.|::/).at(-1) as string;
  if (/^Assert(ion)?(Failed)?(Error|Exception)$/.test(name)) return "assertion";
  // `fetch` reports every network error as a TypeError.
  const isBug = BUGS.has(name) && !/^TypeError: (fetch failed|terminated)/.test(message);
  if (hasEndedThread && (isBug || !isOfSurroundings(message))) return "thread";
  return isBug ? "bug" : "exception";
}
