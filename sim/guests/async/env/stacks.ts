/**
 * Makes stack traces name the user's files, although V8 sees only the bundle. A formatter is a value of
 * `Error.prepareStackTrace`, which V8 calls with the frames. Some functions here swap it briefly, to get other results.
 */
import { BUNDLE_FILE } from "../bridge.ts";
import { host } from "./host.ts";
import { onReset } from "./reset.ts";

type Formatter = (error: Error, frames: NodeJS.CallSite[]) => unknown;

/** Only the user's frames, by their own files. A stack can reach a message, so it must not depend on the machine. */
function sourceMappedStack(error: Error, frames: NodeJS.CallSite[]): string {
  const lines = frames.flatMap((frame) => {
    const position = positionOf(frame);
    const name = frame.getFunctionName();
    if (position === "") return [];
    // A name is left out if it is no plain identifier, is `body`, begins with `__` as the bundler's helpers do, or
    // is the file's.
    return /^(?!__|body$)[\w$#.]+$/.test(name ?? "") && !position.startsWith(`${name}:`)
      ? `    at ${name} (${position})`
      : `    at ${position}`;
  });
  return [Error.prototype.toString.call(error), ...lines].join("\n");
}

/** Packages such as bindings and parent-module find their caller's folder through `getFileName`. */
function withFileName(frame: NodeJS.CallSite): NodeJS.CallSite {
  const script = frame.getScriptNameOrSourceURL();
  if (!script?.startsWith(BUNDLE_FILE)) return frame;
  const getFileName = (): string => host.sourcePath(frame.getLineNumber() ?? 1, script) || script;
  // The methods of a call site are read-only, and accept no other receiver.
  return new Proxy({} as NodeJS.CallSite, {
    getPrototypeOf: () => Object.getPrototypeOf(frame),
    get: (_, name) => {
      const member: unknown = Reflect.get(frame, name);
      if (name === "getFileName") return getFileName;
      return typeof member === "function" ? member.bind(frame) : member;
    },
  });
}

let formatter: unknown = sourceMappedStack;
onReset(() => (formatter = sourceMappedStack));

/** Formatters that take V8's own call sites. Packages save the current one, and restore it later. */
const rawFormatters = new WeakSet<object>([sourceMappedStack]);

function setFormatter(given: unknown): void {
  formatter = given;
  if (typeof given !== "function" || rawFormatters.has(given)) return;
  const wrapped: Formatter = (error, frames) => given(error, frames.map(withFileName));
  rawFormatters.add(wrapped);
  formatter = wrapped;
}

const TRACED_DEPTH = 40;

function positionOf(frame: NodeJS.CallSite): string {
  const script = frame.getScriptNameOrSourceURL();
  if (!script?.startsWith(BUNDLE_FILE)) return "";
  return host.sourcePosition(frame.getLineNumber() ?? 1, frame.getColumnNumber() ?? 1, script);
}

function isOfPackage(frame: NodeJS.CallSite): boolean {
  const script = frame.getScriptNameOrSourceURL();
  if (!script?.startsWith(BUNDLE_FILE)) return false;
  return host.sourcePath(frame.getLineNumber() ?? 1, script).includes("node_modules/");
}

/** Decoding a package's source map would take longer than the rest of a short run. */
const ownPositionOf = (frame: NodeJS.CallSite): string => (isOfPackage(frame) ? "" : positionOf(frame));

const untilPackage: Formatter = (error, frames) =>
  sourceMappedStack(error, frames.some(isOfPackage) ? frames.slice(0, frames.findIndex(isOfPackage)) : frames);

/**
 * The stack up to the first frame of a package, for an error whose stack has not been read. The usual stack can omit
 * that frame, because TypeScript's helpers, such as `__asyncGenerator`, are not in a package's source map.
 */
export function stackUntilPackage(error: Error): string | undefined {
  const saved = formatter;
  formatter = untilPackage;
  const { stack } = error;
  formatter = saved;
  return stack;
}

const positionsOf: Formatter = (_, frames) => frames.map(ownPositionOf);

/** `file:line:column` of each frame below the innermost call of `callee`. Only the user's are not empty. */
export function positionsBelow(callee: (...parameters: never[]) => unknown): string[] {
  const savedFormatter = formatter;
  const savedLimit = Error.stackTraceLimit;
  formatter = positionsOf;
  Error.stackTraceLimit = TRACED_DEPTH;

  const holder: { stack?: unknown } = {};
  Error.captureStackTrace(holder, callee);
  const { stack } = holder;

  formatter = savedFormatter;
  Error.stackTraceLimit = savedLimit;
  return Array.isArray(stack) ? stack : [];
}

export function installStacks(): void {
  Error.stackTraceLimit = 30;
  Object.defineProperty(Error, "prepareStackTrace", { get: () => formatter, set: setFormatter, configurable: true });
}
