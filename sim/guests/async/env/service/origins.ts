/**
 * In a traced run, attributes the running code to an origin: a task (the request, test call or background job that the
 * code serves), and the user's source lines that led to it.
 *
 * The origin is stored in the async scope, like the value of an `AsyncLocalStorage`, so callbacks inherit it.
 * A position is `file:line:column`, or "" for a frame that is not in the user's files.
 *
 * A task is `c1#3` for a client's third call, and `job` or `job 2` for background work. The event loop calls `mark`,
 * `onCall`, `onReturn` and `onResume` through `watchers`. Async functions are lowered to generators, so V8's stack does
 * not show their callers after an `await`. Those are kept in `current.callers`.
 */
import type { CodeOrigin as Origin } from "../../../../runtime/process.ts";
import { host } from "../host.ts";
import { onReset, perBoot } from "../reset.ts";
import { steadyNs } from "../scheduling/loop.ts";
import { isPending, runAsync, type SimulatedPromise } from "../scheduling/promise.ts";
import { current, watchers, type Scope } from "../scheduling/tasks.ts";
import { positionsBelow } from "../stacks.ts";

const ORIGIN_KEY = {};
const MAX_FRAMES = 5;
const BACKGROUND = "job";
const NO_ORIGIN: Origin = { task: BACKGROUND, frames: [], atNs: 0 };

/** A lowered async function has a second frame, at its header. */
const functionHeaders = perBoot(new Set<string>());
/** The last call of an async function outside any request, by its callers. */
const lastCalls = perBoot(new Map<string, SimulatedPromise>());
const originOfUnsentData = perBoot(new Map<number, Origin>());
const originBySocket = new WeakMap<object, Origin>();
let jobCount = 0;
let isTraced = false;

onReset(() => {
  jobCount = 0;
  isTraced = false;
  watchers.onCallback = undefined;
  watchers.onCall = undefined;
  watchers.onReturn = undefined;
  watchers.onResume = undefined;
});

const inheritedOrigin = (): Origin => (current.scope?.get(ORIGIN_KEY) as Origin | undefined) ?? NO_ORIGIN;
const enter = (origin: Origin): void => {
  current.scope = new Map(current.scope).set(ORIGIN_KEY, origin);
};
const isUserPosition = (position: string): boolean => position !== "";

/** The user's lines on the stack, and those that called the async function that is running. */
function framesIn(positions: readonly string[]): readonly string[] {
  const userLines = positions
    .filter((position) => isUserPosition(position) && !functionHeaders.has(position))
    .map((position) => position.replace(/:\d+$/, ""));
  if (userLines.length === 0) return userLines;
  return [...new Set([...userLines, ...(current.callers ?? [])])].slice(0, MAX_FRAMES);
}

/** With no user frame on the stack, as in a package's callback, the origin is that of the code that started it. */
function currentOrigin(): Origin {
  const frames = framesIn(positionsBelow(currentOrigin));
  return frames.length === 0 ? inheritedOrigin() : { task: inheritedOrigin().task, frames, atNs: steadyNs() };
}

/** Stores the current origin in the scope, so that a callback that is being registered inherits it. */
function mark(): void {
  const origin = currentOrigin();
  if (origin === inheritedOrigin()) return;
  enter(origin);
  host.reached(JSON.stringify(origin));
}

/**
 * An async function is about to start. Returns its callers. Background code that calls a function while its previous
 * call is still pending, as a worker with concurrency does, starts a new job.
 */
function onCall(result: SimulatedPromise): readonly string[] {
  const [header = "", ...positions] = positionsBelow(runAsync);
  functionHeaders.add(header);
  const callers = framesIn(positions);
  const isUserFunction = isUserPosition(header);

  let { task } = inheritedOrigin();
  if (isUserFunction && task.startsWith(BACKGROUND)) {
    const callSite = `${header} ${callers.join()}`;
    const previousCall = lastCalls.get(callSite);
    lastCalls.set(callSite, result);
    if (previousCall !== undefined && isPending(previousCall)) {
      jobCount += 1;
      task = `${BACKGROUND} ${jobCount}`;
    }
  }

  if (callers.length > 0) {
    enter({ task, frames: callers, atNs: steadyNs() });
    return callers;
  }
  if (isUserFunction) enter({ task, frames: inheritedOrigin().frames, atNs: steadyNs() });
  return current.callers ?? [];
}

/** An async function has first returned to its caller, which gets its own origin back. */
function onReturn(scope: Scope): void {
  const origin = scope?.get(ORIGIN_KEY) as Origin | undefined;
  if (origin !== undefined && origin !== inheritedOrigin()) enter(origin);
}

function onResume(): void {
  const origin = inheritedOrigin();
  if (origin.isBorrowed !== true) host.resumed(JSON.stringify(origin), steadyNs() - origin.atNs);
}

export function traceOrigins(): void {
  isTraced = true;
  Object.assign(watchers, { onCallback: mark, onCall, onReturn, onResume });
}

/** What follows belongs to a new request or call. */
export function beginTask(task: string, socket?: object): void {
  if (!isTraced) return;
  enter({ task, frames: [], atNs: steadyNs() });
  if (socket !== undefined) originBySocket.set(socket, inheritedOrigin());
}

/** The response on a client socket borrows the origin of the last write, because it most likely answers that write. */
export function noteWrite(socket: object): void {
  if (isTraced) originBySocket.set(socket, { ...currentOrigin(), isBorrowed: true });
}

/** Data leaves later, in a callback of the connection's. Writes that share a segment get the origin of the first. */
export function noteData(connection: number): void {
  if (isTraced && !originOfUnsentData.has(connection)) originOfUnsentData.set(connection, currentOrigin());
}

/** The origin of a segment of this connection, or else of what is running. */
export function outputOrigin(connection = -1): Origin {
  const origin = originOfUnsentData.get(connection) ?? currentOrigin();
  originOfUnsentData.delete(connection);
  return origin;
}

export function enterSocket(socket: object): void {
  if (isTraced && originBySocket.has(socket)) enter(originBySocket.get(socket) as Origin);
}
