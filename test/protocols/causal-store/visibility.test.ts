/** When a remote write becomes visible, against the closed forms, as clients observe it. */
import { describe, expect, it } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { slow } from "../../cases.ts";
import { answered, completed, counted, expectQuoted, mean, staleShare, type Counted } from "../answers.ts";

/** One-way latencies to the US, and the intervals, in milliseconds. */
const [FROM_EU, FROM_ASIA, HEARTBEAT, STABILIZATION] = [30, 80, 20, 10];

/** A client in Europe writes k1 twenty times, 23 ms apart modulo the heartbeat, and one in the US polls it every 2 ms. */
function delaysMs(dependencies: string, partitions: number): number[] {
  const writes = Array.from({ length: 20 }, (_, index) => ({ at: 200 + 123 * index, what: "client: c1, write: k1" }));
  const reads = Array.from({ length: 1300 }, (_, index) => ({ at: 200 + 2 * index, what: "client: c2, read: k1" }));
  const script = [...writes, ...reads]
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, what }) => `{ at: ${at}ms, ${what} }`);
  const run = counted(`
version: 1
protocol: causal-store
options: { dependencies: ${dependencies}, heartbeatInterval: ${HEARTBEAT}ms, stabilizationInterval: ${STABILIZATION}ms }
nodes: { eu: ${partitions}, us: ${partitions}, asia: ${partitions} }
duration: 3s
network: { latency: 1us, zones: { eu-us: ${FROM_EU}ms, us-asia: ${FROM_ASIA}ms, eu-asia: 100ms } }
disk: { sync: 1us }
workload: { clients: 2, at: { eu: 1, us: 1 }, script: [${script.join(", ")}] }
expect: { invariants: true }`);
  const firstRead = (value: unknown) => completed(run, "read").find(({ output }) => output === value)!;
  return completed(run, "write").map(({ input, invokedAt }) => (firstRead(input).returnedAt - invokedAt) / 1e6);
}

const POLL = 2.1;

describe("the delay until Europe's write is visible in the US", () => {
  it.each([
    ["explicit", 2, FROM_EU, 0],
    ["vector", 1, FROM_EU, 0],
    ["vector", 2, FROM_EU, HEARTBEAT + STABILIZATION],
    ["scalar", 2, FROM_ASIA, HEARTBEAT + STABILIZATION],
  ])("with %s and %i partitions is %i ms, plus at most %i", slow, (dependencies, partitions, least, most) => {
    const delays = delaysMs(dependencies, partitions);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(least);
    expect(Math.max(...delays)).toBeLessThanOrEqual(least + most + POLL);
  });

  it("with a scalar stable time is on average the farthest site's latency plus half a heartbeat", () => {
    expect(Math.abs(mean(delaysMs("scalar", 1)) - (FROM_ASIA + HEARTBEAT / 2))).toBeLessThan(POLL);
  });
});

/** From a write's arrival in Europe until the US has heard past it from every site that it waits for, on both partitions. */
function longestDelay(run: Counted, waitsForAsia: boolean): number {
  const replicated = run.delivered<{ time: number; updates: { time: number }[] }>("Replicate");
  const [EU, US, ASIA] = [
    [0, 1],
    [2, 3],
    [4, 5],
  ] as const;
  const heardPast = (from: number, time: number): number =>
    replicated.find((one) => one.from === from && US.includes(one.to as 2) && one.data.time >= time)!.time;
  const writes = replicated.filter(({ from }) => EU.includes(from as 0)).flatMap(({ data }) => data.updates);
  const senders = waitsForAsia ? [...EU, ...ASIA] : EU;
  return Math.max(...writes.map(({ time }) => Math.max(...senders.map((from) => heardPast(from, time))) - time));
}

it("the question about an isolated region quotes true figures with other numbers", slow, () => {
  const settings = [
    "faults.0.at=500ms",
    "faults.0.for=1200ms",
    "duration=3s",
    "workload.until=2s",
    "options.stabilizationInterval=1ms",
    "network.zones.eu-us=150ms",
  ];
  const [scalar, vector] = answered("causal-store/isolated-region", ...settings);
  expectQuoted(scalar!.sentence, [longestDelay(scalar!, true), staleShare(scalar!)]);
  expectQuoted(vector!.sentence, [longestDelay(vector!, false), staleShare(vector!)]);
  expect(longestDelay(scalar!, true)).toBeGreaterThan(1e9);
});

it.each(["reply-before-question", "random-faults"])("causal-store/%s passes", (name) => {
  expect(counted(bundledScenarios[`causal-store/${name}`]!).result.verdict).toBe("pass");
});

describe("nodes without zones", () => {
  const withNodes = (nodes: string) =>
    counted(`{ version: 1, protocol: causal-store, nodes: ${nodes}, duration: 500ms, workload: { rate: 40/s } }`);

  it("are separate sites, even if their names have a common prefix", () => {
    expect(withNodes("[us-east, us-west]").result.metrics["visibility.count"]).toBeGreaterThan(0);
  });

  it("are refused if they are named like the partitions of one site", () => {
    expect(() => withNodes("[db-1, db-2]")).toThrow(/a partition of a site named db/);
  });
});
