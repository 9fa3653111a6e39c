/** The members that Patroni needs to serve clients. */
import { withMajority, type LiveMembers } from "../../../sim/protocol.ts";
import { acknowledgementsOf } from "./postgres.ts";
import type { Settings } from "./settings.ts";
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
