/** Places the curves' labels in a panel: near the value that each states, over no other label, and over few curves. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Area {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export interface WantedLabel {
  readonly width: number;
  /** Where its middle would be if there were nothing else. */
  readonly target: Point;
}

export const LABEL_HEIGHT = 15;
const STEP = { x: 12, y: 3 };

/** In pixels of vertical distance from the target: what it is worth to leave one more point of a curve visible. */
const COST_OF_COVERED_POINT = 4;
/** A label states a height, so moving it sideways misleads less than moving it up or down. */
const COST_OF_HORIZONTAL_PIXEL = 0.15;

const overlaps = (a: Area, b: Area): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

const contains = (area: Area, { x, y }: Point): boolean =>
  area.left <= x && x <= area.right && area.top <= y && y <= area.bottom;

/** Returns each label's area, in the same order. `curvePoints` are close enough together to stand for the curves. */
export function placeLabels(labels: readonly WantedLabel[], panel: Area, curvePoints: readonly Point[]): Area[] {
  const placed: Area[] = [];
  for (const label of labels) placed.push(bestArea(label, panel, curvePoints, placed));
  return placed;
}

function bestArea(
  { width, target }: WantedLabel,
  panel: Area,
  points: readonly Point[],
  placed: readonly Area[],
): Area {
  const areaAt = (left: number, top: number): Area => ({ left, right: left + width, top, bottom: top + LABEL_HEIGHT });
  let best = { area: areaAt(panel.left, panel.top), cost: Infinity };

  for (let top = panel.top; top + LABEL_HEIGHT <= panel.bottom; top += STEP.y) {
    const row = { ...panel, top, bottom: top + LABEL_HEIGHT };
    const pointsInRow = points.filter((point) => contains(row, point));
    const verticalCost = Math.abs(top + LABEL_HEIGHT / 2 - target.y);

    for (let left = panel.left; left + width <= panel.right; left += STEP.x) {
      const distanceCost = verticalCost + COST_OF_HORIZONTAL_PIXEL * Math.abs(left + width / 2 - target.x);
      if (distanceCost >= best.cost) continue;
      const area = areaAt(left, top);
      if (placed.some((other) => overlaps(area, other))) continue;

      const covered = pointsInRow.filter((point) => contains(area, point)).length;
      const cost = distanceCost + COST_OF_COVERED_POINT * covered;
      if (cost < best.cost) best = { area, cost };
    }
  }
  return best.area;
}
