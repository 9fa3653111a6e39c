/**
 * Builds a run's timeline: the one list of items, or steps, that the report, the replay and the live page all filter.
 * It never sees the scenario's title.
 *
 * `RunSteps` passes each event to a collector for its subject:
 *
 * - `NodeSteps`: faults, crashes, restarts and violations;
 * - `LeaderSteps`: elections and step-downs;
 * - `DeclaredSteps`: the protocol's own events;
 * - `OperationSteps`: the clients' operations, if the run is small, which means that it has few of them.
 *
 * `finish` merges their items with those from the run's result: what the clients suffered ("harms"), alerts and
 * catch-up. A "detail" is an item that the default report leaves out.
 *
 * Repeats are folded within a period, from one fault's start to the next one's. A fault's end starts no period, because
 * that would cut in two a suspicion that is still spreading.
 */
import type { AlertGrades } from "../../metrics/alerts/grade.ts";
import type { Impact } from "../../metrics/impact/record.ts";
import type { LeaderGap } from "../../metrics/leader-gap.ts";
import { lengthOf, type Outage } from "../../metrics/outages/outage.ts";
import type { Annotation, TraceEvent, TraceSink } from "../../trace/event.ts";
import { SERVICES } from "../../trace/service-names.ts";
import { alertMoments } from "../alerts.ts";
import type { Conditions } from "../../record/conditions.ts";
import { disruptionMoments } from "../disruptions.ts";
import type { FaultData } from "../fault.ts";
import { RoleRecorder } from "../figure/roles.ts";
import { endpointName, partTitles } from "../names.ts";
import { explainedOutageText } from "../outages.ts";
import { describeServerEvent } from "../services/events.ts";
import { listOf } from "../value.ts";
import { catchUpSteps, type CatchUpFacts } from "./catch-ups.ts";
import { DeclaredSteps, type Declarations } from "./declared.ts";
import { EventSeries, FEW_OPERATIONS } from "./folds.ts";
import type { Cluster } from "./groups.ts";
import { LeaderSteps } from "./leaders.ts";
import { COLLECTED_MOMENTS, inOrder, type LeftOut, type Moment } from "./moment.ts";
import { NodeSteps } from "./nodes.ts";
import { OperationSteps } from "./operations.ts";
import { Overcounts } from "./overcounts.ts";
import { ReadRepairs } from "./read-repairs.ts";
import { LogRepairs } from "./repairs.ts";
import { withoutRepeats, type SeriesFacts } from "./repeated-faults.ts";

/** A fault's item names the leaders that it hits, unless there are more than this. */
const MAX_NAMED_LEADERS = 2;

export interface ListOptions {
  /** Every operation gets a step. */
  readonly isScript?: boolean | undefined;
  /** False for the default report, which then costs less. */
  readonly hasDetails?: boolean;
  /** A live session always counts as small, and words its operations itself. */
  readonly isLive?: boolean;
  /** Each occurrence of a fault keeps its steps. */
  readonly keepsRepeats?: boolean;
  /** Keeps `leaderChanges`. */
  readonly keepsLeaders?: boolean;
}

/** The fields of a run's result that the list needs. */
type NodeTitle = readonly [node: string, title: string];

export interface ListedResult extends SeriesFacts {
  readonly outages?: readonly Outage[] | undefined;
  readonly alerts?: AlertGrades | undefined;
  readonly impact?: Impact | undefined;
  readonly catchUps?: CatchUpFacts["catchUps"];
  readonly conditions?: Pick<Conditions, "splitVotes" | "syncShortfalls"> | undefined;
  readonly violations?: readonly { readonly atNs: number }[];
  readonly expectations?: readonly { readonly atNs?: number | undefined }[];
  readonly leaderGaps?: readonly LeaderGap[] | undefined;
}

export interface StepList {
  /** In order of time. */
  readonly moments: readonly Moment[];
  readonly leftOut: Readonly<LeftOut>;
}

export class RunSteps implements TraceSink {
  readonly #names: Cluster;
  readonly #options: ListOptions;

  readonly #nodes: NodeSteps;
  readonly #leaders: LeaderSteps;
  readonly #declared: DeclaredSteps;
  readonly #operations: OperationSteps;
  /** Set for a counter that may apply an update twice. */
  readonly #overcounts: Overcounts | undefined;
  readonly #roles: RoleRecorder;
  /** Set if the list has details. */
  readonly #repairs: LogRepairs | undefined;
  readonly #readRepairs: ReadRepairs | undefined;

  /** By the event that began a fault: the note on the leaders that it hit. */
  readonly #leadersByFault = new Map<number, readonly NodeTitle[]>();
  /** When each period but the first began. */
  readonly #faultStartsNs: number[] = [];
  #nowNs = 0;
  /** The latest event that delivered a message, and that message's sender. */
  #lastDelivery = -1;
  #lastSender = -1;

