// @module-tag extended
/** A run has one summary: its figures are the same wherever it is shown, and usual behaviour is not a fault's harm. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PostMortem } from "../../sim/app/explain/postmortem.ts";
import { keepingFigures } from "../../sim/cli/run/wrapping.ts";
import { disruptionText } from "../../sim/explain/disruptions.ts";
import { staleText } from "../../sim/explain/facts/data.ts";
import type { Fact } from "../../sim/explain/facts/kinds.ts";
import { summaryOfFacts } from "../../sim/explain/facts/summary.ts";
import { harmRemark } from "../../sim/explain/remarks/remark.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { wrap } from "../../sim/text/layout.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { printed, resultOf } from "../record/reports.ts";
import { testedProtocols } from "../registry.ts";

const flattened = (text: string): string => text.replace(/\s+/g, " ");
const figuresIn = (text: string): string[] => text.match(/\d[\d,.]*\d\w*|\d\w*/g) ?? [];
const factOf = <Kind extends Fact["kind"]>(result: RunResult, kind: Kind) =>
  result.facts!.find((fact): fact is Extract<Fact, { kind: Kind }> => fact.kind === kind);

/** What each of the five places shows for a scenario. */
async function placesOf(fields: object) {
  const cwd = folderWith({ "s.yaml": JSON.stringify({ version: 2, ...fields }) });
  const { stdout: report } = await splitbrain(["run", "s.yaml", "--out", "out"], { cwd });
  const fileOf = (ending: string): string =>
    join(
      cwd,
      "out",
      readdirSync(join(cwd, "out")).find((name) => name.endsWith(ending))!,
    );

  const trace = readTrace(readFileSync(fileOf(".trace")));
  await splitbrain(["export", fileOf(".trace"), "--to", "svg", "--out", "out"], { cwd });
  const explained = await splitbrain(["explain", "s.yaml", "--runs", "0", "--json"], { cwd });
  const paragraphs = report.split("\n\n");
  return {
    headline: flattened(paragraphs[1]!),
    verdict: flattened(paragraphs.at(-1)!),
    explanation: (JSON.parse(explained.stdout) as PostMortem).summary[0]!,
    caption: /<title[^>]*>([^<]*)/.exec(readFileSync(fileOf(".svg"), "utf8"))![1]!.replaceAll("&#39;", "'"),
    replay: runSummary(trace, trace.footer.result as RunResult, true),
  };
}

test.each(testedProtocols)("%s has the headline's figures in all five places", slow, async (protocol) => {
  const { headline, verdict, explanation, caption, replay } = await placesOf({
    protocol,
    duration: "6s",
    workload: { rate: "10/s" },
    faults: [
      { at: "500ms", for: "1400ms", pause: "random" },
      { at: "2s", for: "2500ms", pause: "all" },
    ],
    expect: { invariants: true },
  });
  expect(headline).toMatch(/\d/);
  expect(explanation).toContain(headline);
  expect(caption).toContain(headline);
  expect(`${replay.facts!.text}.`).toBe(headline);

  // The verdict of a run with an outage starts with that outage.
  const [, outage] = /^PASS, but (no \w+ succeeded for \S+)/.exec(verdict) ?? [];
  if (/^No \w+ succeeded/.test(headline) && verdict.startsWith("PASS, but no ")) {
    expect(figuresIn(outage!)).toEqual(figuresIn(headline).slice(0, 1));
    expect(replay.headline).toContain(outage);
  }
});

test("undone writes have one count in all five places, and the caption relates it to the plot's", async () => {
  const faults = [{ at: "1s", skew: "n2", by: "2s" }];
  const places = await placesOf({ protocol: "lww-register", nodes: 3, duration: "6s", workload: { keys: 2 }, faults });
  const [undone, count] = /^(\d+) acknowledged writes were undone/.exec(places.headline)!;
  for (const text of [places.verdict, places.explanation, places.caption, places.replay.headline]) {
    expect(text).toContain(undone);
  }
  expect(places.caption).toMatch(new RegExp(`The ${count} undone writes are among \\d+ that lost a conflict`));
});

test("a harm that the verdict names gets a place in the headline", () => {
  const facts: Fact[] = [
    { kind: "outage", count: 1, scope: "all", lengthNs: 2e8 },
    { kind: "failed", count: 9, of: 90, outcome: "timedOut" },
    { kind: "stale", count: 4, of: 40, ageNs: 7e9 },
  ];
  const summary = summaryOfFacts({ facts, remarks: [harmRemark({ name: "staleness.time.max", text: "10%" })] });
  expect(summary.headline).toEqual(["No operation succeeded for 200ms", "4 of 40 reads were stale, by up to 7s"]);
  expect(summary.remarks.map(({ text }) => text)).toEqual(["4 reads were stale, by up to 7s"]);
});

