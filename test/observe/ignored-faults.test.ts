import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { traced } from "../metrics/traced.ts";

const warningsOf = (protocol: string, fault: string) =>
  traced(`protocol: ${protocol}\nduration: 3s\nexpect: { invariants: true }\nfaults: [{ at: 1s, ${fault} }]`).result
    .warnings ?? [];

const WORKFLOW =
  "workflow\nnodes: [server, worker-1, payment]\noptions: { steps: { a: { service: payment, startToClose: 1s } } }";

test.each([
  ["raft", "stop: n1, grace: 1m", /^`grace` of the fault `stop` had no effect: n1 ended at once/],
  [WORKFLOW, "stop: [server, worker-1]", /^`grace` of the fault `stop` had no effect: server ended at once/],
  [WORKFLOW, "diskStall: payment", /^the fault `diskStall` had no effect: payment never used the disk$/],
  [WORKFLOW, "crash: payment, lose: disk", /^`lose` of the fault `crash` had no effect: payment never used the disk$/],
  ["abd", "skew: { nodes: n1, by: 1h }", /^`by` of the fault `skew` had no effect: n1 never read the time of day/],
])("case %# warns", slow, (protocol, fault, warning) => {
  expect(warningsOf(protocol, fault)).toEqual([expect.stringMatching(warning)]);
});

test.each([
  ["raft", "diskSlow: { nodes: n1, by: 1ms }"],
  ["raft", "skew: { nodes: n1, drift: 100ppm }"],
  ["lww-register", "skew: { nodes: all, by: 1s }"],
  ["replica-set", "stop: follower"],
  [WORKFLOW, "crash: payment"],
  [WORKFLOW, "stop: worker-1"],
])("case %# does not warn", (protocol, fault) => {
  expect(warningsOf(protocol, fault)).toEqual([]);
});
