/** The supported PromQL functions, with their signatures. */
import { getOrAdd, increment } from "../../../data/maps.ts";
import { exp, ln } from "../../../kernel/math.ts";
import { filterLabels, labelsOf, NAME, seriesKey, withLabels, withoutName, type Labels } from "../../series/labels.ts";
import type { Sample } from "../../series/store.ts";
import type { Expr, ValueType } from "./ast.ts";
import { calendar } from "./calendar.ts";
import { patternOf } from "./literals.ts";
import { rangeFunctions, regression, valuesIn, type RangeFunction, type Window } from "./ranges.ts";
import { bucketQuantile, quantile, weightedQuantile } from "./statistics.ts";

export type Vector = readonly Sample[];

/** Evaluates a call's arguments by position. The parser has checked their types. */
export interface Arguments {
  readonly timeMs: number;
  readonly exprs: readonly Expr[];
  scalar(at: number): number;
  string(at: number): string;
  vector(at: number): Vector;
  windows(at: number): readonly Window[];
  /** The vector, with the time of each sample in seconds as its value. */
  timestamps(at: number): Vector;
}

export interface PromFunction {
  readonly takes: readonly ValueType[];
  /** How many of the last arguments may be left out. */
  readonly optional?: number;
  /** The type of any further arguments. */
  readonly repeats?: ValueType;
  readonly returnsScalar?: true;
  readonly apply: (args: Arguments) => Vector | number;
}

const [SCALAR, STRING, VECTOR, RANGE] = ["scalar", "string", "instant vector", "range vector"] as const;

function reduceWindows(windows: readonly Window[], reduce: RangeFunction): Vector {
  return windows.flatMap((window) => {
    const value = reduce(window);
    return value === undefined ? [] : [{ labels: withoutName(window.labels), value }];
  });
}

export const mapValues = (vector: Vector, map: (value: number) => number): Vector =>
  vector.map(({ labels, value }) => ({ labels: withoutName(labels), value: map(value) }));

/** The result carries the labels that the selector fixes with a single `=`. */
function absent(found: readonly unknown[], expr: Expr | undefined): Vector {
  if (found.length > 0) return [];
  const matchers = expr?.kind === "selector" ? expr.matchers : [];
  const fixed = matchers.filter(
    ({ label, operator }) =>
      label !== NAME && operator === "=" && matchers.filter((other) => other.label === label).length === 1,
  );
  return [{ labels: labelsOf(fixed.map(({ label, value }) => [label, value])), value: 1 }];
}

/** The same buckets come by at every evaluation. */
const withoutBound = new WeakMap<Labels, Labels>();

function histogramQuantile(q: number, vector: Vector): Vector {
  const histograms = new Map<string, { labels: Labels; buckets: Map<number, number> }>();
  for (const sample of vector) {
    const le = sample.labels.get("le") ?? "none";
    const bound = /^\+?inf(inity)?$/i.test(le) ? Infinity : Number(le);
    if (Number.isNaN(bound)) continue;
    const labels = getOrAdd(withoutBound, sample.labels, () => filterLabels(sample.labels, (name) => name !== "le"));
    const histogram = getOrAdd(histograms, seriesKey(labels), () => ({ labels, buckets: new Map<number, number>() }));
    increment(histogram.buckets, bound, sample.value);
  }
  return [...histograms.values()].map(({ labels, buckets }) => ({
    labels: withoutName(labels),
    value: bucketQuantile(q, buckets),
  }));
}

function labelReplace(args: Arguments): Vector {
  const [target, replacement, source, pattern] = [
    args.string(1),
    args.string(2),
    args.string(3),
    patternOf(args.string(4)),
  ];
  return args.vector(0).map((sample) => {
    const match = pattern.exec(sample.labels.get(source) ?? "");
    if (match === null) return sample;
    const value = replacement.replace(/\$(?:\$|\{(\w+)\}|(\w+))/g, (_, braced?: string, bare?: string) => {
      const group = braced ?? bare;
      if (group === undefined) return "$";
      return (/^\d+$/.test(group) ? match[Number(group)] : match.groups?.[group]) ?? "";
    });
    return { labels: withLabels(sample.labels, { [target]: value }), value: sample.value };
  });
}

function labelJoin(args: Arguments): Vector {
  const sources = args.exprs.slice(3).map((_, at) => args.string(at + 3));
  return args.vector(0).map(({ labels, value }) => {
    const joined = sources.map((source) => labels.get(source) ?? "").join(args.string(2));
    return { labels: withLabels(labels, { [args.string(1)]: joined }), value };
  });
}

