/**
 * Everything in a cluster's drawing except the nodes and messages: areas, links and faults. The replay and the live
 * cluster share it. A partition appears as a box around each side or, on a ring, as a fence: an outline around the
 * nodes of a side. A bridge fault can appear as a wall: one line between the two groups that the bridge node connects.
 */
import { polygonHull } from "d3";
import { s } from "../dom.ts";
import type { Point } from "../model/layout/cluster.ts";
import { linksOf, type NodeLink, type Topology } from "./links.ts";
import {
  along,
  arrowhead,
  polyline,
  rectangleAt,
  type LabelSpace,
  type Rectangle,
} from "../../sim/explain/figure/shapes.ts";
import { textWidth } from "../theme.ts";
import { faultBadges, faultWords, faultyLinks, placedFaults, type ActiveFault, type PlacedFault } from "./faults.ts";
import { labelNear } from "./labels.ts";

/** Fault labels avoid the possible links among at most this many nodes. */
const MOST_AVOIDED = 9;

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  readonly name: string;
}

export interface Scene extends Topology {
  /** By node: the centre of its disc. */
  readonly points: readonly Point[];
  readonly radius: number;
  readonly faults: readonly ActiveFault[];
  /** Set if the nodes are on one ring. Each fence surrounds the discs and labels of a side that is partitioned. */
  readonly ring?: { readonly centre: Point; readonly fences: readonly (readonly Rectangle[])[] } | undefined;
  /** One for each side of a partition. There is a single one if the cluster is not partitioned. */
  readonly sides: readonly Box[];
  /** Around the nodes of a zone or a role. */
  readonly areas?: readonly Box[];
  /** Drawn between the sides and the areas. */
  readonly zoneLinks?: readonly SVGElement[];
}

/**
 * Returns the elements to draw below the nodes (`under`) and above them (`over`). `space` records the rectangles and
 * lines that labels must avoid. It must already contain the nodes and their labels, and this adds what it draws.
 */
export function groundOf(scene: Scene, space: LabelSpace): { under: SVGElement[]; over: SVGElement[] } {
  const { sides, areas = [], zoneLinks = [], ring } = scene;
  const faults = placedFaults(scene);
  const faultyPairs = faults.flatMap(({ link, links }) => (link ? links : []));
  // A fault's shape replaces the plain line of its link.
  const isFaulty = ({ from, to }: NodeLink): boolean =>
    faultyPairs.some((pair) => pair.includes(from) && pair.includes(to));
  const links = linksOf(scene).filter((link) => link.kind !== "plain" || !isFaulty(link));
  const wall = wallOf(scene, faults, links);

  for (const { left, top, name } of [...sides, ...areas]) {
    if (name !== "") space.taken.push({ left, top, right: left + 12 + textWidth(name, 11, 600), bottom: top + 18 });
  }

  const under = [
    ...sides.map((side) => areaOf(side, sides.length > 1 ? "is-apart" : "is-whole")),
    ...(ring?.fences ?? []).map((boxes) => fenceOf(boxes, space)),
    ...zoneLinks,
    ...areas.map((area) => areaOf(area, "is-named")),
    ...links.filter(({ kind }) => !wall || kind !== "cut").flatMap((link) => linesOf(link, scene, space)),
    ...faults.flatMap((fault) => faultyLinks(fault, scene, space)),
  ];

  // The faults' labels also avoid the links on which a selection's messages may appear. These lines are not drawn,
  // so they are removed again once the labels are placed.
  const nodes = scene.points.slice(0, Math.min(scene.header.nodes.length, MOST_AVOIDED));
  const lineCount = space.lines.length;
  space.lines.push(...nodes.flatMap((a, at) => nodes.slice(0, at).map((b) => [a, b] as const)));
  const over = [...faultBadges(faults, scene, space), ...faults.flatMap((fault) => faultWords(fault, scene, space))];
  space.lines.length = lineCount;

  if (wall !== undefined) {
    space.lines.push(wall);
    over.push(
      s("path", { class: "link has-fault is-wall", d: polyline(...wall) }),
      ...labelNear("partitioned", wall[1], space, "is-fault"),
    );
  }
  return { under, over };
}

/**
 * One line to draw in place of the many links that a bridge fault cuts. Undefined unless the nodes are on a ring, and
 * the line crosses exactly the links that are cut.
 */
