/** Scenarios for the recount of facts: any protocol under ordinary faults, and recipes for the rarer kinds of fact. */
import fc from "fast-check";
import { protocols } from "../../../protocols/index.ts";

export interface Generated {
  readonly protocol: string;
  readonly [key: string]: unknown;
}

interface Dice {
  pick<Item>(...items: Item[]): Item;
  /** A fault's start and length. `scale` stretches it for a slow failover. */
  period(scale?: number): { at: string; for: string };
}

function diceFor(seed: number): Dice {
  const numbers = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 40 });
  const pick = <Item>(...items: Item[]): Item => items[numbers.pop()! % items.length]!;
  return { pick, period: (scale = 1) => ({ at: pick("2s", "2.5s", "3s"), for: `${scale * pick(2, 3)}s` }) };
}

const SCALES: { readonly [protocol: string]: number } = {
  etcd: 2,
  cassandra: 2,
  kafka: 5,
  mongodb: 6,
  "redis-sentinel": 15,
  patroni: 15,
};

function ordinary(protocol: string, { pick, period }: Dice): Generated {
  const scale = SCALES[protocol] ?? 1;
  const faultOf = (): object => {
    const nodes = pick("random", "random", "random", "all");
    const { at, for: length } = period(scale);
    const what = pick<object>(
      { crash: nodes },
      { crash: nodes },
      { isolate: "random" },
      { isolate: "random" },
      { pause: nodes },
      { slow: { nodes, by: pick("30ms", "200ms") } },
      { flaky: { nodes, loss: "30%" } },
    );
    return { at, ...(pick(true, true, true, false) && { for: length }), ...what };
  };
  const faults = Array.from({ length: pick(0, 1, 1, 1, 2, 2) }, faultOf);
  const workload = { rate: scale > 2 ? "3/s" : pick("5/s", "15/s") };
  return { protocol, duration: `${6 + 4 * scale}s`, ...(protocol !== "gossip-swim" && { workload }), faults };
}

const RECIPES: readonly ((dice: Dice) => Generated)[] = [
  ({ pick }) => ({ protocol: pick("raft", "epaxos", "quorum-store") }),
  ({ pick, period }) => ({
    protocol: pick("primary-backup", "primary-backup-kv"),
    options: { replication: "asynchronous", fencing: false },
    faults: [{ ...period(), isolate: ["primary", "c1"] }],
  }),
  ({ pick }) => ({
    protocol: "lww-register",
    faults: [{ at: "1s", skew: { nodes: "n1", by: pick("1s", "2s") } }],
  }),
  ({ period }) => ({ protocol: "lww-register", faults: [{ ...period(), isolate: "n1" }] }),
  ({ pick }) => ({
    protocol: "lww-register",
    expect: { invariants: true },
    workload: { rate: "15/s", keys: pick(5, 20), until: "6s" },
    faults: [{ at: "1s", isolate: "random" }],
  }),
  ({ pick }) => ({
    protocol: "crdt-g-counter",
    workload: { rate: "15/s", network: { loss: pick("10%", "20%") } },
  }),
  ({ pick, period }) => ({
    protocol: pick("crdt-lww-cart", "crdt-or-set"),
    workload: { clients: 1, rate: "10/s", target: "sticky" },
    faults: [{ ...period(), isolate: "random" }],
  }),
  ({ pick, period }) => ({
    protocol: pick("crdt-mv-register", "quorum-store-siblings"),
    faults: [{ ...period(), isolate: "n1" }],
  }),
  ({ pick }) => ({
    protocol: "crdt-bounded-counter",
    workload: { rate: "10/s", operations: { increment: 1, decrement: pick(3, 5) } },
  }),
  ({ pick, period }) => ({
    protocol: "gossip-swim",
    nodes: pick(3, 5),
    duration: "15s",
    options: { forgetAfter: "2s" },
    workload: { clients: 0 },
    faults: [{ ...period(3), isolate: "random" }],
  }),
  ({ pick }) => ({
    protocol: "quorum-store",
    nodes: 4,
    faults: [
      { at: "1s", crash: "n2" },
      { at: "3s", ...pick<object>({ join: "n5" }, { decommission: "n3" }) },
    ],
  }),
  ({ pick }) => ({
    protocol: "quorum-store",
    nodes: 4,
    options: { replace: { n5: "n2" } },
    faults: [
      { at: "1s", crash: "n2" },
      { at: pick("3s", "4s"), join: "n5" },
    ],
  }),
  ({ pick, period }) => ({
    protocol: "kafka",
    duration: "24s",
    roles: { controller: 1, broker: 3 },
    options: { minInsyncReplicas: pick(2, 3) },
    workload: { rate: "3/s" },
    faults: [{ ...period(6), crash: ["broker-1", "broker-2"] }],
  }),
  ({ pick }) => ({
    protocol: "raft",
    options: { electionTimeout: pick("150ms..155ms", "150ms..160ms") },
    network: { latency: "10ms" },
    faults: [{ at: "4s", crash: "leader" }],
  }),
  ({ pick }) => ({
    protocol: pick("raft", "abd"),
    workload: { rate: "10/s", timeout: "30s" },
    faults: [{ at: "3s", crash: "all" }],
  }),
  ({ pick, period }) => ({
    protocol: pick("raft", "multi-paxos"),
    faults: [{ ...period(), slow: { nodes: "all", by: "15ms" } }],
  }),
  ({ pick }) => ({ protocol: "raft", nodes: 1, cpu: { perMessage: pick("50ms", "60ms") }, workload: { rate: "25/s" } }),
  ({ period }) => ({ protocol: "work-queue", nodes: 2, faults: [{ ...period(), pause: "n2" }] }),
  ({ period }) => ({ protocol: "outbox", faults: [{ ...period(), isolate: "n1" }] }),
  ({ period }) => ({
    protocol: "outbox",
    network: { duplicate: "20%" },
    options: { inbox: false },
    faults: [{ ...period(), isolate: "n2" }],
  }),
  ({ period }) => ({ protocol: "abd", faults: [{ ...period(), isolate: "n1" }] }),
];

export const RECIPE_COUNT = RECIPES.length;

export const recipeScenario = (seed: number): Generated => ({
  version: 2,
  seed,
  duration: "8s",
  workload: { rate: "15/s", keys: 2 },
  ...RECIPES[seed % RECIPES.length]!(diceFor(seed)),
});

/** Consecutive seeds take the registry's protocols in turn. */
export function registryScenario(seed: number): Generated {
  const names = Object.keys(protocols);
  return { version: 2, seed, ...ordinary(names[seed % names.length]!, diceFor(seed)) };
}
