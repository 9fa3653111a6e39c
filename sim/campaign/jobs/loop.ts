/**
 * The loop over seeds, which hunts, sweeps, properties and the browser share. A job is the work for one seed, and a
 * campaign is a numbered series of jobs. This file loads no simulator, so a page can run it to keep its workers busy.
 *
 * `app/hunt/plan.ts` describes the whole path from a hunt to a failure's replay.
 */
import type { Executor } from "./executor.ts";
import type { Job, Outcome } from "./job.ts";
import { seedAt } from "./seeds.ts";

export type Workers = Pick<Executor, "width" | "run">;

/** Receives the outcomes in the order of their jobs. */
export interface Counter {
  add(outcome: Outcome, job: Job): void;
  /** If this is true after an `add`, the loop ends. */
  readonly cannotStart: boolean;
}

export interface HuntOptions {
  /** The first run's seed. */
  readonly firstSeed: number;
  /** The number of runs. Infinity: until `isOver` returns true. */
  readonly runs: number;
  /** False: the first failure ends the loop. */
  readonly keepGoing: boolean;
  /** Called before each run. True starts no more runs; those in progress or already done still count. */
  readonly isOver: () => boolean;
  /** The job with an index. Default: consecutive seeds. */
  readonly jobAt?: ((index: number) => Job) | undefined;
  /** Outcomes of an earlier, interrupted campaign, by index: they are not run again. */
  readonly done?: ReadonlyMap<number, Outcome> | undefined;
  /** Called with each new outcome, in any order, for the journal and for progress. If it throws, the loop ends. */
  readonly onOutcome?: ((outcome: Outcome) => void) | undefined;
}

/** A sweep's plan decides the other options. */
export type SweepOptions = Pick<HuntOptions, "isOver" | "done" | "onOutcome">;

export function runJobs(workers: Workers, options: HuntOptions, counter?: Counter): Promise<void> {
  return new Campaign(workers, options, counter).run();
}

/** While one run takes long, the other workers get at most this many jobs ahead of it. */
const MAX_AHEAD = 16_384;

/**
 * A campaign in progress. Each job goes through these states:
 *
 *     #planJobs ──▶ waiting ──#startJobs──▶ running ──#store──▶ finished ──#countFinished──▶ counted
 *
 * Jobs finish in any order, but their outcomes are counted in job order. The result therefore depends neither on the
 * number of workers nor on interruptions.
 */
class Campaign {
  readonly #counter: Counter | undefined;
  readonly #workers: Workers;
  readonly #options: HuntOptions;

  /** By index: the jobs that are planned, and not counted yet. */
  readonly #planned = new Map<number, Job>();
  /** Planned but not started, in order. */
  readonly #waiting: Job[] = [];
  readonly #running = new Set<Promise<void>>();
  /** By index: the outcomes that are not counted yet. */
  readonly #finished = new Map<number, Outcome>();

  #nextToPlan = 0;
  #nextToCount = 0;
  /** The index of the last job that counts. */
  #lastIndex = Infinity;
  /** Whether the workers have stopped returning outcomes. */
  #isClosed = false;

  constructor(workers: Workers, options: HuntOptions, counter: Counter | undefined) {
    this.#counter = counter;
    this.#workers = workers;
    this.#options = options;
  }

  async run(): Promise<void> {
    this.#planJobs();
    for (;;) {
      this.#countFinished();
      if (this.#nextToCount > this.#lastIndex) return;

      this.#planJobs();
      this.#startJobs();
      if (this.#running.size > 0) await Promise.race(this.#running);
      else if (!this.#finished.has(this.#nextToCount)) return;
    }
  }

  #planJobs(): void {
    const { firstSeed, runs, jobAt } = this.#options;
    for (; this.#nextToPlan < Math.min(runs, this.#nextToCount + MAX_AHEAD); this.#nextToPlan += 1) {
      const index = this.#nextToPlan;
      const job = jobAt?.(index) ?? { index, seed: seedAt(firstSeed, index) };
      this.#planned.set(job.index, job);
      const earlierOutcome = this.#options.done?.get(job.index);
      if (earlierOutcome !== undefined && earlierOutcome.seed === job.seed) this.#store(earlierOutcome);
      else this.#waiting.push(job);
    }
  }

  /** Starts jobs until every worker is busy. */
  #startJobs(): void {
    while (this.#running.size < this.#workers.width) {
      const job = this.#takeWaiting();
      if (job === undefined) return;

      const running: Promise<void> = this.#runOnWorker(job).finally(() => this.#running.delete(running));
      // `run` rethrows the error. One that comes after `run` has returned must not be an unhandled rejection.
      running.catch(() => undefined);
      this.#running.add(running);
    }
  }

  /** Undefined if no job is waiting, or if no more may start. */
  #takeWaiting(): Job | undefined {
    const [job] = this.#waiting;
    if (job === undefined || job.index > this.#lastIndex) return undefined;
    if (this.#isClosed || this.#options.isOver()) return undefined;
    return this.#waiting.shift();
  }

  async #runOnWorker(job: Job): Promise<void> {
    const outcome = await this.#workers.run(job);
    if (outcome === undefined) {
      this.#isClosed = true;
      return;
    }
    this.#options.onOutcome?.(outcome);
    this.#store(outcome);
  }

  #store(outcome: Outcome): void {
    this.#finished.set(outcome.index, outcome);
    // Runs after the first failure are not counted, so that the report does not depend on how many were in progress.
    if (!this.#options.keepGoing && isEnd(outcome)) this.#lastIndex = Math.min(this.#lastIndex, outcome.index);
  }

  /** Counts outcomes in job order, up to the first job that has not finished. */
  #countFinished(): void {
    while (this.#nextToCount <= this.#lastIndex) {
      const outcome = this.#finished.get(this.#nextToCount);
      if (outcome === undefined) return;

      this.#counter?.add(outcome, this.#planned.get(outcome.index) as Job);
      if (this.#counter?.cannotStart) this.#lastIndex = outcome.index;
      this.#finished.delete(outcome.index);
      this.#planned.delete(outcome.index);
      this.#nextToCount += 1;
    }
  }
}

/** Whether the outcome ends a hunt without `keepGoing`: a failure, or an input error that every run would have. */
export function isEnd(outcome: Outcome): boolean {
  return outcome.failures.length > 0 || outcome.diagnostics !== undefined;
}
