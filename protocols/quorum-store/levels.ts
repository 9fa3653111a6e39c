/** Cassandra's consistency levels: which replicas must respond to a request. */
import type { NodeId } from "../../sim/protocol.ts";
import {
  dataCentreOf,
  factorsOf,
  MAX_REPLICATION_FACTOR,
  totalOf,
  type ReplicationFactor,
} from "./ring/replication.ts";
import type { Regions } from "./ring/ring.ts";

/** The consistency levels. A number means that many replicas. Writes also accept `ANY`, where a hint counts as one. */
export const levels = [
  ...Array.from({ length: MAX_REPLICATION_FACTOR }, (_, at) => String(at + 1)),
  "ONE",
  "TWO",
  "THREE",
  "QUORUM",
  "ALL",
  "LOCAL_ONE",
  "LOCAL_QUORUM",
  "EACH_QUORUM",
];

/** The replicas and the coordinator against which a consistency level is evaluated. */
export interface ReplicaPlan {
  /** All replicas of the key, up or down. */
  readonly replicas: readonly NodeId[];
  readonly coordinator: NodeId;
  readonly N: ReplicationFactor;
  readonly regions?: Regions;
}

const fixedCounts: { readonly [level: string]: number } = { ANY: 1, ONE: 1, TWO: 2, THREE: 3 };

const quorumOf = (replicationFactor: number): number => Math.floor(replicationFactor / 2) + 1;

/**
 * The consistency level of a request: its own, or else the option `R` or `W`. An unknown `level` is ignored, because it
 * may be a variant's own field. Only writes have `ANY`, so a delete at `ANY` that reads first reads at `R`.
 */
export const levelOf = (requested: unknown, option: "R" | "W", options: { R: string; W: string }): string =>
  typeof requested === "string" && (levels.includes(requested) || (requested === "ANY" && option === "W"))
    ? requested
    : options[option];

export const isLocal = (level: string): boolean => level.startsWith("LOCAL_");
export const countsPerDataCentre = (level: string): boolean => isLocal(level) || level === "EACH_QUORUM";

/** The number of responses for a level that ignores data centres. It depends on `N`, never on the size of the cluster. */
export function blockFor(level: string, N: ReplicationFactor): number {
  if (level === "QUORUM") return quorumOf(totalOf(N));
  return level === "ALL" ? totalOf(N) : (fixedCounts[level] ?? Number(level));
}

/** Whether responses from these replicas satisfy the level. */
export function isReached(level: string, responded: readonly NodeId[], plan: ReplicaPlan): boolean {
  const { replicas, coordinator, N, regions } = plan;
  if (!countsPerDataCentre(level)) return responded.length >= blockFor(level, N);

  const countIn = (dataCentre: string): number =>
    responded.filter((node) => dataCentreOf(node, N, regions) === dataCentre).length;
  const local = dataCentreOf(coordinator, N, regions);
  if (level === "LOCAL_ONE") return countIn(local) >= 1;

  const factors = factorsOf(replicas, N, regions);
  const hasQuorum = (dataCentre: string): boolean => countIn(dataCentre) >= quorumOf(factors.get(dataCentre) ?? 0);
  return level === "LOCAL_QUORUM" ? hasQuorum(local) : factors.size > 0 && [...factors.keys()].every(hasQuorum);
}

/** A minimal set of the candidates that satisfies the level, preferring earlier ones. All of them if none does. */
export function enoughOf(level: string, candidates: readonly NodeId[], plan: ReplicaPlan): readonly NodeId[] {
  let chosen = candidates;
  for (const node of [...candidates].reverse()) {
    const others = chosen.filter((other) => other !== node);
    if (isReached(level, others, plan)) chosen = others;
  }
  return chosen;
}
