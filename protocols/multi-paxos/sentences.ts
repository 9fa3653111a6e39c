/**
 * The steps of Multi-Paxos in words, for the viewer. A handler's sentence says what the node did with its input, and
 * `consequences` adds what followed. A falsy sentence is left out. Sections refer to Lamport's "Paxos Made Simple".
 *
 * A step is one handled input, with the node's state `before` and `after` it. `sent(type)` is the first such message
 * that it sent, `to(type)` names the recipients or is "", and `reached(name)` says whether it called `ctx.sometimes`
 * with that name.
 */
import type { Handled, NodeId, Request, Sentence, Sentences } from "../../sim/protocol.ts";
import type { Message } from "./messages.ts";
import type { State } from "./state.ts";

type PaxosStep = Handled<State, Message>;

const slotRange = (first: number, last: number): string =>
  first === last ? `slot ${last}` : `slots ${first} to ${last}`;

function rejection({ self, before, sent }: PaxosStep, m: { type: string; ballot: number }, from: NodeId): Sentence {
  if (!sent("Reject") || m.ballot >= before.promised) return undefined;
  return `${self} rejects ${m.type} from ${from}, because ballot ${m.ballot} is lower than its promised ballot ${before.promised} (§2.2).`;
}

function whyUncounted({ self, before }: PaxosStep, ballot: number, from: NodeId): string {
  if (ballot < before.promised) {
    return `${self} does not count the reply of ${from}, because ballot ${ballot} is lower than its promised ballot ${before.promised}.`;
  }
  return `${self} no longer needs the reply of ${from}.`;
}

const describePromises = ({ self, before, after, list }: PaxosStep): Sentence =>
  after.votes.length > before.votes.length &&
  `${self} now has the promise${after.votes.length > 1 ? "s" : ""} of ${list(after.votes)} for ballot ${after.promised}.`;

function onRequest({ self, before, after, reply }: PaxosStep, { client, f }: Request): Sentence {
  const request = `${client}'s ${f}`;
  if (reply?.type === "redirect") {
    return before.role !== "leader" && `${self} cannot serve ${request}, because it is not the leader.`;
  }
  if (after.reads.length > before.reads.length) {
    return `${self} queues ${request} until it has confirmed that it is up to date.`;
  }
  if (after.collected.length > before.collected.length) return `${self} adds ${request} to its next batch.`;
  return (
    after.lastProposed > before.lastProposed && `${self} receives ${request}, and as the leader skips phase 1 (§3).`
  );
}

function consequences({ before, after, emitted, reached, to }: PaxosStep): Sentence[] {
  // The first slot that this step can have proposed. A new leader starts after the chosen slots.
  const firstNewSlot = (before.role === "leader" ? before.lastProposed : after.log.length) + 1;
  return [
    to("Prepare") && `It starts ballot ${after.promised}, and sends Prepare to ${to("Prepare")} (phase 1a).`,
    before.role !== "follower" && after.role === "follower" && "It becomes a follower.",
    emitted("election.won").length > 0 && `It becomes the leader of ballot ${after.promised}.`,
    after.log.length > before.log.length && `It marks ${slotRange(before.log.length + 1, after.log.length)} as chosen.`,
    reached("value.recovered") && "Phase 1 found accepted values, which may have been chosen (P2c).",
    after.lastProposed >= firstNewSlot &&
      `It proposes ${slotRange(firstNewSlot, after.lastProposed)}${to("Accept") && `, and sends Accept to ${to("Accept")}`} (phase 2a).`,
    to("CatchUp") && `It lacks chosen values, and sends CatchUp to ${to("CatchUp")}.`,
  ];
}

export const sentences: Sentences<State, Message> = {
  onMessage: {
    Prepare(step, m, from) {
      const reply = step.sent("PrepareReply");
      if (reply === undefined) return rejection(step, m, from);
      const values = step.count(reply.accepted.length + reply.chosen.length, "earlier value");
      return `${step.self} promises ${from} to accept no ballot below ${m.ballot}, and reports ${values} (phase 1b).`;
    },
    PrepareReply: (step, m, from) => describePromises(step) || whyUncounted(step, m.ballot, from),
    Accept: (step, m, from) =>
      step.sent("Accepted")
        ? `${step.self} accepts ${from}'s value for slot ${m.slot} in ballot ${m.ballot} (phase 2b).`
        : rejection(step, m, from),
    Accepted(step, { slot, ballot }, from) {
      const earlier = step.before.inFlight.get(slot)?.votes;
      // A slot leaves `inFlight` when this vote completes its quorum, so the votes are then reconstructed.
      const votes = step.after.inFlight.get(slot)?.votes ?? [...(earlier ?? []), from];
      if (earlier === undefined || votes.length === earlier.length) return whyUncounted(step, ballot, from);
      return `${step.self} records that ${step.list(votes)} accepted slot ${slot}.`;
    },
    Reject: ({ self }, { ballot }, from) => `${self} learns that ${from} has promised ballot ${ballot}.`,
    Heartbeat: (step, m, from) =>
      step.sent("HeartbeatReply") ? `${step.self} accepts a heartbeat from ${from}.` : rejection(step, m, from),
    HeartbeatReply: (step, m, from) =>
      step.isIgnored ? whyUncounted(step, m.ballot, from) : `${step.self} receives an acknowledgement from ${from}.`,
    CatchUp({ self, sent }, _, from) {
      const m = sent("Chosen");
      return (
        m && `${self} sends Chosen to ${from}, with the values of ${slotRange(m.from, m.from + m.entries.length - 1)}.`
      );
    },
    Chosen: ({ self, count }, m, from) => `${self} receives ${count(m.entries.length, "chosen value")} from ${from}.`,
  },
  onTimer: {
    election: ({ self }) => `${self}'s election timer fires.`,
    heartbeat: ({ self, to }) =>
      to("Heartbeat") &&
      `${self} sends Heartbeat to ${to("Heartbeat")}${to("Accept") && ", and repeats overdue proposals"}.`,
  },
  onRequest,
  onSynced: ({ self, before, isIgnored }) =>
    !isIgnored &&
    `${self} completes a disk sync, and counts its own ${before.role === "candidate" ? "promise" : "acceptance"}.`,
  consequences,
  // Whether a reply grants or denies its request. Undefined for other messages.
  grants({ type }) {
    if (type === "Reject") return false;
    return type === "PrepareReply" || type === "Accepted" ? true : undefined;
  },
};
