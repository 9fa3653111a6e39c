/** The panics of Go and Rust, the failed assertions of C and C++, and the reports of sanitizers. */
import type { ProgramErrorKind } from "../../../runtime/program-error.ts";
import { framesIn, FRAME, goFrames } from "../stacks/printed.ts";
import { endOf, isOfSurroundings, type Format } from "./format.ts";

/** `unwrap` and `log.Panic` are how some programs exit when a connection fails. */
function kindOfPanic(message: string): ProgramErrorKind {
  if (/^(panic: )?assert/i.test(message)) return "assertion";
  return isOfSurroundings(message) ? "exception" : "panic";
}

const GO_MESSAGE = /^(?:panic|fatal error): .*|(?<=\bpanic(?:ked| serving \S+| recovered)?: ).+/i;
const GO_MESSAGE_LINES = 8;

/** A dump of goroutines without a panic, as `debug.PrintStack` writes, is no error. */
const go: Format = {
  start: /^goroutine \d+ .*\[running.*\]:$/,
  read(lines, at, from) {
    const end = endOf(lines, at + 1, FRAME.go, 1);
    const line =
      lines.slice(Math.max(from, at - GO_MESSAGE_LINES), at).find((candidate) => GO_MESSAGE.test(candidate)) ?? "";
    const text = GO_MESSAGE.exec(line)?.[0] ?? "";
    const message = text === "" || text === line ? text : `panic: ${text}`;
    const frames = goFrames(lines.slice(at + 1, end));
    // The frames above a recovered panic are those of the handler that logged it.
    const panicFrames = frames.slice(frames.findLastIndex(({ name }) => name === "panic") + 1);
    return { kind: kindOfPanic(message), message, frames: panicFrames, end };
  },
};

/** Before 1.73, Rust quoted the message before the place. */
const RUST_PANIC = /^thread '.*' (?:\(\d+\) )?panicked at (?:'(?<text>.*)', )?(?<file>\S+):(?<line>\d+):\d+:?$/;

const rust: Format = {
  start: RUST_PANIC,
  read(lines, at) {
    const quoted = RUST_PANIC.exec(lines[at] as string)?.groups?.["text"];
    const text = quoted ?? lines[at + 1] ?? "";
    const rest = Math.min(lines.length, at + (quoted === undefined ? 2 : 1));
    const end = endOf(lines, rest, /^( +(left|right): | +\d+: | +at |stack backtrace:|note: )/);
    const frames = framesIn(lines.slice(at, at + 1), RUST_PANIC);
    return { kind: kindOfPanic(text), message: text && `panic: ${text}`, frames, end };
  },
};

/** A format of one line. `pattern` has the groups of a frame, and `text`. */
function oneLine(kind: ProgramErrorKind, pattern: RegExp, prefix = ""): Format {
  return {
    start: pattern,
    read(lines, at) {
      const message = prefix + (pattern.exec(lines[at] as string)?.groups?.["text"] ?? "");
      return { kind, message, frames: framesIn(lines.slice(at, at + 1), pattern), end: at + 1 };
    },
  };
}

const SANITIZER =
  /(?:^==\d+== ?ERROR|^(?:==\d+==)?WARNING): (?<text>\w+Sanitizer: .*?)(?: on (?:unknown )?(?:address )?0x.*| \(pid=.*)?$/;
const SANITIZER_FRAME =
  /^ +#\d+ (?:0x[\da-f]+ in )?(?<name>.+?) +\(?(?<file>[^\s:()]+)(?::(?<line>\d+)(?::\d+)?)?\)?(?: \(.*\))?$/;

const sanitizer: Format = {
  start: SANITIZER,
  read(lines, at) {
    const message = SANITIZER.exec(lines[at] as string)?.groups?.["text"] ?? "";
    const end = endOf(lines, at + 1, /^ +#\d+ /, 5);
    const frames = framesIn(lines.slice(at, end), SANITIZER_FRAME);
    return { kind: "sanitizer", message, frames, end };
  },
};

const goRace: Format = {
  start: /^WARNING: DATA RACE$/,
  read(lines, at) {
    const frame = /^ +(?<file>\S+\.go):(?<line>\d+)/;
    const end = endOf(lines, at + 1, frame, 3);
    return {
      kind: "sanitizer",
      message: "Go's race detector: data race",
      frames: framesIn(lines.slice(at, end), frame),
      end,
    };
  },
};

export const panicFormats = [
  go,
  goRace,
  rust,
  sanitizer,
  oneLine(
    "sanitizer",
    /^(?<file>[^\s:]+):(?<line>\d+):\d+: runtime error: (?<text>.*)/,
    "UndefinedBehaviorSanitizer: ",
  ),
  // glibc, musl, and then glibc's checks of the heap and the stack.
  oneLine(
    "assertion",
    /^(?:[^\s:]+: )?(?<file>[^\s:]+):(?<line>\d+): (?<name>.+): (?<text>Assertion [`'].*' failed)\.$/,
  ),
  oneLine("assertion", /^(?<text>Assertion failed: .*) \((?<file>[^\s:]+): (?<name>[^\s:]+): (?<line>\d+)\)$/),
  oneLine(
    "panic",
    /^(?<text>(?:free|malloc|realloc|munmap_chunk)\(\): [a-z].*|double free or corruption.*|\*\*\* .* \*\*\*: terminated)$/,
  ),
  oneLine("panic", /^(?<text>terminate called (?:after throwing|without) .*)/),
];
