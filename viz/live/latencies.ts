/** Places each latency on its link, clear of the nodes, their labels and the other latencies. */
import { between, distance, type Point } from "./layout.ts";
import type { SideView } from "./wire.ts";

interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** Boxes are given by their centre, at zoom 1. */
const LABEL = { width: 42, height: 12 };
const CLIENT_AND_DISC = [
  { y: -42, width: 84, height: 18 },
  { y: 0, width: 60, height: 60 },
];
const [CAPTION_TOP, CAPTION_WIDTH, LINE] = [29, 96, 14];
/** Positions along a link, the preferred one first. */
const SHARES = [0.5, 0.54, 0.46, 0.58, 0.42, 0.62, 0.38, 0.66, 0.34, 0.7, 0.3];
/** How far a label may move sideways, so that its edge still touches the link. */
const SHIFTS = [0, LABEL.width / 2, -LABEL.width / 2];

const overlap = (a: Box, b: Box): number =>
  Math.max(0, (a.width + b.width) / 2 - Math.abs(a.x - b.x)) *
  Math.max(0, (a.height + b.height) / 2 - Math.abs(a.y - b.y));

/** `lines`: how many lines of text each node has below it. Short links have the least room, so they choose first. */
export function placeLatencies(
  latencies: SideView["latencies"],
  nodes: readonly (Point & { readonly lines: number })[],
  zoom: number,
): (Point & { readonly ns: number })[] {
  const scaled = ({ width, height }: typeof LABEL) => ({ width: width * zoom, height: height * zoom });
  const taken: Box[] = nodes.flatMap(({ x, y, lines }) => {
    const caption = { y: CAPTION_TOP + (lines * LINE) / 2, width: CAPTION_WIDTH, height: lines * LINE };
    return [...CLIENT_AND_DISC, caption].map((part) => ({ x, y: y + part.y * zoom, ...scaled(part) }));
  });
  const cost = (box: Box): number => taken.reduce((sum, other) => sum + overlap(box, other), 0);
  return latencies
    .map(([from, to, ns]) => ({ a: nodes[from]!, b: nodes[to]!, ns }))
    .toSorted((one, other) => distance(one.a, one.b) - distance(other.a, other.b))
    .map(({ a, b, ns }) => {
      const along = SHARES.map((share) => between(a, b, share));
      const boxes = SHIFTS.flatMap((shift) => along.map(({ x, y }) => ({ x: x + shift * zoom, y, ...scaled(LABEL) })));
      const best = boxes.reduce((least, box) => (cost(box) < cost(least) ? box : least));
      taken.push(best);
      return { x: best.x, y: best.y, ns };
    });
}
