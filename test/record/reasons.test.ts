// @module-tag extended
/** Reports whose main fact follows from the scenario's construction. */
import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { printed, resultOf } from "./reports.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

const base = { seed: 501, duration: "6s", workload: { rate: "10/s" } };
const reasonsOf = (fields: object): string[] =>
  resultOf({ ...base, ...fields }).disruptions!.flatMap((one) =>
    one.type === "unserved" ? JSON.stringify(one.reason ?? "") : [],
  );
const reportOf = async (fields: object): Promise<string> =>
  (await printed({ ...base, ...fields }, "run", "--no-trace")).text;
const crash = (nodes: unknown) => [{ at: "2s", crash: nodes }];

test("each line's reason counts the replicas that were up at its time", () => {
  const faults = [
    { at: "2s", for: "3s", kill: "n1" },
    { at: "3s", for: "1s", kill: "n2" },
  ];
  const reasons = reasonsOf({ protocol: "cassandra", options: { consistency: "ALL" }, faults });
  expect(reasons.map((text) => /reaches (\d) of them, and .=ALL/.exec(text)?.[1])).toEqual(["2", "1", "2"]);
});

test.each([
  ["majority replication needs 2", { protocol: "primary-backup-kv", faults: crash("database-1") }],
  [
    "has no synchronous standby",
    {
      protocol: "primary-backup-kv",
      options: { replication: "synchronous-standby-strict" },
      faults: crash("database-1"),
    },
  ],
  ["cannot renew its lease", { protocol: "primary-backup-kv", faults: crash("role(controller)") }],
  ["R=ALL needs 3", { protocol: "quorum-store", options: { R: "ALL" }, faults: crash("n1") }],
  ["n3 reaches only 1 of 3", { protocol: "epaxos", faults: crash(["n1", "n2"]) }],
  ["No leader is elected", { protocol: "raft", options: { electionTimeout: "1h..2h" } }],
  [
    "TCP is retransmitting",
    { protocol: "etcd", duration: "20s", workload: { rate: "5/s", from: "4s", network: { loss: "40%" } } },
  ],
])("a reason says: %s", slow, (text, fields) => expect(reasonsOf(fields)[0]).toContain(text));

test("a client that stays with a deposed master is the reason for its errors", () => {
  const options = { "min-replicas-to-write": 1, "min-replicas-max-lag": 3, "down-after-milliseconds": 1000 };
  const faults = [{ at: "2s", isolate: "database-1" }];
  expect(reasonsOf({ protocol: "redis-sentinel", duration: "9s", options, faults })[0]).toContain("former master");
});

test("a throttle is printed in its unit, and explains the wait", async () => {
  const faults = [{ at: "1s", for: "1s", throttle: { nodes: "leader", bandwidth: "1Mbps" } }];
  const workload = { rate: "20/s", values: { size: "16KiB" } };
  expect(await reportOf({ protocol: "etcd", duration: "3s", workload, faults })).toMatch(
    /falls to 1Mbps.*bandwidth is saturated/,
  );
});

test("a dead node's lag is harm only if it leaves a single replica", async () => {
  const fields = { protocol: "redis-sentinel", faults: [{ at: "2s", kill: "database-2" }] };
  expect(await reportOf(fields)).toMatch(/^(?!.*replication\.lag).*PASS/);
  expect(await reportOf({ ...fields, nodes: 2 })).toMatch(/replication\.lag was .* \(with database-2 down\)/);
});

test("a fault on links that carry nothing says so", async () => {
  const withLoss = (protocol: string, where: object) =>
    reportOf({ protocol, faults: [{ at: "2s", flaky: { ...where, loss: "50%" } }] });
  expect(await withLoss("abd", { nodes: "all" })).toMatch(/messages among .*no message crosses these links/);
  expect(await withLoss("abd", { link: ["c1", "n1"] })).toMatch(/^(?!.*no message crosses).*between c1 and n1/);
  expect(await withLoss("etcd", { nodes: "all" })).not.toContain("no message crosses");
});

test("a failure detector's report has a detection for each survivor", async () => {
  expect(await reportOf({ protocol: "gossip-swim", nodes: 5, workload: undefined, faults: crash("n2") })).toContain(
    "detection 4 ",
  );
});

test("stale reads are marked unless the fault made them worse", () => {
  const marksWith = (fault: object) =>
    resultOf({ ...base, protocol: "lww-register", workload: { rate: "50/s" }, faults: [fault] }).disruptions!.flatMap(
      (one) => (one.type === "stale" ? (one.isUsual ?? false) : []),
    );
  expect(marksWith({ at: "1ms", for: "4s", slow: { nodes: "n1", by: "1us" } })).toEqual([true]);
  expect(marksWith({ at: "1s", for: "4s", isolate: "all" })[0]).toBe(false);
});

