/** The limits of a single run on events and memory. It has the same options as a hunt's runs, with higher defaults. */
import { countOf, formatCount } from "../../explain/index.ts";
import { expectLargeHeap } from "./engine.node.ts";
import { heapLimitMiB, MemoryLimit, usedMiB } from "../../platform/memory.ts";

export interface Budget {
  readonly mostEvents: number;
  readonly memoryMiB: number;
  /** The CPU time after which a handler that has not returned never will. */
  readonly stallMs: number;
}

/** The share of the heap that a run may use by default. The rest is left for checking its history. */
export const USUAL_SHARE = 0.8;
/** Once memory use exceeds this, the JavaScript engine is configured for a large heap. */
const LARGE_MIB = 200;

export function usualMemoryMiB(): number {
  return Math.floor(heapLimitMiB() * USUAL_SHARE);
}

/** Checks a run against its budget while it is in progress. */
export class Spending {
  readonly #budget: Budget;
  readonly #memory: MemoryLimit;
  #isLarge = false;

  constructor(budget: Budget) {
    this.#budget = budget;
    this.#memory = new MemoryLimit(budget.memoryMiB);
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
    if (!this.#memory.isExceeded()) return undefined;
    return `it exceeded the limit of ${formatCount(memoryMiB)} MiB of memory (raise it with --run-memory)`;
  }
}
