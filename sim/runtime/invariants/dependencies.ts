/**
 * Which fields of other nodes a predicate has read, for each node that it was evaluated for. With
 * `node.role !== "leader" || all.every((other) => other.term <= node.term)`, a change of a `term` concerns only the
 * nodes that have been leaders. Nothing is forgotten, so the record stays valid when a walk steps back.
 */
import type { Invariant, NodeId, View } from "../../protocol.ts";
import { isClusterWide, readsOthers, recordOf } from "../../protocol/invariants/check-record.ts";
import { watchedView } from "../../protocol/invariants/watched-view.ts";
import type { Shown } from "../../trace/change.ts";
import type { ShownTracker } from "../../trace/tracker.ts";

export class Dependencies {
  #fieldsByNode: Map<NodeId | undefined, Set<string>>;
  #evaluated: NodeId | undefined;
  readonly #view: View<Shown>;

  /** Undefined if no record is needed. A part's predicate reads cached copies of the states, so none is possible. */
  static of(invariant: Invariant, view: View<Shown>): Dependencies | undefined {
    const isRecorded = readsOthers(invariant) && !isClusterWide(invariant) && !recordOf(invariant).partOf;
    return isRecorded ? new Dependencies(view) : undefined;
  }

  constructor(view: View<Shown>) {
    this.#fieldsByNode = new Map(view.nodes.map((node) => [node, new Set()]));
    this.#view = watchedView(view, ({ node, field }) => {
      if (node !== this.#evaluated) this.#fieldsByNode.get(this.#evaluated)?.add(field);
    });
  }

  /** Takes over the state of the same invariant in the world that is being copied. */
  continueFrom(original: Dependencies): void {
    this.#fieldsByNode = new Map([...original.#fieldsByNode].map(([node, fields]) => [node, new Set(fields)]));
  }

  /** The view that the next evaluation, for this node, must use. */
  viewFor(node: NodeId | undefined): View<Shown> {
    this.#evaluated = node;
    return this.#view;
  }

  /** Whether another node's last change may alter the result for `node`. */
  isAffected(node: NodeId, changed: ShownTracker): boolean {
    const read = this.#fieldsByNode.get(node)!;
    return changed.changedOf(changed.fields.map((field) => Number(read.has(field)))) !== 0;
  }
}
