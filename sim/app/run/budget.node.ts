/** The limits of a single run on events and memory. It has the same options as a hunt's runs, with higher defaults. */
import { setFlagsFromString, getHeapStatistics } from "node:v8";
import { runInNewContext } from "node:vm";
import { countOf, formatCount } from "../../explain/index.ts";
import { expectLargeHeap } from "./engine.node.ts";
import { wallMs } from "../../platform/clock.ts";

export interface Budget {
  readonly mostEvents: number;
  readonly memoryMiB: number;
  /** Wall time after which a handler that has not returned never will. */
  readonly stallMs: number;
}

const MIB = 2 ** 20;
/** The share of the heap that a run may use by default. The rest is left for checking its history. */
export const USUAL_SHARE = 0.8;
/** Once memory use exceeds this, the JavaScript engine is configured for a large heap. */
const LARGE_MIB = 200;

export function usualMemoryMiB(): number {
  return Math.floor((getHeapStatistics().heap_size_limit * USUAL_SHARE) / MIB);
}

/** Checks a run against its budget while it is in progress. */
export class Spending {
  readonly #budget: Budget;
  #isLarge = false;
  /** The earliest time of the next forced garbage collection. */
  #nextCleaning = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Which limit was exceeded, as a sentence; undefined if none was. */
  exceeded(steps: number): string | undefined {
    const { mostEvents, memoryMiB } = this.#budget;
    if (steps >= mostEvents) {
      return `it exceeded the limit of ${countOf(mostEvents, "event")} (raise it with --run-events)`;
    }
    if (!this.#isLarge && usedMiB() > LARGE_MIB) {
      this.#isLarge = true;
      expectLargeHeap();
    }
    if (usedMiB() <= memoryMiB || wallMs() < this.#nextCleaning) return undefined;
    this.#clean();
    return usedMiB() <= memoryMiB
      ? undefined
      : `it exceeded the limit of ${formatCount(memoryMiB)} MiB of memory (raise it with --run-memory)`;
  }

  /** Collects garbage, so that unreachable objects do not count. This takes at most 5% of the time. */
  #clean(): void {
    const begun = wallMs();
    setFlagsFromString("--expose-gc");
    (runInNewContext("gc") as () => void)();
    const ended = wallMs();
    this.#nextCleaning = ended + 20 * (ended - begun);
  }
}

export function usedMiB(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return (heap + external) / MIB;
}
