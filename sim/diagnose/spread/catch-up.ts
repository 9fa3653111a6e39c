/**
 * Chooses the write that shows how replicas caught up: the last to arrive of those that a fault held back.
 *
 * An arrival ends a replica's lack of a write. It may bring a newer version in its place.
 */
import { arrivalOf, endsWithout } from "../../explain/spread/model.ts";
import type { CatchUpCourse, NodeArrival, QueryOf, Spread, SpreadQuery } from "../../explain/spread/model.ts";
import type { Write } from "../../record/copies/writes.ts";
import { isOwed } from "./catch-up-times.ts";
import { describeWrite, followWrite } from "./follow.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, originOf } from "./holdings.ts";
import { isSeparated } from "./separation.ts";
import { sourceOf } from "./source.ts";
import { messageBehind, trailOf } from "./trail.ts";

export interface Arrival {
  readonly write: Write;
  readonly node: number;
  readonly replica: string;
  readonly event: number;
  readonly timeNs: number;
  /** False for a newer version. */
  readonly isItself: boolean;
  /** False for an update without an effect, such as a second removal. */
  readonly changesValue: boolean;
}

export function ofCatchUp(history: WriteHistory, query: QueryOf<"catchUp">): Spread | undefined {
  const { replicas, sinceNs, untilNs } = query;
  const owed = history.writes.filter((write) => isOwed(history, write, sinceNs));
  const isAwaited = ({ write, timeNs }: Arrival): boolean => write.ackNs <= sinceNs || timeNs <= untilNs;
  const afterFault = arrivalsOf(history, owed).filter((arrival) => arrival.timeNs > sinceNs && isAwaited(arrival));
  const ofReplicas = afterFault.filter(({ replica }) => replicas.includes(replica));
  const inTime = ofReplicas.filter(({ timeNs }) => timeNs <= untilNs);

  const heldBack = inTime.filter((arrival) => wasHeldBack(history, arrival));
  const toLast = heldBack.filter(({ replica }) => replica === inTime[0]!.replica);
  const spread = followArrival(history, query, [...toLast, ...heldBack, ...inTime]);
  return spread && { ...spread, catchUp: courseOf(history, query, spread, ofReplicas) };
}

/** The latest first. Of one event, the oldest write that it brought itself, and that changed a value. */
export function arrivalsOf(history: WriteHistory, writes: readonly Write[]): Arrival[] {
  const arrivals: Arrival[] = [];
  for (const write of writes) {
    const covering = new Set<number>();
    for (const { node, event, timeNs, holding } of holdingsOf(history, write) ?? []) {
      const isArrival = holding !== "none" && !covering.has(node) && event > write.id;
      if (isArrival && history.isReplicaOf(node, write.key)) {
        const changesValue = history.states.get(write.key)?.some((state) => state.event === event) === true;
        const replica = history.trace.nameOf(node);
        arrivals.push({ write, node, replica, event, timeNs, isItself: holding === "own", changesValue });
      }

      if (holding === "none") covering.delete(node);
      else covering.add(node);
    }
  }

  const rankOf = ({ isItself, changesValue }: Arrival): number => 2 * Number(changesValue) + Number(isItself);
  return arrivals.sort((a, b) => b.event - a.event || rankOf(b) - rankOf(a));
}

/** Follows the first of these arrivals whose replica keeps the write from then on. */
export function followArrival(
  history: WriteHistory,
  query: SpreadQuery,
  arrivals: readonly Arrival[],
): Spread | undefined {
  for (const { write, node, replica, event } of arrivals) {
    const changes = holdingsOf(history, write)!.filter((change) => change.node === node);
    const isLostAgain = changes.some((change) => change.event > event && change.holding === "none");
    const spread = isLostAgain ? undefined : followWrite(history, write, query, { replica });

    const lane = spread?.lanes.find((candidate) => candidate.node === replica);
    if (lane !== undefined && !endsWithout(lane) && arrivalOf(lane)?.event === event) return spread;
  }
  return undefined;
}

function wasHeldBack(history: WriteHistory, { write, node, timeNs }: Arrival): boolean {
  const origin = originOf(holdingsOf(history, write));
  return origin !== undefined && isSeparated(history, [origin.node, node], origin.timeNs, timeNs);
}

/** `arrivals`: all those of the query's replicas since the fault ended, the latest first. */
function courseOf(
  history: WriteHistory,
  { replicas, untilNs }: QueryOf<"catchUp">,
  { subject, lanes }: Spread,
  arrivals: readonly Arrival[],
): CatchUpCourse {
  const arrivalsAt = (name: string): Arrival[] => arrivals.filter(({ replica }) => replica === name);
  const followed = arrivalOf(lanes.find(({ node }) => node === subject)!)!;

  const earlier = arrivalsAt(subject).filter(({ event }) => event < followed.event);
  const oneByEvent = earlier.filter(({ event }, at) => event !== earlier[at - 1]?.event).reverse();

  const last = arrivalsAt(subject)[0]!;
  const isLast = last.event === followed.event;

  // Without `copies`, samples may find a replica caught up while it still lacks a write that loses to its own.
  const isInTime = ({ timeNs }: Arrival): boolean => timeNs <= untilNs;
  const describe = ({ write, replica, event, timeNs }: Arrival): NodeArrival => {
    const source = sourceOf(trailOf(history, write, holdingsOf(history, write)!), event);
    return { node: replica, timeNs, message: messageBehind(history, event), source };
  };
  const others = replicas.filter((name) => name !== subject).flatMap((name) => arrivalsAt(name)[0] ?? []);
  return {
    earlier: oneByEvent.map(describe),
    later: !isLast && isInTime(last) ? { ...describe(last), write: describeWrite(history, last.write) } : undefined,
    others: others.filter(isInTime).map(describe),
  };
}
