/** PromQL's binary and aggregation operators. */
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

const groups = new WeakMap<Grouping, WeakMap<Labels, Labels>>();

/** A node's label `node` repeats `instance`. A real target has no such label, so it must not keep series apart. */
const isAlias = (name: string, labels: Labels): boolean =>
  name === "node" && labels.get(name) === labels.get("instance");

function isKept(name: string, labels: Labels, { keeps, labels: listed }: Grouping): boolean {
  if (keeps) return listed.includes(name);
  return !listed.includes(name) && !(listed.includes("instance") && isAlias(name, labels));
}

/** The labels that identify a series' group. The same series come by at every evaluation, so they are cached. */
function groupOf(labels: Labels, grouping: Grouping, isMatching = false): Labels {
  const cache = groups.get(grouping) ?? new WeakMap<Labels, Labels>();
  const isIgnored = (name: string): boolean =>
    !grouping.keeps && (name === NAME || (isMatching && isAlias(name, labels)));
  const group = cache.get(labels) ?? filterLabels(labels, (name) => isKept(name, labels, grouping) && !isIgnored(name));
  groups.set(grouping, cache.set(labels, group));
  return group;
}

function groupsOf(vector: Vector, grouping: Grouping): { labels: Labels; samples: Sample[] }[] {
  const byKey = new Map<string, { labels: Labels; samples: Sample[] }>();
  for (const sample of vector) {
    const labels = groupOf(sample.labels, grouping);
    const group = byKey.get(seriesKey(labels)) ?? { labels, samples: [] };
    byKey.set(seriesKey(labels), group);
    group.samples.push(sample);
  }
  return [...byKey.values()];
}

export function aggregate({ operator, grouping }: Aggregate, vector: Vector, parameter: number | string): Vector {
  if (typeof parameter === "string") return countValues(vector, grouping, parameter);
  if (operator === "topk" || operator === "bottomk")
    return groupsOf(vector, grouping).flatMap(({ samples }) => best(samples, parameter, operator === "topk" ? -1 : 1));
  const reduce = (values: number[]): number =>
    operator === "quantile" ? quantile(parameter, values) : operator === "group" ? 1 : statistics[operator]!(values);
  return groupsOf(vector, grouping).map(({ labels, samples }) => ({
    labels,
    value: reduce(samples.map(({ value }) => value)),
  }));
}

/** NaN comes last in both directions. */
function best(samples: Vector, count: number, direction: number): Vector {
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

/** A comparison without `bool` is a filter: it gives `kept`, or undefined to drop the sample. */
function operate({ operator, isBool }: Binary, a: number, b: number, kept: number): number | undefined {
  const compare = comparisons[operator];
  if (compare === undefined) return arithmetic[operator]!(a, b);
  return isBool ? Number(compare(a, b)) : compare(a, b) ? kept : undefined;
}

const named = ({ operator, isBool }: Binary, labels: Labels): Labels =>
  operator in comparisons && !isBool ? labels : withoutName(labels);

export function binary(expr: Binary, left: Vector | number, right: Vector | number): Vector | number {
  const each = (vector: Vector, apply: (value: number) => number | undefined): Vector =>
    vector.flatMap((sample) => {
      const value = apply(sample.value);
      return value === undefined ? [] : [{ labels: named(expr, sample.labels), value }];
    });
  if (typeof left === "number") {
    if (typeof right === "number") return operate(expr, left, right, left) as number;
    return each(right, (value) => operate(expr, left, value, value));
  }
  if (typeof right === "number") return each(left, (value) => operate(expr, value, right, value));
  return SET_OPERATORS.includes(expr.operator) ? combineSets(expr, left, right) : matchVectors(expr, left, right);
}

function combineSets({ operator, matching }: Binary, left: Vector, right: Vector): Vector {
  const keyOf = ({ labels }: Sample): string => seriesKey(groupOf(labels, matching, true));
  const keys = new Set((operator === "or" ? left : right).map(keyOf));
  if (operator === "or") return [...left, ...right.filter((sample) => !keys.has(keyOf(sample)))];
  return left.filter((sample) => keys.has(keyOf(sample)) === (operator === "and"));
}

function matchVectors(expr: Binary, left: Vector, right: Vector): Vector {
  if (left.length === 0 || right.length === 0) return [];
  const isSwapped = expr.group?.side === "right";
  const keyOf = ({ labels }: Sample): string => seriesKey(groupOf(labels, expr.matching, true));
  const ones = new Map<string, Sample>();
  for (const sample of isSwapped ? left : right) {
    if (ones.has(keyOf(sample)))
      throw new EvaluationError(
        `several series on the ${isSwapped ? "left" : "right"} of ${expr.operator} match ${keyOf(sample) || "{}"}`,
      );
    ones.set(keyOf(sample), sample);
  }
  const matched = new Set<Sample>();
  return (isSwapped ? right : left).flatMap((sample) => {
    const one = ones.get(keyOf(sample));
    if (one === undefined) return [];
    const [a, b] = isSwapped ? [one.value, sample.value] : [sample.value, one.value];
    const value = operate(expr, a, b, a);
    if (value === undefined) return [];
    if (expr.group === undefined && matched.has(one))
      throw new EvaluationError(
        `several series on the left of ${expr.operator} match ${keyOf(one) || "{}"}; use group_left`,
      );
    matched.add(one);
    return [{ labels: resultLabels(expr, sample.labels, one.labels), value }];
  });
}

function resultLabels(expr: Binary, many: Labels, one: Labels): Labels {
  const { matching, group } = expr;
  const labels = named(expr, many);
  if (group === undefined) return filterLabels(labels, (name) => isKept(name, labels, matching));
  return labelsOf([...labels, ...group.labels.map((name) => [name, one.get(name) ?? ""] as const)]);
}
