/** Computes a run's metrics from its events, live or from a trace, where election times lack the state of the links. */
import type { Evidence } from "../check/evidence.ts";
import { PassingMap } from "../data/passing-map.ts";
import { FaultSpans } from "../record/faults.ts";
import { RunRecord } from "../record/record.ts";
import { LEAVES, type TraceEvent, type TraceSink } from "../trace/event.ts";
import { BY_CRASH } from "../trace/lost-files.ts";
import { Answers } from "./answers.ts";
import { longPollOf } from "../trace/outage.ts";
import type { LowerBounds, Sample } from "./bounds.ts";
import { metricInfo, metrics } from "./catalogue.ts";
import { ClientMetrics, type ClientsConfig } from "./clients.ts";
import { Cluster } from "./cluster.ts";
import { costOf, reportCost, type Cost, type Prices } from "./cost.ts";
import { Declared, type Course, type DeclaredMetrics, type Series } from "./declared.ts";
import { Disks } from "./disk.ts";
import { metricEvidence, unfinished, type Observed } from "./evidence.ts";
import { FaultCosts, type FaultCost } from "./faults.ts";
import { Inbox } from "./inbox.ts";
import type { Claim, RunEnd } from "./kinds/gaps.ts";
import { Leaderships, type PartNodes } from "./leaderships.ts";
import { LinkQueues } from "./link.ts";
import { Messages } from "./messages.ts";
import { type Invocation, type MetricMoment, type MetricValues } from "./metric.ts";
import { Operations, type Tally } from "./operations.ts";
import { valueWithWarmup, availabilityValues, openWait, outageMoment } from "./outages/metrics.ts";
import { Downtime } from "./outages/downtime.ts";
import { LongestWaits } from "./outages/waits.ts";
import { PartMetrics } from "./parts.ts";
import type { LateEndings, PendingCounts } from "./pending.ts";
import { splitSlice, type SliceResult } from "./slices.ts";
import { Traffic } from "./traffic.ts";
import { UsageMeter, type Span, type Usage } from "./window.ts";

export * from "./catalogue.ts";
export type { Cost, CostLine, Prices } from "./cost.ts";
export { declaredInfos, declareMetrics, DECLARED_METRIC, labelledInfo, type Course, type Series } from "./declared.ts";
export { PART_METRIC, partInfos } from "./parts.ts";
export type { MetricInfo, MetricMoment, MetricUnit, MetricValues } from "./metric.ts";

const ofOutages = Object.entries(metrics).filter(([, { kind }]) => kind === "outage");

export interface MetricsConfig extends ClientsConfig {
  /** How many nodes there are: endpoints from this number on are clients. */
  readonly nodes: number;
  /** How many of them are there from the start. Default: all. */
  readonly founders?: number | undefined;
  /** How many clients follow them; what stands behind those is neither. Left out: all that follow. */
  readonly clients?: number | undefined;
  /** The clients are programs, which exchange the protocol's own messages with the nodes. */
  readonly hasPrograms?: boolean | undefined;
  /** The operations that client programs start themselves. Like final reads, they are left out of operation metrics. */
  readonly ownOperations?: readonly string[] | undefined;
  readonly partNodes?: PartNodes | undefined;
  /** The nodes' names; n1, n2, … unless it is said. */
  readonly names?: readonly string[] | undefined;
  readonly clientNames?: readonly string[] | undefined;
  /** By how much a late setup has postponed the workload. */
  readonly delayNs?: (() => number) | undefined;
  /** The zone of each endpoint, "" for one in none; left out where there are no zones. */
  readonly zones?: readonly string[] | undefined;
  readonly regions?: readonly string[] | undefined;
  readonly prices?: Prices | undefined;
  /** Those of the protocol's own. */
  readonly declared?: DeclaredMetrics | undefined;
  /** Refusals that count as answers, by their reason. */
  readonly refusals?: { readonly [reason: string]: unknown } | undefined;
  /** How long the run is to last; for the course of declared metrics. */
  readonly durationNs?: number | undefined;
  /** Whether the fault with this number is a clock's jump without `for`. */
  readonly isClockJump?: ((fault: number) => boolean) | undefined;
  /** Leaves out messages, timers and syncs, and with them the metrics of traffic, disks and elections. */
  readonly skipsRoutine?: boolean | undefined;
}

