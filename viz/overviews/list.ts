/** Chooses the rows in view of the list of requests or transactions: it filters them, and folds repeated ones. */
import type { ListRow } from "./data.ts";

export interface FoldedRow extends ListRow {
  /** How many equal rows it represents. */
  readonly count: number;
}

/** A row that repeats one of the last few is counted there, so that polling does not fill the list. */
const FOLD_DISTANCE = 3;

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

/** The rows that contain `word`, and the faults and restarts that explain them. `k1` does not match `k12`. */
export function filtered(rows: readonly ListRow[], word: string): readonly ListRow[] {
  if (word === "") return rows;
  const pattern = new RegExp(`${escaped(word)}${/\d$/.test(word) ? "(?!\\d)" : ""}`, "i");
  return rows.filter(
    ({ kind, who, text, result }) => kind === "fault" || kind === "startup" || pattern.test(`${who} ${text} ${result}`),
  );
}

const senderOf = ({ who, sender = who }: ListRow): string => sender;

const isRepeat = (a: ListRow, b: ListRow): boolean =>
  senderOf(a) === senderOf(b) && a.text === b.text && a.result === b.result;

/**
 * Collects up to `count` rows, starting at `from` and going by `step`, and returns them in order of time. A row that
 * repeats its sender's previous one is counted in that row, but never across a fault.
 */
export function folded(rows: readonly ListRow[], from: number, step: 1 | -1, count: number): FoldedRow[] {
  const kept: FoldedRow[] = [];
  let firstAfterFault = 0;
  for (let at = from; at >= 0 && at < rows.length && kept.length < count; at += step) {
    const row = rows[at]!;
    const place = kept.findLastIndex((earlier, index) => index >= firstAfterFault && isRepeat(earlier, row));
    if (place >= 0 && kept.length - place <= FOLD_DISTANCE && isPoll(rows, at, step)) {
      kept[place] = { ...kept[place]!, count: kept[place]!.count + 1 };
    } else kept.push({ ...row, count: 1 });
    if (row.kind === "fault") firstAfterFault = kept.length;
  }
  return step === 1 ? kept : kept.reverse();
}

/** Whether the same sender's previous row is the same. A BEGIN repeats too, but with other statements between. */
function isPoll(rows: readonly ListRow[], at: number, step: 1 | -1): boolean {
  for (let other = at - step; other >= 0 && other < rows.length; other -= step) {
    if (senderOf(rows[other]!) === senderOf(rows[at]!)) return isRepeat(rows[other]!, rows[at]!);
  }
  return false;
}