function quantileOverTime(args: Arguments): Vector {
  const q = args.scalar(0);
  return reduceWindows(args.windows(1), (window) =>
    window.weights === undefined ? quantile(q, valuesIn(window)) : weightedQuantile(q, window.values, window.weights),
  );
}

function clamp(vector: Vector, least: number, most: number): Vector {
  return most < least ? [] : mapValues(vector, (value) => Math.max(least, Math.min(most, value)));
}

function round(args: Arguments): Vector {
  const steps = args.exprs.length > 1 ? 1 / args.scalar(1) : 1;
  return mapValues(args.vector(0), (value) => Math.floor(value * steps + 0.5) / steps);
}

function predictLinear(args: Arguments): Vector {
  return reduceWindows(args.windows(0), (window) => {
    const line = regression(window, args.timeMs);
    return line && line.slope * args.scalar(1) + line.intercept;
  });
}

const ofRanges = Object.entries(rangeFunctions).map(([name, reduce]): [string, PromFunction] => [
  name,
  { takes: [RANGE], apply: (args) => reduceWindows(args.windows(0), reduce) },
]);

/** The logarithm of an exact power is a whole number, which `floor` and `==` rely on. */
function logTo(base: number, value: number): number {
  const result = ln(value) / ln(base);
  return Math.abs(result - Math.round(result)) < 1e-14 ? Math.round(result) : result;
}

const mathematics: { readonly [name: string]: (value: number) => number } = {
  abs: Math.abs,
  ceil: Math.ceil,
  floor: Math.floor,
  sqrt: Math.sqrt,
  sgn: Math.sign,
  exp,
  ln,
  log2: (value) => logTo(2, value),
  log10: (value) => logTo(10, value),
};

const ofValues = Object.entries(mathematics).map(([name, map]): [string, PromFunction] => [
  name,
  { takes: [VECTOR], apply: (args) => mapValues(args.vector(0), map) },
]);

const secondsIn = (args: Arguments): Vector =>
  args.exprs.length > 0 ? args.vector(0) : [{ labels: new Map(), value: args.timeMs / 1000 }];

const ofDates = Object.entries(calendar).map(([name, map]): [string, PromFunction] => [
  name,
  { takes: [VECTOR], optional: 1, apply: (args) => mapValues(secondsIn(args), (value) => map(Math.trunc(value))) },
]);

export const functions: { readonly [name: string]: PromFunction } = {
  ...Object.fromEntries([...ofRanges, ...ofValues, ...ofDates]),
  last_over_time: {
    takes: [RANGE],
    apply: (args) => args.windows(0).map(({ labels, values, last }) => ({ labels, value: values[last]! })),
  },
  quantile_over_time: { takes: [SCALAR, RANGE], apply: quantileOverTime },
  predict_linear: { takes: [RANGE, SCALAR], apply: predictLinear },
  absent: { takes: [VECTOR], apply: (args) => absent(args.vector(0), args.exprs[0]) },
  absent_over_time: { takes: [RANGE], apply: (args) => absent(args.windows(0), args.exprs[0]) },
  histogram_quantile: { takes: [SCALAR, VECTOR], apply: (args) => histogramQuantile(args.scalar(0), args.vector(1)) },
  label_replace: { takes: [VECTOR, STRING, STRING, STRING, STRING], apply: labelReplace },
  label_join: { takes: [VECTOR, STRING, STRING], repeats: STRING, apply: labelJoin },
  timestamp: { takes: [VECTOR], apply: (args) => args.timestamps(0) },
  // The order of a rule's results does not matter.
  sort: { takes: [VECTOR], apply: (args) => args.vector(0) },
  sort_desc: { takes: [VECTOR], apply: (args) => args.vector(0) },
  pi: { takes: [], returnsScalar: true, apply: () => Math.PI },
  clamp: { takes: [VECTOR, SCALAR, SCALAR], apply: (args) => clamp(args.vector(0), args.scalar(1), args.scalar(2)) },
  clamp_min: { takes: [VECTOR, SCALAR], apply: (args) => clamp(args.vector(0), args.scalar(1), Infinity) },
  clamp_max: { takes: [VECTOR, SCALAR], apply: (args) => clamp(args.vector(0), -Infinity, args.scalar(1)) },
  round: { takes: [VECTOR, SCALAR], optional: 1, apply: round },
  vector: { takes: [SCALAR], apply: (args) => [{ labels: new Map(), value: args.scalar(0) }] },
  scalar: {
    takes: [VECTOR],
    returnsScalar: true,
    apply(args) {
      const [only, other] = args.vector(0);
      return only === undefined || other !== undefined ? NaN : only.value;
    },
  },
  time: { takes: [], returnsScalar: true, apply: ({ timeMs }) => timeMs / 1000 },
};
