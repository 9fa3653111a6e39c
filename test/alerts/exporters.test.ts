import { expect, test } from "vitest";
import { run } from "../runs.ts";
import { recorded, scenarioOf } from "./scenario.ts";

/** `sum("up", 3, 'job="etcd"')` adds up the matching series at 3 s. It is undefined if there are none. */
function scraped(text: string) {
  const { series, ...rest } = recorded(scenarioOf(text));
  const sum = (name: string, second: number, ...labels: string[]): number | undefined => {
    const values = [...series]
      .filter(([key]) => key.startsWith(`${name}{`) && labels.every((label) => key.includes(label)))
      .flatMap(([, all]) => all[second] ?? []);
    return values.length === 0 ? undefined : values.reduce((a, b) => a + b);
  };
  return { ...rest, sum };
}

test("etcd: leadership, failed proposals, and the configured latencies of disk and network", () => {
  const { sum, history } = scraped(`protocol: raft
options: { checkQuorum: true }
duration: 12s
network: { latency: 3ms }
disk: { sync: 6ms }
workload: { clients: 2, rate: 10/s, timeout: 500ms, operations: { read: 50, write: 50 }, until: 10s }
monitoring: { exporter: etcd }
faults: [{ at: 4.5s, for: 3s, isolate: all }]`);
  const at = (name: string, ...seconds: number[]) => seconds.map((second) => sum(name, second, 'job="etcd"'));
  expect(at("etcd_server_has_leader", 4, 7, 11)).toEqual([3, 0, 3]);
  expect(at("etcd_server_leader_changes_seen_total", 4, 7, 11)).toEqual([3, 3, 6]);
  const count = (type: string, f: string) => history.filter((event) => event.type === type && event.f === f).length;
  expect(count("invoke", "write") - count("ok", "write")).toBeGreaterThan(5);
  expect(sum("etcd_server_proposals_failed_total", 12)).toBe(count("invoke", "write") - count("ok", "write"));
  expect(sum("grpc_server_handled_total", 12, '"OK"', '"Put"')).toBe(count("ok", "write"));
  for (const name of ["etcd_disk_wal_fsync_duration_seconds", "etcd_network_peer_round_trip_time_seconds"])
    expect(sum(`${name}_sum`, 4)! / sum(`${name}_count`, 4)!, name).toBeCloseTo(0.006, 9);
  expect([
    sum("etcd_network_peer_sent_failures_total", 4),
    sum("etcd_network_peer_sent_failures_total", 7)! > 0,
  ]).toEqual([undefined, true]);
});

test("kafka: a crashed broker leaves the ISRs, and the lag of a crashed consumer grows", () => {
  const { sum, history } = scraped(`protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 2, replicationFactor: 3, minInsyncReplicas: 2 }
duration: 25s
workload: { clients: { producer: 1, consumer: 1 }, rate: 5/s, until: 20s }
monitoring: { exporter: kafka }
faults: [{ at: 8.5s, crash: broker-1 }, { at: 8.5s, crash: consumer-1 }]`);
  const at = (name: string, ...labels: string[]) => [8, 24].map((second) => sum(name, second, ...labels));
  // Two partitions of orders, and one of __consumer_offsets.
  expect(at("kafka_server_replicamanager_underreplicatedpartitions")).toEqual([0, 3]);
  expect(at("kafka_server_replicamanager_atminisrpartitioncount")).toEqual([0, 3]);
  expect(at("kafka_topic_partition_in_sync_replica", '"orders"')).toEqual([6, 4]);
  expect(at("kafka_brokers")).toEqual([3, 2]);
  expect(at("kafka_controller_kafkacontroller_activecontrollercount")).toEqual([1, 1]);
  expect(at("up", 'kubernetes_pod_name="cluster-kafka-')).toEqual([4, 3]);
  const sent = history.filter(({ type, f }) => type === "ok" && f === "send").length;
  expect(sum("kafka_topic_partition_current_offset", 24, '"orders"')).toBe(sent);
  expect(sum("kafka_consumergroup_lag", 24)).toBe(sent - sum("kafka_consumergroup_current_offset", 9)!);
});

