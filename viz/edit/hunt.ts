/**
 * Runs one scenario with many seeds, in dedicated workers.
 *
 * It lists the seeds of each group of outcomes. At its end, the command's ledger says whether the passes show anything.
 */
import type { Job, Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJobs } from "../../sim/campaign/jobs/loop.ts";
import { groupOf, RunTally } from "../../sim/campaign/tally/tally.ts";
import type { ScenarioText } from "../model/wire.ts";
import { Pool, type Workshop } from "./pool.ts";

/** A group of runs that failed in the same way. */
export interface Kind {
  /** The group's key, from `groupOf`. */
  readonly key: string;
  /** What was violated. */
  readonly name: string;
  /** The message of the first such failure. */
  readonly message: string;
  readonly seeds: readonly number[];
}

export interface HuntSettings {
  readonly firstSeed: number;
  readonly runs: number;
  /** Whether random faults are added. */
  readonly isStorm: boolean;
}

export class Hunt {
  /** The scenario that is run, including the random faults if they were asked for. */
  scenario: ScenarioText;
  readonly firstSeed: number;
  /** Each run's outcome by index, or undefined until the run has finished. */
  readonly outcomes: (Outcome | undefined)[];
  readonly #pool: Pool;
  readonly #onChange: () => void;
  isOver = false;
  /** Whether a seed passes only if a violation or a loss occurs. */
  expectsHarm = false;
  /** Why the absence of failures means nothing, if it does. */
  missingEvidence: readonly string[] = [];
  /** The error that stopped the hunt, if any. */
  problem: string | undefined;

  constructor(
    scenario: ScenarioText,
    { firstSeed, runs, isStorm }: HuntSettings,
    shop: Workshop,
    onChange: () => void,
  ) {
    this.scenario = scenario;
    this.firstSeed = firstSeed;
    this.outcomes = Array.from({ length: runs }, () => undefined);
    this.#pool = new Pool(shop);
    this.#onChange = onChange;
    void this.#run(isStorm);
  }

  async #run(isStorm: boolean): Promise<void> {
    try {
      const stormy = isStorm ? await this.#pool.do({ type: "storm", scenario: this.scenario }) : this.scenario;
      if (typeof stormy === "string") throw new Error(stormy);
      this.scenario = stormy ?? this.scenario;
      this.expectsHarm = (await this.#pool.do({ type: "read", scenario: this.scenario }))?.expectsHarm === true;
      await this.#runSeeds(isStorm);

      const task = { type: "ledger", scenario: this.scenario, outcomes: this.done, isStorm } as const;
      this.missingEvidence = (await this.#pool.do(task)) ?? [];
    } catch (error) {
      this.problem = error instanceof Error ? error.message : String(error);
    }
    this.stop();
  }

  #runSeeds(isStorm: boolean): Promise<void> {
    const run = ({ index, seed }: Job): Promise<Outcome | undefined> =>
      this.#pool.do({ type: "seed", scenario: this.scenario, index, seed, isStorm });
    const onOutcome = (outcome: Outcome): void => {
      this.outcomes[outcome.index] = outcome;
      this.#onChange();
    };
    const limits = { firstSeed: this.firstSeed, runs: this.outcomes.length, keepGoing: true };
    return runJobs({ width: this.#pool.width, run }, { ...limits, isOver: () => this.isOver, onOutcome });
  }

  /** The scenario that reproduces a seed's failure, which may have occurred in an additional run. */
  scenarioOf(seed: number): ScenarioText {
    const source = this.outcomes[seed - this.firstSeed]?.failures[0]?.walked ?? this.scenario.source;
    return { ...this.scenario, source };
  }

  /** Stops the workers, and keeps the outcomes so far. */
  stop(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#pool.close();
    this.#onChange();
  }

  get done(): readonly Outcome[] {
    return this.outcomes.filter((outcome) => outcome !== undefined);
  }

  get tally(): RunTally {
    return new RunTally(this.done);
  }

  /** The groups of failures, the largest first. A run with several failures is named after its first. */
  get kinds(): readonly Kind[] {
    const kinds = new Map<string, Kind & { seeds: number[] }>();
    for (const outcome of this.done.filter(({ kind }) => kind !== "pass")) {
      const { kind, seed, failures, message = "" } = outcome;
      const name = failures[0]?.name ?? withoutVerdict[kind as keyof typeof withoutVerdict] ?? kind;
      const key = groupOf(outcome);
      if (!kinds.has(key)) kinds.set(key, { key, name, message: failures[0]?.message ?? message, seeds: [] });
      kinds.get(key)?.seeds.push(seed);
    }
    return [...kinds.values()].sort((a, b) => b.seeds.length - a.seeds.length);
  }
}

const withoutVerdict = {
  unknown: "no verdict",
  endless: "exceeded the event limit",
  died: "aborted",
  error: "could not be run",
} as const;
