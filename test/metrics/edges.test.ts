/** The start and the end of a run do not distort its figures. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { clientRows } from "../../sim/app/run/figures.ts";
import { run, scenarioText } from "../../sim/index.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { testedProtocols } from "../registry.ts";

const ofClients = ({ metrics }: Pick<RunResult, "metrics">) =>
  Object.entries(metrics).filter(([name]) => /^(availability|latency\.|slo\.)/.test(name));

const serving = testedProtocols.filter((name) => protocols[name]!.hasOwnLoad === undefined);

test.each(serving)("pending operations of %s count as they end in a longer run", (protocol) => {
  const scenario = {
    version: 1,
    protocol,
    ...(protocol === "hotstuff" && { nodes: 4 }),
    network: { latency: "20ms" },
    workload: { rate: "100/s", arrivals: "regular", from: "900ms", until: "1s", timeout: "400ms" },
    slo: { objective: "99%", latency: "100ms" },
    expect: { invariants: "off" },
  };
  const cut = run({ ...scenario, duration: "1s" });
  expect(ofClients(cut)).toEqual(ofClients(run({ ...scenario, duration: "1500ms" })));
  expect([cut.virtualTimeNs, cut.pending?.inFlight]).toEqual([1e9, cut.metrics["operations.invoked"] ? 0 : undefined]);
});

const register = {
  version: 1,
  protocol: "lww-register",
  duration: "2s",
  network: { latency: "20ms" },
  expect: { invariants: true },
};
const regular = { clients: 1, rate: "100/s", arrivals: "regular", operations: { read: 1 } };

test("a round trip of 40 ms leaves four operations in flight, which lower no figure", () => {
  const result = run({ ...register, workload: regular });
  expect(result.metrics["availability"]).toBe(1);
  expect(clientRows(result).join()).toMatch(/[34] in flight at the end/);
});

test("operations that a crash in the last moment dooms count as timeouts", () => {
  const { metrics, lowerBounds } = run({ ...register, workload: regular, faults: [{ at: "1950ms", crash: "all" }] });
  expect(metrics["availability"]).toBeLessThan(0.975);
  expect([metrics["latency.maxNs"], lowerBounds?.["latency.max"]]).toEqual([1e9, expect.any(String)]);
});

test("a timeout of a day is not simulated, and the wait is a lower bound", () => {
  const workload = { clients: 1, timeout: "24h", script: [{ at: "1s", client: "c1", read: "k1" }] };
  const { pending, atLeast } = run({ ...register, workload, faults: [{ at: "500ms", crash: "all" }] });
  expect(pending?.unanswered).toBe(1);
  expect(atLeast?.["latency.maxNs"]).toBeLessThan(24 * 3600e9);
});

/** An async node that serves one read at a time. */
async function queueing(serviceMs: number, rate: string, duration: string): Promise<RunResult> {
  const workload = { ...regular, rate, until: "2s", timeout: "1m", retry: false };
  const cwd = folderWith({
    "s.yaml": scenarioText({ ...register, protocol: "./node.js", nodes: 1, duration, workload }),
    "node.js": `import { defineNode } from "splitbrain";
      export default defineNode(async (node) => {
        let last = Promise.resolve();
        node.onRequest("read", () => (last = last.then(() => new Promise((done) => setTimeout(done, ${serviceMs}, null)))));
      });`,
  });
  return JSON.parse((await splitbrain(["run", "s.yaml", "--json", "--no-trace"], { cwd })).stdout);
}

test(
  "an async node's backlog is followed too, and a few pending operations are judged by their age",
  slow,
  async () => {
    expect(ofClients(await queueing(30, "50/s", "2s"))).toEqual(ofClients(await queueing(30, "50/s", "4s")));
    expect(await queueing(1, "50/s", "2s")).toMatchObject({ metrics: { availability: 1 }, pending: { completed: 0 } });
    const stuck = await queueing(60_000, "3/s", "2s");
    // Only the reads at 1/3 s and 2/3 s have waited for more than a second.
    expect([stuck.metrics["availability"], stuck.pending?.unanswered]).toEqual([0, 2]);
  },
);

const paused = (warmup: string) =>
  run({
    ...register,
    duration: "3s",
    workload: { ...regular, warmup, timeout: "5s" },
    faults: [{ at: "500ms", for: "1s", pause: ["n1", "n2", "n3"] }],
    slo: { objective: "99%", latency: "100ms" },
    alerts: [{ name: "Down", expr: "up == 0" }],
    monitoring: { scrapeInterval: "200ms", minOutage: "300ms" },
  });

test("an outage in the warm-up counts nowhere but in its fault's cost, and its alert is no false alarm", () => {
  const { metrics, outages, faults } = paused("2s");
  expect(metrics).toMatchObject({ "slo.attainment": 1, "unavailable.totalNs": 0, "alerts.outages": 0 });
  expect(metrics).toMatchObject({ "alerts.fired": 3, "alerts.falseAlarms": 0, "unavailable.longestNs": 10e6 });
  expect(outages).toEqual([]);
  expect(faults[0]!.unavailableNs).toBeGreaterThanOrEqual(1e9);
});

test("an outage that outlasts the warm-up counts from its end", () => {
  // The nodes resume at 1.5 s, and their first response takes 20 ms.
  expect(paused("1s").metrics).toMatchObject({ "unavailable.totalNs": 520e6, "unavailable.longestNs": 520e6 });
});

test.each(["longest", "total", "worstClient"])("expecting unavailable.%s finds an outage in the warm-up", (metric) => {
  const verdictOf = (limit: string) =>
    run({
      ...register,
      duration: "3s",
      workload: { ...regular, warmup: "2s", timeout: "5s" },
      faults: [{ at: "500ms", for: "1s", pause: ["n1", "n2", "n3"] }],
      expect: { [`unavailable.${metric}`]: limit },
    }).verdict;
  expect(["> 900ms", "< 100ms", "> 1500ms"].map(verdictOf)).toEqual(["pass", "pass", "fail"]);
});
