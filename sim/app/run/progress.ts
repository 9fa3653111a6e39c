/** The progress line of a run that takes longer than a second. */
import { countOf, formatCount, formatDuration } from "../../explain/index.ts";
import type { Run } from "../../run/run.ts";
import type { Caller } from "../caller.ts";
import { timeLeftText } from "./time-left.ts";

export const FIRST_LINE_MS = 1000;
const EVERY_MS = 200;
/** From then on the line has the time left. */
export const LONG_RUN_MS = 5_000;

export class Progress {
  readonly #run: Run;
  readonly #caller: Pick<Caller, "progress">;
  readonly #begun = performance.now();
  #next = FIRST_LINE_MS;

  /** Without a caller it shows nothing. */
  constructor(run: Run, caller: Pick<Caller, "progress">) {
    this.#run = run;
    this.#caller = caller;
  }

  show(): void {
    const elapsedMs = performance.now() - this.#begun;
    if (elapsedMs < this.#next) return;
    this.#next = elapsedMs + EVERY_MS;
    const { virtualTimeNs, durationNs, events, operations } = this.#run;
    const share = Math.floor((virtualTimeNs / durationNs) * 100);
    if (elapsedMs >= LONG_RUN_MS && virtualTimeNs > 0)
      return this.#caller.progress(`  ${share}%  ${timeLeftText(this.#run, elapsedMs)}`);
    const rate = formatCount(Math.round((events / elapsedMs) * 1000));
    const times = `${formatDuration(virtualTimeNs)} of ${formatDuration(durationNs)}`;
    this.#caller.progress(`  ${share}%  ${times}  ${rate} events/s  ${countOf(operations, "operation")}`);
  }

  clear(): void {
    this.#caller.progress("");
  }
}
