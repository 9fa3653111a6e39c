/** Finds the alerting rules that cannot react to a run, because it lacks the series that they read. */
import { operandsOf, type Expr, type Selector } from "./promql/ast.ts";
import type { Rule } from "./rules.ts";

/** What an expression can return. `fixed`: the same whatever happens, as `absent` of a metric that does not exist. */
interface Reach {
  readonly result: "empty" | "fixed" | "varies";
  /** The series that it reads and the run lacks. */
  readonly lacks: readonly string[];
}

/** The text of a selector that matches no scraped series, or undefined. */
export type Lacking = (selector: Selector) => string | undefined;

const VARIES: Reach = { result: "varies", lacks: [] };

/** By alerting rule that cannot fire: the series that it lacks. Recording rules are followed to their inputs. */
export function blindRules(rules: readonly Rule[], lacking: Lacking): Map<Rule, readonly string[]> {
  const known = new Map<Rule, Reach>();
  const ofSelector = (selector: Selector): Reach => {
    const lack = lacking(selector);
    if (lack === undefined) return VARIES;
    const writers = rules.filter(({ type, name }) => type === "record" && name === selector.name);
    return writers.length === 0 ? { result: "empty", lacks: [lack] } : union(writers.map(ofRule));
  };
  const ofRule = (rule: Rule): Reach => {
    if (!known.has(rule)) {
      known.set(rule, VARIES); // A rule may read its own result.
      known.set(rule, reachOf(rule.expr, ofSelector));
    }
    return known.get(rule)!;
  };

  const alerting = rules.filter(({ type }) => type === "alert");
  const blind = alerting.filter((rule) => ofRule(rule).result !== "varies" && ofRule(rule).lacks.length > 0);
  return new Map(blind.map((rule) => [rule, ofRule(rule).lacks]));
}

/** One empty operand makes the result empty, except for `or`, the right side of `unless`, and `absent`. */
function reachOf(expr: Expr, ofSelector: (selector: Selector) => Reach): Reach {
  if (expr.kind === "selector") return ofSelector(expr);

  const operands = operandsOf(expr).map((operand) => reachOf(operand, ofSelector));
  const [left, right] = operands;
  if (expr.kind === "binary" && expr.operator === "or") return union(operands);
  if (expr.kind === "binary" && expr.operator === "unless" && right!.result === "empty") {
    return { result: left!.result, lacks: union(operands).lacks };
  }

  const empty = operands.filter(({ result }) => result === "empty");
  if (empty.length === 0) return operands.length === 0 ? { result: "fixed", lacks: [] } : union(operands);
  const isAbsent = expr.kind === "call" && expr.name.startsWith("absent");
  return { result: isAbsent ? "fixed" : "empty", lacks: union(empty).lacks };
}

/** The reach of a result that has the samples of each of these. */
function union(reaches: readonly Reach[]): Reach {
  const strongestFirst = ["varies", "fixed"] as const;
  return {
    result: strongestFirst.find((wanted) => reaches.some(({ result }) => result === wanted)) ?? "empty",
    lacks: [...new Set(reaches.flatMap(({ lacks }) => lacks))],
  };
}
