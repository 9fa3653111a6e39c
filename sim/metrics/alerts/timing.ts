/** How late a change in the system can reach a rule, and how long the rule remembers it. Times are milliseconds. */
import { operandsOf, type Expr } from "./promql/ast.ts";
import type { Rule } from "./rules.ts";

export interface Timing {
  /** From a change until the last evaluation that can be the first to see it. */
  readonly delayMs: number;
  /** The same, plus the ranges that the change stays in. */
  readonly memoryMs: number;
}

const NONE: Timing = { delayMs: 0, memoryMs: 0 };

const longest = (timings: readonly Timing[]): Timing =>
  timings.reduce(
    (a, b) => ({ delayMs: Math.max(a.delayMs, b.delayMs), memoryMs: Math.max(a.memoryMs, b.memoryMs) }),
    NONE,
  );

const plus = (timing: Timing, delayMs: number, rangeMs = 0): Timing => ({
  delayMs: timing.delayMs + delayMs,
  memoryMs: timing.memoryMs + delayMs + rangeMs,
});

/** Follows offsets, subqueries and recording rules back to the scrape. */
export function timingsOf(rules: readonly Rule[], scrapeMs: number): (rule: Rule) => Timing {
  const known = new Map<Rule, Timing>();
  const ofExpr = (expr: Expr): Timing => {
    if (expr.kind === "subquery") {
      return plus(ofExpr(expr.operand), expr.offsetMs + (expr.stepMs ?? scrapeMs), expr.rangeMs);
    }
    if (expr.kind !== "selector") return longest(operandsOf(expr).map(ofExpr));

    // The selector may read what other rules produce: a recorded series, or `ALERTS`.
    const writers = rules.filter(({ type, name }) => (type === "record" ? name : "ALERTS") === expr.name);
    const throughRules = writers.map((writer) => plus(ofRule(writer), writer.forMs));
    const throughScrape = plus(NONE, scrapeMs);
    return plus(longest([throughScrape, ...throughRules]), expr.offsetMs, expr.rangeMs);
  };

  const ofRule = (rule: Rule): Timing => {
    if (!known.has(rule)) {
      known.set(rule, NONE); // A rule may read its own result.
      known.set(rule, plus(ofExpr(rule.expr), rule.intervalMs + rule.queryOffsetMs));
    }
    return known.get(rule)!;
  };
  return ofRule;
}