test("kafka: with every broker down, kafka_exporter keeps its cached metadata", () => {
  const { sum } = scraped(`protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 2, replicationFactor: 3 }
duration: 15s
workload: { clients: { producer: 1 }, rate: 1/s }
monitoring: { exporter: kafka }
faults: [{ at: 2.5s, crash: role(broker) }]`);
  expect(sum("kafka_controller_kafkacontroller_offlinepartitionscount", 14)).toBe(3);
  expect(sum("kafka_topic_partition_in_sync_replica", 14, '"orders"')).toBe(6);
  expect(sum("kafka_topic_partition_current_offset", 14)).toBeUndefined();
});

const DATABASES = `protocol: primary-backup
roles: { controller: 3, database: 3 }
options: { heartbeat: 1s, deadAfter: 3s, config: { heartbeat: 500ms, electionTimeout: 1s..2s } }
workload: { clients: 1, rate: 2/s, operations: { add: 100 } }
`;

test("postgres: the exporter outlives a crash but not a pause, and a partitioned replica lags", () => {
  const { sum } = scraped(`${DATABASES}duration: 30s
monitoring: { exporter: postgres }
faults:
  - { at: 6.5s, for: 2s, crash: database-2 }
  - { at: 10.5s, for: 1s, pause: database-2 }
  - { at: 15s, isolate: database-3 }`);
  const second = (name: string) => [6, 7, 10, 11].map((at) => sum(name, at, 'instance="database-2"', 'job="postgres"'));
  expect([second("up"), second("pg_up")]).toEqual([
    [1, 1, 1, 0],
    [1, 0, 1, undefined],
  ]);
  expect(second("pg_postmaster_start_time_seconds")).toEqual([0, undefined, 8.5, undefined]);
  expect([6, 7, 10].map((at) => sum("pg_replication_slots_active", at))).toEqual([2, 1, 2]);
  expect(Math.abs(sum("pg_replication_lag_seconds", 25, '"database-3"')! - 11)).toBeLessThan(1.5);
});

test("redis: a partitioned replica stays connected for 60 s, and a failover moves the master", () => {
  const { sum } = scraped(`${DATABASES}duration: 100s
monitoring: { exporter: redis }
faults: [{ at: 5s, for: 70s, isolate: database-3 }, { at: 80.5s, crash: database-1 }]`);
  expect([60, 70, 80].map((at) => sum("redis_connected_slaves", at))).toEqual([2, 1, 2]);
  expect([60, 70, 80].map((at) => sum("redis_master_link_up", at, 'instance="database-3"'))).toEqual([1, 0, 1]);
  expect([80, 81, 99].map((at) => sum("redis_instance_info", at, 'role="master"'))).toEqual([1, undefined, 1]);
  expect(sum("redis_up", 99)).toBe(2);
});

test("rules with an exporter's names suggest it, and an exporter needs its protocol", () => {
  const warningsOf = (protocol: string) =>
    scenarioOf(`protocol: ${protocol}\nalerts: { name: A, expr: pg_up == 0 }`).warnings;
  expect(warningsOf("primary-backup")).toEqual([
    expect.stringContaining("pg_up; add monitoring: { exporter: postgres }"),
  ]);
  expect(warningsOf("raft")).toEqual([expect.stringContaining("use protocol: primary-backup, and add")]);
  expect(() => scenarioOf("protocol: abd\nmonitoring: { exporter: etcd }")).toThrow("needs the protocol raft");
});

test("monitoring.labels gives the targets the labels that rules select", () => {
  const canFire = (labels: string) =>
    run(
      scenarioOf(
        `protocol: raft\nduration: 2s\nalerts: { name: A, expr: 'up{job="mine",env="prod"} == 0' }\nmonitoring: { labels: ${labels} }`,
      ),
    ).result.alerts!.blind;
  expect(canFire("{ job: mine }")).toEqual([{ name: "A", lacks: ['up{env="prod"}'] }]);
  expect(canFire("{ job: mine, env: prod }")).toEqual([]);
});
