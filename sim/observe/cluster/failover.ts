/**
 * Measures `failover.time`, and warns when election metrics leave out the failover. A group is what has one leader: the
 * whole protocol, one of its parts, or a data partition. A promotion is a change of leader without an election.
 *
 * This file finds out whose leader each fault hit. From that, `metrics/failover.ts` matches faults with new leaders.
 */
import { groupBy } from "../../data/group-by.ts";
import { isLeading } from "../../record/leaders.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { hasEffect } from "../../faults/kinds.ts";
import { electionMetrics } from "../../metrics/elections.ts";
import { FAILOVER_TIME, longestFailoverNs, openFailover, type LeaderFault } from "../../metrics/failover.ts";
import { isElectionTime } from "../../metrics/leaderless.ts";
import { stopsNodes, type FaultSpan } from "../../record/faults.ts";
import { ASSIGNED, ELECTED, partOf, withinPart, type LeaderChange } from "../../record/leaders.ts";
import { recoveryTimeOf } from "../../scenario/versions/times.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { isDataLeadership } from "./data-leaders.ts";
import { checksMetric } from "../measured.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function observeFailover(run: Run): Observer | undefined {
  const { protocol, world } = run.scenario;
  if (run.skipsRoutine || world.faults.length === 0) return undefined;

  // A protocol need not declare its events.
  const events = protocol.events ? Object.keys(protocol.events) : [ELECTED];
  const leaderEvents = events.filter((name) => isDataLeadership(protocol, name));
  return leaderEvents.length === 0 ? undefined : new FailoverObserver(run, leaderEvents);
}

class FailoverObserver implements Observer, TraceSink {
  readonly sinks = [this];
  readonly takesAnnotations = false;
  readonly takesRoutine = false;
  readonly #run: Run;
  /** By group. The first primary is not promoted, so it is looked up when a fault starts. */
  readonly #firstLeaders = new Map<string, { readonly event: number; readonly leader: string }>();
  readonly #groups: readonly string[];
  readonly #hasOneGroup: boolean;
  /** The event name of the last promotion since the first fault. */
  #promotion: string | undefined;

  constructor(run: Run, leaderEvents: readonly string[]) {
    const { protocol, world } = run.scenario;
    const partitions = protocol.partitions?.names(world.options) ?? [];
    // A controller assigns a leader to each data partition. Any other event is about the part that emits it.
    const isAssignment = (name: string): boolean => withinPart(name) === ASSIGNED;
    this.#run = run;
    this.#groups = leaderEvents.flatMap((name) => (isAssignment(name) ? partitions : partOf(name)));
    this.#hasOneGroup = new Set(leaderEvents.map(partOf)).size === 1 && !leaderEvents.some(isAssignment);
  }

