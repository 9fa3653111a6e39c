/**
 * Decides what a server retransmits to its successor, each time that the successor reports the length of its history.
 *
 * The paper's links are reliable. Here a successor that stops advancing has either lost an update or is still receiving
 * it, and its reports do not say which. So at most one "copy", a bulk retransmission of all that it lacks, is sent from
 * each position. After that only single updates are sent, which queue behind a copy that is in flight, and overtake
 * one that was lost.
 */

/** The longest wait before a copy, and between two single updates, counted in reports. */
const MAX_WAIT = 16;

export interface Resending {
  /** The successor's length in its last report. */
  readonly length: number;
  /** For how many reports it has been behind at that length. */
  readonly stalled: number;
  /** How many such reports count as a loss. */
  readonly wait: number;
  /** The end of the copy that was sent from `length`, if there is one. */
  readonly copiedTo: number | null;
}

export const NO_RESENDING: Resending = { length: 0, stalled: 0, wait: 1, copiedTo: null };

export type Resend = "nothing" | "one update" | "all";

/** After the first report of a configuration, the successor is sent all that it lacks. */
export const firstCopy = (length: number, senderLength: number): Resending =>
  length < senderLength ? { length, stalled: 0, wait: 2, copiedTo: senderLength } : { ...NO_RESENDING, length };

const isPowerOfTwo = (count: number): boolean => (count & (count - 1)) === 0;

/**
 * Returns the new state and what to retransmit, after a report of `length` updates. If the successor stays behind at
 * one length with `wait: 1`, it gets a copy at once, and then single updates 2, 4, 8, 16, 32, 48… reports later.
 */
export function afterReport(
  before: Resending,
  length: number,
  isBehind: boolean,
  senderLength: number,
): [Resending, Resend] {
  const { wait, copiedTo } = before;
  if (length !== before.length) {
    // If less than the copy has arrived, the link may only be slow, so the longer wait stays.
    const hasCopyArrived = copiedTo !== null && length >= copiedTo;
    return [{ ...NO_RESENDING, length, wait: hasCopyArrived ? 1 : wait }, "nothing"];
  }

  const stalled = isBehind ? before.stalled + 1 : 0;
  if (stalled < wait) return [{ ...before, stalled }, "nothing"];
  if (copiedTo === null) {
    return [{ length, stalled: 0, wait: Math.min(2 * wait, MAX_WAIT), copiedTo: senderLength }, "all"];
  }
  return [{ ...before, stalled }, isPowerOfTwo(stalled) || stalled % MAX_WAIT === 0 ? "one update" : "nothing"];
}
