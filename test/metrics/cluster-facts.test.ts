import { describe, expect, test } from "vitest";
import { run } from "../runs.ts";
import { scenarioOf } from "../alerts/scenario.ts";
import { traced } from "./traced.ts";

const S = 1e9;
const runOf = (protocol: string, rest: string) => traced(`protocol: ${protocol}\nduration: 6s\n${rest}`);
/** n1 leads from about 0.7 s. With preVote, nodes that miss it do not depose it. */
const raft = (faults: string, rest = "") =>
  runOf(
    "raft",
    `options: { preVote: true }\nworkload: { clients: 0 }\nfaults: [{ at: 700ms, transfer: n1 }, ${faults}]\n${rest}`,
  );

describe("the time without a leader", () => {
  test.each([
    ["isolate: n1", "network: { fifo: true }"],
    ["isolate: n1", ""],
    ["flaky: { link: [n1, all], loss: 100% }", ""],
    ["clog: n1", ""],
    ["pause: n1", ""],
  ])("starts with the fault %s %s", (fault, network) => {
    const { metrics, named } = raft(`{ at: 2s, for: 3s, ${fault} }`, network);
    expect(metrics["election.timeNs"]).toBe(named("election.won").at(-1)!.time - 2 * S);
  });

  test.each([
    "{ at: 2s, for: 2s, crash: [n2, n3] }",
    "{ at: 2s, crash: [n2, n3] }, { at: 4s, restart: [n2, n3] }",
    "{ at: 2s, for: 2s, crash: [n2, n3] }, { at: 5s, join: [n4, n5] }",
    "{ at: 1s, join: [n4, n5] }, { at: 2s, for: 2s, pause: [n2, n3] }",
  ])("lasts while two of three voters are missing: %s", (faults) => {
    expect(raft(faults).metrics["election.time.maxNs"]).toBe(2 * S);
  });

  test("counts the voters of the leader's current configuration", () => {
    const [join, add] = ["{ at: 1s, join: [n4, n5] }", "{ at: 1200ms, reconfigure: { add: [n4, n5] } }"];
    const longest = (...faults: string[]) => raft(faults.join()).metrics["election.time.maxNs"];
    expect(longest(join, "{ at: 3s, for: 2s, crash: [n3, n4, n5] }")).toBeLessThan(S / 2);
    expect(longest(join, add, "{ at: 3s, for: 2s, crash: [n3, n4, n5] }")).toBe(2 * S);
    expect(longest(join, add, "{ at: 3s, for: 2s, crash: [n2, n3] }")).toBeLessThan(S / 2);
  });

  test("follows the nodes that are present if no quorums are declared, and is unknown if `quorums` throws", () => {
    const scenario = scenarioOf(`protocol: raft
duration: 4s
workload: { clients: 0 }
faults: [{ at: 700ms, transfer: n1 }, { at: 1s, reconfigure: { remove: [n2, n3] } }, { at: 2s, leave: [n2, n3] }]
expect: { election.time.max: "< 1s" }`);
    const { quorums: _, ...bare } = scenario.protocol;
    const protocols = [
      { ...bare, copes: ["leave" as const] },
      { ...bare, quorums: () => JSON.parse("") },
    ];
    expect(protocols.map((protocol) => run({ ...scenario, protocol }).result.verdict)).toEqual(["pass", "unknown"]);
  });

  test("uses the phase 2 quorum of Flexible Paxos", () => {
    const longest = (size: number, nodes: string) =>
      runOf(
        "multi-paxos",
        `options: { phase2Quorum: ${size} }\nworkload: { clients: 0 }\nfaults: [{ at: 2s, for: 2s, crash: ${nodes} }]`,
      ).metrics["election.time.maxNs"];
    expect(longest(1, "followers")).toBeLessThan(S);
    expect(longest(3, "follower")).toBe(2 * S);
  });

  test("is a lower bound while an election is open, which passes only the limits that it cannot change", () => {
    const limits = `expect: { election.time.max: "< 5s", election.time: "< 10ms", election.time.p50: "< 1s" }`;
    const { result } = raft("{ at: 2s, for: 1s, crash: leader }, { at: 5500ms, crash: all }", limits);
    expect(Object.fromEntries(result.expectations.map(({ name, verdict }) => [name, verdict]))).toMatchObject({
      "election.time.max": "unknown",
      "election.time": "fail",
      "election.time.p50": "pass",
    });
  });
});

test("a node is billed from its join until it leaves, also while it is down", () => {
  const faults = "faults: [{ at: 1s, crash: n3 }, { at: 2s, leave: [n2, n3] }, { at: 5s, join: [n4, n5] }]";
  const { metrics } = runOf(
    "lww-register",
    `cost: { perNodeHour: 3600 }\nworkload: { rate: 5/s, until: 6s }\n${faults}`,
  );
  expect(metrics["cost.nodes"]).toBeCloseTo(6 + 2 + 2 + 1 + 1, 6);
});

test.each([
  ["{ at: 100ms, leave: [n5, n6] }", 0],
  ["{ at: 5999ms, join: [n7, n8] }", 0],
  ["{ at: 100ms, crash: n5 }, { at: 100ms, leave: n6 }", 1 / 5],
])("the residue with %s is %d", (faults, residue) => {
  const { metrics } = runOf(
    "gossip-rumours",
    `nodes: 6\nworkload: { rate: 5/s, from: 1s, until: 2s }\nfaults: [${faults}]`,
  );
  expect(metrics["rumour.residue"]).toBeCloseTo(residue, 12);
});

test("a zone's region is its name up to the first hyphen", () => {
  const { metrics } = runOf("raft", "nodes: { eu-west-a: 1, eu-north-a: 2 }\nworkload: { clients: 0 }");
  expect(metrics["bytes.crossRegion"]).toBe(0);
  expect(metrics["bytes.crossZone"]).toBeGreaterThan(0);
});
