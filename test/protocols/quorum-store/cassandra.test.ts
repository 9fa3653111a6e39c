/** Behaviour that Cassandra documents: "Dynamo" in its architecture pages, ConsistencyLevel.java and ReplicaPlans.java. */
import { describe, expect, it } from "vitest";
import { preferenceList, ringOf } from "../../../protocols/quorum-store/ring/ring.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run } from "../../runs.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { bundledContext } from "../../scenario/bundled.ts";

const parse = (text: string) => parseScenario(`version: 1\nprotocol: quorum-store\n${text}`, bundledContext);

/** Runs scripted operations on a network with a latency of 1 ms. */
function play(setup: string, script: readonly string[], faults = "[]") {
  const sent: string[] = [];
  const completed: string[] = [];
  const scenario = parse(`${setup}
duration: 8s
network: { latency: 1ms }
workload: { clients: 1, script: [${script.map((one) => `{ client: c1, ${one} }`).join(", ")}] }
faults: ${faults}
expect: { invariants: true }`);
  let invokedAt = 0;
  let dropped = 0;
  const sink = {
    event({ kind, time, reason, name, peer, data }: TraceEvent): void {
      if (name === "keys.dropped") dropped += (data as { readonly count: number }).count;
      if (kind === "invoke") invokedAt = time;
      if (kind === "send" && (name === "Put" || name === "Get")) sent.push(`${name} ${scenario.world.nodes[peer]}`);
      if (kind !== "ok" && kind !== "fail" && kind !== "info") return;
      completed.push([kind, reason, time - invokedAt < 20e6 ? "fast" : "slow"].filter(Boolean).join(" "));
    },
  };
  const { result } = run(scenario, { sinks: [sink] });
  expect(result.violations).toEqual([]);
  return { completed, sent: sent.sort(), dropped };
}

describe("too few live replicas", () => {
  const twoDown = "[{ at: 1s, for: 4s, crash: [n2, n3] }]";
  const writeAndRead = ["at: 3s, write: k, to: n1", "at: 4s, read: k, to: n1"];

  it("is a fast Unavailable, which writes nothing and ends when the replicas return", () => {
    const { completed, sent } = play("nodes: 3", [...writeAndRead, "at: 6s, read: k, to: n1"], twoDown);
    expect(completed).toEqual(["fail unavailable fast", "fail unavailable fast", "ok fast"]);
    expect(sent).toEqual(["Get n2", "Get n3"]);
  });

  it("depends on the consistency level", () => {
    expect(play("nodes: 3\noptions: { R: ONE, W: ONE }", writeAndRead, twoDown).completed).toEqual([
      "ok fast",
      "ok fast",
    ]);
    const oneDown = "[{ at: 1s, crash: n3 }]";
    expect(play("nodes: 3\noptions: { W: ALL }", writeAndRead, oneDown).completed).toEqual([
      "fail unavailable fast",
      "ok fast",
    ]);
  });

  it("is a timeout before the failure detector has noticed, or without it", () => {
    expect(play("nodes: 3", ["at: 1001ms, write: k, to: n1"], twoDown).completed[0]).toMatch(/^info \w+ slow$/);
    expect(play("nodes: 3\noptions: { downAfter: 0s }", writeAndRead, twoDown).completed[0]).toBe("info timeout slow");
  });

  it("leaves a retried write unknown, because its first attempt may have been applied", () => {
    const { completed } = play("nodes: 2\noptions: { N: 2 }", ["at: 3s, write: k, to: n2"], "[{ at: 1s, crash: n2 }]");
    expect(completed).toEqual(["info unavailable slow"]);
  });

  it("never rejects a write at ANY, which a hint satisfies", () => {
    const setup = "nodes: 2\noptions: { N: 1, R: ONE, W: ANY, proxies: 1 }";
    const { completed } = play(
      setup,
      ["at: 3s, write: k, to: n2", "at: 4s, read: k, to: n2"],
      "[{ at: 1s, crash: n1 }]",
    );
    expect(completed).toEqual(["ok slow", "fail unavailable fast"]);
  });

  it.each([
    ["LOCAL_QUORUM", "ok fast"],
    ["QUORUM", "fail unavailable fast"],
    ["EACH_QUORUM", "fail unavailable fast"],
  ])("during a partition between data centres, at %s", (level, outcome) => {
    const setup = `nodes: { eu: 3, us: 3 }\noptions: { N: { eu: 3, us: 3 }, W: ${level} }`;
    const partition = "[{ at: 1s, partition: [zone(eu), zone(us)] }]";
    expect(play(setup, ["at: 4s, write: k, to: eu-1"], partition).completed).toEqual([outcome]);
  });
});

