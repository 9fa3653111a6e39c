/**
 * What the assertions that programs write to SPLITBRAIN_ASSERTIONS add to a run's result: how often each held or
 * failed, and the lines that could not be parsed. Both arrive as the supervisor's notes.
 */
import { countOf, formatInstant } from "../../explain/index.ts";
import type { AssertionCount } from "../../runtime/assertions.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { ServicesResult } from "../../result/services.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";

function unreadableText(notes: readonly TimedNote[], isInterrupted: boolean): string | undefined {
  const lines = notes
    .filter((note) => note.type === "unreadable")
    .filter((note) => note.isInterrupted === isInterrupted);
  if (lines[0] === undefined) return undefined;
  const { node, atNs, line, reason } = lines[0];
  const first = `first, from ${node} at ${formatInstant(atNs)}, because ${plainText(reason)}: ${plainText(line)}`;
  return `${countOf(lines.length, "line")} in SPLITBRAIN_ASSERTIONS could not be understood; ${first}`;
}

/** An unreadable line makes the verdict unknown, because it may have been a failed assertion. */
export function judgeRecords(notes: readonly TimedNote[]): ExpectationResult[] {
  const detail = unreadableText(notes, false);
  return detail === undefined ? [] : [{ name: "records", verdict: "unknown", detail }];
}

/** Only a warning for a line that a program was still writing when it was stopped. */
export const warningsOfRecords = (notes: readonly TimedNote[]): string[] =>
  [unreadableText(notes, true)].filter((text) => text !== undefined);

export function namedAssertions(notes: readonly TimedNote[]): Pick<ServicesResult, "namedAssertions"> {
  const sums = new Map<string, AssertionCount>();
  for (const count of notes.flatMap((note) => (note.type === "assertions" ? note.counts : []))) {
    const key = `${count.kind} ${count.name}`;
    const { held = 0, failed = 0, ...known } = sums.get(key) ?? {};
    sums.set(key, { ...count, ...known, held: held + count.held, failed: failed + count.failed });
  }
  return sums.size === 0 ? {} : { namedAssertions: [...sums.values()] };
}
