/**
 * The tracebacks of Python, Node.js, Java, Ruby and PHP, each as a `Format`.
 *
 * Python prints its message after the frames. Node.js and Java print it before them, and are recognized by their first
 * frame, so their message is searched for backwards.
 *
 * In `read(lines, at, from)`, the line `at` matches the format's `start`, and `from` is the first line that no earlier
 * traceback has used. An empty message means that there is no traceback yet. `endOf(lines, at, pattern, gap)` is the
 * index after the matching lines from `at` on, with up to `gap` other lines between them.
 */
import { framesIn, FRAME } from "../stacks/printed.ts";
import { endOf, kindOfException, type Format, type Traceback } from "./format.ts";

const PYTHON = {
  start: /Traceback \(most recent call last\):$/,
  // Such as `ValueError: bad input`. In an exception group, each line starts with `  | `.
  exception: /^(?: +\| )?(?<text>(?<type>[A-Za-z_][\w.<>]*)(?:: .*|:)?)$/,
  // What separates the exceptions of a chain or of a group.
  link: /^(?: +\| )?(The above exception was|During handling of the above)|^ +\+-/,
};
/** Lines of other threads may interrupt a traceback, and a message may have several lines. */
const MAX_GAP = 8;
/** How far a message may lie before its first frame. A failed comparison prints a diff there. */
const MAX_MESSAGE_LINES = 40;

/** One exception, from its `Traceback` line at `at` to its message. The message is empty if none has been found. */
function pythonException(lines: readonly string[], at: number, hasEndedThread: boolean): Traceback {
  for (let next = at + 1, foreignLines = 0; next < lines.length && foreignLines <= MAX_GAP; next += 1) {
    const line = lines[next] as string;
    const { text, type } = PYTHON.exception.exec(line)?.groups ?? {};
    if (text !== undefined && type !== undefined) {
      const frames = framesIn(lines.slice(at, next), FRAME.python).reverse();
      return { kind: kindOfException(type, text, hasEndedThread), message: text, frames, end: next + 1 };
    }
    if (!line.startsWith(" ")) foreignLines += 1;
  }
  return { kind: "exception", message: "", frames: [], end: endOf(lines, at + 1, /^ /, MAX_GAP) };
}

/** A chain or a group of exceptions is one traceback. Its last exception is reported, unless an assertion failed. */
const python: Format = {
  start: PYTHON.start,
  read(lines, at) {
    const hasEndedThread = lines[at - 1]?.startsWith("Exception in thread ") === true;
    let found = pythonException(lines, at, hasEndedThread);
    for (;;) {
      const linksEnd = endOf(lines.slice(0, found.end + MAX_GAP), found.end, PYTHON.link, MAX_GAP);
      if (linksEnd === found.end) return found;

      // The next exception must start right after the linking lines, and at least one of them must precede it.
      const distance = lines.slice(found.end, linksEnd + 2).findIndex((line) => PYTHON.start.test(line));
      if (distance < 0) return found;
      const next = found.end + distance;
      if (!lines.slice(found.end, next).some((line) => PYTHON.link.test(line))) return found;

      const later = pythonException(lines, next, hasEndedThread);
      const keepsEarlier = found.kind === "assertion" || later.message === "";
      found = keepsEarlier ? { ...found, end: later.end } : later;
    }
  },
};

/** What `faulthandler` prints before the signal ends the process. */
const pythonFatal: Format = {
  start: /^Fatal Python error: /,
  read(lines, at) {
    const end = endOf(lines, at + 1, FRAME.python, 3);
    return { kind: "panic", message: lines[at] as string, frames: framesIn(lines.slice(at, end), FRAME.python), end };
  },
};

/**
 * The last line between `from` and `at` that matches, or else the line just before `at`, whose `type` is then empty.
 */
function messageBefore(lines: readonly string[], at: number, from: number, message: RegExp) {
  const earlier = lines.slice(Math.max(from, at - MAX_MESSAGE_LINES), at);
  const line = earlier.findLast((candidate) => message.test(candidate)) ?? earlier.at(-1) ?? "";
  const { text = line.trim(), type = "" } = message.exec(line)?.groups ?? {};
  return { line, text, type };
}

const NODE = {
  // Such as `TypeError: x is not a function` or `AssertionError [ERR_ASSERTION]: …`.
  exception: /\b(?<text>(?<type>(?:[A-Z]\w*)?(?:Error|Exception))(?: \[\w+\])?(?:: .*|$))/,
  // After the frames, Node.js prints the error's properties and its cause.
  continuation: /^ {2,}(at |\[cause\]|\.\.\. |\w+: |[}\]])|^Emitted 'error' event|^}$/,
};

