/**
 * Cleans up a history that was pasted from an issue, a chat, a shell or a notebook. It may be inside a Markdown code
 * fence, follow a prompt, or be quoted with `>`. The extra text is blanked out, so that error messages still have the
 * original lines and columns.
 */
import { HistoryError } from "../history.ts";

const FENCE = /^\s*(?:```|~~~)/;
/** Matches the prompts of shells, Clojure, Python, Node.js and Jupyter. */
const PROMPT = /^\s*(?:\S*=>|[$%]|>>>|\.\.\.|In ?\[\d*\]:|Out ?\[\d*\]:|PS [^>]*>)(?=\s|$)/;
const QUOTE = /^\s*>/;
/** Matches the start of a history's line, but not prose. */
const CONTENT = /^\s*(?:[[({]|#[\w.]+\{)/;
/** Matches text that contains operations: a word that marks an invocation, or a line that starts with `r` or `w`. */
const OPERATIONS = /\b(?:invoke|call|push|enq|insert)\b|^\s*\[?[rw][\s(]/m;

/** A filter for the text that starts with `head`, or undefined if it needs no cleaning. */
export function pasteIn(head: string, file: string): Paste | undefined {
  const lines = head.split("\n").filter((line) => line.trim() !== "");
  // The last line need not have a quote mark, because `head` may end in the middle of it.
  const isQuoted = lines.length > 1 && lines.every((line, at) => QUOTE.test(line) || at === lines.length - 1);
  const unquoted = isQuoted ? lines.map((line) => line.replace(QUOTE, "")) : lines;

  const firstFence = unquoted.findIndex((line) => FENCE.test(line));
  const isFenced = firstFence !== -1 && !unquoted.slice(0, firstFence).some((line) => CONTENT.test(line));

  if (!isQuoted && !isFenced && !PROMPT.test(unquoted[0] ?? "")) return undefined;
  return new Paste({ isQuoted, block: isFenced ? historyBlockIndex(unquoted, file) : undefined });
}

/** The index of the code block that has the history, or 0 if none has operations. Throws if several do. */
function historyBlockIndex(lines: readonly string[], file: string): number {
  const blocks: string[] = [];
  let isOpen = false;
  for (const line of lines) {
    if (FENCE.test(line)) isOpen = !isOpen;
    if (FENCE.test(line) && isOpen) blocks.push("");
    else if (isOpen) blocks[blocks.length - 1] += `${line}\n`;
  }

  const found = [...blocks.keys()].filter((at) => OPERATIONS.test(blocks[at]!));
  if (found.length > 1) {
    throw new HistoryError(
      [
        {
          line: 1,
          column: 1,
          message: `found ${found.length} code blocks with operations; expected one history per file`,
        },
      ],
      file,
    );
  }
  return found[0] ?? 0;
}

/** Blanks out quote marks, prompts and everything outside the history's code block, one chunk at a time. */
export class Paste {
  readonly #isQuoted: boolean;
  /** The index of the history's code block. Undefined if there are no fences. */
  readonly #block: number | undefined;
  #fencesSeen = 0;
  #partialLine = "";

  constructor({ isQuoted, block }: { readonly isQuoted: boolean; readonly block: number | undefined }) {
    this.#isQuoted = isQuoted;
    this.#block = block;
  }

  /** Returns the cleaned lines that this chunk completes. */
  push(chunk: string): string {
    const lines = (this.#partialLine + chunk).split("\n");
    this.#partialLine = lines.pop()!;
    return lines.map((line) => `${this.#clean(line)}\n`).join("");
  }

  end(): string {
    return this.#clean(this.#partialLine);
  }

  #clean(original: string): string {
    const line = this.#isQuoted ? original.replace(QUOTE, blank) : original;
    if (this.#block !== undefined) {
      const isFence = FENCE.test(line);
      if (isFence) this.#fencesSeen++;
      // Each earlier block has two fences, and one more opens this block.
      const isInHistoryBlock = this.#fencesSeen === this.#block * 2 + 1;
      if (isFence || !isInHistoryBlock) return "";
    }

    if (!PROMPT.test(line)) return line;
    // The text after a prompt is kept only if it has a bracket, and so may be a history.
    const command = line.replace(PROMPT, blank);
    return /[[({]/.test(command) ? command : "";
  }
}

const blank = (text: string): string => " ".repeat(text.length);
