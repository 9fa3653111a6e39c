/**
 * Positions the nodes, and chooses how many labels fit below each, so that nothing overlaps. Each node gets a cell that
 * holds its disc and labels. The cells are placed on an ellipse, or in rows if there are too many, and the discs shrink
 * until they fit.
 *
 * A "group" (or side) is one side of a partition, and a `Section` is a zone or role within it. `offers` are the
 * candidate sets of labels (`Said`), such as name and role, or the name alone. A `Cut` has the settings for dividing a
 * rectangle among groups or sections. A node's `homeAngle` is its direction in the unpartitioned cluster.
 */
import { sum, sumBy } from "../../../sim/data/sum.ts";
import { areasFor, RIM, TITLE, type Area, type Cut } from "./areas.ts";
import { homeAngle, type Point } from "./cluster.ts";
import { bandsFor, inRows, onGrid } from "./grid.ts";
import { ringFor } from "./ring.ts";

/** The extent of a disc and its labels, measured from the disc's centre. */
export interface Cell {
  /** Half of the width. */
  readonly half: number;
  readonly above: number;
  readonly below: number;
}

/** One candidate set of labels: its size, and the smallest disc that it may be used with. */
export interface Said {
  readonly width: number;
  readonly height: number;
  readonly leastRadius: number;
}

/** Nodes that are drawn together: a zone, a role, or one side of a partition. */
export interface Section {
  readonly nodes: readonly number[];
  /** The side of a partition that the section is on. */
  readonly group: number;
  /** The title above the nodes, or "" for none. */
  readonly name: string;
  /** The height that its group keeps free below the nodes, for clients. */
  readonly footer?: number;
}

export interface Arrangement extends Cell {
  /** The centre of each node's disc. */
  readonly places: readonly Point[];
  readonly radius: number;
  /** The index of the chosen set of labels, or -1 if none fits and the discs are small marks. */
  readonly said: number;
  /** The area of each group, without its footer. Undefined if there is no room to draw the groups apart. */
  readonly sides?: readonly Area[];
}

const MOST_RADIUS = 30;
/** The padding around a disc, which includes its halo. */
const HALO = 6;
/** The gap between the sides of a partition, and between the sections of one side. */
const GAP = 26;
const SECTION_GAP = 8;
/** How many rotations of an ellipse are tried for each of its nodes. */
const TURNS = 4;
/** If an area would be smaller than this, the groups are not drawn apart. */
const LEAST_AREA = 8;
/** How much wider than high an ellipse is, unless the nodes need more. */
const WIDE = 1.8;
/**
 * A rectangle is split into left and right, unless its height exceeds `maxAspect` times its width. So `FLAT` stacks
 * areas sooner than `UPRIGHT`. `extraWeight` is added to each count of nodes, so `EVEN` gives more equal areas.
 */
const UPRIGHT: Cut = { extraWeight: 1.5, maxAspect: 1.3 };
const FLAT: Cut = { extraWeight: 1.5, maxAspect: 0.5 };
const EVEN: Cut = { extraWeight: 4, maxAspect: 1.3 };
/** The ways to divide the space among groups, and among a group's sections. The first that fits is used. */
const SPLIT_SETTINGS: readonly (readonly [ofGroups: Cut, ofSections: Cut])[] = [
  [
    { extraWeight: 0.5, maxAspect: 1.3 },
    { extraWeight: 0.5, maxAspect: 1.3 },
  ],
  [UPRIGHT, UPRIGHT],
  [UPRIGHT, FLAT],
  [FLAT, UPRIGHT],
  [EVEN, EVEN],
];
/** A larger cluster is drawn in rows. */
const ELLIPSE_UP_TO = 16;

/**
 * Tries an ellipse and then rows. For each shape it tries the `offers` in order, so the richest should come first, and
 * for each offer ever smaller discs. The first fit is returned. The last of several offers is tried only in rows,
 * because rows with good labels are better than an ellipse with the poorest. With `isTiered`, the sections are stacked
 * vertically, each in rows.
 */
