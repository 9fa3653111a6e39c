/** Clients succeed as long as the server is up, so a broken workflow has to show elsewhere. */
import { describe, expect, it } from "vitest";
import { run } from "../../runs.ts";
import { parse } from "../wire.ts";

const SCENARIO = `
version: 1
protocol: workflow
nodes: [server, worker-1, worker-2]
options: { steps: { pay: { startToClose: 1s } }, stuckAfter: 5s }
duration: 30s
workload: { clients: 1, rate: 1/s, until: 15s }`;
const SCHEDULED = ["options.schedule={ every: 4s }", "workload={ clients: 0 }"];

const resultOf = (...settings: string[]) => run(parse(SCENARIO, ...settings)).result;
const crash = (nodes: string): string => `faults=[{ at: 6s, crash: ${nodes} }]`;

describe("a run without expectations", () => {
  it.each([[[]], [SCHEDULED]])("passes if its workflows complete (%j)", (settings) => {
    expect(resultOf(...settings).verdict).toBe("pass");
  });

  it.each([
    ["a step is retried for ever", ["options.steps.pay.failureRate=100%"], /^(\d+) of \1 workflows were overdue/],
    ["every workflow is dead-lettered", ["options.steps.pay.nonRetryableRate=100%"], /^0 of \d+ workflows completed/],
    ["a schedule's workers are down", [...SCHEDULED, crash("role(worker)")], /1 of 2 workflows was overdue/],
    ["a schedule's server is down", [...SCHEDULED, crash("server")], /scheduled starts were overdue/],
  ])("is unknown if %s", (_, settings, reason) => {
    const { verdict, expectations } = resultOf(...settings);
    expect(verdict).toBe("unknown");
    expect(expectations.find(({ name }) => name === "work")?.detail).toMatch(reason);
  });
});

describe("a run whose workflows are stuck", () => {
  const stuck = "options.steps.pay.failureRate=100%";
  const verdictsOf = (...settings: string[]) => {
    const { verdict, expectations } = resultOf(stuck, ...settings);
    return [verdict, expectations.find(({ name }) => name === "work")?.verdict];
  };

  it.each(["invariants: true", "availability: '> 90%'", "progress: true"])("stays unknown beside %s", (check) => {
    expect(verdictsOf(`expect={ ${check} }`)).toEqual(["unknown", "unknown"]);
  });

  it("passes beside a check if it is shorter than the 3 s that the protocol allows for progress", () => {
    const short = ["duration=2900ms", "workload={ rate: 5/s }"];

    expect(verdictsOf(...short)).toEqual(["unknown", "unknown"]);
    expect(verdictsOf(...short, "expect={ invariants: true }")).toEqual(["pass", undefined]);
  });

  it.each([
    [["expect={ progress: off }"]],
    [["expect={ invariants: true }", "guarantees=off"]],
    [["expect={ work.workflows.overdue: '< 100' }"]],
    [["expect={ workflows.stuck.last: '> 0', progress: off }"]],
    [["expect={ invariants: true }", crash("role(worker)")]],
    [["expect={ invariants: true }", "faults=[{ at: 6s, for: 22s, crash: role(worker) }]"]],
  ])("passes with %j, which allows that", (settings) => {
    expect(verdictsOf(...settings)).toEqual(["pass", undefined]);
  });
});

it("the server's counts stay current while it is up", () => {
  const noneOpen = "expect={ workflows.open.last: '<1' }";
  expect(resultOf(noneOpen, crash("worker-1")).verdict).toBe("pass");
  expect(resultOf(noneOpen, "faults=[{ at: 20s, crash: server }]").verdict).toBe("unknown");
});

it("the backlog's age makes dead workers an outage that alerts must catch", () => {
  const { metrics } = resultOf(
    crash("role(worker)"),
    "slo={ objective: 99%, freshness: { metric: backlog.age, within: 5s } }",
    "alerts=[{ name: Backlog, expr: backlog > 3 }]",
  );
  expect([metrics["alerts.outages"], metrics["alerts.missed"], metrics["alerts.falseAlarms"]]).toEqual([1, 0, 0]);
});
