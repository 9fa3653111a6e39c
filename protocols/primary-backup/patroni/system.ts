/**
 * What `assess` knows of real Patroni: how to find its databases (`servers`) and its etcd members (`voters`) in Compose
 * files and manifests, and how to describe a configuration. The DCS is Patroni's configuration store, such as etcd.
 */
import type { ClusterLayout, DeployedFiles, RealSystem } from "../../../sim/protocol.ts";
import { entryNamed, etcdMembersIn, serversBy, severalClusters } from "../../presets/index.ts";
import { noFailover } from "./remedies.ts";
import type { Settings } from "./settings.ts";

const servers = serversBy({
  image: /patroni|^spilo/,
  program: /(^|[\s/])patroni(\.py)? \S+\.ya?ml/,
  file: /^patroni[-_]?\d*\.ya?ml$/,
  tools: /^(etcd|haproxy|zookeeper|patronictl)\b/,
  variable: /^PATRONI_(NAME|RESTAPI_CONNECT_ADDRESS)$/,
});

const etcdMembers = serversBy({
  image: /^etcd$/,
  program: /(^|bin\/)etcd( +-|$)/,
  tools: /etcdctl/,
  variable: /^ETCD_(LISTEN|INITIAL_ADVERTISE)_PEER_URLS$/,
});

const voters: typeof etcdMembers = (containers) => {
  const databases = servers(containers);
  return etcdMembers(containers).filter((container) => !databases.includes(container));
};

/** Patroni's name for a cluster. Spilo calls it `SCOPE`. */
const SCOPE = /^(scope|(PATRONI_)?SCOPE)$/;

const OTHER_DCS = /^(PATRONI_)?(consul|zookeeper|kubernetes|raft)[._]|^spec\.(numberOfInstances|instances\.)/i;

/** Zalando's image, which its operator runs too, sets these itself. */
const SPILO = { use_pg_rewind: true, maximum_lag_on_failover: 32 * 1024 * 1024 };

/** Counts the databases and the etcd members. Those come from etcd's `initial-cluster`, or else from the containers. */
function layout({ containers, entries }: DeployedFiles): ClusterLayout {
  const databases = servers(containers);
  const lists = entries.filter(({ name }) => /^(ETCD_INITIAL_CLUSTER|initial-cluster)$/.test(name));
  // A list grows as members join.
  const listed = Math.max(0, ...lists.map(({ text }) => etcdMembersIn(text) ?? 0));
  const members = listed || (databases.length && voters(containers).length);
  const isSpilo = databases[0]?.image.includes("spilo") || entryNamed(entries, /^spec\.numberOfInstances$/);
  const hasOwnBase =
    entryNamed(entries, /^postgresql\.custom_conf$/) && !entries.some(({ syntax }) => syntax === "line");
  const differences = [
    members === 0 &&
      voters(containers).length === 0 &&
      entryNamed(entries, OTHER_DCS) &&
      "your DCS is simulated as etcd",
    hasOwnBase && "the file that custom_conf names was not read",
  ];
  const scopes = entries.filter(({ name }) => SCOPE.test(name)).map(({ text }) => text);
  return {
    unsupported: severalClusters("scopes", scopes),
    source: databases[0] ?? (listed > 0 && containers.length === 0 ? lists[0] : undefined),
    nodes: databases.length,
    controllers: members,
    defaults: isSpilo ? SPILO : {},
    approximation: differences.filter(Boolean).join("; "),
  };
}

export const system: RealSystem<Settings> = {
  version: "Patroni 4.1 with PostgreSQL 15",
  facts: (given) => ({
    replication: [`synchronous_mode: ${given.synchronous_mode}`, "synchronous_mode"],
    "write concern": [`synchronous_commit: ${given.synchronous_commit}`, "synchronous_commit"],
    client: [`libpq with all hosts, connect_timeout=${given.connect_timeout} and a deadline`, "connect_timeout"],
  }),
  ownKeys: /^(scope|restapi\.listen|postgresql\.data_dir|listen_addresses|max_connections|shared_buffers|wal_level)$/,
  servers,
  voters,
  layout,
  noFailover,
  harmless: [
    "ttl",
    "loop_wait",
    "retry_timeout",
    "maximum_lag_on_failover",
    "wal_sender_timeout",
    "wal_receiver_timeout",
    "connect_timeout",
    "synchronous_mode_strict",
    "synchronous_node_count",
    "remove_data_directory_on_diverged_timelines",
    "colocated",
  ],
  weakening: ["fsync"],
  idle: { config: { heartbeat: "700ms" } },
  notes: [
    "a real database takes longer to restart, because it first recovers its data",
    "a real primary without the DCS can accept writes for some seconds beyond `retry_timeout`",
  ],
};