test("a verdict on downtime has the headline's outage, and the total only if that is longer", () => {
  const facts: Fact[] = [{ kind: "outage", count: 1, scope: "writes", lengthNs: 3e9 }];
  const remarks = [harmRemark({ name: "unavailable.total", text: "" })];
  const verdictWith = (totalNs: number) =>
    summaryOfFacts({ facts, remarks, metrics: { "unavailable.totalNs": totalNs } }).remarks[0]!.text;
  expect(verdictWith(3e9)).toBe("no write succeeded for 3s");
  expect(verdictWith(8e9)).toBe("no write succeeded for 3s (service was degraded for 8s in all)");
});

test("slow operations are not stated beside a loss", () => {
  const facts: Fact[] = [
    { kind: "lost", count: 2 },
    { kind: "slow", count: 1, of: 9, slowestNs: 2e8 },
  ];
  expect(summaryOfFacts({ facts })).toMatchObject({ headline: ["2 acknowledged writes were lost"], rest: [] });
});

test("an outage has the length of its metric, also where the result's outage starts later", async () => {
  const faults = [{ at: "4s", for: "1s", block: { from: "leader", to: "followers" } }];
  const fields = { protocol: "viewstamped", nodes: 5, seed: 3, duration: "6s", workload: { rate: "50/s" }, faults };
  const result = resultOf(fields);
  const longestNs = result.metrics["unavailable.longestNs"]!;
  expect(result.outages![0]!.longestNs).toBeLessThan(longestNs - 1e6);
  expect(factOf(result, "outage")!.lengthNs).toBe(longestNs);

  const { text } = await printed(fields, "run", "--verbose");
  const lengths = [...text.matchAll(/operation succeed(?:s|ed) for (\d+)ms/g)].map(([, ms]) => Number(ms));
  expect(new Set(lengths)).toEqual(new Set([Math.round(longestNs / 1e6)]));
});

test("writes that wait for a chain's repair are an outage, and operations that fail by turns are none", () => {
  const chain = { protocol: "chain", roles: { controller: 3, server: 4 }, duration: "5s", workload: { rate: "80/s" } };
  const repaired = resultOf({ ...chain, faults: [{ at: "2s", for: "2s", crash: "server-2" }] });
  expect(factOf(repaired, "outage")).toMatchObject({
    scope: "writes",
    lengthNs: repaired.metrics["unavailable.writesNs"],
  });

  const store = { protocol: "quorum-store", nodes: 5, seed: 21, duration: "10s", workload: { rate: "100/s" } };
  const degraded = resultOf({ ...store, faults: [{ at: "4s", for: "5s", crash: ["n2", "n3"] }] });
  expect(factOf(degraded, "failed")).toBeDefined();
  expect(factOf(degraded, "outage")).toBeUndefined();
});

