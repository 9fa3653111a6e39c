import { expect, test } from "vitest";
import type { RunResult } from "../../../sim/result/result.ts";
import { run } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";

/** A write each millisecond, and 10 ms from the leader to a follower and back. */
function resultOf(replication: string, more: object = {}): RunResult {
  return run(
    parse(
      JSON.stringify({
        version: 1,
        protocol: "raft",
        nodes: 3,
        duration: "4s",
        options: { replication },
        network: { latency: "5ms" },
        disk: { sync: "0ms", write: "0ms" },
        workload: {
          clients: 1,
          rate: "1000/s",
          arrivals: "regular",
          operations: { write: 1 },
          from: "1s",
          until: "2s",
        },
        expect: { linearizable: true, converged: { within: "1s" }, availability: ">= 100%" },
        ...more,
      }),
    ),
  ).result;
}

test("batches take one message and one reply a follower and round trip, and half a round trip more of waiting", () => {
  const [pipelined, batched] = [resultOf("pipelined"), resultOf("batched")];
  const difference = (metric: string): number => Number(pipelined.metrics[metric]) - Number(batched.metrics[metric]);
  expect([pipelined.verdict, batched.verdict]).toEqual(["pass", "pass"]);
  // Four messages a write against four for ten writes; heartbeats are the same in both.
  expect(difference("messages.perOperation")).toBeCloseTo(4 - 0.4, 1);
  expect(Math.abs(difference("latency.p50Ns") + 5e6)).toBeLessThan(1.5e6);
});

test("batches go on after lost messages and lost replies", () => {
  expect(resultOf("batched", { network: { latency: "5ms", loss: "10%" } }).verdict).toBe("pass");
});

test("a full batch leaves at once, so ten writes a round trip get through two at a time", () => {
  expect(resultOf("batched", { options: { replication: "batched", maxEntries: 2 } }).verdict).toBe("pass");
});
