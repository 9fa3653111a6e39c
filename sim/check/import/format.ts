/** What an importer of a history is, and what all importers share. */
import type { HistoryEvent, HistoryProblem, Operation } from "../history.ts";
import type { Cut, Piece } from "./pieces.ts";

/** A history that was read. */
export interface Recording {
  /** Empty where only its operations were asked for. */
  readonly history: readonly HistoryEvent[];
  /** Where they were asked for, and it is no history of transactions: its events paired up while they were read. */
  readonly operations?: readonly Operation[] | undefined;
  readonly format: string;
  /** The model that the format or its operations stand for, where they stand for one. */
  readonly model?: string | undefined;
  /** The level that its test asks for, where it says so and it is not the model's natural one. */
  readonly consistency?: string | undefined;
  /** What its registers began with, where that was something. */
  readonly initial?: unknown;
  /**
   * Whether the order of its events is the order in which they happened. Where it is false, only the order inside each session
   * means something, and what is asked about real time cannot be answered.
   */
  readonly hasRealTime: boolean;
  /** It was ordered by time, and some equal times had to be given an order that they do not prove: see `ties.ts`. */
  readonly hasCrossingTies?: boolean;
  /** The names of all operations, also of those that failed. */
  readonly functions?: ReadonlySet<string> | undefined;
  /** How many operations failed. */
  readonly failed?: number | undefined;
  /** The line of each event in the file, from 1. */
  readonly lines: readonly number[];
  /** What was left out, and need not be a mistake. */
  readonly warnings?: readonly HistoryProblem[] | undefined;
  /** The line at which the file breaks off, as that of a run that was killed does. What was being said there is left out: nothing came after it. */
  readonly brokenOff?: number | undefined;
}

/** What a format's reader learns by the end. */
export type Facts = Partial<Pick<Recording, "model" | "consistency" | "initial" | "hasRealTime" | "warnings">> & {
  /** What must be read in another way than it was, as is known only now; one after the other. */
  readonly revisions?: readonly Revision[];
};

export type Revision = (recording: Recording) => Recording;

/** Where a reader's findings go. Lines and columns count from 1. */
export interface Sink {
  event(event: HistoryEvent, line: number): void;
  complain(line: number, column: number, message: string): void;
}

/** Reads one text, piece by piece. After a complaint, what else it says is not used. */
export interface PieceReader {
  take(piece: Piece): void;
  end(): Facts;
}

/** What an operation is called here, by the name that it has in the file. */
export type Rename = (f: string) => string;

/** A file format of histories. */
export interface Format {
  readonly name: string;
  readonly summary: string;
  /** Whether a text looks like this format; `first` is its first line that is not blank, `head` the text's first part. */
  recognises(first: string, head: string): boolean;
  /** What its texts are cut into. */
  cut(head: string): Cut;
  /** `rename`: for formats in which operations have the names that a harness gave them. */
  begin(sink: Sink, rename?: Rename): PieceReader;
  /** Whether it does so. */
  readonly renames?: boolean;
}

/** The text of a first part without the comments and blank lines before its content; `comment` is sticky. */
export function contentOf(head: string, comment: RegExp): string {
  let at = 0;
  for (;;) {
    while (/\s/.test(head[at] ?? "x")) at++;
    comment.lastIndex = at;
    if (!comment.test(head) || comment.lastIndex === at) return head.slice(at);
    at = comment.lastIndex;
  }
}
