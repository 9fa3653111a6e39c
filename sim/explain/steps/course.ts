/**
 * A metric over time (its *course*), for the replay's chart, and for the steps of the run's explanation at which it
 * crossed its limit. The run is divided into equal intervals, and the values come from one of three sources:
 *
 * - Latency, availability and throughput are computed from the operations of each interval.
 * - The run's result may already have the course.
 * - Otherwise the metric is measured again from the trace, and sampled after each interval.
 *
 * A *slice* restricts a metric to some clients or a period, which are its `scope`.
 */
import { extraPercentiles, Metrics, type MetricUnit } from "../../metrics/index.ts";
import { electionTimeAt, isElectionTime } from "../../metrics/leaderless.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { TraceEvent, TraceHeader, TraceSink } from "../../trace/event.ts";
import { formatMetric } from "../../text/units.ts";
import { workloadSteps } from "../workload.ts";
import type { Limit, MetricSubject, RunFacts, Step } from "./step.ts";
import type { Survey } from "./survey.ts";

export interface MetricCourse {
  readonly name: string;
  readonly unit: MetricUnit;
  readonly everyNs: number;
  readonly values: readonly (number | null)[];
  /** `total`: the metric of the run so far. `interval`: the metric of each interval alone. `peak`: its highest sample. */
  readonly type: "total" | "interval" | "peak";
  readonly limit: Limit | undefined;
  /** By interval: whether its value is on the harmful side of the limit. */
  readonly isBeyond: readonly boolean[];
}

const INTERVALS = 60;

/** Measures the metric again from the trace, unless the result has its course. */
export class CourseRecorder implements TraceSink {
  readonly #metric: MetricSubject;
  /** The metric's name without its slice. */
  readonly #name: string;
  /** The endpoints of the clients that the metric covers. Undefined if it covers every client. */
  readonly #clients: readonly number[] | undefined;
  readonly #everyNs: number;
  readonly #metrics: Metrics | undefined;
  /** By interval: the metric of the run up to the interval's end. */
  readonly #totals: (number | null)[] = [];
  /** By interval: the latency or wait of each operation, NaN if it failed. */
  readonly #latencies: number[][] = Array.from({ length: INTERVALS }, () => []);
  /** By operation in progress. */
  readonly #invokedNs = new Map<number, number>();
  readonly #stepOf: ReturnType<typeof workloadSteps>;
  /** For a latency metric: group 1 is its operation and group 2 its percentile's digits, if the name has them. */
  readonly #latency: RegExpExecArray | null;

