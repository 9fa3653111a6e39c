/** When the calls and faults of a scenario with `services` start and end, in nanoseconds. */
import { faultsOf, timeOf, scriptOf, type Fields, type ScenarioData } from "../../campaign/shrink/data.ts";

export const MS = 1_000_000;
export const STEP_NS = 100 * MS;

export const roundUp = (timeNs: number): number => (Math.floor(timeNs / STEP_NS) + 1) * STEP_NS;
export const durationOf = (data: ScenarioData): number => timeOf(data["duration"]) ?? 0;
export const untilOf = (data: ScenarioData): number => timeOf(data.workload?.["until"]) ?? durationOf(data);
export const windowOf = (fault: Fields): readonly unknown[] => (fault["between"] ?? []) as readonly unknown[];
export const startOf = (fault: Fields): number => timeOf(fault["at"]) ?? timeOf(windowOf(fault)[0]) ?? 0;

/** The last bound of `2s` or `1s..2s`. */
export const latestOf = (value: unknown): number => timeOf(String(value).split("..").at(-1)) ?? 0;

export function endOf(fault: Fields): number {
  if (fault["at"] !== undefined) return latestOf(fault["at"]) + latestOf(fault["for"]);
  return timeOf(windowOf(fault)[1]) ?? 0;
}

/** When `check` can start. A fault that waits for an event without a window may begin with the last call. */
export function settledNs(data: ScenarioData): number {
  const unbounded = faultsOf(data).filter(({ when, between }) => when !== undefined && between === undefined);
  const tails = unbounded.map((fault) => untilOf(data) + latestOf(fault["after"]) + latestOf(fault["for"]));
  return Math.max(untilOf(data), ...faultsOf(data).map(endOf), ...tails);
}

export const callsOf = (data: ScenarioData): readonly Fields[] => scriptOf(data) ?? [];
