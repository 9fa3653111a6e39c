/** The gossip protocols: epidemic replication (rumours), group membership (SWIM), and broadcast trees (Plumtree). */
export { gossipRumours } from "./rumours/index.ts";
export { gossipSwim } from "./swim/index.ts";
export { gossipPlumtree } from "./plumtree/index.ts";
export { gossipDeadline, gossipRounds } from "./rounds.ts";
export { mayLoseReplica, withAnyUnlessSessions } from "./guarantees.ts";