test("a period of stale reads gives their age beside that of a run without faults", () => {
  const fields = { protocol: "crdt-or-set", nodes: 3, duration: "6s" };
  const healthyNs = factOf(resultOf(fields), "stale")!.ageNs;
  const split = resultOf({ ...fields, faults: [{ at: "2s", for: "2s", partition: [["n1"], "rest"] }] });
  const period = split.disruptions!.find((disruption) => disruption.type === "stale")!;
  expect(period.withoutFaults!.ageNs).toBeLessThanOrEqual(healthyNs);
  expect(disruptionText(period, split)).toMatch(/are stale, .*by \d[\d.]*s.* \(without faults: \d+, .*by \d+ms/);
});

test("a lower bound on stale reads is not compared with that of a run without faults", () => {
  const faults = [{ at: "2s", for: "2s", partition: [["n1"], "rest"] }];
  const split = resultOf({ protocol: "crdt-pn-counter", nodes: 3, duration: "6s", faults });
  const period = split.disruptions!.find((disruption) => disruption.type === "stale")!;

  expect(period.withoutFaults!.count).toBeGreaterThan(0);
  expect(disruptionText(period, split)).toMatch(/at least \d+ of .* \(without faults: some by \w+ or more\)/);
  expect(staleText(factOf(split, "stale")!)).toMatch(/\. Without faults: some by \w+ or more$/);
});

test.each(["lww-register", "crdt-lww-cart"])("%s has the figures of a run without faults", (protocol) => {
  const fields = { protocol, nodes: 3, duration: "6s", workload: { rate: "40/s", keys: 2 } };
  const healthy = resultOf(fields);
  const split = resultOf({ ...fields, faults: [{ at: "2s", for: "2s", partition: [["n1"], ["n2", "n3"]] }] });
  const { count, ageNs } = factOf(healthy, "stale")!;
  expect(factOf(split, "stale")!.withoutFaults).toEqual({ count, ageNs });
  expect(healthy.fates!.overwritten).toBeGreaterThan(0);

  const isAboveUsual = split.fates!.overwritten! > healthy.fates!.overwritten!;
  expect(factOf(split, "overwritten")?.withoutFaults).toBe(isAboveUsual ? healthy.fates!.overwritten : undefined);
});

test("replaced writes are no fact if as many are replaced without the partition", () => {
  const fields = { version: 2, protocol: "lww-register", nodes: 5 };
  const healthy = resultOf({ ...fields, duration: "18s" });
  const split = resultOf({ ...fields, faults: [{ at: "2s", for: "3s", partition: [["n1", "n2"], "rest"] }] });
  expect(split.fates!.overwritten).toBeGreaterThan(0);
  expect(split.fates!.overwritten).toBeLessThanOrEqual(healthy.fates!.overwritten!);
  expect(factOf(split, "overwritten")).toBeUndefined();
});

test("a pause that harms no job makes no dequeue slow or refused", async () => {
  const queue = { protocol: "work-queue", nodes: 4, seed: 9, options: { work: "200ms" }, workload: { rate: "8/s" } };
  const { text } = await printed({ ...queue, duration: "20s", faults: [{ at: "5s", for: "4s", pause: "n3" }] });
  expect(text).toMatch(/the pause of n3 ends operations \d+/);
  expect(text).not.toContain("dequeue");
});

test("a read that a restarted node served was not stale while that node was down", () => {
  const script = [
    { at: "1s", client: "c1", to: "n1", write: "x", value: 1 },
    { at: "2010ms", client: "c1", to: "n1", read: "x" },
  ];
  const faults = [{ at: "2s", for: "50ms", crash: "n1", lose: "disk" }];
  const result = resultOf({ protocol: "lww-register", nodes: 1, workload: { script }, faults });
  expect(result.disruptions!.map(({ type }) => type)).toContain("stale");
  expect(factOf(result, "stale")).toMatchObject({ count: 1, of: 1 });
  expect(factOf(result, "stale")).not.toHaveProperty("state");
});

test("a remedy that halves the lost writes helps, although the limit still fails", slow, async () => {
  const sentinel = { protocol: "redis-sentinel", options: { "down-after-milliseconds": 5000 }, duration: "50s" };
  const faults = [{ at: "3s", for: "40s", isolate: "leader" }];
  const fields = { ...sentinel, workload: { clients: 2, rate: "3/s" }, faults, expect: { "writes.lost": "== 0" } };
  const { text } = await printed(fields, "explain", "--runs", "8");
  expect(text).toMatch(/~ halves it with [^✗]*min-replicas-to-write/);
});

test("the lower half has labels, and a limit has its value beside its mark", async () => {
  const faults = [{ at: "1s", for: "1s", crash: "leader" }];
  const fields = { protocol: "raft", nodes: 3, duration: "4s", faults, expect: { availability: ">= 99%" } };
  const cwd = folderWith({ "s.yaml": JSON.stringify({ version: 2, ...fields }) });
  const { stdout } = await splitbrain(["run", "s.yaml", "--no-trace"], { cwd });
  expect(stdout).toMatch(/^ {2}1\.000s {2}n\d \(leader\) crashes$/m);
  expect(stdout).toMatch(/^ {2}operations {2}\d+, all answered.*\n {2}latency {5}p50 \S+, p99 \S+\n {2}checks {6}✓ /m);
  expect(stdout).toContain("✓ availability 100% (>= 99%)");
  expect(stdout.match(/no operation succeed/gi)).toHaveLength(1);
});

test("a line does not break inside a figure", () => {
  const text = `${"x".repeat(40)} ends, and 12 of 300 reads wait`;
  const [lines] = keepingFigures(60, (keep) => [wrap(keep(text), 60)]);
  expect(lines!.split("\n")[1]).toBe("and 12 of 300 reads wait");
});

test("the offsets topic can have too few in-sync replicas only in a run with a consumer group", () => {
  const shortPartitions = (clients: object): string[] => {
    const { conditions } = resultOf({
      protocol: "kafka",
      roles: { controller: 1, broker: 2 },
      options: { partitions: 1, replicationFactor: 2, minInsyncReplicas: 2 },
      duration: "22s",
      workload: { clients, rate: "2/s" },
      faults: [{ at: "8s", crash: "broker-2" }],
    });
    return conditions!.syncShortfalls!.map(({ partition }) => partition).sort();
  };
  expect(shortPartitions({ producer: 1, consumer: 0 })).toEqual(["orders-0"]);
  expect(shortPartitions({ producer: 1, consumer: 1 })).toEqual(["__consumer_offsets-0", "orders-0"]);
});

test("a fault's stale reads are counted on the timeline, and not again for another window", async () => {
  const blocked = [{ at: "2s", for: "2s", block: { from: "n1", to: "n3" } }];
  const { text } = await printed({ protocol: "causal-store", nodes: 3, faults: blocked }, "run", "--verbose");
  const [timeline, impact] = text.split("Fault impact");
  expect(timeline).toMatch(/\d+ of \d+ reads are stale/);
  expect(impact).toContain("its stale reads are counted above");
  expect(impact).not.toMatch(/\d+ of \d+ reads/);
});
