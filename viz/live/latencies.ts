/** Places each latency on its link, clear of the nodes, their labels and the other latencies. */
import { formatDuration } from "../../sim/text/units.ts";
import { DISC, overlap, type Box, type Point } from "./boxes.ts";
import { between, distance } from "./layout.ts";
import type { SideView } from "./wire.ts";

/** At zoom 1, in a wide font. */
const LETTER = { width: 7.6, height: 14 };
/** Positions along a link, the preferred one first. */
const SHARES = [0.5, 0.54, 0.46, 0.58, 0.42, 0.62, 0.38, 0.66, 0.34, 0.7, 0.3];
/** How many widths a label may move sideways, so that its edge still touches the link. */
const SHIFTS = [0, 0.5, -0.5];

export interface LatencyLabel extends Box {
  readonly text: string;
}

/**
 * Returns a label for each link that has room for one. `nodes` are the nodes' positions, and `taken` the boxes to
 * avoid. Short links have the least room, so they choose first.
 */
export function placeLatencies(
  latencies: SideView["latencies"],
  nodes: readonly Point[],
  taken: readonly Box[],
  zoom: number,
): LatencyLabel[] {
  const labels: LatencyLabel[] = [];
  const isFree = (box: Box): boolean => [...taken, ...labels].every((other) => overlap(box, other) === 0);
  const links = latencies
    .map(([from, to, ns]) => ({ a: nodes[from]!, b: nodes[to]!, text: formatDuration(ns) }))
    // The label of a link that runs through another node would seem to belong to a shorter one.
    .filter(({ a, b }) => !nodes.some((node) => node !== a && node !== b && isOnLink(node, a, b, zoom)))
    .toSorted((link, other) => distance(link.a, link.b) - distance(other.a, other.b));
  for (const { a, b, text } of links) {
    const width = text.length * LETTER.width * zoom;
    const along = SHARES.map((share) => between(a, b, share));
    const boxes = SHIFTS.flatMap((shift) =>
      along.map(({ x, y }) => ({ x: x + shift * width, y, width, height: LETTER.height * zoom })),
    );
    const free = boxes.find(isFree);
    if (free !== undefined) labels.push({ ...free, text });
  }
  return labels;
}

/** Whether the line from `a` to `b` passes through the middle half of the node's disc. */
function isOnLink(node: Point, a: Point, b: Point, zoom: number): boolean {
  const share = ((node.x - a.x) * (b.x - a.x) + (node.y - a.y) * (b.y - a.y)) / distance(a, b) ** 2;
  return share > 0 && share < 1 && distance(node, between(a, b, share)) < (zoom * DISC.width) / 4;
}
