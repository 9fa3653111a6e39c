// @module-tag extended
import { describe, expect, it } from "vitest";
import { assignRanges, assignSticky, withholdMoving } from "../../../protocols/kafka/broker/assignors.ts";
import { protocols } from "../../../protocols/index.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import { run } from "../../runs.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { sampled, slow } from "../../cases.ts";
import { faultsFound } from "../running.ts";
import { parse } from "../wire.ts";

const resultOf = (name: string, ...settings: string[]) => run(parse(bundledScenarios[name]!, ...settings)).result;
const single = (options: string, rest: string, partitions = 1) =>
  run(
    parse(`version: 1
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: ${partitions}, replicationFactor: 1, ${options} }
${rest}`),
  ).result;

it.each(["power-loss", "random-faults", "schema-upgrade"])("kafka/%s passes", (name) => {
  expect(resultOf(`kafka/${name}`).expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
});

describe("the log", () => {
  it.each(["options.flushMessages=1", "faults.0.lose=nothing"])(
    "survives the crash of every broker with %s",
    (setting) => {
      const { metrics, violations } = resultOf("kafka/power-loss", setting);
      expect([metrics["writes.lost"], violations]).toEqual([0, []]);
    },
  );

  it.each([
    ["crash", 2],
    ["isolate", 0],
  ])("after a %s of its only broker counts %i of its two elections as unclean", (fault, unclean) => {
    const { metrics } = single(
      "brokerHeartbeatInterval: 100ms, brokerSessionTimeout: 300ms",
      `duration: 2s\nworkload: { rate: 2/s }\nfaults: [{ at: 500ms, for: 1s, ${fault}: broker-1 }]`,
    );
    expect([metrics["leader.elections.count"], metrics["leader.unclean.count"]]).toEqual([2, unclean]);
  });

  it("deletes records past their retention, and a consumer that comes late skips them", () => {
    const { metrics } = single(
      "retention: 2s, retentionCheckInterval: 1s, groupInitialRebalanceDelay: 0s",
      `duration: 8s
workload:
  clients: { producer: 1, consumer: 0 }
  script: [{ at: 1s, client: producer-1, send: k1 }, { at: 2s, client: producer-1, send: k1 }, { at: 6s, client: producer-1, send: k1 }]
faults: [{ at: 7s, join: consumer-1 }]`,
    );
    expect([metrics["records.skipped.sum"], metrics["records.consumed.count"]]).toEqual([2, 1]);
  });
});

describe("consumers", () => {
  const three = `duration: 8s
workload:
  clients: { producer: 1, consumer: 2 }
  script: [{ at: 1s, client: producer-1, send: k1 }, { at: 2s, client: producer-1, send: k1 }, { at: 4s, client: producer-1, send: k1 }]`;

  it("in different groups each get every record", () => {
    const { metrics } = single("groups: 2", three);
    expect([metrics["records.consumed(group-1).count"], metrics["records.consumed(group-2).count"]]).toEqual([3, 3]);
  });

  it("skip what was sent before they joined if they reset to the latest offset", () => {
    expect(single("groups: 2, autoOffsetReset: latest", three).metrics["records.consumed(group-1).count"]).toBe(1);
  });

  it("lose the records of a poll if they commit first and then crash", () => {
    const result = single(
      "groups: 2, commit: before, processingTime: 1s, staticMembership: true",
      `${three}\nfaults: [{ at: 3500ms, for: 10ms, crash: consumer-1 }]`,
    );
    expect([faultsFound(result), result.metrics["records.skipped(group-1).sum"]]).toEqual([["at least once"], 2]);
  });

  it("drop no punctual record as late when they take over the backlog of a crashed consumer", () => {
    const scenario = `duration: 9s
workload: { clients: { producer: 1, consumer: 2 }, rate: 4/s, arrivals: regular, keys: { count: 2 }, until: 8s }
faults: [{ at: 2s, crash: consumer-2 }]`;
    const group = "groupInitialRebalanceDelay: 100ms, heartbeatInterval: 500ms, sessionTimeout: 4s";
    const { metrics } = single(`${group}, window: 1s`, scenario, 2);
    expect(metrics["partitions.unowned.maxNs"]).toBeGreaterThan(3e9);
    expect([metrics["records.consumed.count"], metrics["records.late.count"]]).toEqual([metrics["operations.ok"], 0]);
  });

  it("leave their partitions unowned if they all crash before the first assignment", () => {
    const scenario = `duration: 5s
workload: { clients: { producer: 1, consumer: 1 }, rate: 2/s, keys: { count: 2 } }
faults: [{ at: 1s, crash: consumer-1 }]
expect: { partitions.unowned.sum: "< 2s" }`;
    const { expectations, metrics } = single("sessionTimeout: 6s", scenario, 2);
    // Lag is first measured a second or two into the run.
    expect(metrics["partitions.unowned.sumNs"]).toBeGreaterThan(2 * 2.5e9);
    expect(expectations.find(({ name }) => name === "partitions.unowned.sum")?.verdict).toBe("fail");
  });

  it("can read everything if they upgrade first, and the registry rejects the schema that would break a replay", () => {
    const faults = "faults=[{ at: 5s, upgrade: consumer-1, to: 3 }, { at: 7s, upgrade: producer-1, to: 3 }]";
    const { metrics } = resultOf("kafka/schema-upgrade", faults, "options.compatibility=BACKWARD_TRANSITIVE");
    expect(metrics["records.undecodable.count"]).toBe(0);
  });
});

describe("expiry", () => {
  const sends = (...seconds: number[]) =>
    seconds.map((at) => `{ at: ${at}s, client: producer-1, send: k1 }`).join(", ");
  const everySecond = `duration: 9s\nexpect: { delivered: off }\nworkload: { until: 9s, clients: { producer: 1, consumer: 0 }, script: [${sends(1, 2, 3, 4, 5, 6, 7, 8)}] }`;

  // The last check is at 8.4 s, when the records up to 5 s have expired. Segments of three begin at 1, 4 and 7 s.
  it.each([
    ["segment: 2500ms", 3],
    ["segmentRecords: 3", 3],
    ["segmentRecords: 1", 5],
    ["segment: 1h", 0],
  ])("with %s deletes %i records, in whole segments", (segment, deleted) => {
    const { metrics, notes = [] } = single(`retention: 3s, retentionCheckInterval: 2100ms, ${segment}`, everySecond);
    expect([metrics["log.deleted.sum"] ?? 0, notes.length]).toEqual([deleted, deleted === 0 ? 1 : 0]);
  });

  it.each([
    ["earliest", { duplicated: 2, skipped: 0, failed: 0 }],
    ["latest", { duplicated: 0, skipped: 1, failed: 0 }],
    ["none", { duplicated: 0, skipped: 0, failed: 1 }],
  ])("of an empty group's offsets makes the next consumer apply %s", (reset, { duplicated, skipped, failed }) => {
    const { metrics } = single(
      `autoOffsetReset: ${reset}, initialOffsets: true, groupInitialRebalanceDelay: 0s, offsetsRetention: 1s, offsetsRetentionCheckInterval: 500ms`,
      `duration: 7s
workload: { clients: { producer: 1, consumer: 1 }, script: [${sends(1, 2, 4)}] }
faults: [{ at: 3s, leave: consumer-1 }, { at: 6s, join: consumer-2 }]`,
    );
    const names = ["offsets.expired", "records.duplicated", "records.skipped", "consumers.failed"];
    expect(names.map((name) => metrics[`${name}.count`])).toEqual([1, duplicated, skipped, failed]);
  });

  it.each([
    ["stays down", "{ at: 900ms, crash: leader(__transaction_state-0) }"],
    ["loses its log", "{ at: 900ms, for: 100ms, crash: leader(__transaction_state-0) }"],
  ])("never ends a transaction whose only coordinator %s, which violates an invariant", slow, (_, fault) => {
    const { result } = run(
      parse(`version: 1
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, replicationFactor: 1, transactional: true, isolationLevel: read_committed, transactionInterval: 5s,
  transactionTimeout: 1s, transactionCleanupInterval: 200ms, brokerHeartbeatInterval: 100ms, brokerSessionTimeout: 300ms, fetchMaxWait: 100ms }
duration: 5s
workload: { clients: { producer: 1, consumer: 0 }, rate: 10/s, keys: { count: 1 }, until: 1s, final: { after: 1s } }
faults: [${fault}]`),
    );
    expect(faultsFound(result)).toContain("no hanging transactions");
  });
});

it.each([
  [12, 5, /5 keys leave 7 of 12 partitions empty/],
  [12, 13, /busiest of 12 partitions 1\.8 times/],
  [12, 24, /^$/],
])("checks the spread of %i partitions with %i keys", (partitions, keys, warning) => {
  const text = `version: 1\nprotocol: kafka\noptions: { partitions: ${partitions}, processingTime: 1ms }\nworkload: { keys: { count: ${keys} } }`;
  expect((parse(text).warnings ?? []).join()).toMatch(warning);
});

describe("assignors", () => {
  const partitions = ["p0", "p1", "p2", "p3", "p4"];

  it("range gives the remainder to the first members", () => {
    expect(assignRanges(partitions, { b: [], a: [] })).toEqual({ a: ["p0", "p1", "p2"], b: ["p3", "p4"] });
  });

  it("cooperative-sticky moves one partition to a new member, in two rounds", () => {
    const owned = { a: ["p0", "p1", "p2"], b: ["p3", "p4"], c: [] };
    const first = withholdMoving(assignSticky(partitions, owned), owned);
    expect(first).toEqual({ a: ["p0", "p1"], b: ["p3", "p4"], c: [] });
    expect(withholdMoving(assignSticky(partitions, first), first)).toEqual({ ...first, c: ["p2"] });
  });
});

describe("with Kafka's defaults", () => {
  const seeds = Array.from({ length: sampled(3, 50) }, (_, at) => at + 1);
  const secondsOf = (name: string, seed: number, ...settings: string[]) => {
    const text = bundledScenarios[name]!.replace(/^experiment:\n(  .*\n)+/m, "");
    const { metrics } = run(parse(text, `seed=${seed}`, ...settings)).result;
    return (metric: string): number => Math.round((metrics[`${metric}.maxNs`] as number) / 1e8) / 10;
  };
  const within = (min: number, max: number) => (value: number) => value >= min && value <= max;

  it.each(seeds)("a stuck follower leaves the ISR after 30 to 45 s (seed %i)", (seed) => {
    const of = secondsOf("experiments/kafka-isr-shrink", seed, "options.replicaLagTimeMax=30s");
    expect(of("isr.shrinkTime")).toSatisfy(within(30, 45));
  });

  it.each(seeds)("a broker's crash is detected after 7 to 9 s, and a consumer's after 42 to 45 s (seed %i)", (seed) => {
    const of = secondsOf("experiments/kafka-crash-detection", seed, "options.sessionTimeout=45s");
    expect(of("broker.detection")).toSatisfy(within(7, 9));
    expect(of("consumer.detection")).toSatisfy(within(42, 45));
  });
});

it.each([
  ["replicationFactor: 4", /has only 3 brokers/],
  ["transactional: true, acks: 1", /transactions need idempotence/],
  ["sessionTimeout: 2s", /must be longer than heartbeatInterval/],
  ["offsetsTopicReplicationFactor: 4", /has only 3 brokers/],
  ["acks: 1, enableIdempotence: true", /refuses enableIdempotence: true with acks: 1/],
  ["retries: 0, enable.idempotence: true", /refuses enableIdempotence: true with retries: 0/],
  ["maxInFlightRequestsPerConnection: 6, enableIdempotence: true", /refuses .* more than 5 requests/],
  ["deliveryTimeout: 30s", /shorter than linger \+ requestTimeout/],
  ["session.timeout.ms: 5999", /group\.min\.session\.timeout\.ms/],
  ["sessionTimeout: 31m", /group\.max\.session\.timeout\.ms/],
  ["transactional: true, transactionTimeout: 16m", /transaction\.max\.timeout\.ms/],
])("rejects the options %s", (options, message) => {
  expect(() => parse(`version: 1\nprotocol: kafka\noptions: { ${options} }`)).toThrow(message);
});

it.each([
  ["deliveryTimeout: 30005ms", []],
  ["requestTimeout: 5m", []],
  ["sessionTimeout: 5s", [/group\.min\.session\.timeout\.ms/]],
  ["acks: 1", [/idempotence is off/]],
  ["maxInFlightRequestsPerConnection: 6", [/idempotence is off/]],
  ["maxInFlightRequestsPerConnection: 6, enableIdempotence: false", []],
])("warns about the options %s only if Kafka's producer would", (options, warnings) => {
  const result = single(options, "duration: 100ms");
  expect(result.warnings ?? []).toEqual(warnings.map((pattern) => expect.stringMatching(pattern)));
});

describe("a hunt", () => {
  const unsafe = [
    ["acks", '"0"', "delivered"],
    ["acks", '"1"', "delivered"],
    ["minInsyncReplicas", "1", "leader completeness"],
    ["uncleanLeaderElectionEnable", "true", "leader completeness"],
    ["eligibleLeaderReplicas", "false", "leader completeness"],
    ["enableIdempotence", "false", "no duplicates"],
  ];

  it.each(unsafe.slice(0, sampled(3, unsafe.length)))("finds what %s=%s gives up: %s", slow, (option, value, by) => {
    const plan = { ...swarmPlan("kafka", protocols), overrides: [{ path: `options.${option}`, value }] };
    const isCaught = (seed: number) =>
      faultsFound(run(swarmScenario(plan, { index: 0, seed }, protocols), { purpose: "search" }).result).includes(by);
    expect(Array.from({ length: 200 }, (_, at) => at + 1).some(isCaught)).toBe(true);
  });
});
