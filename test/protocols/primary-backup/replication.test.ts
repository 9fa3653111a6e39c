// @module-tag extended
/** The replication modes against what the MySQL, Redis and Patroni manuals say. */
import { describe, expect, it } from "vitest";
import { run } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";
import { load } from "../running.ts";
import { longestGap, observe } from "./history.ts";

const cluster = (options: string, faults: string, databases = 3): string => `
version: 1
protocol: primary-backup
options: { ${options} }
roles: { controller: 3, database: ${databases} }
duration: 10s
network: { latency: 1ms }
workload: { clients: 2, rate: 20/s, arrivals: regular, keys: { count: 1 }, operations: { add: 1 }, from: 500ms, until: 8s }
faults: [${faults}]
expect: { invariants: true }
`;
const bundled = (name: string): string => load(`scenarios/${name}.yaml`).source;
const seconds = (nanoseconds: number): number => nanoseconds / 1e9;

describe("asynchronous replication", () => {
  it.each(["100ms", "1s"])("loses only the writes in flight, with a heartbeat of %s", slow, (heartbeat) => {
    const { lost } = observe(
      cluster(
        `replication: asynchronous, fencing: false, heartbeat: ${heartbeat}, deadAfter: 2s`,
        "{ at: 2s, for: 7s, isolate: database-1 }, { at: 2s, for: 7s, crash: database-1 }",
      ),
      { duration: "12s", "network.links": "[{ from: database-1, to: [database-2, database-3], latency: 200ms }]" },
    );
    expect(lost.length).toBe(4); // 200 ms at 20 writes per second
  });

  it("recovers from reordered and lost messages without waiting for a heartbeat", () => {
    const { acknowledged, lost } = observe(
      cluster(
        "replication: asynchronous, fencing: false, heartbeat: 2s, deadAfter: 3s",
        "{ at: 1s, for: 200ms, block: { from: database-1, to: database-2 } }, { at: 1500ms, crash: database-1 }",
        2,
      ),
      {
        duration: "18s",
        "network.latency": "1ms..20ms",
        "workload.rate": "200/s",
        "workload.until": "1400ms",
        "workload.final": "{ after: 13s }",
      },
    );
    expect([acknowledged.length, lost.length]).toEqual([179, 0]); // one write every 5 ms, from 505 ms to 1,395 ms
  });
});

describe("semi-synchronous replication", () => {
  const backupsDown = "{ at: 2s, for: 3s, crash: [database-2, database-3] }";

  it("blocks until a backup returns if there is no timeout", () => {
    expect(longestGap(observe(cluster("replication: semi-synchronous", backupsDown)).acknowledged)).toBeGreaterThan(3);
  });

  it("falls back after the timeout, resumes when a backup has caught up, and can fall back again", () => {
    const faults = `${backupsDown}, { at: 6s, for: 1500ms, crash: [database-2, database-3] }`;
    const { result, acknowledged } = observe(cluster("replication: semi-synchronous, semiSyncTimeout: 700ms", faults));
    expect(result.metrics["replication.fallbacks.count"]).toBe(2);
    expect(longestGap(acknowledged)).toBeCloseTo(0.7 + 0.05, 1); // the timeout, plus the interval between writes
  });

  it("loses exactly the writes that were acknowledged between the fallback and the crash", () => {
    const { result, acknowledged, lost } = observe(bundled("primary-backup/semi-sync-fallback"));
    const degraded = acknowledged.filter(({ returnedAt }) => seconds(returnedAt) > 4 && seconds(returnedAt) < 6.1);
    expect(lost).toEqual(degraded);
    expect(result.metrics["writes.lost"]).toBe(lost.length);
  });

  it("warns about a timeout that has no effect", () => {
    const { warnings } = run(cluster("semiSyncTimeout: 1s", ""), {
      set: { duration: "1s", workload: "{ clients: 0 }" },
    });
    expect(warnings).toEqual([expect.stringContaining("`semiSyncTimeout` has no effect with `replication: majority`")]);
  });
});

