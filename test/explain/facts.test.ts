// @module-tag extended
/** The headline of runs whose main fact follows from their construction. */
import { expect, test } from "vitest";
import { inOrderOfImportance, type Fact } from "../../sim/explain/facts/kinds.ts";
import { summaryOfFacts } from "../../sim/explain/facts/summary.ts";
import { stateText } from "../../sim/explain/facts/state.ts";
import { leaderSteps } from "../../sim/explain/list/folds.ts";
import { inOrder, type Moment } from "../../sim/explain/list/moment.ts";
import { harmRemark } from "../../sim/explain/remarks/remark.ts";
import { printed, resultOf } from "../record/reports.ts";

const base = { seed: 7, duration: "6s", workload: { rate: "20/s" } };
const headlineOf = (fields: object): string => summaryOfFacts(resultOf({ ...base, ...fields })).headline.join(". ");
const kindsOf = (...facts: Fact[]): string[] => inOrderOfImportance(facts).map(({ kind }) => kind);

test("failures and stale reads rank by their number, and outages by their length", () => {
  const stale: Fact = { kind: "stale", count: 17, of: 100, ageNs: 1e6 };
  expect(kindsOf({ kind: "failed", count: 1, of: 200 }, stale)).toEqual(["stale", "failed"]);
  expect(kindsOf(stale, { kind: "failed", count: 18, of: 200 })).toEqual(["failed", "stale"]);
  const outages = inOrderOfImportance([
    stale,
    { kind: "outage", count: 3, scope: "all", lengthNs: 2e8 },
    { kind: "outage", count: 1, scope: "writes", lengthNs: 21e9 },
  ]);
  expect(summaryOfFacts({ facts: outages })).toMatchObject({
    headline: ["No write succeeded for 21s", "No operation succeeded for 200ms (the longest of 3 outages)"],
    rest: ["17 of 100 reads were stale, by up to 1ms"],
  });
});

test("a failed check leaves room for one fact, which is not the one that it states", () => {
  const facts: Fact[] = [
    { kind: "lost", count: 2 },
    { kind: "failed", count: 1, of: 9, outcome: "timedOut" },
  ];
  const headline = (name: string) => summaryOfFacts({ facts }, { name, sentence: "It fails" }).headline.join(". ");
  expect(headline("linearizable")).toBe("It fails. 2 acknowledged writes were lost");
  expect(headline("writes.lost")).toBe("It fails. 1 of 9 operations timed out");
});

test("the state names the nodes that were down, and not a fault that was over", () => {
  const faults = [
    { at: "1s", for: "500ms", skew: "n3", by: "1s" },
    { at: "3s", for: "2s", crash: ["n1", "n2"] },
  ];
  expect(headlineOf({ protocol: "abd", nodes: 3, faults })).toMatch(
    /^No operation succeeded for [\d.]+s, while n1 and n2 were down\. \d+ of \d+ operations timed out$/,
  );
});

test("the state has only nodes that were down together, and an outage only those of its start", () => {
  const faults = [
    { at: "2s", for: "400ms", crash: ["n1", "n2"] },
    { at: "2400ms", for: "400ms", crash: ["n2", "n3"] },
  ];
  expect(headlineOf({ protocol: "abd", nodes: 3, faults })).toMatch(/^No operation .*while n1 and n2 were down/);
});

test("an outage after a restart is not put under the next restart, which its operations lived to see", () => {
  const faults = ["2s", "5s"].map((at) => ({ at, restart: "leader" }));
  const headline = headlineOf({ protocol: "etcd", nodes: 3, duration: "9s", faults });
  expect(headline).toMatch(/^No operation succeeded/);
  expect(headline).not.toContain("down");
});

test("a coordinator has its title, and an outage names no first target, which would clear the others", () => {
  const faults = [{ at: "2s", for: "2s", crash: "n1" }];
  expect(headlineOf({ protocol: "two-phase-commit", faults })).toContain("while n1 (coordinator) was down");
  const failover = headlineOf({ protocol: "primary-backup", faults: [{ at: "2s", for: "2s", crash: "leader" }] });
  expect(failover).toMatch(/timed out$/);
});

test("a write that was undone and stayed lost is one harm", async () => {
  const script = [
    { at: "2s", client: "c1", to: "n1", write: "x", value: "a" },
    { at: "3s", client: "c2", to: "n2", write: "x", value: "b" },
  ];
  const faults = [{ at: "1s", skew: "n2", by: "-2s" }];
  const { text } = await printed({ protocol: "lww-register", nodes: 3, workload: { script }, faults });
  expect(text).toContain("PASS, but 1 acknowledged write was undone by an earlier one not checked");
  expect(text).not.toContain("write was lost");
});