  event({ kind, id }: TraceEvent): void {
    if (kind !== "fault") return;

    for (const group of this.#groups) {
      if (this.#firstLeaders.has(group)) continue;
      const part = group === "" ? undefined : group;
      const leader = this.#run.world.nodes.find((node) => node.isUp && leads(node.standing(part).role));
      if (leader !== undefined) this.#firstLeaders.set(group, { event: id, leader: leader.id });
    }
  }

  /** Sets `failover.time` to the longest failover. One that is still in progress counts until the end of the run. */
  end(): void {
    const { world, scenario } = this.#run;
    const { fold } = this.#run.observer(observeMetrics);
    const { record } = fold.clients;
    const changes = record.leaders.filter(({ name }) => isDataLeadership(scenario.protocol, name));
    const faults = record.faults.effective.map((fault) => this.#withGroups(fault, changes));
    const recoveryNs = recoveryTimeOf(scenario.protocol, scenario.world.options ?? {});
    const facts = { log: record.operations, faults, changes, recoveryNs, hasOneGroup: this.#hasOneGroup };

    const lastLeaders = this.#leadersAt(Infinity, changes);
    const isLeaderStopped = (group: string): boolean => !world.node(world.endpoint(lastLeaders.get(group)!)).isRunning;
    const longestNs = longestFailoverNs(facts);
    const open = openFailover(facts, isLeaderStopped);
    if (open === undefined) {
      fold.set(FAILOVER_TIME, longestNs);
    } else {
      const atLeastNs = Math.max(world.now - open.fromNs, longestNs ?? 0);
      fold.set(FAILOVER_TIME, atLeastNs, "no new leader had taken over when the run ended");
    }

    const firstFault = faults[0]?.event ?? Infinity;
    const laterChanges = changes.filter(({ event }) => event > firstFault);
    this.#promotion = laterChanges.findLast(({ isElection }) => !isElection)?.name;
    const hasOnlyPromotions = this.#promotion !== undefined && !laterChanges.some(({ isElection }) => isElection);
    if (hasOnlyPromotions && longestNs !== null) this.#warnOfElectionMetrics();
  }

  /** `leader.changes` does not count promotions. If it is requested, a remark names the metric that does. */
  remarks(): Remark[] {
    if (this.#promotion === undefined || !this.#isRequested("leader.changes")) return [];

    const metrics = Object.entries(this.#run.scenario.protocol.metrics ?? {});
    const counter = metrics.find(([, { event }]) => event === this.#promotion);
    return [remark("meaning.promotions", counter === undefined ? FAILOVER_TIME : `${counter[0]}.count`)];
  }

  /** By group: the leader just after an event. */
  #leadersAt(at: number, changes: readonly LeaderChange[]): Map<string, string> {
    const leaders = new Map<string, string>();
    for (const [group, { event, leader }] of this.#firstLeaders) {
      if (event <= at) leaders.set(group, leader);
    }
    for (const { group, event, leader } of changes) {
      if (event <= at) leaders.set(group, leader);
    }
    return leaders;
  }

  #withGroups(fault: FaultSpan, changes: readonly LeaderChange[]): LeaderFault {
    const { config } = this.#run.world;
    const affected: string[] = [];
    const deposed: string[] = [];
    for (const [group, leader] of this.#leadersAt(fault.event, changes)) {
      if (!affectsLeader(fault, leader, config.nodes)) continue;
      affected.push(group);
      if (deposesLeader(fault, leader, config)) deposed.push(group);
    }
    return { ...fault, groups: affected, deposes: deposed };
  }

  /** The failover needed no election, so each election time that the user asked for gets a caveat. */
  #warnOfElectionMetrics(): void {
    const { fold } = this.#run.observer(observeMetrics);
    const values = fold.elections.values(this.#run.world.now);
    const why = `it covers only the elections of an inner part, and not the failover; use ${FAILOVER_TIME}`;
    for (const name of Object.keys(electionMetrics).filter(isElectionTime)) {
      if (this.#isRequested(name) && values[name] !== null) fold.set(name, values[name]!, why);
    }
  }

  #isRequested(metric: string): boolean {
    const { scenario, options } = this.#run;
    return checksMetric(scenario, metric) || options.measure?.includes(metric) === true;
  }
}

/** A protocol may show any value as its role. */
const leads = (role: unknown): boolean => typeof role === "string" && isLeading(role);

/** An operator's command counts as affecting every leader. */
const isCommand = ({ data }: FaultSpan): boolean => data["command"] !== undefined;

/** Whether a fault targets the leader. A partition does so unless the leader is on the strictly largest side. */
function affectsLeader(fault: FaultSpan, leader: string, nodes: readonly string[]): boolean {
  const { kind, data, sides } = fault;
  const withoutClients = (side: readonly string[]): string[] => side.filter((name) => nodes.includes(name));

  if (kind === "partition" && data.groups !== undefined) {
    const nodeSides = sides.map(withoutClients);
    const leadersSide = nodeSides.find((side) => side.includes(leader));
    if (leadersSide === undefined) return true;
    return nodeSides.some((side) => side !== leadersSide && side.length >= leadersSide.length);
  }

  if (kind === "block" && data.groups !== undefined) {
    // As in a partition, a leader on the larger side of a block is not affected.
    const [senders = [], receivers = []] = data.groups.map(withoutClients);
    const areReceiversFewer = receivers.length > 0 && receivers.length < senders.length;
    if (areReceiversFewer && !receivers.includes(leader)) return false;
  }
  return isCommand(fault) || sides[0]!.includes(leader);
}

/** Whether it stops the leader, or separates it from half of the nodes, or from half of another role, such as controllers. */
function deposesLeader(fault: FaultSpan, leader: string, { nodes, roles }: Run["world"]["config"]): boolean {
  const { kind, data, sides } = fault;
  if (stopsNodes(kind) || kind === "pause" || kind === "restart" || isCommand(fault)) return true;
  if (kind !== "partition" && kind !== "block") return hasEffect(kind, "partition");

  const farSides = (data.groups ?? sides).filter((side) => !side.includes(leader));
  const unreachable = new Set(farSides.flat());
  // The fault names only the leader's side, and so cuts it off from all others.
  if (unreachable.size === 0) return true;

  const roleOf = (node: string): string | undefined => roles?.[nodes.indexOf(node)];
  const nodesByRole = groupBy(nodes, roleOf);
  nodesByRole.delete(roleOf(leader));
  const isHalfUnreachable = (electorate: readonly string[]): boolean =>
    electorate.filter((node) => unreachable.has(node)).length >= electorate.length / 2;
  return [nodes, ...nodesByRole.values()].some(isHalfUnreachable);
}
