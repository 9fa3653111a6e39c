/** `failover.time`, against the events of the run, and the election metrics that miss a failover. */
import { expect, test } from "vitest";
import { seconds } from "../../sim/kernel/time.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { bundledContext } from "../scenario/bundled.ts";

function observed(protocol: string, faults: string, rest = "duration: 6s") {
  const text = `version: 2\nprotocol: ${protocol}\nworkload: { rate: 20/s }\nfaults: [${faults}]\n${rest}`;
  const emitted: { name: string; time: number }[] = [];
  const event = ({ kind, name, time }: TraceEvent) => void (kind === "emit" && emitted.push({ name, time }));
  const { result } = run(parseScenario(text, bundledContext), { sinks: [{ event }] });
  const after = (name: string, atS: number) =>
    emitted.filter((one) => one.name === name && one.time > seconds(atS)).map(({ time }) => time - seconds(atS));
  return { result, after, failoverNs: result.metrics["failover.timeNs"] };
}

test.each([
  ["raft", "crash: leader", "election.won"],
  ["raft", "for: 2s, partition: [[leader, follower], rest]", undefined],
  ["raft", "for: 2s, partition: [rest, leader]", "election.won"],
  ["viewstamped", "pause: primary", "election.won"],
  ["primary-backup", "crash: master", "primary.promoted"],
  ["primary-backup", "isolate: leader", "primary.promoted"],
  ["sharded-transactions", "crash: leader(shard-2)", "shard-2/election.won"],
])("%s with %s", slow, (protocol, fault, event) => {
  const { after, failoverNs } = observed(protocol, `{ at: 2s, ${fault} }`);
  if (event === undefined) expect(failoverNs).toBeNull();
  // Other shards may lose their leader with the same node.
  else if (event.includes("/")) expect(failoverNs).toBeGreaterThanOrEqual(after(event, 2)[0]!);
  else expect(failoverNs).toBe(after(event, 2)[0]!);
});

test("an election that a returning follower causes is no failover", () => {
  const { after, failoverNs } = observed("raft", "{ at: 2s, for: 2s, isolate: follower }");
  expect(after("election.won", 4)).not.toEqual([]);
  expect(failoverNs).toBeNull();
});

test("a fault that the leader survived is not blamed for a later failover", () => {
  const { after, failoverNs } = observed("raft", "{ at: 2s, for: 20ms, pause: leader }, { at: 4s, crash: leader }");
  expect(failoverNs).toBe(after("election.won", 4)[0]!);
});

test.each([
  ["block: { from: database-1, to: [database-2, database-3] }", 4],
  ["slow: { nodes: database-1, by: 5ms }", 4],
  // Its lease is running out when it crashes.
  ["block: { from: database-1, to: role(controller) }", 3.8],
])("after %s, the failover of a primary that then crashes begins at %ds", (fault, atS) => {
  const faults = `{ at: 3800ms, ${fault} }, { at: 4s, crash: database-1 }`;
  const rest = "duration: 7s\nroles: { controller: 3, database: 3 }\noptions: { replication: asynchronous }";
  const { after, failoverNs } = observed("primary-backup-kv", faults, rest);
  expect(failoverNs).toBe(after("primary.promoted", atS)[0]!);
});

test("a failover that never ends is a lower bound, and fails a limit", () => {
  const rest = 'duration: 6s\nexpect: { failover.time: "< 1s" }\nguarantees: off';
  const { result } = observed("raft", "{ at: 2s, crash: [leader, follower] }", rest);
  expect(result.expectations.at(-1)).toMatchObject({ verdict: "fail", detail: expect.stringContaining("4s or more") });
});

test("Kafka's failover waits for the broker's session, and its election.time decides nothing", () => {
  const rest = 'duration: 20s\nexpect: { election.time: "< 5s" }';
  const { result, after, failoverNs } = observed("kafka", "{ at: 5s, crash: leader }", rest);
  expect(failoverNs).toBe(after("leader.elected", 5)[0]!);
  // The session lasts 9 s from the last heartbeat, which is at most 2 s old.
  expect(failoverNs).toBeGreaterThan(seconds(7));
  expect(result.expectations.find(({ name }) => name === "election.time")).toMatchObject({
    verdict: "unknown",
    detail: expect.stringContaining("failover.time"),
  });
});

test("a limit on leader.changes keeps its verdict after a promotion, and names failovers.count", () => {
  const rest = 'duration: 6s\nexpect: { leader.changes: "== 1" }';
  const { result } = observed("primary-backup", "{ at: 2s, crash: primary }", rest);
  expect(result.verdict).toBe("pass");
  expect(result.remarks!.map(({ text }) => text)).toContainEqual(expect.stringContaining("`failovers.count`"));
});
