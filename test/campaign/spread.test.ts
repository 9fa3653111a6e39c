/** How a hunt spreads its runs, and what it demands of a protocol without a `swarm` declaration. */
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run as runScenario } from "../../sim/index.ts";
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { generateScenario } from "../../sim/campaign/swarm/generate.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import { profileOf } from "../../sim/campaign/swarm/profile.ts";
import { ms, seconds } from "../../sim/protocol.ts";
import { isNightly, sampled, slow } from "../cases.ts";
import earlyCleanup from "./planted/early-cleanup.ts";
import longLog from "./planted/long-log.ts";
import oldTermProgress from "./planted/old-term-progress.ts";

const ok = (_: any, request: any, ctx: any) => ctx.reply(request, { type: "ok", value: request.value ?? null });

/** It stores nothing: the tests read only the scenarios that are generated for it. */
const echo: any = {
  name: "echo",
  options: {
    mode: { type: "choice", of: ["a", "b", "c"], default: "a" },
    eager: { type: "boolean", default: false },
    compactEvery: { type: "integer", min: 0, default: 0 },
    tick: { type: "duration", default: ms(100) },
    keepFor: { type: "duration", default: seconds(3600) },
  },
  boot: () => ({}),
  onMessage: {},
  onRequest: { read: ok, write: ok },
  commands: { retire: { type: "node" } },
  onCommand: { retire: ok },
  copes: ["leave"],
  promises: { progress: { within: "2s" } },
};

function generated(protocol: any, count: number, kind?: any): any[] {
  const generation = { protocol, profile: profileOf(protocol), stated: {}, kind };
  return Array.from({ length: count }, (_, seed) => generateScenario(generation, seed));
}

const msOf = (text = "0s"): number => parseFloat(text) * (text.endsWith("us") ? 0.001 : text.endsWith("ms") ? 1 : 1000);

function hunt(protocol: any, runs: number, settings = {}, mayStall = (_: Outcome) => false) {
  const registry = { [protocol.name]: protocol };
  const plan = { ...swarmPlan(protocol.name, registry), ...settings };
  const failures: string[] = [];
  for (let seed = 1; seed <= runs && failures.length === 0; seed += 1) {
    const outcome = runJob(plan, { index: seed - 1, seed, lean: true }, { protocols: registry });
    if (outcome.kind === "error") throw new Error(`seed ${seed}: ${outcome.message}`);
    const names = outcome.failures.map(({ name }) => name);
    failures.push(...names.filter((one) => one !== "progress" || !mayStall(outcome)));
  }
  return failures;
}

describe("the settings of consecutive seeds", () => {
  const rows = generated(echo, 512, "usual").map(({ nodes, options = {}, network = {}, disk = {}, workload }) => [
    nodes,
    options.mode,
    options.eager,
    options.compactEvery,
    workload.clients,
    workload.keys.count,
    workload.target,
    network.fifo,
    "sync" in disk,
  ]);
  const columns = [...rows[0]!.keys()];
  const pairs = columns.flatMap((a) => columns.slice(a + 1).map((b) => [a, b]));
  const triples = pairs.flatMap(([a, b]) => columns.slice(b! + 1).map((c) => [a!, b!, c]));
  const count = (table: any[][], tuple: number[]): number =>
    new Set(table.map((row) => JSON.stringify(tuple.map((column) => row[column])))).size;
  const missing = (table: any[][], tuples: number[][]): number =>
    tuples
      .map((tuple) => tuple.reduce((all, column) => all * count(rows, [column]), 1) - count(table, tuple))
      .reduce((sum, one) => sum + one);
  /** The same values in each column, but unrelated to those of the other columns. */
  const independent = (table: any[][]): any[][] =>
    table.map((_, at) => columns.map((column) => table[(at * (column + 1) ** 3 + column) % table.length]![column]));

  it("contain every pair within 127 runs, which independent columns do not", () => {
    expect(missing(rows.slice(0, 127), pairs)).toBe(0);
    expect(missing(independent(rows.slice(0, 127)), pairs)).toBeGreaterThan(0);
  });

  it("miss far fewer triples than independent columns", () => {
    const first = rows.slice(0, 509);
    expect(missing(first, triples)).toBeLessThan(missing(independent(first), triples) / 2);
  });

  it("depend only on the seed, and not on the seeds that were generated before", () => {
    const all = generated(echo, 120);
    for (const seed of [119, 47, 3])
      expect(generateScenario({ protocol: { ...echo }, profile: profileOf(echo), stated: {} }, seed)).toEqual(
        all[seed],
      );
  });
});

