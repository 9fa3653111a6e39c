/** Runs an exploration in slices, between which it shows progress and checks time, memory and Ctrl-C. */
import { getHeapStatistics } from "node:v8";
import { Pace } from "../../run/driving/pace.ts";
import { lastHandler } from "../../run/driving/whereabouts.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { countOf, formatBytes, formatCount, formatTime } from "../../explain/index.ts";
import type { Exploration } from "../../explore/exploration.ts";
import { summaryOf } from "../../explore/result.ts";
import type { Caller } from "../caller.ts";
import { expectLargeHeap } from "../run/engine.node.ts";
import { throwWithAdvice } from "../run/handler-guard.node.ts";

export interface Limits {
  readonly timeMs: number;
  readonly memoryBytes: number;
  /** The longest that a handler or an invariant may take, in CPU time. */
  readonly stallMs: number;
}

const MIB = 1024 * 1024;
const FIRST_PROGRESS_MS = 1000;
/** An estimate of the most new states that one expanded state adds. */
const FAN_OUT = 10;

/** Advances the exploration until it ends, reaches a limit or is interrupted. The results stay in `exploration`. */
export async function searchWithin(
  exploration: Exploration,
  limits: Limits,
  caller: Caller,
): Promise<{ wallTimeMs: number; interrupted?: true }> {
  expectLargeHeap();
  const begunMs = performance.now();
  const pace = new Pace();
  const guard = watchdog(limits.stallMs, { onStop: throwWithAdvice });
  let isInterrupted = false;
  const release = caller.onInterrupt(() => {
    isInterrupted = true;
    exploration.stop("it was interrupted");
  });
  const describeHandler = () => `${lastHandler()}, or an invariant after it`;
  const advance = () => exploration.advance(pace.steps);
  try {
    // `guard` runs one slice under the watchdog, and returns whether there is more to do. `pace` sizes the slices.
    for (let sliceMs = begunMs; guard(advance, describeHandler); sliceMs = performance.now()) {
      pace.took(performance.now() - sliceMs);
      const elapsedMs = performance.now() - begunMs;
      const reason = exceeded(limits, elapsedMs, growthOf(exploration, FAN_OUT * pace.steps));
      if (reason !== undefined) exploration.stop(reason);
      if (elapsedMs >= FIRST_PROGRESS_MS) caller.progress(progressOf(exploration));
      await new Promise((resolve) => setImmediate(resolve));
    }
  } finally {
    caller.progress("");
    release();
  }
  return { wallTimeMs: Math.round(performance.now() - begunMs), ...(isInterrupted ? { interrupted: true } : {}) };
}

/** The bytes that the search's tables would allocate to hold this many more states. */
const growthOf = ({ round }: Exploration, states: number): number =>
  round.search.growthBytes(states) + (round.stuck?.continuations.growthBytes(states) ?? 0);

function usedBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return heap + buffers;
}

/** Why the search must stop, or undefined. `growthBytes` is what the next slice may allocate at once. */
function exceeded({ timeMs, memoryBytes }: Limits, elapsedMs: number, growthBytes: number): string | undefined {
  if (elapsedMs >= timeMs) return `it reached the time limit of ${formatTime(timeMs * 1e6)} (raise it with --time)`;
  if (usedBytes() + growthBytes > memoryBytes) {
    return `it reached the memory limit of ${formatCount(memoryBytes / MIB)} MiB (raise it with --memory)`;
  }
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  if (used > 0.8 * limit) {
    return "Node.js is about to run out of heap (raise it with NODE_OPTIONS=--max-old-space-size=MIB)";
  }
  return undefined;
}

function progressOf({ round }: Exploration): string {
  const { search } = round;
  const { depth } = summaryOf(round);
  const waiting = formatCount(search.states - search.expanded);
  return `  depth ${depth}  ${countOf(search.states, "state")}  ${waiting} in the queue  ${formatBytes(usedBytes())}`;
}
