/** Latency, availability, throughput and staleness, of the whole workload and of each slice. Times are nanoseconds. */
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

/** The span is that of the workload. */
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
const MAX_STRAGGLERS = 2;

export class ClientMetrics {
  /** How much later the workload runs than the scenario says. */
  delayNs = 0;
  /** Known once the run has ended. */
  hung: readonly Interrupted[] = [];
  pending: PendingCounts = { completed: 0, failed: 0, unanswered: 0, inFlight: 0 };
  /** Empty with `operationsOnly`. */
  readonly record: RunRecord;
  readonly log: FateLog;
  readonly #config: ClientsConfig;
  readonly #window: Span;
  /** Counted from the record, and kept until that changes. */
  #counted: SliceFigures[] | undefined;
  #interrupted = new Map<number, "hung" | "inFlight">();
  #nowNs = 0;
  #updates: Updates;
  #hung = new HungOperations();
  /** Without a warm-up, nothing can complete at the start of the window, so responses count for that much longer. */
  #leadInNs: number | undefined;
  /** The responses after the window, and those of them that were slower than all early ones. */
  #late = { count: 0, slow: 0 };
  #hasFailures = false;
  #hasRecordedAges = false;

  constructor(config: ClientsConfig, record: RunRecord) {
    const { fromNs, untilNs, warmupNs = 0 } = config;
    this.#config = config;
    this.#window = { fromNs: fromNs + warmupNs, untilNs };
    this.record = record;
    this.log = record.operations;
    this.#updates = new Updates(config);
    if (warmupNs > 0) this.#leadInNs = 0;
  }

  get measuresStaleness(): boolean {
    return this.#updates.isMeasured;
  }

  get understatesStaleness(): boolean {
    return this.#hasOnlyTotals || this.#updates.hidesRemoves;
  }

