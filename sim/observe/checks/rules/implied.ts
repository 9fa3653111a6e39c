/** Skips the check of a consistency level if the run also checks a stronger one, and that passes. */
import { implies } from "../../../check/lattice.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { getOrAdd } from "../../../data/maps.ts";

/** Checks each of a run's levels at most once. */
export class LevelVerdicts {
  readonly #asked: readonly string[];
  readonly #judge: (level: string) => Verdict;
  readonly #verdicts = new Map<string, Verdict>();

  constructor(asked: readonly string[], judge: (level: string) => Verdict) {
    this.#asked = asked;
    this.#judge = judge;
  }

  of(level: string): Verdict {
    return getOrAdd(this.#verdicts, level, () => this.#implied(level) ?? this.#judge(level));
  }

  #implied(level: string): Verdict | undefined {
    for (const stronger of this.#asked) {
      if (stronger === level || !implies(stronger, level)) continue;
      const { verdict, consistency, model, algorithm, operations } = this.of(stronger);
      if (verdict === "pass") {
        return {
          verdict,
          consistency: level,
          model,
          algorithm,
          operations,
          explored: 0,
          detail: `implied by ${consistency}, which holds`,
        };
      }
    }
    return undefined;
  }
}
