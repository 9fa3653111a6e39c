/** The samples of a series before the run. They are computed on demand, because a 30-day range has millions. */

/** Samples at `untilMs` and every `stepMs` before it, on a straight line. */
export interface Past {
  readonly untilMs: number;
  readonly stepMs: number;
  /** The line's value at time 0, and its change per millisecond. */
  readonly value: number;
  readonly slope: number;
}

/** Ascending samples. Each weight is the number of samples that its sample represents. */
export interface Points {
  readonly times: number[];
  readonly values: number[];
  readonly weights: number[];
}

/** A longer stretch is represented by this many samples. On a line, their weighted mean is still exact. */
const MIDDLE_POINTS = 16;

export const valueAt = ({ value, slope }: Past, timeMs: number): number => value + slope * timeMs;

/** The time of the last sample at or before `timeMs`. */
export const sampledAt = ({ untilMs, stepMs }: Past, timeMs: number): number =>
  untilMs - Math.max(0, Math.ceil((untilMs - timeMs) / stepMs)) * stepMs;

/** The samples from `fromMs` to `toMs`. The first and the last two are exact, for `rate` and `irate`. */
export function pointsOf(past: Past, fromMs: number, toMs: number): Points {
  const lastMs = sampledAt(past, toMs);
  const count = Math.max(0, Math.floor((lastMs - fromMs) / past.stepMs) + 1);
  const weight = (count - 3) / MIDDLE_POINTS;
  const middle = Array.from({ length: MIDDLE_POINTS }, (_, at) => 0.5 + (at + 0.5) * weight);
  const positions = weight > 1 ? [0, ...middle, count - 2, count - 1] : Array.from({ length: count }, (_, at) => at);
  const times = positions.map((position) => lastMs - (count - 1 - position) * past.stepMs);
  return {
    times,
    values: times.map((timeMs) => valueAt(past, timeMs)),
    weights: positions.map((_, at) => (weight > 1 && at > 0 && at <= MIDDLE_POINTS ? weight : 1)),
  };
}
