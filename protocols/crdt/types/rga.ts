/**
 * The replicated growable array of Roh et al., “Replicated abstract data types”, Journal of Parallel and Distributed
 * Computing 71, 2011, as a tree. Each element is a child of the element after which it was inserted, and the latest
 * sibling comes first. If two clients type backwards concurrently, their texts interleave.
 */
import type { Dot } from "../context.ts";
import { insertAfter, itemsFrom, type Link, newLink } from "../linked-list.ts";
import { earlierFirst, textOf } from "../text.ts";
import type { Written } from "../text.ts";
import { isLater } from "../type.ts";

/** The element after which an element was inserted, or null at the start of the text. */
type After = Dot | null;
type Element = Written<After>;

/** Orders the elements by a depth-first traversal, with the latest sibling first. */
function arrange(elements: readonly Element[]): Element[] {
  const children = new Map<After, Element[]>();
  for (const element of elements) children.set(element.place, [...(children.get(element.place) ?? []), element]);
  const childrenOf = (after: After): Element[] => (children.get(after) ?? []).sort(earlierFirst);
  const arranged: Element[] = [];
  const stack = childrenOf(null);
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    arranged.push(next);
    stack.push(...childrenOf(next.dot));
  }
  return arranged;
}

/** The order by definition: replay all inserts on one list, in timestamp order. */
function define(elements: readonly Element[]): Element[] {
  const start = newLink<Element>();
  const links = new Map<After, Link<Element>>();
  for (const element of elements.toSorted(earlierFirst)) {
    const left = links.get(element.place) ?? start;
    links.set(element.dot, insertAfter(left, element));
  }
  return itemsFrom(start);
}

/** A new element comes right after its parent, unless it has a later sibling. */
function indexFor(element: Element, arranged: readonly Element[]): number | undefined {
  const index = arranged.findIndex(({ dot }) => dot === element.place) + 1;
  const isParentMissing = index === 0 && element.place !== null;
  if (isParentMissing) return undefined;

  const next = arranged[index];
  const hasSibling = next !== undefined && next.place === element.place;
  return !hasSibling || isLater(element, next) ? index : undefined;
}

export const rga = textOf<After>({
  name: "rga",
  summary:
    "A sequence for collaborative text editing (RGA). Each element is placed after the element that preceded it when it was inserted.",
  arrange,
  define,
  indexFor,
  between: (left) => left?.dot ?? null,
});
