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

export const secondsText = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;
