/** The keys and log entries that a violation or a step names, so that the panels can show them. */
import { tokensOf } from "../../../sim/explain/steps/topic.ts";
import type { LogAt } from "../indexing/logTrack.ts";
import { entryText } from "../layout/entries.ts";
import type { Run } from "../run.ts";

/** Each look further back takes another block of the trace. */
const ENTRIES_SEARCHED = 300;

/** The message of the first violation at an event, or else the text of its step. */
export function evidenceAt(run: Run, event: number): string | undefined {
  return run.troublesAt(event)[0]?.message ?? run.story.summary?.steps.findLast((step) => step.event === event)?.text;
}

/** In the order of the text. A bare number is more likely a value or a term than a key. */
export function keysNamed(text: string | undefined, keys: readonly string[]): string[] {
  return tokensOf(text ?? "").filter((token) => !/^\d+$/.test(token) && keys.includes(token));
}

/** Rows from 0, ascending: the index that the text names, or else the writes of the key and the values that it names. */
export function rowsNamed(text: string, logs: readonly (Pick<LogAt, "at" | "length"> & { base?: number })[]): number[] {
  const index = Number(/\b(?:index|slot|entry) (\d+)\b/.exec(text)?.[1]);
  if (logs.some(({ length }) => index >= 1 && index <= length)) return [index - 1];
  const values = [...text.matchAll(/(?:returned|returns|write of|=) ([\w-]+)/g)].map(([, value]) => value);
  const writes = new Set(tokensOf(text).flatMap((key) => values.map((value) => `${key} = ${value}`)));
  const rows = new Set<number>();
  for (const log of writes.size === 0 ? [] : logs) {
    for (let row = Math.max(log.base ?? 0, log.length - ENTRIES_SEARCHED); row < log.length; row += 1)
      if (writes.has(entryText(log.at(row)))) rows.add(row);
  }
  return [...rows].sort((a, b) => a - b);
}
