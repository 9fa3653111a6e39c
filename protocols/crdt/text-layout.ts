/**
 * The order of a text's elements. A state has only their places, and arranging them takes a walk of the whole tree. So
 * the order of each stored text is remembered, and an operation usually changes it with one splice.
 */
import { valuesOf } from "../../sim/protocol/growing.ts";
import type { Elements, Order, Text, TextOperation, Written } from "./text.ts";

export interface Layout<Place> {
  /** All elements in order, including tombstones. */
  readonly elements: Elements<Place>;
  /** The elements that have not been removed, in order. */
  readonly visible: Elements<Place>;
}

/** How many visible elements precede an index into all elements. */
export function countVisibleBefore<Place>(index: number, { elements, visible }: Layout<Place>): number {
  let count = 0;
  for (let at = 0; at < index; at += 1) if (elements[at] === visible[count]) count += 1;
  return count;
}

export class Layouts<Place> {
  readonly #order: Order<Place>;
  /** Only the results of `effect` are in here. They are frozen, whereas a variant may modify any other. */
  readonly #ofStored = new WeakMap<Text<Place>, Layout<Place>>();

  constructor(order: Order<Place>) {
    this.#order = order;
  }

  of(text: Text<Place>): Layout<Place> {
    return this.#ofStored.get(text) ?? this.#arrange(text);
  }

  /** Remembers the layout of a frozen text that an operation has made from `before`. */
  carryOver(before: Text<Place>, operation: TextOperation<Place>, after: Text<Place>): void {
    this.#ofStored.set(after, this.#afterOperation(before, operation) ?? this.#arrange(after));
  }

  #arrange({ written, removed }: Text<Place>): Layout<Place> {
    const elements = this.#order.arrange(valuesOf(written));
    return { elements, visible: elements.filter(({ dot }) => !removed[dot]) };
  }

  /** Undefined if the text must be arranged again, as after some concurrent inserts. */
  #afterOperation(text: Text<Place>, operation: TextOperation<Place>): Layout<Place> | undefined {
    const layout = this.#ofStored.get(text);
    if (layout === undefined) return undefined;
    if ("insert" in operation) return this.#afterInsert(text, layout, operation.insert);

    const visible = layout.visible.filter(({ dot }) => !operation.remove.includes(dot));
    return { elements: layout.elements, visible };
  }

  #afterInsert(
    { written, removed }: Text<Place>,
    layout: Layout<Place>,
    element: Written<Place>,
  ): Layout<Place> | undefined {
    const { elements, visible } = layout;
    // A variant may apply an operation twice, or before its causes. An element is not arranged until its parent is.
    const isKnown = written[element.dot] !== undefined || removed[element.dot] !== undefined;
    const hasOrphans = elements.length !== valuesOf(written).length;
    if (isKnown || hasOrphans) return undefined;

    const index = this.#order.indexFor(element, elements);
    if (index === undefined) return undefined;
    const visibleIndex = countVisibleBefore(index, layout);
    return { elements: elements.toSpliced(index, 0, element), visible: visible.toSpliced(visibleIndex, 0, element) };
  }
}