test("an add-wins set's staleness is a lower bound, and a three-way split is no single side's", async () => {
  const text = await reportOf({
    protocol: "crdt-or-set",
    workload: { rate: "50/s" },
    nodes: 3,
    faults: [{ at: "2s", for: "3s", partition: ["n1", "n2", "n3"] }],
  });
  expect(text).toMatch(/stale, some by \S+ or more.*the partition heals/);
});

test("no refusal is listed while every node is down", () => {
  const faults = [{ at: "2s", for: "1s", crash: "all" }];
  const { disruptions } = resultOf({ ...base, protocol: "sharded-transactions", faults });
  expect(disruptions!.find(({ type }) => type === "refused")!.fromNs).toBeGreaterThanOrEqual(3e9);
});

test("a short outage at the end does not hide a longer one before it", async () => {
  const faults = [
    { at: "2s", for: "4s", crash: "all" },
    { at: "10s", crash: ["n1", "n2"] },
  ];
  expect(await reportOf({ protocol: "raft", nodes: 3, duration: "12s", faults })).toMatch(
    /PASS, but no operation succeeded after 10\S+ and no operation succeeded for 4\S+ \(service was degraded for 6/,
  );
});

test("a fault that only moved the leader is not blamed for that leader's crash", async () => {
  const text = await reportOf({
    version: 2,
    protocol: "raft",
    seed: 150004,
    nodes: { eu: 2, us: 2, ap: 2 },
    network: { zones: { "eu-us": "10ms", "eu-ap": "40ms", "us-ap": "30ms" } },
    options: { reads: "readIndex" },
    duration: "15s",
    workload: { rate: "10/s", clients: 4, at: { eu: 2, us: 2 }, until: "12s" },
    faults: [
      { at: "3s", for: "1s", isolate: "follower" },
      { at: "5s", for: "2s", crash: "leader" },
    ],
  });
  expect(text).toMatch(/steps down.*\(leader\) crashes/);
  expect(text).not.toContain("needs the isolation");
});

test("a script that ends during its fault mentions the skipped check of progress only after a failure", async () => {
  const faults = [{ at: "1s", for: "4s", crash: "n1" }];
  const writingWith = (W: string) =>
    reportOf({
      version: 2,
      protocol: "quorum-store",
      nodes: 3,
      options: { W },
      faults,
      workload: { script: [{ at: "2s", client: "c1", to: "n2", write: "x", value: 1 }] },
    });
  expect(await writingWith("ALL")).toContain("– progress");
  expect(await writingWith("ONE")).not.toContain("progress");
});

test("no suspicion across a partition or an isolation is a false alarm", () => {
  const metricsWith = (fault: object) =>
    resultOf({ protocol: "gossip-swim", nodes: 5, duration: "20s", faults: [{ at: "2s", for: "8s", ...fault }] })
      .metrics;
  for (const fault of [{ isolate: ["n1", "n2"] }, { partition: ["n1", "n2", "rest"] }]) {
    const metrics = metricsWith(fault);
    // Each of n1 and n2 suspects the four others, and each of the other three suspects those two.
    expect(metrics["suspicion.count"]).toBeGreaterThanOrEqual(2 * 4 + 3 * 2);
    expect(metrics["suspicion.falseAlarms"]).toBe(0);
  }
});

test("a fixed primary's outage is explained by its crash, and not by an election", async () => {
  const cwd = emptyFolder();
  await splitbrain(["new", "protocol", "mine"], { cwd });
  const { disruptions } = JSON.parse((await splitbrain(["run", "mine.yaml", "--json"], { cwd })).stdout);
  expect(disruptions.at(-1).reason).toEqual({ type: "down", nodes: ["n1"] });
});

test.each([
  ["100%", "cut link"],
  ["99%", "packet loss"],
])("reruns call a link that loses %s of its messages the %s", async (loss, noun) => {
  // With n3 down, a majority needs the link between n1 and n2.
  const faults = [
    { at: "1s", for: "4s", crash: "n3" },
    { at: "2s", for: "2s", flaky: { link: ["n1", "n2"], loss } },
  ];
  const { text } = await printed({ ...base, protocol: "raft", nodes: 3, faults }, "run", "--verbose");
  expect(text).toMatch(new RegExp(`needs .*the ${noun} at 2`));
});
