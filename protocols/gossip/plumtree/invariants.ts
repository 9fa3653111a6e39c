/** The overlay's invariant, which is checked at the end of a run. */
import type { Invariant, NodeId } from "../../../sim/protocol.ts";
import type { Shown as ShownItems } from "../item-invariants.ts";

export interface Shown extends ShownItems {
  /** The neighbours that receive only announcements. The others form the tree. */
  readonly lazy: Readonly<Record<string, true>>;
  /** The node's neighbours. */
  readonly active: readonly NodeId[];
}

export const linksAreSymmetric: Invariant<Shown, null> = {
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
    // With message loss, one link may be in the middle of being added or removed at any time.
    if (oneSided.length < 2) return undefined;
    const [[node, neighbour], { length }] = [oneSided[0]!, oneSided];
    return {
      message: `${length} neighbour links are one-way or lead to a failed node, such as the link from ${node} to ${neighbour}`,
      nodes: [node, neighbour],
    };
  },
};
