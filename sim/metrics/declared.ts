/**
 * Measures the custom metrics that a protocol declares, from the events that it emits. For example,
 *
 *     lag: { event: "polled", field: "lag", by: ["group"] }
 *
 * samples the field `lag` of each `polled` event. A metric can also just count its events, or time the interval from a
 * `start` event. An observer can derive further events, which are counted but are not in the trace.
 *
 * A `Figure` accumulates one metric's samples. With labels, the figures form a tree, and a sample goes to each figure
 * on its path: `lag`, then `lag(billing)`. Each figure also has a "course": its time series over the run.
 *
 * `declared-infos.ts` names and describes the resulting values, and `declared-values.ts` computes them.
 */
import type { Evidence } from "../check/evidence.ts";
import type { EventMetric, Observation, Observer } from "../protocol/metric.ts";
import type { FaultSpans } from "../record/faults.ts";
import type { TraceEvent } from "../trace/event.ts";
import { Absences } from "./absences.ts";
import type { LowerBounds } from "./bounds.ts";
import { withoutStatistic, type DeclaredMetrics } from "./declared-infos.ts";
import { reportFigure, toHistogramValue } from "./declared-values.ts";
import { figureEvidence, firstStale, type Measured } from "./kinds/evidence.ts";
import { Figure } from "./kinds/figure.ts";
import { isOverdue, type Claim, type RunEnd } from "./kinds/gaps.ts";
import { fieldOf, StartedIntervals, type Emitted } from "./kinds/intervals.ts";
import { hasSum, isMeasured, kindOf, unitOf } from "./kinds/kind.ts";
import { UnsyncedEvents } from "./kinds/unsynced.ts";
import { labelOf, quoted, readLabelled, seriesName, textOf } from "./labels.ts";
import type { MetricMoment, MetricUnit, MetricValues } from "./metric.ts";
import { Presence } from "./presence.ts";

export { DECLARED_METRIC, declaredInfo, declaredInfos, declareMetrics, labelledInfo } from "./declared-infos.ts";
export type { DeclaredMetrics, EventMetric, Observer };

/** A metric's time series. The run is divided into buckets of equal length. */
export interface Course {
  /** The length of a bucket, in nanoseconds. */
  readonly everyNs: number;
  readonly unit: MetricUnit;
  /** By bucket: the greatest sample, or the number of events if they have no field. Null if there was none. */
  readonly values: readonly (number | null)[];
  /** The time of a gauge's last sample, if its samples stopped before the end of the run. */
  readonly staleSinceNs?: number;
  /** The number of intervals that were open at the end of the run, if one had far outlasted those that ended. */
  readonly open?: number;
}

/** The course of a labelled metric for one combination of all its labels. */
export interface Series extends Course {
  readonly metric: string;
  readonly labels: { readonly [label: string]: string };
}

/** The number of buckets in a course. */
const BUCKETS = 60;
/** The limit on one metric's series, for a label such as a record's id. */
const MAX_SERIES = 500;

export class Declared {
  presence: Presence;
  faults: FaultSpans | undefined;
  /** Holds back the events of `durable` metrics until their changes are synced. */
  readonly unsynced: UnsyncedEvents;
  readonly #metrics: DeclaredMetrics;
  readonly #bucketNs: number;
  readonly #nodes: readonly string[];
  #endpointNames: readonly string[];
  #absences: Absences;

  /** By the name of an event: the names of the metrics that use it. */
  readonly #metricsByEvent = new Map<string, string[]>();
  /** By metric: its overall figure, which is the root of its labels' figures. */
  readonly #figures = new Map<string, Figure>();
  /** By metric: the intervals that have started and not ended. */
  readonly #intervals = new Map<string, StartedIntervals>();

  readonly #observerMemories = new Map<Observer, unknown>();
  /** By the text of a warning: the event on which an observer threw. */
  readonly #observerErrors = new Map<string, string>();
  /** By derived event: the event that an observer derived it from. */
  readonly #derivedFrom = new Map<string, string>();

