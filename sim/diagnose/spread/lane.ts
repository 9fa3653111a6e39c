/** One node's lane in the spread of a write: what it held, which messages changed that, and which it missed. */
import { fateOf } from "../../explain/causes/causes.ts";
import type { Period } from "../../explain/figure/model.ts";
import {
  arrivalOf,
  endsWithout,
  type SpreadChange,
  type SpreadLane,
  type SpreadMessage,
} from "../../explain/spread/model.ts";
import type { MessageFate } from "../../record/causes.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { plain } from "../calls/changes.ts";
import type { HintState, WriteHistory } from "./history.ts";
import { pathsTo, valueIn } from "./holdings.ts";
import { sourceOf } from "./source.ts";
import { describeMessage, messageBehind, sendBehind, type Trail } from "./trail.ts";
import { valuesOn } from "./values.ts";

type Misses = Pick<SpreadLane, "lost" | "areCarriers" | "alsoLost" | "unapplied">;

/** A message to the lane's node. It has no fate if it arrived in time. */
interface Attempt {
  readonly send: TraceEvent;
  readonly fate: MessageFate | undefined;
}

export function laneOf(trail: Trail, node: number): SpreadLane {
  const { history, write, invocation } = trail;
  const changes = changesOf(trail, node);
  const isReplica = history.isReplicaOf(node, write.key);
  const misses = isReplica ? missesOf(trail, node, changes) : noMisses();
  return {
    ...misses,
    node: history.trace.nameOf(node),
    isReplica,
    changes,
    values: valuesOn(history, write.key, node),
    hints: hintsOn(trail, node),
    downtimes: history.record.downtimes[node]!.filter(({ untilNs }) => untilNs > invocation.time),
  };
}

/** The first is no change, but what the node had when the write was invoked. */
function changesOf(trail: Trail, node: number): SpreadChange[] {
  const { history, invocation } = trail;
  const ofNode = trail.changes.filter((change) => change.node === node);

  const before = ofNode.findLast(({ event }) => event < invocation.id);
  const changes: SpreadChange[] = [
    { event: invocation.id, timeNs: before?.timeNs ?? invocation.time, holding: before?.holding ?? "none" },
  ];
  for (const { event, timeNs, holding } of ofNode) {
    if (event <= invocation.id) continue;
    const message = isDecision(trail, event) ? undefined : messageBehind(history, event);
    const isGain = holding !== "none" && changes.at(-1)!.holding === "none";
    const source = message && isGain ? sourceOf(trail, event) : undefined;
    changes.push({ event, timeNs, holding, message, source, isByClient: isClientRequest(history, event) });
  }
  return changes;
}

function isClientRequest({ trace }: WriteHistory, event: number): boolean {
  const { kind, peer } = trace.at(event)!;
  return kind === "deliver" && trace.isClient(peer);
}

/** The first node may apply a write on an acknowledgement, but the write did not come from there. */
function isDecision({ history, origin, carries }: Trail, event: number): boolean {
  if (event !== origin?.event) return false;
  const send = sendBehind(history, event);
  return send !== undefined && !carries(send);
}

const noMisses = (): Misses => ({ lost: [], areCarriers: true, alsoLost: [], unapplied: undefined });

/** Why a replica waited: what was sent to it in the last period in which it lacked the write. */
function missesOf(trail: Trail, node: number, changes: readonly SpreadChange[]): Misses {
  const { history, carries } = trail;
  const { trace } = history;
  const since = changes.findLast(({ holding }) => holding === "none")?.event;
  if (since === undefined) return noMisses();

  const arrival = endsWithout({ changes }) ? undefined : arrivalOf({ changes });
  const until = arrival?.event ?? trace.last;
  const sends = trail.sends.filter(({ id, peer }) => peer === node && since < id && id < until);
  const attempts = sends.map((send): Attempt => ({ send, fate: fateOf(trace, send, until) }));
  // Any link has messages in flight or in a queue, so those explain nothing.
  const failures = attempts.filter(({ fate }) => fate !== undefined && fate !== "late" && fate !== "queued");
  const lostCarriers = failures.filter(({ send }) => carries(send));

  // The message that ended the wait either carried the write, or released one that had arrived earlier.
  const lastSend = arrival && sendBehind(history, arrival.event);
  let unapplied: Attempt | undefined;
  if (lastSend === undefined || !carries(lastSend)) {
    unapplied = attempts.find(({ send, fate }) => fate === undefined && carries(send));
  } else if (trace.isRetransmitted(lastSend, until)) {
    lostCarriers.push({ send: lastSend, fate: "retransmitted" });
  }

  const areCarriers = lostCarriers.length > 0;
  const otherFailures = failures.filter(
    (failure) => !lostCarriers.includes(failure) && couldHaveBrought(trail, failure),
  );
  const describe = ({ send, fate }: Attempt): SpreadMessage => describeMessage(history, send, fate);
  return {
    lost: (areCarriers ? lostCarriers : otherFailures).map(describe),
    areCarriers,
    alsoLost: areCarriers ? otherFailures.map(describe) : [],
    unapplied: unapplied && describeMessage(history, unapplied.send),
  };
}

/** Whether its sender had the write or a newer version, and a message of its type brought either to some node. */
function couldHaveBrought({ spreadingTypes, changes }: Trail, { send, fate }: Attempt): boolean {
  if (fate === "retransmitted" || !spreadingTypes.has(send.name)) return false;

  const sendersLastChange = changes.findLast(({ node, event }) => node === send.node && event < send.id);
  return sendersLastChange !== undefined && sendersLastChange.holding !== "none";
}

/** The first period in which the node kept the write as a hint for another. */
function hintsOn({ history, write, invocation, changes }: Trail, node: number): Period[] {
  const isHintOfWrite = (hint: unknown): boolean => {
    const { key, item } = Object(hint);
    return key === write.key && pathsTo(write.value, valueIn(plain(item), history)).length > 0;
  };
  const hasHint = ({ hints }: HintState): boolean => [...hints.values()].some(isHintOfWrite);

  const states = history.hints[node]!.filter(({ timeNs }) => timeNs >= invocation.time);
  const first = states.findIndex(hasHint);
  if (first < 0) return [];

  // A hint that was made after the last node stored the write did not help it spread.
  const fromNs = states[first]!.timeNs;
  const lastStoredNs = changes.findLast(({ holding }) => holding === "own")?.timeNs ?? 0;
  if (fromNs > lastStoredNs) return [];

  const end = states.slice(first).find((state) => !hasHint(state));
  return [{ fromNs, untilNs: end?.timeNs ?? Infinity }];
}