  constructor(names: Cluster, declarations: Declarations = {}, options: ListOptions = {}) {
    const { isScript = false, hasDetails = true, keepsLeaders = false } = options;
    this.#names = names;
    this.#options = options;

    this.#nodes = new NodeSteps(names);
    this.#leaders = new LeaderSteps(names, declarations.timeline ?? {}, keepsLeaders, hasDetails);
    this.#declared = new DeclaredSteps(names, declarations, keepsLeaders);
    this.#declared.takesDetails = hasDetails;
    this.#declared.showsRoutine = isScript || options.isLive === true;
    this.#operations = new OperationSteps(names, declarations, isScript);
    this.#overcounts = declarations.mayOvercount ? new Overcounts(names) : undefined;
    this.#roles = new RoleRecorder(names);
    this.#repairs = hasDetails ? new LogRepairs(names) : undefined;
    this.#readRepairs = hasDetails ? new ReadRepairs(names) : undefined;
  }

  // Collecting.

  event(event: TraceEvent): void {
    this.#nowNs = event.time;
    this.#overcounts?.event(event);
    this.#roles.event(event);
    this.#readRepairs?.event(event);

    switch (event.kind) {
      case "send":
        if (this.#operations.listed.size > 0) this.#operations.send(event);
        return;
      case "deliver":
        this.#lastDelivery = event.id;
        this.#lastSender = event.peer;
        this.#repairs?.event(event);
        return this.#leaders.stepDowns.input(event);
      case "timer":
        return this.#leaders.stepDowns.input(event);
      case "persist":
      case "write":
      case "synced":
        this.#nodes.hasUnsynced[event.node] = event.kind !== "synced";
        return;
      case "emit":
        return this.#onEmit(event);
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        return this.#onOperation(event);
      case "boot":
      case "pause":
      case "resume":
      case "crash":
        return this.#onStartOrStop(event);
      case "fault":
        return this.#onFault(event);
      default:
        return this.#nodes.event(event);
    }
  }

  #onEmit(event: TraceEvent): void {
    const { period } = this.#declared;
    const isStepDown = this.#leaders.stepDown(event, period);
    if (isStepDown) return;

    this.#leaders.emit(event, period);
    this.#declared.emit(event);

    if (event.name !== "redis.failover") return;
    const text = describeServerEvent(endpointName(event.node, this.#names), event.name, event.data);
    if (text) this.#nodes.add(event, "node", text);
  }

  #onOperation(event: TraceEvent): void {
    const responder = event.cause === this.#lastDelivery ? this.#lastSender : undefined;
    this.#operations.event(event, responder);
    if (event.kind !== "invoke") return;

    if (this.#options.isLive) this.#declared.detailPeriod += 1;
    else if (!this.#hasFewOperations) this.#declared.takesDetails = false;
  }

  #onStartOrStop(event: TraceEvent): void {
    this.#nodes.event(event);
    this.#declared.follow(event);
    if (event.kind === "crash") this.#operations.down.add(event.node);
    else if (event.kind === "boot") this.#operations.down.delete(event.node);
  }

  #onFault(event: TraceEvent): void {
    this.#nodes.event(event);
    const data: FaultData = Object(event.data);
    if (event.name === "heal" || data.did === false) return;

    if (this.#leadersByFault.size < COLLECTED_MOMENTS) this.#leadersByFault.set(event.id, this.#leadersIn(data));

    // Faults that begin at the same instant share a period.
    const startsPeriod = event.time !== this.#faultStartsNs.at(-1);
    if (startsPeriod && this.#faultStartsNs.length < COLLECTED_MOMENTS) {
      this.#faultStartsNs.push(event.time);
      this.#declared.period = this.#faultStartsNs.length;
    }
  }

  /** The nodes that a fault names, and that lead now. The leaders of parts are only a fallback. */
  #leadersIn({ nodes = [], groups = [] }: FaultData): NodeTitle[] {
    const named = new Set([nodes, groups].flat(2));
    let leaders = this.#roles.leaders.filter(([node]) => named.has(node));
    if (leaders.length === 0) {
      leaders = partTitles(this.#leaders.ofParts).filter(([node]) => named.has(node) && !this.#isDown(node));
    }

    return leaders.length > MAX_NAMED_LEADERS ? [] : leaders;
  }

  #isDown(node: string): boolean {
    return this.#operations.down.has(this.#names.nodes.indexOf(node));
  }

  annotation(annotation: Annotation): void {
    if (annotation.type === "violation") {
      const { invariant, nodes, time, event } = annotation.violation;
      const where = nodes.length === 0 ? "" : ` on ${listOf(nodes)}`;
      this.#nodes.add({ id: event, time }, "violation", `invariant “${invariant}” is violated${where}`);
    }
    if (annotation.type !== "change") return;

    this.#leaders.change(annotation, this.#nowNs, this.#declared.period);
    this.#roles.annotation(annotation);
    this.#repairs?.annotation(annotation);
    this.#readRepairs?.annotation(annotation);

    const overcountText = this.#overcounts?.change(annotation.event, annotation.node);
    if (!overcountText) return;
    const severity = 1;
    this.#declared.addOnce({ id: annotation.event, time: this.#nowNs }, "(overcount)", () => overcountText, severity);
  }

  // The results.

  get #hasFewOperations(): boolean {
    return this.#operations.count <= FEW_OPERATIONS;
  }

