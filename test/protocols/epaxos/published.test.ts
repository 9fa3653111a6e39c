import { describe, expect, it } from "vitest";
import { ms } from "../../../sim/protocol.ts";
import { bundled, load, runFile } from "../running.ts";
import { parse, record } from "../wire.ts";

const COMMIT_PROTOCOL = ["PreAccept", "PreAcceptOK", "Accept", "AcceptOK", "Commit"];
const write = (to: string, at = "10ms") => ({ at, client: "c1", to, write: "k1" });

/** Links take 10 ms. Disks and clients' links take no time. */
function scripted(nodes: number, script: object[], more: object = {}) {
  const workload = { script, retry: false, network: { latency: "0s" } };
  const world = { nodes, duration: "250ms", network: { latency: "10ms" }, disk: { sync: "0s" } };
  return record(parse(JSON.stringify({ version: 1, protocol: "epaxos", ...world, workload, ...more })));
}

describe.each([
  { nodes: 3, fast: 2, slow: 2 },
  { nodes: 5, fast: 3, slow: 3 },
  { nodes: 7, fast: 5, slow: 4 },
])("with $nodes nodes", ({ nodes, fast, slow }) => {
  it("a fast commit takes 2 delays and 3(n − 1) messages", () => {
    const run = scripted(nodes, [write("n1")]);
    expect(run.result.metrics["latency.maxNs"]).toBe(ms(20));
    expect(run.sent(...COMMIT_PROTOCOL)).toHaveLength(3 * (nodes - 1));
  });

  it("a slow commit takes 4 delays and 5(n − 1) messages", () => {
    // n2 proposes before n1's write has reached it, and after that write has left for all others.
    const run = scripted(nodes, [write("n1"), write("n2", "11ms")]);
    const messages = run.sent<{ id: string }>(...COMMIT_PROTOCOL).filter(({ data }) => data.id === "n2.1");
    expect(messages).toHaveLength(5 * (nodes - 1));
    expect(messages.at(-1)!.time - messages[0]!.time).toBe(ms(40));
    expect(run.result.metrics["commit.latency.maxNs"]).toBe(ms(40));
  });

  it(`the fast path needs ${fast} nodes, and the slow path ${slow}`, () => {
    for (let up = slow - 1; up < nodes; up += 1) {
      const crash = Array.from({ length: nodes - up }, (_, at) => `n${nodes - at}`);
      const run = scripted(nodes, [write("n1")], { faults: [{ at: "1ms", crash }] });
      expect([up, run.sent("Commit").length > 0, run.sent("Accept").length > 0]).toEqual([
        up,
        up >= slow,
        up >= slow && up < fast,
      ]);
    }
  });
});

// The round trips are fantoch's latency_gcp, and the expected values those of the tests in fantoch_bote.
describe("in five European regions", () => {
  const roundTrips = { 12: 10, 13: 8, 14: 7, 16: 14, 23: 13, 24: 9, 26: 19, 34: 7, 36: 7, 46: 14 };
  const regions = ["west1", "west2", "west3", "west4", "west6"];
  const zones = Object.fromEntries(
    Object.entries(roundTrips).map(([[a, b], time]) => [`west${a}-west${b}`, `${time / 2}ms`]),
  );
  const world = { nodes: Object.fromEntries(regions.map((region) => [region, 1])), network: { zones } };
  const latencies = (options: object): number[] =>
    regions.map(
      (region) => scripted(5, [write(`${region}-1`)], { ...world, options }).result.metrics["latency.maxNs"]!,
    );

  it("clients wait 8, 10, 7, 7 and 14 ms", () => {
    expect(latencies({})).toEqual([8, 10, 7, 7, 14].map((time) => ms(time)));
  });

  it("they wait 10.8 ms on average with a fast quorum of four", () => {
    expect(latencies({ fastQuorum: 4 }).reduce((a, b) => a + b) / 5).toBe(ms(10.8));
  });
});

it("concurrent reads do not conflict", () => {
  const run = scripted(
    3,
    ["n1", "n2", "n3"].map((to) => ({ at: "10ms", client: "c1", to, read: "k1" })),
  );
  expect([run.sent("Commit").length, run.sent("Accept").length]).toEqual([6, 0]);
});

it("the share of fast commits equals that of the instances without an Accept", () => {
  const run = record(load("scenarios/epaxos/conflicts.yaml"));
  const instances = (type: string): number => new Set(run.sent<{ id: string }>(type).map(({ data }) => data.id)).size;
  expect(instances("Accept")).toBeGreaterThan(0);
  expect(run.result.metrics["commits.fastShare.last"]).toBeCloseTo(1 - instances("Accept") / instances("Commit"), 9);
});

it("quorums are refused unless n ≥ max(2e + f − 1, 2f + 1) and 0 ≤ e ≤ f", () => {
  for (const n of [4, 7, 9])
    for (let f = -1; f <= n / 2 + 1; f += 1)
      for (let e = -1; e <= f + 1 && e < n; e += 1) {
        const read = () =>
          parse(
            `{ version: 1, protocol: epaxos, nodes: ${n}, options: { fastQuorum: ${n - e}, slowQuorum: ${n - f} } }`,
          );
        if (n >= Math.max(2 * e + f - 1, 2 * f + 1) && e >= 0 && e <= f) expect(read).not.toThrow();
        else expect(read).toThrow(/Quorum` is \d+, but/);
      }
});

it.each(bundled("epaxos"))("%s passes", (name) => {
  expect(runFile(`scenarios/${name}.yaml`).expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
});

it("recoveries do not sustain an overload on lossy connections", () => {
  const { result } = record(
    parse(`
      version: 1
      protocol: epaxos
      options: { slowQuorum: 4 }
      nodes: 5
      duration: 6s
      network: { latency: 3ms..9ms, loss: 3%, fifo: true }
      workload:
        rate: [{ for: 500ms, rate: 60/s }, { rate: 8/s }]
        keys: { count: 1 }
        timeout: 1800ms
        retry: { after: 600ms }
        hedge: { after: 60ms }
      faults: [{ at: 100ms, for: 800ms, partition: [[n1, n2], rest] }]
      expect: { progress: { within: 4s } }
    `),
  );
  expect(result.verdict).toBe("pass");
});
