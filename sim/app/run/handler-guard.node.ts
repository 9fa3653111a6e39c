/** The watchdog of a run in this process: with the command line's advice, and open to signals during a long handler. */
import { watchdog, type StoppedRunError } from "../../campaign/workers/watchdog.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { Guard } from "../../run/drive.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import type { Budget, Spending } from "./budget.node.ts";

/** After this much CPU time in one handler, a signal does not wait for it. */
const SIGNAL_WAIT_MS = 500;

export function throwWithAdvice({ message, limit }: StoppedRunError): never {
  const advice = "Look for an endless loop. If the handler is only slow, raise the limit with --run-timeout.";
  throw new UsageError(message, limit === "time" ? advice : undefined);
}

export function handlerGuard(budget: Budget, spending: Spending): Guard {
  return (work, describeHandler, scenario) => {
    let restoreSignals: (() => void) | undefined;
    const guard = watchdog(budget.stallMs, {
      onStop: throwWithAdvice,
      exceededMemory: () => spending.exceeded(0),
      onLongCall(cpuMs) {
        // Real programs must be cleaned up after a signal, and their code does not run in this thread.
        if (cpuMs > SIGNAL_WAIT_MS && !(scenario && hasRealPrograms(scenario))) restoreSignals ??= releaseSignals();
      },
    });

    try {
      return guard(work, describeHandler, scenario);
    } finally {
      restoreSignals?.();
    }
  };
}

/**
 * Removes the listeners of SIGINT and SIGTERM, which cannot run while a handler blocks the event loop. The signal then
 * ends the process. Returns a function that restores them.
 */
function releaseSignals(): () => void {
  const removed = (["SIGINT", "SIGTERM"] as const).flatMap((signal) =>
    process.listeners(signal).map((listener) => ({ signal, listener })),
  );
  for (const { signal, listener } of removed) process.off(signal, listener);
  return () => removed.forEach(({ signal, listener }) => process.on(signal, listener));
}
