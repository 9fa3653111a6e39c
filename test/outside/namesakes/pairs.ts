/** Each model, its namesake's example, and the settings that make them comparable. */
import type { Fields } from "../../../sim/campaign/swarm/data.ts";

export interface Pair {
  /** A folder of sim/services/servers/examples. A module of the same name in this folder replaces its test. */
  readonly example: string;
  readonly program: "etcd" | "postgres" | "redis" | "mongod";
  readonly protocol: "raft" | "primary-backup" | "replica-set";
  /** Keys of each scenario. Those of the real one replace the example's. */
  readonly real: Fields;
  readonly model: Fields;
  /** What the server logs, and what the model emits, when a new leader starts to accept writes. */
  readonly takeover: { readonly line: RegExp; readonly event: string };
  /** The figures that the model's page says differ by more than a factor of two. */
  readonly stated: readonly string[];
}

/** One leader is isolated from the other servers, but not from the client. Another gets SIGTERM. */
function schedule(f: string, [isolateS, stopS]: readonly [number, number], leader = "leader", keys = {}): Fields {
  const workload = { clients: 1, rate: "10/s", arrivals: "regular", keys: { count: 1, ...keys } };
  const untilS = Math.max(isolateS + 6, stopS + 4);
  return {
    duration: `${untilS + 3}s`,
    workload: { ...workload, operations: { [f]: 100 }, until: `${untilS}s` },
    faults: [
      { at: `${isolateS}s..${isolateS + 1}s`, for: "5s", isolate: leader },
      { at: `${stopS}s..${stopS + 1}s`, for: "3s", stop: leader },
    ],
    expect: { "writes.lost": "== 0" },
  };
}

const primaryBackup = (replication: string, stopS: number): Fields => ({
  options: { replication, fencing: false, deadAfter: "1s" },
  roles: { controller: 3, database: 3 },
  ...schedule("add", [1, stopS], "role(primary)"),
});

const postgres = (replication: string, standbys: string): Pair => ({
  example: "postgres-standby",
  program: "postgres",
  protocol: "primary-backup",
  real: {
    services: {
      db: {
        postgres: {
          init: "./schema.sql",
          replicas: 2,
          failoverAfter: "1s",
          settings: { synchronous_standby_names: standbys },
        },
      },
    },
    ...schedule("add", [1, 10]),
  },
  model: primaryBackup(replication, 10),
  takeover: { line: /database system is ready to accept connections/, event: "primary.promoted" },
  stated: [],
});

/**
 * Without pre-vote, a member that rejoins leaves the cluster leaderless for seconds. So SIGTERM comes first, and the
 * final reads come late.
 */
const consensus = (fromS: number): Fields => ({
  ...schedule("write", [fromS + 5, fromS]),
  duration: `${fromS + 29}s`,
  expect: { "writes.lost": "== 0", linearizable: true },
});

export const pairs: { readonly [name: string]: Pair } = {
  "raft and etcd": {
    example: "etcd",
    program: "etcd",
    protocol: "raft",
    real: consensus(1),
    // etcd 3.4 has pre-vote off. A model's faults do not wait for the first leader, so they start later.
    model: { nodes: 3, options: { heartbeat: "100ms", electionTimeout: "1s..2s", checkQuorum: true }, ...consensus(6) },
    takeover: { line: /became leader at term/, event: "election.won" },
    stated: ["SIGTERM ms"],
  },
  "primary-backup and PostgreSQL": postgres("asynchronous", ""),
  "primary-backup and PostgreSQL with a synchronous standby": postgres("semi-synchronous", "ANY 1 (*)"),
  "primary-backup and Sentinel": {
    example: "redis-sentinel",
    program: "redis",
    protocol: "primary-backup",
    real: schedule("add", [1, 20]),
    model: primaryBackup("asynchronous", 20),
    takeover: { line: /MASTER MODE enabled/, event: "primary.promoted" },
    stated: ["writes lost"],
  },
  "replica-set and MongoDB": {
    example: "mongodb",
    program: "mongod",
    protocol: "replica-set",
    real: schedule("add", [1, 10]),
    model: {
      nodes: 3,
      options: { w: 1, electionTimeout: "2s", heartbeatInterval: "400ms" },
      ...schedule("write", [1, 10], "leader", { count: 1000, distribution: "sequential" }),
    },
    takeover: { line: /Transition to primary complete/, event: "election.won" },
    stated: [],
  },
};
