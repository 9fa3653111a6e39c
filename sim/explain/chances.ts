/** When a failure became inevitable: how often it still comes where luck was another from earlier moments on. */
import { formatInstant } from "../text/times.ts";
import { formatRatio } from "../text/units.ts";
import type { Told } from "./way.ts";

export interface Chance {
  /** The moment from which on luck was another. */
  readonly fromNs: number;
  readonly runs: number;
  /** How many of them had the same trouble. */
  readonly same: number;
}

/** So many moments are tried. */
export const MOMENTS = 8;
/** Moments that lie closer together are one, in nanoseconds. */
const CLOSEST = 1_000_000;
/** From here on it is no matter of chance. */
const CERTAIN = 0.9;

/** `again`: of each run whether the same trouble came; undefined where nobody can say, and then it does not count. */
export function chanceFrom(fromNs: number, again: readonly (boolean | undefined)[]): Chance {
  return {
    fromNs,
    runs: again.filter((came) => came !== undefined).length,
    same: again.filter((came) => came === true).length,
  };
}

/** What is known before anything is tried: no luck after it could change the failure itself. */
export const chancesAtFirst = (failedNs: number, runs: number): readonly Chance[] => [
  { fromNs: failedNs, runs, same: runs },
];

/** With one more, in order of time. */
export const withChance = (found: readonly Chance[], chance: Chance): readonly Chance[] =>
  [...found, chance].sort((a, b) => a.fromNs - b.fromNs);

export const shareOf = ({ runs, same }: Chance): number => (runs === 0 ? 0 : same / runs);

/**
 * The shares that so few runs cannot tell from the one that was found, 19 times out of 20 (Wilson, “Probable inference, the law of
 * succession, and statistical inference”, JASA 1927).
 */
export function likelyShares({ runs, same }: Chance): readonly [least: number, most: number] {
  if (runs === 0) return [0, 1];
  const z = 1.96;
  const spread = (z * Math.sqrt((same * (runs - same)) / runs + (z * z) / 4)) / (runs + z * z);
  const middle = (same + (z * z) / 2) / (runs + z * z);
  return [Math.max(0, middle - spread), Math.min(1, middle + spread)];
}

/** From the beginning on: then later moments say nothing more. */
const isCertain = ([first]: readonly Chance[]): boolean => first !== undefined && shareOf(first) >= CERTAIN;

interface Step {
  readonly from: Chance;
  readonly to: Chance;
}

const stepsOf = (found: readonly Chance[]): Step[] =>
  found.slice(1).map((to, at) => ({ from: found[at] as Chance, to }));

const heightOf = ({ from, to }: Step): number => shareOf(to) - shareOf(from);

const widthOf = ({ from, to }: Step): number => to.fromNs - from.fromNs;

/**
 * The moment to try next, from coarse to fine: the beginning; then within the greatest step the middle one of the `turns` there; and
 * where no turn is left, the middle of the longest time. Undefined where nothing more is to be learnt.
 */
export function nextMoment(found: readonly Chance[], turns: readonly Told[]): number | undefined {
  if (found.length === 1) return 0;
  if (found.length > MOMENTS || isCertain(found)) return undefined;
  const within = ({ from, to }: Step): readonly Told[] =>
    turns.filter(({ timeNs }) => timeNs - from.fromNs >= CLOSEST && to.fromNs - timeNs >= CLOSEST);
  const steps = stepsOf(found).sort((a, b) => Math.abs(heightOf(b)) - Math.abs(heightOf(a)) || widthOf(b) - widthOf(a));
  const left = steps.map(within).find(({ length }) => length > 0);
  if (left !== undefined) return left[left.length >> 1]?.timeNs;
  const [widest] = steps.sort((a, b) => widthOf(b) - widthOf(a));
  return widest === undefined || widthOf(widest) < 2 * CLOSEST
    ? undefined
    : Math.round((widest.from.fromNs + widest.to.fromNs) / 2);
}

/** Where its chance rises most, and what happened there as far as it is told; undefined where nobody has tried, or where it was certain all along. */
export function decisionIn(
  found: readonly Chance[],
  turns: readonly Told[],
): (Step & { readonly turn: Told | undefined }) | undefined {
  const [step] = isCertain(found) ? [] : stepsOf(found).sort((a, b) => heightOf(b) - heightOf(a));
  return step && { ...step, turn: turns.find(({ timeNs }) => timeNs > step.from.fromNs && timeNs <= step.to.fromNs) };
}

/** Where it was decided, in one sentence. */
export function decidedIn(found: readonly Chance[], turns: readonly Told[] = []): string | undefined {
  const [first] = found;
  if (first !== undefined && isCertain(found)) {
    const seeds = first.same === first.runs ? "every seed tried" : `${first.same} of ${first.runs} seeds`;
    return `It failed with ${seeds}, even when reseeded from the start.`;
  }
  const decision = decisionIn(found, turns);
  if (decision === undefined) return undefined;
  const { from, to, turn } = decision;
  const rise = `from ${formatRatio(shareOf(from))} to ${formatRatio(shareOf(to))}`;
  const when = `between ${formatInstant(from.fromNs, [to.fromNs])} and ${formatInstant(to.fromNs, [from.fromNs])}`;
  return `The probability of failure rises ${rise} ${when}${turn === undefined ? "" : `, when ${turn.text}`}.`;
}
