/**
 * Time series of a run: the protocol's metrics (its "courses"), and the clients' throughput. A `Figure` is one series,
 * with one value for each period of equal length. Series without a positive value are left out, except the main one.
 */
import { tickText } from "../../../sim/text/times.ts";
import type { MetricCourse } from "../../../sim/explain/steps/index.ts";
import { formatMetric } from "../../../sim/text/units.ts";
import type { MetricUnit } from "../../../sim/metrics/metric.ts";
import { NEVER } from "../indexing/intervals.ts";
import type { Run } from "../run.ts";

export interface Figure {
  readonly name: string;
  readonly unit: MetricUnit;
  /** The length of the period that each value covers, in nanoseconds. */
  readonly everyNs: number;
  readonly values: readonly (number | null)[];
  readonly greatest: number;
  /** Whether each value is its period's maximum, as opposed to an aggregate. */
  readonly isPeak: boolean;
  /** Set for the metric that the run is about. */
  readonly course?: MetricCourse;
}

const NS_PER_S = 1_000_000_000;
/** The number of periods in the throughput series. */
const PERIODS = 240;
const BUILT_IN_UNITS = Object.entries({ "completed per second": "ops/s", throughput: "ops/s" });

/** The metric that the run is about comes first, then the protocol's own. */
export function figuresOf(run: Run): readonly Figure[] {
  // Results of older versions have no unit.
  const protocolMetrics = Object.entries(run.story.result?.courses ?? {}).map(
    // `true` is `isPeak`: the protocol's series have each period's maximum.
    ([name, { everyNs, unit = "number", values }]) => figure(name, unit, everyNs, values, true),
  );
  const others = [...protocolMetrics, throughputOf(run)].filter(({ greatest }) => greatest > 0);
  const course = run.story.summary?.course;
  if (course === undefined) return flatLast(others);

  const { name, unit, everyNs, values, type } = course;
  const main = { ...figure(name, unit, everyNs, values, type === "peak"), course };
  // Constant series go last, but the main one stays first if the run is about that metric (`kind: "metric"`).
  return run.story.summary?.kind === "metric" ? [main, ...flatLast(others)] : flatLast([main, ...others]);
}

const isFlat = ({ values, greatest }: Figure): boolean => values.every((value) => (value ?? greatest) === greatest);
const flatLast = (figures: Figure[]): Figure[] => figures.sort((a, b) => Number(isFlat(a)) - Number(isFlat(b)));

function figure(
  name: string,
  unit: MetricUnit,
  everyNs: number,
  values: readonly (number | null)[],
  isPeak: boolean,
): Figure {
  return {
    name,
    unit,
    everyNs,
    values,
    isPeak,
    greatest: values.reduce<number>((most, value) => Math.max(most, value ?? 0), 0),
  };
}

function throughputOf(run: Run): Figure {
  const everyNs = Math.max(1, Math.ceil(run.endNs / PERIODS));
  const completions = new Array<number>(PERIODS).fill(0);
  // Final readers and the operator are not part of the workload.
  const isOfWorkload = run.endpoints.map(
    (name, at) => at >= run.nodes.length && name !== "operator" && !name.startsWith("final-"),
  );

  for (let operation = 0; operation < run.operations.count; operation += 1) {
    const end = run.operations.end[operation] as number;
    if (end === NEVER || isOfWorkload[run.clientOf(operation)] !== true) continue;
    const period = Math.min(PERIODS - 1, Math.floor(run.timeOf(end) / everyNs));
    // "info" is an unknown outcome, such as a timeout.
    const outcome = run.outcomeOf(operation);
    if (outcome !== "info" && outcome !== "fail") completions[period]! += 1;
  }

  const perSecond = completions.map((count) => (count * NS_PER_S) / everyNs);
  return figure("completed per second", "number", everyNs, perSecond, false);
}

/** A value with its unit. A plain number gets the name of what it counts, if that is known. */
export function valueText({ story }: Run, { name, unit }: Figure, value: number): string {
  const text = formatMetric(value, unit);
  if (unit !== "count" && unit !== "number") return text;

  const units = new Map([...BUILT_IN_UNITS, ...Object.entries(story.summary?.units ?? {})]);
  // A statistic such as `lag.p99` has the unit of its metric, `lag`.
  const noun = units.get(name) ?? units.get(name.replace(/\.(max|min|mean|last|sum|p\d+)$/, ""));
  if (noun === undefined || noun === name) return text;
  const isSingular = value === 1 && !noun.endsWith("/s");
  return isSingular ? text : `${text} ${noun}`;
}

/** The value of the period that contains a time, or null if nothing was measured. */
export function valueAt(figure: Figure, timeNs: number): number | null {
  return figure.values[periodAt(figure, timeNs)] ?? null;
}

/** The period that contains a time, as in `0.5s to 1.0s`. */
export function partText(figure: Figure, timeNs: number, endNs: number): string {
  const { everyNs } = figure;
  const period = periodAt(figure, timeNs);
  const endsNs = [period * everyNs, Math.min((period + 1) * everyNs, endNs)];
  return endsNs.map((ns) => tickText(ns, everyNs)).join(" to ");
}

function periodAt({ values, everyNs }: Figure, timeNs: number): number {
  return Math.min(values.length - 1, Math.floor(timeNs / everyNs));
}
