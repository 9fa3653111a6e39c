import { expect, it } from "vitest";
import { workflowsIn } from "../../../viz/drawing/workflows.ts";
import { oneWorkflow } from "../../protocols/workflow/journal.ts";

const journal = () =>
  oneWorkflow(`steps: {
    reserve: { startToClose: 5s, compensation: true },
    wait: { sleep: 1m },
    pay: { startToClose: 5s, duration: 9s, retry: { maximumAttempts: 3 } } }`);

it("a workflow is a row of its steps, with their attempts, timers and compensations", () => {
  const [row] = workflowsIn(journal()).rows;
  expect(row!.status).toBe("compensated");
  expect(row!.steps.map(({ name, kind, status, attempts, reason }) => [name, kind, status, attempts, reason])).toEqual([
    ["reserve", "activity", "done", 1, undefined],
    ["wait", "timer", "done", 0, undefined],
    ["pay", "activity", "failed", 3, "start-to-close timeout"],
    ["undo-reserve", "compensation", "done", 1, undefined],
  ]);
});

it("shows only what has happened up to the cursor", () => {
  const entries = journal();
  const [row] = workflowsIn(entries.slice(0, entries.findIndex(({ type }) => type === "AttemptFailed") + 1)).rows;
  expect([row!.status, row!.steps.map(({ status }) => status)]).toEqual(["running", ["done", "done", "retrying"]]);
});
