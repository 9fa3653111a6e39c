/**
 * Decides whether the second of two runs turned out better than the first. It lists the differences in order of
 * importance: verdicts, then the runs' figures, then metrics. The headline names the first difference, and the first
 * one in the opposite direction if there is one, which makes the result "mixed".
 */
import {
  measurementOf,
  metricText,
  type Check,
  type Measurement,
  type RunOutcome,
} from "../model/narrative/outcome.ts";
import { PLAIN_NAMES } from "./settings.ts";
import { compareFigures, inOneRun, type Comparable } from "../../sim/record/difference.ts";
import type { Difference } from "../../sim/explain/figure/sentences.ts";

export interface Effect {
  readonly result: "better" | "worse" | "mixed" | "same";
  readonly headline: string;
  readonly differences: readonly Difference[];
}

/** Metrics that the figures also report. Their definitions differ, so stating both could look like a contradiction. */
const SHOWN_IN_FIGURES = /^(availability|unavailable\.\w+|outages\.\w+|writes\.lost|staleness\.share)$/;

const MOST_HARMS = 2;

const openings = { better: "The change helped", worse: "The change made it worse", mixed: "The change is a trade-off" };

/**
 * `figureDifferences`: how the runs' figures (summary charts) differ. `isChange`: the second run was derived from the
 * first. `names`: what the headline calls two runs that are not related in that way. `divergesNs`: until
 * when the runs are identical. `addsFault`: the change is one more fault.
 */
export function effectOf(
  a: RunOutcome,
  b: RunOutcome,
  figureDifferences: readonly Difference[],
  isChange: boolean,
  names = PLAIN_NAMES,
  divergesNs = 0,
  addsFault = false,
): Effect {
  // A change cannot undo what came before it. But `converged` and `progress` count from the last fault, so they may pass.
  const earlier = a.checks.filter((check) => stateOf(check) === "violated" && (check.atNs ?? Infinity) < divergesNs);
  const isComparable = (name: string): boolean => !earlier.some((check) => check.name === name);
  // A check that has a metric's name is a limit on that metric, so it is compared by value and not by verdict.
  const isMetric = (name: string): boolean => (measurementOf(a, name) ?? measurementOf(b, name)) !== undefined;
  const checkNames = [...new Set([...a.checks, ...b.checks].map(({ name }) => name))];
  const harmCounts = Object.keys({ ...a.metrics, ...b.metrics }).filter(
    (name) => isHarmCount(name, a) || isHarmCount(name, b),
  );
  const differences = [
    ...checkNames
      .filter((name) => !isMetric(name) && isComparable(name))
      .flatMap((name) => verdictDifference(name, a, b)),
    ...figureDifferences,
    ...[...new Set([...checkNames.filter(isMetric), ...harmCounts])].flatMap((name) => metricDifference(name, a, b)),
  ];

  if (isChange && addsFault) return { ...harmOfFault(a, b, differences, earlier[0]), differences };

  const [first] = differences;
  if (first === undefined) {
    const [violation] = isChange ? earlier : [];
    const tooLate = violation && `The change did not help: the violation of ${violation.name} came before it.`;
    return { result: "same", headline: tooLate ?? unchangedHeadline(a, b, isChange), differences };
  }

  const opposite = differences.find(({ isGain }) => isGain !== first.isGain);
  let result: Effect["result"] = first.isGain ? "better" : "worse";
  if (opposite) result = "mixed";
  const opening = isChange ? openings[result] : `With ${names[1]} in place of ${names[0]}`;
  return { result, headline: `${opening}: ${first.text}${opposite ? `, but ${opposite.text}` : ""}.`, differences };
}

/** A fault is added to see its harm. If the run gains by it, that is by a different timing, which the figures list. */
function harmOfFault(a: RunOutcome, b: RunOutcome, differences: readonly Difference[], earlier: Check | undefined) {
  const harms = differences.filter(({ isGain }) => !isGain).map(({ text }) => text);
  if (harms.length > 0) {
    return { result: "worse", headline: `The fault did harm: ${harms.slice(0, MOST_HARMS).join("; ")}.` } as const;
  }

  const opening = differences.length > 0 ? "The fault did no clear harm" : "The fault made no clear difference";
  let headline = `${opening}.`;
  if (earlier !== undefined) headline = `${opening}: the violation of ${earlier.name} came before it.`;
  else if (isUndecided(a) || isUndecided(b)) headline = `${opening}, but not every check has a verdict in both runs.`;
  return { result: "same", headline } as const;
}

