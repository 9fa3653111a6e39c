/**
 * The metrics that clients see: latency, availability, throughput and staleness.
 *
 * During the run, this class only writes each operation to the `FateLog`, one row each. The metrics are counted from
 * that log on demand: once for the whole workload, and once for each slice. A slice is the operations of some clients
 * or of a period, as in `latency.p99@europe`.
 *
 * The window is the time that is measured: the workload without its warm-up. The scenario's times are shifted by
 * `delayNs` to get the run's times.
 */
import type { Evidence } from "../check/evidence.ts";
import { formatDuration, countOf } from "../text/units.ts";
import type { TraceEvent } from "../trace/event.ts";
import { Sample, type LowerBounds } from "./bounds.ts";
import { sliceEvidence, tooFewSamples } from "./evidence.ts";
import type { FaultSpan } from "../record/faults.ts";
import type { FateLog } from "../record/operations.ts";
import type { RunRecord } from "../record/record.ts";
import { Fates } from "./fates/fates.ts";
import type { PhaseRows } from "./impact/phases.ts";
import type { FateRules } from "./fates/record.ts";
import { HungOperations, type Interrupted } from "./hung.ts";
import type { Claim, RunEnd } from "./kinds/gaps.ts";
import type { Invocation, MetricValues } from "./metric.ts";
import type { LateEnding, PendingCounts } from "./pending.ts";
import { rowsByPeriod, spansOfPeriod } from "./periods.ts";
import { SliceFigures, splitSlice, type Slice, type SliceResult } from "./slices.ts";
import { Updates, type UpdatesConfig } from "./staleness/updates.ts";
import { clip, shift, type Span } from "./window.ts";
import { floorsFor } from "./outages/outage.ts";
import { worstStaleness } from "./staleness/worst.ts";

/** `fromNs` and `untilNs` are the start and the end of the workload. */
export interface ClientsConfig extends Span, UpdatesConfig {
  readonly warmupNs?: number | undefined;
  /** Clients wait for each response, so they do not offer a rate that the system could keep up with. */
  readonly isClosedLoop?: boolean | undefined;
  readonly outages?: Pick<FateRules, "isScript" | "slowNs" | "minErrorRatio" | "timeoutNs"> | undefined;
  /** Counts operations and nothing else, for a run whose other metrics are not read. */
  readonly operationsOnly?: boolean | undefined;
  /** Measured in addition to the usual ones: `p90`. */
  readonly percentiles?: readonly string[] | undefined;
  readonly slices?: readonly Slice[] | undefined;
}

/** As a share of the window. A longer wait for the first response is an outage, which must lower the throughput. */
const MAX_LEAD_IN = 0.1;
/** So many slow responses after the window do not show that a queue grew. */
const MAX_STRAGGLERS = 2;

const WHOLE_WORKLOAD: Slice = { name: "" };

export class ClientMetrics {
  /** How much later the workload runs than the scenario says. */
  delayNs = 0;
  /** The operations that never completed. Known once the run has ended. */
  hung: readonly Interrupted[] = [];
  /** What became of the operations that were pending at the end. */
  pending: PendingCounts = { completed: 0, failed: 0, unanswered: 0, inFlight: 0 };
  /** Empty with `operationsOnly`. */
  readonly record: RunRecord;
  readonly log: FateLog;

  readonly #config: ClientsConfig;
  /** In the scenario's time. */
  readonly #window: Span;
  #nowNs = 0;
  #updates: Updates;
  #hungOperations = new HungOperations();
  /** By id: the operations that the end of the run interrupted. */
  #interrupted = new Map<number, "hung" | "inFlight">();
  /** Without a warm-up, nothing can complete at the start of the window, so responses count for that much longer. */
  #leadInNs: number | undefined;
  /** The responses after the window, and those of them that were slower than all early ones. */
  #lateResponses = { count: 0, slow: 0 };
  #hasFailures = false;
  /** Whether `dateStaleReads` has been called. */
  #hasExactAges = false;
  /** Counted from the record, and kept until that changes. */
  #cachedFigures: SliceFigures[] | undefined;

  constructor(config: ClientsConfig, record: RunRecord) {
    const { fromNs, untilNs, warmupNs = 0 } = config;
    this.#config = config;
    this.#window = { fromNs: fromNs + warmupNs, untilNs };
    this.record = record;
    this.log = record.operations;
    this.#updates = new Updates(config);
    if (warmupNs > 0) this.#leadInNs = 0;
  }

  // The run's events.