/**
 * Counts a run. Every event of every run passes here, so it keeps to counters and allocates nothing per message. It
 * remembers what is pending, a histogram for each thing that is timed, each update, and the cost of each fault.
 */
export class Metrics implements TraceSink {
  readonly takesRoutine: boolean;
  /** Set it before the run's end interrupts these operations. */
  lateEndings: LateEndings = new Map();
  readonly #config: MetricsConfig;
  /** Endpoints from here on are no clients of the workload: an operator's commands are no operations. */
  readonly #outside: number;
  /** Endpoints below this number run the protocol: the nodes, and clients that are programs. */
  readonly #processes: number;
  /** Operations from here on are a last look at what the workload has left, and count nowhere. */
  #lastLook = Infinity;
  #nowNs = 0;
  #events = 0;
  #lastOperationNs = 0;
  #operations = new Operations();
  answers: Answers;
  /** By the operation's number. */
  #pending = new PassingMap<Invocation>();
  #clients: ClientMetrics;
  #meter: UsageMeter;
  #outages = new LongestWaits();
  /** Cached until the next event. */
  #downtime: Downtime | undefined;
  #messages = new Messages();
  #traffic: Traffic;
  #disks = new Disks();
  #inbox = new Inbox();
  #links = new LinkQueues();
  #elections: Leaderships;
  #parts: PartMetrics | undefined;
  #cluster = new Cluster();
  #faults: FaultCosts;
  #declared: Declared;
  #extra = new Map<string, number | null>();
  #extraBounds: LowerBounds = {};

  constructor(config: MetricsConfig) {
    this.#config = config;
    this.takesRoutine = config.operationsOnly !== true && config.skipsRoutine !== true;
    this.#outside = config.clients === undefined ? Infinity : config.nodes + config.clients;
    this.#processes = config.hasPrograms === true ? this.#outside : config.nodes;
    const names = config.names ?? Array.from({ length: config.nodes }, (_, index) => `n${index + 1}`);
    this.#clients = new ClientMetrics(config, new RunRecord(names, new FaultSpans(config.isClockJump)));
    this.#meter = new UsageMeter(this.#clients.window(Infinity));
    this.#traffic = new Traffic(config.zones ?? [], config.regions);
    this.#elections = new Leaderships(config.nodes, config.partNodes, config.founders);
    const { partNodes = {} } = config;
    if (Object.keys(partNodes).length > 0) this.#parts = new PartMetrics(config.nodes, partNodes);
    this.answers = new Answers(config.refusals);
    this.#declared = new Declared(config.declared, config.durationNs ?? config.untilNs, names, config.clientNames, config.founders);
    this.#declared.faults = this.#clients.record.faults;
    this.#faults = new FaultCosts([...names, ...(config.clientNames ?? [])]);
  }

