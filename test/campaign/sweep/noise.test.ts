/** The marks of noise: they rarely call equal designs different, and their advice on seeds is about right. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { serialExecutor } from "../../../sim/campaign/jobs/executor.ts";
import { differenceOf } from "../../../sim/campaign/sweep/difference.ts";
import { resultName } from "../../../sim/campaign/sweep/names.ts";
import { planOf } from "../../../sim/campaign/sweep/plan.ts";
import { isShareOfRuns } from "../../../sim/campaign/sweep/summary.ts";
import { sweep } from "../../../sim/campaign/sweep/sweep.ts";
import { noiseMark } from "../../../sim/explain/noise.ts";
import { inverseNormal } from "../../../sim/kernel/math.ts";
import { Streams } from "../../../sim/kernel/stream.ts";
import { load } from "../../../sim/scenario/load.ts";
import { slow } from "../../cases.ts";

const streams = new Streams(1);
const column = (values: readonly number[], ...bounded: number[]) => ({ values, bounded: new Set(bounded) });
const compare = (values: readonly number[], base: readonly number[], isShare = false) =>
  differenceOf(column(values), column(base), isShare, streams.get("bootstrap"))!;

const FAILOVER = `protocol: raft
nodes: 3
duration: 2500ms
guarantees: off
workload: { rate: 15/s, from: 600ms, timeout: 300ms }
faults: [{ at: 1s, for: 1s, crash: leader }]
experiment: { repeat: 150, measure: [unavailable.longest, availability@during, latency.p50] }`;

test(
  "of 400 comparisons of one design with itself under other seeds, at most 30 are called different",
  slow,
  async () => {
    const planned = planOf(load({ text: FAILOVER, file: "-", protocols }, {}), protocols, {
      file: "-",
      mostEvents: 1e6,
    });
    const { cells } = await sweep(serialExecutor(planned.plan, { protocols }), planned.sweep, { isOver: () => false });

    // Each side of a comparison takes ten of the runs, and the two share none.
    const sampler = streams.get("sample");
    for (const metric of planned.sweep.measure) {
      const runs = cells[0]!.samples.of(resultName(metric));
      const noises = Array.from({ length: 400 }, () => {
        const left = [...runs];
        const take = () =>
          Array.from({ length: 10 }, () => left.splice(Math.floor(sampler.next() * left.length), 1)[0]!);
        return compare(take(), take(), isShareOfRuns(metric, runs)).noise.type;
      });

      expect(new Set(runs).size, metric).toBeGreaterThan(10);
      expect(noises.filter((type) => type === "unclear").length, metric).toBeGreaterThanOrEqual(370);
    }
  },
);

test("the advised number of seeds resolves a true difference of the observed size in most sweeps", () => {
  // The mean is 0.5 and the deviation 1.05, so 80% power takes (2.8 × 1.05 / 0.5)² = 35 seeds.
  const observed = [1.5, -0.5, 1.5, -0.5, 1.5, -0.5, 1.5, -0.5, 1.5, -0.5];
  expect(compare(observed, Array(10).fill(0)).noise).toEqual({ type: "unclear", seedsNeeded: 40 });

  const normal = streams.get("normal");
  const noises = Array.from({ length: 100 }, () => {
    const differences = Array.from({ length: 40 }, () => 0.5 + 1.05 * inverseNormal(normal.next()));
    return compare(differences, Array(40).fill(0)).noise.type;
  });
  expect(noises.filter((type) => type === "clear").length).toBeGreaterThan(70);
});

/** Compares two shares of runs. Each seed is a gain (1), a loss (-1) or neither. */
function shareNoise(changes: readonly number[]) {
  const succeeded = (change: number) => changes.map((seedChange) => Number(seedChange === change));
  return compare(succeeded(1), succeeded(-1), true).noise;
}

// The first round number of seeds at which the exact sign test has a power of 80%, and that power, from SciPy's `binom`.
test.each([
  [1, 0, 10, 80, 0.823],
  [3, 0, 20, 60, 0.903],
  [2, 0, 50, 200, 0.814],
  [5, 0, 5, 6, 1],
  [5, 1, 20, 70, 0.863],
  [2, 6, 10, 50, 0.883],
])("a share with %d against %d of %d seeds needs %d, which resolve it", (gains, losses, seeds, seedsNeeded, power) => {
  const changeOf = (seed: number): number => (seed < gains ? 1 : -Number(seed < gains + losses));
  const observed = Array.from({ length: seeds }, (_, seed) => changeOf(seed));
  expect(shareNoise(observed)).toEqual({ type: "unclear", seedsNeeded });

  const sampler = new Streams(1).get("shares");
  const sweeps = Array.from({ length: 200 }, () =>
    shareNoise(Array.from({ length: seedsNeeded }, () => changeOf(sampler.next() * seeds))),
  );
  // Three standard errors of 200 sweeps.
  const resolved = sweeps.filter(({ type }) => type === "clear").length / sweeps.length;
  expect(Math.abs(resolved - power)).toBeLessThan(0.085);
});

test("a lower bound proves a difference only in its own direction, and four seeds prove none", () => {
  const low = [1, 2, 1, 2, 1, 2];
  const high = [8, 9, 9, 8, 9, 8];
  const markOf = (values: ReturnType<typeof column>, base: ReturnType<typeof column>) =>
    noiseMark(differenceOf(values, base, false, streams.get("bootstrap"))!, "number", "less");

  expect(markOf(column(high, 0), column(low))).toBe("worse by ≥7");
  expect(markOf(column(low), column(high, 0))).toBe("better by ≥7");
  expect(markOf(column(low, 0), column(high))).toBe("difference unknown");
  expect(markOf(column(high, 0), column(low, 0))).toBe("difference unknown");
  expect(markOf(column(high.slice(2)), column(low.slice(2)))).toBe("too few seeds to tell");
});
