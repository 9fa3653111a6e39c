/**
 * Shrinks a failure whose last operation belongs to a burst (a `load` fault), and had to meet a short moment, such as
 * the first milliseconds of a new leader.
 *
 * Removing an operation before a fault moves that moment, because the servers then sample other timeouts. Removing one
 * that a recovering cluster refuses usually does not. So there are two steps:
 *
 * 1. `repeatedInBurst` keeps only the operations that the failure names, and repeats the last throughout the burst.
 * 2. `lastRepeats` keeps the repeat that failed, and as few as possible before it.
 */
import { faultsOf, timeOf, timeText, type Fields, type ScenarioData } from "../../campaign/shrink/data.ts";
import { endOf, MS, startOf } from "./service-times.ts";

/** The repeats are this much denser than the burst, which may have hit the short time window only by coincidence. */
const DENSITY = 2;
const KEPT_REPEATS = [1, 4, 16];

export interface Repeated {
  /** The operations that come before the repeats. */
  readonly earlier: readonly Fields[];
  readonly repeats: readonly Fields[];
}

/** Undefined unless the last of `calls` starts during a burst that has a duration. */
export function repeatedInBurst(data: ScenarioData, calls: readonly Fields[]): Repeated | undefined {
  const last = calls.at(-1);
  if (last === undefined) return undefined;

  const isAroundLast = (fault: Fields): boolean => startOf(fault) <= startOf(last) && startOf(last) < endOf(fault);
  const burst = faultsOf(data).find((fault) => "load" in fault && "at" in fault && isAroundLast(fault));
  if (burst?.["operations"] === undefined) return undefined;

  const earlier = calls.slice(0, -1);
  const burstGapMs = (timeOf(burst["for"]) ?? 0) / MS / Number(burst["operations"]);
  const gapNs = Math.max(1, Math.floor(burstGapMs / DENSITY)) * MS;

  const repeats: Fields[] = [];
  const fromNs = Math.max(startOf(burst), ...earlier.map(startOf));
  for (let atNs = fromNs + gapNs; atNs <= endOf(burst); atNs += gapNs) repeats.push({ ...last, at: timeText(atNs) });
  return repeats.length === 0 ? undefined : { earlier, repeats };
}

/** Scripts that end with the operation at `failedIndex`, the shortest first. The repeats start at `firstRepeat`. */
export function lastRepeats(script: readonly Fields[], firstRepeat: number, failedIndex: number): Fields[][] {
  return KEPT_REPEATS.map((count) => {
    const firstKept = Math.max(firstRepeat, failedIndex + 1 - count);
    return [...script.slice(0, firstRepeat), ...script.slice(firstKept, failedIndex + 1)];
  });
}