test("a verdict states false alarms in their own words, because a death may be none of them", () => {
  const remarks = ["suspicion", "detection"].map((name) => harmRemark({ name: `${name}.falseAlarms`, text: name }));
  const worded = summaryOfFacts({ remarks, facts: [{ kind: "declaredDead", count: 2 }] }).remarks;
  expect(worded.map(({ text }) => text)).toEqual(["suspicion", "detection"]);
});

test("writes that abort after a timeout are told as failures", async () => {
  // The round trip to n3 exceeds the 200ms that a vote may take.
  const faults = [{ at: "2s", for: "2s", slow: { nodes: "n3", by: "150ms" } }];
  const { text } = await printed({ ...base, protocol: "two-phase-commit", nodes: 3, faults });
  expect(text).toMatch(/writes fail \(aborted\)/);
});

test("the smaller side of a partition is the one with fewer nodes, however many clients it has", () => {
  const faults = [
    {
      at: "2s",
      for: "3s",
      partition: [
        ["n1", "c1", "c2"],
        ["n2", "n3"],
      ],
    },
  ];
  expect(headlineOf({ protocol: "abd", nodes: 3, faults })).toContain("c1, c2 and n1 were partitioned from n2 and n3");
});

test("reads that are as stale without the fault are not put beside it", () => {
  const faults = [{ at: "3s", for: "1s", diskFull: "n3" }];
  const fields = {
    protocol: "lww-register",
    network: { latency: "50ms" },
    workload: { rate: "50/s", keys: 1 },
    faults,
  };
  const stale = resultOf({ ...base, ...fields }).facts!.find(({ kind }) => kind === "stale");
  expect(stale).toMatchObject({ count: expect.any(Number) });
  expect(stale).not.toHaveProperty("state");
});

test("a calm headline says only what was measured", () => {
  expect(headlineOf({ protocol: "raft" })).toMatch(/^Operations completed, each within \S+$/);
  expect(headlineOf({ protocol: "crdt-rga" })).toMatch(/\. Stale reads were not measured$/);
  expect(headlineOf({ protocol: "raft", workload: { clients: 0 } })).toBe("");
});

