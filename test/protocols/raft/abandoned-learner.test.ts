import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";

test("a learner that only a deposed leader added is not compared with the members", () => {
  const { verdict, history } = run({
    version: 1,
    protocol: "raft",
    nodes: 4,
    seed: 3,
    duration: "7.3s",
    network: { latency: "5ms", fifo: true },
    workload: { clients: 1, script: [{ at: "1s", client: "c1", write: "k1" }] },
    faults: [
      { at: "0s", join: "n7" },
      { at: "500ms", for: "100ms", isolate: "n4" },
      { at: "600ms", for: "100ms", addLearner: "n7" },
    ],
    expect: { converged: { within: "4s" } },
  } as never);
  expect(history.filter(({ type }) => type === "ok")).toHaveLength(1);
  expect(verdict).toBe("pass");
});
