/** The confidence interval that a sweep gives a mean. */
import type { Stream } from "../../kernel/stream.ts";
import { meanInterval, studentQuantile, type Interval } from "./bootstrap.ts";
import { deviationOf, meanOf } from "./sample.ts";

/**
 * Takes the outer ends of Student's interval and the bootstrap's. The first ignores skew, and the second cannot leave
 * the range of the sample, which makes it too narrow for a few runs. `range` limits it to the possible values.
 */
export function meanConfidence(
  values: Float64Array,
  stream: Stream,
  [least, most]: Interval = [-Infinity, Infinity],
): Interval | null {
  const resampled = meanInterval(values, stream);
  if (resampled === null || resampled[0] === resampled[1]) return resampled;
  const mean = meanOf(values);
  const half = (studentQuantile(values.length - 1) * (deviationOf(values) ?? 0)) / Math.sqrt(values.length);
  return [Math.min(resampled[0], Math.max(least, mean - half)), Math.max(resampled[1], Math.min(most, mean + half))];
}
