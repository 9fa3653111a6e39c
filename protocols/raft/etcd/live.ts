/** Why a request to a member of etcd waits. */
import { because, type Live } from "../../../sim/protocol.ts";
import { targetOf } from "../../presets/index.ts";
import type { State } from "./member.ts";
import type { Settings } from "./settings.ts";

export const live: Live<State, Settings> = {
  staleReads: ({ consistency }) =>
    consistency === "serializable" ? "a member answers serializable reads from its own state" : undefined,
  obstacle(operation, cluster) {
    const { state, unreachable, options, nodes, reachable } = cluster;
    const isLocal = operation.f === "read" && options.consistency === "serializable";
    if (!isLocal && nodes.every((node) => 2 * reachable(node, nodes).length <= nodes.length)) {
      return because(cluster, "tooFewReplicas", `No member reaches a majority of the ${nodes.length}.`);
    }

    const member = targetOf(operation, cluster);
    if (member === undefined) return undefined;
    const absent = unreachable(operation.client, member, "The member that the client chose");
    if (absent !== undefined || isLocal) return absent;

    const { leader } = state(member)!;
    if (leader === null) {
      return because(
        cluster,
        "noLeader",
        `${member} knows no leader.`,
        "The member that the client chose knows no leader.",
      );
    }
    if (leader !== member) {
      const text = unreachable(member, leader, `The leader that ${member} knows`);
      return text && because(cluster, "unreachable", text, "The member that the client chose cannot reach its leader.");
    }

    const { length } = cluster.reachable(member, cluster.nodes);
    if (2 * length > cluster.nodes.length) return undefined;
    return because(
      cluster,
      "tooFewReplicas",
      `The leader, ${member}, reaches only ${length} of ${nodes.length} members.`,
    );
  },
};
