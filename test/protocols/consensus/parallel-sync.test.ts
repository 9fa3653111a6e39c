/** Crashes that erase proposals which other nodes have already received. */
import { expect, it } from "vitest";
import { explore, protocols, run } from "../../../sim/index.ts";
import { equal, ms, withMutant, type AnyProtocol } from "../../../sim/protocol.ts";
import { dated, sampled, slow } from "../../cases.ts";

function crashing(mine: AnyProtocol, seed: number) {
  const options = {
    parallelSync: true,
    ...(mine.name !== "epaxos" && { preferredLeader: "n1" }),
    ...(mine.name !== "hotstuff" && seed % 2 === 0 && { replication: "batched" }),
  };
  const scenario = `
version: 1
protocol: mine
nodes: ${mine.name === "hotstuff" ? 4 : 3 + (seed % 3)}
options: ${JSON.stringify(options)}
duration: 3s
network: { latency: 1ms..6ms, loss: 3% }
disk: { sync: lognormal(5ms 60ms) }
workload: { clients: 4, think: 30ms, keys: { count: 2 }, until: 1500ms }
faults:
  - { at: 300ms, for: 150ms, diskStall: n1 }
  - { at: 440ms, for: 15ms, crash: n1 }
  - { every: 100ms..400ms, between: [500ms, 1400ms], for: 5ms, crash: random }
expect: { invariants: true, linearizable: true }`;
  return run(scenario, { protocols: { mine }, seed });
}

it.each(["raft", "multi-paxos", "epaxos", "hotstuff"])("%s stays safe", { timeout: 600_000 }, (name) => {
  for (let seed = dated(1); seed <= dated(sampled(1, 200)); seed += 1) {
    const { verdict, violations } = crashing(protocols[name]!, seed);
    expect({ seed, verdict, violations }).toEqual({ seed, verdict: "pass", violations: [] });
  }
});

/** Each node in turn loses its last proposals, and takes new requests before its peers can remind it of the old ones. */
function erasing(mine: AnyProtocol, seed: number) {
  const faults = ["n1", "n2", "n3"].flatMap((node, turn) => {
    const at = (offset: number): string => `${200 + 300 * turn + offset}ms`;
    return [
      { at: at(0), for: "42ms", diskStall: node },
      { at: at(0), for: "100ms", clog: { from: "rest", to: node } },
      { at: at(40), for: "5ms", crash: node },
    ];
  });
  const scenario = `
version: 1
protocol: mine
nodes: ${3 + (seed % 3)}
options: { parallelSync: true }
duration: 2s
network: { latency: 1ms..6ms, loss: 10% }
workload: { clients: 4, rate: 100/s, target: any, keys: { count: 8 }, until: 1s }
faults: ${JSON.stringify(faults)}
expect: { invariants: true, linearizable: true }`;
  return run(scenario, { protocols: { mine }, seed }).verdict;
}

it("EPaxos survives erased proposals under load, unlike its mutant", { ...slow, timeout: 600_000 }, () => {
  const seeds = Array.from({ length: 30 }, (_, at) => at + 1);
  const mutant = withMutant(protocols["epaxos"]!, "reservation-not-persisted");
  expect(seeds.some((seed) => erasing(mutant, seed) === "fail")).toBe(true);
  expect(seeds.filter((seed) => erasing(protocols["epaxos"]!, seed) !== "pass")).toEqual([]);
});

