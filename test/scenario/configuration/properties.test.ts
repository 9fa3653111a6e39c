// @module-tag core
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { readProperties } from "../../../sim/configuration/formats/properties-file.ts";

const pairs = (text: string) => readProperties(text).map(({ name, value }) => [name, value]);

describe("a properties file", () => {
  it.each(["a.b=1", "a.b = 1 ", "\ta.b:1", "a.b 1", "a.\\\n   b=1", "#x=\\\r\n! y\ra.b=\\u0031\r\n", "a.b=1\\\n"])(
    "reads %j as java.util.Properties specifies",
    (text) => expect(pairs(text)).toEqual([["a.b", "1"]]),
  );

  it("keeps escaped separators, and continues a line only after an odd number of backslashes", () => {
    expect(pairs("a\\=b=c=d\\\\\ne=f, \\\n  # g\nh")).toEqual([
      ["a=b", "c=d\\"],
      ["e", "f, # g"],
      ["h", ""],
    ]);
  });

  it("gives ordered places inside the text, whatever that is", () => {
    const texts = fc.string({ unit: fc.constantFrom(..."ab=: \\\n\r#u0") });
    fc.assert(
      fc.property(texts, (text) => {
        const places = [0, ...readProperties(text).flatMap(({ from, to }) => [from, to]), text.length];
        expect(places).toEqual(places.toSorted((a, b) => a - b));
      }),
    );
  });
});

function parse(options: string, files: { [name: string]: string } = {}, ...settings: string[]) {
  return parseScenario(`version: 1\nprotocol: kafka\noptions: { ${options} }`, {
    file: "s.yaml",
    protocols: (name) => protocols[name],
    protocolNames: ["kafka"],
    files: (name) => files[name],
    overrides: settings.map((setting) => ({ path: setting.split("=")[0]!, value: setting.split("=")[1]! })),
  });
}

describe("Kafka's properties", () => {
  it.each([
    ["acks: -1", { acks: "all" }],
    ["acks: ALL, max.poll.interval.ms: 60000", { acks: "all", maxPollInterval: 60e9 }],
    ["log.retention.minutes: 2, log.retention.hours: 1", { retention: 120e9 }],
    ["enable.auto.commit: false, commit: before", { commit: "before" }],
    ["log.flush.interval.messages: 9223372036854775807", { flushMessages: 0 }],
    ["session.timeout.ms: 4000, group.min.session.timeout.ms: 1000", { sessionTimeout: 4e9 }],
    [
      "partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
      { partitionAssignmentStrategy: "cooperative-sticky" },
    ],
  ])("%s sets options", (options, expected) => expect(parse(options).world.options).toMatchObject(expected));

  it("come from files, then the scenario, then overrides", () => {
    const files = { a: "linger.ms=1\nretention.ms=1\nproducer.retries=7\nmax.poll.records=1" };
    const { world } = parse(
      "properties: a, linger: 2ms, retention: 2s, max.poll.records: 2",
      files,
      "options.retention.ms=3",
      "options.maxPollRecords=3",
      "metadata.max.age.ms=4",
      "options.metadata.heartbeat=5ms",
    );
    expect(world.options).toMatchObject({
      retries: 7,
      linger: 2e6,
      retention: 3e6,
      maxPollRecords: 3,
      metadataMaxAge: 4e6,
      metadata: { heartbeat: 5e6 },
    });
  });

  it("that are not modelled are named, and their values stay out of the scenario's text", () => {
    const files = {
      a: "ssl.key.password=hunter2\nmax.poll.record=1\nrequest.timeout.ms=1000",
      b: "request.timeout.ms=2000",
    };
    const { warnings, source } = parse("properties: [a, b], retention.bytes: 1", files);
    expect(warnings).toEqual([
      "a: max.poll.record has no effect; did you mean max.poll.records?",
      "the model has one requestTimeout, so request.timeout.ms=2000 in b overrides request.timeout.ms=1000 in a",
      "a: not modelled, so without effect: ssl.key.password",
      "not modelled, so without effect: retention.bytes",
    ]);
    expect(source).toBe(
      "version: 1\nprotocol: kafka\noptions: { requestTimeout: 2000ms }\nnetwork:\n  transport: tcp-on-loss\n",
    );
  });

  it.each([
    ["properties: a", "\nlinger.ms=5 # short", /a:2:1: `linger.ms` must be a whole number of milliseconds/],
    ["properties: a", "num.partitions=1000", /a:1:1: .*the maximum is 256/],
    ["properties: a", '{ "acks": 1 }', /a:1:1: expected a property/],
    ["properties: b", "", /`b` was not found/],
    ["min.insync.replica: 2", "", /did you mean `min.insync.replicas`/],
    ["min.insync.replicas: 2, minInsyncReplicas: 3", "", /set the same option/],
  ])("%s with the file %j is an error", (options, a, message) => expect(() => parse(options, { a })).toThrow(message));
});