  /** Every election and decision, unfolded. It needs `keepsLeaders`. */
  get leaderChanges(): Moment[] {
    const items = [...(this.#leaders.unfolded ?? []), ...(this.#declared.unfoldedDecisions ?? [])];
    return items.filter(({ kind }) => kind === "leader").sort(inOrder);
  }

  /** The complete timeline of a run that has ended. */
  finish(result: ListedResult): StepList {
    const { isScript, hasDetails = true, keepsRepeats } = this.#options;
    const errors = [...this.#operations.refusalErrors];
    const facts = { ...result, hasDetails, refusalErrors: errors.length === 1 ? errors : [] };
    const harms = disruptionMoments(facts, isScript) ?? outageMoments(result.outages ?? []);

    this.#leaders.splitVotes = new Set(result.conditions?.splitVotes);
    const violationNs = result.violations?.[0]?.atNs ?? result.expectations?.find(({ atNs }) => atNs)?.atNs;
    // The calls of a test of services are no operations. Those of a store are, and its result has facts.
    const hasOperations = this.#names.protocol !== SERVICES || result.facts !== undefined;
    const fromEvents = this.soFar(harms, keptAllWrites(result), violationNs, hasOperations);
    // A small run has the protocol's own details, which include each repair.
    const readRepairs = this.#hasFewOperations ? [] : (this.#readRepairs?.steps(result) ?? []);
    const catchUps = [...readRepairs, ...catchUpSteps(result)];
    let items: readonly Moment[] = [...fromEvents, ...alertSteps(result), ...shortfallSteps(result), ...catchUps].sort(
      inOrder,
    );

    // If the operations are listed, they need every fault between them.
    const listsOperations = this.#operations.listed.size > 0 && hasOperations;
    if (!keepsRepeats && !listsOperations) items = withoutRepeats(items, result);
    if (!hasDetails) items = items.filter(({ isDetail }) => !isDetail);

    // The notes come after folding, for which a fault is the same whichever node leads.
    const isBrief = !hasDetails && result.facts !== undefined;
    return { moments: items.map((item) => this.#withLeaderNote(item, isBrief)), leftOut: this.#nodes.leftOut };
  }

  /** `n3 crashes (leader: n3)`, or in a default report with facts `n3 (leader) crashes`. */
  #withLeaderNote(item: Moment, isBrief: boolean): Moment {
    const isSingleFault = item.kind === "fault" && item.count === undefined;
    const leaders = isSingleFault ? this.#leadersByFault.get(item.event) : undefined;
    if (leaders === undefined) return item;

    const words = item.text.split(/([ ,:]+)/);
    const notes: string[] = [];
    for (const [node, title] of leaders) {
      const position = isBrief ? words.indexOf(node) : -1;
      if (position >= 0) words[position] = `${node} (${title})`;
      else notes.push(`${title}: ${node}`);
    }
    return { ...item, text: words.join("") + (notes.length > 0 ? ` (${notes.join(", ")})` : "") };
  }

  /** The items of the events so far, and `harms`. The parameters come from the run's result, if there is one. */
  soFar(
    harms: readonly Moment[] = [],
    hasKeptAllWrites = false,
    violationNs?: number,
    hasOperations = this.#names.protocol !== SERVICES,
  ): Moment[] {
    const { isLive = false } = this.#options;
    const isSmall = isLive || this.#hasFewOperations;
    const operations = isLive || !hasOperations ? [] : this.#operations.steps();

    // In a large run the start-up is a detail, unless it kept clients waiting.
    const isRoutine = ({ timeNs }: Moment): boolean =>
      !isSmall && !harms.some((harm) => harm.severity && harm.timeNs <= timeNs);
    const leaders = this.#leaders.steps(isSmall, isRoutine, violationNs);

    const firstFaultNs = this.#faultStartsNs[0] ?? 0;
    const isViolatedBeforeFaults = violationNs !== undefined && violationNs < firstFaultNs;
    const showsOperations = isLive || (isSmall && operations.length > 0);
    const declared = this.#declared.steps(showsOperations).map((item) => {
      const isStartUp = !item.severity && item.timeNs < firstFaultNs && !isViolatedBeforeFaults;
      return isStartUp && isRoutine(item) ? { ...item, isDetail: true } : item;
    });

    const reported = [...leaders, ...declared];
    const inferred = this.#inferredDetails(reported, hasKeptAllWrites);
    return [...this.#nodes.moments, ...reported, ...inferred, ...withHarms(operations, harms)].sort(inOrder);
  }

  /** The step-downs and log repairs that the nodes' states show, unless the protocol has `reported` them itself. */
  #inferredDetails(reported: readonly Moment[], hasKeptAllWrites: boolean): Moment[] {
    if (this.#repairs === undefined) return [];
    const rollbacksNs = reported.filter(({ effect }) => effect === "loss").map(({ timeNs }) => timeNs);
    return [...this.#silentStepDowns(reported), ...this.#repairs.stepsBesides(rollbacksNs, hasKeptAllWrites)];
  }

  /**
   * The step-downs after the first fault that have no item yet, such as that of a leader which was already replaced.
   */
  #silentStepDowns(reported: readonly Moment[]): Moment[] {
    const reportedTimesNs = new Set(reported.map(({ timeNs }) => timeNs));
    const seriesByFault = new Map<number, EventSeries>();

    for (const { stepDown: event, untilNs: timeNs, node, label } of this.#roles.spans) {
      if (event === undefined || reportedTimesNs.has(timeNs)) continue;
      const lastFault = this.#faultStartsNs.findLastIndex((startNs) => startNs <= timeNs);
      if (lastFault < 0) continue;

      const text = `${node} steps down (${label})`;
      if (!seriesByFault.has(lastFault)) seriesByFault.set(lastFault, new EventSeries());
      seriesByFault.get(lastFault)!.add({ event, timeNs, kind: "node", text, isDetail: true }, text, node);
    }
    return [...seriesByFault.values()].flatMap((series) => series.steps(false));
  }
}

/** Whether the replicas' states show that no acknowledged write was lost. */
export const keptAllWrites = ({ fates }: ListedResult): boolean =>
  fates?.copies !== undefined && fates.lost?.length === 0;

/**
 * Returns both lists. A harm that starts with an operation's result, such as a stale read, shares that operation's
 * item.
 */
function withHarms(operations: readonly Moment[], harms: readonly Moment[]): Moment[] {
  const separateHarms = new Set(harms);
  const items: Moment[] = [];

  for (const operation of operations) {
    const harm = harms.find(({ event, clause }) => event === operation.event && clause !== undefined);
    if (harm === undefined) {
      items.push(operation);
    } else {
      items.push({ ...operation, text: operation.text + harm.clause, severity: harm.severity });
      separateHarms.delete(harm);
    }
  }
  return [...items, ...separateHarms];
}

/** For services other than a store, and for traces of 0.13 and earlier, which have no disruptions. */
export const outageMoments = (outages: readonly Outage[]): Moment[] =>
  outages.map((outage) => ({
    timeNs: outage.fromNs,
    event: outage.event,
    kind: "outage",
    severity: lengthOf(outage),
    text: explainedOutageText(outage),
  }));

/** The alerts, and what was wrong with them. They are details, because the report has a section for them. */
function alertSteps({ alerts }: ListedResult): Moment[] {
  if (alerts === undefined) return [];

  return alertMoments(alerts).map(({ timeNs, kind, text }) => {
    const common = { timeNs, event: 0, isAtTime: true, isDetail: true } as const;
    if (kind === "alert") return { ...common, kind: "node", text };
    return { ...common, kind: "outage", effect: "harm", severity: 1, text: `${gradePrefix(kind)} ${text}` };
  });
}

function gradePrefix(grade: string): string {
  if (grade === "unknown") return "ungraded";
  return grade === "false alarm" ? "false alarm:" : grade;
}

/** The start of the first lack of in-sync replicas, unless the line of some operations gives it as their reason. */
function shortfallSteps({ conditions, disruptions = [] }: ListedResult): Moment[] {
  const [first] = conditions?.syncShortfalls ?? [];
  const isReason = disruptions.some(
    (disruption) => disruption.type === "unserved" && disruption.declared?.[0]?.type === "tooFewReplicas",
  );
  if (first === undefined || isReason) return [];

  const text = `${first.partition} has too few in-sync replicas (the minimum is ${first.needed})`;
  return [{ timeNs: first.fromNs, event: 0, kind: "node", isAtTime: true, text }];
}
