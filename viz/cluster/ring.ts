/**
 * Places nodes on one ring, with their labels on its outside, so that links and faults have the inside.
 *
 * The caller passes "offers": alternative sizes for a node's block of labels (`Said`), in order of preference. For each
 * offer, `arrangeRing` shrinks the discs until nothing overlaps. The result's `said` is the index of the offer used.
 */
import { intersects, rectangleAt, type Rectangle, type Spot } from "../../sim/explain/figure/shapes.ts";
import type { Area } from "../model/layout/areas.ts";
import type { Arrangement, Said } from "../model/layout/arrange.ts";
import { homeAngle } from "../model/layout/cluster.ts";

const MOST_RADIUS = 22;
/** The clear margin around a disc, in pixels. */
const HALO = 5;
/** The largest ratio of the ring's width to its height. */
const FLATTEST = 1.35;
/** The shortest link that has room for a fault's shape, in node radii. It applies if the cluster shows its links. */
const MIN_LINK = 4;
const LINKED_UP_TO = 7;

export interface Ring extends Arrangement {
  /** By node: whether its labels are above its disc. */
  readonly isAbove: readonly boolean[];
  /** By node: how far its labels move sideways, away from its links. */
  readonly shifts: readonly number[];
}

/** The nodes' order around the ring. It is the usual one, unless that would split a side of a partition. */
export function ringOrder(sides: readonly (readonly number[])[], count: number): number[] {
  const isArc = (side: readonly number[]): boolean =>
    side.filter((node) => !side.includes((node + 1) % count)).length <= 1;
  return sides.every(isArc) ? Array.from({ length: count }, (_, node) => node) : sides.flat();
}

/** The rectangle of a node's labels, directly above or below its disc. */
export function labelBox(
  { x, y }: Spot,
  radius: number,
  { width, height }: Omit<Said, "leastRadius">,
  isAbove: boolean,
): Rectangle {
  return rectangleAt({ x, y: y + (isAbove ? -1 : 1) * (radius + HALO + height / 2) }, width, height);
}

/** Arranges the nodes with the first size of labels in `offers` that fits. Returns undefined if none does. */
export function arrangeRing(order: readonly number[], room: Area, offers: readonly Said[]): Ring | undefined {
  // Two nodes are turned by a quarter, so that they are side by side.
  const angles = order.map(
    (_, node) => homeAngle(order.indexOf(node), order.length) - (order.length === 2 ? Math.PI / 2 : 0),
  );
  const isAbove = angles.map((angle) => Math.sin(angle) < -0.01);
  const lowest = Math.max(...angles.map(Math.sin));
  const highest = Math.min(...angles.map(Math.sin));

  for (const [offerIndex, offer] of offers.entries()) {
    const leastRadius = Math.max(offer.leastRadius, offer.height > 0 ? 17 : 0);
    for (let radius = MOST_RADIUS; radius >= leastRadius; radius -= 1) {
      const halfWidth = Math.max(radius + HALO, offer.width / 2 + 2);
      const verticalReach = radius + HALO + offer.height;
      // The ring is the largest ellipse that fits the room, never taller than wide, and no flatter than `FLATTEST`.
      const maxRadiusX = (room.width / 2 - halfWidth) / Math.max(0.5, ...angles.map(Math.cos));
      const maxRadiusY = (room.height - 2 * verticalReach) / Math.max(1, lowest - highest);
      const rx = Math.min(maxRadiusX, FLATTEST * maxRadiusY);
      const ry = Math.min(maxRadiusY, maxRadiusX);

      const places = angles.map((angle) => ({
        x: room.left + room.width / 2 + rx * Math.cos(angle),
        y: room.top + room.height / 2 + ry * (Math.sin(angle) - (lowest + highest) / 2),
      }));

      const labels = places.map((at, node) => labelBox(at, radius, offer, isAbove[node]!));
      const spacing = order.length > LINKED_UP_TO ? 2 * radius + 1 : MIN_LINK * radius;
      const collide = (a: number, b: number): boolean => {
        if (Math.hypot(places[a]!.x - places[b]!.x, places[a]!.y - places[b]!.y) < spacing) return true;
        if (offer.height <= 0) return false;
        const obstacles = [labels[b]!, rectangleAt(places[b]!, 2 * (radius + HALO))];
        return obstacles.some((box) => intersects(labels[a]!, box));
      };

      const shifts = places.map(({ x }) => {
        const fromMiddle = x - room.left - room.width / 2;
        const shift = Math.min(room.width / 2 - Math.abs(fromMiddle) - halfWidth, halfWidth - radius - HALO);
        return Math.sign(Math.round(fromMiddle)) * Math.max(0, shift);
      });

      if (ry > 0 && !order.some((a) => order.some((b) => a !== b && collide(a, b)))) {
        return {
          places,
          radius,
          said: offerIndex,
          isAbove,
          // Labels near the top or bottom of the ring stay centred on their discs.
          shifts: shifts.map((shift, node) => (Math.abs(Math.sin(angles[node]!)) < 0.7 ? shift : 0)),
          half: halfWidth,
          above: radius + HALO,
          below: verticalReach,
        };
      }
    }
  }
  return undefined;
}
