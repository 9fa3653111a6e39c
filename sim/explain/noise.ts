/** Whether a difference between two cells is more than seed noise, in the words of every output of a sweep. */
import { formatCount } from "../text/units.ts";
import { figure } from "./estimates.ts";

export type Noise =
  /** Its 95% interval excludes zero. */
  | { readonly type: "clear" }
  /** `seedsNeeded` would resolve a true difference of the observed size. There is none if that size is zero. */
  | { readonly type: "unclear"; readonly seedsNeeded?: number }
  /** Too few seeds have a value in both cells for an interval. */
  | { readonly type: "fewSeeds" }
  /** Lower bounds or a timer's phase leave even its sign open. */
  | { readonly type: "unknown" };

export interface MarkedDifference {
  readonly mean: number;
  readonly noise: Noise;
  /** Set if `mean` is only a bound. */
  readonly bound?: string | undefined;
}

/** Which values of a metric users prefer, if that is known. */
export type Preference = "more" | "less" | undefined;

type Unit = Parameters<typeof figure>[1];

/** More would not be run. */
const MOST_SEEDS = 10_000;

/** `worse by 460ms`, or `no clear difference`. */
export function noiseMark(difference: MarkedDifference, unit: Unit, preference: Preference): string {
  const { mean, noise, bound } = difference;
  if (noise.type === "unclear") return "no clear difference";
  if (noise.type === "fewSeeds") return "too few seeds to tell";
  if (noise.type === "unknown") return "difference unknown";

  const size = figure(Math.abs(mean), unit, bound !== undefined);
  return `${directionOf(mean, preference)} by ${unit === "ratio" ? size.replace("%", " points") : size}`;
}

function directionOf(difference: number, preference: Preference): string {
  if (preference === undefined) return difference > 0 ? "higher" : "lower";
  return difference > 0 === (preference === "more") ? "better" : "worse";
}

/** `about 300 seeds`; empty if the difference is resolved, or zero. */
export function seedsText(noise: Noise): string {
  if (noise.type !== "unclear" || noise.seedsNeeded === undefined) return "";
  if (noise.seedsNeeded > MOST_SEEDS) return `over ${formatCount(MOST_SEEDS)} seeds`;
  return `about ${formatCount(noise.seedsNeeded)} seeds`;
}

export const FEW_SEEDS_NOTE = "There are too few seeds to tell a difference from noise.";

export const UNKNOWN_NOTE = "A difference is unknown if it rests on lower bounds (≥), or on the phase of a timer.";

/** `first` names the cell that the others are compared with. */
export const noiseLegend = (first: string): string =>
  `Each cell is compared with ${first}, seed by seed. “No clear difference” means that the 95% interval of the ` +
  "difference includes zero, so it may be noise. Noise alone makes up to one comparison in 20 look clear.";