const node: Format = {
  start: FRAME.node,
  read(lines, at, from) {
    const { text, type } = messageBefore(lines, at, from, NODE.exception);
    const frames = framesIn(lines.slice(at, endOf(lines, at, /^ +at /)), FRAME.node);
    const end = endOf(lines, at, NODE.continuation);
    return { kind: kindOfException(type, text), message: type === "" ? "" : text, frames, end: Math.max(end, at + 1) };
  },
};

const JAVA = {
  // Such as `java.lang.IllegalStateException: closed`.
  exception: /(?<![\w$.])(?<text>(?<type>(?:[a-z_][\w$]*\.)+[A-Z][\w$]*|[A-Z][\w$]*(?:Exception|Error))(?:: .*|$))/,
  library:
    /^(javax?|jakarta|jdk|sun|kotlinx?|scala|com\.(sun|fasterxml|google|zaxxer|mysql)|org\.(springframework|eclipse|postgresql|hibernate|apache\.(catalina|tomcat|coyote|commons))|io\.(netty|grpc))\./,
};

/** The outermost exception is reported, unless an `AssertionError` caused it. */
const java: Format = {
  start: /^\s+at [\w.@/$<>-]+\([\w$ .]+(:\d+)?\)/,
  read(lines, at, from) {
    const end = endOf(lines, at, /^\s+(at |\.\.\. \d+ |Suppressed: )|^\s*Caused by: /);
    const { line, ...outer } = messageBefore(lines, at, from, JAVA.exception);

    const assertionAt = lines
      .slice(at, end)
      .findIndex((candidate) => /^Caused by: [\w.]*AssertionError/.test(candidate));
    const { text, type } = assertionAt < 0 ? outer : messageBefore(lines, at + assertionAt + 1, at, JAVA.exception);

    const frames = framesIn(lines.slice(at + Math.max(0, assertionAt), end), FRAME.java).map((frame) => ({
      ...frame,
      isLibrary: JAVA.library.test(frame.name),
    }));

    const hasEndedThread = /^Exception in thread "(?!main")/.test(line);
    return { kind: kindOfException(type, text, hasEndedThread), message: type === "" ? "" : text, frames, end };
  },
};

const RUBY = {
  // Such as `app.rb:3:in 'run': bad input (RuntimeError)`.
  exception: /^(?:\S+:\d+:in [`'][^']*': |.*? -- \S*: )?(?<text>.*) \((?<type>[A-Z][\w:]*)\):?$/,
};

/** The end of an uncaught exception's frames. A line of source code, with carets below it, may come before them. */
function endOfCallers(lines: readonly string[], at: number): number {
  const skipped = endOf(lines.slice(0, at + 4), at, /^ *\^+$/, 3);
  return endOf(lines, skipped, /^\s+(from |\.\.\. \d+ levels)|^Did you mean/);
}

/** Ruby prints the message after the first frame, and its `Logger` before it. */
const ruby: Format = {
  start: FRAME.ruby,
  read(lines, at, from) {
    const isUncaught = RUBY.exception.test(lines[at] as string);
    const end = isUncaught ? endOfCallers(lines, at + 1) : endOf(lines, at, FRAME.ruby);

    let messageLine = "";
    if (isUncaught) messageLine = lines[at] as string;
    else if (at > from) messageLine = lines[at - 1] as string;
    const { text, type } = RUBY.exception.exec(messageLine)?.groups ?? {};
    const message = type === undefined ? "" : `${type}: ${text}`;

    const hasEndedThread = /^#<Thread:.* terminated with exception/.test(lines[at - 1] ?? "");
    const frames = framesIn(lines.slice(at, end), FRAME.ruby);
    return { kind: kindOfException(type ?? "", message, hasEndedThread), message, frames, end };
  },
};

const PHP_UNCAUGHT = /Fatal error: +Uncaught (?<text>(?<type>[\w\\]+)\b.*) in (?<file>\S+):(?<line>\d+)$/;

const php: Format = {
  start: PHP_UNCAUGHT,
  read(lines, at) {
    const { text = "", type = "" } = PHP_UNCAUGHT.exec(lines[at] as string)?.groups ?? {};
    const end = endOf(lines, at + 1, /^(Stack trace:|#\d+ | {2}thrown in )/);
    const callers = framesIn(lines.slice(at, end), /^#\d+ (?<file>\S+)\((?<line>\d+)\): /);
    const frames = [...framesIn(lines.slice(at, at + 1), PHP_UNCAUGHT), ...callers];
    return { kind: kindOfException(type, text), message: text, frames, end };
  },
};

export const exceptionFormats = [python, pythonFatal, node, java, ruby, php];
