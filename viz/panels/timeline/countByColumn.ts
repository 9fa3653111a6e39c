/** Counts events in each column of the timeline, when it is zoomed out too far to draw them individually. */
import { type Counts, SLICE, type Tally } from "../../model/indexing/activity.ts";
import type { Picture } from "./brush.ts";

/** A bucket that spans more columns than this is subdivided, so that a burst is not smeared over a quiet period. */
const WIDEST = 3;

/** The counts of each kind, for columns of `wide` pixels. A bucket's count is spread over the columns that it spans. */
export function countByColumn(picture: Picture, tally: Tally, wide: number): Float32Array[] {
  const width = Math.ceil(picture.width / wide);
  const columns = Array.from({ length: tally.kinds }, () => new Float32Array(width));
  const last = picture.view.run.count - 1;
  const columnOf = (event: number): number => picture.xOf(Math.min(event, last)) / wide;
  const add = (level: Counts, firstEvent: number, lastEvent: number): void => {
    const { events } = level;
    for (let stretch = Math.floor(firstEvent / events); stretch * events <= lastEvent; stretch += 1) {
      const from = columnOf(stretch * events);
      const to = columnOf((stretch + 1) * events);
      if (to - from > WIDEST && events > SLICE) {
        add(tally.upTo(events - 1), stretch * events, Math.min(last, (stretch + 1) * events - 1));
      } else if (from <= width) spread(level, stretch, from, to, columns);
    }
  };
  add(tally.upTo((picture.lastEvent - picture.firstEvent) / width), picture.firstEvent, picture.lastEvent);
  return columns;
}

/**
 * Gives each column its share of a bucket. The run's last events lie on the right edge, and count for the last column.
 */
function spread({ counts }: Counts, stretch: number, from: number, to: number, columns: readonly Float32Array[]): void {
  const width = columns[0]?.length ?? 0;
  for (let at = Math.max(0, Math.min(Math.floor(from), width - 1)); at <= to && at < width; at += 1) {
    const share = to > from ? (Math.min(to, at + 1) - Math.max(from, at)) / (to - from) : 1;
    for (let kind = 0; kind < columns.length; kind += 1) {
      (columns[kind] as Float32Array)[at]! += share * (counts[stretch * columns.length + kind] as number);
    }
  }
}
