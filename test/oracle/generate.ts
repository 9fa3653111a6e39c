/** Scenarios as a user would write them: low rates, a few faults, and some that never end. Times are seconds. */
import fc from "fast-check";

export const CONSENSUS = ["raft", "etcd", "multi-paxos", "viewstamped", "epaxos"];
export const GOSSIP = ["lww-register", "crdt-g-counter", "crdt-pn-counter", "crdt-or-set"];

interface System {
  readonly protocol: string;
  /** What a fault can name. */
  readonly targets: readonly string[];
  /** A slow failover needs longer faults. */
  readonly scale?: number;
  readonly fields?: object;
}

const NODES = ["n1", "n2", "n3"];
const SYSTEMS: readonly System[] = [
  ...["raft", "raft", "multi-paxos"].map((protocol) => ({ protocol, targets: ["leader", "leader", "follower"] })),
  ...["viewstamped", "epaxos", "abd", "quorum-store", ...GOSSIP].map((protocol) => ({ protocol, targets: NODES })),
  { protocol: "quorum-store", targets: NODES, fields: { options: { R: "ONE", W: "ALL", quorum: "strict" } } },
  { protocol: "etcd", targets: ["leader", "follower"], scale: 2 },
  { protocol: "cassandra", targets: NODES, scale: 3 },
  { protocol: "mongodb", targets: ["primary"], scale: 5, fields: { options: { w: 1 } } },
  { protocol: "patroni", targets: ["primary", "replica"], scale: 12 },
  {
    protocol: "redis-sentinel",
    targets: ["primary"],
    scale: 4,
    fields: { options: { "down-after-milliseconds": 5000 } },
  },
  { protocol: "kafka", targets: ["broker-1", "leader(orders-0)"], scale: 4 },
];

const fault = fc.record({
  kind: fc.constantFrom("crash", "crash", "isolate", "isolate", "pause", "slow", "flaky"),
  target: fc.nat(5),
  length: fc.integer({ min: 1, max: 4 }),
  gap: fc.constantFrom(-0.5, 1, 2),
  lasts: fc.constantFrom(false, false, false, false, true),
});

const choices = fc.record({
  system: fc.constantFrom(...SYSTEMS),
  rate: fc.constantFrom(5, 10, 20, 50),
  timeout: fc.constantFrom(undefined, "500ms", "30s"),
  faults: fc.array(fault, { minLength: 1, maxLength: 2 }),
  expectsDurability: fc.boolean(),
  version: fc.constantFrom(1, 2, 2),
  /** How the first fault is written, or what replaces it. */
  form: fc.constantFrom("plain", "plain", "restart", "power cut"),
});

export interface Ordinary {
  readonly protocol: string;
  readonly faults: readonly { readonly at: string; readonly for?: string }[];
  readonly expect?: object;
}

export function ordinaryScenario(seed: number): Ordinary {
  const { system, rate, timeout, faults, expectsDurability, version, form } = fc.sample(fc.noBias(choices), {
    seed,
    numRuns: 1,
  })[0]!;
  const { protocol, targets, scale = 1, fields } = system;
  let at = 3;
  let end = at;
  const listed = faults.flatMap(({ kind, target, length, gap, lasts }, nth) => {
    const nodes = targets[target % targets.length];
    const what = { slow: { nodes, by: "100ms" }, flaky: { nodes, loss: "20%" } }[kind as string] ?? nodes;
    const one = { at: `${at}s`, ...(!lasts && { for: `${length * scale}s` }), [kind]: what };
    const cut = { at: one.at, for: `${length * scale}s`, crash: "all" };
    const restarted = [
      { at: one.at, crash: "all" },
      { at: `${at + length * scale}s`, restart: "all" },
    ];
    end = Math.max(end, at + length * scale);
    at += (length + gap) * scale;
    return nth > 0 || form === "plain" ? [one] : form === "restart" ? restarted : [cut];
  });
  const workload = { rate: `${scale > 2 ? Math.min(rate, 10) : rate}/s`, ...(scale === 1 && { timeout }) };
  const rest = { version, seed, duration: `${Math.ceil(end + 4 + 2 * scale)}s`, workload, ...fields };
  const size = scale === 1 && { nodes: 3 };
  return {
    protocol,
    ...size,
    ...rest,
    faults: listed,
    ...(expectsDurability && { expect: { "writes.lost": "== 0" } }),
  };
}
