/**
 * The shared code of the sequence CRDTs for collaborative text, RGA and Fugue. Every element has an immutable position
 * identifier, its `place`, and the places alone determine the order. Each type defines its own places, in an `Order`.
 *
 * An edit takes three steps. On the client's replica, `aim` turns an index or the client's cursor into a place, or into
 * the dot (unique ID) of the element to remove. `prepare` makes the operation, and every replica applies its `effect`.
 */
import { equal, type Value } from "../../sim/protocol.ts";
import { freeze, valuesOf } from "../../sim/protocol/growing.ts";
import { TEXT_ARGUMENTS } from "./arguments.ts";
import type { Dot } from "./context.ts";
import { withEntries } from "./payloads.ts";
import { countVisibleBefore, type Layout, Layouts } from "./text-layout.ts";
import { hasSeen, isLater } from "./type.ts";
import type { Asked, DataType, Seen, Update } from "./type.ts";

export interface Written<Place> extends Pick<Update, "dot" | "time" | "replica" | "client"> {
  readonly value: Value;
  readonly place: Place;
}

/** A text's elements, by dot. A removed element stays as a tombstone, because the places of others refer to it. */
export interface Text<Place> {
  readonly written: { readonly [dot: Dot]: Written<Place> };
  readonly removed: { readonly [dot: Dot]: true };
}

export type Elements<Place> = readonly Written<Place>[];

export interface Order<Place> {
  readonly name: string;
  readonly summary: string;
  arrange(elements: Elements<Place>): Elements<Place>;
  /** The same order as `arrange`, computed separately from its definition. The specification uses it. */
  define(elements: Elements<Place>): Elements<Place>;
  /** Where `arrange` would put one more element, or undefined if that is not easy to tell. */
  indexFor(element: Written<Place>, arranged: Elements<Place>): number | undefined;
  /** A new place between two neighbours. A neighbour is undefined at the start or the end of the text. */
  between(left: Written<Place> | undefined, right: Written<Place> | undefined, elements: Elements<Place>): Place;
}

export type TextOperation<Place> = { readonly insert: Written<Place> } | { readonly remove: readonly Dot[] };

/** The argument of an insert: the element, the place that the type chose, and the requested index. */
type Insertion<Place> = readonly [value: Value, place: Place, index: number];

/** An argument with an index into the replica's visible elements. A removal also records the dot of that element. */
type Positioned = { readonly index: number; readonly value: Value; readonly dot?: Dot };

const isPositioned = (value: Value): value is Positioned =>
  typeof value === "object" && typeof Object(value).index === "number";

/** Whether a removal applies to an element. A removal without an index removes every element with its value. */
const removes = (removal: Value, { dot, value }: Pick<Written<unknown>, "dot" | "value">): boolean =>
  isPositioned(removal) ? removal.dot === dot : equal(removal, value);

export const earlierFirst = (a: Pick<Update, "time" | "replica">, b: Pick<Update, "time" | "replica">): number =>
  isLater(a, b) ? 1 : -1;

/**
 * The client's cursor, for a request without an index. It is after the client's last element for `insert`, and before
 * it for `prepend`. A new client starts at the end of the text.
 */
function cursorOf<Place>(elements: Elements<Place>, { f, client }: Asked): number {
  const writtenByClient = elements.filter((element) => element.client === client);
  const latest = writtenByClient.sort(earlierFirst).at(-1);
  if (latest === undefined) return elements.length;

  const index = elements.indexOf(latest);
  return f === "insert" ? index + 1 : index;
}

/** Rewrites a request's argument so that it means the same on every replica. */
function resolvePosition<Place>(
  { elements, visible }: Layout<Place>,
  request: Asked,
  { between }: Order<Place>,
): Value {
  const { f, value } = request;
  // Places are chosen among all elements, including tombstones, but a client's index counts only the visible ones.
  const placeAt = (position: number): Place => between(elements[position - 1], elements[position], elements);

  if (f === "remove") {
    if (!isPositioned(value)) return value;
    const target = visible[value.index];
    return { ...value, dot: target?.dot ?? "" };
  }

  // Both remaining cases return an `Insertion`.
  if (isPositioned(value)) {
    const leftNeighbour = visible.slice(0, value.index).at(-1);
    const position = leftNeighbour === undefined ? 0 : elements.indexOf(leftNeighbour) + 1;
    return [value.value, placeAt(position), value.index] as Value;
  }

  const cursor = cursorOf(elements, request);
  const visibleIndex = countVisibleBefore(cursor, { elements, visible });
  return [value, placeAt(cursor), visibleIndex] as Value;
}

