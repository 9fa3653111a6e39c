/**
 * Counts events in each column of the timeline, when it is zoomed out too far to draw them individually.
 *
 * A `Tally` has counts for "buckets" of consecutive events, at several levels. The finest has `SLICE` events in a
 * bucket, and `tally.upTo(n)` is the coarsest with at most n. Buckets are equal in events but not in time, so one may
 * span a fraction of a column, or many columns.
 */
import { type Counts, SLICE, type Tally } from "../../model/indexing/activity.ts";
import type { Picture } from "./brush.ts";

/** A bucket that spans more columns than this is subdivided, so that a burst is not smeared over a quiet period. */
const WIDEST = 3;

/**
 * For each kind that the tally counts, an array by column. A bucket's count is spread over the columns that it
 * spans.
 */
export function countByColumn(picture: Picture, tally: Tally, columnPixels: number): Float32Array[] {
  const columnCount = Math.ceil(picture.width / columnPixels);
  const columns = Array.from({ length: tally.kinds }, () => new Float32Array(columnCount));
  const last = picture.view.run.count - 1;
  const columnOf = (event: number): number => picture.xOf(Math.min(event, last)) / columnPixels;
  const add = (level: Counts, firstEvent: number, lastEvent: number): void => {
    const { events: bucketSize } = level;
    for (let bucket = Math.floor(firstEvent / bucketSize); bucket * bucketSize <= lastEvent; bucket += 1) {
      const from = columnOf(bucket * bucketSize);
      const to = columnOf((bucket + 1) * bucketSize);
      if (to - from > WIDEST && bucketSize > SLICE) {
        add(tally.upTo(bucketSize - 1), bucket * bucketSize, Math.min(last, (bucket + 1) * bucketSize - 1));
      } else if (from <= columnCount) spread(level, bucket, from, to, columns);
    }
  };
  add(tally.upTo((picture.lastEvent - picture.firstEvent) / columnCount), picture.firstEvent, picture.lastEvent);
  return columns;
}

/**
 * Gives each column its share of a bucket. The run's last events lie on the right edge, and count for the last column.
 */
function spread({ counts }: Counts, bucket: number, from: number, to: number, columns: readonly Float32Array[]): void {
  const columnCount = columns[0]?.length ?? 0;
  for (let at = Math.max(0, Math.min(Math.floor(from), columnCount - 1)); at <= to && at < columnCount; at += 1) {
    const share = to > from ? (Math.min(to, at + 1) - Math.max(from, at)) / (to - from) : 1;
    for (let kind = 0; kind < columns.length; kind += 1) {
      (columns[kind] as Float32Array)[at]! += share * (counts[bucket * columns.length + kind] as number);
    }
  }
}
