/** The engine against the rules in Temporal's documentation. test/outside/temporal.test.ts compares it with a real server. */
import { describe, expect, it } from "vitest";
import { parse } from "../wire.ts";
import { ofType, oneWorkflow, recordJournal, secondsOf } from "./journal.ts";

const failing = (more: string): string => `steps: { a: { duration: 0s, failureRate: 100%, ${more} } }`;
const attemptsOf = (options: string, rest?: string): number[] =>
  secondsOf(ofType(oneWorkflow(options, rest), "AttemptStarted"));
const outcomesOf = (journal: ReturnType<typeof oneWorkflow>) => journal.flatMap(({ outcome }) => outcome ?? []);

describe("retries", () => {
  it("start at one second and double up to a hundred", () => {
    expect(attemptsOf(failing("startToClose: 5s, retry: { maximumAttempts: 10 }"))).toEqual([
      0, 1, 3, 7, 15, 31, 63, 127, 227, 327,
    ]);
  });

  it("end at once if the next would pass schedule-to-close", () => {
    const journal = oneWorkflow(failing("scheduleToClose: 14s"));
    expect(secondsOf(ofType(journal, "AttemptStarted"))).toEqual([0, 1, 3, 7]);
    expect(secondsOf(ofType(journal, "ActivityTaskFailed"))).toEqual([7]);
  });

  it("do not follow a schedule-to-start timeout", () => {
    const options =
      "slots: 1, steps: { a: { duration: 60s, startToClose: 2m }, b: { after: [], startToClose: 5s, scheduleToStart: 10s } }";
    const timedOut = ofType(oneWorkflow(options), "ActivityTaskTimedOut");
    expect(timedOut.map(({ step, reason, attempt }) => [step, reason, attempt])).toEqual([
      ["b", "schedule-to-start timeout", 1],
    ]);
  });

  it("follow a worker's crash after the heartbeat timeout, and without heartbeats after start-to-close", () => {
    const crash = "faults: [{ at: 21s, for: 1s, crash: worker-1 }]";
    // Heartbeats go out every 8 s, so the last was at 16 s.
    expect(attemptsOf("steps: { a: { duration: 60s, startToClose: 2m, heartbeatTimeout: 10s } }", crash)).toEqual([
      0, 27,
    ]);
    expect(attemptsOf("steps: { a: { duration: 60s, startToClose: 2m } }", crash)).toEqual([0, 121]);
  });
});

describe("a step that fails for good", () => {
  const steps = (undo: string) =>
    `steps: { a: { startToClose: 5s, compensation: true }, b: { startToClose: 5s, compensation: ${undo} }, c: { startToClose: 5s, nonRetryableRate: 100% } }`;
  const scheduled = (journal: ReturnType<typeof oneWorkflow>) =>
    ofType(journal, "ActivityTaskScheduled").map(({ step }) => step);

  it("undoes the completed steps in reverse order", () => {
    const journal = oneWorkflow(steps("true"));
    expect([scheduled(journal), outcomesOf(journal)]).toEqual([["a", "b", "c", "undo-b", "undo-a"], ["compensated"]]);
  });

  it("is dead-lettered on request, and a redrive does not repeat the completed steps", () => {
    const journal = oneWorkflow(`onFailure: dead-letter, ${steps("true")}`, "faults: [{ at: 1m, redrive: all }]");
    expect([scheduled(journal), outcomesOf(journal)]).toEqual([
      ["a", "b", "c", "c"],
      ["dead-lettered", "dead-lettered"],
    ]);
  });

  it("is dead-lettered if a compensation fails, and a redrive resumes the compensation", () => {
    const journal = oneWorkflow(steps("{ nonRetryableRate: 100% }"), "faults: [{ at: 1m, redrive: all }]");
    expect(scheduled(journal)).toEqual(["a", "b", "c", "undo-b", "undo-b"]);
  });
});

it("a timer that is due while the server is down fires when it returns", () => {
  const journal = oneWorkflow("steps: { a: { sleep: 10m } }", "faults: [{ at: 5m, for: 601s, crash: server }]");
  expect(secondsOf(ofType(journal, "TimerFired"))).toEqual([900]);
});

it("the execution timeout spans continued runs", () => {
  const journal = oneWorkflow(
    "iterations: 100, continueAsNewAfter: 2, executionTimeout: 45s, steps: { a: { sleep: 10s } }",
  );
  expect(outcomesOf(journal)).toEqual(["continued", "continued", "timed-out"]);
});