const isUndecided = ({ checks }: RunOutcome): boolean =>
  checks.length === 0 || checks.some(({ status }) => status === "unknown");

/** The headline for two runs without a clear difference. */
function unchangedHeadline(a: RunOutcome, b: RunOutcome, isChange: boolean): string {
  if (isUndecided(a) || isUndecided(b)) return "No clear difference: not every check has a verdict in both runs.";

  const violated = b.checks.find(
    (check) => stateOf(check) === "violated" && measurementOf(b, check.name) === undefined,
  );
  if (isChange && violated !== undefined) return `The change did not help: ${subjectOf(violated.name)} still violated.`;
  return isChange ? "The change made no clear difference." : "There is no clear difference between the outcomes.";
}

/** Whether a metric counts harmful events, such as duplicates, and is above zero in this run. */
function isHarmCount(name: string, run: RunOutcome): boolean {
  const { value, better } = measurementOf(run, name) ?? {};
  return /\.(count|falseAlarms)$/.test(name) && better === "lower" && (value ?? 0) > 0;
}

/** Whether the property held, regardless of what the scenario expected. `harm` is a violation that it expected. */
function stateOf(check: Check | undefined): "holds" | "violated" | "unknown" | "not checked" {
  if (check === undefined) return "not checked";
  if (check.status === "unknown") return "unknown";
  return check.status === "fail" || check.status === "harm" ? "violated" : "holds";
}

const subjectOf = (name: string): string => (name === "invariants" ? "an invariant is" : `${name} is`);

function verdictDifference(name: string, first: RunOutcome, second: RunOutcome): Difference[] {
  const [a, b] = [first, second].map(({ checks }) => stateOf(checks.find((check) => check.name === name)));
  if (a === "holds" && b === "violated") return [{ isGain: false, text: `${subjectOf(name)} now violated` }];
  const text = name === "invariants" ? "all invariants now hold" : `${name} now holds`;
  return a === "violated" && b === "holds" ? [{ isGain: true, text }] : [];
}

/** The metric's difference, if it clearly changed or crossed one of the scenario's limits. */
function metricDifference(name: string, first: RunOutcome, second: RunOutcome): Difference[] {
  const before = measurementOf(first, name);
  const after = measurementOf(second, name);
  const verb = (after?.value ?? 0) > (before?.value ?? 0) ? "rose" : "fell";
  const change =
    (SHOWN_IN_FIGURES.test(name) ? undefined : changeOf(name, first, second, before)) ??
    limitCrossed(name, first, second);
  const text = `${name} ${verb} from ${metricText(first, name)} to ${metricText(second, name)}`;
  return change === undefined ? [] : [{ isGain: change === "better", text }];
}

/** A metric's value, with the type that decides how large a difference must be to count. */
function comparable(name: string, run: RunOutcome): Comparable {
  const { value, unit } = measurementOf(run, name)!;
  if (unit === "ratio") return { type: "ratio", value: value! };
  if (/^(unavailable|outages)\./.test(name) && unit === "duration") return inOneRun(value!);
  return { type: unit === "count" ? "count" : "typical", value: value! };
}

/** Whether a metric got better or worse. Undefined if it did not clearly change, or has no better direction. */
function changeOf(name: string, first: RunOutcome, second: RunOutcome, before?: Measurement) {
  const after = measurementOf(second, name);
  const from = before?.value ?? null;
  const to = after?.value ?? null;
  if (from === null || to === null || from === to) return undefined;
  if (before?.better === undefined) return undefined;

  // If the smaller value is only a lower bound, its true value may be the larger one.
  const smaller = from < to ? before : after;
  if (smaller?.isLowerBound) return undefined;
  if (compareFigures(comparable(name, first), comparable(name, second)) === 0) return undefined;

  const hasRisen = to > from;
  return hasRisen === (before.better === "higher") ? "better" : "worse";
}

/** A small difference still counts if it crosses a limit that the scenario sets. */
function limitCrossed(name: string, first: RunOutcome, second: RunOutcome) {
  const [a, b] = [first, second].map(({ checks }) => checks.find((check) => check.name === name)?.status);
  if (metricText(first, name) === metricText(second, name)) return undefined;
  if (a === "fail" && b === "pass") return "better";
  return a === "pass" && b === "fail" ? "worse" : undefined;
}
