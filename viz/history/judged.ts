/** Prepares the data for drawing a checked history, on its own page or in the replay. */
import type { LegalOrder, Verdict } from "../../sim/check/index.ts";
import { knownLevel } from "../../sim/check/index.ts";
import type { HistoryData } from "./data.ts";
import { historyData } from "./history-data.ts";
import type { JudgedHistory } from "../../sim/input/judgement.ts";

/**
 * `title` is the history's name. `brokenOff` is the line at which its file is truncated, if it is. That is added to
 * `leftOut`, the note on what the picture omits.
 */
export function pictureData(title: string, { operations, verdict, brokenOff }: JudgedHistory): HistoryData {
  const data = historyData(
    title,
    operations,
    { ...verdict, witness: listed(verdict.witness) },
    knownLevel(verdict.consistency)?.shows,
  );
  const leftOut = [data.leftOut ?? [], brokenOff === undefined ? [] : `The file ${breaksOff(brokenOff)}.`]
    .flat()
    .join(" ");
  return { ...data, ...(leftOut !== "" && { leftOut }) };
}

/** The clause for a file whose last line is incomplete. */
export function breaksOff(line: number): string {
  return `is truncated at line ${line}, which was ignored`;
}

/**
 * The limit on the entries of all witness orders. With a full order for each session, they can exceed a string's size.
 */
const MOST_ENTRIES = 5_000_000;

/**
 * Materializes a witness: the orders of operations that show the history to be valid, some of which are lazy. Returns
 * undefined if there is no witness, or if it is too long.
 */
export function listed(witness: Verdict["witness"]): Verdict["witness"] {
  let left = MOST_ENTRIES;
  const orders: LegalOrder[] = [];
  for (const { part, order } of witness ?? []) {
    left -= order.length;
    if (left < 0) return undefined;
    orders.push({ part, order });
  }
  return witness && orders;
}
