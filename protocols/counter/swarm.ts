/** How hunts vary the counter. */
import type { Swarm, SwarmAction } from "../../sim/protocol.ts";

/** Upgrades every node in a random order, and may then roll all of them back and upgrade them again. */
const upgrade: SwarmAction = ({ nodes, faultsEndMs }, random) => {
  const rounds = random.pick([[2], [2, 1], [2, 1, 2]]);
  const steps = rounds.flatMap((to) => random.shuffle(nodes).map((node) => ({ upgrade: node, to })));
  const gapMs = Math.floor(faultsEndMs / steps.length);
  return steps.map((step, index) => ({ at: `${index * gapMs + random.whole(0, gapMs - 1)}ms`, ...step }));
};

export const swarm: Swarm = {
  nodes: [1, 2, 2, 3, 3],
  actions: { upgrade },
  plan: () => ({ timescaleMs: 200 }),
};
