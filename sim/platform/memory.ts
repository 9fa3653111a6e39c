/** How much memory this process uses, and whether that is over a limit once its garbage is collected. */
import { wallMs } from "./clock.ts";
import { builtin } from "./machine.ts";

const MIB = 2 ** 20;
/** A collection is put off only while the use is below this multiple of the limit, because the heap ends soon after. */
const MAX_OVERSHOOT = 1.1;

export function usedMiB(): number {
  const { used_heap_size: heap, external_memory: external } = builtin("v8").getHeapStatistics();
  return (heap + external) / MIB;
}

/** The size at which Node.js aborts. V8's figure includes the young generation, which can exceed a small stated size. */
export function heapLimitMiB(): number {
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ");
  const stated = [...flags.matchAll(/--max.old.space.size=(\d+)/g)].at(-1)?.[1];
  return Math.min(builtin("v8").getHeapStatistics().heap_size_limit / MIB, Number(stated) || Infinity);
}

export class MemoryLimit {
  readonly #limitMiB: number;
  #nextCollectionMs = 0;

  constructor(limitMiB: number) {
    this.#limitMiB = limitMiB;
  }

  isExceeded(): boolean {
    const share = usedMiB() / this.#limitMiB;
    if (share <= 1) return false;
    if (share < MAX_OVERSHOOT && wallMs() < this.#nextCollectionMs) return false;

    this.#collectGarbage();
    return usedMiB() > this.#limitMiB;
  }

  /** Near the limit, this takes at most 5% of the time. */
  #collectGarbage(): void {
    const startMs = wallMs();
    builtin("v8").setFlagsFromString("--expose-gc");
    (builtin("vm").runInNewContext("gc") as () => void)();
    const endMs = wallMs();
    this.#nextCollectionMs = endMs + 20 * (endMs - startMs);
  }
}
