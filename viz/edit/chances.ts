/**
 * Finds when a run's failure became inevitable, as `splitbrain explain --chances` does, on separate workers.
 *
 * It first reproduces the failing run. Then it picks a time (a "moment"), and repeats the run several times, reseeded
 * from that moment on. A `Chance` records how many of those runs still fail. `nextMoment` chooses each further moment
 * from the results so far.
 */
import { chanceFrom, chancesAtFirst, MOMENTS, nextMoment, withChance, type Chance } from "../../sim/explain/chances.ts";
import { errorMessage } from "../../sim/text/errors.ts";
import type { Changed, ScenarioText } from "../model/wire.ts";
import { Pool, type Workshop } from "./pool.ts";
import type { Failed } from "./tasks.ts";

/** The number of reseeded runs from each moment. */
const RUNS = 20;

export interface ChancesAsked {
  readonly scenario: () => Promise<Changed>;
  /** The digest of the run on the screen, which the scenario must reproduce. */
  readonly digest: string;
  readonly runs?: number;
}

interface ReproducedFailure extends Failed {
  readonly scenario: ScenarioText;
}

export class Chances {
  /** The measurements so far, in time order. */
  found: readonly Chance[] = [];
  /** The failing run, once it has been reproduced. */
  failed: ReproducedFailure | undefined;
  /** The number of reseeded runs that have finished. */
  done = 0;
  /** The maximum number of reseeded runs. */
  readonly most: number;
  /** Whether the search is complete. */
  isWhole = false;
  /** The error that ended the search, if any. */
  problem: string | undefined;
  readonly #asked: ChancesAsked;
  readonly #workshop: Workshop;
  readonly #runs: number;
  readonly #onChange: () => void;
  #pool: Pool | undefined;

  constructor(asked: ChancesAsked, shop: Workshop, onChange: () => void) {
    this.#asked = asked;
    this.#runs = asked.runs ?? RUNS;
    this.most = MOMENTS * this.#runs;
    this.#workshop = shop;
    this.#onChange = onChange;
  }

  get isRunning(): boolean {
    return this.#pool !== undefined;
  }

  /** Starts or resumes the search. */
  async goOn(): Promise<void> {
    if (this.isRunning || this.isWhole) return;
    const pool = new Pool(this.#workshop);
    this.#pool = pool;
    this.#onChange();
    try {
      this.failed ??= await this.#reproduce(pool);
      if (this.failed !== undefined) await this.#search(this.failed, pool);
    } catch (error) {
      this.problem = errorMessage(error);
    }
    if (this.#pool === pool) this.stop();
  }

  /** Stops the workers, and keeps the results so far. */
  stop(): void {
    this.#pool?.close();
    this.#pool = undefined;
    this.#onChange();
  }

  /** Reruns the scenario, checks its digest, and sets the first entries of `found`. */
  async #reproduce(pool: Pool): Promise<ReproducedFailure | undefined> {
    const scenario = await this.#asked.scenario();
    if ("problem" in scenario) throw new Error(scenario.problem);
    const failed = await pool.do({ type: "trouble", scenario });
    if (failed === undefined) return undefined;
    if (typeof failed === "string") throw new Error(failed);
    if (failed.before.digest !== this.#asked.digest) {
      throw new Error(
        "Rerunning the scenario does not reproduce this trace. Splitbrain or the protocol has changed since it was recorded.",
      );
    }
    this.found = chancesAtFirst(failed.trouble.atNs ?? failed.before.virtualTimeNs, this.#runs);
    return { ...failed, scenario };
  }

  async #search(failed: ReproducedFailure, pool: Pool): Promise<void> {
    for (
      let fromNs = nextMoment(this.found, failed.turns);
      fromNs !== undefined;
      fromNs = nextMoment(this.found, failed.turns)
    ) {
      const chance = await this.#tryFrom(fromNs, failed, pool);
      // The search was stopped meanwhile, and may have been resumed with another pool.
      if (this.#pool !== pool) return;
      this.found = withChance(this.found, chance);
      this.#onChange();
    }
    this.isWhole = true;
  }

  /** Measures one moment: runs the scenario once with each seed, reseeded from `fromNs`. */
  async #tryFrom(fromNs: number, { scenario, ...failed }: ReproducedFailure, pool: Pool): Promise<Chance> {
    const runs = Array.from({ length: this.#runs }, async (_, at) => {
      const again = await pool.do({ type: "again", scenario, failed, fromNs, seed: at + 1 });
      if (this.#pool !== pool) return undefined;
      this.done += 1;
      this.#onChange();
      return again;
    });
    return chanceFrom(fromNs, await Promise.all(runs));
  }
}
