/** The names of a mechanism's rounds, and its summary in sentences. */
import { floorsFor, lengthOf } from "../../../metrics/outages/outage.ts";
import { byCount, countOf, formatDuration } from "../../../text/units.ts";
import { causeText, FATE_WORDS } from "../../causes/words.ts";
import { listOf } from "../../value.ts";
import { groupsBy } from "../groups.ts";
import type { Period } from "../model.ts";
import { FEW_MISSING, type CausalMessage, type CausalOperation, type Mechanism } from "./model.ts";

/** More rounds are joined by name. */
const MOST_ROUNDS = 6;
const MOST_NAMED = 5;
/** An operation is never slow in less, unless its timeout is short. */
const LONG_NS = floorsFor(undefined).totalNs;

export interface MessageRound extends Period {
  readonly text: string;
  readonly isMissing: boolean;
  /** If the text counts its messages: when each of them ended. */
  readonly countedEndsNs: readonly number[];
}

/** Consecutive requests of one type, with their replies. */
export function roundsOf(mechanism: Mechanism): MessageRound[] {
  // The round after one that timed out is only context.
  const { cause, timers } = mechanism;
  const isLate = cause?.type === "lateElection";
  const messages = mechanism.messages.filter(({ role }) => !isLate || role !== "round");
  const keyOf = ({ role, name }: CausalMessage): string => `${role === "missing"} ${name}`;
  // A slow message has its name on its arrow.
  const requests = messages.filter(
    ({ replyTo, role, slow }) => replyTo === undefined && role !== "heard" && !isLong(slow),
  );
  const runs: CausalMessage[][] = [];
  for (const one of requests) {
    const isMissing = one.role === "missing";
    const open = runs.findLast(([first]) => (isMissing ? keyOf(first!) === keyOf(one) : first!.role !== "missing"));
    // A timer starts another attempt.
    const isRetry =
      isMissing && timers.some(({ untilNs }) => untilNs > (open?.at(-1)!.fromNs ?? 0) && untilNs <= one.fromNs);
    if (open?.[0]!.name === one.name && !isRetry) open.push(one);
    else runs.push([one]);
  }
  return (runs.length > MOST_ROUNDS ? groupsBy(requests, keyOf).map(([, alike]) => alike) : runs).map((round) => {
    const { name, role, fromNs, absence } = round[0]!;
    const replies = messages.filter(
      ({ replyTo, slow }) => !isLong(slow) && round.some(({ events }) => events[0] === replyTo),
    );
    const isDropped = round.every(({ fate }) => fate === "dropped");
    const isMissing = role === "missing" || isDropped;
    const isFew = isDropped && round.length <= FEW_MISSING;
    const fate =
      isDropped && absence !== "retransmitted"
        ? "dropped"
        : absence === undefined
          ? "undelivered"
          : FATE_WORDS[absence];
    // An operation has only those of some attempts, and others may have been lost in between.
    const isCounted = isMissing && round.length > 1 && cause?.type !== "missing";
    const lack = `${isCounted ? `${round.length} × ` : ""}${name} ${fate}`;
    const firstReply = formatDuration(
      Math.min(...replies.map(({ untilNs }) => untilNs)) - (timers[0]?.fromNs ?? fromNs),
    );
    return {
      text: isMissing ? lack : isLate && replies.length > 0 ? `${name}: first reply after ${firstReply}` : name,
      isMissing,
      countedEndsNs: isCounted ? round.map(({ untilNs }) => untilNs) : [],
      fromNs,
      untilNs: Math.max(
        ...[...round, ...replies].map((one) => (role === "missing" && !isFew ? one.fromNs : one.untilNs)),
      ),
    };
  });
}

/** A healthy operation has a longest hop too, which needs no mark. */
export const isLong = (hop: CausalMessage["slow"]): boolean =>
  hop !== undefined && (hop.isRetransmitted || hop.ns >= LONG_NS);