  invoke(event: TraceEvent): void {
    if (this.#config.operationsOnly !== true) this.log.invoke(event);
    this.#updates.invoke(event);
    this.#advanceTo(event);
  }

  /** A client sends a request. `isRepeat`: an earlier one of its operation may take effect too. */
  request(event: TraceEvent, isRepeat: boolean): void {
    this.log.message(event);
    if (isRepeat) this.#updates.repeat(event.operation);
  }

  /** An operation has got its response. */
  complete(event: TraceEvent, invocation: Invocation): void {
    const lag = this.#updates.end(event, invocation, this.log.responderTo(event));
    this.log.end(event, true, lag);

    const { fromNs, untilNs } = this.#window;
    const scenarioTimeNs = event.time - this.delayNs;
    if (this.#leadInNs === undefined) {
      const untilFirstResponseNs = scenarioTimeNs - fromNs;
      this.#leadInNs = Math.max(0, Math.min(untilFirstResponseNs, MAX_LEAD_IN * (untilNs - fromNs)));
    }

    const latencyNs = event.time - invocation.timeNs;
    if (scenarioTimeNs >= untilNs) {
      this.#lateResponses.count += 1;
      if (latencyNs > this.#hungOperations.slowestEarlyNs(event.name)) this.#lateResponses.slow += 1;
    }
    this.#hungOperations.complete(event.name, latencyNs);
    this.#advanceTo(event);
  }

  /** An operation has failed, or its outcome is unknown. `late`: how it ended after the run. */
  fail(event: TraceEvent, invocation: Invocation, late?: LateEnding): void {
    this.#updates.end(event, invocation);
    this.log.end(event, false, undefined, late);
    this.#hasFailures = true;
    this.#advanceTo(event);

    if (late !== undefined) this.pending[late.outcome] += 1;
    else if (event.reason === "end of run") this.#hungOperations.interrupt(interruptionOf(event, invocation));
  }

  /** Takes an event that is no operation or message. Returns the faults that end with it. */
  event(event: TraceEvent): readonly FaultSpan[] {
    this.#advanceTo(event);
    if (event.kind === "fault") this.#hungOperations.fault();
    else if (event.kind === "end") this.#onRunEnd();
    return this.record.event(event);
  }

  #advanceTo({ time }: TraceEvent): void {
    this.#nowNs = time;
    this.#cachedFigures = undefined;
  }

  /** Divides the interrupted operations into those that hung and those that were merely in flight. */
  #onRunEnd(): void {
    this.hung = this.#hungOperations.finish();
    const { interrupted } = this.#hungOperations;

    this.#interrupted = new Map(interrupted.map(({ event }) => [event, "inFlight"]));
    for (const { event } of this.hung) this.#interrupted.set(event, "hung");
    this.pending.unanswered += this.hung.length;
    this.pending.inFlight = interrupted.length - this.hung.length;
  }

  // Staleness.

  get measuresStaleness(): boolean {
    return this.#updates.isMeasured;
  }

  get understatesStaleness(): boolean {
    return this.#knowsOnlyTotals || this.#updates.hidesRemoves;
  }

