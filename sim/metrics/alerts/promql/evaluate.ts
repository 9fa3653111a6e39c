/** Evaluates an expression at one instant, with the semantics of Prometheus 2. */
import { seriesKey, withoutName } from "../../series/labels.ts";
import { SeriesStore } from "../../series/store.ts";
import { EvaluationError, type Call, type Expr, type Selector, type Subquery } from "./ast.ts";
import { functions, mapValues, type Vector } from "./functions.ts";
import { aggregate, binary } from "./operators.ts";
import type { Window } from "./ranges.ts";
import { derivePast, latest, select, windowsOf } from "./samples.ts";

const MOST_SUBQUERY_STEPS = 200_000;

/** Each step of a subquery is evaluated once and stored, like a recording rule. */
const subqueries = new WeakMap<SeriesStore, Map<Subquery, { readonly results: SeriesStore; nextMs: number }>>();

/** A scalar becomes one sample without labels, as in a rule. Throws an EvaluationError. */
export function query(expr: Expr, store: SeriesStore, timeMs: number): Vector {
  const result = evaluate(expr, store, timeMs);
  return typeof result === "number" ? [{ labels: new Map(), value: result }] : result;
}

export function requireDistinct(vector: Vector): Vector {
  const keys = new Set<string>();
  for (const { labels } of vector) {
    if (keys.has(seriesKey(labels))) {
      throw new EvaluationError(`several results have the labels ${seriesKey(labels) || "{}"}`);
    }
    keys.add(seriesKey(labels));
  }
  return vector;
}

function evaluate(expr: Expr, store: SeriesStore, timeMs: number): Vector | number {
  const inner = (operand: Expr): Vector | number => evaluate(operand, store, timeMs);
  const distinct = (result: Vector | number): Vector | number =>
    typeof result === "number" ? result : requireDistinct(result);
  switch (expr.kind) {
    case "number":
      return expr.value;
    case "string":
      throw new TypeError("a string is only valid as a function's argument");
    case "subquery":
      throw new TypeError("a subquery is only valid as a function's argument");
    case "selector":
      return latest(select(expr, store), timeMs - expr.offsetMs);
    case "negate": {
      const operand = inner(expr.operand);
      return typeof operand === "number" ? -operand : requireDistinct(mapValues(operand, (value) => -value));
    }
    case "binary":
      return distinct(binary(expr, inner(expr.left), inner(expr.right)));
    case "aggregate": {
      // Only `quantile`, `topk`, `bottomk` and `count_values` have a parameter. The others ignore the NaN.
      const { operand, parameter = { kind: "number", value: NaN } } = expr;
      return aggregate(
        expr,
        inner(operand) as Vector,
        parameter.kind === "string" ? parameter.value : (inner(parameter) as number),
      );
    }
    case "call":
      return distinct(call(expr, store, timeMs));
  }
}

function call({ name, args }: Call, store: SeriesStore, timeMs: number): Vector | number {
  return functions[name]!.apply({
    timeMs,
    exprs: args,
    scalar: (at) => evaluate(args[at]!, store, timeMs) as number,
    vector: (at) => evaluate(args[at]!, store, timeMs) as Vector,
    string: (at) => (args[at] as { readonly value: string }).value,
    windows: (at) => windows(args[at] as Selector | Subquery, store, timeMs),
    timestamps: (at) => timestamps(args[at]!, store, timeMs),
  });
}

/** PromQL's `timestamp()`: when a selector's samples were scraped, or the evaluation time for any other expression. */
function timestamps(expr: Expr, store: SeriesStore, timeMs: number): Vector {
  if (expr.kind !== "selector") return mapValues(query(expr, store, timeMs), () => timeMs / 1000);
  const samples = latest(select(expr, store), timeMs - expr.offsetMs);
  return samples.map(({ labels, sampledMs }) => ({ labels: withoutName(labels), value: sampledMs / 1000 }));
}

function windows(expr: Selector | Subquery, store: SeriesStore, timeMs: number): Window[] {
  const toMs = timeMs - expr.offsetMs;
  const series = expr.kind === "selector" ? select(expr, store) : [...resultsOf(expr, store, toMs).series()];
  return windowsOf(series, toMs - (expr.rangeMs ?? 0), toMs);
}

/** The results of a subquery's expression at every multiple of its step, up to `toMs` at least. */
function resultsOf(subquery: Subquery, store: SeriesStore, toMs: number): SeriesStore {
  const { operand, stepMs = store.intervalMs } = subquery;
  if (toMs / stepMs > MOST_SUBQUERY_STEPS) {
    throw new EvaluationError(`a subquery needs more than the limit of ${MOST_SUBQUERY_STEPS} steps`);
  }
  if (!subqueries.has(store)) subqueries.set(store, new Map());
  let progress = subqueries.get(store)!.get(subquery);
  if (progress === undefined) {
    subqueries.get(store)!.set(subquery, (progress = { results: new SeriesStore(stepMs), nextMs: 0 }));
    // A range may reach back before the run, so the results need values there too.
    derivePast(progress.results, (atMs) => query(operand, store, atMs), -stepMs, stepMs);
  }
  while (progress.nextMs <= toMs) {
    const atMs = progress.nextMs;
    progress.nextMs += stepMs;
    progress.results.write(subquery, atMs, query(operand, store, atMs));
  }
  return progress.results;
}
