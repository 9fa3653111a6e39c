/** Counts, over a hunt, the runs in which each statement of the services was sent and interrupted. */
import { coveredFacts, coveredKey, runsWith, type CoveredRuns } from "../../campaign/coverage/covered.ts";
import type { StatementResult } from "../../result/services.ts";

export interface StatementCoverage {
  readonly service: string;
  readonly statement: string;
  /** The runs that sent it, and those that interrupted it before and after it took effect. */
  readonly runs: number;
  readonly before: number;
  readonly after: number;
}

export const statementsCovered = (statements: readonly StatementResult[]): string[] =>
  statements.flatMap(({ service, statement, interruptedBefore, interruptedAfter }) => [
    coveredKey({ kind: "statement", service, statement }),
    ...(interruptedBefore ? [coveredKey({ kind: "before", service, statement })] : []),
    ...(interruptedAfter ? [coveredKey({ kind: "after", service, statement })] : []),
  ]);

/** Each statement should be interrupted both `before` and `after` it takes effect. This lists those that were not. */
export function uninterruptedStatements(covered: CoveredRuns): string[] {
  return statementCoverage(covered).flatMap(({ service, statement, before, after }) => {
    if (before > 0 && after > 0) return [];

    const text = `${service}: \`${statement}\``;
    if (before > 0) return `${text} after its effect`;
    return after > 0 ? `${text} before its effect` : text;
  });
}

export const statementCoverage = (covered: CoveredRuns): StatementCoverage[] =>
  coveredFacts(covered, "statement").map(({ service, statement, runs }) => ({
    service,
    statement,
    runs,
    before: runsWith(covered, { kind: "before", service, statement }),
    after: runsWith(covered, { kind: "after", service, statement }),
  }));
