/** In a traced run: the request, call or job that the running code serves, and the user's lines that led to it. */
import type { CodeOrigin as Origin } from "../../../../runtime/process.ts";
import { host } from "../host.ts";
import { onReset, perBoot } from "../reset.ts";
import { steadyNs } from "../scheduling/loop.ts";
import { isPending, runAsync, type SimulatedPromise } from "../scheduling/promise.ts";
import { current, watchers, type Scope } from "../scheduling/tasks.ts";
import { positionsBelow } from "../stacks.ts";

const KEY = {};
const MAX_FRAMES = 5;
const BACKGROUND = "job";
const NONE: Origin = { task: BACKGROUND, frames: [], atNs: 0 };

/** A lowered async function has a second frame, at its header. */
const headers = perBoot(new Set<string>());
/** The last call of an async function outside any request, by its callers. */
const lastCalls = perBoot(new Map<string, SimulatedPromise>());
const unsent = perBoot(new Map<number, Origin>());
const bySocket = new WeakMap<object, Origin>();
let jobs = 0;
let isTraced = false;

onReset(() => {
  [jobs, isTraced] = [0, false];
  watchers.onCallback = watchers.onCall = watchers.onReturn = watchers.onResume = undefined;
});

const inherited = (): Origin => (current.scope?.get(KEY) as Origin | undefined) ?? NONE;
const enter = (origin: Origin): void => void (current.scope = new Map(current.scope).set(KEY, origin));
const isOwn = (position: string): boolean => position !== "";

/** The user's lines on the stack, and those that called the async function that is running. */
function framesIn(positions: readonly string[]): readonly string[] {
  const own = positions.filter((one) => isOwn(one) && !headers.has(one)).map((one) => one.replace(/:\d+$/, ""));
  return own.length === 0 ? own : [...new Set([...own, ...(current.callers ?? [])])].slice(0, MAX_FRAMES);
}

/** A package's code goes on with the origin of the user's code that started it. */
function currentOrigin(): Origin {
  const frames = framesIn(positionsBelow(currentOrigin));
  return frames.length === 0 ? inherited() : { task: inherited().task, frames, atNs: steadyNs() };
}

function mark(): void {
  const origin = currentOrigin();
  if (origin === inherited()) return;
  enter(origin);
  host.reached(JSON.stringify(origin));
}

/** Background code that calls a function while its last call is pending, as a worker with concurrency does, starts a job. */
function onCall(result: SimulatedPromise): readonly string[] {
  const [header = "", ...positions] = positionsBelow(runAsync);
  headers.add(header);
  const own = framesIn(positions);
  let { task } = inherited();
  if (isOwn(header) && task.startsWith(BACKGROUND)) {
    const key = `${header} ${own.join()}`;
    const last = lastCalls.get(key);
    lastCalls.set(key, result);
    if (last !== undefined && isPending(last)) task = `${BACKGROUND} ${(jobs += 1)}`;
  }
  if (own.length > 0 || isOwn(header))
    enter({ task, frames: own.length > 0 ? own : inherited().frames, atNs: steadyNs() });
  return own.length > 0 ? own : (current.callers ?? []);
}

/** The caller goes on from its own line. */
function onReturn(scope: Scope): void {
  const origin = scope?.get(KEY) as Origin | undefined;
  if (origin !== undefined && origin !== inherited()) enter(origin);
}

function onResume(): void {
  const origin = inherited();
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
  if (socket !== undefined) bySocket.set(socket, inherited());
}

/** The reply to what a client socket writes most likely concerns the same code. */
export function noteWrite(socket: object): void {
  if (isTraced) bySocket.set(socket, { ...currentOrigin(), isBorrowed: true });
}

/** Data leaves later, in a callback of the connection's. Writes that share a segment get the origin of the first. */
export function noteData(connection: number): void {
  if (isTraced && !unsent.has(connection)) unsent.set(connection, currentOrigin());
}

/** The origin of a segment of this connection, or else of what is running. */
export function outputOrigin(connection = -1): Origin {
  const origin = unsent.get(connection) ?? currentOrigin();
  unsent.delete(connection);
  return origin;
}

export function enterSocket(socket: object): void {
  if (isTraced && bySocket.has(socket)) enter(bySocket.get(socket) as Origin);
}
