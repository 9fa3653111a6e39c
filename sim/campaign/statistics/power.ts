/** How many seeds an unresolved difference needs: the sample size of the paired test that marks it. */
import { inverseNormal } from "../../kernel/math.ts";
import { TAIL } from "./bootstrap.ts";
import { signTestPower } from "./paired-share.ts";
import { deviationOf, meanOf } from "./sample.ts";

/** The chance that so many seeds resolve a true difference of the observed size. */
const POWER = 0.8;

/** With more discordant seeds, the normal approximation is accurate, and the exact power would take long. */
const MAX_EXACT_DISCORDANT = 500;

/**
 * For a mean, by the normal approximation. `differences` came from `seeds` seeds, of which some may have had no value.
 * The result is rounded up to one digit, since its input is itself a noisy estimate.
 */
export function seedsToResolve(differences: Float64Array, seeds: number): number {
  const deviations = inverseNormal(1 - TAIL) + inverseNormal(POWER);
  const ratio = (deviations * (deviationOf(differences) ?? 0)) / meanOf(differences);
  // A difference at the edge of its interval needs twice the seeds. Exact intervals are wider than the formula assumes.
  return roundedUp(Math.max(2, (ratio * ratio) / differences.length) * seeds);
}

/** For a share of runs, whose `differences` are 1, 0 or -1: the first round number at which the sign test has power. */
export function seedsToResolveShare(differences: Float64Array, seeds: number): number {
  const gains = differences.filter((difference) => difference > 0).length;
  const discordant = differences.filter((difference) => difference !== 0).length;
  const discordantShare = discordant / seeds;

  let needed = roundedUp(seeds + 1);
  while (needed * discordantShare <= MAX_EXACT_DISCORDANT) {
    if (signTestPower(needed, discordantShare, gains / discordant) >= POWER) return needed;
    needed = roundedUp(needed + 1);
  }
  return Math.max(needed, seedsToResolve(differences, seeds));
}

/** To one significant digit. */
function roundedUp(count: number): number {
  let unit = 1;
  while (10 * unit <= count && unit < Number.MAX_SAFE_INTEGER) unit *= 10;
  return Math.ceil(count / unit) * unit;
}
