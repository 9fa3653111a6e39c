/** The result of comparing two runs, which the worker sends to the page. All types here survive a structured clone. */
import type { Check } from "../model/narrative/outcome.ts";
import type { SettingDifference } from "./settings.ts";

/** How an event of one run relates to its twin in the other. */
export const likenesses = ["same", "moved", "changed", "alone"] as const;
/**
 * `same`: the twin has the same time and contents. `moved`: it has a different time. `changed`: it has a different
 * outcome, such as a message that is lost in only one run. `alone`: there is no twin.
 */
export type Likeness = (typeof likenesses)[number];

/** The point at which two runs diverge. */
export interface Parting {
  /** The number of the first event that differs, which is also the number of common events. */
  readonly event: number;
  readonly timeNs: number;
  /** The divergence in one sentence. */
  readonly sentence: string;
  /** What `splitbrain diff` says about it. */
  readonly detail: string;
}

/** The twins of the events after the runs diverge. All earlier events are identical. */
export interface Twins {
  readonly from: number;
  /** For each event from `from` on: its twin's number in the other run, or -1, and an index into {@link likenesses}. */
  readonly a: SideTwins;
  readonly b: SideTwins;
}

export interface SideTwins {
  readonly twin: Int32Array;
  readonly likeness: Uint8Array;
}

/** Both runs as one list, in time order. Identical events share a row, and -1 means that a run has no event in it. */
export interface MergedRows {
  readonly a: Int32Array;
  readonly b: Int32Array;
}

export interface CommonGround {
  readonly differences: readonly SettingDifference[];
  /** The second scenario is the first with more faults, none of which heals another. */
  readonly addsFault: boolean;
  /** For each run, the results of the checks that only the other one's scenario has. */
  readonly added: { readonly a: readonly Check[]; readonly b: readonly Check[] };
}

export interface Compared extends CommonGround {
  /** The time at which the comparison stops, if the runs are too long to compare in full. */
  readonly untilNs: number | undefined;
  /** The divergence, or undefined if the runs are equal. */
  readonly parting: Parting | undefined;
  readonly twins: Twins;
  readonly rows: MergedRows;
}
