import { describe, expect, it } from "vitest";
import { run } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";

const fiveNodes = (options: object, more: object = {}) =>
  run({ version: 1, protocol: "multi-paxos", nodes: 5, duration: "1500ms", options, ...more });

describe("flexible quorums", () => {
  // Flexible Paxos: a leader needs Q2 nodes to commit, and an election needs Q1 = N - Q2 + 1.
  it.each([1, 2, 3, 4])("of %i in phase 2 commit with that many nodes, and not with fewer", slow, (phase2Quorum) => {
    const writesWith = (running: number) =>
      fiveNodes(
        { phase2Quorum },
        {
          workload: {
            clients: 1,
            rate: "40/s",
            operations: { write: 1 },
            from: "700ms",
            retry: { after: "5ms", backoff: "1ms", max: "1ms" },
          },
          faults: [{ at: "600ms", crash: Array<string>(5 - running).fill("follower") }],
        },
      ).metrics["operations.ok"];
    expect(writesWith(phase2Quorum)).toBeGreaterThan(0);
    if (phase2Quorum > 1) expect(writesWith(phase2Quorum - 1)).toBe(0);
  });

  it.each([2, 3, 4])("of %i in phase 2 elect a leader only with the complement and one more", (phase2Quorum) => {
    const electionsWithout = (down: number) =>
      fiveNodes({ phase2Quorum }, { workload: { clients: 0 }, faults: [{ at: "0s", crash: `random(${down})` }] })
        .metrics["leader.changes"];
    expect(electionsWithout(phase2Quorum - 1)).toBeGreaterThan(0);
    expect(electionsWithout(phase2Quorum)).toBe(0);
  });

  it("are refused if they exceed the cluster, and get a warning if they need not intersect", () => {
    expect(() => fiveNodes({ phase1Quorum: 6 })).toThrow("`phase1Quorum` is 6, but the cluster size is 5");
    const warnings = (phase1Quorum: number) =>
      fiveNodes({ phase1Quorum, phase2Quorum: 2 }, { duration: "1ms" }).warnings ?? [];
    expect(warnings(3).join()).toContain("need not intersect");
    expect(warnings(4)).toEqual([]);
  });
});

it("a backlog of lost proposals drains faster than one retransmission per heartbeat", () => {
  // About 100 writes arrive during the block. At one slot per 50 ms they would need five seconds.
  const { metrics } = run({
    version: 1,
    protocol: "multi-paxos",
    options: { maxEntries: 1 },
    duration: "1500ms",
    workload: { rate: "1000/s", operations: { write: 1 }, from: "500ms", until: "600ms", timeout: "900ms" },
    faults: [{ at: "500ms", for: "90ms", block: { from: "leader", to: "followers" } }],
  });
  expect(metrics["availability"]).toBe(1);
});
