/** A newcomer's first guess is refused with the line to write, and that line is accepted. */
import { expect, test } from "vitest";
import { bundledContext } from "../bundled.ts";
import { mistakesIn } from "../support.ts";

const errorsOf = (text: string): string[] =>
  mistakesIn(`version: 2\n${text}`, bundledContext).map(({ message, hint = "" }) => `${message} ${hint}`);

const sweep = (metric: string): string => `experiment: { measure: [${metric}] }`;

test.each([
  ["protocol: etcd\nnodes: 5\nzones: { a: 3, b: 2 }", "nodes: 5\nzones: { a: 3, b: 2 }", "nodes: { a: 3, b: 2 }"],
  ["protocol: etcd\nnodes: { a: 3 }\nfaults: [{ at: 10s, crash: a }]", /a(?= }])/, "zone(a)"],
  ["protocol: kafka\noptions: { brokers: 4 }", /options.*/, "roles: { broker: 4 }"],
  ["protocol: kafka\nfaults: [{ at: 10s, crash: broker }]", "broker", "random(broker)"],
  ['protocol: raft\nexpect: { leaders: "<= 1" }', /leaders.*"/, "invariants: true"],
  [`protocol: kafka\n${sweep("consumer.lag")}`, "consumer.lag", "consumer.lag.max"],
  [`protocol: kafka\n${sweep("duplicates")}`, "duplicates", "records.duplicated.count"],
  [`protocol: patroni\n${sweep("failover")}`, "failover", "failover.time"],
  [
    `protocol: cassandra\nnodes: { eu: 3, asia: 3 }\nworkload: { clients: 2, rate: 5/s }\n${sweep("availability@during.asia")}`,
    "rate: 5/s",
    "at: { eu: 1, asia: 1 }",
  ],
  ['protocol: etcd\nexpect: { reads.stale: "== 0" }', "reads.stale", "staleness.share"],
  ["protocol: raft\nduration: 10s\nexpect: { converged: { within: 11s } }", "duration: 10s", "duration: 21s"],
  ["protocol: quorum-store\noptions: { conflicts: siblings }", /quorum[^]*/, "quorum-store-siblings"],
  ["protocol: primary-backup\nworkload: { operations: { write: 1 } }", "primary-backup", "primary-backup-kv"],
  [
    "protocol: primary-backup\nworkload: { script: [{ at: 1s, client: c1, write: x }] }",
    "primary-backup",
    "primary-backup-kv",
  ],
  [
    "protocol: raft\nfaults: [{ at: 2s, cut: [leader, follower] }]",
    /cut.*follower]/,
    "flaky: { link: [leader, follower], loss: 100% }",
  ],
  ["protocol: rabbitmq", "protocol: rabbitmq", "protocol: work-queue"],
  ["protocol: redis-cluster", "protocol: redis-cluster", "protocol: redis-sentinel"],
])("%j", (text, wrong, right) => {
  expect(errorsOf(text)).toEqual([expect.stringContaining(right)]);
  expect(errorsOf(text.replace(wrong, right))).toEqual([]);
});

test("a node's number leads to that node, and `delay` to `slow`", () => {
  expect(errorsOf("protocol: cassandra\nfaults: [{ at: 10s, crash: node2 }]")[0]).toContain("did you mean `n2`?");
  expect(errorsOf("protocol: patroni\nfaults: [{ at: 10s, crash: node2 }]")[0]).toContain("`database-2`?");
  expect(errorsOf("protocol: etcd\nfaults: [{ at: 10s, for: 5s, delay: leader, by: 1s }]")).toEqual([
    expect.stringContaining("slow: {"),
  ]);
});

test("an unknown system leads to the real program, and not to a list of protocols", () => {
  const [error] = errorsOf("protocol: clickhouse");
  expect(error).toContain("services: { clickhouse: { count: 3, command: COMMAND } }");
  expect(error).not.toContain("lww-register");
});

test("suggestions leave out the metrics that the protocol cannot have", () => {
  expect(errorsOf(`protocol: raft\n${sweep("lag")}`).join()).toContain("follower.lag");
  expect(errorsOf(`protocol: lww-register\n${sweep("lag")}`).join()).not.toContain("follower.lag");
  expect(errorsOf('protocol: lww-register\nexpect: { election: "< 1s" }').join()).not.toContain("election.time");
});
