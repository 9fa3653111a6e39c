/**
 * What metrics libraries read of `node:perf_hooks` and `node:v8`. Code takes no simulated time, so the process is
 * idle.
 */
import { refuse } from "../host.ts";
import { performance } from "../scheduling/clock.ts";

const HEAP_BYTES = 64 * 2 ** 20;

/** The histogram holds the time between samples, which for an idle loop is the resolution. */
function monitorEventLoopDelay({ resolution = 10 } = {}): object {
  const delayNs = resolution * 1e6;
  return {
    min: delayNs,
    max: delayNs,
    mean: delayNs,
    stddev: 0,
    exceeds: 0,
    percentile: () => delayNs,
    enable: () => true,
    disable: () => true,
    reset() {},
  };
}

class PerformanceObserver {
  static readonly supportedEntryTypes = ["gc"];

  /** No garbage collection is ever reported. */
  observe({ type = "gc", entryTypes = [type] }: { type?: string; entryTypes?: string[] }): void {
    const other = entryTypes.find((entryType) => entryType !== "gc");
    if (other !== undefined) refuse(`a PerformanceObserver for "${other}"`);
  }

  disconnect(): void {}

  takeRecords(): unknown[] {
    return [];
  }
}

const constants = {
  NODE_PERFORMANCE_GC_MINOR: 1,
  NODE_PERFORMANCE_GC_MAJOR: 4,
  NODE_PERFORMANCE_GC_INCREMENTAL: 8,
  NODE_PERFORMANCE_GC_WEAKCB: 16,
};

export const perfHooks = { performance, monitorEventLoopDelay, PerformanceObserver, constants };

export const v8 = {
  getHeapStatistics: () => ({ total_heap_size: HEAP_BYTES, used_heap_size: HEAP_BYTES / 2, heap_size_limit: 2 ** 32 }),
  getHeapSpaceStatistics: () => [],
  startupSnapshot: { isBuildingSnapshot: () => false },
};
