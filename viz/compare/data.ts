/** What a comparison of two runs comes to, as the worker tells the page. Everything here survives a structured clone. */
import type { Check } from "../model/narrative/outcome.ts";
import type { SettingDifference } from "./settings.ts";

/** How an event of one run stands to the other run. */
export const likenesses = ["same", "moved", "changed", "alone"] as const;
/**
 * `same`: it happens there at the same moment, with the same contents. `moved`: it happens there at another moment. `changed`: it comes to
 * something else there, as a message that arrives here and is lost there. `alone`: it has no twin.
 */
export type Likeness = (typeof likenesses)[number];

/** Where two runs part. */
export interface Parting {
  /** The first event that differs: its number, which is how many both have in common. */
  readonly event: number;
  readonly timeNs: number;
  /** One sentence. */
  readonly sentence: string;
  /** What `splitbrain diff` says about it. */
  readonly detail: string;
}

/** Events from the parting on; all before it are the same. */
export interface Twins {
  readonly from: number;
  /** By event from there: its twin's number in the other run, or -1; and the place of its likeness in {@link likenesses}. */
  readonly a: SideTwins;
  readonly b: SideTwins;
}

export interface SideTwins {
  readonly twin: Int32Array;
  readonly likeness: Uint8Array;
}

/** Both runs as one list, in order of time. What is the same in both is one row. -1: that run has no event in the row. */
export interface MergedRows {
  readonly a: Int32Array;
  readonly b: Int32Array;
}

export interface CommonGround {
  readonly differences: readonly SettingDifference[];
  /** For each run, the results of the checks that only the other one's scenario has. */
  readonly added: { readonly a: readonly Check[]; readonly b: readonly Check[] };
}

export interface Compared extends CommonGround {
  /** Where the runs go on for longer than is compared: up to when they are. Nanoseconds. */
  readonly untilNs: number | undefined;
  /** Undefined: the runs are equal. */
  readonly parting: Parting | undefined;
  readonly twins: Twins;
  readonly rows: MergedRows;
}
