/** A short file measures what it asks about. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { assertProperty, run } from "../../sim/index.ts";
import { load } from "../../sim/scenario/load.ts";
import { slow } from "../cases.ts";
import { emptyFolder } from "../cli/cli.ts";
import { runScenario } from "./running.ts";

const kindsOf = (text: string) => (runScenario(text).remarks ?? []).map(({ kind }) => kind);
const scripted = (rest: string, ...steps: string[]): string =>
  `version: 2\nprotocol: ${rest}\nworkload: { script: [${steps.map((step) => `{ client: c1, ${step} }`).join()}] }`;

test("the first election gets a note, whose line takes it out of the figures", () => {
  const text = "version: 1\nprotocol: raft\nduration: 4s\noptions: { electionTimeout: 1200ms..1900ms }\n";
  const before = runScenario(text);
  const line = "workload: { from: 2s }";
  expect(before.remarks?.find(({ kind }) => kind === "meaning.firstElection")?.text).toContain(line);
  expect(before.metrics["availability"]).toBeLessThan(1);
  expect(runScenario(text + line).metrics["availability"]).toBe(1);
  expect(kindsOf(text + line)).not.toContain("meaning.firstElection");
});

test("a limit on the changes of leader is told about the first one", () => {
  expect(kindsOf('version: 1\nprotocol: raft\nduration: 1s\nexpect: { leader.changes: "== 0" }')).toContain(
    "meaning.firstElectionCounted",
  );
});

test("a measured convergence.time is that of a longer run, and changes no other figure", () => {
  const text = scripted("lww-register\nnetwork: { latency: 50ms }\nexpect: [invariants]", "at: 1970ms, write: x");
  const plain = runScenario(`${text}\nduration: 2s`);
  const measured = runScenario(`${text}\nduration: 2s\nmetrics: [convergence.time]`);
  const timeNs = runScenario(`${text}\nduration: 5s`).metrics["convergence.timeNs"];
  expect(timeNs).toBeGreaterThan(0);
  expect([measured.digest, measured.metrics]).toEqual([
    plain.digest,
    { ...plain.metrics, "convergence.timeNs": timeNs },
  ]);
});

test.each(["faults: [{ at: 100ms, isolate: n1 }]", "network: { loss: 100% }"])(
  "with %s it stays a lower bound",
  (line) => {
    const { lowerBounds } = runScenario(
      `version: 1\nprotocol: lww-register\nduration: 1s\nmetrics: [convergence.time]\n${line}`,
    );
    expect(Object.keys(lowerBounds ?? {})).toContain("convergence.time");
  },
);

test.each([
  [", returns: 1", "pass"],
  [", returns: 2", "fail"],
  ["", "unknown"],
])("without a guarantee to check, a read%s gives %s", (returns, verdict) => {
  const cluster = "cassandra\nduration: 6s\nfaults: [{ at: 2s, for: 3s, crash: n2 }]";
  expect(
    runScenario(scripted(cluster, "at: 1s, to: n1, write: x, value: 1", `at: 3s, to: n1, read: x${returns}`)).verdict,
  ).toBe(verdict);
});

test.each([
  ["leader", 0],
  ["follower", 2],
])("steps to the %s are redirected %i times, across a failover", (role, redirects) => {
  const cluster = "raft\nduration: 5s\nfaults: [{ at: 2s, crash: leader }]";
  const { metrics } = runScenario(scripted(cluster, `at: 1s, to: ${role}, write: x`, `at: 4s, to: ${role}, write: x`));
  expect(metrics).toMatchObject({ "operations.ok": 2, "operations.redirects": redirects, "operations.retries": 0 });
});

test("a step to a leader that does not exist gets a note, as does a node on both sides", () => {
  const cluster = "abd\nfaults: [{ at: 2s, partition: [[n1, n2], [n2, n3]] }]";
  expect(kindsOf(scripted(cluster, "at: 1s, to: leader, write: x"))).toEqual(
    expect.arrayContaining(["script.noTarget", "meaning.sharedNode"]),
  );
});

test.each(["mv-register", "quorum-store-siblings"])("in %s, a write replaces what its client has read", (name) => {
  const text = scripted(
    name,
    "at: 1s, write: x, value: a",
    "at: 2s, write: x, value: b",
    "at: 3s, read: x, returns: [a, b]",
    "at: 4s, write: x, value: c",
    "at: 5s, read: x, returns: [c]",
  );
  expect(runScenario(text.replace("c1", "c2")).verdict).toBe("pass");
});

test("a module's metric wins over the later built-in outages.count", () => {
  const outages = { kind: "count", event: "election.won", summary: "Won elections." } as const;
  const protocol = { ...protocols["raft"]!, name: "mine", metrics: { outages } };
  const faults = [
    { at: "2s", for: "1s", pause: "all" },
    { at: "4s", crash: "all" },
  ];
  const own = run({ version: 2, protocol, nodes: 1, duration: "6s", faults, expect: { "outages.count": "== 1" } });
  expect([own.outages?.length, own.verdict]).toEqual([2, "pass"]);
});

test("a property's hunt checks its `expect`", slow, async () => {
  const options = { search: "hunt", expect: { monotonicReads: true }, out: emptyFolder() } as const;
  expect((await assertProperty("abd", { ...options, runs: 2 })).checked["monotonicReads"]).toBe(2);
  await expect(assertProperty("lww-register", { ...options, runs: 20 })).rejects.toThrow("monotonicReads");
  await expect(assertProperty("abd", { ...options, expect: { linearizable: false } })).rejects.toThrow(
    "looks for violations",
  );
});

test.each([
  ["meaning.keyAsElement", scripted("or-set", "at: 1s, add: milk", "at: 2s, read: cart")],
  [
    "meaning.restartsAnother",
    scripted("raft\nfaults: [{ at: 1s, crash: leader }, { at: 2s, restart: leader }]", "at: 3s, read: x"),
  ],
])("a valid file that means something else gets the note %s", (kind, text) => {
  expect(kindsOf(text)).toContain(kind);
});

test("an override that loses to a varied setting of another name gets a warning", () => {
  const text = "version: 1\nprotocol: kafka\nexperiment: { vary: { options.min.insync.replicas: [1, 2] } }";
  const warningsWith = (path: string) =>
    load({ text, file: "s.yaml", protocols }, { overrides: [{ path, value: "2" }] }).warnings ?? [];
  expect(warningsWith("options.minInsyncReplicas").join()).toContain("minInsyncReplicas=2 has no effect");
  expect(warningsWith("options.min.insync.replicas")).toEqual([]);
});
