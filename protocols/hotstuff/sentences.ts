/**
 * HotStuff's steps in words, for the viewer. A handler's sentence says what the node did with its input, and
 * `consequences` adds what followed. A sentence that is false, empty or undefined is left out.
 *
 * A step is one handled input, with the node's state `before` and `after` it. `sent(type)` is the first such message
 * that it sent, `to(type)` names the recipients or is "", and `reached(name)` says whether it called `ctx.sometimes`
 * with that name. A QC is a quorum certificate, and a block's `justify` is the QC of its parent.
 */
import type { Handled, NodeId, Sentence, Sentences } from "../../sim/protocol.ts";
import { isAfter } from "./blocks.ts";
import type { Message, Propose, Vote } from "./messages.ts";
import { safeNode } from "./safety.ts";
import { termOf, type State } from "./state.ts";

type HotStuffStep = Handled<State, Message>;

/** Says that the node voted for the proposal, or gives the first reason why it did not. */
function propose({ self, before, after, sent, reached }: HotStuffStep, { block }: Propose, from: NodeId): Sentence {
  const proposal = `${from}'s block ${block.id}`;
  const vote = sent("Vote");
  if (vote !== undefined) return vote.block === block.id && `${self} votes for ${proposal}.`;

  const refusal = `${self} does not vote for ${proposal}`;
  if (block.term < termOf(after)) {
    return `${refusal}, because term ${block.term} is older than its term ${termOf(after)}.`;
  }
  if (!after.blocks.has(block.justify.block)) return `${refusal}, because it lacks the parent ${block.justify.block}.`;
  if (reached("lock.refused") && !safeNode(after, block)) {
    return `${refusal}, because it is locked on ${after.lockedQC.block}.`;
  }
  return !isAfter(block, before.lastVote) && `${refusal}, because it has already voted for ${before.lastVote.block}.`;
}

function countVote({ self, before, after, emitted, list }: HotStuffStep, { block }: Vote, from: NodeId): Sentence {
  if (emitted("block.certified").length > 0) {
    return `${self} forms a quorum certificate for ${block} from the votes of ${list([...before.signers, from])}.`;
  }
  if (block !== before.proposal?.id) return `${self} no longer needs the vote of ${from} for ${block}.`;
  return after.signers.length > before.signers.length
    ? `${self} has Vote for ${block} from ${list(after.signers)}.`
    : `${self} does not count the vote of ${from} a second time.`;
}

function consequences({ before, after, emitted, list, count, to }: HotStuffStep): Sentence[] {
  const { proposal, lockedQC } = after;
  const committed = after.committed.slice(before.committed.length);
  const isNewProposal = proposal !== null && proposal.id !== before.proposal?.id;

  return [
    to("Timeout") && `It sends Timeout to ${to("Timeout")}.`,
    termOf(after) > termOf(before) &&
      `It enters term ${termOf(after)}, because ${list(after.highTC.signers)} timed out.`,
    to("NewView") && `It sends NewView to ${to("NewView")}, with its highest certificate.`,
    emitted("election.won").length > 0 && `It becomes the leader of term ${termOf(after)}.`,
    lockedQC.block !== before.lockedQC.block && `It locks ${lockedQC.block}.`,
    committed.length > 0 && `It commits the block${committed.length > 1 ? "s" : ""} ${list(committed)}.`,
    isNewProposal &&
      `It proposes the block ${proposal.id} with ${count(proposal.commands.length, "command")}${proposal.commands.length === 0 ? ", so that earlier blocks can commit" : ""}.`,
    to("Fetch") && `It lacks a certified block, and sends Fetch to ${to("Fetch")}.`,
    to("Result") && `It sends Result to ${to("Result")}.`,
  ];
}

export const sentences: Sentences<State, Message> = {
  onMessage: {
    Submit({ self, before, after, sent }, { command: { client, f } }) {
      if (after.pending.size > before.pending.size) return `${self} adds ${client}'s ${f} to its pending commands.`;
      return sent("Result") && `${self} has already applied ${client}'s ${f}.`;
    },
    Forward: ({ self, count }, m, from) =>
      `${self} receives ${count(m.commands.length, "pending command")} from ${from}.`,
    Propose: propose,
    Vote: countVote,
    Timeout: ({ self }, { term }, from) => `${self} learns that ${from} has timed out in term ${term}.`,
    NewView: ({ self }, { qc }, from) => `${self} learns that ${from}'s highest certificate is for ${qc.block}.`,
    Status: ({ self }, { qc }, from) => `${self} learns that ${from}'s highest certificate is for ${qc.block}.`,
    Blocks: ({ self, count }, m, from) => `${self} receives ${count(m.blocks.length, "block")} from ${from}.`,
  },
  onTimer: {
    view: ({ self, before }) => `${self}'s view timer fires in term ${termOf(before)}.`,
    heartbeat({ self, before, sent, to }) {
      if (to("Status")) return `${self} sends Status to ${to("Status")} as a heartbeat.`;
      const isRepeated = before.proposal !== null && sent("Propose")?.block.id === before.proposal.id;
      return isRepeated && `${self} still lacks a quorum of votes, and sends Propose to ${to("Propose")} again.`;
    },
  },
  consequences,
  // A Vote grants the request that it answers. No message denies one.
  grants: ({ type }) => type === "Vote" || undefined,
};
