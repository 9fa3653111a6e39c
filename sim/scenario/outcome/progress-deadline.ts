import type { Scenario } from "../scenario.ts";

/** The `within` of the scenario's `progress`, from its `expect` or else from its protocol's guarantees. */
export function progressDeadlineOf({ expect, promised = [] }: Scenario): number | undefined {
  const checks = [...expect, ...promised.map(({ expectation }) => expectation)];
  for (const check of checks) {
    if (check.type === "progress") return check.within;
  }
  return undefined;
}
