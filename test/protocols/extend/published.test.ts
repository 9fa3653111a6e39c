// @module-tag extended
import { expect, test } from "vitest";
import { protocols, run, withMutant, type AnyProtocol } from "../../../sim/index.ts";
import { craq, gridPaxos, leastOutstanding, masterLease, unanimousElections, witness } from "./published.ts";

const runOf = (protocol: AnyProtocol, more: object = {}) =>
  run({ version: 2, protocol, duration: "3s", workload: { clients: 3, rate: "60/s", keys: 1 }, ...more });
const metricOf = (name: string, protocol: AnyProtocol, more: object) => runOf(protocol, more).metric(name)!;

test("a witness is sent no commands, and the verdict names the invariants that do not see it", () => {
  const { verdict, remarks } = runOf(witness, { faults: [{ at: "1s", for: "500ms", crash: "leader" }] });
  expect(verdict).toBe("pass");
  expect(remarks?.find(({ kind }) => kind === "checks.replaced")).toMatchObject({
    severity: "reservation",
    text: "the variant narrows raft's “log matching” and “state machine safety”",
  });
});

test("a narrowed invariant still checks the other nodes", () => {
  const forgetful = { ...witness, rules: { ...witness.rules, holdsEntry: () => true } };
  const faults = [{ at: "1s", for: "700ms", isolate: "n2" }];
  const violated = runOf(forgetful, { faults, nodes: 5 }).violations.map(({ invariant }) => invariant);
  expect(violated.join()).toMatch(/log matching|state machine safety|what is counted is held/);
});

test("a leader that is its own commit quorum waits for no peer", () => {
  const slow = { network: { latency: "10ms" }, workload: { clients: 1, rate: "20/s", operations: { write: 1 } } };
  // One round trip from the client, and in Raft a second one to a follower.
  expect(metricOf("latency.p50", protocols.raft, slow)).toBeGreaterThan(40e6);
  expect(metricOf("latency.p50", unanimousElections, slow)).toBeLessThan(30e6);
});

test("CRAQ is linearizable, unless it serves dirty keys", () => {
  const busy = { network: { latency: "1ms..30ms" }, roles: { controller: 3, server: 4 }, options: { confirm: false } };
  const more = { ...busy, workload: { clients: 8, rate: "200/s", keys: 1 }, expect: { linearizable: true } };
  expect(runOf(craq, more).verdict).toBe("pass");
  expect(runOf(withMutant(craq, "dirty-read"), more).verdict).toBe("fail");
});

test("grid quorums commit with half of the nodes down, and rows alone are unsafe", () => {
  const column = { nodes: 4, options: { preferredLeader: "n1" }, faults: [{ at: "1s", crash: ["n2", "n4"] }] };
  const lastSuccess = (protocol: AnyProtocol) =>
    runOf(protocol, { ...column, workload: { clients: 1, rate: "20/s", target: "leader" } }).history.findLast(
      ({ type }) => type === "ok",
    )!.time!;
  expect(lastSuccess(gridPaxos)).toBeGreaterThan(2e9);
  expect(lastSuccess(protocols["multi-paxos"])).toBeLessThan(1.1e9);

  const split = { nodes: 4, faults: [{ at: "1s", for: "1s", partition: [["n1", "n2"], "rest"] }] };
  expect(runOf(gridPaxos, split).violations).toEqual([]);
  expect(runOf(withMutant(gridPaxos, "rows-only"), split).verdict).toBe("fail");
});

test("a master lease saves the round of heartbeats of a read", () => {
  const reads = { network: { latency: "10ms" }, workload: { clients: 1, rate: "20/s", operations: { read: 1 } } };
  expect(metricOf("latency.p50", protocols["multi-paxos"], reads)).toBeGreaterThanOrEqual(40e6);
  expect(metricOf("latency.p50", masterLease, reads)).toBeLessThan(30e6);
});

test("reads avoid a replica with outstanding requests", () => {
  const more = {
    nodes: 3,
    options: { ask: "enough", R: "QUORUM" },
    workload: { clients: 3, rate: "200/s", operations: { read: 1 } },
    faults: [{ at: "0s", slow: { link: ["n1", "n3"], by: "50ms" } }],
  };
  const meanOf = (protocol: AnyProtocol) => metricOf("latency.mean", protocol, more);
  expect(meanOf(leastOutstanding)).toBeLessThan(meanOf(protocols["quorum-store"]) / 2);
});

test("progress is required only while the available nodes are a quorum by the variant's rule", () => {
  const faults = [{ at: "1s", crash: "leader" }];
  const more = { duration: "6s", faults, expect: { progress: { within: "3s", ifApplies: true } } };
  expect(runOf(unanimousElections, more).verdict).not.toBe("fail");

  const neverCampaigns = { ...protocols.raft.rules, mayCampaign: ({ currentTerm }: any) => currentTerm === 0 };
  expect(runOf({ ...protocols.raft, rules: neverCampaigns }, more).verdict).toBe("fail");
});
