/** When a hunt ends at its time limit or on Ctrl-C, it drops the runs in progress. One that hangs must not vanish. */
import { formatDuration } from "../../explain/index.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Executor } from "../jobs/executor.ts";
import type { Job, Outcome } from "../jobs/job.ts";
import { withoutResult } from "../jobs/outcome.ts";

/** A run is overdue after this long, and after this many times the wall time of the slowest run with a verdict. */
const LEAST_MS = 10_000;
const SLOWER = 10;

/** Gives an overdue run the verdict unknown when it is dropped. Jobs must not wait in the executor for their turn. */
export class OverdueRuns implements Executor {
  readonly #executor: Executor;
  readonly #now: () => number;
  readonly #overdue = new WeakSet<Outcome>();
  #slowestMs: number | undefined;
  readonly #isResumed: boolean;

  /** `isResumed`: earlier runs have finished, in an unknown time. */
  constructor(executor: Executor, isResumed: boolean, now = (): number => performance.now()) {
    this.#executor = executor;
    this.#isResumed = isResumed;
    this.#now = now;
  }

  get width(): number {
    return this.#executor.width;
  }

  async run(job: Job): Promise<Outcome | undefined> {
    const startMs = this.#now();
    const outcome = await this.#executor.run(job);
    const tookMs = this.#now() - startMs;
    if (outcome?.kind === "pass" || outcome?.kind === "fail") this.#slowestMs = Math.max(this.#slowestMs ?? 0, tookMs);
    const usualMs = this.#slowestMs ?? (this.#isResumed ? Infinity : 0);
    if (outcome !== undefined || tookMs < Math.max(LEAST_MS, SLOWER * usualMs)) return outcome;
    const others = usualMs === 0 ? "" : `; no run with a verdict took more than ${textOf(usualMs)}`;
    const message = `still running after ${textOf(tookMs)} of wall time, when the hunt ended${others}`;
    const overdue = withoutResult(job, { kind: "unknown", message, hang: "overdue" });
    this.#overdue.add(overdue);
    return overdue;
  }

  /** Such an outcome stays out of the journal, so that --resume repeats the run. */
  isOverdue(outcome: Outcome): boolean {
    return this.#overdue.has(outcome);
  }

  close(): Promise<void> {
    return this.#executor.close();
  }
}

const textOf = (ms: number): string => formatDuration(Math.ceil(ms) * NS_PER_MS);
