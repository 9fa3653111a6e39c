/** Each preset beside its real program: the settings, the workload and the faults that both get. */
import { clientPath, findProgram } from "../../../sim/services/servers/programs.ts";
type Fields = { readonly [key: string]: any };

export interface Targets {
  readonly leader: string;
  readonly follower: string;
  readonly quorum: string | readonly string[];
  /** The operator's planned change of leader. */
  readonly handOver?: Fields;
  /** What a rolling restart takes, on the real side. */
  readonly service?: string;
}

/** Times are in seconds. */
export interface Pair {
  readonly preset: string;
  readonly options: Fields;
  /** The system's failure timeout, the length of a fault, and the time after it. */
  readonly timeout: number;
  readonly length: number;
  readonly settle: number;
  /** The workload cannot resolve a shorter outage. */
  readonly floor: number;
  /** For every three writes. The default is one. */
  readonly reads?: number;
  readonly workload: Fields;
  readonly model: Targets;
  readonly real: Targets;
  /** What a server logs when it takes over. */
  readonly takeover?: RegExp;
  readonly service?: string;
  services(options: Fields): Fields;
}

const elected = { leader: "leader", follower: "follower", quorum: "followers" };
const numbered = (prefix: string, quorum: Targets["quorum"] = [`${prefix}2`, `${prefix}3`]): Targets => ({
  leader: `${prefix}1`,
  follower: `${prefix}2`,
  quorum,
});

const ETCD = "exec etcd --data-dir /data --listen-client-urls http://0.0.0.0:2379";

const etcd: Pair = {
  preset: "etcd",
  options: {},
  timeout: 1,
  length: 6,
  settle: 4,
  floor: 0.5,
  workload: { rate: "16/s", timeout: "1s" },
  model: { ...elected, handOver: { "move-leader": "follower" } },
  real: { ...elected, service: "etcd", handOver: { exec: "leader", run: "sh move-leader.sh" } },
  takeover: /became leader at term/,
  services: (options) => ({
    etcd: {
      count: 3,
      command: [
        `${ETCD} --pre-vote --name $HOSTNAME --advertise-client-urls http://$HOSTNAME:2379`,
        "--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380",
        "--initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380",
        ...Object.entries(options).map(([flag, value]) => `--${flag} ${value}`),
      ].join(" "),
    },
  }),
};

const sentinel: Pair = {
  preset: "redis-sentinel",
  options: { "down-after-milliseconds": 5000, "failover-timeout": 60_000, failoverDetector: true },
  timeout: 5,
  length: 20,
  settle: 25,
  floor: 1,
  workload: { rate: "4/s", timeout: "1s" },
  model: { ...numbered("database-", ["controller-1", "controller-2"]), handOver: { failover: "master" } },
  real: {
    ...numbered("cache-", ["cache-sentinel-1", "cache-sentinel-2"]),
    handOver: { exec: "cache-sentinel-1", run: "redis-cli -p 26379 sentinel failover cache" },
  },
  takeover: /MASTER MODE enabled/,
  service: "cache",
  services: ({ failoverDetector: _, members: _members, ...options }) => ({
    cache: {
      redis: {
        replicas: 2,
        sentinels: 3,
        settings: { ...options, quorum: 2, appendonly: "no", "repl-diskless-sync-delay": 5 },
      },
    },
  }),
};

const mongodb: Pair = {
  preset: "mongodb",
  options: {},
  timeout: 10,
  length: 36,
  settle: 12,
  floor: 2,
  workload: { rate: "2/s", timeout: "2s" },
  model: { ...elected, handOver: { stepDown: "primary" } },
  real: {
    ...numbered("mongo-"),
    service: "mongo",
    handOver: { exec: "mongo-1", run: "/usr/bin/python3 step-down.py" },
  },
  takeover: /Transition to primary complete/,
  services: () => ({
    mongo: {
      count: 3,
      command:
        "exec mongod --replSet test --dbpath /data --bind_ip_all --nounixsocket --wiredTigerCacheSizeGB 0.25 " +
        "--oplogSize 50 --quiet --setParameter diagnosticDataCollectionEnabled=false",
    },
  }),
};

const patroni: Pair = {
  preset: "patroni",
  options: { use_pg_rewind: true, connect_timeout: 1 },
  timeout: 30,
  length: 60,
  settle: 30,
  floor: 4,
  workload: { rate: "1/s", timeout: "3s" },
  model: { ...numbered("database-", "role(controller)"), handOver: { switchover: "primary" } },
  real: {
    ...numbered("db-", "dcs"),
    handOver: { exec: "db-1", run: `curl -s -d '{"leader":"db-1"}' http://127.0.0.1:8008/switchover` },
  },
  takeover: /selected new timeline/,
  service: "db",
  services: () => ({
    // One member with slow ticks, because an idle etcd would take most of the run's CPU time.
    dcs: {
      command: `${ETCD} --heartbeat-interval 500 --election-timeout 2500 --advertise-client-urls http://dcs:2379`,
    },
    db: {
      count: 3,
      after: "dcs",
      ports: 8008,
      command: ["sh", "patroni.sh"],
      // Patroni calls pg_controldata and pg_rewind, which Debian does not put on the PATH.
      env: { PATH: clientPath(findProgram("postgres")) },
    },
  }),
};

const cassandra: Pair = {
  preset: "cassandra",
  options: { consistency: "QUORUM", num_tokens: 1 },
  timeout: 2,
  length: 10,
  settle: 14,
  floor: 2,
  // The driver sends a third of its requests to a dead coordinator, so `reads` needs more than two late attempts.
  workload: { clients: 1, rate: "8/s", timeout: "2s" },
  reads: 5,
  model: numbered("n"),
  real: numbered("db-"),
  services: () => ({ db: { count: 3, command: ["sh", "cassandra.sh"], ports: 9042 } }),
};

