/** What must hold of the overlay when all is calm. */
import type { Invariant, NodeId } from "../../../sim/protocol.ts";
import type { Shown as Knowing } from "../item-invariants.ts";

export interface Shown extends Knowing {
  readonly lazy: Readonly<Record<string, true>>;
  readonly active: readonly NodeId[];
}

export const neighboursKnowEachOther: Invariant<Shown, null> = {
  name: "neighbours know each other",
  summary:
    "At the end of the run, neighbour links are symmetric and connect running nodes. One link may be in transition.",
  begin: () => null,
  onEnd(_, view) {
    const oneSided = view.nodes.filter(view.isUp).flatMap((node) =>
      view
        .shown(node)!
        .active.filter((other) => !view.isUp(other) || !view.shown(other)!.active.includes(node))
        .map((other): readonly [NodeId, NodeId] => [node, other]),
    );
    // Where messages are lost, there may always be one link that is just being made or given up.
    if (oneSided.length < 2) return undefined;
    const [[node, stranger], { length }] = [oneSided[0]!, oneSided];
    return {
      message: `${length} neighbour links are one-way or lead to a failed node, such as the link from ${node} to ${stranger}`,
      nodes: [node, stranger],
    };
  },
};
