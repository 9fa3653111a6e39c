/** How many seeds an unresolved difference needs: the sample size of a paired test, by the normal approximation. */
import { inverseNormal } from "../../kernel/math.ts";
import { TAIL } from "./bootstrap.ts";
import { deviationOf, meanOf } from "./sample.ts";

/** The chance that so many seeds resolve a true difference of the observed size. */
const POWER = 0.8;

/**
 * `differences` came from `seeds` seeds, of which some may have had no value. The result is rounded up to one digit,
 * since its input is itself a noisy estimate.
 */
export function seedsToResolve(differences: Float64Array, seeds: number): number {
  const deviations = inverseNormal(1 - TAIL) + inverseNormal(POWER);
  const ratio = (deviations * (deviationOf(differences) ?? 0)) / meanOf(differences);
  // A difference at the edge of its interval needs twice the seeds. Exact intervals are wider than the formula assumes.
  const needed = Math.max(2, (ratio * ratio) / differences.length) * seeds;

  let unit = 1;
  while (10 * unit <= needed && unit < Number.MAX_SAFE_INTEGER) unit *= 10;
  return Math.ceil(needed / unit) * unit;
}
