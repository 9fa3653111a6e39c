/** Which services and lines `assess` counts, and how it spells a remedy for them. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { clusterOf } from "../../sim/app/assess/cluster.ts";
import { withCompose } from "../../sim/app/assess/compose.node.ts";
import { generatedScenario } from "../../sim/app/assess/subject.ts";
import { failoverObstacleOf, remediesOf } from "../../sim/campaign/assess/remedies.ts";
import { formatCluster } from "../../sim/cli/assess/report.ts";
import { verdictText } from "../../sim/cli/assess/words.ts";
import { folderWith } from "../cli/hunting.ts";
import { loadPreset } from "../protocols/presets/support.ts";
import { described } from "./described.ts";

const serversIn = (system: string, services: string) =>
  generatedScenario(system, { texts: { "compose.yaml": `services: { ${services} }` } }, []).derivation.servers!;

test.each([
  [
    "patroni",
    "patroni1: { build: ., environment: [PATRONI_NAME=a] }, patroni2: { build: . }, watch-patroni: { build: . }",
    "patroni1 patroni2",
  ],
  ["kafka", 'a: { image: own, volumes: ["./a.txt:/c/server.properties"] }, app: { image: own }', "a"],
  [
    "mongodb",
    'a: { build: ., volumes: ["./mongod.conf:/c"] }, setup: { build: ., volumes: ["./mongod.conf:/c"] }',
    "a",
  ],
  ["cassandra", "a: { image: x/openshift-cassandra }, b: { image: x/docker-cassandra-web }", "a"],
  ["redis-sentinel", "a: { image: redis }, b: { image: x/redis-sentinel-docker }", "a b"],
])("the servers of %s", (system, services, names) => {
  expect(serversIn(system, services).map(({ name }) => name)).toEqual(names.split(" "));
});

test.each(["\n", "\r\n"])("only assess ignores a topic's setting in a broker's file", (end) => {
  const flushOf = (files: Record<string, string>) =>
    loadPreset("kafka", "options: { properties: p }", files).world.options["flushMessages"];
  const texts = { p: ["# Broker", "node.id=1", "flush.messages=1"].join(end) };
  const assessed = generatedScenario("kafka", { texts }, []);
  expect([flushOf(texts), flushOf(assessed.texts)]).toEqual([1, 0]);
  expect(assessed.derivation.ignored).toMatchObject([
    { line: 3, remedy: expect.stringContaining("log.flush.interval.messages") },
  ]);
  expect(flushOf(generatedScenario("kafka", { texts: { p: `${texts.p}\nacks=1` } }, []).texts)).toBe(1);
});

test("a dotted key counts in a user's own list, and not in Patroni's file", () => {
  const line = "postgresql.parameters.synchronous_commit: local";
  const levelIn = (text: string) =>
    loadPreset("patroni", "options: { properties: p.yml }", { "p.yml": text }).world.options["synchronous_commit"];
  expect([line, `bootstrap: { dcs: { ${line} } }`, `scope: s\n${line}`].map(levelIn)).toEqual(["local", "on", "on"]);
});

test.each([
  [
    "kafka",
    "",
    "image: bitnami/kafka, environment: [KAFKA_CFG_LISTENERS=x]",
    "KAFKA_CFG_LOG_FLUSH_INTERVAL_MESSAGES=1",
  ],
  ["etcd", "pre-vote: false", "image: etcd, command: etcd --name a", "--pre-vote=true"],
  [
    "etcd",
    "pre-vote: false",
    "image: etcd, command: etcd --name a, environment: [ETCD_PRE_VOTE=false]",
    "ETCD_PRE_VOTE=true",
  ],
  ["redis-sentinel", "", "image: redis, command: redis-server /r.conf", "appendonly yes"],
  ["cassandra", "", "image: cassandra", "commitlog_sync_batch_window_in_ms: 2"],
  ["cassandra", "replication: { east: 1 }", "image: cassandra", "'east': 3"],
])("%s with %s and %s is told to write %s", (system, options, service, line) => {
  const deployed = { servers: serversIn(system, `a: { ${service} }`), version: "3.11" };
  const all = remediesOf(loadPreset(system, `options: { ${options} }`), deployed);
  expect(all.flatMap(({ lines }) => lines).join("\n")).toContain(line);
});

const PEERS = "environment: { ETCD_INITIAL_CLUSTER: 'x=http://x:2380,y=http://y:2380' }";
const TEMPLATE = "build: ./patroni, volumes: ['./patroni.yml.j2:/p.yml.j2']";
const BITNAMI = "image: { repository: bitnami/kafka, tag: 3.3.2-debian-11 }\n";

test.each([
  [
    `services: { x: { image: own, ${PEERS} }, a: { build: db/patroni }, preload: { build: db/patroni }, patroni-web: { build: web } }`,
    "2 databases and 2 etcd members",
    undefined,
  ],
  [
    `services: { e: { image: etcd }, base: { build: ./patroni }, a: { ${TEMPLATE} }, b: { ${TEMPLATE} } }`,
    "2 databases and 1 etcd member",
    ["base"],
  ],
  [
    "services: { a: { image: cassandra }, backup: { image: cassandra }, init: { image: cassandra, command: /i.sh } }",
    "1 node",
    ["backup"],
  ],
  [`${BITNAMI}replicaCount: 4\nzookeeper: { replicaCount: 3 }`, "4 brokers and 3 controllers", undefined],
  [
    "kafka: { controller: { replicaCount: 1, controllerOnly: true }, broker: { replicaCount: 2 } }",
    "2 brokers and 1 controller",
    undefined,
  ],
])("%s has %s", (file, size, uncounted) => {
  const { lines, cluster } = described({ texts: { file } });
  expect([lines[0], cluster.uncounted]).toEqual([`read ${size}`, uncounted]);
  const head = formatCluster(cluster, { paint: new Proxy({} as never, { get: () => String }), columns: 200 });
  expect(head.includes("Copy this file")).toBe(uncounted !== undefined);
});

test("Bitnami's Kafka values give their version, ZooKeeper and their own names for properties", () => {
  const file = `${BITNAMI}replicaCount: 3\ndefaultReplicationFactor: 2\nlogFlushIntervalMessages: _100`;
  const { scenario, cluster, caveats } = described({ texts: { file } });
  expect(scenario.world.options).toMatchObject({ replicationFactor: 2, flushMessages: 100 });
  expect(cluster.facts).toContainEqual({ name: "replication", value: "factor 2", readAt: "file:3" });
  expect(cluster.facts!.at(-1)!.value).toContain("3.3.2");
  expect(caveats[0]!.text).toContain("ZooKeeper");
});

test("a Dockerfile that copies a server's configuration identifies its services, and that file is read", () => {
  const text = "services: { a: { build: . }, b: { build: . }, web: { image: nginx } }";
  const folder = folderWith({
    "c.yaml": text,
    Dockerfile: "FROM own\nCOPY patroni.yml.tpl start.sh /app/",
    "start.sh": "export PATRONI_NAME=a\nETCD_INITIAL_CLUSTER=$NAME=$URL",
    "patroni.yml.tpl": "scope: a\nbootstrap: { dcs: { ttl: 45 } }",
  });
  const { cluster, scenario } = described(withCompose({ [join(folder, "c.yaml")]: text }));
  expect([cluster.protocol, cluster.services]).toEqual(["patroni", ["a", "b"]]);
  expect(scenario.world.options).toMatchObject({ ttl: 45 });
  expect(cluster.facts![0]!.assumes).toBe("3 etcd members");
});

test("more servers than members are reported, and the size cites the list", () => {
  const file = "services:\n  a:\n    image: etcd\n    scale: 3\n    command: etcd --initial-cluster=a=http://a:2380";
  const { cluster, caveats } = described({ texts: { file } });
  expect(cluster.facts![0]).toEqual({ name: "size", value: "1 node", readAt: "file:5" });
  expect(caveats).toEqual([{ kind: "partial", text: expect.stringContaining("run 3 servers") }]);
});

test("a single Sentinel whose quorum is unknown can fail over", () => {
  const file = "services: { a: { image: redis, scale: 2 }, b: { image: redis, command: redis-sentinel s.conf } }";
  expect(described({ texts: { file } }).scenario.world.options).toMatchObject({ quorum: 1 });
});

const others = (setting: string) => `members: { database-2: { ${setting} }, database-3: { ${setting} } }`;

test.each([
  ["redis-sentinel", "quorum: 4", "`quorum` is 4", "quorum: 2"],
  ["redis-sentinel", "quorum: 3, colocated: true", "2 of 3 Sentinels remain", "quorum: 2"],
  ["redis-sentinel", others("replica-priority: 0"), "`replica-priority` 0", "replica-priority: 100"],
  ["patroni", others("nofailover: true"), "`nofailover`", "nofailover: false"],
  ["patroni", `synchronous_mode: on, ${others("nosync: true")}`, "`nosync`", "nosync: false"],
])("%s with %s cannot fail over, until its first remedy", (system, options, reason, name) => {
  const scenario = loadPreset(system, `options: { ${options} }`);
  const cluster = clusterOf(scenario, undefined);
  const verdict = verdictText({ ...cluster, verdict: "pass", rows: [], checks: [] } as never);
  expect(verdict).toMatch(new RegExp(`Failover is impossible: [^.]*${reason}`));
  const [first] = remediesOf(scenario);
  expect(first!.name).toBe(name);
  const remedied = loadPreset(system, `options: { ${options} }`, {}, { overrides: first!.overrides });
  expect(failoverObstacleOf(remedied)).toBeUndefined();
});

test("a paused Patroni cannot fail over, and one with an asynchronous standby can", () => {
  const obstacleWith = (options: string) => failoverObstacleOf(loadPreset("patroni", `options: { ${options} }`));
  expect(obstacleWith("pause: true")!.reason).toContain("patronictl resume");
  expect(obstacleWith(`pause: false, ${others("nosync: true")}`)).toBeUndefined();
});

test.each([
  ["patroni", "image: patroni, environment: [PATRONI_SCOPE=%]", "scopes"],
  ["redis-sentinel", "image: bitnami/redis-sentinel, environment: [REDIS_MASTER_SET=%]", "master names"],
])("%s names the clusters of a file that has several", (system, service, noun) => {
  const layoutWith = (...names: string[]) => {
    const services = names.map((name, index) => `s${index}: { ${service.replace("%", name)} }`);
    const compose = `services: { ${services.join(", ")}, r1: { image: redis }, r2: { image: redis } }`;
    return generatedScenario(system, { texts: { "compose.yaml": compose } }, []).derivation.layout;
  };

  expect(layoutWith("eu", "eu", "us").unsupported).toContain(`several ${noun} (eu, us)`);
  expect(layoutWith("eu", "eu", "eu").unsupported).toBeFalsy();
  expect(layoutWith("eu", "eu", "$NAME").unsupported).toBeFalsy();
});

test("a Compose file without services has no settings", () => {
  const files = {
    "shared.yaml": "version: '3'\nvolumes:\n  data: {}\n",
    "compose.yaml": "services:\n  a: { image: apache/kafka }\n",
  };
  const folder = folderWith(files);
  const texts = Object.fromEntries(Object.entries(files).map(([name, text]) => [join(folder, name), text]));

  expect(Object.keys(withCompose(texts).texts)).toEqual([join(folder, "compose.yaml")]);
});
