/** Runs the jobs of an experiment in workers. It keeps their outcomes, so a cancelled experiment can continue. */
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import type { Pool } from "../edit/pool.ts";
import type { ExperimentPlan, ExperimentReport, ExperimentSource } from "./wire.ts";

export class Runner {
  readonly #source: ExperimentSource;
  readonly #planned: ExperimentPlan;
  /** By the job's index. */
  readonly #outcomes: Outcome[] = [];
  /** How many jobs have finished, counting from the first without a gap. */
  finished = 0;

  constructor(source: ExperimentSource, planned: ExperimentPlan) {
    [this.#source, this.#planned] = [source, planned];
  }

  get cells(): number {
    return this.#planned.sweep.cells.length;
  }

  /** The seeds that every cell has finished. Only these are reported, so that the cells stay comparable. */
  get seeds(): number {
    return Math.floor(this.finished / this.cells);
  }

  /** Ends early if the pool is closed. */
  async run(pool: Pool, seeds: number, onProgress: () => void): Promise<void> {
    const task = { type: "sweep-job", ...this.#source, planned: this.#planned } as const;
    let next = this.finished;
    const work = async (): Promise<void> => {
      while (next < seeds * this.cells) {
        const index = next++;
        const outcome = this.#outcomes[index] ?? (await pool.do({ ...task, index }));
        if (outcome === undefined) return;
        if (outcome.diagnostics?.[0]) throw new Error(`${outcome.diagnostics[0].message} (with seed ${outcome.seed})`);
        this.#outcomes[index] = outcome;
        while (this.#outcomes[this.finished] !== undefined) this.finished += 1;
        onProgress();
      }
    };
    await Promise.all(Array.from({ length: pool.width }, work));
  }

  report(pool: Pool, seeds: number): Promise<ExperimentReport | undefined> {
    const outcomes = this.#outcomes.slice(0, seeds * this.cells);
    return pool.do({ type: "sweep-report", ...this.#source, seeds, outcomes });
  }
}
