/**
 * Decides whether a negative position counts from the end of a log, as it does for an array. It cannot always:
 * `log.at(commitIndex - 1)` must be undefined while nothing is committed. So the running predicate decides.
 */

export type PositionMethod = "at" | "slice";
/** `callee` is the function that stands for the method, and is running. */
export type PositionRule = (method: PositionMethod, callee: Function) => boolean;

let currentRule: PositionRule | undefined;

export const countsFromEnd: PositionRule = (method, callee) => currentRule?.(method, callee) === true;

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
