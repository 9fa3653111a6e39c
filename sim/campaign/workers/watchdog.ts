/**
 * Ends a handler that does not return. Runs, hunts, shrinking, the explorer and properties all use it.
 *
 * The limit applies to one call of a handler, and counts CPU time, so a busy machine does not reach it sooner. A call
 * that blocks uses no CPU time, and is ended once it has waited that long. Where no monitor is available, as in a worker
 * thread, only the wall time of a whole slice can be limited.
 */
import { processCpuMs } from "../../platform/clock.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { withTimeLimit } from "../../platform/machine.ts";
import { usedMiB } from "../../platform/memory.ts";
import { canMonitor, monitored } from "../../platform/monitor.ts";
import type { Guard } from "../../run/drive.ts";
import { wallLimitMs } from "../../run/subject.ts";
import { lastCall } from "../../runtime/last-call.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export const DEFAULT_HANDLER_LIMIT_MS = 30_000;

/** A call that gets less of a core than this counts as blocked. */
const BLOCKED_SHARE = 0.05;
/** Without a monitor, a slice gets this multiple of the limit in wall time, to allow for a busy machine. */
const WALL_ALLOWANCE = 4;
const LONGEST_MS = 2 ** 31 - 1;
/** A run that grows by less than this in each handler is left to the check between two slices. */
const HANDLER_MIB = 32;

/** A guard has ended a run. The code that it interrupted has not run its `finally` blocks. */
export class StoppedRunError extends Error {
  readonly limit: "time" | "memory";
  /** Undefined in a search that calls handlers outside the simulator. */
  readonly scenario: Scenario | undefined;
  /** The input that was being handled, without its node: `timer tick`. */
  readonly input: string | undefined;

  constructor(message: string, limit: "time" | "memory", scenario?: Scenario, input?: string) {
    super(message);
    this.limit = limit;
    this.scenario = scenario;
    this.input = input;
  }
}

export interface WatchdogHooks {
  /** Throws another error in place of ours, or ends the process. */
  readonly onStop?: (error: StoppedRunError) => never;
  /** Says which limit on memory is exceeded, if any. It is called while one handler allocates much. */
  readonly exceededMemory?: () => string | undefined;
  /** Called about ten times a second during a long call, with the CPU time that it has used. */
  readonly onLongCall?: (cpuMs: number) => void;
}

export function watchdog(limitMs: number, hooks: WatchdogHooks = {}): Guard {
  return (work, describeHandler, scenario, describeInput) => {
    const allowedMs = wallLimitMs(limitMs, scenario);
    const errorOf = (problem: string, limit: StoppedRunError["limit"]): StoppedRunError => {
      const message = describeHandler === undefined ? problem : `${problem}: ${describeHandler()}`;
      return new StoppedRunError(message, limit, scenario, describeInput?.());
    };
    const timeout = () => errorOf(`a handler did not return within ${limitMs / 1000}s`, "time");
    const stop = (error: StoppedRunError): never => {
      restoreMachine();
      hooks.onStop?.(error);
      throw error;
    };
    if (!canMonitor()) {
      return withTimeLimit(Math.min(LONGEST_MS, WALL_ALLOWANCE * allowedMs), work, () => stop(timeout()));
    }

    const meter = new CallMeter();
    const inspect = (runningMs: number): StoppedRunError | undefined => {
      const call = describeHandler === undefined ? "" : `${lastCall.count} ${describeHandler()}`;
      const { cpuMs, elapsedMs, grownMiB } = meter.read(call, runningMs);
      const isBlocked = elapsedMs >= allowedMs && cpuMs < BLOCKED_SHARE * elapsedMs;
      if (cpuMs >= allowedMs || isBlocked) return timeout();

      hooks.onLongCall?.(cpuMs);
      const excess = grownMiB > HANDLER_MIB ? hooks.exceededMemory?.() : undefined;
      return excess === undefined ? undefined : errorOf(`a handler was stopped because ${excess}`, "memory");
    };
    return monitored(work, inspect, stop);
  };
}

/** Measures what a call has used since the monitor first saw it. */
class CallMeter {
  #call: string | undefined;
  #first = { cpuMs: 0, runningMs: 0, memoryMiB: 0 };

  read(call: string, runningMs: number) {
    const now = { cpuMs: processCpuMs(), runningMs, memoryMiB: usedMiB() };
    if (call !== this.#call) this.#first = now;
    this.#call = call;

    const first = this.#first;
    return {
      cpuMs: now.cpuMs - first.cpuMs,
      elapsedMs: now.runningMs - first.runningMs,
      grownMiB: now.memoryMiB - first.memoryMiB,
    };
  }
}
