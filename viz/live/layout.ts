/** Places each side of a partition on a separate island, as large as the stage allows. Lengths are in pixels. */
import { DISC, extentOf, largestZoom, type Footprint, type Point } from "./boxes.ts";

export type { Point };

/** A rectangle around its centre, whose corners have the `radius`. It is a circle unless the stage is small. */
export interface Island extends Point {
  readonly group: number;
  readonly width: number;
  readonly height: number;
  readonly radius: number;
}

export interface Layout {
  readonly islands: readonly Island[];
  /** By slot. */
  readonly nodes: readonly Point[];
  /** Of a node with its labels. */
  readonly zoom: number;
}

/** At scale 1: between neighbouring nodes, from a node to its island's edge, and between islands. */
const [SPACING, MARGIN, GAP] = [122, 64, 14];
const [MOST_SCALE, MOST_ZOOM] = [1.7, 1.15];

/** How much further apart neighbours in a circle may move, to make room for their labels. */
const SPREADS = [1, 1.2, 1.45];
/** If circles would need a smaller zoom, the nodes stand in rows. */
const LEGIBLE_ZOOM = 0.8;
/** Around a node and its labels in such a row. */
const CELL_PADDING = 2;

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

export const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

export const between = (a: Point, b: Point, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});

export function isOn({ x, y, width, height, radius }: Island, point: Point): boolean {
  const beyond = (offset: number, size: number): number => Math.max(0, Math.abs(offset) - size / 2 + radius);
  return Math.hypot(beyond(point.x - x, width), beyond(point.y - y, height)) <= radius;
}

/** An island at scale 1, with its nodes relative to its centre. */
interface Shape extends Pick<Island, "width" | "height" | "radius"> {
  readonly nodes: readonly Point[];
}

function circleOf(count: number, spread: number): Shape {
  const ring = count === 1 ? 0 : (SPACING * spread) / (2 * Math.sin(Math.PI / count));
  const nodes = Array.from({ length: count }, (_, position) => {
    const angle = (2 * Math.PI * (position - (count % 2 === 0 ? 0.5 : 0))) / count;
    return { x: ring * Math.sin(angle), y: -ring * Math.cos(angle) };
  });
  const radius = ring + MARGIN;
  return { nodes, radius, width: 2 * radius, height: 2 * radius };
}

/** Every cell has room for the labels of any node. */
function rowsOf(count: number, footprints: readonly Footprint[], rows: number): Shape {
  const { left, right, up, down } = extentOf(footprints.flat());
  const width = left + right + 2 * CELL_PADDING;
  const height = up + down + 2 * CELL_PADDING;
  const columns = Math.ceil(count / rows);
  const used = Math.ceil(count / columns);
  const nodes = Array.from({ length: count }, (_, position) => {
    const row = Math.floor(position / columns);
    const inRow = Math.min(columns, count - row * columns);
    return {
      x: ((position % columns) - (inRow - 1) / 2) * width + (left - right) / 2,
      y: (row - (used - 1) / 2) * height + (up - down) / 2,
    };
  });
  return { nodes, radius: Math.min(width, height) / 4, width: columns * width, height: used * height };
}

/** No footprint overlaps another, or leaves the stage. */
export function layOut(
  groups: readonly number[],
  width: number,
  height: number,
  footprints: readonly Footprint[] = groups.map(() => [DISC]),
): Layout {
  const largest = (layouts: readonly Layout[]): Layout => layouts.reduce((a, b) => (b.zoom > a.zoom + 0.01 ? b : a));
  const round = largest(
    SPREADS.map((spread) => {
      const layout = arrange(groups, width, height, (count) => circleOf(count, spread));
      const zoom = Math.min(MOST_ZOOM, layout.zoom * 1.1, largestZoom(layout.nodes, footprints, { width, height }));
      return { ...layout, zoom };
    }),
  );
  if (round.zoom >= LEGIBLE_ZOOM) return round;
  const packed = [2, 1, 3].map((rows) => arrange(groups, width, height, (count) => rowsOf(count, footprints, rows)));
  const best = packed.find((one) => one.zoom >= LEGIBLE_ZOOM) ?? largest(packed);
  return best.zoom > round.zoom ? { ...best, zoom: Math.min(1, best.zoom) } : round;
}

function arrange(groups: readonly number[], width: number, height: number, shapeOf: (count: number) => Shape): Layout {
  const shapes = [...new Set(groups)]
    .toSorted((a, b) => a - b)
    .map((group) => {
      const slots = [...groups.keys()].filter((slot) => groups[slot] === group);
      return { group, slots, ...shapeOf(slots.length) };
    });
  const widthOf = (row: readonly Shape[]): number => sum(row.map((shape) => shape.width + GAP));
  const arrangements = shapes.map((_, last) => {
    const rows = shapes.flatMap((__, at) => (at % (last + 1) === 0 ? [shapes.slice(at, at + last + 1)] : []));
    const heights = rows.map((row) => Math.max(...row.map((shape) => shape.height + GAP)));
    return { rows, heights, fit: Math.min(width / Math.max(...rows.map(widthOf)), height / sum(heights)) };
  });
  const { rows, heights, fit } = arrangements.toSorted((a, b) => b.fit - a.fit)[0]!;
  const scale = Math.min(fit, MOST_SCALE);
  const nodes: Point[] = [];
  const islands = rows.flatMap((row, at) => {
    const y = height / 2 + scale * (sum(heights.slice(0, at)) + heights[at]! / 2 - sum(heights) / 2);
    const space = Math.min(60, (width - scale * widthOf(row)) / (row.length + 1));
    return row.map(({ group, slots, ...shape }, column): Island => {
      const offset = widthOf(row.slice(0, column)) + (widthOf([shape]) - widthOf(row)) / 2;
      const x = width / 2 + scale * offset + space * (column - (row.length - 1) / 2);
      for (const [position, node] of shape.nodes.entries())
        nodes[slots[position]!] = { x: x + scale * node.x, y: y + scale * node.y };
      return { group, x, y, width: scale * shape.width, height: scale * shape.height, radius: scale * shape.radius };
    });
  });
  return { islands, nodes, zoom: scale };
}

/** The groups after a node has moved, numbered from 0 in their order. `group` may be a new one, such as -1. */
export function regrouped(groups: readonly number[], slot: number, group: number): number[] {
  const moved = groups.with(slot, group);
  const order = [...new Set(moved)].toSorted((a, b) => a - b);
  return moved.map((one) => order.indexOf(one));
}
