/** The end of a program's output, which shows why it failed. A stack trace is reduced to its first frame. */

const MAX_LINES = 20;
/** The first line of a stack trace in Go, and a frame in Node.js, Java and Ruby. */
const TRACE_START = /^(goroutine \d+ .*|runtime stack):$|^\s+at \S.*[:(]|^\s+from \S+:\d+:in /;
/** Indented lines, Go's functions and registers, and what Node.js prints after an uncaught error. */
const TRACE_PART = /^\s|^created by |^[\w./*()[\]-]+\(.*\)$|^\w+ +0x[\da-f]+$|^}$|^Node\.js v\d/;
const SOURCE_LINE = /^\s.*:\d+/;
const CAUSES = [
  /^(Caused by: )?[\w.$]*(Exception|Error)\b|^(panic|fatal error):/,
  /\b(fatal|panic|error)\b/i,
  /^\S/,
  /./,
];

export class OutputTail {
  /** Without empty lines. */
  readonly lines: string[] = [];
  #trace: { hasFrame: boolean } | undefined;

  /** The last line that names an exception, or else an error, or else the last of all. */
  get likeliestCause(): string {
    return (
      CAUSES.map((pattern) => this.lines.findLast((line) => pattern.test(line)))
        .find(Boolean)
        ?.trim() ?? ""
    );
  }

  get hasError(): boolean {
    return this.lines.some((line) => /\b(fatal|panic|error|failed)\b/i.test(line));
  }

  add(line: string): void {
    if (line.trim() === "") return;
    if (TRACE_START.test(line)) this.#trace ??= { hasFrame: false };
    else if (this.#trace !== undefined && !TRACE_PART.test(line)) this.#trace = undefined;

    if (this.#trace !== undefined) {
      if (this.#trace.hasFrame || !SOURCE_LINE.test(line)) return;
      this.#trace.hasFrame = true;
    }
    if (this.lines.push(line) > MAX_LINES) this.lines.shift();
  }
}
