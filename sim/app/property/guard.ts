/**
 * The limits of a property's runs. They are those of a hunt's workers. A worker that fills its heap is replaced, but
 * here that would abort the test's process, so a run is ended well before.
 */
import { WORKER_MEMORY_MIB } from "../../campaign/workers/engine.ts";
import { StoppedRunError, watchdog } from "../../campaign/workers/watchdog.ts";
import { formatCount } from "../../explain/index.ts";
import { heapLimitMiB, MemoryLimit, usedMiB } from "../../platform/memory.ts";
import type { Guard } from "../../run/drive.ts";

/** The rest is for what a run allocates between two checks. */
const HEAP_SHARE = 0.6;

/** Returns a function that makes a guard with a given limit on the time of one handler. */
export function propertyGuards(): (limitMs: number) => Guard {
  // What the test already holds does not count against a run.
  const limitMiB = Math.floor(Math.min(HEAP_SHARE * heapLimitMiB(), usedMiB() + WORKER_MEMORY_MIB));
  const memory = new MemoryLimit(limitMiB);
  const exceededMemory = (): string | undefined =>
    memory.isExceeded() ? `the process exceeded ${formatCount(limitMiB)} MiB of memory` : undefined;

  return (limitMs) => (work, describeHandler, scenario, describeInput) => {
    const result = watchdog(limitMs, { exceededMemory })(work, describeHandler, scenario, describeInput);
    const excess = exceededMemory();
    if (excess === undefined) return result;

    const place = describeHandler === undefined ? "" : `; the last handler was ${describeHandler()}`;
    throw new StoppedRunError(`the run was stopped because ${excess}${place}`, "memory", scenario, describeInput?.());
  };
}
