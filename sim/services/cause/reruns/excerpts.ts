/** Cuts the lines around a story's frames out of the user's files. A trace stores no other source code. */
import type { Excerpt, LibraryFrames, OwnFrame, StepStack } from "../../../explain/data/source.ts";
import type { StackFrame } from "../../../runtime/marks.ts";

/** The lines before and after a frame's. */
const [BEFORE, AFTER] = [6, 10];
const MAX_LINE_LENGTH = 200;
const MAX_NAME_LENGTH = 120;
export const MAX_FRAMES = 8;

type Frames = readonly StackFrame[];

interface File {
  readonly file: string;
  readonly source: readonly string[];
  readonly lines: Set<number>;
}

const cut = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}…` : text);

/** Ends before the first of the user's frames that is one too many. */
function bounded(frames: Frames): Frames {
  let own = 0;
  const end = frames.findIndex(({ isOwn }) => isOwn && (own += 1) > MAX_FRAMES);
  return end < 0 ? frames : frames.slice(0, end);
}

function rangesOf({ source, lines }: File): [first: number, last: number][] {
  const end = source.at(-1) === "" ? source.length - 1 : source.length;
  const ranges: [number, number][] = [];
  for (const line of [...lines].toSorted((a, b) => a - b)) {
    const [first, last, previous] = [Math.max(1, line - BEFORE), Math.min(end, line + AFTER), ranges.at(-1)];
    if (line < 1 || line > end) continue;
    if (previous !== undefined && first <= previous[1] + 1) previous[1] = last;
    else ranges.push([first, last]);
  }
  return ranges;
}

export class Excerpts {
  readonly all: Excerpt[] = [];
  readonly #files: File[] = [];
  readonly #owners: File[] = [];

  constructor(stacks: readonly Frames[]) {
    for (const frame of stacks.flatMap(bounded)) this.#fileOf(frame)?.lines.add(frame.line);
    for (const owner of this.#files)
      for (const [firstLine, last] of rangesOf(owner)) {
        const lines = owner.source.slice(firstLine - 1, last).map((text) => cut(text, MAX_LINE_LENGTH));
        this.all.push({ file: owner.file, firstLine, lines });
        this.#owners.push(owner);
      }
  }

  /** Two images may have different files at one path. */
  #fileOf({ file, source, isOwn }: StackFrame): File | undefined {
    if (!isOwn || source === undefined) return undefined;
    const isSame = (other: readonly string[]): boolean =>
      other === source || (other.length === source.length && other.every((text, at) => text === source[at]));
    const known = this.#files.find((one) => one.file === file && isSame(one.source));
    if (known === undefined) this.#files.push({ file, source, lines: new Set() });
    return known ?? this.#files.at(-1);
  }

  #stored(frame: StackFrame): OwnFrame {
    const [{ file, line, name }, owner] = [frame, this.#fileOf(frame)];
    const excerpt = this.all.findIndex(
      ({ firstLine, lines }, at) => this.#owners[at] === owner && firstLine <= line && line < firstLine + lines.length,
    );
    return { file, line, ...(name !== "" && { name: cut(name, MAX_NAME_LENGTH) }), ...(excerpt >= 0 && { excerpt }) };
  }

  /** For one of the constructor's stacks. */
  stackOf(all: Frames): StepStack {
    const frames = bounded(all);
    const stack: (OwnFrame | LibraryFrames)[] = [];
    let start = 0;
    for (const [at, frame] of frames.entries()) {
      if (frame.isOwn) {
        stack.push(this.#stored(frame));
        start = at + 1;
      } else if (frames[at + 1]?.isOwn !== false) {
        const names = frames.slice(start, at + 1).flatMap(({ name }) => (name === "" ? [] : name));
        const name = names.at(at + 1 < frames.length ? -1 : 0) ?? "";
        stack.push({ count: at + 1 - start, name: cut(name, MAX_NAME_LENGTH) });
      }
    }
    return stack;
  }
}
