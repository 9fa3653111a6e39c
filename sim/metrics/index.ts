/**
 * Folds over the event stream: the figures of a run, a file a family. The same fold works online and from a trace file.
 */
import type { Evidence } from "../check/evidence.ts";
import { formatMetric, type SummedUnit } from "../explain/units.ts";
import { PassingMap } from "../data/passing-map.ts";
import type { AnyProtocol } from "../protocol.ts";
import { LEAVES, type TraceEvent, type TraceSink } from "../trace/event.ts";
import { BY_CRASH } from "../trace/lost-files.ts";
import { longPollOf } from "../trace/outage.ts";
import { alertMetrics } from "./alerts/metrics.ts";
import { Cluster, clusterMetrics } from "./cluster.ts";
import { convergenceMetrics } from "./convergence.ts";
import { costMetrics, costOf, reportCost, type Cost, type Prices } from "./cost.ts";
import { Declared, declaredInfo, declaredInfos, type Course, type DeclaredMetrics, type Series } from "./declared.ts";
import { diskMetrics, Disks } from "./disk.ts";
import { electionMetrics } from "./elections.ts";
import { metricEvidence, type Observed } from "./evidence.ts";
import { FaultCosts, faultMetrics, type FaultCost } from "./faults.ts";
import { Inbox, inboxMetrics } from "./inbox.ts";
import type { Claim, RunEnd } from "./kinds/gaps.ts";
import { Latency, latencyInfo, latencyMetrics } from "./latency.ts";
import { Leaderships, type PartNodes } from "./leaderships.ts";
import { linkMetrics, LinkQueues } from "./link.ts";
import { lostMetrics } from "./lost.ts";
import { messageMetrics, Messages } from "./messages.ts";
import { ofKind, type Invocation, type MetricInfo, type MetricMoment, type MetricUnit, type MetricValues } from "./metric.ts";
import { isAnswer, operationMetrics, Operations, type Tally } from "./operations.ts";
import { availabilityMetrics, availabilityValues, outageMoment } from "./outages/metrics.ts";
import type { Outage } from "./outages/outage.ts";
import { OutageTracker, type OutageOptions } from "./outages/tracker.ts";
import { partInfo, partInfos, PartMetrics } from "./parts.ts";
import { progressMetrics } from "./progress.ts";
import { replicationMetrics } from "./replication.ts";
import { Staleness, stalenessMetrics } from "./staleness.ts";
import { Traffic, trafficMetrics } from "./traffic.ts";
import { workInfo, workInfos } from "./work/balance.ts";

export type { Cost, CostLine, Prices } from "./cost.ts";
export { declaredInfos, declareMetrics, DECLARED_METRIC, labelledInfo, type Course, type Series } from "./declared.ts";
export { PART_METRIC, partInfos } from "./parts.ts";
export type { FaultCost } from "./faults.ts";
export type { MetricInfo, MetricMoment, MetricUnit, MetricValues } from "./metric.ts";

/** Every metric by the name that it has in expectations, in the order of reports. */
export const metrics: Readonly<Record<string, MetricInfo>> = {
  ...ofKind("operations", operationMetrics),
  ...ofKind("outage", availabilityMetrics),
  ...ofKind("durability", lostMetrics),
  ...latencyMetrics,
  ...ofKind("staleness", stalenessMetrics),
  ...messageMetrics,
  ...trafficMetrics,
  ...diskMetrics,
  ...inboxMetrics,
  ...linkMetrics,
  ...electionMetrics,
  ...replicationMetrics,
  ...clusterMetrics,
  ...faultMetrics,
  ...convergenceMetrics,
  ...progressMetrics,
  ...costMetrics,
  ...alertMetrics,
};

/**
 * What a name means: one of {@link metrics}, the latency of an operation of a protocol's own model (`latency.append.p99`), or a
 * metric that a protocol declares.
 */
export function metricInfo(name: string): MetricInfo | undefined {
  return Object.hasOwn(metrics, name) ? metrics[name] : (latencyInfo(name) ?? declaredInfo(name) ?? workInfo(name) ?? partInfo(name));
}

