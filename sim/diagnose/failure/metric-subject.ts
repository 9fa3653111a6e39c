/**
 * Describes the metric that an expectation is about: its value, its time series, which side of the limit is bad, and a
 * sentence. A metric that counts things reads like "3 writes were lost", and any other like "latency.p99 is 244ms".
 */
import { countedIn } from "../../explain/free-text.ts";
import { formatCount } from "../../explain/index.ts";
import type { MetricSubject } from "../../explain/steps/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import { isMeasured } from "../../metrics/kinds/kind.ts";
import { seriesName } from "../../metrics/labels.ts";
import type { Counted } from "../../metrics/metric.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { formatCompared } from "../../scenario/outcome/expectations.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import { withBounds } from "../../metrics/bounds.ts";
import { metricKey } from "../../metrics/result-key.ts";

type MeasuredMetric = Omit<MetricSubject, "sentence" | "isCounted">;

/** Undefined if the expectation is not about a metric that the run measured. */
export function metricFor(
  expectation: ExpectationResult,
  result: RunResult,
  protocol: AnyProtocol | undefined,
): MetricSubject | undefined {
  const { name, limit } = expectation;
  const measured = metricOf(name, result);
  if (measured === undefined) return undefined;

  const meaning = declaredMeaning(name, protocol);
  const counted = meaning === undefined ? metricInfo(name)?.counted : countedIn(meaning);
  const sentence = counted === undefined ? valueText(measured, expectation) : countText(counted, measured.value);
  return { ...measured, limit, isHarmHigh: areHighValuesBad(expectation), isCounted: counted !== undefined, sentence };
}

/** Undefined if the run has no value for a metric of that name. */
export function metricOf(name: string, result: RunResult): MeasuredMetric | undefined {
  const { lowerBounds = {}, slices = [], window, leaderless } = result;
  const metrics = withBounds(result);
  const key = metricKey(metrics, name);
  const value = key === undefined ? null : (metrics[key] ?? null);
  if (value === null) return undefined;

  const course = timeSeriesOf(name, result);
  // The key of a duration is its name with the suffix `Ns`.
  const unit = metricInfo(name)?.unit ?? (key === name ? "number" : "duration");
  const scope = slices.find((slice) => slice.name === splitSlice(name).slice) ?? window;
  return { name, value, unit, course, scope, leaderless, isLowerBound: Object.hasOwn(lowerBounds, name) };
}

/** For `lag.max`, the time series of `lag`. */
function timeSeriesOf(name: string, { courses = {}, series = [] }: RunResult) {
  const family = name.replace(/\.\w+$/, "");
  if (Object.hasOwn(courses, family)) return courses[family];
  return series.find(({ metric, labels }) => seriesName(metric, Object.values(labels)) === family);
}

/** The protocol's description of a metric that counts things. A statistic of a value, such as its mean, has none. */
export function declaredMeaning(name: string, protocol: AnyProtocol | undefined): string | undefined {
  const [, family = "", statistic] = /^(.*)\.(\w+)$/.exec(name) ?? [];
  const declared = protocol?.metrics?.[family];
  if (declared === undefined) return undefined;

  const isFinalCount = declared.kind === "gauge" && declared.unit === "count" && statistic === "last";
  const isEventCount = statistic === "count" && !isMeasured(declared);
  return isFinalCount || isEventCount ? declared.summary : undefined;
}

/**
 * Undefined if neither side of the limit is bad. An expectation that demands a problem (`harm`) names the bad side, and
 * any other the good side.
 */
function areHighValuesBad({ name, limit, harm, verdict }: ExpectationResult): boolean | undefined {
  const { isHarmful, isWelcome } = metricInfo(name) ?? {};
  if (harm === true) return isWelcome !== true;

  const isUpperLimit = limit?.comparison.startsWith("<");
  if (isUpperLimit) return true;
  if (isWelcome) return false;

  const isLowerLimit = limit?.comparison.startsWith(">");
  if (isLowerLimit) return verdict === "fail" ? false : undefined;
  return isHarmful || verdict === "fail" ? true : undefined;
}

export function valueText({ name, value, isLowerBound }: MeasuredMetric, { limit }: ExpectationResult): string {
  return `${name} is ${formatCompared(name, value, limit?.value ?? value)}${isLowerBound ? " or more" : ""}`;
}

/** `things` is a plural, so a count of 1 reads "writes that were lost: 1". */
function countText({ things, that }: Counted, count: number): string {
  if (that === undefined) return `${things}: ${formatCount(count)}`;
  if (count === 1) return `${things} that ${that}: ${formatCount(count)}`;
  return `${formatCount(count)} ${things} ${that}`;
}

/** The metric's sentence, capitalized unless it starts with the metric's name. */
export function measuredText({ sentence, isCounted }: MetricSubject): string {
  return isCounted ? sentence.charAt(0).toUpperCase() + sentence.slice(1) : sentence;
}
