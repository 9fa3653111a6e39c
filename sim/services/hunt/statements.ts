/** Counts, over a hunt, the runs in which each statement of the services was sent and interrupted. */
import type { StatementResult } from "../../scenario/services/result.ts";

export interface StatementCoverage {
  readonly service: string;
  readonly statement: string;
  /** The runs that sent it, and those that interrupted it before and after it took effect. */
  readonly runs: number;
  readonly before: number;
  readonly after: number;
}

/** An outcome's `covered` has the keys `statement SERVICE TEXT`, `before SERVICE TEXT` and `after SERVICE TEXT`. */
export const statementsCovered = (statements: readonly StatementResult[]): string[] =>
  statements.flatMap(({ service, statement, interruptedBefore, interruptedAfter }) =>
    ["statement", ...(interruptedBefore ? ["before"] : []), ...(interruptedAfter ? ["after"] : [])].map(
      (kind) => `${kind} ${service} ${statement}`,
    ),
  );

export function statementCoverage(covered: { readonly [key: string]: number }): StatementCoverage[] {
  return Object.entries(covered).flatMap(([key, runs]) => {
    const [kind, service = "", ...words] = key.split(" ");
    if (kind !== "statement") return [];
    const statement = words.join(" ");
    const [before = 0, after = 0] = ["before", "after"].map((one) => covered[`${one} ${service} ${statement}`]);
    return [{ service, statement, runs, before, after }];
  });
}
