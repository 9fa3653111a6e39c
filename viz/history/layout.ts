/** Where each operation stands: a row a client, and in it a lane for each that was open together with others. */
import { maxOf, minOf } from "../../sim/data/sum.ts";
import type { HistoryData, OperationData } from "./data.ts";

export type AxisKind = "order" | "time";

/** From left to right, in the axis' own units, from where that begins. */
export interface Extent {
  readonly from: number;
  readonly to: number;
  /** It never ended: the bar has no right end. */
  readonly isOpen: boolean;
}

export interface Row {
  readonly client: string;
  readonly top: number;
  readonly height: number;
}

export interface Layout {
  /** How high an operation's bar is. */
  readonly bar: number;
  readonly rows: readonly Row[];
  /** By operation. */
  readonly extents: readonly Extent[];
  readonly tops: readonly number[];
  readonly height: number;
  /** What stands at the axis' left end: the first operation's beginning. */
  readonly begin: number;
  readonly length: number;
  /** By operation: where it took effect, as far as the witness says. */
  readonly points: ReadonlyMap<number, number>;
}

export const BAR = 20;
const GAP = 4;
const ROW_GAP = 8;
/** Where arrows go from row to row, there is room between them for what they say. */
const CYCLE_GAP = 44;

export function layoutOf(data: HistoryData, axis: AxisKind): Layout {
  const ends = data.operations.flatMap((operation) => [startOf(operation, axis), endOf(operation, axis) ?? startOf(operation, axis)]);
  const begin = ends.reduce((least, end) => Math.min(least, end), ends[0] ?? 0);
  const length = maxOf(ends, (end) => end - begin, 1) * 1.02;
  const extentOf = (operation: OperationData): Extent => {
    const end = endOf(operation, axis);
    return { from: startOf(operation, axis) - begin, to: end === undefined ? length : end - begin, isOpen: end === undefined };
  };
  // In the order of events, so that both axes agree.
  const spanOf = ({ invoked, returned }: OperationData): readonly [number, number] => [invoked, returned ?? Infinity];
  return layoutOn(data, { extentOf, spanOf, begin, length, bar: BAR, gap: data.cycle.length > 0 ? CYCLE_GAP : ROW_GAP });
}

/** Where a picture puts operations. */
export interface Plan extends Pick<Layout, "bar" | "begin" | "length"> {
  extentOf(operation: OperationData): Extent;
  /** From when to when it keeps a lane for itself. */
  spanOf(operation: OperationData): readonly [from: number, to: number];
  /** Between the rows. */
  readonly gap: number;
}

export function layoutOn(data: HistoryData, plan: Plan): Layout {
  const { bar, begin, length } = plan;
  const extents = data.operations.map((operation) => plan.extentOf(operation));
  const points = [...pointsOf(data, extents)].filter(([at, point]) => point <= extents[at]!.to);
  return { ...stack(data, plan), bar, extents, begin, length, points: new Map(points) };
}

const startOf = ({ invoked, invokedNs }: OperationData, axis: AxisKind): number => (axis === "time" ? invokedNs : invoked);
const endOf = ({ returned, returnedNs }: OperationData, axis: AxisKind): number | undefined => (axis === "time" ? returnedNs : returned) ?? undefined;

/** An operation takes the first lane of its client that is free again. */
function stack({ clients, operations }: HistoryData, { bar, gap, spanOf }: Plan): Pick<Layout, "rows" | "tops" | "height"> {
  const lanes: number[][] = clients.map(() => []);
  const laneOf = operations.map((operation) => {
    const own = lanes[operation.row]!;
    const [from, to] = spanOf(operation);
    const free = own.findIndex((until) => until < from);
    const lane = free < 0 ? own.length : free;
    own[lane] = to;
    return lane;
  });
  const step = bar + (bar < BAR ? 2 : GAP);
  let top = 0;
  const rows = clients.map((client, at): Row => {
    const height = Math.max(1, lanes[at]!.length) * step + gap;
    const row = { client, top, height };
    top += height;
    return row;
  });
  const tops = operations.map(({ row }, at) => rows[row]!.top + gap / 2 + laneOf[at]! * step);
  return { rows, tops, height: Math.max(top, operations.length === 0 ? 40 : top) };
}

/** As early as the witness allows; those that could all take effect at the same moment share the room up to the next. */
function pointsOf({ witness, hasPoints }: HistoryData, extents: readonly Extent[]): Map<number, number> {
  const points = new Map<number, number>();
  if (!hasPoints) return points;
  for (const { order } of witness) {
    // An operation takes effect before its own end, and before those that follow it.
    const latest = new Map<number, number>();
    let until = Infinity;
    for (const operation of [...order].reverse()) latest.set(operation, (until = Math.min(until, extents[operation]!.isOpen ? Infinity : extents[operation]!.to)));
    let group: number[] = [];
    let at = -Infinity;
    const place = (next: number): void => {
      if (group.length === 0) return;
      const to = Math.min(next, latest.get(group[0]!)!, at + 0.5 * group.length * shortest(extents, group));
      group.forEach((operation, position) => points.set(operation, at + ((to - at) * (position + 0.5)) / group.length));
      group = [];
    };
    for (const operation of order) {
      const { from } = extents[operation]!;
      if (from > at) {
        place(from);
        at = from;
      }
      group.push(operation);
    }
    place(Infinity);
  }
  return points;
}

function shortest(extents: readonly Extent[], group: readonly number[]): number {
  return minOf(group, (operation) => extents[operation]!.to - extents[operation]!.from);
}

/** Which operation a place of the drawing belongs to. */
export function operationAt(layout: Layout, x: number, y: number, slack: number): number | undefined {
  let found: number | undefined;
  for (let at = 0; at < layout.tops.length; at += 1) {
    const top = layout.tops[at]!;
    if (y < top || y > top + layout.bar) continue;
    const { from, to } = layout.extents[at]!;
    if (x >= from - slack && x <= to + slack) found = at;
  }
  return found;
}
