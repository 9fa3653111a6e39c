/** Why the Sentinels promote no replica, and why an operation waits. */
import type { Live, LiveFacts } from "../../../sim/protocol.ts";
import { absenceOf, controllersIn, primariesIn } from "../controllers.ts";
import { connectionObstacle } from "../presets/live.ts";
import { priorityOf, type Settings } from "./settings.ts";
import type { State } from "./state.ts";

function noLeader(cluster: LiveFacts<State, Settings>): string | undefined {
  const { state, options, nodesOf } = cluster;
  const sentinels = controllersIn(cluster, options.quorum);
  const primaries = primariesIn(cluster);
  if (sentinels.config === undefined) {
    return primaries.length > 0 ? undefined : `Too few Sentinels can agree: ${sentinels.shortfall}.`;
  }
  if (primaries.some(sentinels.isReachedBy)) return undefined;

  const master = sentinels.config.primary!;
  const states = sentinels.deciding.map((node) => state(node)!);
  if (states.filter(({ silent }) => silent[master]).length < options.quorum) {
    const wait = `down-after-milliseconds (${options["down-after-milliseconds"]})`;
    return `The Sentinels wait for ${wait} before they fail over. ${master} ${absenceOf(master, sentinels, cluster)}.`;
  }

  const replicas = nodesOf("database").filter((node) => node !== master && sentinels.isReachedBy(node));
  if (replicas.length === 0) return "The Sentinels reach no replica that they could promote.";
  if (replicas.every((node) => priorityOf(node, options) === 0)) return "Every reachable replica has priority 0.";
  if (states.every(({ isBackingOff, failover }) => isBackingOff && failover === null)) {
    return "A failover was aborted, and the Sentinels wait for twice failover-timeout before the next attempt.";
  }
  return "The Sentinels vote for one of themselves to promote a replica.";
}

export const live: Live<State, Settings> = {
  settings: ["down-after-milliseconds", "appendonly"],
  noLeader,
  obstacle: (operation, cluster) => connectionObstacle(operation, cluster, "master", noLeader),
};
