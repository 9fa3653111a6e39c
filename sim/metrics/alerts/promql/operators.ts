/**
 * PromQL's binary and aggregation operators. A vector is a list of samples, each with labels and a value.
 * A `Grouping` selects labels: `by` and `on` keep the listed ones (`keeps`), while `without` and `ignoring` drop them.
 * Samples whose selected labels are equal are aggregated together, or matched with each other.
 */
import { getOrAdd } from "../../../data/maps.ts";
import { filterLabels, labelsOf, NAME, seriesKey, withLabels, withoutName, type Labels } from "../../series/labels.ts";
import type { Sample } from "../../series/store.ts";
import { EvaluationError, type Aggregate, type Binary, type Grouping } from "./ast.ts";
import type { Vector } from "./functions.ts";
import { quantile, statistics } from "./statistics.ts";

export const arithmetic: { readonly [operator: string]: (a: number, b: number) => number } = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  // In JavaScript `1 ** NaN` is NaN, but in Go it is 1.
  "^": (a, b) => (a === 1 ? 1 : a ** b),
};

export const comparisons: { readonly [operator: string]: (a: number, b: number) => boolean } = {
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
};

export const SET_OPERATORS = ["and", "or", "unless"];
export const AGGREGATIONS = [...Object.keys(statistics), "group", "quantile", "topk", "bottomk", "count_values"];

const groupCache = new WeakMap<Grouping, WeakMap<Labels, Labels>>();

/**
 * The simulator gives each node a label `node` that repeats `instance`. A real target has no such label. So wherever
 * a query drops `instance`, as `sum without (instance)` does, this alias must be dropped too.
 */
const isAlias = (name: string, labels: Labels): boolean =>
  name === "node" && labels.get(name) === labels.get("instance");

function isKept(name: string, labels: Labels, { keeps, labels: listed }: Grouping): boolean {
  if (keeps) return listed.includes(name);
  const isAliasOfListed = listed.includes("instance") && isAlias(name, labels);
  return !listed.includes(name) && !isAliasOfListed;
}

/**
 * The labels that identify a series' group. `isMatching` is true for a binary operator, and false for an aggregation.
 * The result is cached, because every evaluation of a rule sees the same series.
 */
function groupOf(labels: Labels, grouping: Grouping, isMatching = false): Labels {
  const cache = groupCache.get(grouping) ?? new WeakMap<Labels, Labels>();
  // `without` and `ignoring` always drop the metric's name. `ignoring` also drops the alias.
  const isIgnored = (name: string): boolean => {
    if (grouping.keeps) return false;
    return name === NAME || (isMatching && isAlias(name, labels));
  };

  const group = getOrAdd(cache, labels, () =>
    filterLabels(labels, (name) => isKept(name, labels, grouping) && !isIgnored(name)),
  );
  groupCache.set(grouping, cache);
  return group;
}

function groupsOf(vector: Vector, grouping: Grouping): { labels: Labels; samples: Sample[] }[] {
  const byKey = new Map<string, { labels: Labels; samples: Sample[] }>();
  for (const sample of vector) {
    const labels = groupOf(sample.labels, grouping);
    const group = getOrAdd(byKey, seriesKey(labels), () => ({ labels, samples: [] }));
    group.samples.push(sample);
  }
  return [...byKey.values()];
}

/** `parameter` is the label's name for `count_values`, and a number for `quantile`, `topk` and `bottomk`. */
export function aggregate({ operator, grouping }: Aggregate, vector: Vector, parameter: number | string): Vector {
  if (typeof parameter === "string") return countValues(vector, grouping, parameter);
  if (operator === "topk" || operator === "bottomk") {
    return groupsOf(vector, grouping).flatMap(({ samples }) =>
      firstSorted(samples, parameter, operator === "topk" ? -1 : 1),
    );
  }

  const reduce = (values: number[]): number => {
    if (operator === "quantile") return quantile(parameter, values);
    return operator === "group" ? 1 : statistics[operator]!(values);
  };
  return groupsOf(vector, grouping).map(({ labels, samples }) => ({
    labels,
    value: reduce(samples.map(({ value }) => value)),
  }));
}

/** The first `count` samples, in ascending (1) or descending (-1) order. NaN comes last in both directions. */
function firstSorted(samples: Vector, count: number, direction: number): Vector {
  if (!Number.isFinite(count)) throw new EvaluationError(`${count} is not a number of series`);
  const order = ({ value: a }: Sample, { value: b }: Sample): number =>
    Number(Number.isNaN(a)) - Number(Number.isNaN(b)) || direction * (a - b) || 0;
  return samples.toSorted(order).slice(0, Math.max(0, Math.trunc(count)));
}

