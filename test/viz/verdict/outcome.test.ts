// @module-tag core
import { expect, test } from "vitest";
import type { RunResult } from "../../../sim/result/result.ts";
import { run as runScenario } from "../../runs.ts";
import { effectOf } from "../../../viz/compare/effect.ts";
import type { Check, RunOutcome, Status } from "../../../viz/model/narrative/outcome.ts";
import { outcomeOfTrace } from "../../../viz/worker/outcome.ts";
import { parse } from "../../determinism/scenarios.ts";
import { syntheticHeader } from "../synthetic.ts";

const SOURCE = `version: 1
protocol: raft
nodes: 3
duration: 1s
workload: { clients: 1, rate: 10/s, until: 500ms }
expect: { invariants: true, linearizable: false, unavailable.longest: "> 100ms", availability: "> 50%" }
question: { asks: How long is the outage?, answer: "It lasts {unavailable.longest}.", change: { nodes: 5 } }
`;

/** A result without the `harm` flag, as older versions wrote it. */
const oldResult: RunResult = {
  ...runScenario(parse(SOURCE)).result,
  expectations: [
    { name: "invariants", verdict: "fail", detail: "" },
    { name: "linearizable", verdict: "fail", detail: "" },
    { name: "unavailable.longest", verdict: "pass", detail: "" },
    { name: "availability", verdict: "pass", detail: "" },
  ],
  metrics: { "unavailable.longestNs": 2_500_000_000, availability: 0.75 },
};

const outcomeWith = (protocol: string, source: string): RunOutcome =>
  outcomeOfTrace({ ...syntheticHeader(), protocol, source }, oldResult);

test("an old trace's expected harm is recognized from its scenario, and its question is answered", () => {
  const { checks, metrics, question } = outcomeWith("raft", SOURCE);
  expect(checks.map(({ status }) => status)).toEqual(["fail", "absent", "harm", "pass"]);
  expect(metrics).toEqual({
    "unavailable.longest": { value: 2_500_000_000, unit: "duration", better: "lower" },
    availability: { value: 0.75, unit: "ratio", better: "higher" },
  });
  expect(question).toEqual({ asks: "How long is the outage?", answer: "It lasts 2.5s.", change: "nodes: 5" });
});

test("only a run with a limited resource has a bottleneck", () => {
  const result: RunResult = { ...oldResult, utilization: [{ resource: "cpu", of: "n2", share: 0.8 }] };
  const header = { ...syntheticHeader(), protocol: "raft", source: SOURCE };
  expect(outcomeOfTrace(header, result).bottleneck).toBe("n2's CPU at 80%");
  expect(outcomeOfTrace(header, oldResult).bottleneck).toBeUndefined();
});

test("the question and the outage of a custom protocol are read without that protocol", () => {
  const incident = "incident: { date: 2020-01-02, source: x, reported: { latency.max: 38s }, cure: { options.a: 1 } }";
  const { question, outage } = outcomeWith("./mine.ts", `${SOURCE}${incident}\n`);
  expect(question?.answer).toBe("It lasts 2.5s.");
  expect(outage).toMatchObject({ date: "2020-01-02", reported: { "latency.max": "38s" }, change: "options.a: 1" });
});

test("a trace whose scenario is missing or unreadable still has its verdicts", () => {
  for (const source of ["", "{ [", "42", "question: 7\nincident: [a]", "expect: *nowhere"])
    expect(outcomeWith("raft", source).checks.map(({ status }) => status)).toEqual(["fail", "fail", "pass", "pass"]);
});

function outcome(linearizable: Status, duplicates: number, availability: number): RunOutcome {
  const check: Check = { name: "linearizable", status: linearizable, detail: "", finding: "", event: undefined };
  return {
    checks: [check],
    metrics: {
      "records.duplicated.count": { value: duplicates, unit: "count", better: "lower" },
      availability: { value: availability, unit: "ratio", better: "higher" },
    },
  };
}

test.each<[RunOutcome, RunOutcome, string]>([
  // The second run fails its scenario, which demands the violation, and is the better one all the same.
  [outcome("harm", 0, 1), outcome("absent", 0, 1), "The change helped: linearizable now holds."],
  [outcome("pass", 0, 1), outcome("fail", 0, 1), "The change made it worse: linearizable is now violated."],
  [outcome("harm", 0, 1), outcome("harm", 0, 1), "The change did not help: linearizable is still violated."],
  [outcome("pass", 100, 0.99), outcome("pass", 95, 0.985), "The change made no clear difference."],
  [
    outcome("fail", 0, 1),
    outcome("pass", 1, 1),
    "The change is a trade-off: linearizable now holds, but records.duplicated.count rose from 0 to 1.",
  ],
  [outcome("fail", 0, 1), outcome("unknown", 0, 1), "No clear difference: not every check has a verdict in both runs."],
])("a comparison says whether the change helped (%#)", (a, b, headline) => {
  expect(effectOf(a, b, [], true).headline).toBe(headline);
});

test("a change gets no credit for a check that was violated before it", () => {
  const { checks, metrics } = outcome("fail", 0, 1);
  const late = { metrics, checks: [{ ...checks[0]!, name: "converged", atNs: 5e9 }] };
  const passed = { metrics, checks: [{ ...checks[0]!, name: "converged", status: "pass" as const }] };
  const headlineOfChangeAt = (ns: number): string => effectOf(late, passed, [], true, undefined, ns).headline;
  expect(headlineOfChangeAt(9e9)).toBe("The change did not help: the violation of converged came before it.");
  expect(headlineOfChangeAt(4e9)).toBe("The change helped: converged now holds.");
});

test("two unrelated runs are compared without speaking of a change", () => {
  const drawn = [{ isGain: false, text: "an outage" }];
  const { headline, differences } = effectOf(outcome("fail", 0, 0.5), outcome("pass", 0, 1), drawn, false);
  expect(headline).toBe("With run b in place of run a: linearizable now holds, but an outage.");
  // The figures, and not the metric `availability`, say how clients fared.
  expect(differences).toHaveLength(2);
});

test("a lower bound can be the worse figure, but never the better one", () => {
  const withLatency = (value: number, isLowerBound?: true): RunOutcome => ({
    checks: [{ ...outcome("pass", 0, 1).checks[0]!, name: "latency.p99" }],
    metrics: { "latency.p99": { value, unit: "duration", better: "lower", ...(isLowerBound && { isLowerBound }) } },
  });
  expect(effectOf(withLatency(2e9), withLatency(1e9, true), [], true).result).toBe("same");
  expect(effectOf(withLatency(1e9), withLatency(2e9, true), [], true).headline).toContain("rose from 1s to ≥ 2s");
});
