/** The stacks of a story's steps, and the excerpts of the user's code that a trace stores for the replay. */
import { sumBy } from "../../data/sum.ts";
import { countOf } from "../../text/units.ts";
import { listOf } from "../value.ts";

/** Consecutive lines of a file. */
export interface Excerpt {
  readonly file: string;
  readonly firstLine: number;
  readonly lines: readonly string[];
}

export interface OwnFrame {
  readonly file: string;
  readonly line: number;
  /** The function's, if the runtime reports it. */
  readonly name?: string;
  /** A position in the story's `excerpts`. Unset if the file could not be read. */
  readonly excerpt?: number;
}

/** Consecutive frames of libraries or the runtime. */
export interface LibraryFrames {
  readonly count: number;
  /** The function that the user's code called; or, below all of that code, the one that called it. */
  readonly name: string;
}

/** The innermost first. */
export type StepStack = readonly (OwnFrame | LibraryFrames)[];

export const isOwnFrame = (frame: StepStack[number]): frame is OwnFrame => "file" in frame;

export const lineCountOf = (excerpts: readonly Excerpt[]): number => sumBy(excerpts, ({ lines }) => lines.length);

/** `41 lines of api.py and test.js` */
export function excerptsText(excerpts: readonly Excerpt[]): string {
  const files = [...new Set(excerpts.map(({ file }) => file))];
  return `${countOf(lineCountOf(excerpts), "line")} of ${listOf(files)}`;
}
