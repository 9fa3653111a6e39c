/** Workloads that spend their operations in short bursts, at the instants when they can do or see the most. */
import type { Dice } from "../../../scenario/random/dice.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { factor } from "../design.ts";

export interface Burst {
  readonly atMs: number;
  readonly lengthMs: number;
  readonly operations: number;
}

/** Operations in a probe. */
export const PROBE = factor("probe", [4, 8, 8, 14]);
const MAX_PROBES = 12;

/**
 * A burst ends at some of the instants when a fault starts or ends. It sees what the old state of the network has led
 * to, and its last operations are in progress when that changes.
 */
export function probes({ choose, timescaleMs }: RunContext, changesMs: readonly number[], dice: Dice): Burst[] {
  return dice
    .some([...new Set(changesMs)], MAX_PROBES)
    .sort((a, b) => a - b)
    .map((changeMs) => {
      const lengthMs = Math.ceil(timescaleMs * dice.pick([0.05, 0.3, 0.3]));
      return { atMs: changeMs - Math.floor(lengthMs * dice.pick([1, 1, 0.5])), lengthMs, operations: choose(PROBE) };
    });
}

/** The workload within the window, as stages: their lengths in milliseconds, and their operations per millisecond. */
export function burstStages(bursts: readonly Burst[], window: FaultWindow): (readonly [number, number])[] {
  const stages: (readonly [number, number])[] = [];
  let nowMs = window.fromMs;
  for (const { atMs, lengthMs, operations } of bursts) {
    const startMs = Math.max(nowMs, atMs);
    const endMs = Math.min(window.untilMs, startMs + lengthMs);
    stages.push([Math.min(startMs, endMs) - nowMs, 0], [endMs - startMs, operations / lengthMs]);
    nowMs = endMs;
  }
  return [...stages, [window.untilMs - nowMs, 0] as const].filter(([lengthMs]) => lengthMs >= 1);
}
