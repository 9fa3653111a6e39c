/** The way of a message across the stage. It skips the stretches on which a label would cover it. */
import { overlap, type Box, type Point, type Size } from "./boxes.ts";
import { between, distance } from "./layout.ts";

/** A message starts and ends outside the nodes, and keeps to the right so that replies pass it. */
const [CLEARANCE, LANE] = [36, 8];
/** Where there is room, it also stays clear of a candidate's votes. */
const MARGIN = 54;
/** The dot with its mark. */
const DOT = { width: 16, height: 16 };
const STEP = 3;
/** On a shorter way, a message would hardly seem to move. */
const LEAST_STEPS = 6;
/** What is added to the lane if labels cover it, in order of preference. */
const DETOURS = [0, 10, 20, 30, 40, 50, -26, -36, -46, -56, -66, 65, -81];

export interface Terrain {
  /** The nodes and all labels. */
  readonly taken: readonly Box[];
  readonly stage: Size;
  readonly zoom: number;
}

/** Points in order of travel; at least one. */
export function routeOf(from: Point, to: Point, { taken, stage, zoom }: Terrain): Point[] {
  const length = Math.max(1, distance(from, to));
  // Between a node and its own client there is no room, so the message passes beside them.
  const isShort = length < 2 * CLEARANCE * zoom;
  const [margin, lane] = isShort ? [0, CLEARANCE * zoom] : [Math.min(0.4, (MARGIN * zoom) / length), LANE];
  const along = (offset: number, skipped: number): Point[] => {
    const steps = Math.ceil((length * (1 - 2 * skipped)) / STEP);
    return Array.from({ length: steps + 1 }, (_, step) => {
      const { x, y } = between(from, to, skipped + (step / steps) * (1 - 2 * skipped));
      return { x: x - (offset * (to.y - from.y)) / length, y: y + (offset * (to.x - from.x)) / length };
    });
  };
  const isFree = ({ x, y }: Point): boolean => {
    const dot = { x, y, ...DOT };
    const isOnStage = Math.min(x, y, stage.width - x, stage.height - y) >= DOT.width / 2;
    return isOnStage && taken.every((box) => overlap(box, dot) === 0);
  };
  const usual = along(lane, margin);
  let best = usual.filter(isFree);
  if (best.length >= Math.min(usual.length, LEAST_STEPS)) return best;
  for (const detour of DETOURS) {
    const free = along(lane + detour, 0).filter(isFree);
    if (free.length >= LEAST_STEPS) return free;
    if (free.length > best.length) best = free;
  }
  return best.length > 0 ? best : usual;
}

export function pointOn(route: readonly Point[], progress: number): Point {
  const position = Math.max(0, Math.min(1, progress)) * (route.length - 1);
  const last = route[Math.floor(position)]!;
  const next = route[Math.ceil(position)]!;
  return distance(last, next) > 2 * STEP ? last : between(last, next, position % 1);
}
