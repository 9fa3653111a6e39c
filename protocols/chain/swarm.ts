/** How hunts vary chain replication. */
import { type Swarm, type SwarmAction } from "../../sim/protocol.ts";

/** Only servers join. The controllers' Raft group keeps its members. */
const join: SwarmAction = ({ nodes, faultsEndMs }, random) => {
  const servers = nodes.filter((node) => node.startsWith("server-")).length;
  return [{ at: `${random.whole(0, faultsEndMs)}ms`, join: `server-${servers + 1}` }];
};

const AT_START = "0s";

/** A node leaves permanently, so that clients make progress only if the chain is reconfigured. */
const leave: SwarmAction = ({ nodes, faultsEndMs }, random) => {
  const servers = nodes.filter((node) => node.startsWith("server-"));
  const at = random.pick([AT_START, AT_START, `${random.whole(1, 200)}ms`, `${random.whole(1, faultsEndMs)}ms`]);
  return [{ at, leave: random.pick([...servers, "controller-1"]) }];
};

export const swarm: Swarm = {
  roles: { controller: [3], server: [2, 3, 3, 3, 4] },
  options: {
    // Heartbeats are most of a run's events.
    heartbeat: ["100ms"],
    deadAfter: ["250ms", "400ms"],
    patience: ["100ms", "300ms"],
    "config.heartbeat": ["100ms"],
    "config.electionTimeout": ["250ms..500ms"],
    // Every read is confirmed by the controllers. With smaller batches, retried reads outpace their log permanently.
    "config.maxEntries": [null, null, 8, 8, 16],
  },
  targets: ["role(head)", "role(tail)"],
  actions: { join, leave },
  plan: () => ({ timescaleMs: 400 }),
};
