import { type Swarm } from "../../sim/protocol.ts";
import { leastFastQuorum, majorityOf, type Options } from "./context.ts";

export const swarm: Swarm<Options> = {
  nodes: [1, 2, 3, 3, 3, 3, 4, 5, 5, 7],
  options: { fastQuorum: [], slowQuorum: [], maxEntries: [2, 8, 64] },
  /** Most runs use the smallest quorums, and the others any safe pair. */
  plan({ nodes: { length: nodes }, options }, random) {
    const slowQuorum = random.pick([majorityOf(nodes), random.whole(majorityOf(nodes), nodes)]);
    const fastQuorum = random.whole(leastFastQuorum(slowQuorum, nodes), nodes);
    return {
      ...(random.chance(0.3) && { options: { slowQuorum, fastQuorum } }),
      // A damaged disk keeps its node down permanently, and a large quorum may need that node.
      ...(options.slowQuorum > majorityOf(nodes) && { without: ["bitrot"] }),
    };
  },
  tolerates: () => ({}),
};
