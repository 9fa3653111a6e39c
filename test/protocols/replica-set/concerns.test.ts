/** The table in "Causal Consistency and Read and Write Concerns" of MongoDB's manual. */
import { describe, expect, it } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { sampled, slow } from "../../cases.ts";
import { answered, completed, counted, expectQuoted, latencyOf, percentile } from "../answers.ts";
import { faultsFound, runFile } from "../running.ts";

/** The manual defines monotonic writes by the state that a write is applied to, which `writes.outOfOrder` counts. */
const [OWN_WRITES, READS, WRITES, FOLLOW] = [
  "readYourWrites",
  "monotonicReads",
  "writes.outOfOrder.count",
  "writesFollowReads",
];

const table = [
  { readConcern: "majority", w: "majority", lost: [] },
  { readConcern: "majority", w: "1", lost: [OWN_WRITES, WRITES] },
  { readConcern: "local", w: "majority", lost: [OWN_WRITES, READS, FOLLOW] },
  { readConcern: "local", w: "1", lost: [OWN_WRITES, READS, WRITES, FOLLOW] },
];

describe("causal sessions with two primaries", () => {
  it.each(table)("read concern $readConcern and w: $w lose exactly $lost", slow, ({ readConcern, w, lost }) => {
    const overrides = [
      { path: "options.readConcern", value: readConcern },
      { path: "options.w", value: w },
      { path: "expect", value: `{ ${OWN_WRITES}: true, ${READS}: true, ${WRITES}: "== 0", ${FOLLOW}: true }` },
      { path: "guarantees", value: "off" },
    ];
    const violated = new Set<string>();
    for (let seed = 1; seed <= sampled(2, 200) || (violated.size < lost.length && seed <= 30); seed += 1)
      for (const name of faultsFound(runFile("scenarios/replica-set/two-primaries.yaml", { seed, overrides })))
        violated.add(name);
    expect([...violated].toSorted()).toEqual(lost.toSorted());
  });
});

it.each([
  ["1", 0],
  ["2", 20],
  ["majority", 50],
  ["5", 110],
])("w: %s waits for the round trip to the last member that it needs, %i ms away", (w, oneWayMs) => {
  const run = counted(`
version: 1
protocol: replica-set
options: { w: ${w} }
nodes: { a: 1, b: 1, c: 1, d: 1, e: 1 }
duration: 3s
network: { latency: 1us, zones: { a-b: 20ms, a-c: 50ms, a-d: 80ms, a-e: 110ms } }
disk: { sync: 1us }
workload: { clients: 1, at: { a: 1 }, think: 100ms, operations: { write: 1 }, from: 1s }
expect: { invariants: true }`);
  expect(Math.round(percentile(completed(run, "write").map(latencyOf), 0.5) / 1e6)).toBe(2 * oneWayMs);
});

it("a write that reaches wtimeout has an unknown outcome, and may still commit", () => {
  const run = counted(`
version: 1
protocol: replica-set
options: { wtimeout: 100ms }
duration: 3s
workload: { clients: 1, script: [{ at: 1100ms, client: c1, write: k1 }, { at: 2500ms, client: c1, read: k1 }] }
faults: [{ at: 1s, for: 500ms, isolate: leader }]
expect: { invariants: true }`);
  expect(run.operations.map(({ outcome, output }) => (outcome === "ok" ? output : outcome))).toEqual(["info", 1]);
});

it("the question about a rollback quotes true figures with other numbers", () => {
  const shorter = ["options.electionTimeout=2s", "options.heartbeatInterval=500ms", "faults.0.for=4s", "nodes=5"];
  const timing = ["duration=12s", "workload.until=8s", "workload.keys.count=100", "workload.final={ after: 1s }"];
  const [lossy, safe] = answered("replica-set/rollback", ...shorter, ...timing).map((run) => {
    const kept = new Set(completed(run, "read").map(({ output }) => output));
    const acknowledged = completed(run, "write");
    const share = acknowledged.length / run.operations.filter(({ f }) => f === "write").length;
    return { sentence: run.sentence, share, lost: acknowledged.filter(({ input }) => !kept.has(input)).length };
  });
  expect([lossy!.lost > 0, safe!.lost]).toEqual([true, 0]);
  expectQuoted(lossy!.sentence, [lossy!.lost, lossy!.share]);
  expectQuoted(safe!.sentence, [safe!.share]);
});

it.each(["rollback", "random-faults"])("replica-set/%s passes", (name) => {
  expect(counted(bundledScenarios[`replica-set/${name}`]!).result.verdict).toBe("pass");
});

it("wide-area writes between local reads are no outage, but a crash is", () => {
  const outageNs = (faults: string) =>
    counted(`
version: 1
protocol: replica-set
options: { readPreference: nearest }
nodes: { a: 1, b: 1, c: 1 }
duration: 4s
network: { latency: 1ms, zones: { a-b: 15ms, a-c: 60ms, b-c: 50ms } }
workload: { clients: 2, at: { c: 2 }, rate: 20/s, from: 1s, operations: { read: 70, write: 30 } }
faults: [${faults}]`).result.metrics["unavailable.totalNs"];
  expect(outageNs("")).toBe(0);
  expect(outageNs("{ at: 3s, crash: all }")).toBeGreaterThan(0.8e9);
});
