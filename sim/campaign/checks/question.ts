/**
 * The checks of a sweep whose scenario has a `question`. Its `expect` is about the one run that answers the
 * question, and not about every cell (combination of settings). So `planQuestionChecks` reduces `expect` to the
 * invariants before the sweep, and `judgeQuestionRun` decides after each run whether a violation fails the sweep or
 * is only a remark.
 */
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { verdictOf } from "../../scenario/outcome/expectations.ts";
import type { RunOutcome } from "../../run/run.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan, Job } from "../jobs/job.ts";
import { planChecks } from "./plan.ts";

export interface QuestionChecks {
  readonly cells: number;
  /**
   * What a violated invariant does. `failsFirstCell`: it fails only the first cell, which is the one that `run`
   * uses. `fails`: it fails any cell. `expected`: the scenario expects a violation, so it fails none.
   */
  readonly violation: "failsFirstCell" | "fails" | "expected";
}

const setsExpect = ({ path }: Override): boolean => path.split(".")[0] === "expect";

/** `given` are the overrides of the command line, whose expectations apply to every cell. */
export function planQuestionChecks(
  scenario: Scenario,
  cells: number,
  given: readonly Override[] = [],
): Pick<CampaignPlan, "overrides" | "question" | "dropped"> {
  const expectOverrides = given.filter(setsExpect);
  const isExpected = scenario.expect.some((expectation) => expectation.type === "invariants" && !expectation.holds);
  let violation: QuestionChecks["violation"] = "failsFirstCell";
  if (isExpected) violation = "expected";
  else if (expectOverrides.length > 0) violation = "fails";

  const { expect, gaps } = planChecks({ purpose: "question", scenario });
  const value = `{ invariants: ${String(expect["invariants"])} }`;
  return { overrides: [{ path: "expect", value }, ...expectOverrides], question: { cells, violation }, dropped: gaps };
}

/** Takes the invariants out of the verdict where they do not decide it. A cell with its own `expect` keeps that. */
export function judgeQuestionRun({ cells, violation }: QuestionChecks, job: Job, outcome: RunOutcome): RunOutcome {
  const { result } = outcome;
  if (violation === "fails" || job.overrides?.some(setsExpect)) return outcome;
  // An expected violation must not hide a handler that throws.
  const unexpected = result.violations.filter(
    ({ invariant }) => violation !== "expected" || invariant === "handlers return",
  );
  // Jobs go through the cells in turn, so `job.index % cells` is the job's cell.
  if (violation === "failsFirstCell" && unexpected.length > 0 && job.index % cells === 0) return outcome;
  const expectations = result.expectations.map((expectation) =>
    expectation.name === "invariants" ? { ...expectation, verdict: "pass" as const } : expectation,
  );
  const remarks = [...new Set(unexpected.map(({ invariant }) => invariant))].map((name) =>
    remark("sweep.violation", name),
  );
  const adjusted = withRemarks({ ...result, expectations, verdict: verdictOf(expectations) }, remarks);

  // These are not enumerable, so a spread leaves them out.
  const { sampleOf, overTime } = outcome;
  return { ...outcome, sampleOf, overTime, result: adjusted };
}
