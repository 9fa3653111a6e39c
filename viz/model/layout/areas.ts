import { sumBy } from "../../../sim/data/sum.ts";

/** Divides a rectangle among groups of nodes, like a treemap: each group's area grows with its size. */
export interface Area {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** A group of nodes that needs an area. */
export interface Group {
  /** The number of nodes. */
  readonly size: number;
  /** The group's preferred position, as a direction from the centre. */
  readonly x: number;
  readonly y: number;
}

/** The padding inside an area's border, and the height of its title, in pixels. */
export const RIM = 7;
export const TITLE = 15;

/** The settings for splitting a rectangle. */
export interface Cut {
  /** The weight added to each group's size, because even a single node needs room for its labels. */
  readonly extraWeight: number;
  /** A rectangle is split into left and right, unless its height exceeds its width by this factor. */
  readonly maxAspect: number;
}

interface WeightedGroup extends Group {
  readonly index: number;
  readonly weight: number;
}

/** Returns an area for each group, in the same order, with `gap` pixels between neighbours. */
export function areasFor(groups: readonly Group[], bounds: Area, gap: number, { extraWeight, maxAspect }: Cut): Area[] {
  const areas = new Array<Area>(groups.length);

  /** Sorts the groups along one axis, splits them into two halves of similar weight, and divides each half again. */
  function divide(members: readonly WeightedGroup[], area: Area): void {
    if (members.length === 1) {
      areas[members[0]!.index] = area;
      return;
    }
    const axis = area.width * maxAspect > area.height ? "x" : "y";
    const sorted = members.toSorted((a, b) => a[axis] - b[axis] || a.index - b.index);
    const count = firstHalfLength(sorted);
    const firstHalf = sorted.slice(0, count);
    const [firstArea, secondArea] = split(area, axis, weightOf(firstHalf) / weightOf(sorted), gap);
    divide(firstHalf, firstArea);
    divide(sorted.slice(count), secondArea);
  }

  const weighted = groups.map((group, index) => ({ ...group, index, weight: group.size + extraWeight }));
  if (weighted.length > 0) divide(weighted, bounds);
  return areas;
}

const weightOf = (groups: readonly WeightedGroup[]): number => sumBy(groups, ({ weight }) => weight);

/** How many leading groups come closest to half of the total weight. Each half gets at least one group. */
function firstHalfLength(groups: readonly WeightedGroup[]): number {
  const half = weightOf(groups) / 2;
  let count = 1;
  let weight = groups[0]!.weight;
  while (count < groups.length - 1 && weight + groups[count]!.weight / 2 < half) {
    weight += groups[count]!.weight;
    count += 1;
  }
  return count;
}

/** Splits an area along an axis. The first part gets `share` of the length that the gap leaves. */
function split(area: Area, axis: "x" | "y", share: number, gap: number): [Area, Area] {
  const [start, extent] = axis === "x" ? (["left", "width"] as const) : (["top", "height"] as const);
  const length = (area[extent] - gap) * share;
  return [
    { ...area, [extent]: length },
    { ...area, [start]: area[start] + length + gap, [extent]: area[extent] - length - gap },
  ];
}
