/** The tracebacks of Python, Node.js, Java, Ruby and PHP. */
import { framesIn, FRAME } from "../stacks/printed.ts";
import { endOf, kindOfException, type Format, type Traceback } from "./format.ts";

const PYTHON = {
  start: /Traceback \(most recent call last\):$/,
  exception: /^(?: +\| )?(?<text>(?<type>[A-Za-z_][\w.<>]*)(?:: .*|:)?)$/,
  link: /^(?: +\| )?(The above exception was|During handling of the above)|^ +\+-/,
};
/** Lines of other threads may interrupt a traceback, and a message may have several lines. */
const MAX_GAP = 8;
/** How far a message may lie before its first frame. A failed comparison prints a diff there. */
const MAX_MESSAGE_LINES = 40;

function pythonException(lines: readonly string[], at: number, hasEndedThread: boolean): Traceback {
  for (let next = at + 1, others = 0; next < lines.length && others <= MAX_GAP; next += 1) {
    const line = lines[next] as string;
    const { text, type } = PYTHON.exception.exec(line)?.groups ?? {};
    if (text !== undefined && type !== undefined) {
      const frames = framesIn(lines.slice(at, next), FRAME.python).reverse();
      return { kind: kindOfException(type, text, hasEndedThread), message: text, frames, end: next + 1 };
    }
    if (!line.startsWith(" ")) others += 1;
  }
  return { kind: "exception", message: "", frames: [], end: endOf(lines, at + 1, /^ /, MAX_GAP) };
}

/** A chain or a group of exceptions is one traceback. Its last exception stands for it, unless an assertion failed. */
const python: Format = {
  start: PYTHON.start,
  read(lines, at) {
    const hasEndedThread = lines[at - 1]?.startsWith("Exception in thread ") === true;
    let found = pythonException(lines, at, hasEndedThread);
    for (;;) {
      const linked = endOf(lines.slice(0, found.end + MAX_GAP), found.end, PYTHON.link, MAX_GAP);
      const next = lines.slice(found.end, linked + 2).findIndex((line) => PYTHON.start.test(line)) + found.end;
      if (linked === found.end || next < found.end) return found;
      if (!lines.slice(found.end, next).some((line) => PYTHON.link.test(line))) return found;
      const later = pythonException(lines, next, hasEndedThread);
      found = found.kind === "assertion" || later.message === "" ? { ...found, end: later.end } : later;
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

/** The last line before `at` that matches. */
function messageBefore(lines: readonly string[], at: number, from: number, message: RegExp) {
  const earlier = lines.slice(Math.max(from, at - MAX_MESSAGE_LINES), at);
  const line = earlier.findLast((one) => message.test(one)) ?? earlier.at(-1) ?? "";
  const { text = line.trim(), type = "" } = message.exec(line)?.groups ?? {};
  return { line, text, type };
}

const node: Format = {
  start: FRAME.node,
  read(lines, at, from) {
    const { text, type } = messageBefore(
      lines,
      at,
      from,
      /\b(?<text>(?<type>(?:[A-Z]\w*)?(?:Error|Exception))(?: \[\w+\])?(?:: .*|$))/,
    );
    const frames = framesIn(lines.slice(at, endOf(lines, at, /^ +at /)), FRAME.node);
    const end = endOf(lines, at, /^ {2,}(at |\[cause\]|\.\.\. |\w+: |[}\]])|^Emitted 'error' event|^}$/);
    return { kind: kindOfException(type, text), message: type === "" ? "" : text, frames, end: Math.max(end, at + 1) };
  },
};

const JAVA = {
  exception: /(?<![\w$.])(?<text>(?<type>(?:[a-z_][\w$]*\.)+[A-Z][\w$]*|[A-Z][\w$]*(?:Exception|Error))(?:: .*|$))/,
  library:
    /^(javax?|jakarta|jdk|sun|kotlinx?|scala|com\.(sun|fasterxml|google|zaxxer|mysql)|org\.(springframework|eclipse|postgresql|hibernate|apache\.(catalina|tomcat|coyote|commons))|io\.(netty|grpc))\./,
};

const java: Format = {
  start: /^\s+at [\w.@/$<>-]+\([\w$ .]+(:\d+)?\)/,
  read(lines, at, from) {
    const end = endOf(lines, at, /^\s+(at |\.\.\. \d+ |Suppressed: )|^\s*Caused by: /);
    const { line, ...outer } = messageBefore(lines, at, from, JAVA.exception);
    const cause = lines.slice(at, end).findIndex((one) => /^Caused by: [\w.]*AssertionError/.test(one));
    const { text, type } = cause < 0 ? outer : messageBefore(lines, at + cause + 1, at, JAVA.exception);
    const frames = framesIn(lines.slice(at + Math.max(0, cause), end), FRAME.java).map((frame) => ({
      ...frame,
      isLibrary: JAVA.library.test(frame.name),
    }));
    const hasEndedThread = /^Exception in thread "(?!main")/.test(line);
    return { kind: kindOfException(type, text, hasEndedThread), message: type === "" ? "" : text, frames, end };
  },
};

const RUBY = {
  exception: /^(?:\S+:\d+:in [`'][^']*': |.*? -- \S*: )?(?<text>.*) \((?<type>[A-Z][\w:]*)\):?$/,
};

/** The line of source code, with carets below it, may come first. */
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
    const { text, type } =
      RUBY.exception.exec(isUncaught || at > from ? (lines[isUncaught ? at : at - 1] as string) : "")?.groups ?? {};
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
