/**
 * Places a short label in the free space of a cluster's drawing. The "subject" is the point that the label describes.
 * `space` records the rectangles and lines that are already drawn, and each placed label is added to it.
 */
import { along, polyline, LabelSpace, type Spot } from "../../sim/explain/figure/shapes.ts";
import { s } from "../dom.ts";
import { textWidth } from "../theme.ts";

const SIZE = 12;
const LINE = 15;
/** Distances from the subject, in bands. A nearer band is preferred even if a line crosses it. */
const BANDS = [
  [10, 18, 27, 34, 42, 50, 58],
  [30, 50, 66],
  [80, 100, 125],
];
/** For an arrow's name, which may cross no other arrow. */
const FARTHEST_BAND = [40, 58, 90, 112, 150, 180];
/** Sixteen directions from the subject, in order of preference: horizontal first, and diagonal last. */
const ANGLES = [0, 8, 1, 7, 15, 9, 12, 4, 2, 6, 14, 10, 3, 5, 13, 11].map((step) => (step * Math.PI) / 8);

/** Splits the text at the space nearest to its middle. */
function inTwoLines(text: string): string[] {
  const [middle] = [...text.matchAll(/ /g)]
    .map(({ index }) => index)
    .sort((a, b) => Math.abs(2 * a - text.length) - Math.abs(2 * b - text.length));
  return middle === undefined ? [text] : [text.slice(0, middle + 1), text.slice(middle + 1)];
}

/**
 * Returns a label with the CSS class `kind` near the subject, or nothing if there is no room. Outside the nearest
 * band, a leader line joins it to the subject. `others` are points that it must not appear to describe.
 */
export function labelNear(
  text: string,
  subject: Spot,
  space: LabelSpace,
  kind: string,
  others: readonly Spot[] = [],
  bands = BANDS,
  mayCross = true,
): SVGElement[] {
  const outward = subject.x < space.bounds.right / 2 - 1 ? -1 : 1;
  for (const band of bands) {
    // Attempts 2 and 3 repeat the first two, but let lines cross the label.
    for (const [attempt, lines] of [[text], inTwoLines(text), [text], inTwoLines(text)].entries()) {
      const width = Math.max(...lines.map((line) => textWidth(line.trim(), SIZE, 600))) + 4;
      const height = LINE * lines.length;
      // The point of a label centred on `at` that is nearest to another point.
      const edgeOf = (at: Spot, { x, y }: Spot): Spot => ({
        x: Math.max(at.x - width / 2, Math.min(at.x + width / 2, x)),
        y: Math.max(at.y - height / 2, Math.min(at.y + height / 2, y)),
      });
      const distance = (at: Spot, to: Spot): number => Math.hypot(edgeOf(at, to).x - to.x, edgeOf(at, to).y - to.y);

      const centres = band.flatMap((gap) =>
        ANGLES.map((angle) => ({
          x: Math.max(
            width / 2 + 3,
            Math.min(space.bounds.right - width / 2 - 1, subject.x + outward * (gap + width / 2) * Math.cos(angle)),
          ),
          y: subject.y + (gap + height / 2) * Math.sin(angle),
        })),
      );

      // The nearest band has no leader line, so a label there must be closer to its subject than to the others.
      const isClear = (at: Spot): boolean =>
        band !== BANDS[0] || others.every((other) => distance(at, other) > distance(at, subject) + 6);
      const at = space.take(centres.filter(isClear), width, height, mayCross && attempt > 1);
      if (at === undefined) continue;

      const rows = lines.map((line, row) => s("tspan", { x: at.x, y: at.y - height / 2 + LINE * row + 11.5 }, line));
      const label = s("text", { class: `cluster-label ${kind}` }, ...rows);
      if (band === BANDS[0]) return [label];

      const edge = edgeOf(at, subject);
      const tip = along(edge, subject, 1, others.length > 0 ? -20 : 0);
      return [s("path", { class: "label-leader", d: polyline(edge, tip) }), label];
    }
  }
  return [];
}

/**
 * Labels the arrow from `from` to `to`. The label goes on the arrow, or else gets a leader line, so that it is never
 * read as another arrow's name.
 */
export function labelOn(text: string, from: Spot, to: Spot, space: LabelSpace, kind: string): SVGElement[] {
  // The same space without this arrow's own line, which the label may cover.
  const others = new LabelSpace(
    space.bounds,
    space.taken,
    space.lines.filter(([start]) => start !== from),
  );
  const width = textWidth(text, SIZE, 600) + 4;
  const spots = [0.5, 0.4, 0.6, 0.3, 0.7].map((share) => along(from, to, share));
  const at = others.take(spots, width, LINE, false);
  if (at === undefined) return labelNear(text, spots[0]!, space, kind, [], [...BANDS.slice(1), FARTHEST_BAND], false);
  space.taken.push(others.taken.at(-1)!);
  return [s("text", { class: `cluster-label ${kind}`, x: at.x, y: at.y + 4 }, text)];
}
