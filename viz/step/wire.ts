/** One step of a node, as the worker explains it to the replay and to the live page. */

/** A function of the protocol that ran in a step. */
export interface Excerpt {
  readonly file: string;
  /** The number of the first of `lines`. */
  readonly start: number;
  readonly lines: readonly string[];
  /** The lines that used the state or the context, directly or through a call. */
  readonly marked: readonly number[];
}

export interface ExplainedStep {
  readonly event: number;
  readonly timeNs: number;
  readonly sentence: string;
  /** The protocol declares `sentences`. Otherwise this one only lists what changed. */
  readonly isDeclared: boolean;
  /** Such as `onMessage.RequestVote`. None if no handler ran, as when a message is lost. */
  readonly handlers: readonly string[];
  readonly changes: readonly { path: string; before: string | undefined; after: string | undefined }[];
  readonly omittedChanges: number;
  readonly effects: readonly string[];
  /** Undefined unless it was requested. */
  readonly source: readonly Excerpt[] | undefined;
}

/** `pending`: the rerun has not reached the event yet, so ask again. */
export type StepAnswer = ExplainedStep | "pending" | "diverged" | "too-far" | undefined;

export type StepLine = Pick<ExplainedStep, "event" | "timeNs" | "sentence">;

export interface LiveExplanation {
  readonly step: ExplainedStep | undefined;
  /** The fields of the message that was asked about. */
  readonly contents?: unknown;
}

/** The way back from generated code to its source. */
export interface SourceIndex {
  readonly files: readonly { readonly name: string; readonly text: string }[];
  /** By generated line, triples in order of column: column, position in `files` or -1, and line. All count from 0. */
  readonly lines: readonly (readonly number[])[];
}

/** As JSON in which each triple is its difference from the one before. Those compress to a quarter. */
export function encodeIndex({ files, lines }: SourceIndex): string {
  const differences = lines.map((triples) => triples.map((value, at) => value - (triples[at - 3] ?? 0)));
  return JSON.stringify({ files, lines: differences });
}

export function decodeIndex(json: string): SourceIndex {
  const index: Pick<SourceIndex, "files"> & { lines: number[][] } = JSON.parse(json);
  for (const triples of index.lines) for (let at = 3; at < triples.length; at += 1) triples[at]! += triples[at - 3]!;
  return index;
}

/** The bundled protocols' index, encoded and deflated, has the worker's name with this in place of `.js`. */
export const BUNDLED_SOURCES = ".sources.bin";

/** An exported page sets this global of its worker, on the line after the worker's code. */
export const CARRIED_SOURCES = "carriedSources";

export interface CarriedSources {
  /** Its stack locates that line. */
  readonly end: Error;
  /** The number of lines in the worker's code. */
  readonly lines: number;
  /** It is decoded only if a step is opened. */
  readonly index: string;
}