  event(event: TraceEvent): void {
    this.#nowNs = event.time;
    this.#events += 1;
    this.#downtime = undefined;
    if (event.time >= this.#meter.nextNs) this.#meter.advance(event.time, this.#totals());
    if (event.kind === "invoke" && event.node >= this.#outside) this.#lastLook = Math.min(this.#lastLook, event.operation);
    if (event.operation >= this.#lastLook) return this.#duringFinalRead(event);
    if (this.#config.operationsOnly === true && !isOperation(event)) return;
    this.#parts?.event(event);
    switch (event.kind) {
      case "send":
        return this.#send(event);
      case "deliver":
        return this.#deliver(event);
      case "drop":
      case "packetLoss":
        return this.#drop(event);
      case "duplicate":
        if (this.#isBetweenProcesses(event)) this.#messages.duplicated += 1;
        return;
      case "arrive":
        return this.#inbox.arrive(event);
      case "wait":
        return this.#links.wait(event);
      case "persist":
      case "write":
        this.#disks.bytes += event.bytes;
        if (event.kind === "persist") this.#declared.disk(event);
        return this.#faults.observe(event);
      case "synced":
        this.#disks.syncs += 1;
        this.#declared.disk(event);
        return this.#faults.observe(event);
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        return this.#config.ownOperations?.includes(event.name) === true ? undefined : this.#operation(event);
      default:
        return this.#record(event);
    }
  }

  /**
   * A metric that is not counted from events. Throws a RangeError on a name that is not in {@link metrics}.
   * `whyLowerBound`: a clause, if what the value measures had not finished.
   */
  set(name: string, value: number | null, whyLowerBound?: string): void {
    if (!Object.hasOwn(metrics, name)) throw new RangeError(`unknown metric ${name}`);
    this.#extra.set(name, value);
    if (whyLowerBound !== undefined) this.#extraBounds[name] = whyLowerBound;
  }

  /** Everything counted so far, by the names of {@link metrics}: durations in nanoseconds, null where nothing was measured. */
  values(): MetricValues {
    return this.figures().values;
  }

  /** The same, and which of the values are only lower bounds. */
  figures(): { readonly values: MetricValues; readonly bounds: LowerBounds } {
    const { percentiles } = this;
    const bounds = { ...this.#extraBounds, ...this.#elections.lowerBounds(this.#nowNs, percentiles) };
    const values: MetricValues = {};
    for (const name in metrics) values[name] = null;
    const nowNs = this.#nowNs;
    const used = this.#meter.used(this.#totals());
    this.#operations.report(values);
    // A client program retries with messages of its own, which cannot be told from first attempts.
    if (this.#config.hasPrograms === true) for (const name of ["retries", "redirects", "hedges"]) values[`operations.${name}`] = null;
    Object.assign(values, availabilityValues(this.#outages, this.downtime, nowNs));
    this.#clients.report(values, bounds, nowNs);
    this.#messages.report(values, used);
    this.#traffic.report(values, used);
    this.#disks.report(values, used);
    this.#inbox.report(values, percentiles);
    this.#links.report(values, percentiles);
    Object.assign(values, this.#elections.values(nowNs, undefined, percentiles));
    this.#cluster.report(values);
    this.#faults.report(values, this.#outages, this.downtime);
    this.#declared.report(values, bounds, percentiles);
    this.#parts?.report(values, this.#elections, nowNs, percentiles);
    reportCost(values, this.cost());
    for (const [name, value] of this.#extra) values[name] = value;
    for (const [name, info] of ofOutages) {
      if (!values[name] || this.#config.declared?.[name.replace(/\.count$/, "")]) continue;
      const reason = unfinished(info, this.downtime) ?? openWait(name, this.#outages, this.downtime, nowNs);
      if (reason !== undefined) bounds[name] = reason;
    }
    return { values, bounds };
  }

  /** The measurement window, and those of the slices. */
  windows(): { readonly window: Span; readonly slices?: readonly SliceResult[] } {
    const { nodes, clientNames = [] } = this.#config;
    const slices = this.#clients.slices(this.#nowNs, (client) => clientNames[client - nodes]!);
    return { window: this.#clients.window(this.#nowNs), ...(slices.length > 0 && { slices }) };
  }

  /** The measurements behind a latency or a staleness. */
  sampleOf(metric: string): Sample | undefined {
    return this.#clients.sampleOf(metric);
  }

  get clients(): ClientMetrics {
    return this.#clients;
  }

  get pendingOperations(): number[] {
    return this.#pending.keys();
  }

  get warmupEndNs(): number {
    return this.#clients.warmupEndNs;
  }

  /** Undefined if no operation was pending at the end. */
  get pendingAtEnd(): PendingCounts | undefined {
    return Object.values(this.#clients.pending).some(Boolean) ? this.#clients.pending : undefined;
  }

  outages(): Downtime["outages"] {
    return this.downtime.outages;
  }

  withWarmup(metric: string): number | undefined {
    return this.warmupEndNs === 0 ? undefined : valueWithWarmup(metric, this.#outages, this.downtime, this.#nowNs);
  }

  get downtime(): Downtime {
    return (this.#downtime ??= new Downtime(this.#clients.record, this.#clients.rules, this.warmupEndNs, this.#nowNs));
  }

  /** What a metric examined, and what it could not see. `own`: from a sampler outside this fold. */
  evidence(claim: Claim, end: RunEnd, own?: Evidence): Evidence {
    const ofElections = this.#elections.evidence(claim, this.#nowNs);
    const info = metricInfo(claim.metric) ?? { unit: "number", summary: "" };
    const known = own ?? ofElections ?? this.#declared.evidence(claim, end);
    return this.#clients.qualify(metricEvidence(claim, info, this.observed(end), known), claim, end);
  }

  observed(end: RunEnd): Observed {
    const { outages, fates: { floors } } = this.downtime;
    return { tallies: this.tallies, outages, floors, events: this.#events, lastOperationNs: this.#lastOperationNs, end };
  }

  get percentiles(): readonly string[] | undefined {
    return this.#config.percentiles;
  }

  get elections(): Leaderships {
    return this.#elections;
  }

  /** The workload's operations, by name. */
  get tallies(): ReadonlyMap<string, Tally> {
    return this.#operations.tallies;
  }

  /** How many of the workload's operations failed, not counting mismatches. */
  get failed(): number {
    return this.#operations.fail + this.#operations.refused;
  }

  /** How the protocol's own metrics went over the run. */
  courses(end?: RunEnd): Record<string, Course> {
    return this.#declared.courses(end);
  }

  /** The same by label. */
  series(): Series[] {
    return this.#declared.series();
  }

  /** What kept one of them from being measured. */
  warnings(): { readonly subject: string; readonly text: string }[] {
    return this.#declared.warnings();
  }

  /** What a fault has cost so far, by its number in the run. */
  faultCost(fault: number): FaultCost {
    return this.#faults.costOf(fault, this.#outages, this.downtime);
  }

  /** What the run has cost so far; undefined without prices. */
  cost(): Cost | undefined {
    const { crossZone, crossRegion, completed, ...used } = this.#meter.used(this.#totals());
    const { fromNs, untilNs } = this.#meter.span(this.#nowNs);
    const traffic = { bytesAcrossZones: crossZone - crossRegion, bytesAcrossRegions: crossRegion };
    const nodeNs = this.#declared.presence.nodeNs(fromNs, untilNs);
    return costOf(this.#config.prices, { ...used, ...traffic, nodeNs }, completed);
  }

  #totals(): Usage {
    const { answered: completed, requests } = this.#operations;
    const { sent: messages, bytes: bytesSent } = this.#messages;
    const { crossZone, crossRegion } = this.#traffic;
    const { syncs, bytes: bytesWritten } = this.#disks;
    return { completed, requests, messages, bytesSent, crossZone, crossRegion, syncs, bytesWritten };
  }

  /** The event that shows best why a metric is as it is, where one event does. */
  momentOf(name: string): MetricMoment | undefined {
    if (name === "operations.fail" || name === "operations.info") return this.#operations.firstRefused;
    if (/^(unavailable|outages)\./.test(name)) return outageMoment(name, this.#outages, this.downtime, this.#nowNs);
    if (name === "leader.changes" || name === "election.time") return this.#elections.lastWon;
    return this.#clients.figuresOf(name)?.momentOf(splitSlice(name).metric) ?? this.#declared.momentOf(name);
  }

  #send(event: TraceEvent): void {
    this.#traffic.send(event);
    this.#faults.observe(event);
    if (this.#isBetweenProcesses(event)) {
      this.#messages.sent += 1;
      this.#messages.bytes += event.bytes;
    }
    if (event.node < this.#config.nodes || event.node >= this.#outside) return;
    const isRepeat = this.#operations.request(event, this.#pending.get(event.operation));
    this.#clients.request(event, isRepeat);
  }

  #deliver(event: TraceEvent): void {
    this.#faults.observe(event);
    if (this.#isBetweenProcesses(event)) this.#messages.delivered += 1;
    if (this.#isBetweenNodes(event)) this.#elections.deliver(event);
    else if (event.node >= this.#config.nodes) this.#clients.log.message(event);
  }

  #drop(event: TraceEvent): void {
    this.#faults.observe(event);
    this.#messages.drop(event, this.#isBetweenProcesses(event));
  }

  /** Final reads are not measured, but a change to durable state counts whoever caused it. */
  #duringFinalRead(event: TraceEvent): void {
    if (this.#config.operationsOnly === true) return;
    if (event.kind === "emit" && this.#declared.unsynced.isDurable(event)) this.#declared.emit(event);
    else if (event.kind === "persist" || event.kind === "synced") this.#declared.disk(event);
  }

  #operation(event: TraceEvent): void {
    this.#lastOperationNs = event.time;
    if (event.kind === "invoke") return this.#invoke(event);
    // A trace that is read from its middle may lack the invocation.
    const invocation = this.#pending.get(event.operation);
    this.#pending.delete(event.operation);
    if (!this.answers.has(event)) {
      if (this.answers.isTimedOutRefusal(event)) this.#operations.refuseAfterTimeout(event);
      else this.#operations.refuse(event);
      if (invocation !== undefined) this.#clients.fail(event, invocation, this.lateEndings.get(event.operation));
      return this.#outages.end(event, false);
    }
    this.#operations.answer(event);
    this.#meter.extendTo(event.time);
    if (invocation !== undefined) this.#clients.complete(event, invocation);
    this.#outages.end(event, true);
  }

  #invoke(event: TraceEvent): void {
    if (this.#operations.invoked === 0) this.#postpone(this.#config.delayNs?.() ?? 0);
    this.#operations.invoked += 1;
    this.#operations.tally(event.name).invoked += 1;
    this.#pending.set(event.operation, { event: event.id, timeNs: event.time });
    this.#clients.invoke(event);
    this.#outages.invoke(event);
  }

  #postpone(delayNs: number): void {
    this.#clients.delayNs = delayNs;
    this.#outages.measure(this.#clients.warmupEndNs, this.#config.untilNs + delayNs);
    if (delayNs !== 0) this.#meter = new UsageMeter(this.#clients.window(Infinity));
  }

  #startPoll(event: TraceEvent): void {
    const poll = longPollOf(event);
    const invocation = poll && this.#pending.get(poll.operation);
    if (poll === undefined || invocation === undefined) return;
    this.#pending.set(poll.operation, { ...invocation, dueNs: poll.dueNs });
    this.#outages.startPoll(event.node, poll);
    this.#clients.log.poll(poll);
  }

  #record(event: TraceEvent): void {
    const ended = this.#clients.event(event);
    this.#trouble(event);
    if (ended.length > 0) this.#faults.end(ended);
  }

  /** What happens seldom: to nodes, by faults, and what protocols say of themselves. */
  #trouble(event: TraceEvent): void {
    switch (event.kind) {
      case "emit":
        this.#startPoll(event);
        this.answers.note(event);
        this.#outages.emit(event);
        this.#cluster.emit(event);
        this.#elections.emit(event);
        this.#declared.emit(event);
        return this.#faults.emit(event);
      case "end":
        return this.#declared.end(event);
      case "boot":
        this.#elections.follow(event);
        return this.#declared.follow("boot", event);
      case "crash":
        this.#declared.follow("crash", event);
        if (event.reason !== LEAVES && event.node < this.#config.nodes) this.#cluster.crashes += 1;
        this.#faults.crash(event, this.#outages, this.#elections.leaders);
        return this.#elections.follow(event);
      case "pause":
      case "resume":
        return this.#elections.follow(event);
      case "damage":
        if (event.reason !== BY_CRASH) this.#disks.damaged += 1;
        return;
      case "diskError":
        this.#disks.errors += 1;
        return this.#faults.notice(event);
      case "recover":
        this.#disks.found += 1;
        return this.#faults.notice(event);
      case "disconnect":
        return this.#faults.notice(event);
      case "fault":
        this.#declared.presence.follow(event);
        this.#cluster.fault(event);
        return this.#faults.begin(this.#clients.record.faults.all.at(-1), this.#outages, this.#elections.leaders);
    }
  }

  #isBetweenProcesses(event: TraceEvent): boolean {
    return event.node < this.#processes && event.peer < this.#processes;
  }

  #isBetweenNodes(event: TraceEvent): boolean {
    return event.node < this.#config.nodes && event.peer < this.#config.nodes;
  }
}

const isOperation = ({ kind }: TraceEvent): boolean => kind === "invoke" || kind === "ok" || kind === "fail" || kind === "info";
