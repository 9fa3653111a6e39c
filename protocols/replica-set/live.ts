/**
 * Explanations for reports and the live viewer: why reads may be stale (`staleReads`), why no primary is elected
 * (`noLeader`), and why an operation waits for a primary or for its write concern `w` (`obstacle`). Each returns the
 * first cause that applies, or undefined.
 *
 * `reachable(a, nodes)` returns those of `nodes` that `a` can reach. A node that cannot reach itself is down or paused.
 * `because` attaches a kind of cause, such as "noLeader", to a sentence.
 */
import { because, type Live } from "../../sim/protocol.ts";
import { dataBearing, electable, hasVote, voteMajority, writeMajority } from "./members.ts";
import { opTimeAt, timeAt } from "./oplog.ts";
import type { Options } from "./options.ts";
import { rules } from "./rules.ts";
import type { Of, State } from "./state.ts";

export const live: Live<State, Options> = {
  settings: ["w"],
  staleReads({ readPreference, readConcern }) {
    if (readPreference !== "primary") return "secondaries serve reads, and can lag behind the primary";
    if (readConcern === "linearizable") return "a failover can roll back writes that no majority has";
    return `with \`readConcern: ${readConcern}\`, a replaced primary serves reads until it steps down`;
  },
  noLeader(cluster) {
    const { nodes, state, reachable, list } = cluster;
    const voters = nodes.filter((node) => hasVote(node, cluster));
    const needed = voteMajority(cluster);
    const reachingMajority = nodes.filter(
      (node) => reachable(node, [node]).length > 0 && reachable(node, voters).length >= needed,
    );
    if (reachingMajority.length === 0 || reachingMajority.some((node) => state(node)!.role === "primary")) {
      return undefined;
    }

    const eligible = electable(cluster).filter((node) => reachingMajority.includes(node));
    if (eligible.length === 0) {
      return `No member is eligible: ${list(reachingMajority)} are arbiters or have priority 0.`;
    }
    const canWin = (node: string): boolean => {
      const { oplog } = state(node)!;
      const request = { last: opTimeAt(oplog, oplog.length), lastTime: timeAt(oplog, oplog.length) };
      const grants = (voter: string): boolean => rules.isUpToDate(request as Of<"RequestVotes">, state(voter)!);
      return reachable(node, voters).filter(grants).length >= needed;
    };
    return eligible.some(canWin) ? undefined : `The oplog of every eligible member (${list(eligible)}) is stale.`;
  },
  obstacle({ f, client }, cluster) {
    const { nodes, options, state, reachable, unreachable } = cluster;
    if (f === "read" && options.readPreference !== "primary") return undefined;

    const members = reachable(client, nodes).toSorted((a, b) => state(b)!.term - state(a)!.term);
    const primary = members.find((node) => state(node)!.role === "primary");
    if (primary === undefined) {
      const lastKnownPrimary = members.map((node) => state(node)!.primary).find(Boolean);
      return (
        (lastKnownPrimary && unreachable(client, lastKnownPrimary, "The last known primary")) ??
        because(cluster, "noLeader", `${client} reaches no primary.`, "The client reaches no primary.")
      );
    }

    const needed = options.w === "majority" ? writeMajority(cluster) : Number(options.w);
    const reached = reachable(primary, dataBearing(cluster));
    const { length } = reached;
    if (f === "read") return undefined;

    // Only in the MongoDB preset does a member have a `syncSource`, the node that it replicates from.
    const misrouted = reached.filter(
      (node) => node !== primary && (Object(state(node)).syncSource ?? primary) !== primary,
    );
    if (length >= needed) {
      return length - misrouted.length >= needed
        ? undefined
        : because(
            cluster,
            "staleRoute",
            `w=${options.w} needs ${misrouted[0]}, which still fetches from the former primary.`,
          );
    }
    const text = `The primary, ${primary}, reaches ${length} of the ${needed} members that w=${options.w} needs.`;
    return because(cluster, "tooFewReplicas", text);
  },
};
