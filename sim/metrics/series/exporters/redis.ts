/**
 * Models the metrics of redis_exporter for the protocol primary-backup. It runs beside each database (a sidecar), so it
 * still responds while the database is down, with the values in `whenDown`.
 */
import type { TraceEvent } from "../../../trace/event.ts";
import { counter, gauge, replyType, type Collector, type Exporter } from "./exporter.ts";
import { isPrimary, Links, type Database } from "./links.ts";

const families = {
  up: gauge("redis_up", "1 if the exporter reached the server."),
  info: gauge("redis_instance_info", "Always 1. The label `role` is master or slave."),
  started: { ...gauge("redis_start_time_seconds", "The time of the last start."), isInstant: true },
  uptime: gauge("redis_uptime_in_seconds", "Whole seconds since the last start."),
  commands: counter("redis_commands_processed", "Commands from clients that the server responded to."),
  replicas: gauge("redis_connected_slaves", "Connected replicas."),
  replicaLag: gauge("redis_connected_slave_lag_seconds", "Whole seconds since a replica's last acknowledgement."),
  linkUp: gauge("redis_master_link_up", "On a replica, 1 if it is connected to its master."),
  lastIo: gauge("redis_master_last_io_seconds_ago", "Whole seconds since the master's last message, or -1."),
};

const PORT = "6379";
const wholeSeconds = (ns: number): number => Math.floor(ns / 1e9);

class RedisCollector implements Collector {
  readonly #members: readonly Database[];
  readonly #links: Links;

  constructor(members: readonly Database[]) {
    this.#members = members;
    this.#links = new Links(members);
  }

  event(event: TraceEvent): void {
    this.#links.event(event);
    if (replyType(event, this.#members.length) !== undefined) {
      this.#members[event.node]?.target.of(families.commands).add(1);
    }
  }

  collect(timeNs: number): void {
    for (const database of this.#links.databases) {
      const { target, bootNs } = database;
      target.of(families.up).set(1);
      target.of(families.started).set(bootNs / 1e9);
      target.of(families.uptime).set(wholeSeconds(timeNs - bootNs));
      // `of` creates the counter at 0, so that it exists before the first command.
      target.of(families.commands);
      target.replace(families.info, [[{ role: isPrimary(database) ? "master" : "slave" }, 1]]);
      this.#collectReplicas(database, timeNs);
      this.#collectLink(database, timeNs);
    }
  }

  #collectReplicas(database: Database, timeNs: number): void {
    const replicas = this.#links.replicasOf(database, timeNs);
    database.target.of(families.replicas).set(replicas.length);
    database.target.replace(
      families.replicaLag,
      replicas.map((replica) => [
        { slave_ip: replica.name, slave_port: PORT, slave_state: "online" },
        wholeSeconds(this.#links.silenceNs(database, replica, timeNs) ?? 0),
      ]),
    );
  }

  /** During a failover, a replica still points to its old master. */
  #collectLink(database: Database, timeNs: number): void {
    const master = this.#links.primaryOf(database);
    const silenceNs = this.#links.silenceNs(database, master, timeNs);
    const labels = isPrimary(database) ? [] : [{ master_host: master?.name ?? "", master_port: PORT }];
    database.target.replace(
      families.linkUp,
      labels.map((link) => [link, Number(silenceNs !== undefined)]),
    );
    database.target.replace(
      families.lastIo,
      labels.map((link) => [link, silenceNs === undefined ? -1 : wholeSeconds(silenceNs)]),
    );
  }
}

export const redis: Exporter = {
  protocol: "primary-backup",
  event: "primary.promoted",
  names: /^redis_/,
  storage: /^redis_(rdb|aof|memory|total_system_memory|config|evicted|db_keys)/,
  families: Object.values(families),
  sidecar: { role: "database", whenDown: [[families.up, 0]] },
  labelsOf: (role) => ({ job: role === "controller" ? role : "redis" }),
  create: (members) => new RedisCollector(members),
};
