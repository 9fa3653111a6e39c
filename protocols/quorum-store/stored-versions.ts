/** What the invariants ask about the whole cluster: where a key's versions are stored, and which have been lost. */
import type { Shown, Versioning } from "./invariants.ts";
import type { NodeId, View } from "../../sim/protocol.ts";
import { replicasIn } from "./ring/replication.ts";
import { preferenceList, ringFor } from "./ring/ring.ts";
import type { Hint, Item } from "./state.ts";
import { isTombstone } from "./repair/tombstones.ts";

/** Whether there is a stored version, and it is `item` or supersedes it. */
export const includes = (versioning: Versioning, stored: Item | undefined, item: Item): boolean =>
  stored !== undefined && versioning.includes(stored, item);

/** A key's replicas according to one node's ring. */
export const replicasSeenBy = ({ members, options }: Shown, key: string): readonly NodeId[] =>
  replicasIn(preferenceList(ringFor(members, options), key), options.N);

/** Whether the node has no copy of the key, and needs none according to its own ring. */
export function hasCleanedUp(node: NodeId, key: string, view: View<Shown>): boolean {
  const shown = view.shown(node);
  return shown !== undefined && !shown.items.has(key) && !replicasSeenBy(shown, key).includes(node);
}

/**
 * The hints for the key on all nodes. `holder` stores the hint, and `hint.node` is the replica that it is meant for.
 */
export function heldHints(
  key: string,
  { nodes, shown }: View<Shown>,
): { readonly holder: NodeId; readonly hint: Hint }[] {
  const found: { holder: NodeId; hint: Hint }[] = [];
  for (const holder of nodes) {
    shown(holder)?.hints.forEach((hint) => {
      if (hint.key === key) found.push({ holder, hint });
    });
  }
  return found;
}

export const hintsFor = (key: string, view: View<Shown>): Hint[] => heldHints(key, view).map(({ hint }) => hint);

/** Every version of the key that some node stores, as a replica or as a hint. */
export const versionsOf = (key: string, view: View<Shown>): Item[] => [
  ...view.nodes.flatMap((node) => view.shown(node)?.items.get(key) ?? []),
  ...hintsFor(key, view).map(({ item }) => item),
];

interface Regression {
  readonly key: string;
  readonly before: Item;
  readonly after: Item | undefined;
}

/** The keys that are now older on this node, or gone. Purged tombstones do not count. */
export function regressionsOn(node: NodeId, versioning: Versioning, view: View<Shown>): Regression[] {
  const previous = view.before(node)?.items;
  if (previous === undefined) return [];

  const regressions: Regression[] = [];
  for (const { key, before, after } of view.shown(node)!.items.changes(previous)) {
    if (before === undefined || includes(versioning, after, before)) continue;
    const isPurge = after === undefined && isTombstone(before);
    if (!isPurge) regressions.push({ key, before, after });
  }
  return regressions;
}
