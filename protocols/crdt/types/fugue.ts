/**
 * Fugue, a sequence in which concurrent runs of text do not interleave, whether typed forwards or backwards: Weidner
 * and Kleppmann, “The art of the Fugue: minimizing interleaving in collaborative text editing”, IEEE Transactions on
 * Parallel and Distributed Systems, 2025. Each element is a left or right child of another, and the text is the
 * in-order traversal of that tree.
 */
import type { Dot } from "../context.ts";
import { itemsFrom, type Link, newLink } from "../linked-list.ts";
import { earlierFirst, textOf } from "../text.ts";
import type { Written } from "../text.ts";

type Side = "left" | "right";
/** An element's position in the tree. A null parent is the root, which has only right children. */
interface Place {
  readonly parent: Dot | null;
  readonly side: Side;
}
type Element = Written<Place>;

/** Orders the elements by an in-order traversal, with earlier siblings first. `define` computes the same order. */
function arrange(elements: readonly Element[]): Element[] {
  const children = new Map<string, Element[]>();
  const nameOf = ({ parent, side }: Place): string => `${side} of ${parent}`;
  for (const element of elements) {
    children.set(nameOf(element.place), [...(children.get(nameOf(element.place)) ?? []), element]);
  }
  const childrenReversed = (parent: Dot | null, side: Side): Element[] =>
    (children.get(nameOf({ parent, side })) ?? []).sort(earlierFirst).reverse();

  const arranged: Element[] = [];
  const stack: { readonly element: Element; readonly isExpanded: boolean }[] = childrenReversed(null, "right").map(
    unexpanded,
  );
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const { element, isExpanded } = top;
    if (isExpanded) {
      arranged.push(element);
    } else {
      stack.push(
        ...childrenReversed(element.dot, "right").map(unexpanded),
        { element, isExpanded: true },
        ...childrenReversed(element.dot, "left").map(unexpanded),
      );
    }
  }
  return arranged;
}

/** A stack entry for an element whose children have not been pushed yet. */
const unexpanded = (element: Element): { readonly element: Element; readonly isExpanded: boolean } => ({
  element,
  isExpanded: false,
});

/**
 * A subtree as a piece of a linked list, in this order: the mark `left`, the left subtrees, the link `right` with the
 * element itself, the right subtrees, and the mark `end`.
 */
type Subtree = { readonly [side in Side | "end"]: Link<Element> };

function newSubtree(element?: Element): Subtree {
  const end = newLink<Element>();
  const right = newLink(element, end);
  return { left: newLink(undefined, right), right, end };
}

/** The order by definition: an element comes after its left subtrees, and before its right subtrees. */
function define(elements: readonly Element[]): Element[] {
  const root = newSubtree();
  const subtrees = new Map<Dot | null, Subtree>();
  for (const element of elements) subtrees.set(element.dot, newSubtree(element));

  // Each subtree goes in front of its siblings, so the latest is linked first.
  for (const { dot, place } of elements.toSorted(earlierFirst).reverse()) {
    const subtree = subtrees.get(dot)!;
    const parent = subtrees.get(place.parent) ?? root;
    const before = parent[place.side];
    subtree.end.next = before.next;
    before.next = subtree.left;
  }
  return itemsFrom(root.left);
}

/** Where a new element goes: next to its parent. Undefined if it has siblings, or its parent is not in `arranged`. */
function indexFor({ place: { parent, side } }: Element, arranged: readonly Element[]): number | undefined {
  const parentIndex = arranged.findIndex(({ dot }) => dot === parent);
  const hasSibling = arranged.some(({ place }) => place.parent === parent && place.side === side);
  if (parentIndex < 0 || hasSibling) return undefined;
  return side === "left" ? parentIndex : parentIndex + 1;
}

export const fugue = textOf<Place>({
  name: "fugue",
  summary:
    "A sequence for collaborative text editing (Fugue). Concurrent runs of text do not interleave, whether typed forwards or backwards.",
  arrange,
  define,
  indexFor,
  // An insert becomes the right child of its left neighbour if that has none, or else the left child of its right one.
  between(left, right, elements) {
    const parent = left?.dot ?? null;
    const isFree =
      right === undefined || !elements.some(({ place }) => place.parent === parent && place.side === "right");
    return isFree ? { parent, side: "right" } : { parent: right.dot, side: "left" };
  },
});
