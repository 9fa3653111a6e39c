import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { Metrics, metrics, metricsJson } from "../../sim/metrics/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { run } from "../runs.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEvent } from "../../sim/trace/event.ts";
import { electionTimeAt, isElectionTime } from "../../sim/metrics/leaderless.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { slow } from "../cases.ts";

const parse = (text: string): Scenario => parseScenario(text, { file: "x.yaml", protocols: (name) => protocols[name], protocolNames: Object.keys(protocols) });

const troubled = `version: 1
guarantees: off
protocol: raft
nodes: 5
duration: 3s
network: { loss: 1%, duplicate: 1% }
workload: { clients: 3, rate: 100/s, keys: { count: 3 }, operations: { read: 50, write: 40, cas: 10 } }
faults:
  - { at: 1s, for: 500ms, crash: leader }
  - { at: 2s, for: 500ms, isolate: leader }
cost: { perNodeHour: 0.1, perMillionSyncs: 2 }
expect: { availability: ">= 10%", election.time: "< 3s" }
`;

describe("the fold", () => {
  test("from a trace file gives what it gave online, but for what no event says", () => {
    const chunks: Uint8Array[] = [];
    const scenario = parse(troubled);
    const { result } = run(scenario, { write: (bytes) => void chunks.push(bytes) });
    const trace = readTrace(Buffer.concat(chunks));
    const { nodes, zones } = trace.header;
    const fold = new Metrics({ nodes: nodes.length, fromNs: 0, untilNs: 3_000_000_000, zones, prices: scenario.prices });
    trace.forEach(fold);
    const { leaderless = [], virtualTimeNs } = trace.footer.result as RunResult;
    for (const name of Object.keys(metrics).filter(isElectionTime))
      fold.set(name, electionTimeAt(leaderless, name, virtualTimeNs));
    for (const name of ["convergence.time", "recovery.time", "catchUp.time", "failover.time"])
      fold.set(name, result.metrics[`${name}Ns`] as number | null);
    for (const name of ["writes.lost", "follower.lag.p50", "follower.lag.p99", "follower.lag.max", "log.entries.max"])
      fold.set(name, result.metrics[name] as number | null);
    expect(metricsJson(fold.values())).toEqual(result.metrics);
    expect(fold.cost()).toEqual(result.cost);
    expect(result.faults.map((_, fault) => fold.faultCost(fault))).toEqual(result.faults.map(({ detectionNs, unavailableNs, recoveryNs }) => ({ detectionNs, unavailableNs, recoveryNs })));
  });

  test("says the same of a run whose history nobody keeps, which has none then; an expectation of it is judged all the same", () => {
    const kept = run(parse(troubled));
    const bare = run(parse(troubled), { purpose: "measurement" });
    // Without a history nobody knows what was acknowledged.
    expect(kept.result.metrics["writes.lost"]).toBe(0);
    const metrics = { ...kept.result.metrics, "writes.lost": null, "catchUp.timeNs": null };
    const outages = kept.result.outages!.map((outage) => ({ ...outage, place: undefined, reason: undefined }));
    const ofReport = ["impact", "fates", "leaderGaps", "disruptions", "facts", "conditions"];
    const omitted = Object.fromEntries(ofReport.map((field) => [field, undefined]));
    expect(bare.result).toEqual({ ...kept.result, ...omitted, outages, metrics });
    expect([kept.history.length > 0, bare.history]).toEqual([true, []]);
    const judged = run(parse(troubled.replace("availability", "linearizable: true, availability")), { purpose: "measurement" });
    expect(judged.result.expectations.find(({ name }) => name === "linearizable")).toMatchObject({ verdict: "pass" });
    expect(judged.history).toEqual([]);
  });

  test("describes every metric in a sentence, under a name that has its unit only in JSON", () => {
    for (const [name, { summary }] of Object.entries(metrics)) {
      expect(summary, name).toMatch(/^[A-Z(].*\.$/);
      expect(name).toMatch(/^[a-z][A-Za-z0-9]*(\.[a-z][A-Za-z0-9]*)*$/);
    }
  });
});

describe("the memory of the fold", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const inUse = (): number => {
    // Dead buffers are freed in the background, and the next collection waits for that.
    collect();
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };

  const keys = Array.from({ length: 20 }, (_, n) => `k${n}`);

  /** Operations of 20 keys, a few at a time; one in ten ends in a timeout. */
  function feed(fold: Metrics, from: number, count: number, onlyReads = false): void {
    const event = new TraceEvent();
    event.node = 5;
    for (let n = from; n < from + count; n += 1) {
      const isRead = onlyReads || n % 2 === 0;
      event.operation = n;
      event.name = isRead ? "read" : "write";
      event.key = keys[(n >> 1) % keys.length] as string;
      event.data = isRead ? n - (n % 3 === 0 ? 79 : 39) : n;
      if (onlyReads) event.data = 2 * ((n >> 1) % keys.length) + 1;
      event.kind = "invoke";
      event.id = 4 * n;
      event.time = 1000 * n;
      fold.event(event);
      event.kind = n % 10 === 3 ? "info" : "ok";
      event.id += 2;
      event.time += 999 - (n % 7);
      fold.event(event);
    }
  }

  test("does not grow with reads if it only counts operations", slow, () => {
    const fold = new Metrics({ nodes: 5, fromNs: 0, untilNs: 1, operationsOnly: true });
    feed(fold, 0, 40);
    feed(fold, 40, 39_960, true);
    const before = inUse();
    feed(fold, 40_000, 160_000, true);
    const grown = inUse() - before;
    expect(fold.values()["operations.invoked"]).toBe(200_000);
    expect(grown).toBeLessThan(300_000);
  });

  test("grows by ten numbers for each operation, four for each write and a record for each stale read", slow, () => {
    const fold = new Metrics({ nodes: 5, fromNs: 0, untilNs: 1 });
    feed(fold, 0, 40_000);
    const before = inUse();
    feed(fold, 40_000, 160_000);
    const grown = inUse() - before;
    expect(fold.values()["operations.invoked"]).toBe(200_000);
    expect(fold.values()["staleness.share"]).toBeGreaterThan(0);
    const staleReads = 80_000 * fold.values()["staleness.share"]!;
    expect(grown).toBeLessThan(300_000 + (160_000 * 10 + 80_000 * 4) * 8 * 1.5 + staleReads * 100);
  });
});
