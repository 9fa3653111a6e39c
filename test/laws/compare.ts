/** How two runs differ in their verdicts, figures and kinds of line. Wording is not compared. */
import { runAlone } from "../../sim/app/run/run.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { loaded, type Written } from "./scenarios.ts";

export const simulate = (written: Written, runsControls = false) =>
  runAlone(loaded(written), { purpose: "report", runsControls });

type Simulated = ReturnType<typeof simulate>;

const isNear = (a: number, b: number, share: number, slack = 0): boolean =>
  Math.abs(a - b) <= share * Math.max(Math.abs(a), Math.abs(b)) + slack;

/** If the clients saw the same, any other difference is one of judgement. `factor` scales the second run's times. */
export function isSameHistory(a: Simulated, b: Simulated, factor = 1): boolean {
  const eventsOf = ({ history }: Simulated) => history.filter(({ client }) => !client?.startsWith("final"));
  const textOf = (one: Simulated): string =>
    JSON.stringify(eventsOf(one).map(({ type, f, value }) => [type, f, value]));
  const others = eventsOf(b);
  return textOf(a) === textOf(b) && eventsOf(a).every(({ time }, at) => isNear(time, others[at]!.time / factor, 1e-4));
}

export const verdictsOf = ({ expectations }: RunResult) =>
  Object.fromEntries(expectations.map(({ name, verdict }) => [name, verdict]));

export const linesOf = ({ disruptions = [], remarks = [] }: RunResult) => ({
  timeline: disruptions.map((one) => (one.type === "unserved" && one.outages.length > 0 ? "outage" : one.type)),
  remarks: remarks.flatMap(({ severity, kind }) => (severity === "note" ? [] : kind)).sort(),
});

/** The figures of the first that the second lacks, or misses by over 5%. Durations may be off by 2 ms. */
export function changedFigures(a: Pick<RunResult, "metrics">, b: RunResult, compared: RegExp, factor = 1): string[] {
  return Object.entries(a.metrics).flatMap(([name, value]) => {
    if (value === null || !compared.test(name)) return [];
    const isDuration = name.endsWith("Ns");
    const other = (b.metrics[name] ?? NaN) / (isDuration ? factor : 1);
    return isNear(value, other, 0.05, isDuration ? 2e6 : 0) ? [] : `${name}: ${value} → ${other}`;
  });
}
