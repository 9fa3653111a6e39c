/**
 * One item of a run's timeline, such as "n1 crashes" or "n2 is elected leader in term 2". An item's type is
 * `Moment`, and reports call it a step. This file orders the items, and chooses which to show if there are too many.
 */
import { groupBy } from "../../data/group-by.ts";
import { countOf } from "../../text/units.ts";

/** The number of items that a timeline shows by default. */
export const MOST_MOMENTS = 32;
/** The maximum number of items of one kind that are collected. The rest are only counted. */
export const COLLECTED_MOMENTS = 2_000;

/** In order of importance. */
const KINDS = ["violation", "fault", "outage", "leader", "node"] as const;
export type MomentKind = (typeof KINDS)[number];

export interface Moment {
  readonly timeNs: number;
  /** The id of its event. For a step with `isAtTime`, that of any earlier event. */
  readonly event: number;
  readonly kind: MomentKind;
  /** One sentence, without a full stop. */
  readonly text: string;
  /** `end`: a fault ends. `served`: a fault did no harm. `operation`: an operation of a small run completes. */
  readonly effect?:
    | "election"
    | "decision"
    | "stepDown"
    | "loss"
    | "crash"
    | "restart"
    | "end"
    | "harm"
    | "served"
    | "operation"
    | undefined;
  /** The part of the protocol in which an election took place, if any. */
  readonly part?: string | undefined;
  /** How many events it stands for, if not one. */
  readonly count?: number;
  /** Set for harm. The higher, the worse. */
  readonly severity?: number | undefined;
  /** The default report leaves it out. */
  readonly isDetail?: boolean | undefined;
  /** It comes from the run's result, and follows all events of its instant. */
  readonly isAtTime?: true;
  /** For a harm that starts when an operation completes: the clause that this operation's step gets instead. */
  readonly clause?: string | undefined;
  /** Further lines for the replay and `explain`. */
  readonly details?: readonly string[];
}

/** Compares two items by time. */
export const inOrder = (a: Moment, b: Moment): number =>
  a.timeNs - b.timeNs || orderWithinInstant(a) - orderWithinInstant(b) || a.event - b.event;

function orderWithinInstant({ isAtTime, kind }: Moment): number {
  if (isAtTime) return 2;
  // A violation has the id of its handler's input, but must follow what that handler reports.
  return kind === "violation" ? 1 : 0;
}

/** How many items of each category are not shown. */
export type LeftOut = { [Kind in MomentKind | "decision" | "harm"]?: number };

/** Counts an item that is not shown. */
export function leaveOut(leftOut: LeftOut, { kind, effect }: Pick<Moment, "kind" | "effect">): void {
  if (effect === "served") return;
  // Decisions share the kind `leader` with elections, and harms the kind `outage` with outages. Both are counted apart.
  const category = effect === "decision" || effect === "harm" ? effect : kind;
  leftOut[category] = (leftOut[category] ?? 0) + 1;
}

/**
 * Keeps the `limit` most important items, in their original order, and adds the others to the counts of
 * `leftOutBefore`. The items of operations are always kept, and do not count towards the limit.
 */
export function withinLimit(items: readonly Moment[], limit: number, leftOutBefore: Readonly<LeftOut> = {}) {
  const dropped = new Set(byImportance(items).slice(limit));

  const leftOut = { ...leftOutBefore };
  for (const item of dropped) leaveOut(leftOut, item);
  return { moments: items.filter((item) => !dropped.has(item)), leftOut };
}

/**
 * Each kind of item has a queue, with its worst item first. Every round takes one item from each queue, so that a
 * hundred violations leave room for what led to them. Some items must wait for a later round.
 */
function byImportance(items: readonly Moment[]): Moment[] {
  const harmCount = items.filter(({ severity }) => severity).length;

  // In a run with harm, restarts and losses get their own queues, so that they need not wait like other node events.
  const queueOf = ({ kind, effect }: Moment): string => {
    const hasOwnQueue = harmCount > 0 && (effect === "restart" || effect === "loss");
    return hasOwnQueue ? effect : kind;
  };

  // The protocol's items wait for every harm, a fault that did no harm waits for all of those, and details come last.
  const roundsToWait = (item: Moment, queue: string): number => {
    if (item.isDetail) return 2 * items.length;
    if (item.effect === "served") return items.length;
    return queue === "leader" || queue === "node" ? harmCount : 0;
  };

  const candidates = items.filter(({ effect }) => effect !== "operation").sort(worstFirst);
  const turns: { item: Moment; round: number }[] = [];
  for (const [queue, queued] of groupBy(candidates, queueOf)) {
    for (const [position, item] of queued.entries()) turns.push({ item, round: position + roundsToWait(item, queue) });
  }

  turns.sort((a, b) => a.round - b.round || KINDS.indexOf(a.item.kind) - KINDS.indexOf(b.item.kind));
  return turns.map(({ item }) => item);
}

/** Details come last, and the others by severity. */
function worstFirst(a: Moment, b: Moment): number {
  if (Boolean(a.isDetail) !== Boolean(b.isDetail)) return a.isDetail ? 1 : -1;
  return (b.severity ?? 0) - (a.severity ?? 0);
}

const NOUNS = {
  violation: "violation",
  fault: "fault event",
  outage: "outage",
  leader: "leader change",
  node: "node event",
  harm: "smaller disruption",
  decision: "protocol decision",
} as const;

/** `not shown: 3 leader changes`. Empty if everything is shown. */
export function describeLeftOut(leftOut: Readonly<LeftOut>): string {
  const counts: string[] = [];
  for (const [category, noun] of Object.entries(NOUNS)) {
    const count = leftOut[category as keyof LeftOut];
    if (count) counts.push(countOf(count, noun));
  }
  return counts.length === 0 ? "" : `not shown: ${counts.join(", ")}`;
}
