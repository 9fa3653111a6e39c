/**
 * Filters the differences from a passing rerun if the assertion failed midway, in `client` or `always`. Most of them
 * then only show that work is still in progress. A missing member counts only if it was popped and then dropped.
 */
import { hasGoneWrong } from "../data/suspects.ts";
import { MAX_VALUES, shortValue, type WrongValue } from "./results.ts";
import { dataOf, includesValue, type ComparedRun } from "./runs.ts";

/** Whether the last write that had the member was a pop whose reply was lost, or one whose process then died. */
function isDropped(id: string, { writes }: ComparedRun, atNs: number): boolean {
  const [last] = writes
    .filter((write) => write.sent.timeNs <= atNs && includesValue(new Set(dataOf(write)), id))
    .sort((a, b) => b.order - a.order);
  if (last === undefined || !last.accesses.some(({ verb }) => verb === "take")) return false;
  return hasGoneWrong(last) || (last.work.interruption?.timeNs ?? Infinity) <= atNs;
}

/** The members that were dropped, and beside them the repeated ones. Empty if none was dropped. */
export function lostSoFar(wrong: readonly WrongValue[], atNs: number): WrongValue[] {
  const lost = wrong.flatMap((value): WrongValue[] => {
    if (value.fact.type !== "missing") return [];
    const ids = value.ids.filter((id) => isDropped(id, value.source.failed, atNs));
    const fact = { ...value.fact, values: ids.slice(0, MAX_VALUES).map(shortValue), count: ids.length };
    return ids.length === 0 ? [] : [{ ...value, ids, fact }];
  });
  return lost.length === 0 ? [] : [...lost, ...wrong.filter(({ fact }) => fact.type === "repeated")];
}