function wallOf(
  { ring, points }: Scene,
  faults: readonly PlacedFault[],
  links: readonly NodeLink[],
): [Point, Point] | undefined {
  const [bridge, ...otherBridges] = faults.filter(({ kind }) => kind === "bridge").flatMap(({ targets }) => targets);
  if (ring === undefined || bridge === undefined || otherBridges.length > 0) return undefined;

  const start = points[bridge]!;
  // The wall runs from the bridge node through the ring's centre. The cross product's sign gives a point's side of it.
  const sideOf = ({ x, y }: Point): number =>
    Math.sign(Math.round((ring.centre.x - start.x) * (y - start.y) - (ring.centre.y - start.y) * (x - start.x)));
  const separates = links.every(({ from, to, kind }) => {
    const crossesWall = sideOf(points[from]!) * sideOf(points[to]!) < 0;
    return (kind === "cut") === crossesWall;
  });
  return separates ? [along(start, ring.centre, 0.55), along(start, ring.centre, 2)] : undefined;
}

/** The convex hull of the boxes, with a margin and rounded corners. */
function fenceOf(boxes: readonly Rectangle[], space: LabelSpace): SVGElement {
  // Each box contributes 16 points: four on a quarter circle at each of its corners.
  const corners = boxes.flatMap(({ left, right, top, bottom }) =>
    Array.from({ length: 16 }, (_, step): [number, number] => {
      const angle = ((step + 0.5) * Math.PI) / 8;
      return [
        (Math.cos(angle) > 0 ? right - 6 : left + 6) + 10 * Math.cos(angle),
        (Math.sin(angle) > 0 ? bottom - 6 : top + 6) + 10 * Math.sin(angle),
      ];
    }),
  );

  const hull = polygonHull(corners)!.map(([x, y]) => ({ x, y }));
  space.lines.push(...hull.map((corner, at) => [hull.at(at - 1)!, corner] as const));
  return s("g", { class: "area is-apart" }, s("path", { d: `${polyline(...hull)}z` }));
}

function areaOf({ left, top, right, bottom, name }: Box, kind: string): SVGElement {
  return s(
    "g",
    { class: `area ${kind}` },
    s("rect", { x: left, y: top, width: right - left, height: bottom - top, rx: 12 }),
    s("text", { class: "area-name", x: left + 9, y: top + 14 }, name),
  );
}

/** The paths of one link. A cut link has a gap between two bars; a one-way link has an open and a barred arrow. */
function linesOf({ from, to, kind }: NodeLink, { points, radius }: Scene, space: LabelSpace): SVGElement[] {
  const a = along(points[from]!, points[to]!, 0, radius + 3);
  const b = along(points[from]!, points[to]!, 1, -radius - 3);
  // The point at `share` of the way from a to b, moved `ahead` pixels along the link and `aside` pixels across it.
  const at = (share: number, ahead = 0, aside = 0): Point => along(a, b, share, ahead, aside);
  const path = (classes: string, ...parts: string[]) => s("path", { class: `link ${classes}`, d: parts.join("") });
  const bar = (ahead: number, aside = 0): string => polyline(at(0.5, ahead, aside - 6), at(0.5, ahead, aside + 6));

  // A chain's arrowhead is in the middle, where no label covers it.
  if (kind === "next") return [path("is-next", polyline(a, b), polyline(at(0.5, -4, 5), at(0.5, 4), at(0.5, -4, -5)))];
  if (kind !== "cut" && kind !== "one-way") return [path(`is-${kind}`, polyline(a, b))];

  space.lines.push([a, b]);
  space.taken.push(rectangleAt(at(0.5), 20));
  if (kind === "cut") {
    return [
      path("has-fault is-cut", polyline(a, at(0.5, -5)), polyline(at(0.5, 5), b)),
      path("has-fault is-bar", bar(-5), bar(5)),
    ];
  }

  const arrow = (start: Point, tip: Point): string => polyline(start, tip) + arrowhead(start, tip);
  return [
    path("is-open", arrow(at(1, 0, -5), at(0, 0, -5))),
    path("has-fault is-one-way", arrow(at(0, 0, 5), at(0.5, -3, 5))),
    path("has-fault is-bar", bar(0, 5)),
  ];
}
