/**
 * The keys and log entries that a violation or a step is about, so that the panels can show them. They come from its
 * `Mentions`: the names, values and log index that occur in its text.
 */
import type { Mentions } from "../../../sim/explain/free-text.ts";
import type { ViolatedState } from "../../../sim/explain/steps/index.ts";
import { formatInstant } from "../../../sim/text/times.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import type { LogAt } from "../indexing/logTrack.ts";
import { entryText } from "../layout/entries.ts";
import type { Run } from "../run.ts";
import type { Story } from "./story.ts";

/** How many of a log's last entries are searched. Going further back would read more blocks of the trace. */
const ENTRIES_SEARCHED = 300;

/** The mentions of the step at this event, or else of the first failure there. Undefined if there is neither. */
export function evidenceAt(run: Run, event: number): Mentions | undefined {
  const step = run.story.summary?.steps.findLast((candidate) => candidate.event === event);
  const mentions = step?.mentions ?? run.troublesAt(event)[0]?.mentions;
  if (mentions !== undefined) return mentions;
  return step && { names: [], values: [] };
}

/** The mentioned names that are keys. A bare number is left out, because it is more likely a value or a term. */
export function keysNamed(mentions: Mentions | undefined, keys: readonly string[]): string[] {
  const names = mentions?.names ?? [];
  return names.filter((name) => !/^\d+$/.test(name) && keys.includes(name));
}

/** Rows from 0, ascending: the mentioned index, or else the writes of the mentioned values to the mentioned keys. */
export function rowsNamed(
  { names, values, index = 0 }: Mentions,
  logs: readonly (Pick<LogAt, "at" | "length"> & { base?: number })[],
): number[] {
  // A mentioned index counts from 1.
  const isIndexInLog = index >= 1 && logs.some(({ length }) => index <= length);
  if (isIndexInLog) return [index - 1];

  const writes = new Set(names.flatMap((key) => values.map((value) => `${key} = ${value}`)));
  if (writes.size === 0) return [];

  const rows = new Set<number>();
  for (const log of logs) {
    const firstRow = Math.max(log.base ?? 0, log.length - ENTRIES_SEARCHED);
    for (let row = firstRow; row < log.length; row += 1) {
      if (writes.has(entryText(log.at(row)))) rows.add(row);
    }
  }
  return [...rows].sort((a, b) => a - b);
}

/** The fields that violate an invariant, the last to change first. Empty for other failures, which name no node. */
export function violatedStates({ summary }: Pick<Story, "summary">): readonly ViolatedState[] {
  if (summary?.kind !== "violation" || summary.violated === undefined) return [];
  return [summary.violated, ...(summary.checked ?? [])];
}

const isViolationAt = ({ summary }: Pick<Story, "summary">, event: number): boolean =>
  summary?.steps[summary.focus]?.event === event;

/** Whether this is the violation's event, and the check read this node, or this field of it. */
export function isViolatedAt(story: Pick<Story, "summary">, event: number, node?: string, field?: string): boolean {
  if (!isViolationAt(story, event)) return false;
  return violatedStates(story).some((state) => state.node === node && (field === undefined || state.field === field));
}

/** Such as `25.520s (5s behind)`. Undefined unless an invariant that reads the time is violated at this event. */
export function clockTextAt(story: Pick<Story, "summary">, event: number, node: string): string | undefined {
  const clock = isViolationAt(story, event) ? story.summary!.clocks?.find((each) => each.node === node) : undefined;
  if (clock === undefined) return undefined;

  const { timeNs, aheadNs } = clock;
  const error = aheadNs === 0 ? "" : ` (${formatDuration(Math.abs(aheadNs))} ${aheadNs > 0 ? "ahead" : "behind"})`;
  return formatInstant(timeNs) + error;
}
