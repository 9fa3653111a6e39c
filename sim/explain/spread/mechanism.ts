/**
 * Converts a spread (how one write travelled between the replicas) into a `Mechanism` (the messages that led to a
 * step). The replay can then follow its messages as it does those of any other step.
 */
import type { CausalMessage, Mechanism, MechanismQuery } from "../figure/mechanism/model.ts";
import { defeatMessages, type Spread, type SpreadMessage } from "./model.ts";

/** In a large cluster, only the subject's message is on the path, which has arrows. */
function causalMessage(message: SpreadMessage, { subject }: Spread): CausalMessage {
  const { name, from, to, events, fromNs, untilNs, fate, dropped } = message;
  // A spread's message has a `fate` only if it did not arrive in time.
  const deliveredRole = to === subject ? "path" : "round";
  const undroppedFate = fate === undefined ? "delivered" : "inFlight";
  return {
    ...{ name, from, to, events, fromNs, untilNs },
    role: fate === undefined ? deliveredRole : "missing",
    fate: dropped === undefined ? undroppedFate : "dropped",
    absence: fate,
    slow: undefined,
    replyTo: undefined,
    grants: undefined,
  };
}

/** `timeNs` is the step's time, which the axis must include. */
export function spreadMechanism(query: MechanismQuery, spread: Spread, timeNs: number): Mechanism {
  const messages = spread.lanes
    .flatMap(({ changes, lost, unapplied }) => [...changes.map(({ message }) => message), unapplied, ...lost])
    .concat(spread.defeat ? defeatMessages(spread.defeat) : [])
    .concat(spread.read?.responses ?? [])
    .filter((message) => message !== undefined)
    .sort((a, b) => a.events[0] - b.events[0]);
  // One message can bring the winner, and so replace the loser.
  const bySend = new Map(messages.map((message) => [message.events[0], message]));
  return {
    ...query,
    timeNs,
    messages: [...bySend.values()].map((message) => causalMessage(message, spread)),
    syncs: [],
    timers: [],
    cause: undefined,
    isLostElection: false,
    handler: undefined,
    spread: { ...spread, fromNs: Math.min(spread.fromNs, timeNs), untilNs: Math.max(spread.untilNs, timeNs) },
  };
}
