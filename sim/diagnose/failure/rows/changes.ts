/** Which of a call's changes its row shows: the most important first, under the names that an invariant reads. */
import { equal } from "../../../protocol.ts";
import { codeOf, effectsOf, isLost, isRestart, type Call } from "../handlers/calls.ts";
import { entryAt } from "../handlers/entries.ts";
import { shownWrites, withPart } from "../handlers/shown.ts";
import type { Write } from "../handlers/writes.ts";
import type { Findings, Focus } from "./focus.ts";
import { changeText, hasLargeState, isSetback, movesBackwards, onlyTracksRequest } from "./values.ts";

export interface RowChange {
  /** The change in the state itself, which has a source line. */
  readonly write: Write;
  /** Whether it changes a list that the failed check can see. */
  readonly isCheckedList: boolean;
  text(room: number): string;
}

/** Why a change is worth showing, the best reason first. A hidden field is one that `inspect` leaves out. */
const REASONS = [
  "backwards",
  "decisive",
  "checked",
  "hiddenButChecked",
  "cause",
  "decidedLaterCall",
  "smallState",
  "scalar",
] as const;
type Reason = (typeof REASONS)[number];

/** So many changes of a large state fill a line, unless the check reads more. */
export const FEW_CHANGES = 2;

export const isDurable = ({ failure }: Findings, call: Call, { field }: Write): boolean =>
  codeOf(failure.protocol, call).durable?.includes(field) === true;

/** A value that a call stores says more than a slot that it frees. */
const isEmptied = ({ after }: Write): boolean => after === undefined || after === null;

export function changesOf(call: Call, findings: Findings, focus: Focus): RowChange[] {
  // A client's note of an operation says less than its start or its result does.
  const isStartOrEnd = call.hook === "onOperation" || effectsOf(call, "complete").length > 0;
  if (call.isClient && isStartOrEnd) return [];

  const ranked = call.writes
    .flatMap((write) => {
      const visible = shownWrites(findings.failure.protocol, call, write);
      const reason = reasonFor(write, visible.length > 0, call, findings, focus);
      if (reason === undefined) return [];
      return (visible.length > 0 ? visible : [write]).map((shown) => ({ write, shown, rank: REASONS.indexOf(reason) }));
    })
    .sort((a, b) => a.rank - b.rank || Number(isEmptied(a.shown)) - Number(isEmptied(b.shown)));

  const worthShowing = ranked.filter(({ rank, shown }, position) => {
    if (REASONS[rank] === "scalar") return ranked[0]!.rank === rank && position < FEW_CHANGES;
    if (position === 0 || !hasLargeState(call) || rank <= REASONS.indexOf("checked")) return true;
    return position < FEW_CHANGES && shown.segments.length === 0;
  });

  return worthShowing.map(({ write, shown }) => {
    const named = { ...shown, field: withPart(call, shown.field) };
    const text = (room: number): string => changeText(named, room, findings.times, lossReasonOf(write, call, findings));
    return { write, isCheckedList: focus.checked.has(write) && Array.isArray(shown.after), text };
  });
}

/** A restart's row has both what the crash took and what `onStart` took back, and a reader must tell them apart. */
function lossReasonOf(write: Write, call: Call, findings: Findings): string | undefined {
  if (isLost(write, call)) return isDurable(findings, call, write) ? "not on disk" : "not durable";

  const wasRecovered = isRestart(call) && equal(entryAt(call.booted, write), write.before);
  return wasRecovered && isSetback(write) ? "by onStart" : undefined;
}

function reasonFor(write: Write, isVisible: boolean, call: Call, findings: Findings, focus: Focus): Reason | undefined {
  const isChecked = focus.checked.has(write);
  const isSmall = !hasLargeState(call);
  if (movesBackwards(call, write) && (isChecked || (isVisible && isDurable(findings, call, write)))) return "backwards";
  if (focus.decisive.has(write)) return isVisible ? "decisive" : "hiddenButChecked";
  if (isChecked) return isVisible ? "checked" : "hiddenButChecked";
  if (focus.causing.has(write)) return "cause";

  const hasDecided = focus.deciding.has(write);
  if (hasDecided && (isVisible || isSetback(write))) return "decidedLaterCall";

  const takesBack = isSetback(write) || write.direction === "shortens";
  if (isSmall && !onlyTracksRequest(write) && (isVisible || takesBack || hasDecided)) return "smallState";

  const isScalar = write.segments.length === 0 && typeof write.after !== "object";
  return isVisible && isScalar ? "scalar" : undefined;
}
