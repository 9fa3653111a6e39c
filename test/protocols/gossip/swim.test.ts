// @module-tag core
/** The expected behaviour is that of state.go in hashicorp/memberlist. */
import { expect, it } from "vitest";
import { mustRefute, overrides } from "../../../protocols/gossip/swim/members.ts";
import { FORGOTTEN, type State } from "../../../protocols/gossip/swim/state.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run } from "../../runs.ts";
import { bundledContext } from "../../scenario/bundled.ts";
import { faultsFound } from "../running.ts";

function failures(nodes: number, forgetAfter: string, faults: string): string[] {
  const text = `version: 1
protocol: gossip-swim
options: { forgetAfter: ${forgetAfter} }
nodes: ${nodes}
duration: 14s
network: { latency: 1ms..5ms }
workload: { clients: 0 }
faults: [${faults}]
expect: { invariants: true, converged: { within: 4s } }`;
  return faultsFound(run(parseScenario(text, bundledContext)).result);
}

it.each([
  ["suspect", 2, false],
  ["dead", 2, false],
  ["suspect", 3, true],
  ["dead", 4, true],
  ["alive", 3, false],
  ["alive", 4, true],
] as const)("a node in incarnation 3 that is reported %s in incarnation %i refutes: %s", (status, incarnation, is) => {
  expect(mustRefute({ incarnation: 3 } as State, { status, incarnation })).toBe(is);
});

it("adds a forgotten member again on any alive message, and ignores accusations of it", () => {
  expect(overrides({ status: "alive", incarnation: 1 }, FORGOTTEN)).toBe(true);
  expect(overrides({ status: "suspect", incarnation: 9 }, FORGOTTEN)).toBe(false);
  expect(overrides({ status: "dead", incarnation: 9 }, FORGOTTEN)).toBe(false);
});

it.each([
  ["0s", []],
  ["10s", []],
  ["2s", ["converged"]],
])("with forgetAfter: %s, a 7 s partition leaves the failures %j", (forgetAfter, expected) => {
  expect(failures(4, forgetAfter, "{ at: 1s, for: 7s, partition: [[n1, n2], rest] }")).toEqual(expected);
});

it("lets a forgotten member rejoin when it restarts", () => {
  expect(failures(4, "2s", "{ at: 1s, for: 7s, crash: n4 }")).toEqual([]);
});

it("merges two nodes when one accuses an outdated incarnation of the other", () => {
  // n2 restarts during the partition, and n1 never receives its new incarnation.
  const faults = "{ at: 1s, for: 7s, partition: [n1, n2] }, { at: 2s, for: 100ms, crash: n2 }";
  expect(failures(2, "0s", faults)).toEqual([]);
});
