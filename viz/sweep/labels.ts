/** Names the most important points of a plot, where there is room. */
import { shorten } from "../../sim/text/shorten.ts";
import { s } from "../dom.ts";
import { HEIGHT, MARGIN, WIDTH } from "./frame.ts";

export interface Labelled {
  readonly x: number;
  readonly y: number;
  readonly text: string;
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/** A letter's width and a line's height in pixels, and the most letters in a label. */
const LETTER = 6.6;
const LINE = 15;
const LONGEST = 84;
/** Vertical offsets from a point, the nearest first. */
const OFFSETS = [0, 1, -1, 2, -2, 3, -3, 4, -4, 5, -5, 6, -6].map((lines) => lines * LINE);

const overlap = (a: Box, b: Box): boolean => a.left < b.right && b.left < a.right && Math.abs(a.y - b.y) < LINE;

const isInside = ({ left, right, y }: Box): boolean =>
  left >= MARGIN.left && right <= WIDTH && y >= MARGIN.top && y <= HEIGHT - MARGIN.bottom - LINE / 2;

/** In order of importance. A label covers no other label, and a point only if it has no other place. */
export function pointLabels(labels: readonly Labelled[], points: readonly (readonly [number, number])[]): SVGElement[] {
  const marks = points.map(([x, y]): Box => ({ left: x - 5, right: x + 5, y }));
  const taken: Box[] = [];
  return labels.flatMap(({ x, y, text: whole }) => {
    const text = shorten(whole, LONGEST);
    const width = text.length * LETTER;
    const places = OFFSETS.flatMap((offset) =>
      [x + 16, x - 16 - width].map((left): Box => ({ left, right: left + width, y: y + offset })),
    ).filter((box) => isInside(box) && !taken.some((other) => overlap(box, other)));
    const box = places.find((place) => !marks.some((mark) => overlap(place, mark))) ?? places[0];
    if (box === undefined) return [];
    taken.push(box);
    const isRight = box.left > x;
    const near = isRight ? box.left : box.right;
    return [
      s("path", { class: "point-leader", d: `M${x} ${y}L${near + (isRight ? -3 : 3)} ${box.y}` }),
      s("text", { class: "point-label", x: near, y: box.y + 4, "text-anchor": isRight ? "start" : "end" }, text),
    ];
  });
}
