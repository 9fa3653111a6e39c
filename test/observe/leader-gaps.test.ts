import { expect, test } from "vitest";
import { gapText } from "../../sim/explain/leader-gaps.ts";
import type { LeaderGap } from "../../sim/metrics/leader-gap.ts";
import { run } from "../runs.ts";
import { parse } from "../determinism/scenarios.ts";

const SECOND = 1e9;

function gapsOf(protocol: string, rest: string): readonly LeaderGap[] {
  const text = `version: 2\nprotocol: ${protocol}\nworkload: { rate: 5/s }\nexpect: { invariants: true }\n${rest}`;
  return (run(parse(text)).result.leaderGaps ?? []).filter(({ part }) => part === "");
}

test.each(["raft", "multi-paxos", "viewstamped", "replica-set", "etcd"])(
  "%s: with two of three nodes down for good, no majority is reachable",
  (protocol) => {
    const gap = gapsOf(protocol, "nodes: 3\nduration: 5s\nfaults: [{ at: 2s, crash: [n1, n2] }]").at(-1)!;
    expect(gap).toMatchObject({ fromNs: 2 * SECOND, isOpen: true });
    expect(gap.phases.map(({ cause }) => cause)).toEqual([{ type: "noQuorum", largest: 1, needed: 2, voters: 3 }]);
    expect(gapText(gap)).toContain("No majority was reachable. It takes 2 of 3 voters");
  },
);

test("a run without faults has no gap, and neither has a store without a leader", () => {
  for (const protocol of ["raft", "kafka", "patroni", "primary-backup-kv", "redis-sentinel", "hotstuff"])
    expect(gapsOf(protocol, "duration: 3s"), protocol).toEqual([]);
  expect(gapsOf("lww-register", "nodes: 3\nduration: 3s\nfaults: [{ at: 1s, crash: [n1, n2] }]")).toEqual([]);
});

test("after a crash, the followers wait for their election timeout", () => {
  const options = "options: { electionTimeout: 2s..3s }\nnodes: 3\nduration: 9s";
  const [gap, ...others] = gapsOf("raft", `${options}\nfaults: [{ at: 4s, crash: leader }]`);
  const [wait] = gap!.phases;
  expect(others).toEqual([]);
  expect(gap!.lost?.how).toBe("down");
  expect(wait!.cause).toEqual({ type: "noCandidate", node: gap!.successor, timer: "election" });
  // The timers were last reset by a heartbeat shortly before the crash.
  expect(wait!.untilNs).toBeGreaterThan(5.8 * SECOND);
  expect(wait!.untilNs).toBeLessThan(7 * SECOND);
});

test("with equal timeouts and equal latencies, every vote is split", () => {
  const [gap] = gapsOf(
    "raft",
    "options: { electionTimeout: 200ms }\nnodes: 3\nduration: 1100ms\nnetwork: { latency: 5ms }",
  );
  // All three stand at 200, 400, 600, 800 and 1000 ms.
  expect(gap!.phases.at(-1)!.cause).toMatchObject({ type: "elections", started: 15, splitTerms: 5 });
});

test("a candidate that missed the writes is denied for its stale log", () => {
  const faults = `faults:
  - { at: 0s, for: 3s, isolate: n3 }
  - { at: 3s, crash: n1 }
  - { at: 3s, skew: { nodes: n2, stopped: true } }`;
  const gap = gapsOf("raft", `nodes: 3\nduration: 4s\n${faults}`).at(-1)!;
  expect(gapText(gap)).toMatch(/n3 started \d+ candidacies\. \d+ votes were denied to n3, whose log was stale/);
});

test.each([
  ["patroni", "faults: [{ at: 2s, crash: primary }]", /keep the leader lock for database-1, which is down.*ttl: 30/],
  ["patroni", "faults: [{ at: 2s, crash: [database-1, controller-1, controller-2] }]", /etcd have no majority/],
  [
    "patroni",
    "options: { synchronous_mode: true }\nfaults: [{ at: 2s, crash: [database-1, database-2] }]",
    /no standby is eligible: database-3 is not a synchronous standby/,
  ],
  ["redis-sentinel", "faults: [{ at: 2s, crash: primary }]", /wait for down-after-milliseconds \(30000\)/],
  ["redis-sentinel", "faults: [{ at: 2s, crash: [database-1, controller-1, controller-2] }]", /at most 1 of 3/],
  ["primary-backup-kv", "faults: [{ at: 2s, crash: primary }]", /wait for deadAfter before they replace database-1/],
  ["kafka", "faults: [{ at: 2s, crash: broker-1 }]", /keeps broker-1 as the leader of orders-\d until brokerSession/],
  [
    "replica-set",
    "nodes: 3\noptions: { priorities: { n2: 0, n3: 0 } }\nfaults: [{ at: 2s, crash: n1 }]",
    /No member is eligible: n2 and n3/,
  ],
  [
    "multi-paxos",
    "nodes: 5\noptions: { phase1Quorum: 4, phase2Quorum: 2 }\nfaults: [{ at: 2s, crash: [leader, follower] }]",
    /Phase 1 needs 4 of 5 nodes/,
  ],
])("%s gives its own reason: %s", (protocol, rest, reason) => {
  const duration = rest.includes("synchronous_mode") ? "45s" : "6s";
  expect(gapsOf(protocol, `duration: ${duration}\n${rest}`).map(gapText).join(" ")).toMatch(reason);
});

test("MongoDB's members without a vote count for no majority", () => {
  const members = "options: { members: { 3: { votes: 0, priority: 0 }, 4: { votes: 0, priority: 0 } } }";
  const after = (down: string): readonly LeaderGap[] =>
    gapsOf("mongodb", `nodes: 5\n${members}\nduration: 4s\nfaults: [{ at: 2s, crash: [${down}] }]`);
  expect(after("n3, n4, n5")).toEqual([]);
  expect(after("n1, n2").at(-1)!.phases[0]!.cause).toEqual({ type: "noQuorum", largest: 1, needed: 2, voters: 3 });
});
