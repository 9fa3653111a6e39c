/** Our readers against the real systems' own. Each table says where its expected values come from. */
import { expect, test } from "vitest";
import { clusterOf } from "../../../sim/app/assess/cluster.ts";
import { setupLines } from "../../../sim/cli/assess/words.ts";
import { described } from "../../app/described.ts";
import { loadPreset } from "./support.ts";

const withFile = (preset: string, file: string) => loadPreset(preset, "options: { properties: file }", { file });

const ANCHORS = `x-on: &on { synchronous_mode: true, ttl: 50, postgresql: { use_pg_rewind: true } }
x-site: &site { ttl: 60 }
scope: s
bootstrap:
  dcs:
`;

// As PyYAML 6.0.3 loads them. A line is that of the winning key.
test.each([
  ["a key before the merge wins", "synchronous_mode: false\n    <<: *on", "synchronous_mode", "off", 6],
  ["a key after the merge wins", "<<: *on\n    ttl: 70", "ttl", 70, 7],
  ["the first of several maps wins", "<<: [*site, *on]", "ttl", 60, 2],
  ["the last of two merge keys wins", "<<: *on\n    <<: *site", "ttl", 60, 2],
  ["a repeated key replaces a map", "<<: *on\n  dcs: { ttl: 44 }", "synchronous_mode", "off", undefined],
  ["a merge is shallow", "<<: *on\n    postgresql: { use_slots: true }", "use_pg_rewind", false, undefined],
  ["a quoted key does not merge", '"<<": *site', "ttl", 30, undefined],
])("%s", (_, text, option, value, line) => {
  const { configuration, warnings = [] } = withFile("patroni", `${ANCHORS}    ${text}`);
  const setting = configuration!.settings.find((candidate) => candidate.option === option)!;
  expect([setting.value, setting.line]).toEqual([value, line]);
  expect(warnings.join()).not.toContain("more than once");
});

test("a Kubernetes variable may get its name from a merge", () => {
  const text = 'x: &v { name: ETCD_ELECTION_TIMEOUT, value: "1500" }\nenv: [{ <<: *v, value: "2500" }]';
  expect(withFile("etcd", text).world.options["election-timeout"]).toBe(2500);
});

test.each([
  ["a: { <<: *missing }", "needs a map"],
  ["a: &a { <<: *a }", "contains it"],
])("%s is refused with its line", (text, problem) => {
  expect(() => withFile("patroni", `scope: s\n${text}`)).toThrow(new RegExp(`file:2[^]*${problem}`));
});

// The properties of Patroni 4.1.6's class `Tags`, for these tags as PyYAML loads them.
test.each([
  ["sync_priority: 0", false, true],
  ['sync_priority: "-1"', false, true],
  ["sync_priority: 2", false, false],
  ["nosync: false, sync_priority: 0", false, false],
  ["nofailover: false, failover_priority: 0", false, false],
  ["failover_priority: 0, nofailover: no", false, false],
  ["nofailover: true, failover_priority: 5", true, false],
  ["nofailover: null, failover_priority: 0", true, false],
  ['nofailover: "false"', true, false],
  ["nosync: 'no'", false, true],
  ["nofailover: 0", false, false],
  ['nofailover: "0"', true, false],
  ["nofailover: Off", false, false],
  ["nofailover: n", true, false],
  ["failover_priority: 0.4", true, false],
  ["failover_priority: false", false, false],
])("the tags { %s }", (tags, nofailover, nosync) => {
  const inFile = withFile("patroni", `name: a\ntags: { ${tags} }`);
  const inline = loadPreset("patroni", `options: { tags: { ${tags} } }`);
  for (const { world } of [inFile, inline]) {
    const member = (world.options["members"] as any)?.["database-2"];
    expect([member?.nofailover ?? false, member?.nosync ?? false]).toEqual([nofailover, nosync]);
  }
});

// patroni/postgresql/rewind.py applies `bool` to the value.
test('use_pg_rewind: "false" is true', () => {
  expect(withFile("patroni", 'name: a\npostgresql: { use_pg_rewind: "false" }').world.options["use_pg_rewind"]).toBe(
    true,
  );
});

// Kafka's metadata.log.segment.ms and etcd's grpc-keepalive-timeout are settings of their own.
test.each([
  ["kafka", "KAFKA_METADATA_LOG_SEGMENT_MS", []],
  ["kafka", "KAFKA_CFG_MIN_INSYNC_REPLICAS", ["min.insync.replicas"]],
  ["etcd", "ETCD_GRPC_KEEPALIVE_TIMEOUT", []],
  ["patroni", "CACHE_TTL", []],
  ["patroni", "PATRONI_TTL", ["ttl"]],
])("in a file for %s, %s is matched by its whole name", (preset, variable, unread) => {
  const { findings } = withFile(preset, `services: { a: { environment: { ${variable}: $X } } }`).configuration!;
  expect(findings.flatMap((finding) => (finding.type === "unread" ? finding.name : []))).toEqual(unread);
});

// etcd's `FlagToEnv` puts a flag's name in upper case.
test("etcd reads no variable in lower case", () => {
  const text = "services: { a: { environment: { ETCD_ELECTION_TIMEOUT: 2000, etcd_snapshot_count: 7 } } }";
  expect(withFile("etcd", text).world.options).toMatchObject({ "election-timeout": 2000, "snapshot-count": 10_000 });
});

// Kafka's documentation: the default is 3, and "internal topic creation will fail" on a smaller cluster.
test.each([
  [2, "", true],
  [2, "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2", false],
  [3, "", false],
])("assess on %d brokers with { %s } says whether the offsets topic fits", (brokers, variable, isUnfit) => {
  const broker = `{ image: apache/kafka, environment: { KAFKA_PROCESS_ROLES: "broker,controller", ${variable} } }`;
  const services = Array.from({ length: brokers }, (_, at) => `k${at}: ${broker}`);
  const { cluster } = described({ texts: { "compose.yaml": `services: { ${services.join(", ")} }` } });

  expect(cluster.caveats!.some(({ text }) => text.includes("no consumer group works"))).toBe(isUnfit);
  const line = setupLines(cluster).find((text) => /offsets\.?topic/i.test(text));
  expect(line).toMatch(variable === "" ? /^Assumed settings/ : /^Settings/);
});

test("a scenario with two brokers gets the same caveat", () => {
  const scenario = loadPreset("kafka", "roles: { broker: 2 }\noptions: { replicationFactor: 2 }");
  expect(clusterOf(scenario, undefined).caveats).toMatchObject([{ text: expect.stringContaining("consumer group") }]);
});

// The image's scripts give REDIS_SENTINEL_QUORUM the default 2.
test("one Sentinel from Bitnami's image cannot fail over", () => {
  const services = "a: { image: bitnami/redis }, b: { image: bitnami/redis }, s: { image: bitnami/redis-sentinel }";
  const { caveats } = described({ texts: { "compose.yaml": `services: { ${services} }` } });
  expect(caveats).toContainEqual({ kind: "failover", text: expect.stringContaining("`quorum` is 2") });
});