  constructor(
    metrics: DeclaredMetrics = {},
    durationNs: number,
    nodes: readonly string[],
    clients?: readonly string[],
    founders?: number,
  ) {
    this.presence = new Presence(nodes, founders);
    this.#metrics = metrics;
    this.#nodes = nodes;
    this.#endpointNames = [...nodes, ...(clients ?? [])];
    this.unsynced = new UnsyncedEvents(Object.values(metrics));
    this.#absences = new Absences(nodes, clients);
    this.#bucketNs = Math.max(1, Math.ceil(durationNs / BUCKETS));
    for (const [name, metric] of Object.entries(metrics)) this.#register(name, metric);
  }

  #register(name: string, metric: EventMetric): void {
    const { event, start, cancel, derivedBy } = metric;
    this.#figures.set(name, new Figure());
    if (start !== undefined) this.#intervals.set(name, new StartedIntervals(metric));
    if (derivedBy !== undefined && !this.#observerMemories.has(derivedBy)) {
      this.#observerMemories.set(derivedBy, derivedBy.begin());
    }

    for (const eventName of new Set([event, start ?? event, cancel ?? event])) {
      const otherMetrics = this.#metricsByEvent.get(eventName) ?? [];
      this.#metricsByEvent.set(eventName, [...otherMetrics, name]);
    }
  }

  // The run's events.

  emit(event: TraceEvent): void {
    if (!this.unsynced.holds(event)) this.#count(event);
    if (this.#observerMemories.size === 0) return;

    for (const [{ onEvent }, memory] of this.#observerMemories) {
      if (!Object.hasOwn(onEvent, event.name)) continue;
      this.#callObserver(event, (at) => onEvent[event.name]?.(memory, event.data, at));
    }
  }

  /** Counts the events that a disk event makes durable. An untraced run has none, and counts every event at once. */
  disk(event: TraceEvent): void {
    for (const durable of this.unsynced.release(event)) this.#count(durable);
  }

  /** A node or client has booted or crashed. */
  follow(kind: "boot" | "crash", event: TraceEvent): void {
    this.#absences[kind](event);
    this.presence.follow(event);
    if (kind !== "crash") return;

    this.disk(event);
    for (const [observer, memory] of this.#observerMemories) {
      this.#callObserver(event, (at) => observer.onCrash?.(memory, at));
    }
  }

  /** The run has ended. */
  end(event: TraceEvent): void {
    const endNs = event.time;
    this.disk(event);
    for (const [observer, memory] of this.#observerMemories) {
      this.#callObserver(event, (at) => observer.onEnd?.(memory, at));
    }

    for (const [name, intervals] of this.#intervals) this.#measureOpenIntervals(name, intervals.open, endNs);
    this.#intervals.clear();

    // The last sample of an `onChange` gauge stays current while its node is up, and no fault affects it.
    for (const { cadence } of this.#figures.values()) {
      const node = this.#nodes[cadence.source ?? -1];
      cadence.isCurrent = !!node && this.#absences.of(node, endNs) === undefined && !this.faults?.isOn(node, endNs);
    }
  }

  #callObserver({ node, time, id, name }: TraceEvent, callback: (at: Observation) => void): void {
    const emit: Observation["emit"] = (derivedName, data) => {
      this.#derivedFrom.set(derivedName, name);
      this.#count({ name: derivedName, data, node, time, id });
    };

    try {
      callback({ timeNs: time, source: node, sourceName: this.#endpointNames[node], emit });
    } catch (error) {
      const text = `derived metrics are incomplete because their observer threw on ${name}: ${String(error)}`;
      this.#observerErrors.set(text, name);
    }
  }

  // Measuring.

  /** Passes an event to each metric that uses it: as its main event, or to start or cancel an interval. */
  #count(event: Emitted): void {
    for (const name of this.#metricsByEvent.get(event.name) ?? []) {
      const metric = this.#metrics[name]!;
      const intervals = this.#intervals.get(name);
      if (event.name === metric.start) {
        intervals?.start(event);
        continue;
      }

      const intervalNs = intervals?.end(event);
      const isCancellation = event.name !== metric.event;
      const endsNoInterval = intervals !== undefined && metric.field === undefined && intervalNs === undefined;
      if (isCancellation || endsNoInterval) continue;

      const value = metric.field === undefined ? intervalNs : fieldOf(event, metric.field);
      for (const figure of this.#figuresFor(name, event)) this.#addEvent(figure, metric, event, value);
    }
  }

  /** The overall figure, and the series of each of the event's labels. It creates those that are missing. */
  #figuresFor(name: string, event: Emitted): Figure[] {
    const overall = this.#figures.get(name)!;
    const path = [overall];

    for (const field of this.#metrics[name]?.by ?? []) {
      const label = labelOf(fieldOf(event, field));
      const { series } = path.at(-1)!;
      if (!series.has(label)) {
        if (overall.seriesCount === MAX_SERIES) overall.isTruncated = true;
        if (overall.isTruncated) break;
        overall.seriesCount += 1;
        series.set(label, new Figure());
      }
      path.push(series.get(label)!);
    }
    return path;
  }

  #addEvent(figure: Figure, metric: EventMetric, event: Emitted, value: unknown): void {
    const { everywhere, detects } = metric;
    const fields = event.data as { readonly [field: string]: unknown } | null | undefined;
    figure.count += 1;
    figure.presentSum += this.presence.count;
    if (everywhere !== undefined) figure.reach(textOf(fields?.[everywhere]), event.node, event.time);

    if (!isMeasured(metric)) {
      const bucket = this.#extendCourse(figure, event.time);
      figure.course[bucket] = (figure.course[bucket] ?? 0) + 1;
    } else if (detects === undefined) {
      this.#addSample(figure, metric, event, value);
    } else {
      this.#addDetection(figure, metric, event, textOf(fields?.[detects]));
    }
  }

  /**
   * A failure detector has named a node. The sample is how long it had been down. If it is up, that may be a false
   * alarm.
   */
  #addDetection(figure: Figure, metric: EventMetric, event: Emitted, suspected: string): void {
    const downNs = this.#absences.of(suspected, event.time);
    if (downNs !== undefined) return this.#addSample(figure, metric, event, downNs);

    const nodeName = suspected.replace(/\.\d+$/, "");
    if (this.faults?.explains(event, nodeName, this.#nodes)) return;
    figure.falseAlarms += 1;
    this.#extendCourse(figure, event.time);
  }

  #addSample(figure: Figure, metric: EventMetric, event: Emitted, value: unknown): void {
    const scaled = typeof value === "number" ? toHistogramValue(metric, value) : NaN;
    if (typeof value !== "number" || scaled < 0 || !Number.isSafeInteger(scaled)) {
      figure.strange ??= describeInvalidField(metric, event, value);
      return;
    }

    figure.values.add(scaled);
    figure.last = value;
    figure.sum += value;
    if (figure.greatest === null || value > figure.greatest) {
      figure.greatest = value;
      figure.at = { event: event.id, timeNs: event.time };
    }

    const isLowerBound = metric.lowerBoundIf !== undefined && fieldOf(event, metric.lowerBoundIf) === true;
    if (isLowerBound) {
      const { count = 0, least = Infinity } = figure.bounded ?? {};
      figure.bounded = { count: count + 1, least: Math.min(least, value) };
    }

    figure.cadence.sample(event.time, value);
    if (metric.onChange) figure.cadence.source = event.node;
    const isPerNodeGauge = kindOf(metric) === "gauge" && metric.gauge !== "shared" && metric.derivedBy === undefined;
    if (isPerNodeGauge) figure.latest.set(event.node, { timeNs: event.time, value });

    const bucket = this.#extendCourse(figure, event.time);
    figure.course[bucket] = Math.max(figure.course[bucket] ?? 0, value);
  }

  /** Extends a figure's course to a time, and returns that time's bucket. */
  #extendCourse({ course }: Figure, timeNs: number): number {
    const bucket = Math.min(BUCKETS - 1, Math.floor(timeNs / this.#bucketNs));
    while (course.length <= bucket) course.push(null);
    return bucket;
  }

  /** An interval that is open at the end is a sample with its length so far, but is not in `.count`. */
  #measureOpenIntervals(name: string, starts: readonly Emitted[], endNs: number): void {
    // One that has only just started would make the percentiles look better, so it must be older than the median.
    const medianNs = this.#figures.get(name)?.values.percentile(500) ?? 0;
    const oldStarts = starts.filter(({ time }) => endNs - time > medianNs);
    const recentStarts = starts.filter(({ time }) => endNs - time <= medianNs);

    for (const start of oldStarts.reverse()) {
      const lengthNs = endNs - start.time;
      for (const figure of this.#figuresFor(name, start)) {
        const { count, closedNs, longestNs } = figure.open ?? { count: 0, closedNs: figure.greatest, longestNs: 0 };
        figure.open = { count: count + 1, closedNs, longestNs: Math.max(longestNs, lengthNs) };
        this.#addSample(figure, this.#metrics[name]!, { ...start, time: endNs }, lengthNs);
        if (figure.greatest === lengthNs) figure.at = { event: start.id, timeNs: start.time };
      }
    }

    for (const start of recentStarts) {
      for (const figure of this.#figuresFor(name, start)) {
        if (figure.open !== undefined) figure.open = { ...figure.open, count: figure.open.count + 1 };
      }
    }
  }

  // The results.

  countOf(name: string): number {
    return this.#figures.get(name)?.count ?? 0;
  }

  /** Adds the values of all metrics and their labelled series to `values`. */
  report(values: MetricValues, bounds: LowerBounds = {}, percentiles: readonly string[] = []): void {
    const report = { values, bounds, percentiles, presence: this.presence };

    for (const [name, figure] of this.#figures) {
      const metric = this.#metrics[name]!;
      reportFigure(name, figure, metric, report);
      if (metric.by === undefined) continue;

      // A count of 0 needs evidence that the label exists, or a misspelt one would pass `== 0`.
      for (const labels of this.#labelsSeenFor(metric.by)) {
        values[`${seriesName(name, labels)}.count`] = 0;
        if (hasSum(metric)) values[`${seriesName(name, labels)}.sum`] = 0;
      }
      for (const [labels, series] of figure.below()) reportFigure(seriesName(name, labels), series, metric, report);
    }
  }

  /** The label values that any metric has seen for these fields. */
  #labelsSeenFor(fields: readonly string[]): (readonly string[])[] {
    const seen: (readonly string[])[] = [];
    for (const [name, figure] of this.#figures) {
      for (const [labels] of figure.below()) {
        if (haveSameFields(this.#metrics[name]!.by, fields, labels)) seen.push(labels);
      }
    }
    return seen;
  }

  /** What keeps a metric from being measured, a sentence each. */
  warnings(): { readonly subject: string; readonly text: string }[] {
    const warnings = [];
    for (const [name, { strange }] of this.#figures) {
      if (strange === undefined) continue;
      const text = `the metric ${name} was not measured because it needs non-negative integers: ${strange}`;
      warnings.push({ subject: `unmeasured ${name}`, text });
    }
    for (const [name, { isTruncated }] of this.#figures) {
      if (!isTruncated) continue;
      const text = `the metric ${name} has over ${MAX_SERIES} series; later ones were left out`;
      warnings.push({ subject: `series ${name}`, text });
    }
    for (const [text, event] of this.#observerErrors) warnings.push({ subject: `observer ${event}`, text });
    return warnings;
  }

  /** The time series of each metric that was measured at all. */
  courses(end?: RunEnd): Record<string, Course> {
    const courses: Record<string, Course> = {};
    for (const [name, { course, open }] of this.#figures) {
      if (course.length === 0) continue;

      const measured = this.#measured(name, [])!;
      const mayBeStale = end !== undefined && kindOf(measured.metric) === "gauge";
      const stale = mayBeStale ? firstStale([measured, ...this.#sourceGaugesOf(measured)], end) : undefined;
      courses[name] = {
        everyNs: this.#bucketNs,
        unit: courseUnitOf(measured.metric),
        values: course,
        ...(stale && { staleSinceNs: stale.sinceNs }),
        ...(open !== undefined && isOverdue(open) && { open: open.count }),
      };
    }
    return courses;
  }

  /** The time series of each combination of all of a metric's labels. */
  series(): Series[] {
    const series: Series[] = [];
    for (const [name, figure] of this.#figures) {
      const metric = this.#metrics[name]!;
      const { by: fields = [] } = metric;

      for (const [labelValues, { course }] of figure.below()) {
        if (labelValues.length !== fields.length) continue;
        const labels = Object.fromEntries(fields.map((field, position) => [field, labelValues[position]!]));
        series.push({ metric: name, labels, everyNs: this.#bucketNs, unit: courseUnitOf(metric), values: course });
      }
    }
    return series;
  }

  /**
   * The samples behind an expectation. Undefined if its value only counts or adds up events, or is no custom metric.
   */
  evidence(claim: Claim, end: RunEnd): Evidence | undefined {
    const { figure: unlabelled = claim.metric, values: labels = [] } = readLabelled(claim.metric) ?? {};
    const measured = this.#measured(withoutStatistic(unlabelled), labels);
    const isStatistic = /\.(p\d+|max|last|sum)$/.test(unlabelled);
    if (measured === undefined || !isStatistic) return undefined;

    const isCompleteSum = unlabelled.endsWith(".sum") && measured.figure.open === undefined;
    return isCompleteSum ? undefined : figureEvidence(measured, this.#sourceGaugesOf(measured), claim, end);
  }

  /** The event of the greatest sample behind a value such as `lag(billing).max`. */
  momentOf(valueName: string): MetricMoment | undefined {
    const { figure: unlabelled = valueName, values: labels = [] } = readLabelled(valueName) ?? {};
    return this.#measured(withoutStatistic(unlabelled), labels)?.figure.at;
  }

  /** Looks up the figure of a metric and its label values. */
  #measured(name: string, labels: readonly string[]): Measured | undefined {
    let figure = this.#figures.get(name);
    for (const label of labels) figure = figure?.series.get(label);
    return figure && { name, labels, figure, metric: this.#metrics[name]! };
  }

  /** For a derived metric: the gauges of the event that it is derived from, with the labels that they share. */
  #sourceGaugesOf({ metric, labels }: Measured): Measured[] {
    const sourceEvent = this.#derivedFrom.get(metric.event) ?? "";
    const gauges: Measured[] = [];

    for (const name of this.#metricsByEvent.get(sourceEvent) ?? []) {
      const source = this.#metrics[name]!;
      if (kindOf(source) !== "gauge" || !haveSameFields(source.by, metric.by, labels)) continue;
      const gauge = this.#measured(name, labels);
      if (gauge !== undefined) gauges.push(gauge);
    }
    return gauges;
  }
}

/** Whether two metrics' `by` lists name the same field for each of these label values. */
function haveSameFields(a: EventMetric["by"], b: EventMetric["by"], labels: readonly string[]): boolean {
  return labels.every((_, position) => a?.[position] === b?.[position]);
}

const courseUnitOf = (metric: EventMetric): MetricUnit => (isMeasured(metric) ? unitOf(metric) : "count");

function describeInvalidField({ field }: EventMetric, event: Emitted, value: unknown): string {
  return `the field ${field} of the event ${event.name} was ${value === undefined ? "missing" : quoted(value)}`;
}
