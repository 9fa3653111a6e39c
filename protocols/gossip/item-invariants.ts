/** The invariants of replicated writes. That every write reaches every node is checked separately, by `converged`. */
import type { Invariant, NodeId } from "../../sim/protocol.ts";
import type { Item, Items } from "./items.ts";
import { isNewer } from "./stamps.ts";

export interface Shown {
  /** By key: the latest write that the node has. */
  readonly items: Items;
}

const itemText = ({ value, stamp, node }: Item): string =>
  `${JSON.stringify(value)} (written by ${node} with timestamp ${stamp})`;

/** Remembers each node's incarnation, because a restart may legitimately lose values that were not persisted. */
export const valuesNeverRollBack: Invariant<Shown, Record<NodeId, number>> = {
  name: "nobody unlearns",
  summary: "While a node is up, it replaces the value of a key only with a newer write.",
  begin: () => ({}),
  onChange(incarnations, node, view) {
    const isSameIncarnation = incarnations[node] === view.incarnation(node);
    incarnations[node] = view.incarnation(node);
    const before = view.before(node)?.items;
    if (!isSameIncarnation || before === undefined) return undefined;
    for (const { key, before: known, after } of view.shown(node)!.items.changes(before)) {
      if (known === undefined || (after !== undefined && isNewer(after, known))) continue;
      return {
        message: `${node} rolled ${key} back from ${itemText(known)} to ${after === undefined ? "no value" : itemText(after)}`,
        nodes: [node],
      };
    }
    return undefined;
  },
};

/** Remembers the original value of each write, by key, timestamp and writer. */
export const replicasMatchWrites: Invariant<Shown, Record<string, Item>> = {
  name: "news is true",
  summary: "Every replica of a write has the value that was originally written.",
  begin: () => ({}),
  onChange(written, node, view) {
    const known = view.shown(node)!.items;
    for (const { key, after } of known.changes(view.before(node)?.items ?? known)) {
      if (after === undefined) continue;
      const id = `${key} ${after.stamp} ${after.node}`;
      // If a crash loses a write before it is persisted, no peer has seen it, and its writer may reuse the timestamp.
      if (after.node === node) written[id] = after;
      written[id] ??= after;
      const first = written[id];
      if (first !== after && JSON.stringify(first) !== JSON.stringify(after)) {
        return {
          message: `${node} has ${key} = ${itemText(after)}, but the original write was ${itemText(first)}`,
          nodes: [node, after.node],
        };
      }
    }
    return undefined;
  },
};
