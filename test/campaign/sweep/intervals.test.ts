import { describe, expect, test } from "vitest";
import { studentQuantile } from "../../../sim/campaign/statistics/bootstrap.ts";
import { meanConfidence } from "../../../sim/campaign/statistics/mean.ts";
import { pooledPercentile, type RunSample } from "../../../sim/campaign/statistics/pooled.ts";
import type { OpenInterval } from "../../../sim/campaign/statistics/rank.ts";
import { pairedShareInterval } from "../../../sim/campaign/statistics/paired-share.ts";
import { shareInterval } from "../../../sim/campaign/statistics/share.ts";
import { inverseNormal } from "../../../sim/kernel/math.ts";
import { Stream } from "../../../sim/kernel/stream.ts";

const covers = ([low, high]: OpenInterval, truth: number): boolean =>
  (low ?? -Infinity) <= truth && truth <= (high ?? Infinity);
const factorial = (n: number): number => (n === 0 ? 1 : n * factorial(n - 1));
const upTo = (last: number): number[] => [...Array(last + 1).keys()];
const normal = (stream: Stream): number => inverseNormal(stream.next() || 0.5);
const exponential = (stream: Stream): number => -Math.log(1 - stream.next());

/** With 500 experiments, the standard error of a coverage of 95% is one point. */
function coverage(truth: number, experiment: (stream: Stream) => OpenInterval): number {
  const stream = new Stream("coverage");
  return upTo(499).filter(() => covers(experiment(stream), truth)).length / 500;
}

describe("the interval of a share", () => {
  test.each([
    // SciPy 1.17: binomtest(k, n).proportion_ci()
    [20, 20, 0.831566529, 1],
    [0, 5, 0, 0.52182375],
    [1, 1, 0.025, 1],
    [7, 20, 0.153909205, 0.592188535],
    [1, 100, 0.000253146, 0.054459385],
    [993, 1000, 0.985630805, 0.997181141],
  ])("of %d in %d is SciPy's", (successes, count, low, high) => {
    expect(shareInterval(successes, count)).toEqual([expect.closeTo(low, 8), expect.closeTo(high, 8)]);
  });

  test.each([1, 5, 20, 60])("of %d runs covers every true share with a probability of at least 0.95", (n) => {
    const intervals = upTo(n).map((k) => shareInterval(k, n));
    for (const p of upTo(200).map((step) => step / 200)) {
      const chance = (k: number): number =>
        (factorial(n) / factorial(k) / factorial(n - k)) * p ** k * (1 - p) ** (n - k);
      expect(intervals.reduce((sum, one, k) => sum + (covers(one, p) ? chance(k) : 0), 0)).toBeGreaterThanOrEqual(0.95);
    }
  });

  test.each([
    [0.05, 0],
    [0.3, 0.1],
    [0.5, 0.5],
    [0.1, 0.8],
  ])("covers the paired difference of %d and %d", (gain, loss) => {
    const n = 20;
    let covered = 0;
    for (const a of upTo(n))
      for (const b of upTo(n - a)) {
        const orders = factorial(n) / factorial(a) / factorial(b) / factorial(n - a - b);
        if (covers(pairedShareInterval(a, b, n), gain - loss))
          covered += orders * gain ** a * loss ** b * (1 - gain - loss) ** (n - a - b);
      }
    expect(covered).toBeGreaterThanOrEqual(0.95);
  });

  // The limits are quantiles of four million samples of Fay and Lumbard's Beta variables, from NumPy. The p-values
  // are those of SciPy's `binomtest`.
  test.each([
    [8, 0, 50, 0.033, 0.291, 0.0078],
    [5, 0, 50, -0.004, 0.218, 0.0625],
    [6, 0, 6, 0.068, 1, 0.0313],
    [9, 2, 67, -0.006, 0.218, 0.0654],
    [10, 2, 40, 0.009, 0.38, 0.0386],
    [3, 12, 20, -0.748, -0.027, 0.0352],
    [60, 40, 1000, -0.001, 0.041, 0.0569],
    [17, 6, 30, 0.023, 0.641, 0.0347],
    [16, 7, 30, -0.045, 0.589, 0.0931],
    [0, 0, 20, -0.168, 0.168, 1],
  ])("%d against %d of %d seeds has the interval of McNemar's exact test", (gains, losses, seeds, low, high, p) => {
    const interval = pairedShareInterval(gains, losses, seeds);
    expect(Math.abs(interval[0] - low)).toBeLessThan(0.002);
    expect(Math.abs(interval[1] - high)).toBeLessThan(0.002);
    expect(covers(interval, 0)).toBe(p > 0.05);
  });

  test("separates two cells if one is better with 15 of 20 seeds, but not with 2", () => {
    expect([15, 2].map((gains) => covers(pairedShareInterval(gains, 0, 20), 0))).toEqual([false, true]);
  });
});

describe("the interval of a mean", () => {
  // SciPy 1.17: t.ppf(0.975, df)
  test.each([
    [4, 2.776445],
    [9, 2.262157],
    [29, 2.04523],
    [999, 1.962341],
  ])("uses Student's quantile for %d degrees", (df, t) => {
    expect(Math.abs(studentQuantile(df) - t)).toBeLessThan(0.001);
  });

  test("of five values contains that of SciPy's ttest_1samp, and is wider only towards the long tail", () => {
    const found = meanConfidence(Float64Array.of(12, 15, 11, 14, 18), new Stream("a"));
    expect(found?.[0]).toBeCloseTo(10.5996, 2);
    expect(found?.[1]).toBeGreaterThan(17.4004);
  });

  test.each([
    ["normal", 5, 96, normal, 0],
    ["exponential", 5, 90, exponential, 1],
    ["exponential", 30, 95, exponential, 1],
  ])("of %s samples of %d has the manual's coverage of %d percent", (_, length, percent, sample, truth) => {
    const share = coverage(truth, (stream) =>
      meanConfidence(
        Float64Array.from({ length }, () => sample(stream)),
        stream,
      )!,
    );
    expect(Math.round(100 * share)).toBe(percent);
  });
});

describe("a pooled percentile", () => {
  test("weighs operations and not runs, and is a lower bound among unfinished operations", () => {
    const runs: RunSample[] = [
      { finished: [[1, 90]], unfinished: [] },
      { finished: [[50, 8]], unfinished: [[700, 2]] },
    ];
    expect([900, 950, 990].map((perMille) => pooledPercentile(runs, perMille))).toMatchObject([
      { value: 1, operations: 100, isLowerBound: false, ci95: [null, null] },
      { value: 50, isLowerBound: false },
      { value: 700, isLowerBound: true },
    ]);
  });

  // All operations of a run are shifted together, so the pooled values are normal with the variance 1 + spread².
  test.each([
    [500, 0],
    [500, 1],
    [950, 0],
    [950, 1],
  ])("at %d per mille covers the truth if runs spread by %d", (perMille, spread) => {
    const share = coverage(inverseNormal(perMille / 1000) * Math.hypot(1, spread), (stream) => {
      const shifts = upTo(19).map(() => spread * normal(stream));
      const runs = shifts.map((by): RunSample => ({
        finished: upTo(29).map(() => [by + normal(stream), 1]),
        unfinished: [],
      }));
      return pooledPercentile(runs, perMille)!.ci95;
    });
    expect(share).toBeGreaterThan(0.92);
    expect(share).toBeLessThan(0.995);
  });
});