/** n1 proposes while its disk is stalled, restarts, and is given another command at once. */
function afterErasedProposal(protocol: AnyProtocol, type: string) {
  const claims = new Map<string, unknown>();
  const seen = { wasSentUnsynced: false, equivocates: false };
  const watch: AnyProtocol["onMessage"][string] = (state, message, from, ctx) => {
    for (const [subject, value] of Object.entries(protocol.twins!.claims!(message, ctx.self) ?? {})) {
      seen.wasSentUnsynced ||= ctx.now > ms(300) && ctx.now < ms(320);
      seen.equivocates ||= claims.has(subject) && !equal(claims.get(subject), value);
      claims.set(subject, value);
    }
    protocol.onMessage[type]!(state, message, from, ctx);
  };
  const to = protocol.name === "hotstuff" ? {} : { to: "n1" };
  const script = ["100ms", "305ms", "326ms"].map((at, n) => ({ at, client: `c${n + 1}`, write: `k${n + 1}`, ...to }));
  const options = { parallelSync: true, ...(protocol.name !== "epaxos" && { preferredLeader: "n1" }) };
  const faults = [
    { at: "300ms", for: "22ms", diskStall: "n1" },
    { at: "320ms", for: "5ms", crash: "n1" },
  ];
  const cluster = { version: 1, protocol: "mine", nodes: 4, duration: "1s", network: { latency: "1ms" } };
  const mine = { ...protocol, onMessage: { ...protocol.onMessage, [type]: watch } };
  run(JSON.stringify({ ...cluster, options, workload: { clients: 3, script }, faults }), { protocols: { mine } });
  return seen;
}

it.each([
  ["raft", "AppendEntries"],
  ["multi-paxos", "Accept"],
  ["epaxos", "PreAccept"],
  ["hotstuff", "Propose"],
])("%s never contradicts a proposal that a crash has erased", (name, type) => {
  expect(afterErasedProposal(protocols[name]!, type)).toEqual({ wasSentUnsynced: true, equivocates: false });
});

it.each([
  ["epaxos", "reservation-not-persisted", "PreAccept"],
  ["hotstuff", "erased-view-reused", "Propose"],
])("%s/%s contradicts it", (name, mutant, type) => {
  expect(afterErasedProposal(withMutant(protocols[name]!, mutant), type).equivocates).toBe(true);
});

/**
 * n1's erased write reaches only n4. After its restart, n1 votes on a conflicting write of n2. If that commits on the
 * fast path, the recovery by n3, n4 and n5 discards it: they assume that n1 would have reported its own write.
 */
const voteAfterErasedProposal = `
version: 1
protocol: mine
nodes: 5
options: { parallelSync: true }
duration: 3s
network: { latency: 10ms }
workload:
  script:
    - { at: 10ms, client: c1, to: n1, write: k2 }
    - { at: 200ms, client: c1, to: n1, write: k1 }
    - { at: 250ms, client: c2, to: n2, write: k1 }
faults:
  - { at: 190ms, for: 42ms, diskStall: n1 }
  - { at: 190ms, for: 40ms, partition: [[n1, n4], rest] }
  - { at: 230ms, for: 5ms, crash: n1 }
  - { at: 230ms, isolate: c1 }
  - { at: 230ms, block: { from: [n1, n2], to: [n4, n5] } }
  - { at: 230ms, block: { from: n1, to: n3 } }
  - { at: 280ms, block: { from: n2, to: n3 } }
expect: { invariants: true }`;

it("an EPaxos node must report the proposals that it may have forgotten as conflicts", () => {
  const epaxos = protocols["epaxos"]!;
  const onStart: AnyProtocol["onStart"] = (state, ctx) => {
    epaxos.onStart!(state, ctx);
    state.forgotten = {};
  };
  // The seed decides which of the two writes is recovered first.
  const verdicts = (mine: AnyProtocol) =>
    [1, 2].map((seed) => run(voteAfterErasedProposal, { protocols: { mine }, seed }).verdict);
  expect(verdicts(epaxos)).toEqual(["pass", "pass"]);
  expect(verdicts({ ...epaxos, onStart })).toContain("fail");
});

it.each([
  ["epaxos", 0],
  ["raft", 1],
])("explore accepts %s with parallelSync", slow, (protocol, timeouts) => {
  const bounds = { operations: 1, timeouts, crashes: 1 };
  expect(explore({ version: 1, protocol, nodes: 2, options: { parallelSync: true }, explore: bounds }).verdict).toBe(
    "pass",
  );
});