/** Every metric that a scenario of this protocol may name, without labels. */
export function metricsFor({ parts, metrics: declared, work }: Partial<AnyProtocol> = {}): Record<string, MetricInfo> {
  return { ...metrics, ...partInfos(parts), ...declaredInfos(declared), ...workInfos(work) };
}

export type ShownUnit = MetricUnit | SummedUnit;

/** The unit in which a metric is printed; undefined for an unknown name. */
export function shownUnit(name: string): ShownUnit | undefined {
  const { unit, per } = metricInfo(name) ?? {};
  return per === undefined ? unit : `${per}-seconds`;
}

/** A metric's value in its unit. */
export const formatMeasured = (name: string, value: number | null): string => formatMetric(value, shownUnit(name) ?? "number");

export interface MetricsConfig {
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
  /** When the workload begins and ends, in nanoseconds. */
  readonly fromNs: number;
  readonly untilNs: number;
  /** The zone of each endpoint, "" for one in none; left out where there are no zones. */
  readonly zones?: readonly string[] | undefined;
  readonly prices?: Prices | undefined;
  /** Those of the protocol's own. */
  readonly declared?: DeclaredMetrics | undefined;
  /** Refusals that count as answers, by their reason. */
  readonly refusals?: { readonly [reason: string]: unknown } | undefined;
  /** How long the run is to last; for the course of declared metrics. */
  readonly durationNs?: number | undefined;
  readonly outages?: OutageOptions | undefined;
  /** Counts operations and nothing else, for a run whose other metrics are not read. */
  readonly operationsOnly?: boolean | undefined;
  /** Leaves out messages, timers and syncs, and with them the metrics of traffic, disks and elections. */
  readonly skipsRoutine?: boolean | undefined;
}

/**
 * Counts a run. Every event of every run passes here, so it keeps to counters and allocates nothing per message. What it
 * remembers does not grow with the run: what is pending, a histogram for each thing that is timed, a number of writes a
 * key, and the cost of each fault.
 */
export class Metrics implements TraceSink {
  readonly takesRoutine: boolean;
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
  /** By the operation's number. */
  #pending = new PassingMap<Invocation>();
  #latency = new Latency();
  #outages: OutageTracker;
  /** Cached until the next event. */
  #outageList: readonly Outage[] | undefined;
  #staleness = new Staleness();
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

  constructor(config: MetricsConfig) {
    this.#config = config;
    this.takesRoutine = config.operationsOnly !== true && config.skipsRoutine !== true;
    this.#outside = config.clients === undefined ? Infinity : config.nodes + config.clients;
    this.#processes = config.hasPrograms === true ? this.#outside : config.nodes;
    this.#outages = new OutageTracker(config.outages);
    this.#traffic = new Traffic(config.zones ?? []);
    this.#elections = new Leaderships(config.nodes, config.partNodes, config.founders);
    const { partNodes = {} } = config;
    if (Object.keys(partNodes).length > 0) this.#parts = new PartMetrics(config.nodes, partNodes);
    const names = config.names ?? Array.from({ length: config.nodes }, (_, index) => `n${index + 1}`);
    this.#declared = new Declared(config.declared, config.durationNs ?? config.untilNs, names, config.clientNames, config.founders);
    this.#faults = new FaultCosts([...names, ...(config.clientNames ?? [])]);
  }

