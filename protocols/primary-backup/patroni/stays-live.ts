/** The members and the links that Patroni needs to serve clients. */
import { seconds, withMajority, type LiveMembers } from "../../../sim/protocol.ts";
import { acknowledgementsOf } from "./postgres.ts";
import { timeoutsOf, type Settings } from "./settings.ts";
import type { State } from "./state.ts";

type Cluster = LiveMembers<State, Settings>;

/**
 * In synchronous mode, a free lock goes only to the last primary, or to a synchronous standby that can compare itself
 * with enough of the others. A primary that fails while it has no such standby is never replaced.
 */
function mayTakeLock(node: string, cluster: Cluster): boolean {
  const lock = cluster.state(node)?.lock;
  if (lock === undefined || lock.primary !== null || lock.lastPrimary === node) return true;

  const missing = lock.synchronous.filter((standby) => !cluster.available.includes(standby));
  return lock.synchronous.includes(node) && missing.length < acknowledgementsOf(lock.synchronous, cluster);
}

export function staysLive(cluster: Cluster): boolean {
  const databases = cluster.nodesOf("database");
  if (!withMajority(cluster, cluster.nodesOf("controller")) || !withMajority(cluster, databases)) return false;
  if (cluster.options.synchronous_mode === "off") return true;

  const available = databases.filter((node) => cluster.available.includes(node));
  return available.length === databases.length || available.some((node) => mayTakeLock(node, cluster));
}

/** `retry_timeout` is divided among the members of etcd, of which there are seldom more than five. */
const ATTEMPTS = 5;
/** A request goes through a member to etcd's leader and back, and there it may wait for two rounds of Raft. */
const DELAYS_PER_ATTEMPT = 8;

/** With a longer delay, every attempt to renew or take the lock may time out, however long the deadline is. */
export const maxDelay = (given: Settings): number =>
  seconds(timeoutsOf(given).retry_timeout) / (ATTEMPTS * DELAYS_PER_ATTEMPT);
