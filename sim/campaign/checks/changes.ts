/** The only two ways to weaken a plan of checks. Each takes a reason. */
import type { CheckGap, GapReason } from "../../explain/remarks/checks.ts";
import { omit, time, type Fields } from "../swarm/data.ts";
import { withDeadlines, withinMs } from "../swarm/timeline.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { IF_APPLIES } from "../../scenario/reading/leaves.ts";

export interface CheckPlan {
  /** Written like a scenario's `expect`. */
  readonly expect: Fields;
  readonly gaps: readonly CheckGap[];
}

export const WITH_DEADLINE = ["progress", "converged"] as const;

export function drop(plan: CheckPlan, names: readonly string[], reason: GapReason, detail?: string): CheckPlan {
  const dropped = names.filter((name) => name in plan.expect);
  if (dropped.length === 0) return plan;
  const others = plan.gaps.filter(({ name }) => !dropped.includes(name));
  const added = dropped.map((name) => ({ name, reason, ...(detail !== undefined && { detail }) }));
  return { expect: omit(plan.expect, dropped), gaps: [...others, ...added] };
}

export function extend(plan: CheckPlan, reason: GapReason, extraMs: (name: string) => number): CheckPlan {
  const expect = withDeadlines(plan.expect, (usualMs, name) => usualMs + extraMs(name));
  const names = WITH_DEADLINE.filter((name) => expect[name] && extraMs(name) > 0);
  const added = names.map((name) => ({ name, reason, withinMs: withinMs(expect, name) }));
  return { expect, gaps: [...plan.gaps, ...added] };
}

/** Marks the liveness checks as guarantees, which each run judges by its cluster's state. `except` always apply. */
export function whereApplicable(expect: Fields, except: readonly string[] = []): Fields {
  const names = WITH_DEADLINE.filter((name) => expect[name] && !except.includes(name));
  const marked = names.map((name) => [name, { within: time(withinMs(expect, name)), ifApplies: true }]);
  return { ...expect, ...Object.fromEntries(marked) };
}

/** Marks these consistency levels and limits as guarantees too, so that each run asks the contract about them. */
export function asGuarantees(expect: Fields, names: readonly string[]): Fields {
  const marked = names.flatMap((name) => {
    const check = expect[name];
    if (check === true && isLevel(name)) return [[name, "ifApplies"]];
    return typeof check === "string" ? [[name, check + IF_APPLIES]] : [];
  });
  return { ...expect, ...Object.fromEntries(marked) };
}
