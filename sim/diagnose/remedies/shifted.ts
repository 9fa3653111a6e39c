/** Whether a change that lowers a count of bad outcomes only has the same work end badly under another name. */
import { formatCount, listOf } from "../../explain/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { RunResult } from "../../result/result.ts";

export interface Count {
  readonly metric: string;
  readonly before: number;
  readonly after: number;
}

export interface Shift {
  readonly lowered: Count;
  readonly raised: readonly Count[];
}

const OF_OPERATIONS = ["operations.fail", "operations.info"];

/** Undefined if the harm as a whole fell by at least half of what `metric` did. Overdue work counts as harm. */
export function shiftOf(metric: string, protocol: AnyProtocol, before: RunResult, after: RunResult): Shift | undefined {
  const countOf = (name: string): Count => ({
    metric: name,
    before: before.metrics[name] ?? 0,
    after: after.metrics[name] ?? 0,
  });
  const rise = (count: Count): number => count.after - count.before;
  const declared = Object.entries(protocol.metrics ?? {}).flatMap(([name, { harm }]) =>
    harm === true ? [`${name}.count`] : [],
  );
  const endings = (before.work ?? []).flatMap(({ name }) => [`work.${name}.failed`, `work.${name}.lost`]);
  const harms = [OF_OPERATIONS, declared, endings].find((names) => names.includes(metric));
  const lowered = countOf(metric);
  if (harms === undefined || rise(lowered) >= 0) return undefined;
  const overdue = (before.work ?? []).map(({ name }) => countOf(`work.${name}.overdue`));
  const counts = [...harms.map(countOf), ...overdue];
  const total = counts.reduce((sum, count) => sum + rise(count), 0);
  return 2 * total <= rise(lowered) ? undefined : { lowered, raised: counts.filter((count) => rise(count) > 0) };
}

export function shiftText({ lowered, raised }: Shift): string {
  const range = ({ before, after }: Count): string => `from ${formatCount(before)} to ${formatCount(after)}`;
  const rises = raised.map((count) => `${count.metric} rises ${range(count)}`);
  return `${lowered.metric} falls ${range(lowered)}, but ${listOf(rises)}`;
}
