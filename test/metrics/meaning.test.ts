// @module-tag extended
/** Metrics of whole runs, each against a figure that is taken from the trace or the scenario. */
import { describe, expect, test } from "vitest";
import { slow } from "../cases.ts";
import { traced } from "./traced.ts";

const S = 1e9;
const DATABASES = "protocol: primary-backup-kv\nroles: { controller: 3, database: 3 }";

describe("writes.lost counts writes whose keys were overwritten later", () => {
  test("after a rollback in a replica set", () => {
    const { metrics, named } = traced(`protocol: replica-set
options: { w: 1, electionTimeout: 2s, heartbeatInterval: 500ms }
duration: 12s
workload: { clients: 2, rate: 10/s, from: 1s, keys: { count: 1 } }
faults: [{ at: 3s, for: 5s, isolate: leader }]`);
    const rolledBack = new Set(named("rollback").flatMap(({ data }) => data.writes));
    const lost = named("write", "ok").filter(({ operation }) => rolledBack.has(operation));
    expect(lost.length).toBeGreaterThan(3);
    expect(metrics["writes.lost"]).toBe(lost.length);
  });

  test("after an asynchronous failover", () => {
    const { metrics, named } = traced(`${DATABASES}
options: { replication: asynchronous }
duration: 8s
workload: { clients: 2, rate: 20/s, from: 1s, keys: { count: 1 }, operations: { write: 1 } }
faults: [{ at: 2s, block: { from: database-1, to: [database-2, database-3] } }, { at: 3s, crash: database-1 }]`);
    const received = new Set(named("Append", "deliver").map(({ message }) => message));
    const appends = named("Append", "send").filter(({ message }) => received.has(message));
    const replicated = new Set(appends.flatMap(({ data }) => data.entries.map(({ id }: { id: number }) => id)));
    const lost = named("write", "ok").filter(({ operation, time }) => time < 4 * S && !replicated.has(operation));
    expect(lost.length).toBeGreaterThan(3);
    expect(metrics["writes.lost"]).toBe(lost.length);
  });

  test.each(["raft", "multi-paxos"])("after %s has lost every disk", (protocol) => {
    const { metrics, named } = traced(`protocol: ${protocol}
duration: 6s
workload: { clients: 1, rate: 10/s, from: 1s, keys: { count: 1 }, operations: { write: 1 } }
faults: [{ at: 3s, for: 500ms, crash: all, lose: disk }]
expect: { invariants: off }`);
    expect(metrics["writes.lost"]).toBe(named("write", "ok").filter(({ time }) => time < 3.1 * S).length);
  });
});

describe("replication.lag", () => {
  const lagOf = (options: string, faults: string) =>
    traced(`${DATABASES}
options: { replication: asynchronous, ${options} }
duration: 8s
workload: { clients: 1, rate: 50/s, arrivals: regular, from: 1s, operations: { write: 1 } }
faults: [${faults}]`).metrics["replication.lag.maxNs"]! / S;

  test("includes the time to apply", slow, () => {
    expect(lagOf("readFrom: backups, applyLag: 2s", "")).toBeCloseTo(2, 1);
    expect(lagOf("readFrom: backups, applyLag: 5ms", "")).toBeLessThan(0.02);
  });

  test.each(["isolate", "pause", "crash"])("grows during `%s` of one backup of two", (kind) => {
    expect(lagOf("", `{ at: 2s, for: 3s, ${kind}: database-3 }`)).toBeCloseTo(3, 0);
  });
});

test.each([
  ["raft", "pause: followers"],
  ["multi-paxos", "pause: followers"],
  ["replica-set", "pause: followers"],
  ["raft", "clog: all"],
  ["raft", "block: { from: followers, to: leader }"],
])("%s has no leader for as long as `%s` lasts", (protocol, fault) => {
  const { metrics } = traced(`protocol: ${protocol}\nduration: 8s\nfaults: [{ at: 2s, for: 4s, ${fault} }]`);
  expect(metrics["election.time.maxNs"]! / S).toBeCloseTo(4, 0);
});

describe("the time to detect", () => {
  const detections = (protocol: string, faults: string) => {
    const { result, named } = traced(`${protocol}
duration: 6s
workload: { rate: 20/s }
expect: { invariants: true }
faults: [${faults}]`);
    return { times: result.faults.map(({ detectionNs }) => detectionNs), named };
  };

  test("belongs to the crash of the leader, and not to the faults beside it", () => {
    const beside = "{ at: 0s, slow: { nodes: all, by: 1ms } }, { at: 1s, diskSlow: { nodes: all, by: 1ms } }";
    const { times, named } = detections("protocol: raft", `${beside}, { at: 2s, for: 2s, crash: leader }`);
    const election = named("election.started").find(({ time }) => time > 2 * S)!;
    expect(times).toEqual([null, null, election.time - 2 * S]);
  });

  test("belongs to a crash although the failover's events name nodes that another fault affects", () => {
    const faults = "{ at: 1s, slow: { nodes: all, by: 1ms } }, { at: 2s, for: 2s, crash: role(primary) }";
    const { times, named } = detections(DATABASES, faults);
    expect(times).toEqual([null, named("primary.lost")[0]!.time - 2 * S]);
  });

  test("is missing if only the nodes' return shows the fault", () => {
    expect(detections("protocol: raft", "{ at: 2s, for: 2s, crash: all }").times).toEqual([null]);
  });

  test("is not the time until a replica serves its next read", () => {
    const protocol = `${DATABASES}\noptions: { readFrom: any }`;
    expect(detections(protocol, "{ at: 2s, slow: { nodes: database-2, by: 1ms } }").times).toEqual([null]);
  });
});
