/** States of the cluster that no operation's outcome shows. Times are nanoseconds. */
import type { InSync, MemberCondition } from "../protocol/live.ts";

/** A partition had fewer in-sync replicas than it needs. `inSync`: the fewest in that period. */
export interface SyncShortfall extends InSync {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** No client's message reached these nodes during a partition, while some reached another side. */
export interface UnusedSide {
  /** The partition's position in the result's `faults`. */
  readonly fault: number;
  readonly nodes: readonly string[];
}

/**
 * A node that was a replica, and is not a current one. One that is `down` may return, and the others do not.
 * `dropped`: it runs, but its `replicated` is undefined.
 */
export interface FormerReplica {
  readonly node: string;
  readonly why: "down" | "dropped" | "left" | "replaced";
}

/** Each list is absent if it is empty. */
export interface Conditions {
  /** At the end: unfinished joins and decommissions, and the nodes that have left or were replaced. */
  readonly members?: readonly MemberCondition[];
  /** At the end: the running nodes that a running node considers dead. `views` counts those pairs. */
  readonly heldDead?: { readonly nodes: readonly string[]; readonly by: readonly string[]; readonly views: number };
  readonly formerReplicas?: readonly FormerReplica[];
  readonly syncShortfalls?: readonly SyncShortfall[];
  readonly unusedSides?: readonly UnusedSide[];
  /** The event that began each term that had no winner, and several candidates that reached a quorum. */
  readonly splitVotes?: readonly number[];
}

/** Whether its lag means anything: it is a current replica, or only down. */
export const isReplica = (node: string, conditions: Conditions | undefined): boolean =>
  !conditions?.formerReplicas?.some((former) => former.node === node && former.why !== "down");

/** The joins, and then the decommissions, that had not finished at the end. */
export const unfinishedChanges = (conditions: Conditions | undefined) =>
  (["joining", "leaving"] as const).flatMap((change) => {
    const members = (conditions?.members ?? []).flatMap((member) => (member.type === change ? member : []));
    if (members.length === 0) return [];

    const awaited = members.flatMap((member) => ("waitsFor" in member && member.waitsFor) || []);
    return { change, nodes: members.map(({ node }) => node), waitsFor: [...new Set(awaited)] };
  });
