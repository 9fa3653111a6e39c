/** The progress line of a hunt. */
import type { Executor } from "../../campaign/jobs/executor.ts";
import type { Outcome } from "../../campaign/jobs/job.ts";
import { countOf, formatCount, formatDuration } from "../../explain/index.ts";
import { seconds } from "../../kernel/time.ts";
import type { Caller } from "../caller.ts";

const EVERY_MS = 200;

export interface HuntLimits {
  readonly runs: number;
  readonly timeMs: number;
  /** Wall time of an earlier part of the same campaign. */
  readonly elapsedMs: number;
}

export class HuntProgress {
  readonly #caller: Pick<Caller, "progress">;
  readonly #limits: HuntLimits;
  readonly #begun = performance.now();
  readonly #timer: NodeJS.Timeout;
  /** Those of an earlier part as well. */
  #runs = 0;
  /** Of this part alone. */
  #ownRuns = 0;
  #events = 0;
  #failures = 0;
  #missing = 0;

  readonly #services: Pick<Executor, "progress"> | undefined;

  /** Without a caller it shows nothing. `services` is set for a hunt of services, whose first run can take long. */
  constructor(limits: HuntLimits, done: Iterable<Outcome>, caller: Pick<Caller, "progress">, services?: Pick<Executor,
    "progress">) {
    this.#services = services;
    this.#caller = caller;
    this.#limits = limits;
    for (const outcome of done) this.#count(outcome);
    this.#timer = setInterval(() => this.#show(), EVERY_MS).unref();
  }

  add(outcome: Outcome): void {
    this.#ownRuns += 1;
    this.#events += outcome.events;
    this.#count(outcome);
  }

  clear(): void {
    clearInterval(this.#timer);
    this.#caller.progress("");
  }

  #count(outcome: Outcome): void {
    this.#runs += 1;
    if (outcome.failures.length > 0) this.#failures += 1;
    else if (outcome.kind !== "pass") this.#missing += 1;
  }

  #show(): void {
    const elapsedMs = performance.now() - this.#begun;
    const { runs } = this.#limits;
    const parts = this.#services !== undefined && this.#runs === 0 ? this.#firstRun(elapsedMs) : [
      runs === Infinity ? countOf(this.#runs, "run") : `${formatCount(this.#runs)} of ${countOf(runs, "run")}`,
      `${formatCount(Math.round((this.#events / elapsedMs) * 1000))} events/s`,
      countOf(this.#failures, "failure"),
      ...(this.#missing > 0 ? [`${formatCount(this.#missing)} without a verdict`] : []),
      ...this.#left(elapsedMs),
    ];
    this.#caller.progress(`  ${parts.join(", ")}`);
  }

  #firstRun(elapsedMs: number): string[] {
    const { virtualNs = 0, hasStarted = false } = this.#services?.progress ?? {};
    const stage = hasStarted ? "running the test" : "starting the services";
    const times = `${(virtualNs / 1e9).toFixed(1)}s of virtual time after ${Math.round(elapsedMs / 1000)}s`;
    return [`first run: ${stage}`, times, ...this.#left(elapsedMs)];
  }

  /** How long it still takes, by what is over first: time or runs. */
  #left(elapsedMs: number): string[] {
    const { runs, timeMs, elapsedMs: before } = this.#limits;
    const byRuns = this.#ownRuns === 0 ? Infinity : ((runs - this.#runs) * elapsedMs) / this.#ownRuns;
    const leftMs = Math.max(0, Math.min(byRuns, timeMs - before - elapsedMs));
    if (leftMs === Infinity) return [];
    return [`${formatDuration(seconds(Math.ceil(leftMs / 1000)))} left`];
  }
}
