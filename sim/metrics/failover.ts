/**
 * Measures `failover.time`: the time from a fault until another leader or primary of the clients' data takes office.
 *
 * The hard part is to choose the fault. Acknowledged writes are the evidence: a leader that went on serving writes had
 * not failed yet. If the leader's disk becomes slow at 1 s, it crashes at 5 s, and a successor is elected at 6 s, the
 * failover took 1 s. If no write succeeded after the disk became slow, it took 5 s.
 *
 * A group is a set of nodes with its own leader, such as a shard. Events are given by id, and ids grow with time.
 */
import { countBelow } from "../data/count-below.ts";
import type { FaultSpan } from "../record/faults.ts";
import type { LeaderChange } from "../record/leaders.ts";
import type { FateLog } from "../record/operations.ts";
import type { MetricInfo } from "./metric.ts";
import { isReadOnly } from "./operations.ts";

export const FAILOVER_TIME = "failover.time";

export const failoverMetrics: Readonly<Record<string, MetricInfo>> = {
  [FAILOVER_TIME]: {
    unit: "duration",
    ifUnmeasured: "No leader or primary was replaced after a fault.",
    summary:
      "The time from the fault that began a failover until a new leader or primary of the clients' data is elected or " +
      "promoted: the longest in the run. Clients may need more time to find it; " +
      "`unavailable.longest` includes that.",
  },
};

export interface LeaderFault extends FaultSpan {
  /** The groups whose leader it hit. It explains another group's failover only if it stopped all writes. */
  readonly groups: readonly string[];
  /** Those whose leader it stopped, or partitioned from the nodes that could replace it. */
  readonly deposes: readonly string[];
}

export interface FailoverFacts {
  readonly log: FateLog;
  readonly faults: readonly LeaderFault[];
  /** The changes of the leaders that hold the clients' data. */
  readonly changes: readonly LeaderChange[];
  readonly hasOneGroup: boolean;
  /** With several groups, a write does not show which one works, so a fault is forgotten so long after its end. */
  readonly recoveryNs: number;
}

/** Null if no leader was replaced after a fault. */
export function longestFailoverNs(facts: FailoverFacts): number | null {
  const lastChangeByGroup = new Map<string, number>();
  let longestNs: number | null = null;

  for (const change of facts.changes) {
    const previousChange = lastChangeByGroup.get(change.group) ?? -1;
    const cause = causeOf(change, previousChange, facts);
    if (cause !== undefined) longestNs = Math.max(longestNs ?? 0, change.timeNs - cause.fromNs);
    lastChangeByGroup.set(change.group, change.event);
  }
  return longestNs;
}

/** The fault that began a failover. `previousChange` is the event at which the old leader took office. */
function causeOf(change: LeaderChange, previousChange: number, facts: FailoverFacts): LeaderFault | undefined {
  const { log, faults, hasOneGroup, recoveryNs } = facts;
  const servedWriteSince = (event: number): boolean => firstWriteAckAfter(log, event) < change.event;

  const candidates = faults.filter((fault) => {
    const beganUnderOldLeader = previousChange < fault.event && fault.event < change.event;
    if (!beganUnderOldLeader) return false;

    const hadRecovered = hasOneGroup && servedWriteSince(fault.endEvent);
    if (hadRecovered) return false;

    const endedLongAgo = change.timeNs - fault.untilNs > recoveryNs;
    return !endedLongAgo || !servedWriteSince(fault.event);
  });

  // A fault that did not hit this leader counts only if it stopped all writes.
  const onLeader = firstFaultOnLeader(log, candidates, change.group);
  return onLeader ?? candidates.find((fault) => !servedWriteSince(fault.event));
}

/** An active fault that hit a leader which has no successor, and which is down or has acknowledged nothing since. */
export function openFailover(
  { log, faults, changes }: FailoverFacts,
  isDown: (group: string) => boolean,
): FaultSpan | undefined {
  const active = faults.filter(({ untilNs }) => untilNs === Infinity);
  const lastInvocation = log.ids.at(-1) ?? -1;

  for (const [position, fault] of active.entries()) {
    const stoppedAllWrites = lastInvocation > fault.event && firstWriteAckAfter(log, fault.event) === Infinity;

    for (const group of fault.groups) {
      const hasSuccessor = changes.some((change) => change.group === group && change.event > fault.event);
      if (hasSuccessor) continue;
      if (stoppedAllWrites) return fault;
      if (isDown(group) && firstFaultOnLeader(log, active.slice(position), group) === fault) return fault;
    }
  }
  return undefined;
}

/** The first fault on a group's leader, except one that only impaired it while it went on acknowledging writes. */
function firstFaultOnLeader(log: FateLog, faults: readonly LeaderFault[], group: string): LeaderFault | undefined {
  const onLeader = faults.filter(({ groups }) => groups.includes(group));

  return onLeader.find((fault, position) => {
    const nextFault = onLeader[position + 1];
    if (nextFault === undefined || fault.deposes.includes(group)) return true;
    const servedNoWriteBetween = firstWriteAckAfter(log, fault.event) > nextFault.event;
    return servedNoWriteBetween;
  });
}

/** The event that first acknowledged a write which was invoked after the given one, or Infinity. */
function firstWriteAckAfter(log: FateLog, event: number): number {
  let firstAck = Infinity;
  for (let row = countBelow(log.ids, event); row < log.length; row += 1) {
    // A write that was invoked after that acknowledgement cannot have an earlier one.
    if (log.ids[row]! >= firstAck) break;

    const succeededInRun = log.endings[row] === "ok" && !log.late.has(row);
    if (succeededInRun && !isReadOnly(log.names[row]!)) firstAck = Math.min(firstAck, log.endEvents[row]!);
  }
  return firstAck;
}
