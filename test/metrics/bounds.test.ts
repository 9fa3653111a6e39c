import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decides, Sample } from "../../sim/metrics/bounds.ts";
import { compare } from "../../sim/scenario/outcome/expectations.ts";
import { runScenario } from "../scenario/running.ts";

const S = 1e9;
const runOf = (scenario: object, seed?: number) =>
  runScenario(JSON.stringify({ version: 1, protocol: "lww-register", duration: "6s", ...scenario }), seed);
const verdictsOf = (scenario: object) =>
  runOf({ ...scenario, guarantees: "off" })
    .expectations.slice(1)
    .map(({ verdict }) => verdict);

test("a lower bound decides a comparison exactly if no greater value compares differently", () => {
  for (const comparison of ["<", "<=", ">", ">=", "==", "!="] as const)
    for (const bound of [4, 5, 6]) {
      const outcomes = new Set([0, 1, 2].map((more) => compare(bound + more, comparison, 5)));
      expect(decides(bound, comparison, 5), `${bound} ${comparison} 5`).toBe(outcomes.size === 1);
    }
});

test("a percentile is a lower bound exactly if longer waits would change it", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(99), { minLength: 1 }), fc.nat(10), (finished, timeouts) => {
      const sample = new Sample();
      for (const value of finished) sample.finished.add(value);
      for (let count = 0; count < timeouts; count += 1) sample.unfinished.add(100);
      const all = [...finished.toSorted((a, b) => a - b), ...Array<number>(timeouts).fill(100)];
      const value = all[Math.ceil(all.length / 2) - 1];
      expect(sample.statistic("p50")).toEqual({ value, isLowerBound: value === 100 });
    }),
  );
});

describe("operations that a crashed node never answers", () => {
  const crashed = (timeout: string) => ({
    workload: { timeout, retry: false, target: "any" },
    slo: { objective: "99%", latency: "100ms" },
    faults: [{ at: "1s", for: "3s", crash: "n1" }],
  });

  test.each(["1s", "30s"])("fail a low limit, and leave a high one unknown, with a timeout of %s", (timeout) => {
    const limits = { "latency.p50": "< 50ms", "latency.p99": "< 50ms", "latency.mean": "< 1m", "latency.max": ">= 1s" };
    expect(verdictsOf({ ...crashed(timeout), expect: limits })).toEqual(["pass", "fail", "unknown", "pass"]);
  });

  test("cause the same outage and SLO attainment whether they hang or time out", () => {
    const [hung, timedOut] = [runOf(crashed("30s")).metrics, runOf(crashed("1s")).metrics];
    expect(hung["unavailable.totalNs"]! / S).toBeCloseTo(3, 0);
    for (const name of ["unavailable.totalNs", "slo.attainment"]) expect(hung[name]).toBe(timedOut[name]);
  });

  test("fail an SLO without a latency, although they time out only after the run", () => {
    const scenario = { ...crashed("30s"), slo: { objective: "99%" }, expect: { "slo.attainment": "> 99%" } };
    expect(verdictsOf(scenario)).toEqual(["fail"]);
  });
});

test.each(["150ms", "lognormal(20ms 300ms)"])("operations in flight on links of %s give no lower bound", (latency) => {
  for (const seed of [1, 2, 3]) {
    const result = runOf({ duration: "3s", network: { latency }, workload: { retry: false, timeout: "9s" } }, seed);
    expect(result.metrics["operations.info"]).toBeGreaterThan(0);
    expect(result.lowerBounds).toBeUndefined();
  }
});

test("the operations in flight of one distant client among twelve are no backlog", () => {
  const workload = { clients: 12, at: { eu: 11, au: 1 }, rate: "600/s", operations: { read: 1 }, retry: false };
  const result = runOf({ nodes: { eu: 1 }, duration: "2s", network: { zones: { "eu-au": "250ms" } }, workload });
  expect(result.metrics["operations.info"]).toBeGreaterThan(15);
  expect(result.lowerBounds).toBeUndefined();
});

