/** What results and reports say about something that never finished. */
import { expect, test } from "vitest";
import { clientRows, clusterRows } from "../../sim/app/run/figures.ts";
import { run, scenarioText } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

const small = { nodes: 3, duration: "3s", workload: { rate: "20/s", until: "500ms" }, expect: { invariants: true } };
const gossip = { ...small, protocol: "lww-register" };
const raft = { ...small, protocol: "raft" };

test("replicas that never converge have no convergence time, and `sometimes` does not take the bound for one", () => {
  const faults = [
    { at: "0s", isolate: "n1" },
    { at: "1s", isolate: "n2" },
  ];
  const result = run({
    ...gossip,
    faults,
    sometimes: [{ "convergence.time": "< 5s" }, { "convergence.time": "> 1s" }],
  });
  expect([result.metrics["convergence.timeNs"], result.atLeast?.["convergence.timeNs"]]).toEqual([null, 2e9]);
  expect(result.sometimes?.map(({ reached }) => reached)).toEqual([false, true]);
});

test("a cluster without a quorum has no latency, and its report shows the bounds", () => {
  const result = run({ ...raft, faults: [{ at: "0s", crash: ["n1", "n2"] }] });
  expect([result.metrics["latency.p99Ns"], result.atLeast?.["latency.p99Ns"]]).toEqual([null, 1e9]);
  expect(clientRows(result).join()).toContain("p50 ≥1s");
  expect(clusterRows(result).join()).toContain("started, ≥3s without a leader");
});

test("clients that wait through a whole slice have a throughput of 0", () => {
  const { metrics } = run({
    ...gossip,
    workload: { think: "100ms", timeout: "10s" },
    faults: [{ at: "500ms", for: "2s", pause: ["n1", "n2", "n3"] }],
    slices: { stuck: { between: ["1s", "2s"] } },
  });
  expect(metrics).toMatchObject({ "operations.invoked@stuck": 0, "operations.perSecond@stuck": 0 });
});

test("the report says when availability leaves out failures in the warm-up", () => {
  const workload = { rate: "50/s", timeout: "100ms", warmup: "1s", until: "2s" };
  const faults = [{ at: "0s", for: "500ms", pause: ["n1", "n2", "n3"] }];
  expect(clientRows(run({ ...gossip, workload, faults }))).toContainEqual(["  availability", "100% after the warm-up"]);
});

const shattered = { ...raft, faults: [{ at: "1s", for: "1s", partition: [["n1"], ["n2"], ["n3"]] }] };

test.each([1, 2, 3, 4])("a deposed leader's last heartbeat does not end a failover (seed %i)", (seed) => {
  expect(run(shattered, { seed }).metrics["election.timeNs"]).toBeGreaterThan(1e9);
});

const busy = { workload: { rate: "60/s", keys: { count: 1 }, warmup: "500ms" }, faults: [{ at: "1s", isolate: "n1" }] };

test.each([
  ["election.time", "rises above 500ms", "500ms", shattered],
  ["staleness.time.max", "rises above 500ms", "500ms", { ...gossip, ...busy, protocol: "crdt-g-set" }],
  ["staleness.share", "reaches", "10%", { ...gossip, ...busy }],
])("explain says when %s %s", slow, async (metric, step, limit, scenario) => {
  const cwd = folderWith({ "s.yaml": scenarioText({ ...scenario, expect: { [metric]: `< ${limit}` } }) });
  const { stdout } = await splitbrain(["explain", "s.yaml", "--runs=1"], { cwd });
  expect(stdout).toContain(`${metric} ${step}`);
});