  get #hasOnlyTotals(): boolean {
    return this.#config.model === "counter" && !this.#hasRecordedAges;
  }

  /** Once the run has ended, from the record of copies. */
  dateStaleReads(missed: ReadonlyMap<number, number>): void {
    this.log.dateStaleReads(missed);
    this.#hasRecordedAges = true;
    this.#counted = undefined;
  }

  get rules(): FateRules {
    const { untilNs, isClosedLoop, outages } = this.#config;
    return { untilNs: untilNs + this.delayNs, isClosedLoop, ...outages };
  }

  invoke(event: TraceEvent): void {
    if (this.#config.operationsOnly !== true) this.log.invoke(event);
    this.#updates.invoke(event);
    this.#advance(event);
  }

  /** A client sends a request. `isRepeat`: an earlier one of its operation may take effect too. */
  request(event: TraceEvent, isRepeat: boolean): void {
    this.log.message(event);
    if (isRepeat) this.#updates.repeat(event.operation);
  }

  complete(event: TraceEvent, invocation: Invocation): void {
    const [tookNs, atNs] = [event.time - invocation.timeNs, event.time - this.delayNs];
    const { fromNs, untilNs } = this.#window;
    const lag = this.#updates.end(event, invocation, this.log.responderTo(event));
    this.log.end(event, true, lag);
    this.#leadInNs ??= Math.max(0, Math.min(atNs - fromNs, MAX_LEAD_IN * (untilNs - fromNs)));
    if (atNs >= untilNs) {
      this.#late.count += 1;
      if (tookNs > this.#hung.slowestEarlyNs(event.name)) this.#late.slow += 1;
    }
    this.#hung.complete(event.name, tookNs);
    this.#advance(event);
  }

  /** An operation has failed, or its outcome is unknown. `late`: how it ended after the run. */
  fail(event: TraceEvent, invocation: Invocation, late?: LateEnding): void {
    const { name, node: client } = event;
    const time = late?.timeNs ?? event.time;
    const { timeNs, dueNs = timeNs } = invocation;
    const operation = { name, client, event: invocation.event, timeNs, waitedNs: time - timeNs, lateNs: time - dueNs };
    this.#updates.end(event, invocation);
    this.log.end(event, false, undefined, late);
    this.#hasFailures = true;
    this.#advance(event);
    if (late !== undefined) this.pending[late.outcome] += 1;
    else if (event.reason === "end of run") this.#hung.interrupt(operation);
  }

  /** Takes an event that is no operation or message. Returns the faults that end with it. */
  event(event: TraceEvent): readonly FaultSpan[] {
    this.#advance(event);
    if (event.kind === "fault") this.#hung.fault();
    else if (event.kind === "end") this.#end();
    return this.record.event(event);
  }

  #advance({ time }: TraceEvent): void {
    this.#nowNs = time;
    this.#counted = undefined;
  }

  #end(): void {
    this.hung = this.#hung.finish();
    this.#interrupted = new Map(this.#hung.interrupted.map(({ event }) => [event, "inFlight"]));
    for (const { event } of this.hung) this.#interrupted.set(event, "hung");
    this.pending.unanswered += this.hung.length;
    this.pending.inFlight = this.#hung.interrupted.length - this.hung.length;
  }

  /** 0 without a warm-up. */
  get warmupEndNs(): number {
    return this.#config.warmupNs ? this.#window.fromNs + this.delayNs : 0;
  }

  /** The window as far as the run has come; with `between`, that of a slice. */
  window(nowNs: number, between = this.#window): Span {
    return clip(shift(clip(between, this.#config), this.delayNs), { fromNs: 0, untilNs: nowNs });
  }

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

  #spansOf({ between, period }: Slice, nowNs: number): Span[] {
    const window = this.window(nowNs, between);
    return period === undefined ? [window] : spansOfPeriod(this.record, period, window);
  }

  /** Those of the slice that a metric names, or of the whole workload. */
  figuresOf(metric: string): SliceFigures | undefined {
    const { slice: name = "" } = splitSlice(metric);
    return this.#figures.find(({ slice }) => slice.name === name);
  }

  sampleOf(name: string): Sample | undefined {
    const sample = this.figuresOf(name)?.sampleOf(splitSlice(name).metric);
    if (sample === undefined || !name.startsWith("staleness.")) return sample;
    if (!this.#updates.isMeasured) return undefined;
    return this.#updates.ambiguity === undefined ? sample : new Sample(undefined, sample.finished);
  }

  /** Narrows the evidence of the whole run to a claim's slice, and adds what its operations leave open. */
  qualify(whole: Evidence, { metric, isUpperBound, limit }: Claim, end: RunEnd): Evidence {
    if (metric.startsWith("slo.") && isUpperBound !== (metric === "slo.attainment")) {
      // Those past the SLO's latency are known to be bad.
      const { length } = this.hung.filter(({ lateNs }) => lateNs <= (this.#config.outages?.slowNs ?? Infinity));
      if (length > 0) return { ...whole, gap: `it leaves out ${countOf(length, "operation")} that never completed` };
    }
    const { slice, invoked = 0, reads } = this.figuresOf(metric) ?? {};
    if (reads !== undefined && isUpperBound && metric.startsWith("staleness.time.")) {
      const worst = worstStaleness(this.record, reads, floorsFor(this.rules.timeoutNs).partialNs);
      const mostNs = worst.values(this.#config.percentiles)[splitSlice(metric).metric] ?? 0;
      const gap = `it may be up to ${formatDuration(mostNs)}, because a total hides which updates it lacks`;
      if (mostNs > (limit ?? Infinity)) return { ...whole, gap };
    }
    const untilNs = slice?.between && Math.min(slice.between.untilNs, this.#window.untilNs) + this.delayNs;
    const evidence = slice?.name === "" ? whole : sliceEvidence(invoked, untilNs, end, whole);
    const warning = isUpperBound ? tooFewSamples(metric, this.sampleOf(metric)?.count ?? 0) : undefined;
    return warning === undefined ? evidence : { ...evidence, warning };
  }

  /** A slice reports only what it measured, so one without operations has no values. */
  report(values: MetricValues, bounds: LowerBounds, nowNs: number): void {
    const [whole, ...slices] = this.#figures;
    this.#report(whole!, values, bounds, nowNs);
    for (const figures of slices.filter(({ invoked, inherited }) => invoked + inherited > 0)) {
      const own: MetricValues = { "operations.invoked": figures.invoked };
      const ownBounds: LowerBounds = {};
      const { name } = figures.slice;
      this.#report(figures, own, ownBounds, nowNs);
      for (const [metric, value] of Object.entries(own)) if (value !== null) values[`${metric}@${name}`] = value;
      for (const [metric, reason] of Object.entries(ownBounds)) bounds[`${metric}@${name}`] = reason;
    }
  }

  copy(): ClientMetrics {
    const copy = new ClientMetrics(this.#config, this.record.copy());
    copy.delayNs = this.delayNs;
    copy.hung = this.hung;
    copy.#interrupted = this.#interrupted;
    copy.#nowNs = this.#nowNs;
    copy.#updates = this.#updates.copy();
    copy.#hung = this.#hung.copy();
    copy.pending = { ...this.pending };
    copy.#late = { ...this.#late };
    copy.#hasFailures = this.#hasFailures;
    copy.#leadInNs = this.#leadInNs;
    return copy;
  }

  /** Whether every operation completed and no queue grew, so that the throughput is the offered rate. */
  get #keptUp(): boolean {
    const { warmupNs, isClosedLoop } = this.#config;
    if (warmupNs || isClosedLoop || this.#hasFailures) return false;
    return this.#late.slow <= Math.max(MAX_STRAGGLERS, this.#late.count / 2);
  }

  #report(figures: SliceFigures, values: MetricValues, bounds: LowerBounds, nowNs: number): void {
    const lengthNs = this.#spansOf(figures.slice, nowNs).reduce((sum, span) => sum + span.untilNs - span.fromNs, 0);
    figures.report(values, bounds, { fromNs: 0, untilNs: lengthNs }, this.#keptUp, this.#config.percentiles);
    if (!this.#updates.isMeasured) return;
    const { ambiguity } = this.#updates;
    for (const [metric, value] of Object.entries(figures.staleness.values(this.#config.percentiles))) {
      values[metric] = value;
      if (value !== null && ambiguity !== undefined) bounds[metric] = ambiguity;
    }
  }

  /** The whole workload comes first. */
  get #figures(): SliceFigures[] {
    if (this.#counted !== undefined) return this.#counted;
    const { slices = [] } = this.#config;
    const hasPeriods = slices.some(({ period }) => period !== undefined);
    const periods = hasPeriods ? rowsByPeriod(new Fates(this.record, this.rules, this.#nowNs)) : undefined;
    return (this.#counted = [{ name: "" }, ...slices].map((slice) => this.#count(slice, periods)));
  }

  #count(slice: Slice, periods: PhaseRows | undefined): SliceFigures {
    const { log } = this;
    const { between, period } = slice;
    const figures = new SliceFigures(slice);
    if (this.#hasOnlyTotals) figures.reads = [];
    const { fromNs, untilNs } = between
      ? shift(between, this.delayNs)
      : { fromNs: this.warmupEndNs, untilNs: Infinity };
    const isOwn = (row: number): boolean => log.startsNs[row]! >= fromNs && figures.hasClient(log.clients[row]!);
    const blocked = period === "during" ? periods!.blocked.filter(isOwn) : [];
    for (const row of period === undefined ? log.rowsBetween(fromNs, untilNs) : periods![period].concat(blocked))
      if (isOwn(row)) figures.add(log, row, this.#nowNs, this.#interrupted);
    figures.blocked = blocked.length;
    const [first] = blocked;
    if (first !== undefined) figures.firstFailure ??= { event: log.ids[first]!, timeNs: log.startsNs[first]! };
    this.#countThroughput(figures);
    return figures;
  }

  #countThroughput(figures: SliceFigures): void {
    const { log } = this;
    const { between, period } = figures.slice;
    const { untilNs } = this.#window;
    const endNs = between ? Math.min(between.untilNs, untilNs) : untilNs + (this.#leadInNs ?? 0);
    const window = shift({ fromNs: (between ?? this.#window).fromNs, untilNs: endNs }, this.delayNs);
    const spans = period === undefined ? [window] : spansOfPeriod(this.record, period, window);
    // Clients of a closed loop that wait through a whole slice invoke nothing. Their throughput is 0, not unknown.
    const inherits = this.#config.isClosedLoop === true && period === undefined;
    for (let row = 0; row < log.length; row += 1) {
      if (log.endEvents[row]! < 0 || !figures.hasClient(log.clients[row]!)) continue;
      const atNs = Math.min(this.#nowNs, log.endsNs[row]!);
      if (inherits && log.startsNs[row]! < window.fromNs && atNs >= window.fromNs) figures.inherited += 1;
      if (!log.isCompleted(row) || log.late.has(row)) continue;
      for (const span of spans) if (atNs >= span.fromNs && atNs < span.untilNs) figures.served += 1;
    }
  }
}
