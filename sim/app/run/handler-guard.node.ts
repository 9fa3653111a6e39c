/**
 * Ends a run in this process whose handler loops or fills the memory.
 *
 * A `Guard` runs one slice of the simulation (`part`). While that is busy, a monitor calls `inspect` from time to time,
 * and stops the slice if it returns an error. `whereabouts` describes the handler that is running (the `place`). Where
 * no monitor is available, a watchdog enforces only the time limit.
 */
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { UsageError } from "../../input/usage-error.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { canMonitor, monitored } from "../../platform/monitor.node.ts";
import type { Guard } from "../../run/drive.ts";
import { START } from "../../run/driving/whereabouts.ts";
import { wallLimitMs } from "../../run/subject.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { usedMiB, type Budget, type Spending } from "./budget.node.ts";

/** A run that grows more slowly than this in each handler is aborted between two of them, and keeps its result. */
const HANDLER_MIB = 32;
/** After this much CPU time in one handler, a signal does not wait for it. */
const SIGNAL_WAIT_MS = 500;

const stalled = ({ stallMs }: Budget, place: string): Error =>
  new UsageError(
    `a handler did not return within ${stallMs / 1000}s: ${place}`,
    "Look for an endless loop. If the handler is only slow, raise the limit with --run-timeout.",
  );

export function handlerGuard(budget: Budget, spending: Spending): Guard {
  if (!canMonitor()) {
    return watchdog(budget.stallMs, (place) => {
      restoreMachine();
      throw stalled(budget, place);
    });
  }
  return (part, whereabouts, scenario, input) => {
    const isStart = input?.() === START;
    // The readings from when the current place was first seen.
    let baseline: { place: string; runningMs: number; memoryMiB: number; cpu: NodeJS.CpuUsage } | undefined;
    let restoreSignals: (() => void) | undefined;
    let reason: Error | undefined;
    const inspect = (runningMs: number): Error | undefined => {
      const place = whereabouts();
      if (baseline?.place !== place) baseline = { place, runningMs, memoryMiB: usedMiB(), cpu: process.cpuUsage() };
      // All nodes boot within the first call, so there the limit applies to each boot.
      const spentMs = isStart ? runningMs - baseline.runningMs : runningMs;
      if (spentMs >= wallLimitMs(budget.stallMs, scenario)) return stalled(budget, place);
      // Let Ctrl-C end the process during a long handler, except with real programs: they must be cleaned up, and
      // their code does not run in this thread.
      if (process.cpuUsage(baseline.cpu).user > SIGNAL_WAIT_MS * 1000 && !(scenario && hasRealPrograms(scenario))) {
        restoreSignals ??= releaseSignals();
      }
      const excess = usedMiB() > baseline.memoryMiB + HANDLER_MIB ? spending.exceeded(0) : undefined;
      return excess === undefined ? undefined : new UsageError(`a handler was stopped because ${excess}: ${place}`);
    };
    try {
      return monitored(part, (runningMs) => (reason = inspect(runningMs)));
    } finally {
      if (reason !== undefined) restoreMachine();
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
