/**
 * Decides whether a negative position counts from the end of a log, as it does for an array. It cannot always:
 * `log.at(commitIndex - 1)` must be undefined while nothing is committed. So the running predicate decides.
 */

export type PositionMethod = "at" | "slice";

/**
 * - `fromEnd`: the predicate has written the position out, and it counts from the end.
 * - `inHelper`: the predicate's own would, but this call is a helper's.
 * - `outside`: none of this method's positions count from the end.
 */
export type NegativePosition = "fromEnd" | "inHelper" | "outside";

/** `callee` is the function that stands for the method, and is running. */
export type PositionRule = (method: PositionMethod, callee: Function) => NegativePosition;

let currentRule: PositionRule | undefined;

export const meaningOfNegative: PositionRule = (method, callee) => currentRule?.(method, callee) ?? "outside";

/** Calls a predicate under a rule. */
export function withPositionRule(
  rule: PositionRule,
  predicate: (state: any, context: any) => unknown,
  state: object,
  context: object,
): unknown {
  const outerRule = currentRule;
  currentRule = rule;
  try {
    return predicate(state, context);
  } finally {
    currentRule = outerRule;
  }
}
