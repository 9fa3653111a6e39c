/**
 * Inspects and ends synchronous code that does not return. The timeout of `node:vm` can do only the latter, and counts
 * the time for which the process was suspended.
 *
 * A thread counts ticks while one call lasts. After each, it interrupts the main thread through the inspector, which
 * opens no port. The call runs inside `Runtime.evaluate`, where the unwinding of a termination stops.
 */
import { builtin } from "./machine.ts";

const TICK_MS = 100;
const CURRENT = "splitbrain monitored call";
/** The cells that both threads share: the number of the call in progress, or 0, and whether it must end. */
const CALL = 0;
const MUST_END = 1;

/** The source of the watching thread. It calls `check` on the main thread, and terminates the call if that asks. */
const THREAD = `
const cells = process.getBuiltinModule("worker_threads").workerData;
const session = new (process.getBuiltinModule("inspector").Session)();
let watched = 0, ticks = 0, isAsking = false;
function disconnect() {
  session.disconnect();
  isAsking = false;
}
setInterval(() => {
  const call = Atomics.load(cells, ${CALL});
  ticks = call === watched ? ticks + 1 : 0;
  watched = call;
  if (call === 0 || ticks === 0 || isAsking) return;
  isAsking = true;
  session.connectToMainThread();
  session.post("Runtime.evaluate", { expression: \`globalThis["${CURRENT}"]?.check(\${call}, \${ticks})\` }, () => {
    if (Atomics.exchange(cells, ${MUST_END}, 0) === 1) session.post("Runtime.terminateExecution", disconnect);
    else disconnect();
  });
}, ${TICK_MS});`;

const newSession = () => new (builtin("inspector").Session)();

interface Monitor {
  readonly cells: Int32Array;
  readonly session: ReturnType<typeof newSession>;
  /** Where the inspector evaluates. Under Jest, that is not our `globalThis`. */
  readonly mainGlobal: object;
}

let monitor: Monitor | undefined;
let calls = 0;

function startMonitor(): Monitor {
  const session = newSession();
  session.connect();
  const cells = new Int32Array(new SharedArrayBuffer(8));
  const { Worker } = builtin("worker_threads");
  const thread = new Worker(THREAD, { eval: true, workerData: cells, execArgv: [], env: {} });
  thread.unref();
  // The thread fails if the working folder is deleted while it starts. The next call then starts another.
  thread.on("error", () => (monitor = undefined));
  return { cells, session, mainGlobal: builtin("vm").runInThisContext("globalThis") };
}

/**
 * False under a debugger, which may stop at a breakpoint for any length of time, and if the thread cannot start. It is
 * also false during a monitored call, because calls cannot be nested.
 */
export function canMonitor(): boolean {
  if (!process.features.inspector || !builtin("worker_threads").isMainThread) return false;
  if (builtin("inspector").url() !== undefined) return false;
  try {
    monitor ??= startMonitor();
    return Atomics.load(monitor.cells, CALL) === 0;
  } catch {
    // Node's permission model denies both threads and the inspector.
    return false;
  }
}

/**
 * While `act` lasts, `inspect` is called about ten times a second, with the time that it has run. If it returns an
 * reason, `act` ends without running its `finally` blocks, and `onStop` gets that reason.
 */
export function monitored<Result, Reason>(
  act: () => Result,
  inspect: (runningMs: number) => Reason | undefined,
  onStop: (reason: Reason) => never,
): Result {
  monitor ??= startMonitor();
  const { cells, session, mainGlobal } = monitor;
  calls += 1;
  const callId = calls;
  let end: { value: Result } | { error: unknown } | undefined;
  let reason: Reason | undefined;

  Reflect.set(mainGlobal, CURRENT, {
    check(call: number, ticks: number): void {
      if (call !== callId || end !== undefined || reason !== undefined) return;
      reason = inspect(ticks * TICK_MS);
      if (reason !== undefined) Atomics.store(cells, MUST_END, 1);
    },
    act(): void {
      Atomics.store(cells, CALL, callId);
      try {
        end = { value: act() };
      } catch (error) {
        end = { error };
      }
      // A termination that has been requested must arrive here, and not in the caller.
      if (reason !== undefined) Atomics.wait(cells, CALL, callId);
    },
  });

  session.post("Runtime.evaluate", { expression: `globalThis["${CURRENT}"].act()` });
  Atomics.store(cells, CALL, 0);
  Reflect.deleteProperty(mainGlobal, CURRENT);
  if (reason !== undefined) return onStop(reason);
  if (end === undefined) throw new Error("the monitored call did not run");
  if ("error" in end) throw end.error;
  return end.value;
}
