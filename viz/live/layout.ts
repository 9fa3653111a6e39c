/**
 * Places the nodes of a live cluster on its stage, with the replay's arrangement (`placeCells`). It scales the
 * nodes and their labels down until they fit. Lengths are in pixels.
 *
 * A slot is a node's index. `groups[slot]` is the side of the partition that the node is on, and a footprint is the
 * boxes that its disc and labels occupy.
 */
import type { Box } from "../cluster/ground.ts";
import { RIM } from "../model/layout/areas.ts";
import { placeCells, type Cell, type Section } from "../model/layout/arrange.ts";
import { DISC, extentOf, type Footprint, type Point } from "./boxes.ts";

export type { Point };

/** The area around one side of a partition. */
export interface Island extends Box {
  readonly group: number;
}

export interface Layout {
  readonly islands: readonly Island[];
  /** By slot. */
  readonly nodes: readonly Point[];
  /** The scale of a node with its labels. */
  readonly zoom: number;
}

/** Below `legible`, the nodes are arranged in rows. */
const ZOOM = { most: 1.15, legible: 0.8, least: 0.02, step: 0.97 };
/** Beside the islands, so that a node can be dragged out: a share of the stage's width, if the labels leave that. */
const MARGIN = { share: 0.12, least: 14 };
/** On a tall stage, an ellipse is at most so many times as high as the stage is wide. */
const TALLEST = 1.1;
/** Keeps rounding from letting labels touch. */
const PADDING = 1;

export const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

export const between = (a: Point, b: Point, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});

export const isOn = ({ left, top, right, bottom }: Island, { x, y }: Point): boolean =>
  x >= left && x <= right && y >= top && y <= bottom;

/** The arrangements to try, in order of preference. */
function* attempts(width: number): Generator<{ zoom: number; margin: number; shape: "ellipse" | "rows" }> {
  for (let zoom = ZOOM.most; zoom >= ZOOM.legible; zoom *= ZOOM.step) {
    yield { zoom, margin: MARGIN.share * width, shape: "ellipse" };
  }
  for (let zoom = 1; zoom >= ZOOM.least; zoom *= ZOOM.step) {
    if (zoom >= ZOOM.legible) yield { zoom, margin: MARGIN.least, shape: "ellipse" };
    yield { zoom, margin: MARGIN.least, shape: "rows" };
  }
}

/** Returns the first arrangement in which no footprint overlaps another, or leaves the stage. */
export function layOut(
  groups: readonly number[],
  width: number,
  height: number,
  footprints: readonly Footprint[] = groups.map(() => [DISC]),
): Layout {
  const sections = [...new Set(groups)]
    .toSorted((a, b) => a - b)
    .map((group): Section => ({ group, name: "", nodes: [...groups.keys()].filter((slot) => groups[slot] === group) }));
  const { left, right, up, down } = extentOf(footprints.flat());
  // Several sides get their rims from the arrangement.
  const rim = sections.length === 1 ? RIM : 0;
  const fitted = (parts: readonly Section[]): Layout | undefined => {
    for (const { zoom, margin, shape } of attempts(width)) {
      const scaled = (length: number): number => (length + PADDING) * zoom;
      const cell = { half: scaled(Math.max(left, right)), above: scaled(up), below: scaled(down) };
      const usedHeight = shape === "ellipse" ? Math.min(height, TALLEST * width) : height;
      const top = (height - usedHeight) / 2 + 2 + rim;
      const room = { left: margin + rim, top, width: width - 2 * (margin + rim), height: usedHeight - 4 - 2 * rim };
      const nodes = placeCells(parts, room, cell, shape)?.places;
      if (nodes !== undefined) {
        return { nodes, zoom, islands: sections.map((section) => islandOf(section, nodes, cell)) };
      }
    }
    return undefined;
  };
  // A very small stage has no room for the gaps between many sides.
  const together = { group: 0, name: "", nodes: sections.flatMap(({ nodes }) => nodes) };
  const centre = { x: width / 2, y: height / 2 };
  return fitted(sections) ?? fitted([together]) ?? { nodes: groups.map(() => centre), islands: [], zoom: ZOOM.least };
}

function islandOf({ group, nodes }: Section, places: readonly Point[], { half, above, below }: Cell): Island {
  const xs = nodes.map((slot) => places[slot]!.x);
  const ys = nodes.map((slot) => places[slot]!.y);
  return {
    group,
    name: "",
    left: Math.min(...xs) - half - RIM,
    right: Math.max(...xs) + half + RIM,
    top: Math.min(...ys) - above - RIM,
    bottom: Math.max(...ys) + below + RIM,
  };
}

/** The groups after a node has moved, numbered from 0 in their order. `group` may be a new one, such as -1. */
export function regrouped(groups: readonly number[], slot: number, group: number): number[] {
  const moved = groups.with(slot, group);
  const order = [...new Set(moved)].toSorted((a, b) => a - b);
  return moved.map((oldGroup) => order.indexOf(oldGroup));
}
