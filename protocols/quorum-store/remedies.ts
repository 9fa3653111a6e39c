/** The configuration changes that a report can suggest for a quorum store, each with its cost. */
import type { Remedy, RemedyCluster } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import type { ReplicationFactor } from "./ring/replication.ts";

export const isQuorum = (level: string): boolean => level.endsWith("QUORUM");

export const lacksReplicas = (factor: ReplicationFactor, { nodes }: RemedyCluster): boolean =>
  typeof factor === "number" && factor < 3 && nodes.length >= 3;

export const QUORUM_COST = "every operation waits for a majority of its replicas, and fails without one";

export function remedies({ N, R, W, quorum }: Options, cluster: RemedyCluster): Remedy[] {
  const candidates: (Remedy | false)[] = [
    !(isQuorum(R) && isQuorum(W)) && { options: { R: "QUORUM", W: "QUORUM" }, cost: QUORUM_COST },
    lacksReplicas(N, cluster) && { options: { N: 3 }, cost: "every key is stored three times" },
    quorum === "sloppy" && { options: { quorum: "strict" }, cost: "fallback nodes do not count towards a quorum" },
    isQuorum(R) && isQuorum(W) && { options: { R: "ONE", W: "ONE" }, cost: "reads can be stale" },
  ];
  return candidates.filter((remedy) => remedy !== false);
}
