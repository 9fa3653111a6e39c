/** Why Patroni promotes no standby, and why an operation waits. */
import { because, type Live, type LiveFacts } from "../../../sim/protocol.ts";
import { absenceOf, controllersIn, primariesIn } from "../controllers.ts";
import { connectionObstacle } from "../presets/live.ts";
import { acknowledgementsOf } from "./postgres.ts";
import { hasTag, waitsForStandbys, type Settings } from "./settings.ts";
import type { State } from "./state.ts";

type Cluster = LiveFacts<State, Settings>;

function whyIneligible(node: string, { state, options }: Cluster): string | undefined {
  const { data, lock, laggedIn, stopping } = state(node)!;
  if (data === "diverged") return `${node} has diverged`;
  if (data === "empty") return `${node} has no data`;
  if (stopping !== "no") return `${node} is stopping`;
  if (hasTag(node, "nofailover", options)) return `${node} has the tag nofailover`;
  if (laggedIn === lock.epoch) return `${node} lags by more than maximum_lag_on_failover`;
  const isCandidate = options.synchronous_mode === "off" || [lock.lastPrimary, ...lock.synchronous].includes(node);
  return isCandidate ? undefined : `${node} is not a synchronous standby`;
}

function noLeader(cluster: Cluster): string | undefined {
  const etcd = controllersIn(cluster);
  if (etcd.config === undefined) {
    return primariesIn(cluster).length > 0 ? undefined : `The members of etcd have no majority: ${etcd.shortfall}.`;
  }
  const { primary } = etcd.config;
  if (primary !== null) {
    const absence = absenceOf(primary, etcd, cluster);
    const rule = `No standby is promoted until the lock expires (ttl: ${cluster.options.ttl}).`;
    return absence && `The members of etcd keep the leader lock for ${primary}, which ${absence}. ${rule}`;
  }
  const reasons = cluster
    .nodesOf("database")
    .flatMap((node) => (etcd.isReachedBy(node) ? [whyIneligible(node, cluster)] : []));
  if (reasons.length === 0) return "The leader lock is free, but no database reaches etcd.";
  if (reasons.includes(undefined)) return "The leader lock is free, and the standbys compare their WAL positions.";
  return `The leader lock is free, but no standby is eligible: ${reasons.join("; ")}.`;
}

function standbyObstacle(cluster: Cluster): string | undefined {
  const { state, options, reachable, list } = cluster;
  const [primary] = primariesIn(cluster);
  if (primary === undefined || options.synchronous_mode === "off" || !waitsForStandbys(options)) return undefined;
  const { synchronous } = state(primary)!.lock;
  if (synchronous.length === 0) {
    return options.synchronous_mode_strict
      ? because(cluster, "tooFewReplicas", `${primary} has no synchronous standby, and strict mode needs one.`)
      : undefined;
  }
  const reached = reachable(primary, synchronous);
  if (reached.length >= acknowledgementsOf(synchronous, cluster)) return undefined;
  const missing = list(synchronous.filter((node) => !reached.includes(node)));
  return because(
    cluster,
    "unreachable",
    `Commits wait for a synchronous standby, and ${primary} cannot reach ${missing}.`,
  );
}

export const live: Live<State, Settings> = {
  settings: ["synchronous_mode", "ttl"],
  noLeader,
  obstacle: (operation, cluster) =>
    connectionObstacle(operation, cluster, "primary", noLeader) ??
    (operation.f === "read" ? undefined : standbyObstacle(cluster)),
};