it("an outage outlasts a retention period that the protocol does not declare, and commands follow it", () => {
  const shortened = generated(echo, 60, "outlasting").filter(({ options }) => options?.keepFor !== undefined);
  const outlasting = shortened.filter(({ options, faults }) =>
    faults.some((fault: any) => !("retire" in fault) && msOf(fault.for) > msOf(options.keepFor)),
  );
  expect(outlasting.length).toBeGreaterThan(0.75 * shortened.length);
  for (const { options, faults } of outlasting)
    for (const { at } of faults.filter((fault: any) => "retire" in fault))
      expect(msOf(at)).toBeGreaterThan(msOf(options.keepFor));
});

describe("a protocol without a declaration", () => {
  it("has faults aimed at a role that only one node has", () => {
    const boot = (ctx: any) => ({ role: ctx.self === ctx.nodes[0] ? "primary" : "backup" });
    const text = JSON.stringify(generated({ ...echo, boot }, 20));
    expect([text.includes("role(primary)"), text.includes("role(backup)")]).toEqual([true, false]);
  });

  it("still gets the command for its only node", () => {
    const alone = generated(echo, 100).filter(
      ({ nodes, faults = [] }) => nodes === 1 && faults.some((one: any) => one.retire),
    );
    expect(alone.length).toBeGreaterThan(0);
    expect(alone.filter((scenario) => scenario.expect.progress?.ifApplies !== true)).toEqual([]);
  });

  // Without flushes, Kafka loses acknowledged records in a power loss, and only its declaration avoids that.
  const safely = { kafka: { overrides: [{ path: "options.flushMessages", value: "1" }] } } as Record<string, object>;
  const declared = Object.keys(protocols).filter((name) => protocols[name]!.swarm !== undefined);

  it.each(isNightly ? declared.filter((name) => name !== "viewstamped") : ["quorum-store-siblings", "counter"])(
    "%s passes with its declaration stripped",
    { ...slow, timeout: 600_000 },
    (name) => expect(hunt({ ...protocols[name], swarm: undefined }, sampled(6, 60), safely[name])).toEqual([]),
  );

  // Its log is in memory, so it stops for good once more than f nodes are recovering. Only its declaration knows that.
  it("viewstamped stays safe with its declaration stripped, and stalls only after losing its quorum", slow, () => {
    const stripped = { ...protocols["viewstamped"], swarm: undefined };
    const hasLostQuorum = (outcome: Outcome): boolean => {
      // The outcome has the metrics of the seed's own run. A failure in an additional run comes with that run's text.
      const additional = outcome.failures[0]?.walked;
      const { metrics } = additional === undefined ? outcome : runScenario(additional);
      return (metrics["quorum.lost.count"] ?? 0) > 0;
    };
    expect(hunt(stripped, 60, { measure: ["quorum.lost.count"] }, hasLostQuorum)).toEqual([]);
  });
});

it.each([
  ["a leader that keeps state from its first term", oldTermProgress, 200],
  ["a log of over 400 entries", longLog, 1_000],
  ["W=1, a partition that outlasts the hints, and a join", earlyCleanup, 10_000],
])("a hunt finds the bug that needs %s", { ...slow, timeout: 1_800_000 }, (_, protocol, runs) => {
  const failures = hunt(protocol, runs);
  expect(failures).not.toEqual([]);
  // A planted bug that merely throws is not the bug that was meant.
  expect(failures).not.toContain("handlers return");
});
