/** What the stores that replicate by gossip guarantee, and with which nodes. */
import {
  givesGuarantees,
  sessionLevels,
  withAll,
  withAny,
  type Guarantees,
  type GuaranteeSetup,
  type LiveMembers,
  type SessionGuarantees,
} from "../../sim/protocol.ts";

/** A write is acknowledged by one replica, which may then take it away. */
export const mayLoseReplica = ({ uses }: GuaranteeSetup): boolean =>
  uses("diskLoss") || uses("permanentOutage") || uses("leave");

/** A session waits for the writes that it depends on, which only a missing node may have. */
export const withAnyUnlessSessions = (cluster: LiveMembers<unknown, SessionGuarantees>): boolean =>
  cluster.guarantee === "progress" && givesGuarantees(cluster.options) ? withAll(cluster) : withAny(cluster);

export function itemGuarantees(options: SessionGuarantees, setup: GuaranteeSetup): Guarantees {
  // No acknowledged write is lost only if clocks agree, and no retry gives an old write a new timestamp.
  const keepsWrites = !setup.uses("skew") && !setup.uses("retries") && !mayLoseReplica(setup);
  return { ...sessionLevels(options), "writes.lost": keepsWrites && "== 0" };
}
