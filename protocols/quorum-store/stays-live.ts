/** The members that the store's liveness guarantees need. */
import { withAll, type LiveMembers } from "../../sim/protocol.ts";
import { blockFor, countsPerDataCentre } from "./levels.ts";
import type { Options } from "./options.ts";

/**
 * Any replicas that reach each other converge. For progress, every missing member may be a replica of the same key, and
 * the strictest consistency level in use must still be met. After a decommission, even all members may be too few.
 */
export function staysLive(cluster: LiveMembers<unknown, Partial<Options>>): boolean {
  if (cluster.guarantee === "converged") return true;

  // A preset has other options. With data centres, it also matters where the missing members are.
  const { N, R, W, PR = "0", PW = "0", proxies = 0 } = cluster.options;
  if (typeof N !== "number" || R === undefined || W === undefined) return withAll(cluster);
  const levels = [R, W, PR, PW, ...cluster.levels];
  if (levels.some(countsPerDataCentre)) return withAll(cluster);

  const needed = Math.max(...levels.map((level) => blockFor(level, N)));
  const missing = cluster.members.length - cluster.available.length;
  // A proxy holds no replica.
  return Math.min(N, cluster.members.length - proxies) - missing >= needed;
}
