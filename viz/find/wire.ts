/** The page's requests to its worker for finding events. A long search is answered in pieces, one for each request. */
import type { Broken, Told } from "../../sim/explain/way.ts";
import type { Word } from "./query.ts";

export interface Sought {
  readonly words: readonly SoughtWord[];
  /** How many events before and after each match are shown with it. */
  readonly neighbours: number;
}

/** A search word, with facts that the page knows and the events lack. */
export interface SoughtWord extends Word {
  /** For a term, the half-open ranges of events during which each node was in it. */
  readonly spans?: readonly (readonly [node: number, from: number, until: number])[];
  /** For nodes, the events at which their faults began and ended. */
  readonly faults?: readonly number[];
  /** For text, the events of the steps that contain it. */
  readonly steps?: readonly number[];
}

/** A request to the worker. `search` numbers the search, and a request with a new number ends the previous one. */
export type FindQuestion =
  | { readonly ask: "matches"; readonly search: number; readonly sought: Sought }
  | { readonly ask: "marks"; readonly search: number; readonly from: number; readonly to: number }
  | { readonly ask: "words" }
  /** Asks for the causal path to a failure. Without `to`, it leads to the subject of the run's post-mortem. */
  | { readonly ask: "way"; readonly to: Broken | undefined };

export interface FindAnswers {
  readonly matches: Matches;
  readonly marks: Marks;
  readonly words: RunWords;
  readonly way: Way;
}

interface Piece {
  /** How much of the run has been read, from 0 to 1. */
  readonly share: number;
}

/** The events that were found since the last answer. */
export interface Matches extends Piece {
  readonly matches: Int32Array;
  readonly neighbours: Int32Array;
}

/** The number of bins in which events are counted, if there are too many to draw. */
export const PARTS = 600;

/** The matches in a part of the run: each event, or the counts for each node if there are too many. */
export interface Marks {
  readonly from: number;
  readonly to: number;
  readonly count: number;
  readonly marks: MarkColumns | undefined;
  /** The number of matches, indexed by node and then by bin. The range is divided into `PARTS` equal bins. */
  readonly counts: Float32Array | undefined;
}

export interface MarkColumns {
  readonly event: Int32Array;
  readonly kind: Uint8Array;
  readonly node: Int16Array;
  /** Where the message came from or went, or -1. */
  readonly peer: Int16Array;
  /** The event at the other end of a message or an operation, or -1. */
  readonly other: Int32Array;
  /** The event's name, as an index into `names`. */
  readonly name: Uint16Array;
  readonly names: readonly string[];
}

/** The kinds, message types and keys that occur in the run. `isWhole` says that the lists are complete. */
export interface RunWords extends Piece {
  readonly kinds: readonly string[];
  readonly types: readonly string[];
  readonly keys: readonly string[];
  readonly isWhole: boolean;
}

export interface WayStep extends Told {
  readonly node: number;
  readonly peer: number;
}

export interface Way extends Piece {
  /** A sentence about the failure that the path leads to, or undefined if nothing failed. */
  readonly to: string | undefined;
  readonly steps: readonly WayStep[];
}
