/** Runs in which a hunt must not demand progress or convergence, and their neighbours in which it must. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { guaranteesOf } from "../../../sim/campaign/checks/plan.ts";
import { run } from "../../../sim/index.ts";
import { excuseFor } from "../../../sim/scenario/contract/guarantees.ts";
import { setupOf } from "../../../sim/scenario/contract/setup.ts";
import { loadFor } from "../../../sim/scenario/load.ts";

function liveness(protocol: string, settings: object): string {
  const names = Object.keys(guaranteesOf(protocols[protocol]!, { version: 1, protocol, ...settings } as never));
  return ["progress", "converged"].filter((name) => names.includes(name)).join(" ");
}

const flaky = { at: "1s", for: "1s", flaky: { nodes: "all", loss: "30%" } };
const crash = { at: "0s", for: "700ms", crash: ["server-2", "server-3"] };
const leave = (at: string, node: string) => ({ at, leave: node });

const lossy = { fifo: true, loss: "3%" };
const hasty = { electionTimeout: "75ms..150ms", heartbeat: "25ms" };
const patient = { electionTimeout: "700ms..1400ms", heartbeat: "25ms" };
const shards = { roles: { coordinator: 1, storage: 3 } };

test.each<[string, object]>([
  ["abd", { network: lossy }],
  ["chain", { network: lossy, roles: { controller: 3, server: 3 } }],
  ["raft", { network: lossy }],
  ["raft", { network: lossy, options: hasty }],
  ["raft", { network: lossy, options: { maxEntries: 1, maxInflight: 8 } }],
  ["multi-paxos", { network: lossy, options: patient }],
  ["multi-paxos", { network: lossy, nodes: 5, options: { ...patient, phase1Quorum: 2 } }],
  ["multi-paxos", { network: lossy }],
  ["multi-paxos", { network: { fifo: true, loss: "0%" }, options: hasty }],
  ["multi-paxos", { network: { loss: "3%" }, options: hasty }],
  ["multi-paxos", { network: { fifo: true }, faults: [flaky], options: hasty }],
  ["sharded-transactions", { ...shards, network: lossy, options: { lockTimeout: "500ms", deadline: "1s" } }],
  ["sharded-transactions", { ...shards, network: lossy, options: { lockTimeout: "60ms" } }],
])("a hunt of %s with %j checks progress", (protocol, settings) => {
  expect(liveness(protocol, settings)).toContain("progress");
});

test("losses on busy ordered links depose no leader", () => {
  const leaders = (network: object, options: object): number => {
    const scenario = { version: 1, protocol: "multi-paxos", nodes: 3, duration: "4s", network, options };
    return run(scenario as never).metrics["leader.changes"]!;
  };
  const changes = [leaders({ loss: "3%" }, hasty), leaders(lossy, hasty)];
  // Two proposers may compete for the first ballot.
  expect(Math.max(...changes)).toBeLessThanOrEqual(2);
});

test.each([
  ["0s", "pass"],
  ["100ms", "fail"],
])("if the other servers are down at first and one leaves at %s, the chain's progress is a %s", (at, verdict) => {
  const scenario = {
    version: 1,
    protocol: "chain",
    roles: { controller: 3, server: 3 },
    duration: "4s",
    workload: { clients: 1, rate: "5/s" },
    faults: [crash, leave(at, "server-1")],
    expect: { progress: { within: "3s" } },
  };
  expect(run(scenario as never).verdict).toBe(verdict);
});

test("a chain that has lost its last caught-up server does not guarantee progress", () => {
  const { notAsked } = run({
    version: 1,
    protocol: "chain",
    roles: { controller: 3, server: 3 },
    duration: "12s",
    workload: { clients: 1, rate: "5/s" },
    faults: [crash, leave("100ms", "server-1")],
  } as never);
  expect(notAsked).toContainEqual(expect.objectContaining({ name: "progress", kind: "tolerance" }));
});

test.each<[string, object, boolean]>([
  ["chain", { network: { fifo: true, latency: "1ms..10ms" }, faults: [flaky] }, false],
  ["chain", { network: { loss: "3%" } }, true],
  ["chain", { network: { fifo: true, latency: "exponential(50ms)" } }, true],
  ["gossip-swim", { faults: [flaky] }, false],
  ["gossip-swim", { network: { loss: "0%" } }, false],
  ["gossip-swim", { network: { loss: "1%" } }, true],
])("whether a divergence of %s with %j is excused: %s", (name, settings, isExcused) => {
  const { protocol, world } = loadFor(protocols[name]!, JSON.stringify({ protocol: name, ...settings }));
  const record = () => ({ network: world.network }) as never;
  expect(excuseFor(protocol, world.options, setupOf(world), "converged", record) !== undefined).toBe(isExcused);
});
