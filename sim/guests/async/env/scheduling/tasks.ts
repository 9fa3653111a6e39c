/**
 * The `process.nextTick` queue, the microtask queue, and the handling of uncaught errors.
 *
 * Running code takes no simulated time, so a loop that waits for the clock would never end. Each event therefore has a
 * budget of tasks, loop iterations and clock reads, and the process crashes if it exceeds one.
 */
import { FUEL } from "../../bridge.ts";
import { abort, addon, endProcess, host, reportAddon, reportFailedAddon, status } from "../host.ts";
import { onReset } from "../reset.ts";

/** The values of every `AsyncLocalStorage`. Each callback runs with the scope in which it was registered. */
export type Scope = ReadonlyMap<object, unknown> | undefined;
/**
 * The context of the code that is running. `callers` is set only in a traced run, while an async function continues
 * after an `await`: it has the callers of that function.
 */
export const current: { scope: Scope; callers: Task["callers"] } = { scope: undefined, callers: undefined };

export interface Task {
  readonly scope: Scope;
  readonly callers?: readonly string[] | undefined;
  run(): void;
}

/** Optional hooks that track where the user's code is. `service/places.ts` and `service/origins.ts` set them. */
export const watchers = {
  /** Called before a callback captures the current scope. */
  onCallback: undefined as (() => void) | undefined,
  /** Called with the promise of an async function before it starts. Returns its callers. */
  onCall: undefined as ((result: any) => readonly string[]) | undefined,
  /** Called when that function first returns to its caller, with the scope in which it started. */
  onReturn: undefined as ((scope: Scope) => void) | undefined,
  /** Called before a task that has `callers` runs. */
  onResume: undefined as (() => void) | undefined,
  /** Wraps the executor of each `new Promise`, and must call `runExecutor`. */
  onExecutor: undefined as ((promise: object, runExecutor: () => void) => void) | undefined,
};

export function taskOf(run: () => void): Task {
  watchers.onCallback?.();
  return { scope: current.scope, run };
}

/** Time stands still during an event, so code that exceeds one of these limits within one is taken to be endless. */
const MAX_TASKS = 2_000_000;
const MAX_ITERATIONS = 50_000_000;
const MAX_CLOCK_READS = 1_000_000;
const spent = { tasks: 0, iterations: 0, clockReads: 0 };

export const ticks: Task[] = [];
export const microtasks: Task[] = [];

/** `process` installs these when it is loaded. They return false if the event has no listener. */
export const listeners = {
  uncaughtException: (_error: unknown, _origin: string): boolean => false,
  unhandledRejection: (_reason: unknown, _promise: object): boolean => false,
};

/** Promises that were rejected while they had no handler. */
export const rejections: { readonly promise: object; readonly reason: unknown; isHandled(): boolean }[] = [];

/** Resets the budget for the next event. */
export function beginEvent(): void {
  spent.tasks = 0;
  spent.iterations = 0;
  spent.clockReads = 0;
  addon.failure = undefined;
}

export function noteClockRead(): void {
  spent.clockReads += 1;
  if (spent.clockReads > MAX_CLOCK_READS) {
    abort("an endless loop", "is in an endless loop: a busy wait cannot end, because time passes only between events");
  }
}

/** Compiled loops count down from `FUEL`, and then call this. It checks the limits, and returns the next count. */
export function refuel(): number {
  spent.iterations += FUEL;
  if (spent.iterations > MAX_ITERATIONS) {
    abort("an endless loop", "is in an endless loop: 50,000,000 iterations without returning to the event loop");
  }
  if (spent.iterations > FUEL && host.isHeapNearlyFull()) {
    abort("an endless loop", "is in an endless loop that fills the memory");
  }
  return FUEL;
}

export const hasPendingTasks = (): boolean => ticks.length + microtasks.length + rejections.length > 0;

/** Runs one callback of the event loop, then ticks and microtasks in Node.js's order. */
export function runCallback(task: Task): void {
  runTask(task);
  settle();
}

/** Runs all ticks, then all microtasks, until both queues are empty. Only then are unhandled rejections reported. */
export function settle(): void {
  while (hasPendingTasks() && !status.hasEnded) {
    drain(ticks);
    drain(microtasks);
    if (ticks.length === 0 && rejections.length > 0) reportRejections();
  }
}

/** Runs a queue until it is empty, including the tasks that are added meanwhile. */
function drain(queue: Task[]): void {
  if (queue.length === 0) return;
  for (let at = 0; at < queue.length && !status.hasEnded; at += 1) {
    runTask(queue[at] as Task);
    spent.tasks += 1;
    if (spent.tasks > MAX_TASKS) endStarvation();

    // Finished tasks are dropped in batches, so that a long chain of tasks does not keep them all in memory.
    if (at === 0xfff) {
      queue.splice(0, 0x1000);
      at = -1;
    }
  }
  queue.length = 0;
}

/** Where the last tasks were queued from, once their number is suspicious. */
let lastOrigin: Error | undefined;

onReset(() => {
  ticks.length = 0;
  microtasks.length = 0;
  rejections.length = 0;
  current.scope = undefined;
  current.callers = undefined;
  lastOrigin = undefined;
  beginEvent();
});

/** Called before a task is queued. Near the limit, it captures a stack for the report of the endless loop. */
export function noteOrigin(): void {
  watchers.onCallback?.();
  if (spent.tasks < MAX_TASKS - 20) return;
  const origin = new Error();
  if (origin.stack?.includes("\n")) lastOrigin = origin;
}

function endStarvation(): void {
  const detail = "2,000,000 promise or nextTick callbacks without returning to the event loop";
  endProcess("an endless loop", `is in an endless loop: ${detail}`, lastOrigin ?? null);
}

function runTask(task: Task): void {
  if (status.hasEnded) return;
  current.scope = task.scope;
  if (watchers.onResume !== undefined) {
    current.callers = task.callers;
    if (current.callers !== undefined) watchers.onResume();
  }

  try {
    task.run();
  } catch (error) {
    onUncaught(error, "uncaughtException");
  }
}

function reportRejections(): void {
  for (const { promise, reason, isHandled } of rejections.splice(0)) {
    if (isHandled()) continue;
    runTask(taskOf(() => listeners.unhandledRejection(reason, promise) || onUncaught(reason, "unhandledRejection")));
  }
}

/**
 * JavaScript engines word these errors differently in each version. The run's digest must not depend on the engine, so
 * only the error's name goes into it.
 */
const engineErrors = new Set(["TypeError", "RangeError", "ReferenceError", "SyntaxError", "EvalError", "URIError"]);

/** Crashes the process, unless a listener for `uncaughtException` handles the error without throwing. */
export function onUncaught(error: unknown, origin: "uncaughtException" | "unhandledRejection"): void {
  if (!status.hasEnded) reportAddon(error);
  if (status.hasEnded) return;

  try {
    if (listeners.uncaughtException(error, origin)) return;
  } catch (listenerError) {
    error = listenerError;
  }

  reportFailedAddon();
  const what = origin === "uncaughtException" ? "an uncaught exception" : "an unhandled rejection";
  const text = describe(error);
  const stableText = error instanceof Error && engineErrors.has(error.name) ? error.name : text;
  const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : "";
  endProcess(`${what}: ${stableText}`, `crashed with ${what}: ${text}${cause}`, error ?? null);
}

function describe(error: unknown): string {
  if (error instanceof Error) return `${error.name}: ${error.message}`;
  try {
    return typeof error === "object" ? JSON.stringify(error) : String(error);
  } catch {
    return "an object";
  }
}
