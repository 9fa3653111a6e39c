/** What each replication mode guarantees. */
import type { Guarantees, GuaranteeSetup } from "../../sim/protocol.ts";
import { hasReplicas, isLossless, type Options } from "./options.ts";

export function promisesWith(options: Options, { nodes, uses }: GuaranteeSetup): Guarantees {
  if (!isLossless(options)) return { "writes.lost": undefined };

  // A clock error can make a deposed primary's lease last too long.
  if (!hasReplicas(options)) return { linearizable: options.fencing && !uses("skew") };

  // Of reads on backups, only those that carry their session's position can rely on anything.
  if (options.staleReads !== "wait-for-position") return {};

  // With a second backup, a failover can roll back a row that the first has already returned.
  const hasOneBackup = nodes.filter((node) => node.startsWith("database-")).length === 2;
  return { readYourWrites: true, monotonicReads: hasOneBackup, monotonicWrites: hasOneBackup };
}