it("a stalled workflow resumes when the deploy is rolled back", () => {
  const faults = "faults: [{ at: 5s, upgrade: worker-1, to: 2 }, { at: 5m, upgrade: worker-1, to: 1 }]";
  const journal = oneWorkflow("steps: { a: { startToClose: 5s, change: removed }, b: { sleep: 10s } }", faults);
  expect(ofType(journal, "WorkflowTaskFailed").map(({ reason }) => reason)).toEqual([
    "nondeterminism: the history has ActivityTaskScheduled a, but the code issued TimerStarted b",
  ]);
  expect(outcomesOf(journal)).toEqual(["completed"]);
});

const scenario = (options: string, rest: string) =>
  parse(
    `version: 1\nprotocol: workflow\nnodes: [server, worker-1]\noptions: { ${options} }\nexpect: { invariants: true }\n${rest}`,
  );

it.each([
  ["true", 1],
  ["{ evenIfFailed: true }", 0],
])("a charge that times out after its effect, with compensation: %s, leaves %i in place", (compensation, left) => {
  // The reply is delayed beyond the timeout.
  const { result } = recordJournal(
    parse(`
version: 1
protocol: workflow
nodes: [server, worker-1, payment]
options: { connectTimeout: 5s, steps: { pay: { service: payment, startToClose: 1s, retry: { maximumAttempts: 1 }, compensation: ${compensation} } } }
workload: { clients: 1, script: [{ at: 1s, client: c1, start: k1 }] }
faults: [{ at: 1050ms, for: 1500ms, clog: payment }]
expect: { invariants: true }`),
  );
  expect([result.metrics["workflows.compensated.count"], result.metrics["effects.uncompensated.count"]]).toEqual([
    1,
    left,
  ]);
});

it.each([
  ["", ["ok", "fail", "ok"], 2],
  ["idConflictPolicy: use-existing,", ["ok", "ok", "ok"], 2],
  ["idConflictPolicy: terminate-existing,", ["ok", "ok", "ok"], 3],
  ["idReusePolicy: reject-duplicate,", ["ok", "fail", "fail"], 1],
  ["idReusePolicy: allow-duplicate-failed-only,", ["ok", "fail", "fail"], 1],
])("with {%s}, starts of one id while it is open and after it completed end as %j", (policy, outcomes, runs) => {
  const script = [1, 2, 9].map((at) => `{ at: ${at}s, client: c1, start: k1 }`).join(", ");
  const { history, journal } = recordJournal(
    scenario(`workflowId: key, ${policy} steps: { a: { sleep: 3s } }`, `workload: { clients: 1, script: [${script}] }`),
  );
  expect(history.filter(({ type }) => type !== "invoke").map(({ type }) => type)).toEqual(outcomes);
  expect(ofType(journal, "WorkflowExecutionStarted")).toHaveLength(runs);
});

// Each run takes 25 s, and one is scheduled every 10 s.
it.each([
  ["skip", [10, 40], ["completed", "completed"]],
  ["buffer-one", [10, 35, 60], ["completed", "completed", "completed"]],
  ["buffer-all", [10, 35, 60, 85, 110], Array(5).fill("completed")],
  ["allow-all", [10, 20, 30, 40, 50], Array(5).fill("completed")],
  ["cancel-other", [10, 20, 30, 40, 50], [...Array(4).fill("canceled"), "completed"]],
  ["terminate-other", [10, 20, 30, 40, 50], [...Array(4).fill("terminated"), "completed"]],
])("the overlap policy %s starts runs at %j", (overlap, starts, outcomes) => {
  const options = `schedule: { every: 10s, count: 5, overlap: ${overlap} }, steps: { a: { sleep: 25s } }`;
  const { journal } = recordJournal(scenario(options, "duration: 3m\nworkload: { clients: 0 }"));
  expect(ofType(journal, "WorkflowExecutionStarted").map(({ at }) => Math.round(at / 1e9))).toEqual(starts);
  expect(outcomesOf(journal)).toEqual(outcomes);
});

it.each([
  ["a: { duration: 1s }", /:5:\d+: the step a needs `startToClose` or `scheduleToClose`/],
  ["a: { startToClose: 1s, service: payment }", /:5:\d+: no node is named payment/],
  ["a: { startToClose: 1s, after: [b] }", /:5:\d+: `after` must name a step above a, but found b/],
  ["a: { sleep: 1s, failureRate: 5% }", /:5:\d+: a step with `sleep` cannot have `failureRate`/],
  ["a: { startToClose: 1s, retry: { maxAttempts: 3 } }", /:5:\d+: .*maximumAttempts/],
  ["7: { startToClose: 1s }", /:5:\d+: a step cannot be named "7"/],
])("the step %s is refused at its line", (step, message) => {
  expect(() => parse(`version: 1\nprotocol: workflow\noptions:\n  steps:\n    ${step}\n`)).toThrow(message);
});
