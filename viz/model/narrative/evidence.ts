/** The keys and log entries that a violation or a step is about, so that the panels can show them. */
import type { Mentions } from "../../../sim/explain/free-text.ts";
import type { ViolatedState } from "../../../sim/explain/steps/index.ts";
import type { LogAt } from "../indexing/logTrack.ts";
import { entryText } from "../layout/entries.ts";
import type { Run } from "../run.ts";
import type { Story } from "./story.ts";

/** How many of a log's last entries are searched. Going further back would read more blocks of the trace. */
const ENTRIES_SEARCHED = 300;

export function evidenceAt(run: Run, event: number): Mentions | undefined {
  const step = run.story.summary?.steps.findLast((candidate) => candidate.event === event);
  return step?.mentions ?? run.troublesAt(event)[0]?.mentions ?? (step && { names: [], values: [] });
}

/** A bare number is more likely a value or a term than a key. */
export function keysNamed(mentions: Mentions | undefined, keys: readonly string[]): string[] {
  return mentions?.names.filter((name) => !/^\d+$/.test(name) && keys.includes(name)) ?? [];
}

/** Rows from 0, ascending: the mentioned index, or else the writes of the mentioned values to the mentioned keys. */
export function rowsNamed(
  { names, values, index = 0 }: Mentions,
  logs: readonly (Pick<LogAt, "at" | "length"> & { base?: number })[],
): number[] {
  if (logs.some(({ length }) => index >= 1 && index <= length)) return [index - 1];
  const writes = new Set(names.flatMap((key) => values.map((value) => `${key} = ${value}`)));
  const rows = new Set<number>();
  for (const log of writes.size === 0 ? [] : logs) {
    for (let row = Math.max(log.base ?? 0, log.length - ENTRIES_SEARCHED); row < log.length; row += 1) {
      if (writes.has(entryText(log.at(row)))) rows.add(row);
    }
  }
  return [...rows].sort((a, b) => a - b);
}

/** The node and the field that violate an invariant, while the replay is there. A history blames no one node. */
export function violatedAt({ summary }: Pick<Story, "summary">, event: number): ViolatedState | undefined {
  return summary?.kind === "violation" && summary.steps[summary.focus]?.event === event ? summary.violated : undefined;
}