/** Applies the same edit to a plain array. The local result must match it (Attiya et al., PODC 2016). */
function edited(before: Value, { f, value }: Update): Value {
  const text = before as readonly Value[];
  if (f === "remove") {
    if (isPositioned(value)) return text.toSpliced(value.index, 1);
    return text.filter((element) => !equal(element, value));
  }
  const [element, , index = text.length] = value as unknown as Insertion<unknown>;
  return text.toSpliced(index, 0, element);
}

/** Counts the contiguous runs by a single client, which measures interleaving. */
function countRuns<Place>(elements: Elements<Place>): number {
  return elements.filter(({ client }, index) => client !== elements[index - 1]?.client).length;
}

/** The element that an insertion creates. */
const writtenBy = <Place>({ dot, time, replica, client, value }: Update): Written<Place> => {
  const [element, place] = value as unknown as Insertion<Place>;
  return { dot, time, replica, client, value: element, place };
};

function applyOperation<Place>({ written, removed }: Text<Place>, operation: TextOperation<Place>): Text<Place> {
  if ("insert" in operation) {
    const { insert } = operation;
    return { written: withEntries(written, [[insert.dot, insert]]), removed };
  }
  const tombstones = operation.remove.map((dot) => [dot, true] as const);
  return { written, removed: withEntries(removed, tombstones) };
}

/** The text type whose elements are in this order. */
export function textOf<Place>(order: Order<Place>): DataType<Text<Place>, TextOperation<Place>> {
  const layouts = new Layouts(order);
  const visibleElements = (text: Text<Place>): Elements<Place> => layouts.of(text).visible;
  return {
    name: order.name,
    summary: order.summary,
    isOfElements: true,
    arguments: () => TEXT_ARGUMENTS,
    updates: ["insert", "prepend", "remove"],
    initial: { written: {}, removed: {} },
    figure: {
      name: "text.pieces",
      harm: "values",
      summary: "The number of contiguous runs by a single author in the text at each read.",
      of: (text) => countRuns(visibleElements(text)),
    },
    value: (text) => visibleElements(text).map(({ value }) => value),
    aim: (text, request) => resolvePosition(layouts.of(text), request, order),
    edited,
    prepare({ written }, update) {
      if (update.f !== "remove") return { insert: writtenBy(update) };
      const targets = valuesOf(written).filter((element) => removes(update.value, element));
      return { remove: targets.map(({ dot }) => dot) };
    },
    effect(text, operation) {
      // The layout is remembered for this object, so a variant must not modify it.
      const next = freeze(applyOperation(text, operation));
      layouts.carryOver(text, operation, next);
      return next;
    },
    specify: (visible) => specified(visible, order),
  };
}

/** Groups removals by value. All arrays and records are in one group. */
const groupOf = (value: Value): Value => (typeof value === "object" ? null : value);

/** The removals, by the dot or the value that they name, so that an element is compared with only a few of them. */
function indexRemovals(updates: readonly Seen[]): Map<Value | undefined, Seen[]> {
  const removals = new Map<Value | undefined, Seen[]>();
  for (const update of updates) {
    if (update.f !== "remove") continue;
    const target = isPositioned(update.value) ? update.value.dot : groupOf(update.value);
    const group = removals.get(target);
    if (group === undefined) removals.set(target, [update]);
    else group.push(update);
  }
  return removals;
}

/** The specification: all inserted elements in their defined order, except those that a removal saw and applies to. */
function specified<Place>(visible: readonly Seen[], { define }: Order<Place>): Value {
  const removals = indexRemovals(visible);
  const insertions = visible.filter(({ f }) => f !== "remove");

  const elements: Written<Place>[] = [];
  const removed = new Set<Written<Place>>();
  for (const insertion of insertions) {
    const element = writtenBy<Place>(insertion);
    elements.push(element);
    const applies = (removal: Seen): boolean => removes(removal.value, element) && hasSeen(removal, insertion);
    const isRemoved = removals.get(element.dot)?.some(applies) || removals.get(groupOf(element.value))?.some(applies);
    if (isRemoved) removed.add(element);
  }

  const remaining = define(elements).filter((element) => !removed.has(element));
  return remaining.map(({ value }) => value);
}