const varied = (pair: Pair, options: Fields, times = {}): Pair => ({
  ...pair,
  ...times,
  options: { ...pair.options, ...options },
});

const forStandbys = (member: Fields): Fields => ({ members: { "database-2": member, "database-3": member } });
const quickPatroni = varied(patroni, { ttl: 20, loop_wait: 5, retry_timeout: 5 }, { timeout: 20, length: 45 });

export const pairs: { readonly [name: string]: Pair } = {
  etcd,
  sentinel,
  mongodb,
  patroni,
  cassandra,
  "mongodb-w1": varied(mongodb, { w: 1 }),
  "patroni-sync": varied(patroni, { synchronous_mode: true }),
  "etcd-timeouts": varied(etcd, { "heartbeat-interval": 250, "election-timeout": 2500 }, { timeout: 2.5, length: 12 }),
  "sentinel-timeouts": varied(sentinel, { "down-after-milliseconds": 2000 }, { timeout: 2 }),
  "mongodb-timeouts": varied(mongodb, { electionTimeoutMillis: 5000 }, { timeout: 5 }),
  "patroni-timeouts": quickPatroni,
  "patroni-lag": varied(quickPatroni, { maximum_lag_on_failover: 300 }, { length: 60 }),
  "patroni-nofailover": varied(quickPatroni, forStandbys({ nofailover: true })),
  "patroni-nosync": varied(quickPatroni, { synchronous_mode: true, members: { "database-2": { nosync: true } } }),
  "sentinel-quick": varied(sentinel, { "down-after-milliseconds": 1000 }, { timeout: 1, length: 30 }),
  "sentinel-min": varied(sentinel, { "min-replicas-to-write": 1 }),
  "sentinel-priority": varied(sentinel, forStandbys({ "replica-priority": 0 })),
  "mongodb-votes": varied(mongodb, { electionTimeoutMillis: 5000, members: [{}, {}, { priority: 0, votes: 0 }] }),
};

const faultsOf = ({ leader, follower, quorum }: Targets, timeout: number): Fields => ({
  crash: { crash: leader },
  restart: { kill: leader, for: `${timeout / 5}s` },
  sigterm: { stop: leader, grace: "20s" },
  pause: { pause: leader },
  split: {
    partition: [
      [leader, "c1"],
      ["rest", "c2"],
    ],
  },
  deaf: { block: { from: "rest", to: leader } },
  bridge: { bridge: [leader, follower, "rest"] },
  "slow-disk": { diskSlow: { nodes: leader, by: `${timeout * 4}s` } },
  "no-quorum": { crash: quorum },
  "slow-follower": { slow: { nodes: follower, by: `${timeout * 1.5}s` } },
  isolate: { isolate: leader },
  mute: { block: { from: leader, to: "rest" } },
  kill: { kill: leader },
  "follower-crash": { crash: follower },
  "power-cut": { crash: "all" },
  "kill-all": { kill: "all" },
});

/** Maintenance, and pairs of faults. Each fault starts so many seconds after the first, and lasts as long as given. */
function sequencesOf({ leader, follower, quorum, handOver, service }: Targets, pair: Pair): { [name: string]: Step[] } {
  const { length, timeout } = pair;
  const standbys = follower === "follower" ? "followers" : [follower, follower.replace(/2$/, "3")];
  return {
    "hand-over": [[0, undefined, handOver!]],
    deploy: [[0, undefined, { deploy: service ?? "all", interval: `${length / 4}s`, grace: "20s" }]],
    "follower-then-leader": [
      [0, length, { kill: follower }],
      [length / 4, length * 0.75, { kill: leader }],
    ],
    "followers-restart": [[0, timeout / 2, { kill: standbys }]],
    "stale-followers": [
      [0, length / 3 + 2, { kill: standbys }],
      [length / 3, length * (2 / 3), { kill: leader }],
    ],
    "late-quorum": [
      [0, length / 2, { kill: quorum }],
      [1, length - 1, { kill: leader }],
    ],
  };
}

type Step = readonly [after: number, length: number | undefined, fault: Fields];

function scheduleOf(pair: Pair, targets: Targets, name: string, at: number): Fields[] {
  const single = faultsOf(targets, pair.timeout)[name];
  if (single !== undefined) return [{ at: `${at}s..${at + pair.timeout / 5}s`, for: `${pair.length}s`, ...single }];
  return sequencesOf(targets, pair)[name]!.map(([after, length, fault]) => ({
    at: `${at + after}s`,
    ...(length !== undefined && { for: `${length}s` }),
    ...fault,
  }));
}

export function scenarioOf(pair: Pair, side: "real" | "model", fault: string): Fields {
  // A real run's time starts with its clients. A preset's clients start after 1 s.
  const at = pair.floor + (side === "real" ? 1 : 2);
  const until = at + pair.length + pair.settle;
  const read = pair.reads ?? 1;
  const workload = { clients: 2, arrivals: "regular", inTurn: true, until: `${until}s`, ...pair.workload };
  return {
    version: 1,
    duration: `${until + 1 + pair.floor}s`,
    faults: scheduleOf(pair, pair[side], fault, at),
    expect: { availability: "> 0%" },
    ...(side === "real"
      ? {
          services: pair.services(pair.options),
          test: `./${pair.preset}.js`,
          workload: { ...workload, service: pair.service, keys: 1, operations: { add: 3, read } },
        }
      : {
          version: 1,
          protocol: pair.preset,
          options: pair.options,
          workload: {
            ...workload,
            keys: { count: 9999, distribution: "sequential" },
            operations: { write: 3, read },
          },
        }),
  };
}
