/** Finds the labels in the cluster that cover a vote, an arrow or another label. It runs in the page. */
export function coveringLabels(): string[] {
  const visible = <Found extends Element>(selector: string): Found[] =>
    [...document.querySelectorAll<Found>(`.cluster-svg :is(${selector})`)].filter((element) =>
      element.checkVisibility({ opacityProperty: true, visibilityProperty: true }),
    );
  const labels = visible(".node-role, .node-progress, .node-name-below, .node-figure text, .cluster-label").flatMap(
    (element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      // A line's box is higher than its letters.
      return width === 0 ? [] : { element, box: new DOMRect(x, y + 2, width, height - 4) };
    },
  );

  const marks = visible<SVGPathElement>(".causes .causal path, .causes .grant-mark, .vote-dots").map((path) => {
    const toPage = path.getScreenCTM()!;
    const length = Math.floor(path.getTotalLength() / 3);
    return { path, points: Array.from({ length }, (_, at) => path.getPointAtLength(3 * at).matrixTransform(toPage)) };
  });

  return labels.flatMap(({ element, box }, at) => {
    const text = element.textContent.trim();
    const isInside = ({ x, y }: DOMPoint): boolean => x > box.left && x < box.right && y > box.top && y < box.bottom;
    // A message's name lies on its own arrow.
    const isOwnLine = (path: Element): boolean =>
      path.matches(".causal-line") && path.previousElementSibling!.textContent.startsWith(`${text.split(" ")[0]} from`);
    const covered = marks.filter(({ path, points }) => points.some(isInside) && !isOwnLine(path));
    const overlapped = labels
      .slice(0, at)
      .filter(
        ({ box: other }) =>
          box.left < other.right && other.left < box.right && box.top < other.bottom && other.top < box.bottom,
      );
    return [
      ...covered.map(({ path }) => `${text} covers ${path.getAttribute("class") ?? "an arrow's head"}`),
      ...overlapped.map((other) => `${text} covers ${other.element.textContent}`),
    ];
  });
}
