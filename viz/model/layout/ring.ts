/** Zones around an ellipse, so that the link between any two of them is visible. */
import { RIM, TITLE, type Area } from "./areas.ts";
import type { Cell, Section } from "./arrange.ts";
import { homeAngle } from "./cluster.ts";

/** More zones have too many links to label. */
export const MOST_ZONES = 7;

/** Between two zones, for the label of their link. */
const GAP = { x: 44, y: 16 };
/** The average width of a letter in a zone's name. */
const LETTER = 6.4;
/** Keeps rounding errors from making a row too narrow. */
const SLACK = 0.5;

/**
 * An area within `bounds` for each section (zone), just large enough for its nodes. Undefined if they would
 * overlap.
 */
export function ringFor(sections: readonly Section[], bounds: Area, cell: Cell): Area[] | undefined {
  // Two zones are one above the other, unless the space is very wide.
  const rotation = sections.length === 2 && bounds.width > 3 * bounds.height ? Math.PI / 2 : 0;
  const angles = sections.map((_, at) => homeAngle(at, sections.length) - rotation);
  const xs = stretched(angles.map(Math.cos));
  const ys = stretched(angles.map(Math.sin));
  const areas = sections.map(({ nodes, name }, at): Area => {
    const columns = nodes.length <= 3 ? nodes.length : Math.ceil(Math.sqrt(nodes.length));
    const width = Math.max(columns * 2 * cell.half, name.length * LETTER) + 2 * RIM + SLACK;
    const height = Math.ceil(nodes.length / columns) * (cell.above + cell.below) + 2 * RIM + TITLE + SLACK;
    const left = bounds.left + xs[at]! * (bounds.width - width);
    const top = bounds.top + ys[at]! * (bounds.height - height);
    return { left, top, width, height };
  });
  const fits = (area: Area, at: number): boolean =>
    area.width <= bounds.width &&
    area.height <= bounds.height &&
    areas.slice(0, at).every((earlier) => areApart(earlier, area));
  return areas.every(fits) ? areas : undefined;
}

/** Scaled to reach from 0 to 1. */
function stretched(values: readonly number[]): number[] {
  const least = Math.min(...values);
  const most = Math.max(...values);
  return values.map((value) => (most - least < 1e-9 ? 0.5 : (value - least) / (most - least)));
}

const areApart = (a: Area, b: Area): boolean =>
  Math.max(a.left - b.left - b.width, b.left - a.left - a.width) >= GAP.x ||
  Math.max(a.top - b.top - b.height, b.top - a.top - a.height) >= GAP.y;
