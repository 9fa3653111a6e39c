/** Finds out from the call stack whether a call is written inside a function, as opposed to a helper that it calls. */

/** The part of V8's `CallSite` that is used here. Lines and columns count from 1. */
interface StackFrame {
  getScriptHash?(): string;
  getLineNumber(): number | null;
  getColumnNumber(): number | null;
  /** Where the frame's function begins. */
  getEnclosingLineNumber(): number | null;
  getEnclosingColumnNumber(): number | null;
}

interface StackTraceApi {
  captureStackTrace?(target: object, above: Function): void;
  prepareStackTrace?: unknown;
  stackTraceLimit?: number;
}

/** An enclosing function that is further up the stack than this counts as not found. */
const MAX_FRAMES = 32;

/**
 * Whether the running call of `callee` is written in the function that `runner` has called, whose source text is
 * `source`. That includes the callbacks written inside it. Undefined in an engine without V8's stack trace API.
 */
export function isCalledFromWithin(callee: Function, runner: Function, source: string): boolean | undefined {
  const belowCallee = framesBelow(callee);
  const belowRunner = framesBelow(runner, 1);
  if (belowCallee === undefined || belowRunner === undefined) return undefined;

  // The stack is: the call site, …, the enclosing function, the runner, the runner's caller.
  const runnersCaller = belowCallee.findIndex((frame) => isSamePlace(frame, belowRunner[0]));
  const enclosing = belowCallee[runnersCaller - 2];
  return enclosing !== undefined && contains(enclosing, source, belowCallee[0]!);
}

function framesBelow(running: Function, limit = MAX_FRAMES): StackFrame[] | undefined {
  const api = Error as StackTraceApi;
  const { prepareStackTrace, stackTraceLimit } = api;
  api.prepareStackTrace = (_: unknown, frames: StackFrame[]) => frames;
  api.stackTraceLimit = limit;
  try {
    const trace: { stack?: unknown } = {};
    api.captureStackTrace?.(trace, running);
    return Array.isArray(trace.stack) ? trace.stack : undefined;
  } finally {
    Object.assign(api, { prepareStackTrace, stackTraceLimit });
  }
}

function isSamePlace(a: StackFrame, b: StackFrame | undefined): boolean {
  if (b === undefined || a.getLineNumber() !== b.getLineNumber()) return false;
  return a.getColumnNumber() === b.getColumnNumber() && a.getScriptHash?.() === b.getScriptHash?.();
}

/** Whether a call lies in the text of the function that is running in `enclosing`. */
function contains(enclosing: StackFrame, source: string, call: StackFrame): boolean {
  if (call.getScriptHash?.() !== enclosing.getScriptHash?.()) return false;

  // The call's position, counted from 0 at the function's first character.
  const line = call.getLineNumber()! - enclosing.getEnclosingLineNumber()!;
  const lineStart = line === 0 ? enclosing.getEnclosingColumnNumber()! : 1;
  const column = call.getColumnNumber()! - lineStart;

  const lineText = source.split("\n")[line];
  return lineText !== undefined && column >= 0 && column < lineText.length;
}
