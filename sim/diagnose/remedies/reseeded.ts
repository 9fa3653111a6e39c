/** The runs that confirm a remedy on other seeds. There are dozens, so each does only what its verdict needs. */
import { remainsIn, type Remains } from "../../campaign/hunt/trouble.ts";
import { isSafetyCheck } from "../../campaign/safety.ts";
import { ms } from "../../kernel/time.ts";
import type { RunOptions } from "../../run/options.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { outcomeOf, type Trials } from "./trial.ts";

/** With another seed, the failure may come a little later. */
const LATER = { factor: 1.25, plusNs: ms(200) };

/** Runs a changed scenario with another seed. */
export async function tryWithSeed(scenario: Scenario, seed: number, trials: Trials): Promise<Remains | "interrupted"> {
  // Without pinned timing, which any change that shifts the run would evade.
  const reseeded = { ...scenario, world: { ...scenario.world, seed, timing: undefined } };
  const outcome = await outcomeOf(reseeded, trials, leanOptions(trials));
  return outcome.result.interrupted === true ? "interrupted" : remainsIn(outcome, trials.trouble, trials.before);
}

/**
 * Runs the unchanged scenario with another seed. It probably fails again, and a violation of safety is final, so the
 * start of the run is tried first.
 */
export async function tryUnchanged(seed: number, trials: Trials): Promise<Remains | "interrupted"> {
  const { scenario } = trials.loaded;
  const duration = Math.ceil(LATER.factor * (trials.trouble.atNs ?? Infinity) + LATER.plusNs);
  const isWorthTrying = violatesSafety(trials) && 2 * duration <= scenario.world.duration;
  if (!isWorthTrying) return tryWithSeed(scenario, seed, trials);

  const ofStart = await tryWithSeed({ ...scenario, world: { ...scenario.world, duration } }, seed, trials);
  if (ofStart === "interrupted" || ofStart.outcome === "remains") return ofStart;

  // Both together count as one run.
  return tryWithSeed(scenario, seed, { ...trials, onRun() {} });
}

function violatesSafety({ trouble, loaded }: Trials): boolean {
  const isCheck = trouble.kind === "violation" || trouble.kind === "level";
  return isCheck && isSafetyCheck(trouble.name, loaded.scenario);
}

/** A verdict on safety needs no metrics and no digest. Only a user's code needs frozen objects, as in a hunt. */
function leanOptions(trials: Trials): Partial<RunOptions> {
  if (!violatesSafety(trials)) return {};

  const { hasUserCode } = trials.loaded;
  return { purpose: "search", strict: hasUserCode || trials.trouble.name === "handlers return" };
}
