/**
 * Wording for the cause of a wait, which the report and the replay's heading share. For example: "n2's election timer
 * fired after 300ms. Meanwhile, n1 crashed." A missing message is only reported, and never called the reason.
 */
import type { Absence, Cause, MessageFate, SlowHop, Timeout } from "../../record/causes.ts";
import { capitalized } from "../../text/capitalized.ts";
import { byCount, countOf, formatCount, formatDuration } from "../../text/units.ts";
import { listOf } from "../value.ts";

const MOST_NAMED = 5;

export const FATE_WORDS: Readonly<Record<MessageFate, string>> = {
  blocked: "blocked",
  down: "dropped",
  lost: "dropped",
  paused: "waiting",
  queued: "queued",
  retransmitted: "delayed by TCP retransmissions",
  late: "late",
};

const nodesText = (names: readonly string[]): string =>
  names.length > MOST_NAMED ? countOf(names.length, "node") : listOf(names);

/** Describes the messages of one type that had not arrived when a wait ended. */
function absenceText({ name, fate, count, from, to, lateNs }: Absence): string {
  const isSingle = count === 1;
  const subject = isSingle ? `one ${name}` : `${formatCount(count)} ${name} messages`;
  const receiver = `${nodesText(to)} ${byCount(to.length, "was", "were")}`;

  let detail = "";
  if (fate === "down" || fate === "paused") detail = ` (${receiver} ${fate})`;
  else if (lateNs !== undefined) detail = `${count > 1 ? ", the first" : ""} by ${formatDuration(lateNs)}`;
  return `${subject} from ${nodesText(from)} to ${nodesText(to)} ${isSingle ? "was" : "were"} ${FATE_WORDS[fate]}${detail}`;
}

/** `heard` is the peer's message that set the timer, and `heard.stop` says that this peer then crashed or paused. */
function timeoutText({ node, timer, waitedNs, heard, missing }: Timeout): string {
  const wait = formatDuration(waitedNs);
  const when = heard ? `${wait} after ${heard.name} from ${heard.from}` : `after ${wait}`;
  const fired = `${node}'s ${timer} timer fired ${when}`;
  if (missing?.fate === "late") return `${fired}, and ${absenceText(missing)}.`;
  const stop = heard?.stop === "crash" ? "crashed" : "was paused";
  return `${fired}. Meanwhile, ${missing ? absenceText(missing) : `${heard!.from} ${stop}`}.`;
}

const hopText = ({ name, from, to, ns, isSync }: SlowHop): string =>
  isSync
    ? `a disk sync took ${formatDuration(ns)} on ${from}`
    : `${name === "request" || name === "reply" ? `the ${name}` : name} took ${formatDuration(ns)} from ${from} to ${to}`;

/** Full sentences. `isExample`: it stands for all operations of a disruption. */
export function causeText(cause: Cause, isExample = false): string {
  switch (cause.type) {
    case "timeout":
      return timeoutText(cause);
    case "missing":
      // The drawing shows these messages. They may not be what the operation waited for.
      return "";
    case "slow": {
      const queue = cause.hops.every(({ isQueued }) => isQueued) ? ", including a wait in a queue" : "";
      const how = cause.hops[0]!.isRetransmitted ? ", behind TCP retransmissions" : queue;
      const text = `${cause.hops.map(hopText).join(", and ")}${how}.`;
      return isExample ? `For example, ${text}` : capitalized(text);
    }
    case "lateElection":
      return timeoutText(cause.timeout);
    case "splitVote":
      return `${nodesText(cause.candidates)} split the vote.`;
  }
}
