import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run } from "../../sim/library.ts";
import { Sample } from "../../sim/metrics/bounds.ts";
import { tooFewSamples } from "../../sim/metrics/evidence.ts";
import { metricInfo, metricsFor } from "../../sim/metrics/index.ts";
import { testedProtocols } from "../registry.ts";

function numbersUpTo(count: number): Sample {
  const sample = new Sample();
  for (let value = count; value > 0; value -= 1) sample.finished.add(value);
  return sample;
}

test("a percentile of the numbers up to 2,000 is its nearest rank", () => {
  const sample = numbersUpTo(2000);
  const values = ["p5", "p055", "p10", "p90", "p995", "p9999"].map((name) => sample.percentile(name).value);
  expect(values).toEqual([100, 110, 200, 1800, 1990, 2000]);
});

test("a percentile is a lower bound once it reaches the unfinished operations", () => {
  const sample = numbersUpTo(9);
  sample.unfinished.add(50);
  expect(sample.percentile("p90")).toEqual({ value: 9, isLowerBound: false });
  expect(sample.percentile("p91")).toEqual({ value: 50, isLowerBound: true });
});

test("a percentile needs enough operations to differ from the maximum", () => {
  expect(tooFewSamples("latency.p9999@eu", 9_999)).toContain("needs at least 10,000");
  expect(tooFewSamples("latency.p90", 10)).toBeUndefined();
});

test.each(["latency.p0", "latency.p100", "latency.p", "availability.p90"])("%s is no metric", (name) => {
  expect(metricInfo(name)).toBeUndefined();
});

// With fewer than 10,000 samples, percentile 98.9999 has the same rank as percentile 99.
test.each(testedProtocols)("every p99 of %s can be another percentile", (name) => {
  const protocol = protocols[name]!;
  const usual = [...Object.keys(metricsFor(protocol)).filter((metric) => metric.endsWith(".p99")), "latency.p99@all"];
  const other = (metric: string): string => metric.replace(".p99", ".p989999");
  const { metrics, lowerBounds = {} } = run(`version: 1
protocol: ${name}
duration: 600ms
slices: { all: {} }
expect: ${JSON.stringify(Object.fromEntries(usual.map((metric) => [other(metric), ">= 0"])))}`);
  const figure = (metric: string) => [metrics[metric] ?? metrics[`${metric}Ns`] ?? null, lowerBounds[metric]];
  for (const metric of usual) expect(figure(other(metric)), metric).toEqual(figure(metric));
});
