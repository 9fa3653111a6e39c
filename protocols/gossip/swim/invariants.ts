/**
 * SWIM's safety properties. A node's entry for a member has a status and an *incarnation number*. Only the member
 * itself raises that number, and an entry never returns to a lower one. Agreement on the member list is eventual, and
 * is checked by `converged`.
 */
import type { Invariant, MapChange, NodeId, SortedMap, View } from "../../../sim/protocol.ts";
import { FIRST_INCARNATION, type Member } from "./state.ts";

export interface Shown {
  /** The node's own incarnation number, which it raises to refute a suspicion. */
  readonly incarnation: number;
  /** By node. A founding member without an entry is alive in its first incarnation. */
  readonly members: SortedMap<NodeId, Member>;
  /** The local health score, as in Lifeguard. It rises when the node suspects that it is slow itself. */
  readonly doubt: number;
  /** The number of refutations since the node started. */
  readonly refutations: number;
}

/** Its memory has the highest incarnation that each node has used, even if the node lost that number in a crash. */
const onlyMembersRaiseIncarnations: Invariant<Shown, Record<NodeId, number>> = {
  name: "only a member itself comes back",
  summary: "No node lists a member with a higher incarnation number than that member has used.",
  begin: () => ({}),
  onChange(highest, node, view) {
    const { incarnation, members } = view.shown(node)!;
    highest[node] = Math.max(highest[node] ?? FIRST_INCARNATION, incarnation);

    const previousMembers = view.before(node)?.members ?? members;
    for (const { key, after } of members.changes(previousMembers)) {
      const used = highest[key] ?? FIRST_INCARNATION;
      if (after === undefined || after.incarnation <= used) continue;
      return {
        message: `${node} lists ${key} with incarnation ${after.incarnation}, but ${key} has only reached ${used}`,
        nodes: [node, key],
      };
    }
    return undefined;
  },
};

/** By node: `view.incarnation` when it was last checked. That counts restarts, and is not SWIM's incarnation number. */
type BootCounts = Record<NodeId, number>;

/** The node's previous state, unless it has just restarted and lost its memory. */
function previousState(bootCounts: BootCounts, node: NodeId, view: View<Shown>): Shown | undefined {
  const isSameBoot = bootCounts[node] === view.incarnation(node);
  bootCounts[node] = view.incarnation(node);
  return isSameBoot ? view.before(node) : undefined;
}

/** Changes to the node's member list, except for dead members that it forgets. */
function memberChanges(bootCounts: BootCounts, node: NodeId, view: View<Shown>): readonly MapChange<NodeId, Member>[] {
  const previous = previousState(bootCounts, node, view);
  if (previous === undefined) return [];

  const changes = view.shown(node)!.members.changes(previous.members);
  return changes.filter(({ before, after }) => !(before?.status === "dead" && after?.status === "forgotten"));
}

const memberText = (member: Member | undefined): string =>
  member === undefined ? "unknown" : `${member.status} (incarnation ${member.incarnation})`;

const changeText = (node: NodeId, { key, before, after }: MapChange<NodeId, Member>): string =>
  `${node} changed its entry for ${key} from ${memberText(before)} to ${memberText(after)}`;

const incarnationsNeverDecrease: Invariant<Shown, BootCounts> = {
  name: "news is never older",
  summary:
    "The incarnation number in a member's entry never decreases, unless the node restarts or forgets the member.",
  begin: () => ({}),
  onChange(bootCounts, node, view) {
    const older = memberChanges(bootCounts, node, view).find(
      ({ before, after }) => before !== undefined && (after?.incarnation ?? -1) < before.incarnation,
    );
    return older && { message: changeText(node, older), nodes: [node, older.key] };
  },
};

const deathIsFinal: Invariant<Shown, BootCounts> = {
  name: "the dead stay dead",
  summary: "A member that a node lists as dead becomes alive again only with a higher incarnation number.",
  begin: () => ({}),
  onChange(bootCounts, node, view) {
    const revived = memberChanges(bootCounts, node, view).find(({ before, after }) => {
      const isRevived = before?.status === "dead" && after?.status !== "dead";
      return isRevived && (after?.incarnation ?? 0) <= before.incarnation;
    });
    return revived && { message: changeText(node, revived), nodes: [node, revived.key] };
  },
};

const refutationsRaiseIncarnation: Invariant<Shown, BootCounts> = {
  name: "refutations raise the incarnation",
  summary: "Every refutation uses a new incarnation number, so a node refutes each accusation at most once.",
  begin: () => ({}),
  onChange(bootCounts, node, view) {
    const previous = previousState(bootCounts, node, view);
    const { incarnation, refutations } = view.shown(node)!;
    if (previous === undefined) return undefined;

    const newRefutations = refutations - previous.refutations;
    const newIncarnations = incarnation - previous.incarnation;
    if (newRefutations <= newIncarnations) return undefined;
    return {
      message: `${node} refuted an accusation with incarnation ${incarnation}, which it had already used`,
      nodes: [node],
    };
  },
};

export const invariants = [
  onlyMembersRaiseIncarnations,
  incarnationsNeverDecrease,
  deathIsFinal,
  refutationsRaiseIncarnation,
];
