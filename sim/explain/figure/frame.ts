/** The time axis that the rows of a figure share, also between two stacked figures. */
import { tickText } from "../../text/times.ts";
import { box, textWidth, type Canvas } from "./canvas.ts";
import type { Period } from "./model.ts";

export const MARGIN = 14;
const TICK_SPACING = 50;

/** An axis that is not linear in time, such as the order of events. `window` is in its own positions. */
export interface Projection {
  readonly window: readonly [from: number, to: number];
  positionOf(timeNs: number, event?: number): number;
  tickText(position: number, step: number): string;
  /** The distance between ticks that is at least `rough`. Default: `roundStep`. */
  readonly stepFor?: (rough: number) => number;
}

/** Maps the times in `range` to the pixels from `left` to `right`. */
export class Frame {
  /** Where the rows' names begin. */
  readonly margin: number;
  readonly left: number;
  readonly right: number;
  readonly range: Period;
  readonly #axis: Projection;

  constructor(edges: readonly [margin: number, left: number, right: number], range: Period, axis?: Projection) {
    this.margin = edges[0];
    this.left = edges[1];
    this.right = edges[2];
    this.range = range;
    this.#axis = axis ?? {
      window: [range.fromNs, range.untilNs],
      positionOf: (timeNs) => timeNs,
      tickText,
      stepFor: roundTimeStep,
    };
  }

  /** A time outside the range is at the nearer edge. */
  x(timeNs: number, event?: number): number {
    return this.#xAt(this.#axis.positionOf(timeNs, event));
  }

  #xAt(position: number): number {
    const [from, to] = this.#axis.window;
    return this.left + (this.right - this.left) * Math.min(1, Math.max(0, (position - from) / (to - from)));
  }

  extent({ fromNs, untilNs, events }: Period): [left: number, right: number] {
    return [this.x(fromNs, events?.[0]), this.x(untilNs, events?.[1])];
  }

  shows(fromNs: number, untilNs = fromNs): boolean {
    return fromNs <= this.range.untilNs && untilNs >= this.range.fromNs;
  }

  within<Item extends Period>(periods: readonly Item[]): Item[] {
    return periods.filter(({ fromNs, untilNs }) => this.shows(fromNs, untilNs));
  }

  /** One path for any number of periods: those that touch are joined, which bounds its size. */
  boxes(periods: readonly Period[], top: number, height: number): string {
    const joined: [from: number, to: number][] = [];
    const extents = this.within(periods).map((period) => this.extent(period));
    // Among many periods, those that are only a few pixels apart are joined too.
    const joinedGap = extents.length > 40 ? 4 : 0;
    for (const [from, to] of extents.sort((a, b) => a[0] - b[0])) {
      const last = joined.at(-1);
      if (last !== undefined && from <= last[1] + joinedGap) last[1] = Math.max(last[1], to);
      else joined.push([from, to]);
    }
    return joined.map(([from, to]) => box(from, top, to, height)).join("");
  }

  /** Draws the ticks and their labels, and moves the canvas below them. */
  drawAxis(canvas: Canvas): void {
    const { window, stepFor = roundStep } = this.#axis;
    const [from, to] = window;
    const sampleStep = stepFor(Math.max(1, (to - from) / 20));
    const sample = this.#axis.tickText(Math.floor(to / sampleStep) * sampleStep, sampleStep);
    const spacing = Math.max(TICK_SPACING, 12 + textWidth(sample));
    const step = stepFor(Math.max(1, ((to - from) * spacing) / (this.right - this.left)));
    for (let position = Math.ceil(from / step) * step; position <= to; position += step) {
      const x = Math.round(this.#xAt(position));
      const text = this.#axis.tickText(position, step);
      canvas.path(`M${x} ${canvas.y + 2}v12`, { stroke: "line-2" });
      if (x + 3 + textWidth(text) <= this.right) canvas.text(text, x + 3, canvas.y + 8, { colour: "ink-2" });
    }
    canvas.y += 16;
  }
}

/** The next 1, 2 or 5 times a power of ten. */
export function roundStep(rough: number): number {
  const power = 10 ** Math.floor(Math.log10(rough));
  return [1, 2, 5].map((factor) => factor * power).find((step) => step >= rough) ?? 10 * power;
}

const CLOCK_STEPS_NS = [
  ...[15, 30].map((seconds) => seconds * 1e9),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60e9),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3600e9),
];
const DAY_NS = 24 * 3600e9;

/** Above ten seconds, a round step divides a minute, an hour or a day, or is a round number of days. */
function roundTimeStep(roughNs: number): number {
  if (roughNs <= 10e9) return roundStep(roughNs);
  return CLOCK_STEPS_NS.find((stepNs) => stepNs >= roughNs) ?? DAY_NS * roundStep(Math.max(1, roughNs / DAY_NS));
}

/** Returns a row for each extent: the first that is free where it begins. They must be in order of their start. */
export function packed(extents: readonly (readonly [from: number, to: number])[]): number[] {
  const ends: number[] = [];
  return extents.map(([from, to]) => {
    const free = ends.findIndex((end) => end <= from);
    const row = free < 0 ? ends.length : free;
    ends[row] = to;
    return row;
  });
}