describe("a synchronous standby", () => {
  const standbyDown = "{ at: 2s, for: 3s, crash: database-2 }";

  it("is replaced by another backup, which can then be promoted", () => {
    const faults = "{ at: 2s, crash: database-2 }, { at: 4s, crash: database-1 }";
    const { result, acknowledged, lost } = observe(cluster("replication: synchronous-standby", faults));
    expect([result.metrics["failovers.count"], lost.length]).toEqual([1, 0]);
    expect(seconds(acknowledged.at(-1)?.returnedAt ?? 0)).toBeGreaterThan(7.9);
  });

  it("is dropped if no backup is left, unless the mode is strict", () => {
    const gap = (mode: string): number =>
      longestGap(observe(cluster(`replication: ${mode}`, standbyDown, 2)).acknowledged);
    expect(gap("synchronous-standby")).toBeLessThan(1);
    expect(gap("synchronous-standby-strict")).toBeGreaterThan(3);
  });

  it("is not promoted after the primary has continued without it", () => {
    const faults = "{ at: 2s, for: 2s, crash: database-2 }, { at: 3500ms, for: 3s, crash: database-1 }";
    const { acknowledged, lost } = observe(cluster("replication: synchronous-standby", faults, 2));
    expect(lost).toEqual([]);
    expect(longestGap(acknowledged)).toBeGreaterThan(3);
  });

  it("keeps the writes that semi-synchronous replication loses when two databases crash", slow, () => {
    const source = bundled("primary-backup/synchronous-standby");
    expect(observe(source).lost).toEqual([]);
    const { lost } = observe(source, { "options.replication": "semi-synchronous" });
    expect(lost.length).toBeGreaterThan(50);
    expect(lost.filter(({ returnedAt }) => seconds(returnedAt) < 2 || seconds(returnedAt) > 3.1)).toEqual([]);
  });
});

it("reads succeed while synchronous writes are blocked, and do not see those writes", () => {
  const { operations } = observe(cluster("replication: synchronous", "{ at: 2s, for: 3s, crash: database-3 }"), {
    workload: `{ clients: 3, final: { after: 1s }, script: [
      { at: 1s, client: c1, add: k }, { at: 3s, client: c2, add: k }, { at: 3500ms, client: c3, read: k }] }`,
  });
  expect(operations.find(({ f }) => f === "read")).toMatchObject({ outcome: "ok", output: [1] });
});

it(
  "the Redis outage is a split brain: after the promotion, three clients keep their writes and two lose them",
  slow,
  () => {
    const { acknowledged, lost } = observe(bundled("outages/redis-sentinel-2013"));
    const clientsBetween = (writes: typeof lost, from: number, to: number): string[] => {
      const during = writes.filter(({ invokedAt }) => seconds(invokedAt) > from && seconds(invokedAt) < to);
      return [...new Set(during.map(({ client }) => client))].sort();
    };
    const kept = acknowledged.filter((write) => !lost.includes(write));
    expect(clientsBetween(lost, 1, 7)).toEqual(["c1", "c2", "c3", "c4", "c5"]);
    expect(clientsBetween(lost, 10, 16)).toEqual(["c1", "c2"]);
    expect(clientsBetween(kept, 10, 16)).toEqual(["c3", "c4", "c5"]);
  },
);

it("the other controllers finish a failover if the one that began it crashes", () => {
  const { expectations } = run({
    protocol: "primary-backup",
    roles: { controller: 3, database: 3 },
    duration: "12s",
    workload: { rate: "10/s" },
    faults: [
      { at: "2s", crash: "role(primary)" },
      { when: "primary.lost", after: "1ms", crash: "emitter" },
    ],
  } as never);
  expect(expectations.find(({ name }) => name === "progress")?.verdict).toBe("pass");
});
