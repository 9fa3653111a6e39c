// @module-tag programs
/** The samples before a run, compared with the same samples written out. */
import { expect, test } from "vitest";
import { query } from "../../sim/metrics/alerts/promql/evaluate.ts";
import { parsePromQL } from "../../sim/metrics/alerts/promql/parse.ts";
import { rangeFunctions } from "../../sim/metrics/alerts/promql/ranges.ts";
import { labelsOf } from "../../sim/metrics/series/labels.ts";
import { SeriesStore } from "../../sim/metrics/series/store.ts";
import { run } from "../runs.ts";
import { programTest } from "../programs.ts";
import { promtoolAnswers } from "./promtool.ts";
import { scenarioOf } from "./scenario.ts";

programTest(["promtool"], "ranges that reach before the run agree with promtool on ten minutes of real samples", () => {
  const series = [
    { name: "count", value: 2000, slope: 3, own: [2003, 2004, 2004, 2, 30, 33] },
    { name: "level", value: 5, slope: 0, own: [5, 90, 80, 0, 5, 5] },
  ];
  const store = new SeriesStore(1000);
  const input = series.map(({ name, value, slope, own }) => {
    const labels = labelsOf([["__name__", `a_${name}`]]);
    for (const [at, one] of own.entries()) store.write(name, (at + 1) * 1000, [{ labels, value: one }]);
    store.setPast(labels, { untilMs: 0, stepMs: 1000, value, slope: slope / 1000 });
    return { series: `a_${name}`, values: `${value - 600 * slope}+${slope}x600 ${own.join(" ")}` };
  });
  const ranges = ["a_count[9s]", "a_count[5m]", "a_level[5m]", "a_count[1m] offset 2m", "(a_count * 2)[5m:2s]"];
  const exprs = Object.keys(rangeFunctions).flatMap((name) => ranges.map((range) => `${name}(${range})`));
  exprs.push("a_count offset 90s", "quantile_over_time(0.995, a_level[5m])", "predict_linear(a_count[5m], 60)");
  const answers = promtoolAnswers(
    input,
    exprs.map((expr) => ({ expr, second: 606 })),
  );
  for (const [at, expr] of exprs.entries()) {
    const [theirs] = (answers[at] as Map<string, number>).values();
    const ours = query(parsePromQL(expr), store, 6000)[0]!.value;
    // A long past is thinned out, which only variances and regressions notice.
    const tolerance = /^(std|deriv|predict)/.test(expr) ? 0.01 : 1e-9;
    expect(Math.abs(ours - theirs!), expr).toBeLessThanOrEqual(tolerance * Math.max(1, Math.abs(theirs!)));
  }
});

function firedWith(outage: string, monitoring = "{}") {
  const { alerts } = run(
    scenarioOf(`protocol: lww-register
nodes: 1
duration: 100s
workload: { clients: 1, rate: 10/s, timeout: 200ms }
monitoring: ${monitoring}
faults: [{ at: 30s, for: ${outage}, crash: all }]
alerts:
  - { name: Burn, expr: "sum(rate(request_errors_total[1h])) / sum(rate(requests_total[1h])) > 0.0144" }
  - { record: ratio, expr: "sum(rate(request_errors_total[5s])) / sum(rate(requests_total[5s]))" }
  - { name: Recorded, expr: "avg_over_time(ratio[1h]) > 0.0144" }
  - { name: Quiet, expr: "sum(increase(requests_total[30d])) < 30 * 86400 * 8" }`),
  ).result;
  return {
    before: alerts!.before,
    seconds: Object.fromEntries(alerts!.fired.map(({ name, firedNs }) => [name, firedNs / 1e9])),
  };
}

test("a one-hour burn rate of 1.44% needs 52 s of total outage", () => {
  expect(firedWith("15s")).toEqual({ before: "steady", seconds: {} });
  const { seconds } = firedWith("65s");
  expect(Object.keys(seconds).sort()).toEqual(["Burn", "Recorded"]);
  for (const second of Object.values(seconds)) expect(Math.abs(second - (30 + 0.0144 * 3600))).toBeLessThan(7);
  expect(firedWith("15s", "{ before: empty }").seconds["Burn"]).toBeLessThan(35);
});
