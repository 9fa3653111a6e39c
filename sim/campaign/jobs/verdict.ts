/** How one run counts in a hunt, a sweep, a property test or shrinking. */
import type { RunResult } from "../../result/result.ts";
import { failuresOf } from "../hunt/failures.ts";
import { huntingOf } from "../subject.ts";
import { verdictInCampaign } from "./graded-outages.ts";
import type { Outcome } from "./job.ts";

/** Whether the run was interrupted or aborted before its end. */
export const isCutOff = ({ interrupted, givenUp }: RunResult): boolean => interrupted === true || givenUp !== undefined;

/**
 * Classifies a run. If it was interrupted or aborted, only violated invariants count, because other checks need the
 * run's end.
 */
export function judgeRun(result: RunResult, protocol: object): Pick<Outcome, "kind" | "failures"> {
  const isCut = isCutOff(result);
  const failures = failuresOf(result, protocol).filter(
    ({ name }) => !isCut || result.violations.some(({ invariant }) => invariant === name),
  );
  // An interrupted or aborted run counts as endless, unless a busy node explains it.
  const cutKind = huntingOf(protocol).busyNodeOf?.(result) === undefined ? "endless" : "unknown";
  if (failures.length > 0) return { kind: "fail", failures };
  return { kind: isCut ? cutKind : verdictInCampaign(result), failures };
}
