/** The members that the store's liveness guarantees need. */
import { withAll, type LiveMembers, type NodeId } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import type { State } from "./state.ts";
import { siteOf } from "./topology.ts";

/**
 * A client stays with its site, so `progress` needs every node. The other sites converge without a whole site, if it
 * left them all with the same writes. No site forwards another's writes, so a difference would stay.
 */
export function staysLive(cluster: LiveMembers<State, Options>): boolean {
  if (withAll(cluster)) return true;
  // A single stable time stops for good when any site is silent.
  if (cluster.guarantee !== "converged" || cluster.options.dependencies === "scalar") return false;

  const missing = cluster.members.filter((node) => !cluster.available.includes(node));
  const missingSites = new Set(missing.map(siteOf));
  if (cluster.available.some((node) => missingSites.has(siteOf(node)))) return false;

  const states = new Map(cluster.available.map((node) => [node, cluster.state(node)]));
  return [...missingSites].every((site) => agreeOn(site, states));
}

/** Whether the replicas of each partition have the same writes of `site`, and all nodes have the same stable time. */
function agreeOn(site: string, states: ReadonlyMap<NodeId, State | undefined>): boolean {
  const stableTimes = new Set<number | undefined>();
  for (const state of states.values()) {
    if (state === undefined) return false;
    stableTimes.add(state.stable[site]);

    const replicas = state.replicas.flatMap((replica) => states.get(replica) ?? []);
    if (replicas.some(({ received }) => received[site] !== state.received[site])) return false;
  }
  return stableTimes.size === 1;
}
