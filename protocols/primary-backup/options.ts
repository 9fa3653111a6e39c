/** The options of primary-backup, and the names that real systems use for them. */
import { ms, seconds, type Distribution, type OptionProblem, type OptionShapes } from "../../sim/protocol.ts";

const MODES = [
  "asynchronous",
  "semi-synchronous",
  "majority",
  "synchronous",
  "synchronous-standby",
  "synchronous-standby-strict",
] as const;

/** Durations are in nanoseconds. */
export interface Options {
  readonly replication: (typeof MODES)[number];
  readonly semiSyncTimeout?: number;
  readonly fencing: boolean;
  readonly heartbeat: number;
  readonly deadAfter: number;
  readonly readFrom: "primary" | "backups" | "any";
  readonly applyLag?: Distribution;
  readonly staleReads: "accept" | "primary-after-write" | "wait-for-position";
  readonly primaryWindow: number;
  readonly positionTimeout: number;
}

export const options: OptionShapes<Options> = {
  replication: {
    type: "choice",
    of: MODES,
    default: "majority",
    weakens: true,
    summary:
      "Which backups must store a write before it is acknowledged: none (asynchronous), any one (semi-synchronous), enough for a majority of the databases (majority), all (synchronous), or one designated backup, which is also the only backup that may be promoted (synchronous-standby). If no backup is reachable, synchronous-standby continues without one and synchronous-standby-strict blocks writes.",
  },
  semiSyncTimeout: {
    type: "duration",
    min: ms(1),
    weakens: true,
    summary:
      "How long a semi-synchronous write waits for a backup before the primary falls back to asynchronous replication. The fallback ends when a backup catches up. If unset, writes wait indefinitely; MySQL's default is 10s.",
  },
  fencing: {
    type: "boolean",
    default: true,
    weakens: true,
    summary:
      "The primary serves requests only while it holds a lease from the controllers, and a failover waits for that lease to expire. If false, a partitioned primary keeps serving (split brain).",
  },
  heartbeat: {
    type: "duration",
    min: ms(1),
    default: ms(100),
    summary:
      "How often each database reports to the controllers, and the primary renews its lease and probes its backups.",
  },
  deadAfter: {
    type: "duration",
    min: ms(1),
    default: ms(500),
    weakens: true,
    summary: "How long the primary may miss heartbeats before a failover starts. Also the length of its lease.",
  },
  readFrom: {
    type: "choice",
    of: ["primary", "backups", "any"],
    default: "primary",
    weakens: true,
    summary:
      "Which databases serve reads. With backups, the primary redirects reads to a random backup. With any, the database that the client contacts serves them.",
  },
  applyLag: {
    type: "distribution",
    summary: "The time from a backup storing a write until its reads see it. Writes are applied in order. Default: 0.",
  },
  staleReads: {
    type: "choice",
    of: ["accept", "primary-after-write", "wait-for-position"],
    default: "accept",
    weakens: true,
    summary:
      "The policy for reads on a backup: return what it has (accept), send a session to the primary for `primaryWindow` after it writes (primary-after-write), or wait until the backup has applied the log position that the session carries (wait-for-position).",
  },
  primaryWindow: {
    type: "duration",
    min: ms(1),
    default: seconds(2),
    retention: true,
    weakens: true,
    summary: "With primary-after-write: how long a session reads from the primary after a write.",
  },
  positionTimeout: {
    type: "duration",
    min: ms(1),
    default: seconds(1),
    retention: true,
    summary: "With wait-for-position: how long a read waits on a backup before it is redirected to the primary.",
  },
};

export const aliases = {
  // MySQL
  rpl_semi_sync_source_enabled: "replication",
  rpl_semi_sync_master_enabled: "replication",
  rpl_semi_sync_source_wait_for_replica_count: "replication",
  rpl_semi_sync_source_timeout: "semiSyncTimeout",
  rpl_semi_sync_master_timeout: "semiSyncTimeout",
  SOURCE_DELAY: "applyLag",
  WAIT_FOR_EXECUTED_GTID_SET: "staleReads",
  // PostgreSQL and Patroni
  synchronous_commit: "replication",
  synchronous_standby_names: "replication",
  synchronous_mode: "replication",
  synchronous_mode_strict: "replication",

  ttl: "deadAfter",
  hot_standby: "readFrom",
  recovery_min_apply_delay: "applyLag",
  // Redis Sentinel
  "down-after-milliseconds": "deadAfter",
  "min-replicas-to-write": "fencing",
};

export const hasReplicas = ({ readFrom }: Options): boolean => readFrom !== "primary";

export const usesStandby = ({ replication }: Options): boolean =>
  replication === "synchronous-standby" || replication === "synchronous-standby-strict";

/** Whether a failover is guaranteed to keep every acknowledged write. */
export const isLossless = ({ replication }: Pick<Options, "replication">): boolean =>
  replication !== "asynchronous" && replication !== "semi-synchronous";

function unusedReplicaOptions(chosen: Options): OptionProblem[] {
  if (hasReplicas(chosen)) return [];
  const given = { applyLag: chosen.applyLag !== undefined, staleReads: chosen.staleReads !== "accept" };
  return Object.entries(given)
    .filter(([, isGiven]) => isGiven)
    .map(([option]) => ({
      option,
      severity: "warning",
      message: `\`${option}\` has no effect, because only the primary serves reads`,
      hint: "set `readFrom: backups`",
    }));
}

export function validate(chosen: Options): OptionProblem[] {
  const { replication, semiSyncTimeout, heartbeat, deadAfter } = chosen;
  const problems = unusedReplicaOptions(chosen);
  if (semiSyncTimeout !== undefined && replication !== "semi-synchronous") {
    problems.push({
      option: "semiSyncTimeout",
      severity: "warning",
      message: `\`semiSyncTimeout\` has no effect with \`replication: ${replication}\``,
      hint: "set `replication: semi-synchronous`",
    });
  }
  if (heartbeat >= deadAfter) {
    problems.push({
      option: "deadAfter",
      severity: "warning",
      message: "`deadAfter` is not longer than `heartbeat`, so a healthy primary is declared dead",
      hint: "allow for at least three heartbeats",
    });
  }
  return problems;
}