export function arrange(
  sections: readonly Section[],
  bounds: Area,
  offers: readonly Said[],
  isTiered = false,
): Arrangement {
  const count = sumBy(sections, ({ nodes }) => nodes.length);
  let shapes: Shape[] = count > ELLIPSE_UP_TO ? ["rows"] : ["ellipse", "rows"];
  if (isTiered) shapes = ["tiers"];

  for (const shape of shapes) {
    for (const [index, labels] of offers.entries()) {
      const isLastResort = index > 0 && index === offers.length - 1;
      if (shape === "ellipse" && isLastResort) continue;
      for (let radius = MOST_RADIUS; radius >= labels.leastRadius; radius -= 1) {
        const cell = cellOf(radius, labels);
        const placed = placeCells(sections, bounds, cell, shape);
        if (placed !== undefined) return { ...cell, ...placed, radius, said: index };
      }
    }
  }
  // Nothing fits, so the nodes become small marks without labels.
  const areas = areasOf(sections, bounds, SPLIT_SETTINGS[1] as (typeof SPLIT_SETTINGS)[number]) as Area[];
  const isTooNarrow = areas.some(({ width, height }) => width < LEAST_AREA || height < LEAST_AREA);
  return isTooNarrow
    ? inRows([{ nodes: sections.flatMap(({ nodes }) => nodes), group: 0, name: "" }], [bounds])
    : { ...inRows(sections, areas), sides: sidesOf(sections, bounds, UPRIGHT) };
}

type Shape = "ellipse" | "rows" | "tiers";

/** Places for cells of one size, in the replay and in the live cluster. Undefined if they do not fit. */
export function placeCells(
  sections: readonly Section[],
  bounds: Area,
  cell: Cell,
  shape: Shape,
): { readonly places: Point[]; readonly sides: Area[] } | undefined {
  for (const settings of sections.length === 1 ? SPLIT_SETTINGS.slice(0, 1) : SPLIT_SETTINGS) {
    const areas = areasOf(sections, bounds, settings, shape === "tiers" ? cell : undefined);
    const places = placesIn(sections, areas, cell, shape === "ellipse" ? onEllipse : onGrid);
    if (places !== undefined) return { places, sides: sidesOf(sections, bounds, settings[0]) };
  }
  return undefined;
}

/** The zones of each group around an ellipse. Undefined if there is no room for that. */
export function arrangeZones(
  sections: readonly Section[],
  bounds: Area,
  offers: readonly Said[],
): Arrangement | undefined {
  const groups = groupsOf(sections);
  const sides = sidesOf(sections, bounds, UPRIGHT);
  for (const [index, labels] of offers.entries()) {
    for (let radius = MOST_RADIUS; radius >= labels.leastRadius; radius -= 1) {
      const cell = cellOf(radius, labels);
      const rings = groups.flatMap((groupSections, group) => ringFor(groupSections, sides[group]!, cell) ?? []);
      if (rings.length < sections.length) continue;
      const areas = groups.flat().map(({ name }, at) => insideOf(rings[at]!, name));
      const places = placesIn(groups.flat(), areas, cell, onGrid);
      if (places !== undefined) return { ...cell, places, radius, said: index, sides };
    }
  }
  return undefined;
}

const groupsOf = (sections: readonly Section[]): Section[][] =>
  [...new Set(sections.map(({ group }) => group))].map((group) =>
    sections.filter((section) => section.group === group),
  );

/** An area for each group. */
function sidesOf(sections: readonly Section[], bounds: Area, cut: Cut): Area[] {
  const groups = groupsOf(sections);
  if (groups.length < 2) return [bounds];
  const members = groups.map((groupSections) => groupSections.flatMap(({ nodes }) => nodes));
  const weights = members.map((nodes) => weightAndDirection(nodes, members.flat().length));
  return areasFor(weights, bounds, GAP, cut).map((area, group) =>
    insideOf({ ...area, height: area.height - (groups[group]![0]!.footer ?? 0) }, ""),
  );
}

function cellOf(radius: number, { width, height }: Said): Cell {
  return { half: Math.max(radius + HALO, width / 2 + 2), above: radius + HALO, below: radius + HALO + height };
}

/** An area for each section. With `tier`, they are stacked as rows of such cells, or undefined if that is too high. */
function areasOf(
  sections: readonly Section[],
  bounds: Area,
  [ofGroups, ofSections]: (typeof SPLIT_SETTINGS)[number],
  tier?: Cell,
): Area[] | undefined {
  const count = sumBy(sections, ({ nodes }) => nodes.length);
  const groups = groupsOf(sections);
  const outer = sidesOf(sections, bounds, ofGroups);
  const areas = new Map<Section, Area>();

  for (const [index, groupSections] of groups.entries()) {
    const area = outer[index] as Area;
    let shares: readonly Area[] | undefined;
    if (groupSections.length < 2) {
      shares = [area];
    } else if (tier === undefined) {
      const weights = groupSections.map(({ nodes }) => weightAndDirection(nodes, count));
      shares = areasFor(weights, area, SECTION_GAP, ofSections);
    } else {
      shares = bandsFor(groupSections, area, tier, SECTION_GAP);
    }
    if (shares === undefined) return undefined;
    groupSections.forEach((section, at) =>
      areas.set(section, section.name === "" ? (shares[at] as Area) : insideOf(shares[at] as Area, section.name)),
    );
  }
  return sections.map((section) => areas.get(section) as Area);
}

