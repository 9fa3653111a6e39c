/** How a process starts and ends: its arguments and environment, signals, and the exit when its event loop is empty. */
import type { ServiceBoot } from "../../service-bridge.ts";
import { boot, endProcess, reportFailedAddon } from "../host.ts";
import { loadModule } from "../modules.ts";
import { onReset } from "../reset.ts";
import { hasRefs, queueIo } from "../scheduling/loop.ts";
import { onUncaught } from "../scheduling/tasks.ts";

let isTerminating = false;
let hasEmittedBeforeExit = false;
/** Whether the entry file's top level has finished. */
let isLoaded = false;
onReset(() => {
  isTerminating = false;
  hasEmittedBeforeExit = false;
  isLoaded = false;
});

export async function loadProgram(load: () => unknown): Promise<void> {
  try {
    await load();
  } catch (error) {
    onUncaught(error, "uncaughtException");
  }
  isLoaded = true;
}

export function prepareProcess({ argv, env }: ServiceBoot): void {
  const process = loadModule("process") as NodeJS.Process;
  process.argv.splice(1, Infinity, ...argv);
  Object.assign(process.env, env);
}

/** Without a listener, a signal ends the process. */
export function signal(name: NodeJS.Signals): void {
  const process = loadModule("process") as NodeJS.Process;
  if (name === "SIGKILL" || !process.emit(name, name)) {
    endProcess({ type: "signal", signal: name }, `was ended by ${name}`, null);
  }
}

export function terminate(): void {
  isTerminating = true;
  queueIo(() => signal("SIGTERM"));
}

/**
 * Called when the event loop has nothing to run. Returns true if it has queued a step of the exit. A node of
 * `defineNode` waits for messages and requests, so it exits this way only after SIGTERM.
 */
export function exitIfDone(): boolean {
  const mayExit = boot.service === undefined ? isTerminating : !boot.service.isTest;
  if (!mayExit) return false;
  if (hasRefs()) {
    hasEmittedBeforeExit = false;
    return false;
  }

  const process = loadModule("process") as NodeJS.Process;
  // Node.js exits with 13 if a top-level `await` can never finish.
  const code = (): number => Number(process.exitCode ?? (isLoaded || boot.service === undefined ? 0 : 13));
  const exit = (): void => {
    process.emit("exit", code());
    if (code() !== 0) reportFailedAddon();
    endProcess(
      { type: "exit", code: code() },
      `exited with code ${code()}, because its event loop was empty`,
      null,
      true,
    );
  };
  queueIo(hasEmittedBeforeExit ? exit : () => process.emit("beforeExit", code()));
  hasEmittedBeforeExit = true;
  return true;
}
