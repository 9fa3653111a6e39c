/** Why a request to a member of etcd waits. */
import type { Live } from "../../../sim/protocol.ts";
import { targetOf } from "../../presets/index.ts";
import type { State } from "./member.ts";
import type { Settings } from "./settings.ts";

export const live: Live<State, Settings> = {
  obstacle(operation, cluster) {
    const { state, unreachable, options } = cluster;
    const member = targetOf(operation, cluster);
    if (member === undefined) return undefined;
    const absent = unreachable(operation.client, member, "The member that the client chose");
    if (absent !== undefined || (operation.f === "read" && options.consistency === "serializable")) return absent;
    const { leader } = state(member)!;
    if (leader === null) return `${member} knows no leader.`;
    if (leader !== member) return unreachable(member, leader, `The leader that ${member} knows`);
    const { length } = cluster.reachable(member, cluster.nodes);
    if (2 * length > cluster.nodes.length) return undefined;
    return `The leader, ${member}, reaches only ${length} of ${cluster.nodes.length} members.`;
  },
};
