import { expect, test } from "vitest";
import { types } from "../../../protocols/crdt/index.ts";
import { dated, sampled } from "../../cases.ts";
import { runScenario } from "../../scenario/running.ts";

const bytesPerAdd = (options: string, seconds: number): number =>
  runScenario(`version: 1
protocol: crdt-g-set
options: { ${options} }
nodes: 4
duration: ${seconds}s
workload: { clients: 4, rate: 50/s, keys: { count: 1 }, operations: { add: 1 } }
expect: { invariants: off }
`).metrics["bytes.perOperation"]!;

test("as Enes et al. report, classic deltas grow with the state, and deltas without redundancy do not", () => {
  const growth = (forward: string): number =>
    bytesPerAdd(`by: delta, forward: ${forward}`, 6) / bytesPerAdd(`by: delta, forward: ${forward}`, 3);
  expect(growth("all")).toBeGreaterThan(1.5);
  expect(growth("new")).toBeLessThan(1.2);
});

test.each(types.filter(({ join }) => join !== undefined))("$name stays correct through forwarded deltas", (type) => {
  for (let seed = dated(1); seed <= dated(sampled(1, 30)); seed += 1) {
    const { expectations } = runScenario(`version: 1
protocol: crdt-${type.name}
options: { by: delta }
seed: ${seed}
nodes: 4
duration: 5s
network: { loss: 30% }
workload:
  rate: 40/s
  keys: { count: 2 }
  values: { distinct: 3 }
  operations: { read: 1, ${type.updates.map((f) => `${f}: 1`).join(", ")} }
  until: 2s
expect: { invariants: true, converged: true }
`);
    expect(expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
  }
});