/** How its one operation ended, without a full stop. */
export const operationText = ({ operations: [operation, missed] }: Mechanism): string | undefined =>
  operation && !missed ? `${operation.client}'s ${operation.text} ${outcomeText(operation)}` : undefined;

export function mechanismText(mechanism: Mechanism, hasOutcome = true): string {
  const { operations, cause, earlier, example } = mechanism;
  const [operation] = operations;
  const outcome = hasOutcome && operationText(mechanism);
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

export function outcomeText({ fate, error, endEvent, sentNs, endNs }: CausalOperation): string {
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

const endsText = (messages: readonly CausalMessage[], side: "from" | "to" = "from"): string => {
  const nodes = [...new Set(messages.map((one) => one[side]))].sort();
  return nodes.length > MOST_NAMED ? countOf(nodes.length, "other node") : listOf(nodes);
};

/** What became of a lost election's requests, if its cause does not say so. */
function denialsText({ messages, event, example = event, cause }: Mechanism): string | undefined {
  if (cause?.type === "lateElection" || cause?.type === "splitVote") return undefined;
  const requests = messages.filter(({ events, replyTo }) => events[0] > example && replyTo === undefined);
  const [first] = requests;
  if (first === undefined) return undefined;
  const replies = messages.filter(({ replyTo }) => requests.some(({ events }) => events[0] === replyTo));
  const clause = (some: CausalMessage[], words: (nodes: string) => string, side?: "to") =>
    some.length === 0 ? [] : words(endsText(some, side));
  const clauses = [
    clause(
      replies.filter(({ grants, fate }) => grants && fate === "delivered"),
      (nodes) => `was granted by ${nodes}`,
    ),
    clause(
      replies.filter(({ grants, fate }) => grants === false && fate === "delivered"),
      (nodes) => `was denied by ${nodes}`,
    ),
    clause(
      requests.filter(({ fate }) => fate === "dropped"),
      (nodes) => `did not reach ${nodes}`,
      "to",
    ),
  ].flat();
  const lost = replies.filter(({ fate }) => fate === "dropped");
  const sentences = [
    clauses.length > 0 && `${first.from}'s ${first.name} ${clauses.join(", and ")}.`,
    lost.length > 0 &&
      `The ${byCount(lost.length, "reply", "replies")} from ${endsText(lost)} did not reach ${first.from}.`,
  ];
  return sentences.filter(Boolean).join(" ") || undefined;
}

/** Says which nodes granted the request that the path ends with, counting the replies that had arrived by then. */
function grantsText({ messages, event }: Mechanism): string | undefined {
  const last = messages.findLast(({ role }) => role === "path");
  const request = messages.find(({ events }) => events[0] === last?.replyTo);
  if (last?.grants !== true || request === undefined) return undefined;
  const granted = messages.filter(
    (one) =>
      one.grants &&
      one.name === last.name &&
      one.fate === "delivered" &&
      one.fromNs >= request.fromNs &&
      one.events[1] <= event,
  );
  return `${endsText(granted)} granted ${last.to}'s ${request.name}.`;
}

/** What the event's handler sent in vain, such as a refutation. */
function lossText({ messages, event, operations, cause, isLostElection }: Mechanism): string | undefined {
  const lost = messages.filter(({ events, fate }) => events[0] > event && fate === "dropped");
  const [first] = lost;
  if (first === undefined || operations.length > 0 || cause !== undefined || isLostElection) return undefined;
  const alike = lost.filter(({ name }) => name === first.name);
  return `${first.from}'s ${first.name} did not reach ${endsText(alike, "to")}.`;
}

function absenceText({ operations: [read, write] }: Mechanism): string | undefined {
  if (read === undefined || write === undefined || write.endNs > read.sentNs) return undefined;
  return `${read.client}'s read missed ${write.client}'s ${write.text}, acknowledged ${formatDuration(read.sentNs - write.endNs)} earlier.`;
}
