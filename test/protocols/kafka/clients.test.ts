/** The clients that people run: librdkafka, a consumer that blocks, and separate settings for each program. */
import { expect, it } from "vitest";
import { parse, record } from "../wire.ts";

const text = (options: string, rest = ""): string => `version: 1\nprotocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, groupInitialRebalanceDelay: 0s, ${options} }
${rest}`;

// Real librdkafka 2.16, killed while it worked on offset 3 of 10 records, had committed these offsets on Kafka 3.9.1.
it.each([
  ["", 4],
  ["enable.auto.offset.store: false", 3],
  ["maxPollRecords: 3", 6],
])("librdkafka with { %s } has committed offset %i while it processes offset 3", (options, offset) => {
  const sends = Array.from({ length: 10 }, () => "{ at: 1s, client: producer-1, send: k1 }").join(", ");
  const run = record(
    parse(
      text(
        `clientLibrary: librdkafka, autoCommitInterval: 500ms, processingTime: 2s, ${options}`,
        `duration: 8900ms\nworkload: { clients: { producer: 1, consumer: 1 }, script: [${sends}] }`,
      ),
    ),
  );
  expect(run.result.metrics["records.consumed.count"]).toBe(3);
  expect(run.sent<any>("OffsetCommit").at(-1)!.data.offsets).toEqual({ "orders-0": offset });
});

it.each([
  ["clientLibrary: librdkafka", { enableIdempotence: false, isolationLevel: "read_committed", deliveryTimeout: 300e9 }],
  ["clientLibrary: librdkafka, enable.idempotence: true", { maxInFlightRequestsPerConnection: 5 }],
  ["clientLibrary: librdkafka, message.timeout.ms: 1000", { deliveryTimeout: 1e9 }],
  ["producer.request.timeout.ms: 5000", { requestTimeout: 5e9, consumerRequestTimeout: 30e9 }],
  ["fetch.max.wait.ms: 15000", { fetchMaxWait: 15e9, replicaFetchWaitMax: 0.5e9 }],
])("%s sets options", (options, expected) => expect(parse(text(options)).world.options).toMatchObject(expected));

it("a consumer that blocks on an undecodable record processes nothing after it until it is upgraded", () => {
  const sends = [1, 3, 4].map((at) => `{ at: ${at}s, client: producer-1, send: k1 }`).join(", ");
  const processed = (options: string, upgrade = ""): unknown[] => {
    const rest = `duration: 8s
workload: { clients: { producer: 1, consumer: 1 }, script: [${sends}] }
faults: [{ at: 2s, upgrade: producer-1, to: 2 }, ${upgrade}]`;
    const { metrics } = record(parse(text(options, rest))).result;
    return ["completed", "failed", "open"].map((figure) => metrics[`work.records.${figure}`]);
  };
  expect(processed("")).toEqual([1, 2, 0]);
  expect(processed("onUndecodable: block")).toEqual([1, 0, 2]);
  expect(processed("onUndecodable: block", "{ at: 5s, upgrade: consumer-1, to: 2 }")).toEqual([3, 0, 0]);
});

it.each([
  ["one partition goes quiet", "4s k1, 6s k1, 6s k2, 16s k1, 26s k1", 2, "fail"],
  ["all input ends around a window's end", "4s k1, 6s k1, 6s k2, 9900ms k2, 10100ms k1", 0, "pass"],
])("windows are overdue or only waiting when %s", (_, sends, overdue, verdict) => {
  const script = sends.split(", ").map((one) => `{ at: ${one.replace(" ", ", client: producer-1, send: ")} }`);
  const rest = `duration: 35s
workload: { clients: { producer: 1, consumer: 1 }, script: [${script.join(", ")}] }
expect: { windows.delay.max: "< 5s" }`;
  const { result } = record(parse(text("window: 5s", rest), "options.partitions=2"));
  expect([result.metrics["windows.overdue.count"], result.verdict]).toEqual([overdue, verdict]);
  expect(result.metrics["windows.overdue(orders-1).count"] ?? 0).toBe(overdue);
});
