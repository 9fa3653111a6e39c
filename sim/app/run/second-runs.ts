/**
 * The runs that may follow a scenario's own run, and how they change its result:
 *
 * - a scenario that reproduces an outage (`incident`) runs again with the fix, in the role "cured";
 * - a scenario with a `question` may run again with changed settings, in the role "changed".
 *
 * No run follows if the scenario's own run was interrupted or aborted, or if the run with the fix was interrupted. An
 * answer never quotes a changed run that was interrupted or aborted.
 */
import { isCutOff } from "../../campaign/jobs/verdict.ts";
import { worst } from "../../check/verdict.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { withCure } from "../../scenario/outcome/incident.ts";
import { withAnswer } from "../../scenario/outcome/question.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export interface NeededRun {
  readonly scenario: Scenario;
  readonly role: "own" | "cured" | "changed";
}

export interface FinishedRun {
  readonly result: RunResult;
}

export interface CombinedResult {
  /** The result of the scenario's own run, with the run of the fix and the answers in it. The worst verdict counts. */
  readonly result: RunResult;
  /** The result of the question's run with changed settings. */
  readonly changed?: RunResult | undefined;
}

/** Yields each further run, as `runScenario` does. `mainResult` is the result of the scenario's own run. */
export function* addSecondRuns(
  { incident, question }: Scenario,
  mainResult: RunResult,
): Generator<NeededRun, CombinedResult, FinishedRun> {
  if (mainResult.interrupted === true) return { result: asInterrupted(mainResult) };
  if (isCutOff(mainResult)) return { result: mainResult };

  let result = mainResult;
  if (incident) {
    const runWithFix = yield { scenario: incident.cured, role: "cured" };
    result = withCure(mainResult, incident, runWithFix.result);
  }
  if (result.cured?.interrupted === true) return { result: asInterrupted(result) };
  if (question === undefined) return { result };

  let changed: RunResult | undefined;
  if (question.changed) {
    const changedRun = yield { scenario: question.changed, role: "changed" };
    changed = changedRun.result;
  }
  return { changed, result: answerQuestion(result, question, changed) };
}

function answerQuestion(
  result: RunResult,
  question: NonNullable<Scenario["question"]>,
  changed: RunResult | undefined,
): RunResult {
  if (changed === undefined || !isCutOff(changed)) return withAnswer(result, question, changed);

  const unanswered = { ...withAnswer(result, question), verdict: worst([result.verdict, "unknown"]) };
  const abortReason = changed.givenUp;
  if (abortReason === undefined) return asInterrupted(unanswered);
  return withRemarks(unanswered, [remark("question.unanswered", "", { reason: abortReason })]);
}

/** The rest of the run could have failed, so an interrupted run never passes. */
function asInterrupted(result: RunResult): RunResult {
  return { ...result, verdict: worst([result.verdict, "unknown"]), interrupted: true };
}