describe("with `ask: enoughForReads`", () => {
  const setup = "nodes: { eu: 2, us: 2 }\noptions: { N: { eu: 2, us: 2 }, ask: enoughForReads, W: ONE, R: ";

  it("a write goes to every replica and a read to the closest R", () => {
    const { sent } = play(`${setup}TWO }`, ["at: 1s, write: k, to: eu-1", "at: 2s, read: k, to: eu-1"]);
    expect(sent).toEqual(["Get eu-2", "Put eu-2", "Put us-1", "Put us-2"]);
  });

  it("a read tries other replicas after a timeout, but at a local level never remote ones", () => {
    const contacted = (level: string): string[] => [
      ...new Set(
        play(
          `${setup}${level} }`,
          ["at: 1001ms, read: k, to: eu-1"],
          "[{ at: 1s, crash: eu-2 }, { at: 1s, block: { from: c1, to: zone(us) } }]",
        ).sent,
      ),
    ];
    expect(contacted("TWO")).toEqual(["Get eu-2", "Get us-1", "Get us-2"]);
    expect(contacted("LOCAL_QUORUM")).toEqual(["Get eu-2"]);
  });
});

it("a former replica drops its copy when a new node takes over the key", () => {
  const keys = Array.from({ length: 12 }, (_, at) => `k${at}`);
  const script = keys.map((key, at) => `at: ${100 + at * 20}ms, write: ${key}`);
  const { dropped } = play("nodes: 3\noptions: { W: ALL }", script, "[{ at: 1s, join: n4 }]");
  // Each key that n4 replicates displaces exactly one of the three original replicas.
  const ring = ringOf(["n1", "n2", "n3", "n4"], 8);
  const moved = keys.filter((key) => preferenceList(ring, key).slice(0, 3).includes("n4"));
  expect(moved.length).toBeGreaterThan(0);
  expect(dropped).toBe(moved.length);
});

describe("validation", () => {
  const check = (nodes: string, options: string) =>
    parse(`nodes: ${nodes}\noptions: { ${options} }\nduration: 1ms\nworkload: { clients: 0 }`);
  const warnings = (nodes: string, options: string): string =>
    (run(check(nodes, options)).result.warnings ?? []).join("\n");

  it.each([
    ["3", "N: 1, R: ONE, W: TWO", "`W: TWO` needs 2 replicas, but the replication factor `N` is 1"],
    ["5", "R: 4", "`R: 4` needs 4 replicas, but the replication factor `N` is 3"],
    ["{ eu: 3, us: 3 }", "N: { eu: 1, us: 1 }, R: THREE", "`R: THREE` needs 3 replicas"],
    ["1", "N: 3", "`R: QUORUM` needs more replicas than the cluster has (1 of the 3 in `N`)"],
    ["1", "R: ONE, W: LOCAL_QUORUM", "`W: LOCAL_QUORUM` needs more replicas than the cluster has"],
    ["3", "proxies: 1, W: ALL", "`W: ALL` needs more replicas than the cluster has (2 of the 3"],
    ["{ eu: 3, us: 1 }", "N: { eu: 3, us: 3 }, W: EACH_QUORUM", "`W: EACH_QUORUM` needs more replicas"],
    ["3", "proxies: 3", "`proxies` is 3 in a cluster of 3 nodes"],
    ["{ eu: 3 }", "N: { eu: 3, us: 3 }", "the data centre `us`, which has no nodes"],
    ["{ eu: 3 }", "N: { eu: 0 }", "`N` is 0 in every data centre"],
    ["3", "downAfter: 1ms", "`downAfter` must be at least 4ms"],
  ])("rejects nodes: %s with %s", (nodes, options, message) => {
    expect(() => check(nodes, options)).toThrow(message);
  });

  it.each([
    ["2", "N: 3", "`N` is 3, but only 2 nodes can be a replica"],
    ["{ us-east: 3, us-west: 3 }", "N: 6, W: LOCAL_QUORUM", "us-east and us-west count as one data centre"],
    ["{ eu-west: 2, us-east: 2, us-west: 2 }", "R: LOCAL_ONE", "us-east and us-west count as one data centre"],
    ["{ eu: 3, us: 3 }", "N: { eu: 3 }, R: LOCAL_ONE", "`R: LOCAL_ONE` cannot be met in us"],
    ["{ eu: 3, us: 3 }", "N: 1, R: LOCAL_ONE", "leaves some data centres without a replica"],
  ])("warns about nodes: %s with %s", (nodes, options, message) => {
    expect(warnings(nodes, options)).toContain(message);
  });

  it.each([
    ["{ us-east: 3, us-west: 3 }", "N: { us-east: 3, us-west: 3 }, R: LOCAL_QUORUM"],
    ["{ eu: { a: 2, b: 1 }, us: { a: 2, b: 1 } }", "N: 6, R: LOCAL_QUORUM"],
    ["3", "grace: 10d, hintWindow: 3h"],
  ])("accepts nodes: %s with %s", (nodes, options) => {
    expect(warnings(nodes, options)).toBe("");
  });
});
