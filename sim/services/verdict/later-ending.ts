/**
 * A template is a folder of test commands in the style of Antithesis, and its ending is the `eventually_` or `finally_`
 * command that serves as `check`. That may fail because the services have not recovered yet. A retry could hide a bug,
 * such as duplicates in a queue that the first attempt drained. So a rerun starts it later, and only once. If it passes
 * there, the failure is excused.
 */
import { formatInstant } from "../../explain/index.ts";
import type { Run } from "../../run/run.ts";
import type { Judgement } from "../../run/observer.ts";
import { controlRun } from "./controls.ts";
import { summaryOf } from "./error-summary.ts";
import type { ServicesFacts } from "./facts.ts";

type Result = Judgement["expectations"][number];

const withCheck = (judgement: Judgement, change: (check: Result) => Result): Judgement => ({
  ...judgement,
  expectations: judgement.expectations.map((result) => (result.name === "check" ? change(result) : result)),
});

export function withLaterEnding(judgement: Judgement, original: Run, facts: ServicesFacts): Judgement {
  const [ending] = facts.notesOf("failedEnding");
  const failure = facts.failure("check");
  if (ending === undefined || failure === undefined) return judgement;

  const { world } = original.scenario;
  // It starts when the original run ended, and has as much time as it had there.
  const endingDelayNs = Math.max(original.world.now, world.duration) - ending.startedNs;
  const longer = { ...world, duration: world.duration + endingDelayNs, options: { ...world.options, endingDelayNs } };
  const { expectations } = controlRun(original, { ...original.scenario, world: longer }, {});

  const later = expectations.find(({ name }) => name === "check");
  const failed = judgement.expectations.flatMap(({ name, verdict }) => (verdict === "fail" ? name : []));
  const hasNewFailure = expectations.some(({ name, verdict }) => verdict === "fail" && !failed.includes(name));
  if (later?.verdict === "fail") {
    return withCheck(judgement, (first) => {
      const rerun = first.detail === later.detail ? "failed in the same way." : `also failed: ${later.detail}`;
      return { ...first, detail: `${first.detail} A rerun that started it later ${rerun}` };
    });
  }
  if (later?.verdict !== "pass" || hasNewFailure) return judgement;

  facts.excused.add(failure);
  const first = `In this run it started at ${formatInstant(ending.startedNs)}, and failed: ${summaryOf(failure)}.`;
  const passed = { ...later, detail: `${later.detail} That was in a rerun that started it later. ${first}` };
  return withCheck(judgement, () => passed);
}
