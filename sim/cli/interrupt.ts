/** Ctrl-C, and the polite request to end: at any moment there is one thing that it does. */
import { exitCodes } from "./exit.ts";
import { restoreBlocking } from "./output/blocking.ts";

let act = (): void => {
  process.stderr.write("interrupted before there was a result\n");
  process.exit(exitCodes.interrupted);
};

const signals = ["SIGINT", "SIGTERM"] as const;
/** `npx` and `timeout` forward a signal that the process group also gets, so one interruption can arrive twice. */
const SAME_SIGNAL_MS = 200;
let heardMs = -Infinity;
/** An interruption that came between two stages of a command, for the next one to handle. */
let isPending = false;

/**
 * A shell ends a loop or a script only if its child died of the signal. An exit code of 130 would tell it that we have
 * handled the signal. So once the report is written, the signal is raised again. Windows has no such convention.
 */
function raiseAtExit(signal: NodeJS.Signals): void {
  if (process.platform === "win32") return;
  process.once("exit", (code) => {
    if (code !== exitCodes.interrupted) return;
    restoreBlocking();
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
}

function hear(signal: NodeJS.Signals): void {
  if (performance.now() - heardMs < SAME_SIGNAL_MS) return;
  if (heardMs === -Infinity) raiseAtExit(signal);
  act();
  heardMs = performance.now();
}

/** From here on, an interruption ends the program at once with its exit code, unless a command has something to finish. */
export function catchInterrupts(): void {
  for (const signal of signals) process.on(signal, hear);
}

/** Does what hears nothing before it is done, and leaves interruptions to the system, which ends the program at once. */
export function whileDeaf<Result>(work: () => Result): Result {
  // Inside another program, such as a test runner, we must not start to catch them.
  const wasCatching = process.listeners("SIGINT").includes(hear);
  if (wasCatching) restoreBlocking();
  for (const signal of signals) process.off(signal, hear);
  try {
    return work();
  } finally {
    if (wasCatching) catchInterrupts();
  }
}

/** Does this instead on an interruption, until the function that it returns is called. */
export function onInterrupt(instead: () => void): () => void {
  const before = act;
  act = instead;
  if (isPending) {
    isPending = false;
    instead();
  }
  return () => {
    act = before;
  };
}

/** Keeps an interruption that comes between the stages of some work for the next stage, so that its result is not lost. */
export function deferInterrupts(): () => void {
  const release = onInterrupt(() => {
    if (isPending) process.exit(exitCodes.interrupted);
    isPending = true;
  });
  return () => {
    isPending = false;
    release();
  };
}

/** `verify` asks its child to end with it. The pipe from the parent closes even if the parent is killed. */
export function endWithParent(): void {
  if (process.env["SPLITBRAIN_ENDS_WITH_INPUT"] === undefined) return;
  delete process.env["SPLITBRAIN_ENDS_WITH_INPUT"]; // Our own children have other inputs.
  process.stdin.once("close", () => hear("SIGTERM"));
  process.stdin.resume().unref();
}
