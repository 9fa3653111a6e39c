import { expect, test } from "vitest";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { apart, during, scripted, simulate, step, wipe, writes } from "./scripted.ts";

test("a restarted follower is behind only by the writes that it missed", () => {
  const ran = scripted("raft", [...writes(2, 10), ...writes(6, 3)], [during(4, 8, { crash: "n3" })]);
  expect([5, 8, 9].map((at) => ran.behind("n3", at))).toEqual([0, 3, 0]);
  expect(ran.impact!.groups[0]!.catchUp!.map(({ behind }) => behind)).toEqual([0, 0, 3]);
});

const compacting = { options: { snapshotEvery: 3 } };

test("compaction loses nothing, and a snapshot carries its writes", () => {
  const ran = scripted("raft", writes(3, 10), [during(1, 6, { crash: "n3" })], compacting);
  expect([ran.lost, ran.copies!.losses, ran.behind("n3", 5), ran.behind("n3", 9)]).toEqual([0, [], 10, 0]);
});

test("compacted writes are lost with the disks, and no replica waits for them", () => {
  const ran = scripted("raft", [...writes(2, 10), ...writes(7, 5)], [wipe(4, "all")], compacting);
  expect([ran.lost, ran.metrics["catchUp.timeNs"]]).toEqual([10, 0]);
  expect(ran.copies!.losses).toMatchObject([{ how: "lostDisk", atNs: 4e9, count: 10 }]);
});

test("a write is lost even if its value is written again", () => {
  expect(scripted("raft", [step(2, "", "write", 5), step(7, "", "write", 5)], [wipe(4, "all")]).lost).toBe(1);
});

test("the report says which stopped nodes have a stranded write", () => {
  const ran = scripted("raft", writes(3, 2, "n1"), [apart(1, 6, "n3"), during(5, Infinity, { crash: ["n1", "n2"] })]);
  expect(ran.remark("writes.lostHow")).toBe("n1 and n2 are down, and no other node has the 2 lost writes");
});

test.each([
  [false, "abandoned", [{ replica: "database-1", writes: 2 }]],
  [true, "rollback", []],
])("with use_pg_rewind %s, a former primary's writes end as %s", (rewinds, how, diverged) => {
  const options = { ttl: 20, loop_wait: 2, retry_timeout: 3, use_pg_rewind: rewinds };
  const ran = scripted("patroni", [...writes(3, 1), ...writes(5.1, 2)], [apart(5, 30, "database-1")], {
    options,
    duration: "45s",
  });
  expect(ran.copies).toMatchObject({ losses: [{ how, nodes: ["database-1"], count: 2 }], diverged });
  expect(ran.behind("database-2", 44)).toBe(0);
});

test("Raft's transactions survive a failover, and are lost with the disks", () => {
  const after = (fault: object) =>
    simulate("raft", { duration: "5s", workload: { rate: "20/s", operations: ["txn"] }, faults: [fault] }).copies!
      .losses;
  expect(after(during(2, 3, { crash: "leader" }))).toEqual([]);
  expect(after(wipe(3, "all"))).toMatchObject([{ how: "lostDisk" }]);
});

test.each([
  ["retention", { retention: "3s", segment: "1s", retentionCheckInterval: "1s" }, /^segment\.deleted/],
  ["transactions", { commit: "transaction" }, /^transaction\./],
])("Kafka loses nothing to %s, even if a broker loses its disk", (_, options, expected) => {
  const names = new Set<string>();
  const event = ({ kind, name }: TraceEvent) => void (kind === "emit" && names.add(name));
  const fields = {
    options,
    roles: { controller: 1, broker: 3 },
    duration: "30s",
    workload: { rate: "5/s", until: "20s" },
    faults: [wipe(12, "broker-2")],
  };
  const ran = simulate("kafka", fields, { sinks: [{ event }] });
  expect([...names]).toContainEqual(expect.stringMatching(expected));
  expect([ran.lost ?? 0, ran.copies!.losses, ran.behind("broker-2", 30)]).toEqual([0, [], 0]);
  expect(ran.behind("broker-2", 12.3)).toBeGreaterThan(0);
});

test("a record that expires before the consumers have joined is lost", () => {
  const options = { retention: "1s", retentionCheckInterval: "1s", groupInitialRebalanceDelay: "8s" };
  const workload = { rate: "5/s", from: "1s", until: "3s" };
  const ran = simulate("kafka", { options, roles: { controller: 1, broker: 3 }, duration: "20s", workload });
  expect(ran.copies!.losses).toMatchObject([{ how: "expired", count: ran.metrics["operations.ok"] }]);
});
