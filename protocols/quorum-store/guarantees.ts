/** What the last-writer-wins store guarantees with its options and its workload. */
import { givesGuarantees, sessionLevels, type Guarantees, type GuaranteeSetup } from "../../sim/protocol.ts";
import { countsPerDataCentre } from "./levels.ts";
import type { Options } from "./options.ts";
import { overlap, requirementsOf } from "./overlap.ts";

/**
 * A retried write gets a new timestamp, and `cas` is not atomic. Nodes learn of a new ring at different times, and
 * quorums of different rings need not overlap. A lost disk forgets its share of a quorum.
 */
const REORDERING = ["skew", "retries", "cas", "join", "decommission", "diskLoss"];

/**
 * Whether every read quorum intersects every write quorum, and the quorum that an earlier read has repaired. An
 * operation's own level may be that of a read or of a write.
 */
function quorumsOverlap(options: Options, ownLevels: readonly string[]): boolean {
  const levels = [options.R, options.W, ...ownLevels];
  if (options.quorum !== "strict" || levels.includes("ANY") || levels.some(countsPerDataCentre)) return false;

  const readQuorums = [options.R, ...ownLevels].map((level) => requirementsOf("R", level, options));
  const writeQuorums = [options.W, ...ownLevels].map((level) => requirementsOf("W", level, options));
  const quorums = [...readQuorums, ...writeQuorums];
  return readQuorums.every((read) => quorums.every((other) => overlap(read, other, options.N)));
}

export function lastWriterPromises(options: Options, { levels, uses }: GuaranteeSetup): Guarantees {
  const ordersOperations = options.readRepair === "blocking" && !givesGuarantees(options) && !REORDERING.some(uses);
  return {
    // Without anti-entropy, replicas may never converge: hints can be lost, and not every key is read.
    ...(options.antiEntropy === 0 && { converged: undefined }),
    ...sessionLevels(options),
    linearizable: ordersOperations && quorumsOverlap(options, levels),
  };
}