/** The inside of an area, without its padding and title. */
function insideOf({ left, top, width, height }: Area, name: string): Area {
  const title = name === "" ? 0 : TITLE;
  return { left: left + RIM, top: top + RIM + title, width: width - 2 * RIM, height: height - 2 * RIM - title };
}

/** The number of these nodes, and their mean direction from the centre of an unpartitioned cluster. */
function weightAndDirection(
  nodes: readonly number[],
  count: number,
): { readonly size: number; readonly x: number; readonly y: number } {
  const angles = nodes.map((node) => homeAngle(node, count));
  return { size: nodes.length, x: mean(angles.map(Math.cos)), y: mean(angles.map(Math.sin)) };
}

const mean = (values: readonly number[]): number => sum(values) / values.length;

/**
 * Positions one section's nodes in its area, or returns undefined if they do not fit. `count` is the cluster's size.
 */
type Place = (
  nodes: readonly number[],
  area: Area,
  cell: Cell,
  isOnlySection: boolean,
  count: number,
) => Point[] | undefined;

/** Undefined where two cells overlap, or one does not fit into its area. */
function placesIn(
  sections: readonly Section[],
  areas: readonly Area[] | undefined,
  cell: Cell,
  place: Place,
): Point[] | undefined {
  if (areas === undefined) return undefined;
  const count = sumBy(sections, ({ nodes }) => nodes.length);
  const places = new Array<Point>(count);
  for (const [index, { nodes }] of sections.entries()) {
    const found = place(nodes, areas[index] as Area, cell, sections.length === 1, count);
    if (found === undefined) return undefined;
    nodes.forEach((node, at) => (places[node] = found[at] as Point));
  }
  return places;
}

/** Places the nodes on an ellipse: a rounder one if that fits, and otherwise one that fills the area. */
function onEllipse(
  group: readonly number[],
  area: Area,
  cell: Cell,
  isOnlySection: boolean,
  count: number,
): Point[] | undefined {
  const radius = { x: area.width / 2 - cell.half, y: (area.height - cell.above - cell.below) / 2 };
  if (radius.x < 0 || radius.y < 0) return undefined;
  const middle = { x: area.left + area.width / 2, y: area.top + cell.above + radius.y };
  if (group.length === 1) return [middle];

  const narrow = { x: Math.min(radius.x, radius.y * WIDE), y: radius.y };
  return (
    bestRotation(group, middle, narrow, cell, isOnlySection, count) ??
    bestRotation(group, middle, radius, cell, isOnlySection, count)
  );
}

/** Rotates the ellipse so that it fits, and the nodes stay nearest to their positions in an unpartitioned cluster. */
function bestRotation(
  group: readonly number[],
  middle: Point,
  radius: Point,
  cell: Cell,
  isOnlySection: boolean,
  count: number,
): Point[] | undefined {
  let best: { places: Point[]; displacement: number } | undefined;
  // Two nodes are placed side by side, the first on the left.
  const isPair = isOnlySection && group.length === 2;
  for (let turn = 0; turn < (isOnlySection ? 1 : group.length * TURNS); turn += 1) {
    const angles = group.map(
      (_, at) => homeAngle(at, group.length) + (isPair ? -Math.PI / 2 : (2 * Math.PI * turn) / (group.length * TURNS)),
    );
    const places = angles.map((angle) => ({
      x: middle.x + radius.x * Math.cos(angle),
      y: middle.y + radius.y * Math.sin(angle),
    }));
    const displacement = mean(angles.map((angle, at) => 1 - Math.cos(angle - homeAngle(group[at] as number, count))));
    const isBetter = best === undefined || displacement < best.displacement - 1e-9;
    if (isBetter && !doOverlap(places, cell)) best = { places, displacement };
  }
  return best?.places;
}

function doOverlap(places: readonly Point[], { half, above, below }: Cell): boolean {
  return places.some((a, at) =>
    places.slice(at + 1).some((b) => Math.abs(a.x - b.x) < 2 * half && Math.abs(a.y - b.y) < above + below),
  );
}
