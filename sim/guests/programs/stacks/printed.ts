/**
 * Parses the stack frames that runtimes print, for dumps and for tracebacks alike. The parsers for a language return
 * the innermost frame first.
 */
import type { RawFrame } from "./dump.ts";

/** Longer lines are dropped before any pattern is matched. */
const MAX_LINE_LENGTH = 2_000;

const linesOf = (text: string): string[] => text.split("\n").filter(({ length }) => length <= MAX_LINE_LENGTH);

/** One frame as each runtime prints it. */
export const FRAME = {
  python: /^[ |]*File "(?<file>[^"]+)", line (?<line>\d+)(?:,? in (?<name>.+))?$/,
  /** Ruby 3.4 changed the quotes. */
  ruby: /^\s*(?:from )?(?<file>[^\s:]+|(?<=from )[^:]+):(?<line>\d+):in [`'](?<name>[^']*)'(?:: |$)/,
  node: /^ +at (?:async )?(?:(?<name>[^(]+) \()?(?<file>[^()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
  java: /^\s+at (?:[\w.@-]*\/)*(?<name>[^\s/(]+)\((?<file>[^:()]+)(?::(?<line>\d+))?\)/,
  go: /^\t(?<file>.+?\.(?:go|s)|<\w+>):(?<line>\d+)/,
};

/**
 * The frames in the lines that match, in their order. `pattern` has the group `file`, and may have `line` and `name`.
 */
export function framesIn(lines: readonly string[], pattern: RegExp): RawFrame[] {
  return lines.flatMap((text) => {
    const { file, line = "0", name = "" } = pattern.exec(text)?.groups ?? {};
    return file === undefined ? [] : [{ file: pathOfUrl(file), line: Number(line), name }];
  });
}

const unescaped = (text: string): string =>
  text.replace(/\\(x[\da-f]{2}|u[\da-f]{4})/g, (_, code: string) => String.fromCharCode(parseInt(code.slice(1), 16)));

/** From the output of `faulthandler`, which lists every thread and escapes characters beyond ASCII. */
export function pythonFrames(text: string): RawFrame[] {
  // The block of the current thread ends at the first empty line.
  const afterHeading = text.split("Current thread").slice(1).at(-1) ?? "";
  const [currentThread = ""] = afterHeading.split("\n\n");
  return framesIn(linesOf(currentThread), FRAME.python).map((frame) => ({ ...frame, file: unescaped(frame.file) }));
}

/** Ruby prints a method written in C with the line of its caller. Such a frame is dropped, and the caller's is kept. */
export function rubyFrames(text: string): RawFrame[] {
  const frames = framesIn(linesOf(text), FRAME.ruby).toReversed();
  const isAtCallersPlace = ({ file, line }: RawFrame, at: number): boolean => {
    const caller = frames[at + 1];
    return caller !== undefined && caller.file === file && caller.line === line;
  };
  return frames.filter((frame, at) => !isAtCallersPlace(frame, at));
}

function pathOfUrl(file: string): string {
  if (!file.startsWith("file://")) return file;
  try {
    return decodeURIComponent(file.slice("file://".length).replace(/\?.*/, ""));
  } catch {
    return file;
  }
}

export const nodeFrames = (text: string): RawFrame[] => framesIn(linesOf(text), FRAME.node);

/** From `[app//shop.Store.put(Store.java:12), …]`. The file gets the folders of its package. */
export function javaFrames(text: string): RawFrame[] {
  // In place of a list, a thread of the JIT compiler gives a crash report, because it cannot call Java.
  if (!text.startsWith("[")) return [];

  // Rewrites the list as the lines of a traceback.
  const lines = linesOf(` at ${text.slice(1, -1).replaceAll("), ", ")\n at ")}`);
  return framesIn(lines, FRAME.java).map(({ file, line, name }) => {
    // A name such as `shop.Store.put` ends with the class and the method.
    const path = line === 0 ? "" : [...name.split(".").slice(0, -2), file].join("/");
    return { file: path, line, name, isLibrary: /^(javax?|jdk|sun|com\.sun)\./.test(name) };
  });
}

/** From a crash report's `j  shop.Store.put(I)V+12` and `J 23% c2 shop.Store.put(I)V (9 bytes) @ …`. */
export function crashedJavaFrames(text: string): RawFrame[] {
  const block = text.split("Native frames:")[1]?.split("\n\n")[0] ?? "";
  return linesOf(block).flatMap((line) => {
    const name = /^[jJ] .*? ?([^\s(]+)\(/.exec(line)?.[1];
    return name === undefined ? [] : [{ file: "", line: 0, name }];
  });
}

export interface Goroutine {
  readonly id: number;
  /** Such as `chan receive`. */
  readonly state: string;
  /** `receiver` is a method's type and the address that it was called on. */
  readonly frames: readonly (RawFrame & { readonly receiver: string | undefined })[];
}

const GO_STANDARD =
  /^(panic$|(runtime|internal|net|sync|reflect|testing|os|io|log|database|encoding|strings|bytes|sort|time)[./])/;

/**
 * A frame is two lines: `main.(*Store).Put(0xc000012345, …)`, and then its place. `goRoot` is the folder of the
 * standard library's sources. Without it, that library is recognized by package names.
 */
export function goFrames(lines: readonly string[], goRoot?: string): Goroutine["frames"] {
  return lines.flatMap((text, at) => {
    const [, file, line] = FRAME.go.exec(text) ?? [];
    const [, name, argumentText = ""] = /^(\S.*)\(([^()]*)\)$/.exec(lines[at - 1] ?? "") ?? [];
    if (file === undefined || name === undefined || name.startsWith("created by ")) return [];

    // A method's first argument is its receiver.
    const type = /^.*\(\*\w+\)/.exec(name)?.[0];
    const address = /^0x[\da-f]{6,}/.exec(argumentText)?.[0];
    const receiver = type && address && `${type} ${address}`;

    const isStandard = goRoot === undefined ? GO_STANDARD.test(name) : file.startsWith(goRoot);
    // A dependency's path has its version, and generated code has a name in angle brackets.
    const isLibrary = isStandard || /@v|^</.test(file);
    return [{ file, line: Number(line), name, isLibrary, receiver }];
  });
}

/** The goroutines of a dump. The first is the one that the thread was running. Its id is 0 if that is the scheduler. */
export function goroutinesIn(text: string): Goroutine[] {
  const goRoot = /^\t(\/.*\/)runtime\/proc\.go:/m.exec(text)?.[1];
  return text.split("\n\n").flatMap((block) => {
    const lines = linesOf(block);
    const start = lines.findIndex((line) => line.startsWith("goroutine "));
    const [, id, state = ""] = /^goroutine (\d+) [^[]*\[(.*)\]:$/.exec(lines[start] ?? "") ?? [];
    return id === undefined ? [] : [{ id: Number(id), state, frames: goFrames(lines.slice(start + 1), goRoot) }];
  });
}

/**
 * Finds the goroutine on whose behalf the first one is writing. `net/http` and other clients write from a goroutine
 * of the connection, while the caller waits in a method of the same object (the same receiver).
 *
 * The result is undefined unless exactly one goroutine waits in such a method, called from the user's code. `calleesOf`
 * returns the frames that the user's innermost frame has called. Searching only those rules out the connection's read
 * loop, and a handler that the connection has called.
 */
export function callerOf(
  goroutines: readonly Goroutine[],
  calleesOf: (goroutine: Goroutine) => Goroutine["frames"],
): Goroutine | undefined {
  const receiver = goroutines[0]?.frames.findLast((frame) => frame.receiver !== undefined)?.receiver;
  if (receiver === undefined) return undefined;

  const usesReceiver = (frames: Goroutine["frames"]): boolean => frames.some((frame) => frame.receiver === receiver);
  const waiting = goroutines
    .slice(1)
    .filter(({ state, frames }) => !/^(IO wait|sleep)/.test(state) && usesReceiver(frames));
  const callers = waiting.filter((goroutine) => usesReceiver(calleesOf(goroutine)));
  return callers.length === 1 ? callers[0] : undefined;
}
