/** The example has a round trip of 300 ms. */
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { runPreset } from "../presets/support.ts";
import { runFile } from "../running.ts";

const withTimeout = (value: string) =>
  runFile("protocols/two-phase-commit/textbook/vote-timeout-covers-round-trip.yaml", {
    overrides: [{ path: "options.voteTimeout", value }],
  });

test("a note names the vote timeout only if it is shorter than a round trip", () => {
  const short = withTimeout("299ms");
  expect(short.metrics["operations.ok"]).toBe(0);
  expect(JSON.stringify(short.remarks)).toContain("did not arrive within `voteTimeout` (299ms)");
  expect(JSON.stringify(withTimeout("301ms").remarks ?? [])).not.toContain("voteTimeout");
});

test("an abort after a timeout is a refusal, and counts against availability", () => {
  const { metrics } = withTimeout("299ms");
  expect(metrics["operations.refused"]).toBeGreaterThan(0);
  expect(metrics["availability"]).toBe(0);
});

const writes = (more: string) => runPreset("two-phase-commit", `duration: 20s\n${more}`);

test("the outage lasts as long as a participant is down, and alerts see it", () => {
  const { metrics, disruptions } = writes(`workload: { clients: 1, rate: 10/s, operations: { write: 1 }, keys: 1000 }
faults: [{ at: 4s, for: 7s, crash: n3 }]
alerts: { name: Errors, expr: "sum(rate(request_errors_total[3s])) > 0" }`);

  expect(metrics["outages.longestNs"]! / 1e9).toBeCloseTo(7, 0);
  expect(disruptions!.find(({ type }) => type === "unserved")).toMatchObject({ refusals: [{ operation: "write" }] });
  expect(metrics).toMatchObject({ "outages.count": 1, "alerts.outages": 1, "alerts.missed": 0 });
});

test("aborts after a timeout are no progress", () => {
  const { verdict } = writes(`workload: { clients: 1, rate: 2/s, arrivals: regular }
faults: [{ at: 4s, crash: n3 }]
expect: { progress: { within: 3s } }`);
  expect(verdict).toBe("fail");
});

test("an abort for a conflict is an answer", () => {
  const { metrics } = writes("workload: { clients: 8, rate: 200/s, operations: { write: 1 }, keys: 1, until: 3s }");

  expect(metrics["operations.refused"]).toBeGreaterThan(0);
  expect(metrics).toMatchObject({ availability: 1, "outages.count": 0 });
});

test("sharded transactions are unavailable while no shard can commit", slow, () => {
  const { metrics } = runPreset(
    "sharded-transactions",
    "duration: 20s\nworkload: { rate: 10/s }\nfaults: [{ at: 4s, for: 7s, pause: all }]",
  );
  expect(metrics["outages.longestNs"]).toBeGreaterThanOrEqual(7e9);
});
