/**
 * Turns the checks of a user's CRDT (checks.ts) into invariants of a simulated or explored run. After each step of a
 * node, an invariant records the node's new update, if any, and applies its check to every object that has changed.
 */
import type { Invariant, NodeId, SortedMap, View } from "../../../sim/protocol.ts";
import { equal } from "../../../sim/protocol.ts";
import { covers } from "../context.ts";
import { namesAreUsedOnce, type Shown } from "../invariants.ts";
import { brokenLaw, unequalValues, wrongValue, type Change, type FirstValues, type Snapshot } from "./checks.ts";
import type { Definition } from "./definition.ts";
import type { Stored } from "./handlers.ts";
import type { Applied } from "./update.ts";

export interface CustomShown extends Shown {
  readonly objects: SortedMap<string, Stored>;
}

interface Memory {
  /** The updates of each key. */
  readonly updates: Map<string, Applied[]>;
  readonly first: FirstValues;
  /** The sequence number of each replica's last update. */
  readonly counts: Map<string, number>;
}

export const CONVERGENCE = "same updates, same value";

function recordUpdate(memory: Memory, update: Applied): void {
  const { updates, counts } = memory;
  const reusesTag = update.nth <= (counts.get(update.replica) ?? 0);
  if (reusesTag) forgetLostUpdates(memory, update);

  counts.set(update.replica, update.nth);
  updates.set(update.key, [...(updates.get(update.key) ?? []), update]);
}

/** A crash lost updates that had not left their node, so `reuser` has the tag of the first of them. */
function forgetLostUpdates({ updates, first }: Memory, reuser: Applied): void {
  const isLost = ({ replica, nth }: Applied): boolean => replica === reuser.replica && nth >= reuser.nth;
  first.clear();
  for (const [key, updatesOfKey] of updates) {
    const surviving = updatesOfKey.filter((update) => !isLost(update));
    updates.set(key, surviving);
  }
}

function snapshotOf(node: NodeId, shown: CustomShown | undefined, key: string): Snapshot | undefined {
  const stored = shown?.objects.get(key);
  return stored && { node, ...stored, value: shown!.values.get(key) ?? null };
}

/** Records the update that the node has just made, if any, and returns the changes of its objects in this step. */
function changesOf(memory: Memory, node: NodeId, view: View<CustomShown>): Change[] {
  const current = view.shown(node)!;
  const previous = view.before(node);
  const hasNewUpdate = current.latest !== null && current.latest.dot !== previous?.latest?.dot;
  const made = hasNewUpdate ? (current.latest as Applied) : undefined;
  if (made !== undefined) recordUpdate(memory, made);
  if (previous === undefined) return [];

  const differences = [...current.objects.changes(previous.objects), ...current.values.changes(previous.values)];
  const changes: Change[] = [];
  for (const key of new Set(differences.map((difference) => difference.key))) {
    const after = snapshotOf(node, current, key);
    const before = snapshotOf(node, previous, key);
    if (after === undefined || equal(after, before)) continue;
    // A restart can return to an older state, which has been checked.
    const wentBack = !covers(after.seen, before?.seen ?? {});
    if (wentBack) continue;

    const peers = view.nodes.filter((other) => other !== node);
    const others = peers.flatMap((peer) => snapshotOf(peer, view.shown(peer), key) ?? []);
    changes.push({ key, after, before, made, others, updates: memory.updates.get(key) ?? [] });
  }
  return changes;
}

const invariant = (
  name: string,
  summary: string,
  check: (change: Change, memory: Memory) => string | undefined,
): Invariant<CustomShown, Memory> => ({
  name,
  summary,
  begin: () => ({ updates: new Map(), first: new Map(), counts: new Map() }),
  // What an exhaustive search compares, to decide whether two memories are the same.
  memoryKey: ({ updates, first }) => [
    new Set([...updates.values()].flat()),
    new Map([...first].map(([seen, { value }]) => [seen, value])),
  ],
  onChange(memory, node, view) {
    for (const change of changesOf(memory, node, view)) {
      const message = check(change, memory);
      if (message !== undefined) return { message, nodes: [node] };
    }
    return undefined;
  },
});

/** Each check reads all updates of the object, so a long history is sampled. */
function isSpecDue({ updates }: Change): boolean {
  const interval = Math.ceil(updates.length / 500);
  return updates.length % interval === 0;
}

export function invariantsOf(type: Definition): Invariant<CustomShown>[] {
  const specification = invariant(
    "values follow from updates",
    "A node's value matches the type's specification, evaluated on the updates that the node has applied.",
    (change) => (isSpecDue(change) ? wrongValue(type, change) : undefined),
  );
  const convergence = invariant(
    CONVERGENCE,
    "Nodes that have applied the same updates have the same value.",
    ({ key, after }, { first }) => unequalValues(first, key, after),
  );
  const mergeLaws = invariant(
    "merge laws",
    "By value, merge is idempotent, commutative and associative, and merging an older state changes nothing.",
    (change) => brokenLaw(type, change),
  );

  if (type.spec === undefined) return [namesAreUsedOnce, convergence, mergeLaws];
  return [namesAreUsedOnce, specification, convergence, mergeLaws];
}
