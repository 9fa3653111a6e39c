/**
 * The statistical tests of a search for the best design, and its Pareto frontier.
 *
 * Each test compares two designs (cells) by one metric or setting, the objective. `rival` holds the runs of one,
 * and `best` or `leader` those of the design that is ahead, in the order of their seeds. `isClearlyBehind` drops a
 * design during the search. `isTied` and `isAlwaysBehind` decide afterwards which designs tie with the winner.
 * `objective.sign` is 1 if lower is better, and -1 if higher is.
 */
import type { Outcome } from "../jobs/job.ts";
import { studentQuantile } from "../statistics/bootstrap.ts";
import { deviationOf } from "../statistics/sample.ts";
import { estimateOf, scoreOf, valuesOf, type Estimate } from "./candidate.ts";
import type { DesignPlan } from "./design.ts";

/** The probability, in one test, of dropping a cell that is as good as the leader. */
const DROP_RISK = 0.001;
/** The significance level of all comparisons with the winner together. */
const TIE_RISK = 0.01;

type Runs = readonly Outcome[];

const deviation = (values: readonly number[]): number => deviationOf(Float64Array.from(values)) ?? 0;

/** By how much the rival is worse (`gap`), and the largest difference that does not matter (`tolerated`). */
function differenceOf(
  { objective, tolerance }: DesignPlan,
  rival: Runs,
  best: Runs,
): { gap: number; tolerated: number } {
  const { value } = estimateOf(objective, best)!;
  // An availability of 99.1% is not close to 99.9%: it has nine times the errors.
  const scale = objective.isShare ? Math.min(value, 1 - value) : value;
  return {
    gap: objective.sign * (estimateOf(objective, rival)!.value - value),
    tolerated: tolerance * Math.abs(scale),
  };
}

/** The leader has run on all seeds, so its variance is known even if the other cell has a single run. */
export function isClearlyBehind(design: DesignPlan, rival: Runs, leader: Runs): boolean {
  const { gap, tolerated } = differenceOf(design, rival, leader);
  const noise = Math.max(deviation(valuesOf(design.objective, rival)), deviation(valuesOf(design.objective, leader)));
  const error = noise * Math.sqrt(1 / rival.length + 1 / leader.length);
  return gap > tolerated + studentQuantile(leader.length - 1, DROP_RISK) * error;
}

/** A paired t-test, with Bonferroni's correction for the number of rivals. Both cells ran on the same seeds. */
export function isTied(design: DesignPlan, rival: Runs, best: Runs, rivals: number): boolean {
  const { gap, tolerated } = differenceOf(design, rival, best);
  const ofBest = valuesOf(design.objective, best);
  const differences = valuesOf(design.objective, rival).map((value, run) => value - ofBest[run]!);
  const error = deviation(differences) / Math.sqrt(rival.length);
  return gap <= Math.max(tolerated, studentQuantile(rival.length - 1, TIE_RISK / 2 / rivals) * error);
}

/**
 * A sign test, over all seeds. One very slow run inflates the variance so much that the t-test cannot separate designs
 * that differ on every seed.
 */
export function isAlwaysBehind(design: DesignPlan, rival: Runs, best: Runs): boolean {
  if (design.revision === undefined) return false; // An earlier release began this search, and it keeps its result.
  // If the best design never had this harm, any of it in the rival is more than noise.
  const isNonzeroIn = (runs: Runs): boolean => valuesOf(design.objective, runs).some((value) => value !== 0);
  const minimizesMetric = design.objective.sign > 0 && !design.objective.setting;
  if (minimizesMetric && !isNonzeroIn(best) && isNonzeroIn(rival)) return true;

  // With too few seeds, losing on every one is not significant.
  if (2 / 2 ** rival.length > TIE_RISK) return false;
  const { gap, tolerated } = differenceOf(design, rival, best);
  const ofBest = valuesOf(design.objective, best);
  const isWorse = (value: number, run: number): boolean => design.objective.sign * (value - ofBest[run]!) > 0;
  return gap > tolerated && valuesOf(design.objective, rival).slice(0, ofBest.length).every(isWorse);
}

export interface TradeOff {
  readonly objective: Estimate | undefined;
  readonly against: Estimate | undefined;
}

/** The points for which no other is better in one criterion and at least as good in the other. */
export function frontierOf<Point extends TradeOff>(design: DesignPlan, points: readonly Point[]): Point[] {
  // A lower bound says nothing about a value that should be small.
  const isKnown = (point: Point, key: keyof TradeOff): boolean =>
    point[key] !== undefined && !(point[key].isLowerBound && design[key].sign > 0);
  const scored = points
    .filter((point) => isKnown(point, "objective") && isKnown(point, "against"))
    .map((point) => ({
      point,
      y: scoreOf(design.objective, point.objective),
      x: scoreOf(design.against, point.against),
    }))
    .sort((a, b) => a.y - b.y || a.x - b.x);
  // Best `y` first, so a point is on the frontier if it improves on the last one's `x`, or equals that point.
  const frontier: typeof scored = [];
  for (const entry of scored) {
    const last = frontier.at(-1);
    if (last === undefined || entry.x < last.x || (entry.x === last.x && entry.y === last.y)) frontier.push(entry);
  }
  return frontier.map(({ point }) => point);
}
