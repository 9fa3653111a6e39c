/**
 * Moves the nodes' labels out of the way of arrows and votes. A node's labels are one block, which stays where the
 * layout put it unless something is drawn there. It then takes the nearest free place around its disc.
 */
import { LabelSpace, rectangleAt, type Rectangle, type Spot } from "../../sim/explain/figure/shapes.ts";

const DIRECTIONS = 32;
/** Between a disc and a block that has moved, in pixels. The wider gaps clear the dots of a candidate's votes. */
const GAPS = [4, 10, 16, 24];

export interface LabelledDisc {
  readonly place: Spot;
  readonly radius: number;
  /** Undefined if it has no labels. */
  readonly block: Rectangle | undefined;
}

const distanceTo = ({ left, right, top, bottom }: Rectangle, { x, y }: Spot): number =>
  Math.hypot(Math.max(left - x, 0, x - right), Math.max(top - y, 0, y - bottom));

/**
 * By node: how far its block moves. Undefined if it has no free place. `space` has all that is drawn, but for the
 * nodes.
 */
export function dodge(discs: readonly LabelledDisc[], space: LabelSpace): (Spot | undefined)[] {
  const blocks = discs.map(({ block }) => block);

  return discs.map(({ place, radius, block }, node) => {
    if (block === undefined) return { x: 0, y: 0 };
    const width = block.right - block.left;
    const height = block.bottom - block.top;
    const home = { x: block.left + width / 2, y: block.top + height / 2 };
    const otherBlocks = blocks.flatMap((other, at) => (at === node ? [] : (other ?? [])));
    const free = new LabelSpace(space.bounds, [...space.taken, ...otherBlocks], space.lines);

    // The layout has kept the usual place clear of the discs and within the panel.
    const anywhere = { left: -Infinity, right: Infinity, top: -Infinity, bottom: Infinity };
    if (new LabelSpace(anywhere, free.taken, free.lines).take([home], width, height, false)) return { x: 0, y: 0 };

    const isClearOfDiscs = (centre: Spot): boolean => {
      const box = rectangleAt(centre, width, height);
      const isNearestToItsDisc = discs.every((other) => distanceTo(box, other.place) >= distanceTo(box, place));
      return isNearestToItsDisc && distanceTo(box, place) >= radius + GAPS[0]! - 1;
    };
    const centres = GAPS.flatMap((gap) => {
      const around = centresAround(place, radius + gap, width, height).map((centre) => ({
        x: Math.max(space.bounds.left + width / 2, Math.min(space.bounds.right - width / 2, centre.x)),
        y: centre.y,
      }));
      const fromHome = ({ x, y }: Spot): number => Math.hypot(x - home.x, y - home.y);
      return around.filter(isClearOfDiscs).sort((a, b) => fromHome(a) - fromHome(b));
    });

    const centre = free.take(centres, width, height, false);
    blocks[node] = centre && rectangleAt(centre, width, height);
    return centre && { x: centre.x - home.x, y: centre.y - home.y };
  });
}

/** The centres of the boxes that touch a circle from the outside. */
function centresAround({ x, y }: Spot, radius: number, width: number, height: number): Spot[] {
  return Array.from({ length: DIRECTIONS }, (_, step) => (2 * Math.PI * step) / DIRECTIONS).flatMap((angle) => {
    const touch = { x: x + radius * Math.cos(angle), y: y + radius * Math.sin(angle) };
    // A corner touches the circle, except straight above, below and beside it, where any point of a side may.
    const sidesOf = (share: number): number[] => (Math.abs(share) < 1e-9 ? [-1, -0.5, 0, 0.5, 1] : [Math.sign(share)]);
    return sidesOf(Math.cos(angle)).flatMap((across) =>
      sidesOf(Math.sin(angle)).map((down) => ({ x: touch.x + (across * width) / 2, y: touch.y + (down * height) / 2 })),
    );
  });
}
