/**
 * Compares one row of an assessment (the effect of one kind of fault) before and after a remedy (a change of
 * settings).
 *
 * Each figure is a `Range` over the seeds, `[least, most]`, and a difference within that spread does not count.
 * Every `compare` function is negative if its first argument is better (smaller), positive if it is worse, and 0 if
 * there is no clear difference. `isGuaranteed` means that the protocol guarantees the absence of that harm.
 */
import { MIN_OUTAGE_NS } from "../../metrics/outages/outage.ts";
import { compareFigures } from "../../record/difference.ts";
import { RECOVERIES, type AssessedOutage, type AssessedRow, type Range } from "./rows.ts";

export const FIGURES = ["lost", "writes", "reads", "stale", "notRejoined", "discarded", "consumers"] as const;
export type Figure = (typeof FIGURES)[number];

export interface RowChange {
  readonly row: string;
  readonly figure: Figure;
  readonly isGain: boolean;
}

/** `resolution` is the smallest difference that counts. */
function compareRanges(a: Range, b: Range, resolution: number): number {
  const figureOf = ([least, most]: Range) => ({ type: "range" as const, least, most, resolution });
  return compareFigures(figureOf(a), figureOf(b));
}

/**
 * A difference of this many writes may be chance: they can be in flight at the fault with one seed, and not
 * another.
 */
const FEW_WRITES = 4;

/** A loss that only some seeds have may be absent by chance, so the ranges must not overlap. */
function compareCounts(a: Range, b: Range): number {
  const areDisjoint = a[1] < b[0] || b[1] < a[0];
  return areDisjoint ? compareRanges(a, b, FEW_WRITES) : 0;
}

/**
 * The age of stale reads varies with the random keys. So a row is better only if it has none, and the other has
 * some.
 */
function compareStaleness({ stale: a }: AssessedRow, { stale: b }: AssessedRow, noiseNs: number): number {
  const isBetter = (candidate: typeof a, other: typeof a): boolean => {
    if (candidate.isGuaranteed) return other.ageNs[1] > 0;
    return candidate.ageNs[1] === 0 && other.ageNs[0] > noiseNs;
  };
  return Number(isBetter(b, a)) - Number(isBetter(a, b));
}

/**
 * Higher is worse. 0: the outage ends by itself. 1 and 2: a partial or a total outage lasts until the repair.
 * 3 and 4: a partial or a total outage never ends.
 */
const rankOf = ({ recovery, partial }: AssessedOutage): number =>
  Math.max(2 * RECOVERIES.indexOf(recovery), 2 * RECOVERIES.indexOf(partial?.recovery ?? "itself") - 1);

function compareOutages(a: AssessedOutage | null, b: AssessedOutage | null, noiseNs: number): number {
  if (a === null || b === null) return 0;
  if (rankOf(a) !== rankOf(b) || a.recovery !== "itself") return rankOf(a) - rankOf(b);

  // Both end by themselves, so compare the longer of each one's total and partial outage.
  const longest = ({ wholeNs, partial }: AssessedOutage): Range =>
    partial?.recovery === "itself"
      ? [Math.max(wholeNs[0], partial.lengthNs[0]), Math.max(wholeNs[1], partial.lengthNs[1])]
      : wholeNs;
  return compareRanges(longest(a), longest(b), noiseNs);
}

function compareLosses({ lost: a, runs }: AssessedRow, { lost: b }: AssessedRow): number {
  if (a === null || b === null) return 0;

  // A loss is systematic if it occurs with every seed. With only one or two seeds, the lost writes must also span
  // some time.
  const isSystematic = ({ count, spanNs = [0, 0] }: typeof a): boolean =>
    count[0] > 0 && (runs > 2 || spanNs[0] > MIN_OUTAGE_NS);
  const avoidsLoss = (loss: typeof a, other: typeof a): boolean =>
    loss.isGuaranteed || (loss.count[1] === 0 && isSystematic(other));
  if (avoidsLoss(a, b) || avoidsLoss(b, a)) return Math.sign(a.count[1] - b.count[1]);

  // A loss is worse if it includes the run's first writes, and if it goes on until the repair.
  const extentOf = (loss: typeof a): number => Number(loss.isFromStart) + Number(loss.isUntilRepair);
  const bothAlwaysLose = a.count[0] > 0 && b.count[0] > 0;
  const extentDifference = bothAlwaysLose ? extentOf(a) - extentOf(b) : 0;
  return extentDifference || compareCounts(a.count, b.count);
}

/**
 * The figures of a row that the remedy clearly improves or worsens.
 * `gapNs`: the time between two operations, which limits how exactly an outage is known.
 */
export function changesOf(before: AssessedRow, after: AssessedRow, gapNs: number): RowChange[] {
  if (before.runs === 0 || after.runs === 0) return [];
  if (before.notModelled || after.notModelled) return [];

  const noiseNs = Math.max(2 * gapNs, 2.5 * MIN_OUTAGE_NS);
  const differences: Record<Figure, number> = {
    lost: compareLosses(after, before),
    writes: compareOutages(after.writes, before.writes, noiseNs),
    reads: compareOutages(after.reads, before.reads, noiseNs),
    stale: compareStaleness(after, before, noiseNs),
    discarded: compareCounts(after.discarded, before.discarded),
    consumers: compareOutages(after.consumers ?? null, before.consumers ?? null, noiseNs),
    notRejoined: after.notRejoined - before.notRejoined,
  };
  return FIGURES.flatMap((figure) =>
    differences[figure] === 0 ? [] : { row: before.name, figure, isGain: differences[figure] < 0 },
  );
}
