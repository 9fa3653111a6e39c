/**
 * Node.js makes a pipe non-blocking, which also affects the other processes that write to it. It undoes that when it
 * exits, but not when a signal that we have handled kills it. The next command's writes would then fail with EAGAIN.
 */
import { constants, readFileSync } from "node:fs";

/** Only Linux says so. Elsewhere a pipe is taken to block, as a shell's does. */
function isBlocking(descriptor: number): boolean {
  try {
    const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "utf8")) ?? [];
    return (Number.parseInt(flags, 8) & constants.O_NONBLOCK) === 0;
  } catch {
    return true;
  }
}

/** Read when the program starts, before it opens the streams. */
const wasBlocking = { stdout: isBlocking(1), stderr: isBlocking(2) };

/** Call it before the process may die of a signal. */
export function restoreBlocking(): void {
  for (const name of ["stdout", "stderr"] as const) {
    const { _handle: handle } = process[name] as { _handle?: { setBlocking?(isOn: boolean): void } };
    if (wasBlocking[name]) handle?.setBlocking?.(true);
  }
}
