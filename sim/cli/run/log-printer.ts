/** What protocols say to people, on standard error as it comes. */
import { withoutLogStamps } from "../../explain/free-text.ts";
import { countOf, formatFields, formatTime } from "../../explain/index.ts";
import { SOMETIMES, VERSION, type Annotation, type TraceSink } from "../../trace/event.ts";
import { logLevels } from "../command.ts";
import type { Terminal } from "../output/terminal.ts";

/** Further errors are printed each time, so that the memory is bounded. */
const MAX_ERRORS = 1000;

export class LogPrinter implements TraceSink {
  readonly #rank: number;
  readonly #nodes: readonly string[];
  readonly #terminal: Terminal;
  readonly #errors: Map<string, { node: number; firstNs: number; lastNs: number; repeats: number }> | undefined;
  #nowNs = 0;

  /** Prints lines of this level and of graver ones. With `countsRepeats`, the caller must call `printRepeats`. */
  constructor(level: string | undefined, nodes: readonly string[], terminal: Terminal, countsRepeats = false) {
    this.#rank = rankOf(level ?? "warn");
    this.#nodes = nodes;
    this.#terminal = terminal;
    this.#errors = countsRepeats && this.#rank <= rankOf("warn") ? new Map() : undefined;
  }

  event(event: { readonly time: number }): void {
    this.#nowNs = event.time;
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level === VERSION || rankOf(annotation.level) > this.#rank) return;
    const { level, text, fields, node } = annotation;
    const paint = this.#terminal.sayPaint;
    const more = fields === null || fields === undefined ? "" : ` ${paint.dim(formatFields(fields))}`;
    if (level === "error" && this.#isRepeat(node, text + more)) return;
    this.#terminal.say(`${paint.dim(formatTime(this.#nowNs))} ${this.#nodes[node] ?? "?"} ${level}: ${text}${more}`);
  }

  printRepeats(): void {
    for (const { node, firstNs, lastNs, repeats } of this.#errors?.values() ?? []) {
      const text = `the error at ${formatTime(firstNs)} occurred ${countOf(repeats, "more time")}`;
      const time = this.#terminal.sayPaint.dim(formatTime(lastNs));
      if (repeats > 0) this.#terminal.say(`${time} ${this.#nodes[node] ?? "?"}: ${text}`);
    }
  }

  #isRepeat(node: number, text: string): boolean {
    if (this.#errors === undefined) return false;
    const key = `${node} ${withoutLogStamps(text)}`;
    const known = this.#errors.get(key);
    const lastNs = this.#nowNs;
    if (known) this.#errors.set(key, { ...known, lastNs, repeats: known.repeats + 1 });
    else if (this.#errors.size < MAX_ERRORS) this.#errors.set(key, { node, firstNs: lastNs, lastNs, repeats: 0 });
    return known !== undefined;
  }
}

/** What a protocol marks as good or rare is news for those who want to hear everything. */
function rankOf(level: string): number {
  return logLevels.indexOf((level === SOMETIMES ? "debug" : level) as (typeof logLevels)[number]);
}
