/** Calls to services, a worker's shutdown, and the effects that stay, against counts of the services' own events. */
import { describe, expect, it } from "vitest";
import { traced } from "../../metrics/traced.ts";

const ordersWith = (options: string, faults: string) =>
  traced(`protocol: workflow
nodes: [server, worker-1, worker-2, bank, hotels]
options: { ${options} }
duration: 4m
workload: { clients: 1, rate: 6/m, arrivals: regular, from: 0s, until: 65s }
expect: { invariants: true }
faults: [${faults}]`);

const PAY =
  "steps: { pay: { service: bank, duration: 5s, startToClose: 30s }, book: { service: hotels, startToClose: 5s } }";

describe("connectTimeout", () => {
  it.each([
    "{ at: 5s, for: 1m, slow: { nodes: bank, by: 600ms } }",
    "{ at: 12s, for: 1m, slow: { nodes: bank, by: 1s..6s } }",
    "{ at: 12s, for: 15s, pause: bank }",
    "{ at: 12s, for: 15s, clog: bank }",
  ])("fails no call during %s", (fault) => {
    const { metrics, named } = ordersWith(PAY, fault);
    const charges = named("work.took-effect").filter(({ data }) => data.step === "pay");
    expect([charges.length, metrics["workflows.completed.count"], named("attempt.failed")]).toEqual([6, 6, []]);
  });

  it.each([
    ["{ at: 9s, for: 5s, crash: bank }", "bank is unreachable", 11],
    ["{ at: 12s, for: 6s, crash: bank }", "bank did not respond", 16],
    ["{ at: 12s, for: 1s, crash: bank }", "bank did not respond", 16],
    ["{ at: 14s, for: 1500ms, isolate: bank }", "bank did not respond", 16],
  ])("fails a call during %s", (fault, reason, second) => {
    const [first] = ordersWith(PAY, fault).named("attempt.failed");
    expect([first?.data.reason, Math.round(first!.time / 1e9)]).toEqual([reason, second]);
  });
});

it.each([
  ["1m", 0],
  ["2s", 1],
])("a worker that is stopped with a grace of %s loses %i attempts, and takes no new one", (grace, lost) => {
  const { named } = traced(`protocol: workflow
nodes: [server, worker-1]
options: { steps: { job: { duration: 8s, startToClose: 20s } } }
duration: 1m
workload: { clients: 1, script: [{ at: 1s, client: c1, start: k1 }, { at: 4s, client: c1, start: k2 }] }
faults: [{ at: 3s, for: 12s, stop: worker-1, grace: ${grace} }]`);
  expect(named("attempt.failed")).toHaveLength(lost);
  expect(named("work.began").filter(({ time }) => time > 3e9 && time < 15e9)).toEqual([]);
});

describe("effects.uncompensated is the charges that were neither refunded nor part of a completed order", () => {
  const saga = (pay: string, book = "") =>
    `steps: { pay: { service: bank, ${pay} }, book: { service: hotels, startToClose: 5s, ${book} } }`;
  const [PLAIN, DOWN] = ["startToClose: 5s, compensation: true", "{ at: 25s, crash: hotels }"];
  const ONCE = "retry: { maximumAttempts: 1 }";

  it.each([
    ["an execution timeout", `executionTimeout: 20s, ${saga(PLAIN)}`, DOWN],
    ["a termination", saga(PLAIN), `${DOWN}, { at: 70s, terminate: all }`],
    ["a refund that fails", saga("startToClose: 5s, compensation: { nonRetryableRate: 100% }", ONCE), DOWN],
    ["a charge after its timeout", saga(`duration: 8s, startToClose: 2s, ${ONCE}, compensation: true`), ""],
    [
      "two charges and one refund",
      saga(
        "duration: 3s, startToClose: 2s, retry: { maximumAttempts: 2 }, compensation: { evenIfFailed: true, duration: 5s, startToClose: 9s }",
      ),
      "",
    ],
  ])("after %s", (_, options, faults) => {
    const { metrics, named } = ordersWith(options, faults);
    const count = (step: string): number => named("work.took-effect").filter(({ data }) => data.step === step).length;
    const kept = count("pay") - count("undo-pay") - count("book");
    expect(kept).toBeGreaterThan(2);
    expect(metrics["effects.uncompensated.count"]).toBe(kept);
  });

  it("and none once a redrive has completed the orders", () => {
    const { metrics } = ordersWith(
      `onFailure: dead-letter, ${saga(PLAIN, ONCE)}`,
      "{ at: 25s, for: 1m, crash: hotels }, { at: 2m, redrive: all }",
    );
    expect([metrics["workflows.redriven.count"], metrics["effects.uncompensated.count"]]).toEqual([4, 0]);
  });
});