describe("a server that can do 100 operations a second, and gets 300", () => {
  const workload = { rate: "300/s", operations: { read: 1 }, retry: false, timeout: "1m", until: "1.5s" };
  const overloaded = { nodes: 1, cpu: { perMessage: "10ms" }, workload };

  test("has a throughput of 100, although it answers all of them in the end", () => {
    expect(runOf(overloaded).metrics).toMatchObject({ availability: 1, "operations.perSecond": 100 });
  });

  test("has the same throughput under a slight overload, with a bounded inbox, and in a closed loop", () => {
    const variants = [
      { workload: { ...workload, rate: "105/s", arrivals: "regular" } },
      { cpu: { perMessage: "10ms", inbox: 20 } },
      { workload: { ...workload, rate: undefined, think: "0s", clients: 30 } },
    ];
    const rates = variants.map((variant) => runOf({ ...overloaded, ...variant }).metrics["operations.perSecond"]!);
    for (const rate of rates) expect(Math.abs(rate - 100)).toBeLessThan(1);
  });

  test("has the same median latency whether or not the run outlasts the queue", () => {
    const [cut, drained] = [runOf({ ...overloaded, duration: "1.5s" }), runOf(overloaded)];
    expect(cut.metrics["latency.p50Ns"]).toBe(drained.metrics["latency.p50Ns"]!);
  });
});

describe("recovery", () => {
  const raft = (...faults: object[]) => {
    const { metrics } = runOf({ version: 1, protocol: "raft", workload: { rate: "30/s" }, faults });
    return [metrics["faults.recovery.meanNs"], metrics["faults.unavailable.meanNs"], metrics["recovery.timeNs"]];
  };
  const crash = { at: "1s", for: "2s", crash: "all" };

  test("is the same with a restart in place of `for`, and with a join during or after the outage", () => {
    const plain = raft(crash);
    expect(plain[0]).toBeGreaterThan(2 * S);
    expect(raft({ at: "1s", crash: "all" }, { at: "3s", restart: ["n1", "n2", "n3"] })).toEqual(plain);
    expect(raft(crash, { at: "5s", join: ["n4"] })).toEqual(plain);
    raft(crash, { at: "3.1s", join: ["n4"] }).forEach((ns, at) =>
      expect(Math.abs(ns! - plain[at]!)).toBeLessThan(S / 10),
    );
  });

  test("never ends if reads come back and writes do not", () => {
    const faults = [{ at: "2s", crash: "n1" }];
    const result = runOf({
      version: 1,
      protocol: "quorum-store",
      options: { R: 1, W: 3 },
      workload: { rate: "30/s" },
      faults,
    });
    expect([result.metrics["recovery.timeNs"], result.atLeast?.["recovery.timeNs"]]).toEqual([null, 4 * S]);
    expect(result.lowerBounds).toHaveProperty(["recovery.time"]);
  });
});

test("a write that a replica missed gives a lower bound on its visibility", () => {
  const store = {
    version: 1,
    protocol: "quorum-store",
    options: { R: 1, W: 1, measure: true },
    workload: { rate: "50/s" },
  };
  const faults = [{ at: "1s", for: "3s", isolate: "n1" }];
  const limits = { "visibility.p99": "< 100ms", "visibility.max": "< 1m" };
  expect(verdictsOf({ ...store, faults, expect: limits })).toEqual(["fail", "unknown"]);
  for (const nodes of [3, 6]) expect(verdictsOf({ ...store, nodes, expect: limits })).toEqual(["pass", "pass"]);
});

test("a limit on a percentile of too few operations passes with a warning", () => {
  const workload = { rate: "10/s", arrivals: "regular", until: "3050ms" };
  expect(runOf({ workload, expect: { "latency.p95": "< 1s", "latency.p99": "< 1s" } })).toMatchObject({
    verdict: "pass",
    warnings: ["latency.p99 needs at least 100 operations, but has only 30"],
  });
});
