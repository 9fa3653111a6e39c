import type { Swarm, SwarmRun } from "../../sim/protocol.ts";
import { quorumsOf, type Options } from "./context.ts";

/** A retransmission on an ordered link can start a new ballot, or block a quorum that has few acceptors to spare. */
function isStalled({ options, nodes, stallNs }: SwarmRun<Options>): boolean {
  const isLargeQuorum = quorumsOf(options, nodes.length).phase2 > Math.floor(nodes.length / 2) + 1;
  return stallNs > 0 && (options.electionTimeout[0] < stallNs + options.heartbeat || isLargeQuorum);
}

export const swarm: Swarm<Options> = {
  nodes: [1, 2, 3, 3, 3, 4, 5, 5],
  options: { phase2Quorum: [], maxEntries: [2, 8, 64] },
  /** Half of the runs use majorities, and the others any pair of sizes that just intersect. */
  plan({ nodes, options }, random) {
    const flexible = { [random.pick(["phase1Quorum", "phase2Quorum"])]: random.whole(1, nodes.length) };
    return {
      ...(random.chance(0.5) && { options: flexible }),
      // A damaged disk keeps its node down for good, and a large quorum may need that node.
      ...(options.phase1Quorum + options.phase2Quorum > 0 && { without: ["bitrot"] }),
    };
  },
  guarantees: (run) => ({
    ...(run.uses("transactions") && { strictSerializable: true }),
    ...(isStalled(run) && { progress: undefined }),
  }),
};
