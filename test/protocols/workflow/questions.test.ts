/** Each question's figures, with other numbers than its scenario's, against counts from the messages and the histories. */
import { expect, it } from "vitest";
import type { Entry } from "../../../protocols/workflow/history.ts";
import type { ActivityTask } from "../../../protocols/workflow/state.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { withAnswer } from "../../../sim/scenario/outcome/question.ts";
import { expectQuoted } from "../answers.ts";
import { parse } from "../wire.ts";
import { ofType, recordJournal } from "./journal.ts";

type Recorded = ReturnType<typeof recordJournal>;

function answers(name: string, ...settings: string[]): (Recorded & { readonly sentence: string })[] {
  const scenario = parse(bundledScenarios[`workflow/${name}`]!, ...settings);
  const [first, second] = [recordJournal(scenario), recordJournal(scenario.question!.changed!)];
  const { answer, changed = "" } = withAnswer(first.result, scenario.question!, second.result).question!;
  expect(first.result.verdict).toBe("pass");
  return [
    { ...first, sentence: answer },
    { ...second, sentence: changed },
  ];
}

const count = ({ journal }: Recorded, type: Entry["type"]): number => ofType(journal, type).length;
const started = ({ history }: Recorded): number =>
  history.filter(({ type, f }) => type === "ok" && f === "start").length;

/** The calls of a step to which its service returned success. */
function effects(run: Recorded, step: string): (ActivityTask & { readonly time: number })[] {
  const calls = run.sent<{ task: ActivityTask }>("Call").map(({ data }) => data.task);
  return run.sent<{ key: string; error: unknown }>("Returned").flatMap(({ data, time }) => {
    const task = calls.find(({ run: number, id, attempt }) => data.key === `${number}/${id}/${attempt}`)!;
    return data.error === null && task.step === step ? [{ ...task, time }] : [];
  });
}

it("payment is down", () => {
  const times = [
    "faults.0.at=5s",
    "faults.0.for=25s",
    "faults.1.at=50s",
    "workload.until=40s",
    "workload.rate=30/m",
    "duration=70s",
  ];
  const [limited, unlimited] = answers("payment-down", ...times).map((run) => {
    const startOf = ({ execution }: Entry) => run.journal.find((entry) => entry.execution === execution)!.at;
    const completions = ofType(run.journal, "WorkflowExecutionCompleted");
    const slowest = Math.max(...completions.map((entry) => entry.at - startOf(entry)));
    return { ...run, failed: count(run, "WorkflowExecutionFailed"), completed: completions.length, slowest };
  });
  expectQuoted(limited!.sentence, [limited!.failed, started(limited!), limited!.completed, limited!.slowest]);
  expectQuoted(unlimited!.sentence, [0, started(unlimited!), unlimited!.slowest]);
});

it("an activity runs twice", () => {
  const [plain, idempotent] = answers(
    "activity-runs-twice",
    "workload.until=15s",
    "options.steps.charge.duration=1s..7s",
  );
  const repeats = (run: Recorded): number => effects(run, "charge").length - started(run);
  expectQuoted(plain!.sentence, [started(plain!), repeats(plain!), repeats(plain!)]);
  expectQuoted(idempotent!.sentence, [repeats(idempotent!), 0]);
});

it("a cancelled activity keeps running", () => {
  // Heartbeats go out every 1.6 s, so they miss some of the cancellations that come just before the end.
  for (const run of answers(
    "cancelled-activity",
    "workload.until=15s",
    "options.cancelAfter=1s..12s",
    "options.cancelRate=80%",
  )) {
    const cancels = ofType(run.journal, "WorkflowExecutionCancelRequested");
    const late = effects(run, "book").filter(({ execution, time }) =>
      cancels.some((one) => one.execution === execution && one.at < time),
    );
    expectQuoted(run.sentence, [late.length, count(run, "WorkflowExecutionCanceled")]);
  }
});

it("the scheduler was down", () => {
  // Times come every 10 minutes up to 110. Those at 20 to 80 fall into the outage, and 60, 70 and 80 into the window.
  const [skipping, buffering] = answers(
    "scheduler-down",
    "options.schedule.every=10m",
    "faults.0.at=15m",
    "faults.0.for=70m",
  );
  expect([count(skipping!, "WorkflowExecutionCompleted"), count(buffering!, "WorkflowExecutionCompleted")]).toEqual([
    5, 7,
  ]);
  expectQuoted(skipping!.sentence, [5, 6, 0]);
  expectQuoted(buffering!.sentence, [7, 0, 4]);
});

it("a deploy stalls workflows", () => {
  const [plain, patched] = answers("unversioned-deploy", "options.steps.cooling-off.sleep=30m", "workload.rate=8/h");
  const beforeDeploy = (type: Entry["type"]): number =>
    ofType(plain!.journal, type).filter(({ at }) => at < 90 * 60e9).length;
  const openAtDeploy = beforeDeploy("WorkflowExecutionStarted") - beforeDeploy("WorkflowExecutionCompleted");
  expectQuoted(plain!.sentence, [openAtDeploy, started(plain!), started(plain!) - openAtDeploy]);
  expectQuoted(patched!.sentence, [0, started(patched!)]);
});

it("a trip that sleeps for 30 days takes a few hundred events", () => {
  const { result } = recordJournal(parse(bundledScenarios["workflow/trip-booking"]!));
  expect(result.verdict).toBe("pass");
  expect(result.events / result.metrics["workflows.started.count"]!).toBeLessThan(500);
});
