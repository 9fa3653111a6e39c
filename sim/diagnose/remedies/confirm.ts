/**
 * Confirms a remedy (a change to the scenario that avoids its failure) with other seeds. Any change shifts a run's
 * timing, so one passing run may be a coincidence. A seed that passes with the change is evidence only if it fails
 * without it.
 *
 * The outcome of a run with the change is "gone" (the failure did not occur), "less" (it was milder), "remains", or
 * "unknown". `trials` has the original scenario and its failure (`trouble`).
 */
import { cameAgain, type Remains } from "../../campaign/hunt/trouble.ts";
import { countOf } from "../../explain/index.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { tryUnchanged, tryWithSeed } from "./reseeded.ts";
import type { Effect, Trials, TriedChange } from "./trial.ts";

const LEAST_SEEDS = 20;
/** If the change had no effect, 7 failures would all land on the unchanged side with probability 1/128, below 1%. */
const LEAST_FAILURES = 7;

export const CONFIRMATION = `A change is confirmed by ${LEAST_SEEDS} or more seeds, at least ${LEAST_FAILURES} of which fail without it`;

/** A change that has been tried with one seed. `what` describes it, as in "with preVote: true". */
export interface Candidate {
  readonly what: string;
  readonly scenario: Scenario;
  readonly removesFault?: true;
  readonly cost?: string;
  /** How to make the change safely. */
  readonly advice?: string;
  /** What became of the failure with this change, and the explained run's own seed. */
  readonly remains: Effect;
}

export interface Remedy {
  readonly what: string;
  readonly removesFault?: true;
  /** `gone`: confirmed on many seeds. `unconfirmed`: it never failed, but the runs were too few to tell. */
  readonly outcome: Effect["outcome"] | "unconfirmed";
  readonly detail: string;
  /** What the protocol declares that it costs, as a clause. */
  readonly cost?: string;
  /** How to make the change safely. */
  readonly advice?: string;
  /** How many seeds the change was tried with, including the run's own. */
  readonly seeds: number;
  /** With how many of those the unchanged scenario fails. */
  readonly failingSeeds: number;
  /** If the problem is an outage: its length with the change divided by its length without, for the run's own seed. */
  readonly outageRatio?: number;
}

/** Any change shifts a run's timing, so a smaller ratio than this between two outages is called no difference. */
const NOTABLE_RATIO = 1.25;

/** Its outcome, or for an outage that remains, whether that is notably shorter or longer. */
export function effectOf({ outcome, outageRatio = 1, seeds }: TriedChange): Remedy["outcome"] | "shorter" | "longer" {
  if (outcome !== "remains" || seeds > 1) return outcome;
  if (outageRatio > NOTABLE_RATIO) return "longer";
  return outageRatio * NOTABLE_RATIO < 1 ? "shorter" : outcome;
}

/**
 * Reruns each candidate that prevented the failure with more seeds, until the failure returns or the candidate is
 * confirmed. Returns a remedy for every candidate. `runs` is the budget: each seed takes one run for each such
 * candidate, and one of the unchanged scenario.
 */
export async function confirm(
  candidates: readonly Candidate[],
  trials: Trials,
  runs: number,
): Promise<Remedy[] | "interrupted"> {
  const remedies = new Map(
    candidates.map((candidate): [Candidate, Remedy] => [
      candidate,
      {
        what: candidate.what,
        ...(candidate.removesFault && { removesFault: true }),
        ...(candidate.cost !== undefined && { cost: candidate.cost }),
        ...(candidate.advice !== undefined && { advice: candidate.advice }),
        ...candidate.remains,
        seeds: 1,
        failingSeeds: 1,
      },
    ]),
  );

  const original = trials.loaded.scenario;
  let stillTesting = candidates.filter(({ remains }) => remains.outcome === "gone");
  for (let seed = 1, runsLeft = runs; stillTesting.length > 0 && runsLeft > stillTesting.length; seed += 1) {
    if (seed === original.world.seed) continue;
    runsLeft -= stillTesting.length + 1;
    const unchanged = await tryUnchanged(seed, trials);
    if (unchanged === "interrupted") return unchanged;
    for (const candidate of stillTesting) {
      const remains = await tryWithSeed(candidate.scenario, seed, trials);
      if (remains === "interrupted") return remains;
      remedies.set(
        candidate,
        withSeedCounted(remedies.get(candidate) as Remedy, seed, remains, cameAgain(unchanged) === true),
      );
    }
    const decided = stillTesting.filter((candidate) => {
      const remedy = remedies.get(candidate)!;
      return remedy.outcome !== "gone" || isConfirmed(remedy);
    });
    for (const candidate of decided) trials.onTried?.(remedies.get(candidate)!);
    stillTesting = stillTesting.filter((candidate) => !decided.includes(candidate));
  }
  return [...remedies.values()].map((remedy) => concluded(remedy, trials));
}

const clause = (sentence: string): string => sentence.replace(/\.$/, "");

/** Adds the result of one more seed. A seed without a verdict does not count. */
function withSeedCounted(remedy: Remedy, seed: number, { outcome, detail }: Remains, failsUnchanged: boolean): Remedy {
  if (outcome === "unknown") return remedy;
  const counted = { ...remedy, seeds: remedy.seeds + 1, failingSeeds: remedy.failingSeeds + Number(failsUnchanged) };
  if (outcome === "gone") return counted;
  return {
    ...counted,
    outcome: outcome === "less" ? "less" : "remains",
    detail: `${clause(remedy.detail)} with this run's seed, but with seed ${seed}, ${detail.replace(/^\p{Lu}(?=\p{Ll}+ )/u, (letter) => letter.toLowerCase())}`,
  };
}

const isConfirmed = ({ seeds, failingSeeds }: Remedy): boolean =>
  seeds >= LEAST_SEEDS && failingSeeds >= LEAST_FAILURES;

/** Downgrades `gone` to `unconfirmed` if the evidence is too little, and adds the counts to the detail. */
function concluded(remedy: Remedy, { trouble }: Trials): Remedy {
  const { outcome, detail, seeds, failingSeeds } = remedy;
  if (outcome !== "gone") return remedy;
  if (seeds === 1) return { ...remedy, outcome: "unconfirmed", detail: `${clause(detail)}, but only 1 seed was tried` };
  const [singular, plural] = trouble.kind === "wait" ? ["has the outage", "have the outage"] : ["fails", "fail"];
  const failures = `${failingSeeds} of ${countOf(seeds, "seed")} ${failingSeeds === 1 ? singular : plural}`;
  return {
    ...remedy,
    outcome: isConfirmed(remedy) ? "gone" : "unconfirmed",
    detail: `${clause(detail)}; ${failures} without the change, and none with it`,
  };
}
