/** What chain replication guarantees, and with which nodes. */
import { withMajority, type Guarantees, type LiveMembers, type RecordedRun } from "../../sim/protocol.ts";

/**
 * Whether the network alone can make a live server miss its heartbeats, long after the last fault. The server is then
 * removed and rejoins empty. On an ordered link, one late heartbeat also delays the next.
 */
const maySuspectAtAnyTime = ({ network: { loss, fifo, latency } }: RecordedRun): boolean =>
  loss > 0 || (fifo && ["exponential", "lognormal"].includes(latency.type));

export const promises: Guarantees = {
  linearizable: true,
  progress: { within: "5s" },
  converged: {
    within: "3s",
    unless: (run) => maySuspectAtAnyTime(run) && "late heartbeats can remove a live server at any time",
  },
};

/** The fields of a node's state that say whether it has the chain's data. */
interface ChainNode {
  readonly config: {
    readonly epoch: number;
    readonly chain: readonly { readonly node: string; readonly since: number }[];
  };
  readonly since: number;
  readonly isWhole: boolean;
}

/**
 * A server of the current chain that has caught up must remain. No other can take over, because the controllers cannot
 * know which writes the chain has acknowledged without it.
 */
export function staysLive(cluster: LiveMembers<ChainNode>): boolean {
  const configs = cluster.available.flatMap((node) => cluster.state(node)?.config ?? []);
  const [newest] = configs.toSorted((a, b) => b.epoch - a.epoch);
  const caughtUp = (newest?.chain ?? []).filter(({ node, since }) => {
    const state = cluster.available.includes(node) ? cluster.state(node) : undefined;
    return state?.isWhole === true && state.since === since;
  });
  return withMajority(cluster, cluster.nodesOf("controller")) && caughtUp.length > 0;
}
