/** Each shared feature, on every consensus protocol that has it. */
import { describe, expect, it } from "vitest";
import { epaxosWith, hotStuffWith, multiPaxosWith, raftWith, run, viewstampedWith } from "../../../sim/library.ts";
import { keyValueStore, protocols, type StateMachine } from "../../../sim/library.ts";
import { ms, type AnyProtocol, type Invariant } from "../../../sim/protocol.ts";
import { dated, sampled } from "../../cases.ts";

const factories: { readonly [name: string]: (machine: StateMachine) => AnyProtocol } = {
  raft: raftWith,
  "multi-paxos": multiPaxosWith,
  viewstamped: viewstampedWith,
  epaxos: epaxosWith,
  hotstuff: hotStuffWith,
};
const ALL = Object.keys(factories);

/** Leaves out the options that the protocol does not have. */
function simulate(mine: AnyProtocol, chosen: object, settings: object, how: { mutant?: string; seed?: number } = {}) {
  const options = Object.fromEntries(Object.entries(chosen).filter(([name]) => name in mine.options!));
  const scenario = { version: 1, protocol: "mine", nodes: 4, duration: "1s", network: { latency: "1ms" }, options };
  return run(JSON.stringify({ ...scenario, ...settings }), { protocols: { mine }, ...how });
}

const writes = { keys: { count: 1000 }, operations: { write: 1 } };

/** `log` and `sessions` are also fields of the protocols. */
const counter: StateMachine<{ sessions: Record<string, number>; log: number }> = {
  model: "counter",
  boot: () => ({ sessions: {}, log: 0 }),
  apply: {
    add(state, { key, value }) {
      state.sessions[key] = (state.sessions[key] ?? 0) + (value as number);
      state.log = (31 * state.log + key.charCodeAt(1)) % 1009; // Converges only if all keys share one order.
    },
  },
  queries: { read: ({ sessions }, { key }) => ({ type: "ok", value: sessions[key] ?? 0 }) },
  mutants: { "never-adds": { summary: "Increments are lost.", apply: { add() {} } } },
};

describe.each(ALL)("%s with your own state machine", (name) => {
  const tuned = { replication: "batched", parallelSync: true, preferredLeader: "n2" };
  const settings = {
    duration: "3s",
    network: { latency: "1ms..8ms" },
    disk: { sync: "1ms..20ms" },
    workload: { clients: 4, think: "20ms", keys: { count: 2 }, operations: { add: 2, read: 1 }, until: "1s" },
    faults: [{ at: "400ms", for: "100ms", crash: "n2" }],
    expect: { linearizable: true, converged: { within: "1500ms" } },
  };

  it("is linearizable and converges after a crash, with batches and parallel syncs", () => {
    for (let seed = dated(1); seed <= dated(sampled(1, 50)); seed += 1)
      expect(simulate(factories[name]!(counter), tuned, settings, { seed }).verdict, `seed ${seed}`).toBe("pass");
  });

  it("runs the machine's mutants", () => {
    expect(simulate(factories[name]!(counter), {}, settings, { mutant: "never-adds" }).verdict).toBe("fail");
  });

  it("has one proposer for each command, although a restarted node applies it again", () => {
    let proposed = 0;
    const write = (_state: object, _command: object, { isProposer }: { isProposer: boolean }) => {
      proposed += Number(isProposer);
    };
    const mine = factories[name]!({ ...keyValueStore, apply: { ...keyValueStore.apply, write } });
    const script = ["100ms", "200ms", "1200ms"].map((at) => ({ at, client: "c1", write: "k1" }));
    const faults = [{ at: "400ms", for: "10ms", crash: "n2" }];
    simulate(mine, tuned, { duration: "1500ms", workload: { script }, faults });
    expect(proposed).toBe(3);
  });

  it("names its function in the error for an invalid machine", () => {
    expect(() => factories[name]!({ apply: {} } as never)).toThrow(`${factories[name]!.name}: boot must be`);
  });
});

it("EPaxos reports a command that declares no write", () => {
  const mine = epaxosWith({ ...counter, accesses: () => [] });
  const { violations } = simulate(mine, {}, { duration: "100ms", workload: { operations: { add: 1 } } });
  expect(violations[0]!.message).toContain("accesses() returned [] for add");
});

