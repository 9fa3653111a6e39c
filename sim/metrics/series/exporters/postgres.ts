/**
 * Models the metrics of postgres_exporter for the protocol primary-backup. It runs beside each database (a sidecar),
 * so it still responds while the database is down, with the values in `whenDown`.
 */
import type { TraceEvent } from "../../../trace/event.ts";
import { gauge, replyType, type Collector, type Exporter } from "./exporter.ts";
import { isPrimary, Links, type Database } from "./links.ts";

const LAG = "On a replica, the age of the last transaction that it replayed.";

const families = {
  up: gauge("pg_up", "1 if the exporter reached the database."),
  error: gauge("pg_exporter_last_scrape_error", "1 if the exporter's last queries failed."),
  started: { ...gauge("pg_postmaster_start_time_seconds", "The time of the last start."), isInstant: true },
  isReplica: gauge("pg_replication_is_replica", "1 if the database is a replica."),
  lag: gauge("pg_replication_lag_seconds", LAG),
  olderLag: gauge("pg_replication_lag", LAG),
  lastReplay: gauge("pg_replication_last_replay_seconds", LAG),
  slotActive: gauge("pg_replication_slots_active", "On the primary, 1 if the slot's replica is connected."),
  // A counter, but its name lacks `_total`.
  commits: gauge("pg_stat_database_xact_commit", "Transactions that the database committed, including reads."),
};

const DATABASE = { datid: "16384", datname: "app" };

class PostgresCollector implements Collector {
  readonly #members: readonly Database[];
  readonly #links: Links;

  constructor(members: readonly Database[]) {
    this.#members = members;
    this.#links = new Links(members);
  }

  event(event: TraceEvent): void {
    this.#links.event(event);
    if (replyType(event, this.#members.length) === "ok") {
      this.#members[event.node]?.target.of(families.commits, DATABASE).add(1);
    }
  }

  collect(timeNs: number): void {
    for (const database of this.#links.databases) {
      const { target, bootNs } = database;
      target.of(families.up).set(1);
      target.of(families.error).set(0);
      target.of(families.started).set(bootNs / 1e9);
      // `of` creates the series at 0, so that it exists before the first commit.
      target.of(families.commits, DATABASE);
      target.of(families.isReplica).set(Number(!isPrimary(database)));
      for (const family of [families.lag, families.olderLag, families.lastReplay]) {
        target.of(family).set(lagNs(database, timeNs) / 1e9);
      }
      const connected = this.#links.replicasOf(database, timeNs);
      const slots = isPrimary(database) ? this.#links.databases.filter((other) => other !== database) : [];
      target.replace(
        families.slotActive,
        slots.map((replica) => [{ slot_name: replica.name.replaceAll("-", "_") }, Number(connected.includes(replica))]),
      );
    }
  }
}

/** `now() - pg_last_xact_replay_timestamp()`, which also grows while the primary is idle. */
function lagNs(database: Database, timeNs: number): number {
  const { log, applied = Infinity } = database.shown;
  const replayed = Math.min(applied, log?.length ?? 0);
  if (isPrimary(database) || log === undefined || replayed === 0) return 0;
  return Math.max(0, timeNs - (log.at(replayed - 1) as { readonly at: number }).at);
}

export const postgres: Exporter = {
  protocol: "primary-backup",
  event: "primary.promoted",
  names: /^pg_/,
  storage: /^pg_(settings|bloat|general_index|database_size|stat_(user_|ssl|bgwriter|database_blks))/,
  families: Object.values(families),
  sidecar: {
    role: "database",
    whenDown: [
      [families.up, 0],
      [families.error, 1],
    ],
  },
  labelsOf: (role) => ({ job: role === "controller" ? role : "postgres" }),
  create: (members) => new PostgresCollector(members),
};