  event(event: TraceEvent): void {
    this.#nowNs = event.time;
    this.#events += 1;
    this.#outageList = undefined;
    if (event.kind === "invoke" && event.node >= this.#outside) this.#lastLook = Math.min(this.#lastLook, event.operation);
    if (event.operation >= this.#lastLook) return;
    if (this.#config.operationsOnly === true && !isOperation(event)) return;
    this.#parts?.event(event);
    switch (event.kind) {
      case "send":
        return this.#send(event);
      case "deliver":
        return this.#deliver(event);
      case "drop":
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
        return this.#faults.observe(event);
      case "synced":
        this.#disks.syncs += 1;
        return this.#faults.observe(event);
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        return this.#config.ownOperations?.includes(event.name) === true ? undefined : this.#operation(event);
      default:
        return this.#trouble(event);
    }
  }

  /** A metric that is not counted from events. Throws a RangeError on a name that is not in {@link metrics}. */
  set(name: string, value: number | null): void {
    if (!Object.hasOwn(metrics, name)) throw new RangeError(`unknown metric ${name}`);
    this.#extra.set(name, value);
  }

  /** Everything counted so far, by the names of {@link metrics}: durations in nanoseconds, null where nothing was measured. */
  values(): MetricValues {
    const values: MetricValues = {};
    for (const name in metrics) values[name] = null;
    const nowNs = this.#nowNs;
    const { answered } = this.#operations;
    this.#operations.report(values, Math.min(nowNs, this.#config.untilNs) - this.#config.fromNs);
    // A client program retries with messages of its own, which cannot be told from first attempts.
    if (this.#config.hasPrograms === true) for (const name of ["retries", "redirects", "hedges"]) values[`operations.${name}`] = null;
    Object.assign(values, availabilityValues(this.#outages, this.outages(), answered, nowNs));
    this.#latency.report(values);
    this.#staleness.report(values);
    this.#messages.report(values, answered);
    this.#traffic.report(values, answered);
    this.#disks.report(values, answered);
    this.#inbox.report(values);
    this.#links.report(values);
    Object.assign(values, this.#elections.values(nowNs));
    this.#cluster.report(values);
    this.#faults.report(values, this.#outages, this.outages());
    this.#declared.report(values);
    this.#parts?.report(values, this.#elections, nowNs);
    reportCost(values, this.cost());
    for (const [name, value] of this.#extra) values[name] = value;
    return values;
  }

  /** In order of time, including the one in progress. */
  outages(): readonly Outage[] {
    return (this.#outageList ??= this.#outages.outages(this.#nowNs));
  }

  /** What a metric examined, and what it could not see. `own`: from a sampler outside this fold. */
  evidence(claim: Claim, end: RunEnd, own?: Evidence): Evidence {
    const ofElections = this.#elections.evidence(claim, this.#nowNs);
    const info = metricInfo(claim.metric) ?? { unit: "number", summary: "" };
    return metricEvidence(claim, info, this.observed(end), own ?? ofElections ?? this.#declared.evidence(claim, end));
  }

  observed(end: RunEnd): Observed {
    const { tallies } = this;
    return { tallies, outages: this.outages(), events: this.#events, lastOperationNs: this.#lastOperationNs, end };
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
  warnings(): string[] {
    return this.#declared.warnings();
  }

  /** What a fault has cost so far, by its number in the run. */
  faultCost(fault: number): FaultCost {
    return this.#faults.costOf(fault, this.#outages, this.outages());
  }

  /** What the run has cost so far; undefined without prices. */
  cost(): Cost | undefined {
    const { crossZone, crossRegion } = this.#traffic;
    const quantities = {
      nodeNs: this.#declared.presence.nodeNs(0, this.#nowNs),
      requests: this.#operations.requests,
      syncs: this.#disks.syncs,
      bytesAcrossZones: crossZone - crossRegion,
      bytesAcrossRegions: crossRegion,
      bytesWritten: this.#disks.bytes,
    };
    return costOf(this.#config.prices, quantities, this.#operations.answered);
  }

  /** The event that shows best why a metric is as it is, where one event does. */
  momentOf(name: string): MetricMoment | undefined {
    if (name === "availability" || name === "operations.fail" || name === "operations.info") return this.#operations.firstRefused;
    if (name.startsWith("unavailable.")) return outageMoment(name, this.#outages, this.#nowNs);
    if (name === "leader.changes" || name === "election.time") return this.#elections.lastWon;
    if (name.startsWith("staleness.")) return this.#staleness.worst;
    return name.startsWith("latency.") ? this.#latency.slowest(name) : this.#declared.momentOf(name);
  }

  /** As it is now, independent of what comes. */
  copy(): Metrics {
    const copy = new Metrics(this.#config);
    copy.#nowNs = this.#nowNs;
    copy.#lastOperationNs = this.#lastOperationNs;
    copy.#events = this.#events;
    copy.#lastLook = this.#lastLook;
    copy.#operations = this.#operations.copy();
    copy.#pending = new PassingMap(this.#pending);
    copy.#latency = this.#latency.copy();
    copy.#outages = this.#outages.copy();
    copy.#staleness = this.#staleness.copy();
    copy.#messages = this.#messages.copy();
    copy.#traffic = this.#traffic.copy();
    copy.#disks = this.#disks.copy();
    copy.#inbox = this.#inbox.copy();
    copy.#links = this.#links.copy();
    copy.#elections = this.#elections.copy();
    copy.#parts = this.#parts?.copy();
    copy.#cluster = this.#cluster.copy();
    copy.#faults = this.#faults.copy();
    copy.#declared = this.#declared.copy();
    copy.#extra = new Map(this.#extra);
    return copy;
  }

  #send(event: TraceEvent): void {
    this.#traffic.send(event);
    this.#faults.observe(event);
    if (this.#isBetweenProcesses(event)) {
      this.#messages.sent += 1;
      this.#messages.bytes += event.bytes;
    }
    if (event.node >= this.#config.nodes && event.node < this.#outside) this.#operations.request(event, this.#pending.get(event.operation));
  }

  #deliver(event: TraceEvent): void {
    this.#faults.observe(event);
    if (this.#isBetweenProcesses(event)) this.#messages.delivered += 1;
    if (this.#isBetweenNodes(event)) this.#elections.deliver(event);
  }

  #drop(event: TraceEvent): void {
    this.#faults.observe(event);
    this.#messages.drop(event, this.#isBetweenProcesses(event));
  }

  #operation(event: TraceEvent): void {
    this.#lastOperationNs = event.time;
    if (event.kind === "invoke") return this.#invoke(event);
    // A trace that is read from its middle may lack the invocation.
    const invocation = this.#pending.get(event.operation);
    this.#pending.delete(event.operation);
    if (!isAnswer(event, this.#config.refusals)) {
      this.#operations.refuse(event);
      return this.#outages.fail(event, invocation?.timeNs ?? event.time);
    }
    this.#operations.answer(event);
    if (invocation !== undefined) {
      this.#latency.answer(event, event.time - invocation.timeNs);
      if (event.kind === "ok") this.#staleness.complete(event, invocation);
    }
    this.#outages.succeed(event, invocation?.timeNs ?? event.time);
  }

  #invoke(event: TraceEvent): void {
    this.#operations.invoked += 1;
    this.#operations.tally(event.name).invoked += 1;
    this.#pending.set(event.operation, { event: event.id, timeNs: event.time });
    this.#staleness.invoke(event);
    this.#outages.invoke(event);
  }

  #startPoll(event: TraceEvent): void {
    const poll = longPollOf(event);
    if (poll === undefined || this.#pending.get(poll.operation) === undefined) return;
    this.#outages.startPoll(event.node, poll);
  }

  /** What happens seldom: to nodes, by faults, and what protocols say of themselves. */
  #trouble(event: TraceEvent): void {
    switch (event.kind) {
      case "emit":
        this.#startPoll(event);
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
        this.#declared.follow("fault", event);
        this.#cluster.fault(event);
        this.#outages.fault();
        return this.#faults.begin(event, this.#outages, this.#elections.leaders);
      case "faultEnd":
        this.#declared.follow("faultEnd", event);
        return this.#faults.end(event);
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

/** As `run --json` prints them: durations are numbers of nanoseconds under a name that ends in `Ns`. */
export function metricsJson(values: MetricValues): MetricValues {
  const json: MetricValues = {};
  for (const name in values) json[metricInfo(name)?.unit === "duration" ? `${name}Ns` : name] = values[name] ?? null;
  return json;
}
