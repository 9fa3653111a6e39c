/**
 * Copies source lines from the user's files into the explanation of a failure: a few around each stack frame. A trace
 * stores no other source code. Overlapping ranges of one file merge into one excerpt, and each stored frame has the
 * index of its excerpt. Stacks are innermost first, and a frame `isOwn` if it is in the user's code. In a stored stack,
 * consecutive library frames are collapsed into a count and one name.
 */
import type { Excerpt, LibraryFrames, OwnFrame, StepStack } from "../../../explain/data/source.ts";
import type { StackFrame } from "../../../runtime/marks.ts";

/** How many lines an excerpt has before and after a frame's. */
const BEFORE = 6;
const AFTER = 10;
const MAX_LINE_LENGTH = 200;
const MAX_NAME_LENGTH = 120;
export const MAX_FRAMES = 8;

type Frames = readonly StackFrame[];

interface File {
  readonly file: string;
  readonly source: readonly string[];
  readonly lines: Set<number>;
}

const truncate = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}…` : text);

/** Keeps the stack up to `MAX_FRAMES` of the user's frames. */
function bounded(frames: Frames): Frames {
  let userFrames = 0;
  for (const [index, { isOwn }] of frames.entries()) {
    if (isOwn) userFrames += 1;
    if (userFrames > MAX_FRAMES) return frames.slice(0, index);
  }
  return frames;
}

/** The ranges of line numbers to keep, in order and merged. */
function rangesOf({ source, lines }: File): [first: number, last: number][] {
  const end = source.at(-1) === "" ? source.length - 1 : source.length;
  const ranges: [number, number][] = [];
  for (const line of [...lines].toSorted((a, b) => a - b)) {
    if (line < 1 || line > end) continue;

    const first = Math.max(1, line - BEFORE);
    const last = Math.min(end, line + AFTER);
    const previous = ranges.at(-1);
    if (previous !== undefined && first <= previous[1] + 1) previous[1] = last;
    else ranges.push([first, last]);
  }
  return ranges;
}

export class Excerpts {
  readonly list: Excerpt[] = [];
  readonly #files: File[] = [];
  /** The file of each excerpt in `list`. */
  readonly #owners: File[] = [];

  constructor(stacks: readonly Frames[]) {
    for (const frame of stacks.flatMap(bounded)) this.#fileOf(frame)?.lines.add(frame.line);
    for (const owner of this.#files) {
      for (const [firstLine, last] of rangesOf(owner)) {
        const lines = owner.source.slice(firstLine - 1, last).map((text) => truncate(text, MAX_LINE_LENGTH));
        this.list.push({ file: owner.file, firstLine, lines });
        this.#owners.push(owner);
      }
    }
  }

  /**
   * Finds or adds the file of a user's frame. Two images may have different files at one path, so contents count
   * too.
   */
  #fileOf({ file, source, isOwn }: StackFrame): File | undefined {
    if (!isOwn || source === undefined) return undefined;
    const isSame = (other: readonly string[]): boolean =>
      other === source || (other.length === source.length && other.every((text, index) => text === source[index]));
    const known = this.#files.find((candidate) => candidate.file === file && isSame(candidate.source));
    if (known === undefined) this.#files.push({ file, source, lines: new Set() });
    return known ?? this.#files.at(-1);
  }

  #stored(frame: StackFrame): OwnFrame {
    const { file, line, name } = frame;
    const owner = this.#fileOf(frame);
    const excerpt = this.list.findIndex(
      ({ firstLine, lines }, index) =>
        this.#owners[index] === owner && firstLine <= line && line < firstLine + lines.length,
    );
    return {
      file,
      line,
      ...(name !== "" && { name: truncate(name, MAX_NAME_LENGTH) }),
      ...(excerpt >= 0 && { excerpt }),
    };
  }

  /** The stored form of one of the constructor's stacks. */
  stackOf(allFrames: Frames): StepStack {
    const frames = bounded(allFrames);
    const stack: (OwnFrame | LibraryFrames)[] = [];
    let start = 0;
    for (const [index, frame] of frames.entries()) {
      if (frame.isOwn) {
        stack.push(this.#stored(frame));
        start = index + 1;
      } else if (frames[index + 1]?.isOwn !== false) {
        // This is the last of some consecutive library frames. They are named after the one that the user's code
        // called, or after the innermost if the stack ends here.
        const names = frames.slice(start, index + 1).flatMap(({ name }) => (name === "" ? [] : name));
        const name = names.at(index + 1 < frames.length ? -1 : 0) ?? "";
        stack.push({ count: index + 1 - start, name: truncate(name, MAX_NAME_LENGTH) });
      }
    }
    return stack;
  }
}