  /** A counter's total does not show which updates a read missed, so it only bounds their age. */
  get #knowsOnlyTotals(): boolean {
    return this.#config.model === "counter" && !this.#hasExactAges;
  }

  /** Once the run has ended, the record of copies gives the id of the oldest update that each read missed. */
  dateStaleReads(missed: ReadonlyMap<number, number>): void {
    this.log.dateStaleReads(missed);
    this.#hasExactAges = true;
    this.#cachedFigures = undefined;
  }

  // The window and the slices.

  /** What decides whether an operation was served. */
  get rules(): FateRules {
    const { untilNs, isClosedLoop, outages } = this.#config;
    return { untilNs: untilNs + this.delayNs, isClosedLoop, ...outages };
  }

  /** 0 without a warm-up. */
  get warmupEndNs(): number {
    return this.#config.warmupNs ? this.#window.fromNs + this.delayNs : 0;
  }

  /** The window in the run's time, as far as the run has come. With `between`, it is that of a slice. */
  window(nowNs: number, between = this.#window): Span {
    const withinWorkload = clip(between, this.#config);
    return clip(shift(withinWorkload, this.delayNs), { fromNs: 0, untilNs: nowNs });
  }

  /** Describes the slices for the run's result. */
  slices(nowNs: number, nameOf: (client: number) => string): SliceResult[] {
    return (this.#config.slices ?? []).map((slice) => {
      const { name, region, clients } = slice;
      const spans = this.#spansOf(slice, nowNs);
      return {
        name,
        ...(region !== undefined && { region }),
        ...(clients !== undefined && { clients: clients.map(nameOf) }),
        fromNs: spans[0]?.fromNs ?? nowNs,
        untilNs: spans.at(-1)?.untilNs ?? nowNs,
      };
    });
  }

  /** A slice with a `period`, such as "during the faults", can consist of several spans. */
  #spansOf({ between, period }: Slice, nowNs: number): Span[] {
    const window = this.window(nowNs, between);
    return period === undefined ? [window] : spansOfPeriod(this.record, period, window);
  }

  // Counting.

  /** The counts of the slice that a metric names, or of the whole workload. */
  figuresOf(metric: string): SliceFigures | undefined {
    const { slice: name = WHOLE_WORKLOAD.name } = splitSlice(metric);
    return this.#allFigures().find(({ slice }) => slice.name === name);
  }

  /** The whole workload comes first. */
  #allFigures(): SliceFigures[] {
    if (this.#cachedFigures !== undefined) return this.#cachedFigures;

    const { slices = [] } = this.#config;
    this.#cachedFigures = this.countOperations([WHOLE_WORKLOAD, ...slices]);
    for (const figures of this.#cachedFigures) this.#countThroughput(figures);
    return this.#cachedFigures;
  }

  /** The figures of any slices, but for their throughput, which takes a pass over the whole log for each. */
  countOperations(slices: readonly Slice[]): SliceFigures[] {
    const hasPeriods = slices.some(({ period }) => period !== undefined);
    const periods = hasPeriods ? rowsByPeriod(new Fates(this.record, this.rules, this.#nowNs)) : undefined;
    return slices.map((slice) => this.#countSlice(slice, periods));
  }

  /** Counts the operations that were invoked in a slice. `periods` is defined if any slice has a `period`. */
  #countSlice(slice: Slice, periods: PhaseRows | undefined): SliceFigures {
    const { log } = this;
    const { between, period } = slice;
    const figures = new SliceFigures(slice);
    if (this.#knowsOnlyTotals) figures.reads = [];

    const afterWarmup = { fromNs: this.warmupEndNs, untilNs: Infinity };
    const { fromNs, untilNs } = between ? shift(between, this.delayNs) : afterWarmup;
    const isInSlice = (row: number): boolean => log.startsNs[row]! >= fromNs && figures.selects(log, row);

    // The operations that a fault blocked until its end belong to the period during that fault.
    const blocked = period === "during" ? periods!.blocked.filter(isInSlice) : [];
    const rows = period === undefined ? log.rowsBetween(fromNs, untilNs) : periods![period].concat(blocked);
    for (const row of rows) {
      if (isInSlice(row)) figures.add(log, row, this.#nowNs, this.#interrupted);
    }

    figures.blocked = blocked.length;
    const firstBlocked = blocked[0];
    if (firstBlocked !== undefined) {
      figures.firstFailure ??= { event: log.ids[firstBlocked]!, timeNs: log.startsNs[firstBlocked]! };
    }
    return figures;
  }

  /** Throughput counts the operations that completed in a slice, whenever they were invoked. */
  #countThroughput(figures: SliceFigures): void {
    const { log } = this;
    const { period } = figures.slice;
    const window = this.#throughputWindow(figures.slice);
    const spans = period === undefined ? [window] : spansOfPeriod(this.record, period, window);
    // Clients of a closed loop that wait through a whole slice invoke nothing. Their throughput is 0, not unknown.
    const countsInherited = this.#config.isClosedLoop === true && period === undefined;

    for (let row = 0; row < log.length; row += 1) {
      const hasEnded = log.endEvents[row]! >= 0;
      if (!hasEnded || !figures.selects(log, row)) continue;

      const endNs = Math.min(this.#nowNs, log.endsNs[row]!);
      const wasPendingAtStart = log.startsNs[row]! < window.fromNs && window.fromNs <= endNs;
      if (countsInherited && wasPendingAtStart) figures.inherited += 1;

      const completedInRun = log.isCompleted(row) && !log.late.has(row);
      if (!completedInRun) continue;
      for (const span of spans) {
        if (span.fromNs <= endNs && endNs < span.untilNs) figures.served += 1;
      }
    }
  }

  #throughputWindow({ between }: Slice): Span {
    const { fromNs, untilNs } = this.#window;
    const span = between
      ? { fromNs: between.fromNs, untilNs: Math.min(between.untilNs, untilNs) }
      : { fromNs, untilNs: untilNs + (this.#leadInNs ?? 0) };
    return shift(span, this.delayNs);
  }

  // Reporting.

  /** Adds the metrics to `values`. A slice reports only what it measured, so one without operations has no values. */
  report(values: MetricValues, bounds: LowerBounds, nowNs: number): void {
    const [wholeWorkload, ...slices] = this.#allFigures();
    this.#reportFigures(wholeWorkload!, values, bounds, nowNs);

    for (const figures of slices) {
      if (figures.invoked + figures.inherited === 0) continue;
      const sliceValues: MetricValues = { "operations.invoked": figures.invoked };
      const sliceBounds: LowerBounds = {};
      this.#reportFigures(figures, sliceValues, sliceBounds, nowNs);

      const suffix = `@${figures.slice.name}`;
      for (const [metric, value] of Object.entries(sliceValues)) {
        if (value !== null) values[metric + suffix] = value;
      }
      for (const [metric, reason] of Object.entries(sliceBounds)) bounds[metric + suffix] = reason;
    }
  }

  #reportFigures(figures: SliceFigures, values: MetricValues, bounds: LowerBounds, nowNs: number): void {
    const { percentiles } = this.#config;
    let lengthNs = 0;
    for (const span of this.#spansOf(figures.slice, nowNs)) lengthNs += span.untilNs - span.fromNs;
    figures.report(values, bounds, { fromNs: 0, untilNs: lengthNs }, this.#keptUp, percentiles);

    if (!this.#updates.isMeasured) return;
    const { ambiguity } = this.#updates;
    for (const [metric, value] of Object.entries(figures.staleness.values(percentiles))) {
      values[metric] = value;
      if (value !== null && ambiguity !== undefined) bounds[metric] = ambiguity;
    }
  }

  /** Whether every operation completed and no queue grew, so that the throughput is the offered rate. */
  get #keptUp(): boolean {
    const { warmupNs, isClosedLoop } = this.#config;
    if (warmupNs || isClosedLoop || this.#hasFailures) return false;
    const { slow, count } = this.#lateResponses;
    return slow <= Math.max(MAX_STRAGGLERS, count / 2);
  }

  // The evidence for expectations.

  /** The measurements behind a metric such as `latency.p99`. */
  sampleOf(name: string): Sample | undefined {
    const sample = this.figuresOf(name)?.sampleOf(splitSlice(name).metric);
    if (sample === undefined || !name.startsWith("staleness.")) return sample;
    if (!this.#updates.isMeasured) return undefined;
    return this.#updates.ambiguity === undefined ? sample : new Sample(undefined, sample.finished);
  }

  /** Narrows the evidence of the whole run to a claim's slice, and adds what its operations leave open. */
  qualify(wholeRun: Evidence, claim: Claim, end: RunEnd): Evidence {
    const gap = this.#sloGap(claim) ?? this.#counterAgeGap(claim);
    if (gap !== undefined) return { ...wholeRun, gap };

    const { slice, invoked = 0 } = this.figuresOf(claim.metric) ?? {};
    const sliceEndNs = slice?.between && Math.min(slice.between.untilNs, this.#window.untilNs) + this.delayNs;
    const evidence = slice?.name === WHOLE_WORKLOAD.name ? wholeRun : sliceEvidence(invoked, sliceEndNs, end, wholeRun);
    if (!claim.isUpperBound) return evidence;

    const warning = tooFewSamples(claim.metric, this.sampleOf(claim.metric)?.count ?? 0);
    return warning === undefined ? evidence : { ...evidence, warning };
  }

  /** A claim that an SLO is met leaves out the hung operations. Those past the SLO's latency are known to be bad. */
  #sloGap({ metric, isUpperBound }: Claim): string | undefined {
    const claimsGoodService = metric === "slo.attainment" ? !isUpperBound : isUpperBound;
    if (!metric.startsWith("slo.") || !claimsGoodService) return undefined;

    const sloLatencyNs = this.#config.outages?.slowNs ?? Infinity;
    const undecided = this.hung.filter(({ lateNs }) => lateNs <= sloLatencyNs).length;
    return undecided > 0 ? `it leaves out ${countOf(undecided, "operation")} that never completed` : undefined;
  }

  /** A limit on the age of a counter's stale reads must also hold in the worst case that the totals allow. */
  #counterAgeGap({ metric, isUpperBound, limit }: Claim): string | undefined {
    const reads = this.figuresOf(metric)?.reads;
    if (reads === undefined || !isUpperBound || !metric.startsWith("staleness.time.")) return undefined;

    const worstCase = worstStaleness(this.record, reads, floorsFor(this.rules.timeoutNs).partialNs);
    const worstNs = worstCase.values(this.#config.percentiles)[splitSlice(metric).metric] ?? 0;
    const mayExceedLimit = worstNs > (limit ?? Infinity);
    if (!mayExceedLimit) return undefined;
    return `it may be up to ${formatDuration(worstNs)}, because a total hides which updates it lacks`;
  }
}

function interruptionOf({ name, node: client, time: endNs }: TraceEvent, invocation: Invocation): Interrupted {
  const { event, timeNs, dueNs = timeNs } = invocation;
  return { name, client, event, timeNs, waitedNs: endNs - timeNs, lateNs: endNs - dueNs };
}