function countValues(vector: Vector, grouping: Grouping, label: string): Vector {
  const text = (value: number): string => String(value).replace("-Infinity", "-Inf").replace("Infinity", "+Inf");
  const labelled = vector.map(({ labels, value }) => ({ labels: withLabels(labels, { [label]: text(value) }), value }));
  const byValue = grouping.keeps ? { keeps: true, labels: [...grouping.labels, label] } : grouping;
  return groupsOf(labelled, byValue).map(({ labels, samples }) => ({ labels, value: samples.length }));
}

/**
 * Applies an operator to two numbers. A comparison with `bool` gives 0 or 1. One without it is a filter: `up > 0`
 * returns the sample's own value (`kept`) if it is true, and otherwise undefined, which drops the sample.
 */
function operate({ operator, isBool }: Binary, a: number, b: number, kept: number): number | undefined {
  const compare = comparisons[operator];
  if (compare === undefined) return arithmetic[operator]!(a, b);
  if (isBool) return Number(compare(a, b));
  return compare(a, b) ? kept : undefined;
}

/** Only a filter keeps the metric's name. */
const withResultName = ({ operator, isBool }: Binary, labels: Labels): Labels =>
  operator in comparisons && !isBool ? labels : withoutName(labels);

export function binary(expr: Binary, left: Vector | number, right: Vector | number): Vector | number {
  const mapSamples = (vector: Vector, apply: (value: number) => number | undefined): Vector =>
    vector.flatMap((sample) => {
      const value = apply(sample.value);
      return value === undefined ? [] : [{ labels: withResultName(expr, sample.labels), value }];
    });

  if (typeof left === "number") {
    if (typeof right === "number") return operate(expr, left, right, left) as number;
    return mapSamples(right, (value) => operate(expr, left, value, value));
  }
  if (typeof right === "number") return mapSamples(left, (value) => operate(expr, value, right, value));
  return SET_OPERATORS.includes(expr.operator) ? combineSets(expr, left, right) : matchVectors(expr, left, right);
}

/** `and`, `or` and `unless` compare labels only. The `true` passed to `groupOf`, here and below, is `isMatching`. */
function combineSets({ operator, matching }: Binary, left: Vector, right: Vector): Vector {
  const keyOf = ({ labels }: Sample): string => seriesKey(groupOf(labels, matching, true));
  const keys = new Set((operator === "or" ? left : right).map(keyOf));
  if (operator === "or") return [...left, ...right.filter((sample) => !keys.has(keyOf(sample)))];
  return left.filter((sample) => keys.has(keyOf(sample)) === (operator === "and"));
}

/**
 * Pairs each sample of the "many" side with the only matching sample of the "one" side. The left is the "many" side,
 * except with `group_right`. Without `group_left` or `group_right`, the matches must be one-to-one.
 */
function matchVectors(expr: Binary, left: Vector, right: Vector): Vector {
  if (left.length === 0 || right.length === 0) return [];
  const isSwapped = expr.group?.side === "right";
  const manySide = isSwapped ? right : left;
  const oneSide = isSwapped ? left : right;
  const keyOf = ({ labels }: Sample): string => seriesKey(groupOf(labels, expr.matching, true));

  const partners = new Map<string, Sample>();
  for (const sample of oneSide) {
    if (partners.has(keyOf(sample))) {
      throw new EvaluationError(
        `several series on the ${isSwapped ? "left" : "right"} of ${expr.operator} match ${keyOf(sample) || "{}"}`,
      );
    }
    partners.set(keyOf(sample), sample);
  }

  const matched = new Set<Sample>();
  return manySide.flatMap((sample) => {
    const partner = partners.get(keyOf(sample));
    if (partner === undefined) return [];

    const leftValue = isSwapped ? partner.value : sample.value;
    const rightValue = isSwapped ? sample.value : partner.value;
    const value = operate(expr, leftValue, rightValue, leftValue);
    if (value === undefined) return [];

    if (expr.group === undefined && matched.has(partner)) {
      throw new EvaluationError(
        `several series on the left of ${expr.operator} match ${keyOf(partner) || "{}"}; use group_left`,
      );
    }
    matched.add(partner);
    return [{ labels: resultLabels(expr, sample.labels, partner.labels), value }];
  });
}

/** A one-to-one match keeps the matching labels. `group_left(a)` keeps all, and copies `a` from the "one" side. */
function resultLabels(expr: Binary, manySide: Labels, oneSide: Labels): Labels {
  const { matching, group } = expr;
  const labels = withResultName(expr, manySide);
  if (group === undefined) return filterLabels(labels, (name) => isKept(name, labels, matching));
  return labelsOf([...labels, ...group.labels.map((name) => [name, oneSide.get(name) ?? ""] as const)]);
}