it("a Raft machine may not name an option like one of Raft's", () => {
  const machine = {
    options: { preferredLeader: { type: "integer", default: 0 } },
    boot: () => ({}),
    apply: {},
  } as const;
  expect(() => raftWith(machine)).toThrow("'preferredLeader' is one of Raft's options; choose another name");
});

it.each(ALL)("%s logs a command once, however often it is retried meanwhile", (name) => {
  const protocol = protocols[name]!;
  let logged = 0;
  const inspect = (state: object) => {
    logged = Math.max(logged, protocol.logged!(state)!.length);
    return protocol.inspect!(state);
  };
  const retry = name === "hotstuff" ? {} : { retry: { after: "3ms", backoff: "0ms" } };
  const workload = {
    script: [{ at: "200ms", client: "c1", write: "k1", ...(name !== "hotstuff" && { to: "n1" }) }],
    ...retry,
  };
  const faults = [{ at: "190ms", for: "100ms", block: { from: ["n2", "n3", "n4"], to: "n1" } }];
  const options = { preferredLeader: "n1", clientTimeout: "3ms" };
  const { metrics } = simulate({ ...protocol, inspect }, options, { workload, faults });
  expect(metrics["latency.maxNs"]).toBeGreaterThan(ms(90));
  expect(logged).toBe(1);
});

it.each(ALL.filter((name) => name !== "hotstuff"))("%s needs under half the messages with batches", (name) => {
  const workload = { ...writes, clients: 32, think: "0s", from: "20ms", until: "60ms" };
  const [pipelined, batched] = ["pipelined", "batched"].map((replication) => {
    const result = simulate(protocols[name]!, { replication, preferredLeader: "n1" }, { duration: "90ms", workload });
    return result.metrics["messages.perOperation"]!;
  });
  expect(batched).toBeLessThan(pipelined! / 2);
});

// Message delays of 1 ms, and syncs of 10 ms in sequence. HotStuff's last round ends with the followers' replies.
it.each([
  { name: "raft", delays: 4, syncs: 2, saved: 1 },
  { name: "multi-paxos", delays: 4, syncs: 2, saved: 1 },
  { name: "epaxos", delays: 4, syncs: 3, saved: 1 },
  { name: "hotstuff", delays: 9, syncs: 7, saved: 4 },
])("parallelSync saves $name $saved of $syncs syncs", ({ name, delays, syncs, saved }) => {
  const workload = { ...writes, clients: 1, think: "30ms", from: "100ms", until: "800ms" };
  const [serial, parallel] = [false, true].map((parallelSync) => {
    const settings = { workload, disk: { sync: "10ms" } };
    return (
      simulate(protocols[name]!, { parallelSync, preferredLeader: "n1" }, settings).metrics["latency.p50Ns"]! / ms(1)
    );
  });
  expect([serial, parallel].map((one) => Math.round(one!))).toEqual([syncs, syncs - saved].map((n) => delays + 10 * n));
});

describe.each(ALL.filter((name) => name !== "epaxos"))("preferredLeader in %s", (name) => {
  const nodes = { us: 2, "eu-a": 1, ap: 1 };

  it.each(["eu", "eu-a", "eu-a-1"])("%s leads first, and again after its crash", (preferredLeader) => {
    const leaders = new Map<number, string>();
    const onEvent: Invariant["onEvent"] = { "election.won": (_, node, { term }) => void leaders.set(term, node) };
    const invariants = [...protocols[name]!.invariants!, { name: "watches", summary: "", begin: () => null, onEvent }];
    const faults = [{ at: "200ms", for: "800ms", crash: "eu-a-1" }];
    const settings = { nodes, duration: "3s", workload: { ...writes, rate: "10/s" }, faults };
    expect(simulate({ ...protocols[name]!, invariants }, { preferredLeader }, settings).verdict).toBe("pass");
    expect([...leaders.values()].map((node) => node === "eu-a-1")).toEqual([true, false, true]);
  });

  it("must match a node", () => {
    expect(() => simulate(protocols[name]!, { preferredLeader: "e" }, { nodes })).toThrow("`e`, which matches no node");
  });
});
