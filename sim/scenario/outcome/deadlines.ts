/** The deadlines of the liveness checks, in nanoseconds. */
import type { Expectation, Scenario } from "../scenario.ts";

/** The `within` of the first check of this name. Undefined if there is none, or it has no deadline. */
export function deadlineIn(checks: readonly Expectation[], name: string): number | undefined {
  const check = checks.find(({ type }) => type === name);
  return check !== undefined && "within" in check ? check.within : undefined;
}

/** That of the scenario's `progress`, from its `expect` or else from its protocol's guarantees. */
export const progressDeadlineOf = ({ expect, promised = [] }: Scenario): number | undefined =>
  deadlineIn([...expect, ...promised.map(({ expectation }) => expectation)], "progress");
