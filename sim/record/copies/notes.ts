/** What the replicas' states showed, as a result stores it. An operation's id is its `invoke` event. */
import { bisect } from "../../data/bisect.ts";

export type { ConflictRule } from "../../protocol/observation/copies.ts";

/** Each pair is the first and last id of consecutive operations of the workload. The pairs are in ascending order. */
export type IdRanges = readonly (readonly [first: number, last: number])[];

/** What removed a write's last copy. `dropped`: a running node deleted it, or replaced it with an older version. */
export type Erasure = "crash" | "lostDisk" | "rollback" | "dropped";

export interface WriteLoss {
  /**
   * - `abandoned`: `nodes` still have it, but the leader of a later epoch does not.
   * - `stranded`: only `nodes` have it, and they are down.
   * - `expired`: retention deleted it before any consumer had read it.
   * - `undone`: its key ends with the value of an earlier write.
   * - Otherwise `nodes` has the node that lost the last copy, and any that crashed together with it.
   */
  readonly how: Erasure | "abandoned" | "stranded" | "expired" | "undone";
  readonly nodes: readonly string[];
  /** When the last copy was erased. */
  readonly atNs?: number;
}

/** Why a write lost to one that was acknowledged before it began. `timestamp`: no difference of clocks explains it. */
export type UndoCause =
  | { readonly by: "retry"; readonly node: string }
  | { readonly by: "clock"; readonly node: string; readonly aheadOf: string; readonly aheadNs: number }
  | { readonly by: "timestamp" };

export type WriteGroup<Fact> = Fact & { readonly count: number; readonly ids: IdRanges };

export interface CopyNotes {
  /** The writes that `writes.lost` counts, grouped by cause. A loss that only the final values show is in no group. */
  readonly losses: readonly WriteGroup<WriteLoss>[];
  readonly undone: readonly WriteGroup<UndoCause>[];
  /** The running nodes that still have abandoned writes at the end. */
  readonly diverged: readonly { readonly replica: string; readonly writes: number }[];
  /** With version vectors: for each stale read, the oldest update that the answering node lacked. */
  readonly missed?: readonly (readonly [read: number, update: number])[];
}

/** `rowOf` is an operation's position in the workload. */
export function rangesOf(ids: readonly number[], rowOf: (id: number) => number | undefined): IdRanges {
  const ranges: [number, number][] = [];
  let previous = NaN;
  for (const id of ids.toSorted((a, b) => a - b)) {
    const row = rowOf(id) ?? NaN;
    if (row === previous + 1) ranges.at(-1)![1] = id;
    else ranges.push([id, id]);
    previous = row;
  }
  return ranges;
}

export const isInRanges = (ranges: IdRanges, id: number): boolean =>
  (ranges[firstWhere(ranges, ([, last]) => last >= id)]?.[0] ?? Infinity) <= id;

/** The position of the first item that passes a test which all later ones pass too, or the list's length. */
export function firstWhere<Item>(list: readonly Item[], test: (item: Item) => boolean): number {
  return bisect(0, list.length, (at) => !test(list[at]!));
}