test("the report and `explain` open with the same headline, and the verdict has its keys on another line", async () => {
  const fields = { ...base, protocol: "abd", nodes: 3, faults: [{ at: "1s", for: "3s", crash: ["n1", "n2"] }] };
  const headline = headlineOf(fields);
  const { text } = await printed(fields, "run", "--no-trace");
  expect(text).toContain(`seed 7 · 6s ${headline}. 1.000s`);
  expect(text).toMatch(/PASS, but [^;(]* not checked \(add `\S+` to `expect`\)/);
  expect((await printed(fields, "explain", "--runs", "1")).text).toMatch(new RegExp(`digest \\w+ ${headline}\\.`));
});

test("a node that crashed after its reply does not acknowledge anything", async () => {
  const workload = { script: [{ at: "1s", client: "c1", to: "leader", write: "x", value: 1 }] };
  const faults = [{ when: "entry.committed", nth: 2, crash: "leader" }];
  const { text } = await printed({ protocol: "raft", nodes: 3, duration: "3s", workload, faults }, "run", "--no-trace");
  expect(text).toMatch(/(n\d) \(leader\) crashes.* c1's write x = 1 succeeds \(\1 replied before it crashed\)/);
});

test("each change of leader before a violation has a step, and the violation follows the last", () => {
  const elections = [1, 2, 3, 4, 5].map((at): Moment => ({
    timeNs: at,
    event: 10 * at + 1,
    kind: "leader",
    effect: "election",
    text: `term ${at}`,
  }));
  const violation: Moment = { timeNs: 5, event: 50, kind: "violation", text: "violated" };
  const texts = (moments: Moment[]): string[] => moments.sort(inOrder).map(({ text }) => text);
  expect(texts([violation, ...leaderSteps(elections, 5)])).toEqual([...texts(elections), "violated"]);
  expect(texts(leaderSteps(elections))).toEqual([
    "term 1 (the first of 5 leader changes)",
    "term 5 (the last of 5 leader changes)",
  ]);
});

const light = { duration: "6s", nodes: 3, workload: { rate: "15/s" } };
const during = (fault: object): object => ({ at: "2s", for: "2s", ...fault });

test("a clock that was set back is not ahead of itself", async () => {
  const script = [
    { at: "3s", client: "c1", to: "n2", write: "x", value: "a" },
    { at: "5s", client: "c1", to: "n2", write: "x", value: "b" },
  ];
  const faults = [during({ skew: { nodes: "n2", by: "3s", reset: true } })];
  const { text } = await printed({ ...light, protocol: "lww-register", workload: { script }, faults });
  expect(text).toContain("(n2's clock lost 3s between the writes)");
});

test("a one-way block is not called a partitioned network", () => {
  const faults = [during({ block: { from: "leader", to: "followers" } })];
  expect(headlineOf({ protocol: "raft", nodes: 3, faults })).toMatch(/while the one-way .* was active/);
});

test("the size of a majority does not pass for the number of running nodes", async () => {
  const { text } = await printed({ ...light, protocol: "raft", faults: [during({ crash: "majority" })] });
  expect(text).toContain("; too few nodes are running: a majority (2 of 3 nodes) is needed");
});

test("an outage that begins after its line's time has its own", async () => {
  const fields = { ...light, protocol: "primary-backup", seed: 199, faults: [during({ isolate: "leader" })] };
  const { text } = await printed(fields, "run", "--verbose");
  const [, from, length] = /from (\S+)s, no operation succeeds for (\d+)ms:/.exec(text)!;
  const [, promotion] = /(\S+)s database-\d is promoted/.exec(text)!;
  expect(Number(from) + Number(length) / 1000).toBeGreaterThan(Number(promotion));
});

test("a headline names no state without a fault that reruns found necessary", async () => {
  const faults = [during({ diskFull: "follower" }), { at: "3s", restart: "leader" }];
  const { text } = await printed({ ...light, protocol: "raft", seed: 416, faults });
  expect(text).toContain("this needs the restart at 3s");
  expect(text).not.toMatch(/while n\d was down/);
});

test("a paused member that is declared dead does not pass for another node", () => {
  const fields = { protocol: "gossip-swim", nodes: 4, workload: undefined, faults: [during({ pause: "n4" })] };
  expect(headlineOf(fields)).toBe("1 running node was declared dead");
});

test("of two successive leaders that are down together, only the later has the title", () => {
  const faults = [
    { at: "1s", for: "4s", crash: "leader" },
    { at: "3s", for: "2s", crash: "leader" },
  ];
  const result = resultOf({ ...base, protocol: "raft", nodes: 3, faults });
  const [first, second] = result.faults.map(({ nodes }) => nodes[0]!);
  const names = [first, `${second} (leader)`].sort().join(" and ");
  expect(summaryOfFacts(result).headline[0]).toContain(`while ${names} were down`);
});

test("two nodes that both led when their condition began have no title", () => {
  const conditions = [{ type: "paused", nodes: ["n1", "n2"], titles: { n1: "leader", n2: "leader" } }];
  expect(stateText({ conditions })).toBe(", while n1 and n2 were paused");
});

test("a fault inside a wider one of its kind does not narrow the period that a headline counts", () => {
  const lossy = (nodes: string, length: string) => ({ at: "2.5s", for: length, flaky: { nodes, loss: "30%" } });
  const faults = [lossy("n2", "2s"), lossy("all", "3s")];
  const file = { version: 2, seed: 20821128, protocol: "gossip-plumtree", duration: "10s", workload: { rate: "15/s" } };
  const { state } = resultOf({ ...file, faults }).facts!.find(({ kind }) => kind === "stale") as any;
  expect(state.conditions.map(({ nodes }: any) => nodes)).toEqual([["n1", "n2", "n3"]]);
});

test("a write whose concurrent rival it never met was not replaced by a later write", () => {
  const script = [
    { at: "1s", client: "c1", to: "n1", write: "x", value: 1 },
    { at: "1001ms", client: "c2", to: "n2", write: "x", value: 2 },
  ];
  const faults = [{ at: "500ms", isolate: "n1" }];
  const file = { version: 2, protocol: "lww-register", duration: "2s", network: { latency: "5ms" }, faults };
  const { fates } = resultOf({ ...file, workload: { script } });
  expect([fates!.discarded.length, fates!.overwritten]).toEqual([1, undefined]);
});

test("a lower bound on stale reads is not told as their number", () => {
  const faults = [{ at: "1s", for: "2s", isolate: "n1" }];
  expect(headlineOf({ protocol: "crdt-pn-counter", faults })).toMatch(
    /^Reads were stale, some by \S+ or more, mostly while n1/,
  );
});

test("a latency beyond the run's length says where it comes from", async () => {
  const faults = [{ at: "1s", crash: "majority" }];
  const { text } = await printed({ ...base, protocol: "etcd", duration: "2s", faults });
  expect(text).toMatch(/p99 ≥\S+ pending operations count with their wait after the end/);
});

test("replicas that lag at the end have converged only after it", async () => {
  const options = { "down-after-milliseconds": 1000 };
  const faults = [{ at: "2s", for: "6s", isolate: "leader" }];
  const { text } = await printed({ ...base, protocol: "redis-sentinel", duration: "12s", options, faults });
  expect(text).toContain("✓ converged after the end");
});
