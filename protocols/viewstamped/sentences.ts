/**
 * The steps of Viewstamped Replication in words, for the viewer. A handler's sentence says what the node did with its
 * input, and `consequences` adds what followed.
 *
 * Each function gets a step: the node's state `before` and `after` the handler, and helpers. `sent(type)` is the
 * message of that type that it sent, if any, and `to(type)` names its receivers. A falsy result means that there is
 * no sentence.
 */
import type { Handled, NodeId, Request, Sentence, Sentences } from "../../sim/protocol.ts";
import type { Message } from "./messages.ts";
import type { State } from "./state.ts";

type ViewStep = Handled<State, Message>;

const operationRange = (first: number, last: number): string =>
  first === last ? `operation ${last}` : `operations ${first} to ${last}`;

/** The sentence for a message that made the node ask for missing state, or that it ignored for a known reason. */
function whyNotActedOn(
  { self, before, after, isIgnored, sent }: ViewStep,
  { type, view }: Message,
  from: NodeId,
): Sentence {
  if (sent("GetState")) return `${self} learns from ${from}'s ${type} that it has fallen behind.`;
  // A Commit that changes nothing still updates the node's bookkeeping, so `isIgnored` misses it.
  const isUnused = isIgnored || (type === "Commit" && after.commit === before.commit && !sent("PrepareOk"));
  if (!isUnused) return undefined;

  const text = `${self} ignores ${type} from ${from}`;
  if (before.status === "recovering") return `${text}, because it is recovering.`;
  if (view < before.view && type !== "Recovery") {
    return `${text}, because view ${view} is older than its view ${before.view}.`;
  }
  return undefined;
}

/** For the messages that carry log entries. `early` holds those that arrived before their predecessors. */
function logChange(step: ViewStep, m: Message, from: NodeId): Sentence {
  const { self, before, after } = step;
  if (m.type !== "Prepare" && after.lastNormalView > before.lastNormalView) {
    return `${self} takes over the log of view ${m.view} from ${from}.`;
  }
  if (after.log.length > before.log.length) {
    return `${self} appends ${operationRange(before.log.length + 1, after.log.length)} from ${from}, in memory only.`;
  }
  if (after.early.size > before.early.size) {
    return `${self} buffers ${m.type} from ${from}, because it lacks operation ${after.log.length + 1}.`;
  }
  return whyNotActedOn(step, m, from);
}

function onRequest({ self, before, after, reply }: ViewStep, { client, f }: Request): Sentence {
  const request = `${client}'s ${f}`;
  if (reply?.type === "redirect" && !before.isPrimary) {
    const status = { normal: "a backup", "view-change": "in a view change", recovering: "recovering" }[before.status];
    return `${self} cannot serve ${request}, because it is ${status}.`;
  }
  if (after.log.length > before.log.length) return `${self} appends ${request} as operation ${after.log.length}.`;
  return after.collected.length > before.collected.length && `${self} adds ${request} to its next batch.`;
}

function consequences({ before, after, to }: ViewStep): Sentence[] {
  const hasChangedViewOrStatus = after.view !== before.view || after.status !== before.status;
  const commonLength = after.log.commonPrefix(before.log);
  const types = ["Prepare", "PrepareOk", "DoViewChange", "StartView", "GetState"] as const;

  return [
    hasChangedViewOrStatus && after.status === "view-change" && `It starts a change to view ${after.view}.`,
    hasChangedViewOrStatus &&
      after.status === "normal" &&
      `It becomes ${after.isPrimary ? "the primary" : "a backup"} of view ${after.view}.`,
    commonLength < before.log.length && `It removes ${operationRange(commonLength + 1, before.log.length)}.`,
    after.commit > before.commit &&
      `It ${after.isPrimary ? "commits" : "executes"} ${operationRange(before.commit + 1, after.commit)}.`,
    ...types.map((type) => to(type) && `It sends ${type} to ${to(type)}.`),
  ];
}

export const sentences: Sentences<State, Message> = {
  onMessage: {
    Prepare: logChange,
    StartView: logChange,
    NewState: logChange,
    PrepareOk: (step, m, from) =>
      step.isIgnored
        ? whyNotActedOn(step, m, from)
        : `${step.self} records that ${from} has its log up to operation ${m.op}.`,
    Commit: (step, m, from) => whyNotActedOn(step, m, from) || `${step.self} receives a heartbeat from ${from}.`,
    StartViewChange(step, m, from) {
      const { self, after, list } = step;
      if (after.view !== m.view || !(from in after.changing)) return whyNotActedOn(step, m, from);
      return `${self} records that ${list(Object.keys(after.changing))} started the change to view ${m.view}.`;
    },
    DoViewChange(step, m, from) {
      const { self, before, after, list } = step;
      if (after.isPrimary && after.lastNormalView > before.lastNormalView) {
        return `${self} has enough logs with that of ${from}, and selects one of them.`;
      }
      if (after.view !== m.view || !(from in after.votes)) return whyNotActedOn(step, m, from);
      return `${self} has DoViewChange from ${list(Object.keys(after.votes))}, and waits for a majority.`;
    },
    GetState: (step, m, from) =>
      step.sent("NewState")
        ? `${step.self} sends NewState to ${from}, with its log after operation ${m.after}.`
        : whyNotActedOn(step, m, from),
    Recovery(step, m, from) {
      const response = step.sent("RecoveryResponse");
      if (response === undefined) return whyNotActedOn(step, m, from);
      return `${step.self} sends RecoveryResponse to ${from}, with its view${response.log === null ? "" : " and its log"}.`;
    },
    RecoveryResponse({ self, before, after, isIgnored, list, count }) {
      if (isIgnored || before.status !== "recovering") return undefined;
      if (after.status === "normal") {
        return `${self} has recovered, with ${count(after.log.length, "operation")} in its log.`;
      }
      return `${self} has RecoveryResponse from ${list(Object.keys(after.responses))}, and waits for a majority that includes the primary.`;
    },
  },
  onTimer: {
    viewChange: ({ self }) => `${self}'s view-change timer fires.`,
    heartbeat({ self, to }) {
      if (to("Commit")) return `${self} sends Commit to ${to("Commit")} as a heartbeat.`;
      if (to("Recovery")) return `${self} sends Recovery to ${to("Recovery")} again, because it is recovering.`;
      return (
        to("StartViewChange") &&
        `${self} sends StartViewChange to ${to("StartViewChange")} again, because it is in a view change.`
      );
    },
  },
  onRequest,
  onStart: ({ self, to }) =>
    to("Recovery") && `${self} has lost its log, which was in memory only, and sends Recovery to ${to("Recovery")}.`,
  consequences,
  // Marks the replies that count towards a quorum, for diagrams.
  grants: ({ type }) => type === "PrepareOk" || undefined,
};
