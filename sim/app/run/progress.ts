/** The progress line of a run that takes longer than a second. */
import { countOf, formatCount, formatDuration } from "../../explain/index.ts";
import type { Run } from "../../run/run.ts";
import type { Caller } from "../caller.ts";

const FIRST_AFTER_MS = 1000;
const EVERY_MS = 200;

export class Progress {
  readonly #run: Run;
  readonly #caller: Pick<Caller, "progress"> | undefined;
  readonly #begun = performance.now();
  #next = FIRST_AFTER_MS;

  /** Without a caller it shows nothing. */
  constructor(run: Run, caller: Pick<Caller, "progress"> | undefined) {
    this.#run = run;
    this.#caller = caller;
  }

  show(): void {
    const elapsedMs = performance.now() - this.#begun;
    if (elapsedMs < this.#next) return;
    this.#next = elapsedMs + EVERY_MS;
    const { virtualTimeNs, durationNs, events, operations } = this.#run;
    const share = Math.floor((virtualTimeNs / durationNs) * 100);
    const rate = formatCount(Math.round((events / elapsedMs) * 1000));
    this.#caller?.progress(`  ${share}%  ${formatDuration(virtualTimeNs)} of ${formatDuration(durationNs)}  ${rate} events/s  ${countOf(operations, "operation")}`);
  }

  clear(): void {
    this.#caller?.progress("");
  }
}
