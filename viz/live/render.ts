import { formatFixedTime } from "../../sim/text/times.ts";

const rendered = new WeakMap<Element, string>();

/** Rebuilds an element's children only if their data has changed, so that focus and hover survive a frame. */
export function renderIfChanged(
  element: Element,
  data: unknown,
  build: () => (Node | string | false | undefined)[],
): boolean {
  const text = JSON.stringify(data) ?? "";
  if (rendered.get(element) === text) return false;
  rendered.set(element, text);
  element.replaceChildren(...build().filter((child) => child !== false && child !== undefined));
  return true;
}

const listed = new WeakMap<Element, Map<string, HTMLElement>>();

/**
 * Builds only the children whose data is new, so that the browser lays out only those, and a screen reader announces
 * only those. The others must keep their order. Returns the new children.
 */
export function renderList<Item>(list: Element, items: readonly Item[], build: (item: Item) => HTMLElement): Element[] {
  const before = listed.get(list) ?? new Map<string, HTMLElement>();
  const after = new Map<string, HTMLElement>();
  for (const item of items) {
    const key = JSON.stringify(item);
    after.set(key, before.get(key) ?? build(item));
  }
  listed.set(list, after);
  for (const [key, child] of before) if (!after.has(key)) child.remove();
  return [...after.values()].flatMap((child, at) =>
    child.parentNode === null ? list.insertBefore(child, list.children[at] ?? null) : [],
  );
}

export const secondsText = (ns: number): string => formatFixedTime(ns, 3);
