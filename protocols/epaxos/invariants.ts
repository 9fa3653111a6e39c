/**
 * The safety properties of EPaxos. They compare the nodes' latest states, and not a history of commits, because a crash
 * may undo a fast-path commit that no other node has learned of.
 *
 * An instance is one slot of consensus, and its decision is a command (null for a no-op) with its dependencies.
 * `view.shown(node)` is a node's state now, and `view.before(node)` its state before this change.
 */
import { equal, SortedMap } from "../../sim/protocol.ts";
import type { Invariant, NodeId, View } from "../../sim/protocol.ts";
import { describeCommand } from "../consensus/index.ts";
import { majorityOf } from "./context.ts";
import { conflict, conflictsIn, describeDeps, difference, includes, withCommand } from "./dependencies.ts";
import type { Id, KeyIndex } from "./dependencies.ts";
import type { Decision, Instance, Shown } from "./state.ts";

function newlyCommitted(node: NodeId, view: View<Shown>): (readonly [Id, Decision])[] {
  const changes = view.shown(node)!.instances.changes(view.before(node)?.instances ?? SortedMap.of());
  return changes.flatMap(({ key, after }) => (after?.phase === "committed" ? [[key, after] as const] : []));
}

function findCommit(id: Id, view: View<Shown>, matches: (value: Decision) => boolean): [NodeId, Decision] | undefined {
  for (const node of view.nodes) {
    const instance = view.shown(node)?.instances.get(id);
    if (instance?.phase === "committed" && matches(instance)) return [node, instance];
  }
  return undefined;
}

const describe = ({ command, deps }: Decision): string =>
  describeCommand(command) + (command === null ? "" : ` with dependencies ${describeDeps(deps)}`);

const differ = (a: Decision, b: Decision): boolean => !equal(a.command, b.command) || !equal(a.deps, b.deps);

const agreement: Invariant<Shown, null> = {
  name: "agreement",
  summary: "All nodes commit the same command and the same dependencies for an instance.",
  fields: ["instances"],
  begin: () => null,
  onChange(_, node, view) {
    for (const [id, decision] of newlyCommitted(node, view)) {
      const found = findCommit(id, view, (value) => differ(value, decision));
      if (found === undefined) continue;
      const [other, value] = found;
      const message = `${node} committed ${id} as ${describe(decision)}, but ${other} had committed it as ${describe(value)}`;
      return { message, nodes: [other, node] };
    }
    return undefined;
  },
};

const visibility: Invariant<Shown, { readonly checked: Set<Id>; byKey: KeyIndex }> = {
  name: "visibility",
  summary: "Of two committed commands that conflict, at least one depends on the other.",
  fields: ["instances"],
  begin: () => ({ checked: new Set(), byKey: SortedMap.of() }),
  memoryKey: ({ checked }) => checked,
  onChange(memory, node, view) {
    for (const [id, { command, deps }] of newlyCommitted(node, view)) {
      if (command === null || memory.checked.has(id)) continue;

      // The conflicting commands that this one does not depend on. Each of them must depend on this one.
      const omitted = difference(conflictsIn(memory.byKey, command), deps).filter((other) => other !== id);
      memory.checked.add(id);
      memory.byKey = withCommand(memory.byKey, id, command);

      const isUnordered = (other: Decision): boolean =>
        other.command !== null && conflict(command, other.command) && !includes(other.deps, id);
      for (const rival of omitted) {
        const [rivalNode] = findCommit(rival, view, isUnordered) ?? [];
        if (rivalNode === undefined) continue;
        const message = `${node} committed ${id} and ${rivalNode} committed ${rival}, which conflict, but neither depends on the other`;
        return { message, nodes: [...new Set([rivalNode, node])] };
      }
    }
    return undefined;
  },
};

/** Whether the node has accepted a value. One that committed with an `acceptedBallot` of 0 may only have learned it. */
const hasVoted = ({ phase, acceptedBallot }: Instance): boolean => phase === "accepted" || acceptedBallot > 0;

/** P2 in Lamport's "Paxos Made Simple". It fails even if no node has learned that the first value was chosen. */
const chosenValueKept: Invariant<Shown, null> = {
  name: "later ballots keep a chosen value",
  summary: "Once a majority has accepted a value in one ballot, no node accepts another in a higher ballot.",
  fields: ["instances"],
  begin: () => null,
  onChange(_, node, view) {
    const earlier = view.before(node)?.instances ?? SortedMap.of<Id, Instance>();
    for (const { key: id, before, after } of view.shown(node)!.instances.changes(earlier)) {
      if (after?.phase !== "accepted" || after.acceptedBallot <= (before?.acceptedBallot ?? 0)) continue;

      const votersByBallot = new Map<number, NodeId[]>();
      for (const voter of view.nodes) {
        // The node that changed has just replaced its vote, so count the one that it had before.
        const vote = voter === node ? before : view.shown(voter)?.instances.get(id);
        if (!vote || !hasVoted(vote)) continue;
        const isEarlierOtherValue = vote.acceptedBallot < after.acceptedBallot && differ(vote, after);
        if (!isEarlierOtherValue) continue;

        const voters = [...(votersByBallot.get(vote.acceptedBallot) ?? []), voter];
        votersByBallot.set(vote.acceptedBallot, voters);
        if (voters.length < majorityOf(view.nodes.length)) continue;

        const message =
          `${node} accepted ${id} as ${describe(after)} in ballot ${after.acceptedBallot}, ` +
          `but a majority (${voters.join(", ")}) had accepted it as ${describe(vote)} in ballot ${vote.acceptedBallot}`;
        return { message, nodes: [...new Set([...voters, node])] };
      }
    }
    return undefined;
  },
};

export const invariants = [agreement, visibility, chosenValueKept];
