/** Generated scenarios must be fair to correct Raft. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { run, scenarios } from "../../../sim/index.ts";

test.each([true, false])("a voter whose addition was overwritten need not converge (preVote: %s)", (preVote) => {
  const { verdict, expectations } = run(`
    protocol: raft
    nodes: 3
    options: { preVote: ${preVote}, strictReconfigCheck: false }
    duration: 7s
    workload: { rate: 10/s }
    faults:
      - { at: 1ms, fireTimer: { nodes: n1, timer: election } }
      - { at: 1ms, join: n4 }
      - { at: 1s, for: 2s, partition: [[n1, n4], rest] }
      - { at: 1010ms, for: 50ms, addVoter: n4, to: n1 }
    expect: { converged: { within: 3s } }
  `);

  expect(expectations).toContainEqual(expect.objectContaining({ name: "converged", verdict: "pass" }));
  expect(verdict).toBe("pass");
});

function workloads(maxInflight: number, workload?: object) {
  const fixed = { network: { latency: "20ms" }, disk: { sync: "5ms" }, ...(workload && { workload }) };
  const arbitrary = scenarios("raft", {
    options: { maxEntries: 1, maxInflight, electionTimeout: "150ms..300ms" },
    fixed,
  });
  return fc.sample(arbitrary, { seed: 1, numRuns: 12 }).map((scenario) => scenario.workload!);
}

test("with one entry in flight and a round trip of 50 ms, clients send fewer than 20 requests a second", () => {
  const closedLoops = workloads(1).filter(({ think }) => think !== undefined);

  // Without a window, most runs have a fixed rate.
  expect(workloads(0).filter(({ think }) => think !== undefined).length).toBeLessThan(6);
  expect(closedLoops.length).toBeGreaterThan(6);
  for (const { clients, retry } of closedLoops) {
    const retryMs = Number.parseFloat(retry.after) * (retry.after.endsWith("ms") ? 1 : 1000);
    expect((Number(clients) * 1000) / retryMs).toBeLessThanOrEqual(20);
  }
});

test("a stated rate stays as it is", () => {
  expect(new Set(workloads(1, { rate: "90/s" }).map(({ rate }) => rate))).toEqual(new Set(["90/s"]));
});