  constructor(metric: MetricSubject, header: TraceHeader, endNs: number, { metrics }: RunFacts) {
    this.#metric = metric;
    this.#name = splitSlice(metric.name).metric;
    this.#clients = metric.scope?.clients?.map((name) => header.nodes.length + header.clients.indexOf(name));
    this.#everyNs = Math.max(1, Math.ceil((endNs + 1) / INTERVALS));
    this.#stepOf = workloadSteps({ names: header, refusals: metrics.refusals });
    this.#latency = /^latency\.(?:(.+)\.)?(?:p(\d+)|max|mean)$/.exec(this.#name);

    const canUseResult = metric.course !== undefined && !isTotal(metric.name);
    if (this.#isOfOperations || canUseResult) return;

    if (metric.leaderless !== undefined && isElectionTime(metric.name)) {
      for (let interval = 1; interval <= INTERVALS; interval += 1) {
        this.#totals.push(
          electionTimeAt(metric.leaderless, metric.name, Math.min(endNs, interval * this.#everyNs - 1)),
        );
      }
      return;
    }

    // Any other metric is measured again, for the same clients and window as in the run.
    const { nodes, clients, zones, durationNs } = header;
    // The operator and the final readers come after the workload's clients, and are not measured.
    const firstExtraClient = clients.findIndex((name) => name === "operator" || name.startsWith("final-"));
    const cluster = { nodes: nodes.length, names: nodes, clientNames: clients, zones };
    const workload = {
      clients: firstExtraClient < 0 ? clients.length : firstExtraClient,
      fromNs: 0,
      untilNs: durationNs,
    };
    const { slice } = splitSlice(metric.name);
    const { fromNs, untilNs } = metric.scope ?? workload;
    const slices = slice === undefined ? [] : [{ name: slice, clients: this.#clients, between: { fromNs, untilNs } }];
    // The window may start late because of a warm-up, whose reads do not count.
    const start = this.#name.startsWith("staleness.") ? { warmupNs: fromNs } : { fromNs };
    const percentiles = extraPercentiles([metric.name]);
    this.#metrics = new Metrics({ ...metrics, ...cluster, ...workload, ...start, untilNs, slices, percentiles });
  }

  get #isOfOperations(): boolean {
    return this.#latency !== null || this.#name === "availability" || this.#name === "throughput";
  }

  event(event: TraceEvent): void {
    const interval = Math.min(INTERVALS - 1, Math.floor(event.time / this.#everyNs));
    if (this.#metrics !== undefined) {
      if (this.#totals.length < interval) this.#sample(interval);
      return this.#metrics.event(event);
    }

    const step = this.#isOfOperations ? this.#stepOf(event) : undefined;
    const measuredOperation = this.#latency?.[1] ?? event.name;
    if (step === undefined || event.name !== measuredOperation) return;
    if (step === "invoke") {
      this.#invokedNs.set(event.operation, event.time);
      return;
    }

    const invokedNs = this.#invokedNs.get(event.operation) ?? event.time;
    const latency = event.time - invokedNs;
    this.#invokedNs.delete(event.operation);
    if (!this.#covers(event.node, invokedNs)) return;

    // If the latency is a lower bound, operations without a response count with their wait. They all end with the
    // run, so they are shown in the interval in which they started.
    const countsAsWait = this.#latency !== null && event.kind === "info" && this.#metric.isLowerBound === true;
    if (countsAsWait) this.#latencies[Math.floor(invokedNs / this.#everyNs)]?.push(latency);
    else if (event.reason !== "end of run") this.#latencies[interval]!.push(step === "success" ? latency : NaN);
  }

  /** Whether the metric counts an operation. The end of the scope applies only to a slice. */
  #covers(client: number, invokedNs: number): boolean {
    const { fromNs = 0, untilNs = Infinity } = this.#metric.scope ?? {};
    const isSlice = this.#name !== this.#metric.name;
    if (invokedNs < fromNs || (isSlice && invokedNs >= untilNs)) return false;
    return this.#clients === undefined || this.#clients.includes(client);
  }

  /** Undefined if the trace does not show how the metric developed. */
  finish(): MetricCourse | undefined {
    const course = this.#course();
    const { limit, isHarmHigh } = this.#metric;
    const isBeyond = (value: number | null): boolean => {
      if (value === null || limit === undefined || isHarmHigh === undefined) return false;
      return isHarmHigh ? value > limit.value : value < limit.value;
    };
    return course && { ...course, isBeyond: course.values.map(isBeyond) };
  }

  #course(): Omit<MetricCourse, "isBeyond"> | undefined {
    const { name, unit, limit, value, course } = this.#metric;
    const common = { name, unit, limit, everyNs: this.#everyNs };
    if (this.#isOfOperations) {
      return { ...common, type: "interval", values: this.#latencies.map((latencies) => this.#ofInterval(latencies)) };
    }

    this.#sample(INTERVALS);
    // Some metrics cannot be derived from events alone, so the samples are used only if they end at the result's value.
    if (this.#totals.at(-1) === value) return { ...common, type: "total", values: this.#totals };

    if (course === undefined) return undefined;
    if (!isTotal(name)) return { ...common, type: "peak", everyNs: course.everyNs, values: course.values };

    let sum = 0;
    const values = Array.from({ length: INTERVALS }, (_, interval) => {
      sum += course.values[interval] ?? 0;
      return sum;
    });
    return sum === value ? { ...common, type: "total", everyNs: course.everyNs, values } : undefined;
  }

  /** Fills the totals up to this many intervals with the metric's current value. */
  #sample(intervals: number): void {
    const value = this.#metrics?.values()[this.#metric.name] ?? null;
    while (this.#totals.length < intervals) this.#totals.push(value);
  }

  /** The throughput, availability or latency of one interval. Null if there is nothing to measure. */
  #ofInterval(latencies: readonly number[]): number | null {
    const successes = latencies.filter((latency) => !Number.isNaN(latency)).sort((a, b) => a - b);
    if (this.#name === "throughput") return (successes.length * 1e9) / this.#everyNs;
    if (this.#latency === null) return latencies.length === 0 ? null : successes.length / latencies.length;
    if (successes.length === 0) return null;

    if (this.#name.endsWith(".mean")) return successes.reduce((sum, latency) => sum + latency) / successes.length;
    // The digits of `p99` give 0.99, and `max` has none.
    const quantile = this.#latency[2] === undefined ? 1 : Number(`0.${this.#latency[2]}`);
    return successes[Math.ceil(quantile * successes.length) - 1]!;
  }
}

/** Whether the metric accumulates over the run. */
const isTotal = (name: string): boolean => /\.(count|sum|falseAlarms|perNode|residue)$/.test(name);

/**
 * The steps at which the metric was worst, crossed its limit, and came back, with the worst one first. `survey` maps
 * times to events. `isHarmHigh`: whether high values are the bad ones.
 */
export function courseSteps(course: MetricCourse, survey: Survey, isHarmHigh: boolean): Step[] {
  const { name, unit, everyNs, values, type, limit, isBeyond } = course;
  const badness = values.map((value) => {
    if (value === null) return -Infinity;
    return isHarmHigh ? value : -value;
  });
  const worst = badness.indexOf(Math.max(...badness));
  const isFlat = new Set(values.filter((value) => value !== null)).size < 2;
  if (values[worst] === null || isFlat) return [];

  const stepAt = (interval: number, kind: Step["kind"], text: string): Step => {
    const event = survey.eventAt((interval + 1) * everyNs - 1);
    return { event, timeNs: survey.times[event] ?? 0, kind, text };
  };
  const valueText = (interval: number): string => formatMetric(values[interval] ?? null, unit);
  const label = type === "peak" ? name.replace(/\.\w+$/, "") : name;
  const extremeVerb = isHarmHigh ? "peaks at" : "falls to";
  const verb = type === "total" ? "reaches" : extremeVerb;
  const steps = [stepAt(worst, "harm", `${label} ${verb} ${valueText(worst)}`)];
  if (limit === undefined) return steps;

  // The first crossing of the limit gets a step if it precedes all faults, or else the worst interval.
  const firstBeyond = isBeyond.indexOf(true);
  const crosses = `${label} ${isHarmHigh ? "rises above" : "falls below"} ${formatMetric(limit.value, unit)}`;
  const firstFaultNs = [...survey.faults.values()][0]?.start.time ?? 0;
  const crossesBeforeFaults = (firstBeyond + 1) * everyNs <= firstFaultNs && (limit.value !== 0 || type === "total");
  const crossesBeforeWorst = firstBeyond < worst && limit.value !== 0;
  if (firstBeyond >= 0) {
    if (crossesBeforeFaults) {
      steps.push(stepAt(firstBeyond, "harm", `${crosses} before any fault, so no fault caused this`));
    } else if (crossesBeforeWorst) steps.push(stepAt(firstBeyond, "harm", crosses));
  }

  // The stretch beyond the limit that has the worst value may be a later one.
  const lastWithinLimit = values.findLastIndex(
    (value, interval) => interval < worst && value !== null && !isBeyond[interval],
  );
  const worstStretchStart = lastWithinLimit + 1;
  const crossesAgain = firstBeyond < worstStretchStart && worstStretchStart < worst;
  if (crossesBeforeFaults && crossesAgain) steps.push(stepAt(worstStretchStart, "harm", `${crosses} again`));

  const lastBeyond = isBeyond.lastIndexOf(true);
  const recovered = values.findIndex((value, interval) => interval > lastBeyond && value !== null);
  if (lastBeyond >= 0 && recovered >= 0) {
    steps.push(stepAt(recovered, "recovery", `${label} is back at ${valueText(recovered)}`));
  }
  return steps;
}
