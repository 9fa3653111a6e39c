/**
 * The text for a *mechanism*: the messages, syncs and timers that led to one event (`select.ts`). This file labels
 * its rounds for the diagram, and summarizes it in sentences. A *round* is consecutive requests of one type, with
 * their replies. Missing messages form separate rounds.
 *
 * A message has:
 * - `role`: "path" if it is in the chain of causes, "heard" if it set the timer that fired, "missing" if it was
 *   awaited and did not arrive in time, and "round" if it is only context;
 * - `events`: the ids of its send and of its delivery or drop. Ids grow with time;
 * - `replyTo`: the id of its request's send, if it is a reply;
 * - `fate`: whether it was delivered or dropped. `absence` says why a missing one had not arrived.
 *
 * `operations` has the explained operation. For a stale read, the write that it missed follows.
 */
import { floorsFor, lengthOf } from "../../../metrics/outages/outage.ts";
import { byCount, countOf, formatDuration } from "../../../text/units.ts";
import { causeText, FATE_WORDS } from "../../causes/words.ts";
import { listOf } from "../../value.ts";
import { groupsBy } from "../groups.ts";
import type { Period } from "../model.ts";
import { FEW_MISSING, type CausalMessage, type CausalOperation, type Mechanism } from "./model.ts";

/** With more rounds than this, all requests of one type become one round. */
const MOST_ROUNDS = 6;
const MOST_NAMED = 5;
/** A wait shorter than this is not called slow. It is the default threshold for an outage. */
const LONG_NS = floorsFor(undefined).totalNs;

export interface MessageRound extends Period {
  readonly text: string;
  readonly isMissing: boolean;
  /** If the text counts its messages: when each of them ended. */
  readonly countedEndsNs: readonly number[];
}

/** The mechanism's rounds, each with its label and period. */
export function roundsOf(mechanism: Mechanism): MessageRound[] {
  // In a late election, the messages of later attempts are only context, and get no label.
  const isLateElection = mechanism.cause?.type === "lateElection";
  const messages = mechanism.messages.filter(({ role }) => !isLateElection || role !== "round");

  // A slow message gets a label on its own arrow, so it belongs to no round.
  const unmarked = messages.filter(({ slow }) => !isLong(slow));
  const requests = unmarked.filter(({ replyTo, role }) => replyTo === undefined && role !== "heard");
  return groupRequests(requests, mechanism.timers).map((round) => {
    const replies = unmarked.filter(({ replyTo }) => round.some(({ events }) => events[0] === replyTo));
    return describeRound(round, replies, mechanism);
  });
}

/** Groups requests into rounds. If that makes too many, all those of one type form one round. */
function groupRequests(requests: readonly CausalMessage[], timers: Mechanism["timers"]): CausalMessage[][] {
  const keyOf = ({ role, name }: CausalMessage): string => `${role === "missing"} ${name}`;
  const rounds: CausalMessage[][] = [];
  for (const request of requests) {
    // The round that this request may join: for a missing one, the last missing round of its type. For any other,
    // the last round that is not missing.
    const isMissing = request.role === "missing";
    const latestRound = rounds.findLast(([first]) =>
      isMissing ? keyOf(first!) === keyOf(request) : first!.role !== "missing",
    );

    // A timer starts another attempt.
    const previousNs = latestRound?.at(-1)!.fromNs ?? 0;
    const isRetry = isMissing && timers.some(({ untilNs }) => untilNs > previousNs && untilNs <= request.fromNs);
    if (latestRound?.[0]!.name === request.name && !isRetry) latestRound.push(request);
    else rounds.push([request]);
  }
  return rounds.length > MOST_ROUNDS ? groupsBy(requests, keyOf).map(([, sameType]) => sameType) : rounds;
}

