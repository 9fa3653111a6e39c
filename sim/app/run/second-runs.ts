/** The runs that follow a scenario's own: one with an outage's fix, and one with a question's change. */
import { isCutOff } from "../../campaign/jobs/verdict.ts";
import { worst } from "../../check/verdict.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { withCure } from "../../scenario/outcome/incident.ts";
import { withAnswer } from "../../scenario/outcome/question.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export interface SecondRun {
  readonly scenario: Scenario;
  readonly role: "cured" | "changed";
}

export interface Completed {
  /** With the run of the fix and the answers in it. The worst verdict counts. */
  readonly result: RunResult;
  readonly changed?: RunResult | undefined;
}

/**
 * Yields each run that is needed and takes its result, so that synchronous and asynchronous callers share it. Nothing
 * follows a run that was cut off, and no answer quotes one.
 */
export function* secondRuns(
  { incident, question }: Scenario,
  own: RunResult,
): Generator<SecondRun, Completed, RunResult> {
  if (isCutOff(own)) return { result: own };
  const result = incident ? withCure(own, incident, yield { scenario: incident.cured, role: "cured" }) : own;
  if (result.cured?.interrupted === true) return { result: { ...result, interrupted: true } };
  if (question === undefined) return { result };
  const changed = question.changed && (yield { scenario: question.changed, role: "changed" });
  if (changed === undefined || !isCutOff(changed)) return { changed, result: withAnswer(result, question, changed) };
  const unanswered = { ...withAnswer(result, question), verdict: worst([result.verdict, "unknown"]) };
  const reason = changed.givenUp;
  if (reason === undefined) return { changed, result: { ...unanswered, interrupted: true } };
  return { changed, result: withRemarks(unanswered, [remark("question.unanswered", "", { reason })]) };
}