/** Labels a round, as in `3 × AppendEntries dropped`, and finds its period. */
function describeRound(
  requests: CausalMessage[],
  replies: CausalMessage[],
  { cause, timers }: Mechanism,
): MessageRound {
  const { name, role, fromNs, absence } = requests[0]!;
  const isDropped = requests.every(({ fate }) => fate === "dropped");
  const isMissing = role === "missing" || isDropped;
  // If the cause is of type "missing", only some attempts' messages were selected, so a count could be too low.
  const isCounted = isMissing && requests.length > 1 && cause?.type !== "missing";

  let text = name;
  if (isMissing) {
    const absenceWords = absence === undefined ? "undelivered" : FATE_WORDS[absence];
    const fate = isDropped && absence !== "retransmitted" ? "dropped" : absenceWords;
    text = `${isCounted ? `${requests.length} × ` : ""}${name} ${fate}`;
  } else if (cause?.type === "lateElection" && replies.length > 0) {
    const firstReplyNs = Math.min(...replies.map(({ untilNs }) => untilNs));
    text = `${name}: first reply after ${formatDuration(firstReplyNs - (timers[0]?.fromNs ?? fromNs))}`;
  }

  // A missing round ends with its last send, unless it consists of a few dropped messages.
  const isFewDrops = isDropped && requests.length <= FEW_MISSING;
  const endsAtSend = role === "missing" && !isFewDrops;
  const endsNs = [...requests, ...replies].map((message) => (endsAtSend ? message.fromNs : message.untilNs));
  const countedEndsNs = isCounted ? requests.map(({ untilNs }) => untilNs) : [];
  return { text, isMissing, countedEndsNs, fromNs, untilNs: Math.max(...endsNs) };
}

/** Whether a hop is slow enough to mark. A healthy operation has a longest hop too, which needs no mark. */
export const isLong = (hop: CausalMessage["slow"]): boolean =>
  hop !== undefined && (hop.isRetransmitted || hop.ns >= LONG_NS);

/** How the explained operation ended, without a full stop. Undefined for a stale read, or if there is no operation. */
export const operationText = ({ operations: [operation, missed] }: Mechanism): string | undefined =>
  operation && !missed ? `${operation.client}'s ${operation.text} ${outcomeText(operation)}` : undefined;

/** The mechanism in full sentences. With `hasOutcome`, it starts with how the operation ended. */
export function mechanismText(mechanism: Mechanism, hasOutcome = true): string {
  const { operations, cause, earlier, example } = mechanism;
  const [operation] = operations;
  const outcome = hasOutcome && operationText(mechanism);
  // The longest hops of an operation that was fast enough explain nothing.
  const isQuick = cause?.type === "slow" && !example && operation!.endNs - operation!.sentNs < LONG_NS;
  return [
    outcome && `${outcome}.`,
    earlier && causeText(earlier),
    cause && !isQuick && causeText(cause),
    syncText(mechanism),
    mechanism.isLostElection ? denialsText(mechanism) : grantsText(mechanism),
    lossText(mechanism),
    absenceText(mechanism),
  ]
    .filter(Boolean)
    .join(" ");
}

/** Such as `took 12ms`, or `timed out after 1s`. */
export function outcomeText(
  operation: Pick<CausalOperation, "fate" | "error" | "endEvent" | "sentNs" | "endNs">,
): string {
  const { fate, error, endEvent, sentNs, endNs } = operation;
  const time = formatDuration(endNs - sentNs);
  if (endEvent < 0 || error === "end of run" || fate === "inFlight") return "was pending at the end";
  if (fate === "failed") return `failed after ${time}${error ? ` (${error})` : ""}`;
  if (fate !== "timedOut") return error ? `was refused after ${time} (${error})` : `took ${time}`;
  return !error || error === "timeout" ? `timed out after ${time}` : `had an unknown outcome after ${time} (${error})`;
}

/** The longest sync that was waited for, unless the cause names one. */
function syncText({ syncs, cause }: Mechanism): string | undefined {
  if (cause?.type === "slow" && cause.hops.some(({ isSync }) => isSync)) return undefined;
  const [longest] = syncs.filter(({ isAwaited }) => isAwaited).sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined || lengthOf(longest) < LONG_NS) return undefined;
  return `${longest.node} waited ${formatDuration(lengthOf(longest))} for a disk sync.`;
}

/** The senders or the receivers of some messages, by name or as a count. */
const endpointsText = (messages: readonly CausalMessage[], side: "from" | "to" = "from"): string => {
  const nodes = [...new Set(messages.map((message) => message[side]))].sort();
  return nodes.length > MOST_NAMED ? countOf(nodes.length, "other node") : listOf(nodes);
};

/** What became of a lost election's requests, if its cause does not say so. */
function denialsText({ messages, event, example = event, cause }: Mechanism): string | undefined {
  if (cause?.type === "lateElection" || cause?.type === "splitVote") return undefined;

  const requests = messages.filter(({ events, replyTo }) => events[0] > example && replyTo === undefined);
  const [first] = requests;
  if (first === undefined) return undefined;
  const replies = messages.filter(({ replyTo }) => requests.some(({ events }) => events[0] === replyTo));

  const delivered = replies.filter(({ fate }) => fate === "delivered");
  const granted = delivered.filter(({ grants }) => grants);
  const denied = delivered.filter(({ grants }) => grants === false);
  const dropped = requests.filter(({ fate }) => fate === "dropped");

  const clauses: string[] = [];
  if (granted.length > 0) clauses.push(`was granted by ${endpointsText(granted)}`);
  if (denied.length > 0) clauses.push(`was denied by ${endpointsText(denied)}`);
  if (dropped.length > 0) clauses.push(`did not reach ${endpointsText(dropped, "to")}`);

  const lost = replies.filter(({ fate }) => fate === "dropped");
  const sentences = [
    clauses.length > 0 && `${first.from}'s ${first.name} ${clauses.join(", and ")}.`,
    lost.length > 0 &&
      `The ${byCount(lost.length, "reply", "replies")} from ${endpointsText(lost)} did not reach ${first.from}.`,
  ];
  return sentences.filter(Boolean).join(" ") || undefined;
}

/** Such as "n2 and n3 granted n1's RequestVote", if the path ends with a grant. Later replies are not counted. */
function grantsText({ messages, event, isWonElection }: Mechanism): string | undefined {
  const last = messages.findLast(({ role }) => role === "path");
  const request = messages.find(({ events }) => events[0] === last?.replyTo);
  if (last?.grants !== true || request === undefined) return undefined;

  const granted = messages
    .filter(({ grants, name, fate }) => grants && name === last.name && fate === "delivered")
    .filter(({ fromNs, events }) => fromNs >= request.fromNs && events[1] <= event);
  return `${endpointsText(granted)} ${isWonElection ? "granted" : "accepted"} ${last.to}'s ${request.name}.`;
}

/** What the event's handler sent and the network dropped, such as a node's refutation of a suspicion. */
function lossText({ messages, event, operations, cause, isLostElection }: Mechanism): string | undefined {
  const lost = messages.filter(({ events, fate }) => events[0] > event && fate === "dropped");
  const [first] = lost;
  if (first === undefined) return undefined;
  if (operations.length > 0 || cause !== undefined || isLostElection) return undefined;

  const alike = lost.filter(({ name }) => name === first.name);
  return `${first.from}'s ${first.name} did not reach ${endpointsText(alike, "to")}.`;
}

/** For a stale read: the write that it missed, if that was acknowledged before the read began. */
function absenceText({ operations: [read, write] }: Mechanism): string | undefined {
  if (read === undefined || write === undefined || write.endNs > read.sentNs) return undefined;
  return `${read.client}'s read missed ${write.client}'s ${write.text}, acknowledged ${formatDuration(read.sentNs - write.endNs)} earlier.`;
}
