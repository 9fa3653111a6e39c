/**
 * Describes each step of Raft in a sentence, for the viewer: "n2 votes for n1 in term 3 (§5.2)."
 *
 * A step is one call of a handler. It has the node's state `before` and `after`, and says what the handler did:
 * `sent(type)` is such a message, `to(type)` lists its receivers, `emitted(name)` has the events, and `reached(name)`
 * tells whether it called `ctx.sometimes`. A falsy result means no sentence. Plain § numbers are the Raft paper's.
 */
import type { Handled, NodeId, Request, Sentence, Sentences } from "../../sim/protocol.ts";
import type { Options } from "./context.ts";
import { isUpToDate } from "./election.ts";
import type {
  AppendEntries,
  AppendEntriesReply,
  InstallSnapshot,
  Message,
  PreVote,
  PreVoteReply,
  RequestVote,
  RequestVoteReply,
} from "./messages.ts";
import { lastLogIndex, termAt, type State } from "./state.ts";

type RaftStep = Handled<State, Message, Options>;

const entryRange = (first: number, last: number): string =>
  first === last ? `entry ${last}` : `entries ${first} to ${last}`;

function requestVote(step: RaftStep, m: RequestVote, from: NodeId): Sentence {
  const { self, after } = step;
  const reply = step.sent("RequestVoteReply");
  if (reply === undefined) {
    if (!step.reached("vote.ignored")) return false;
    return `${self} disregards the candidate ${from}, to protect a current leader (dissertation §4.2.3).`;
  }
  if (reply.voteGranted) return `${self} votes for ${from} in term ${reply.term} (§5.2).`;

  const refusal = `${self} refuses ${from} its vote`;
  if (m.term < after.currentTerm) {
    return `${refusal}, because term ${m.term} is older than its term ${after.currentTerm} (§5.1).`;
  }
  if (after.votedFor !== null && after.votedFor !== from) {
    const chosen = after.votedFor === self ? "itself" : after.votedFor;
    return `${refusal}, because it voted for ${chosen} in term ${after.currentTerm} (§5.2).`;
  }
  if (isUpToDate(after.log, m.lastLogIndex, m.lastLogTerm)) return `${refusal}.`;
  return `${refusal}, because its own log is more up to date (§5.4.1).`;
}

function preVote({ self, before, sent }: RaftStep, m: PreVote, from: NodeId): Sentence {
  const reply = sent("PreVoteReply");
  if (reply === undefined) return undefined;
  if (reply.voteGranted) {
    return `${self} grants ${from} a pre-vote for term ${m.term}, which is not binding (dissertation §9.6).`;
  }

  const refusal = `${self} refuses ${from} a pre-vote`;
  if (m.term <= before.currentTerm) return `${refusal}, because it is already in term ${before.currentTerm}.`;
  if (!isUpToDate(before.log, m.lastLogIndex, m.lastLogTerm)) {
    return `${refusal}, because its own log is more up to date (§5.4.1).`;
  }
  if (before.role === "leader") return `${refusal}, because it is the leader (dissertation §9.6).`;
  if (before.leader !== null) return `${refusal}, and still follows ${before.leader} (dissertation §9.6).`;
  return `${refusal}.`;
}

function voteReply(step: RaftStep, m: RequestVoteReply | PreVoteReply, from: NodeId): Sentence {
  const { self, before, after } = step;
  const vote = m.type === "PreVoteReply" ? "pre-vote" : "vote";
  if (!m.voteGranted) return `${self} learns that ${from} refused its ${vote}.`;
  if (step.emitted("election.started").length > 0) return `${self} has enough pre-votes with that of ${from}.`;
  if (after.votes.length > before.votes.length) return `${self} now has the ${vote}s of ${step.list(after.votes)}.`;
  if (before.role !== after.role) return undefined; // `consequences` describes a change of role.

  const notCounted = `${self} does not count the ${vote} of ${from}`;
  if (before.role === "leader") return `${notCounted}, because it is the leader by now.`;
  if (before.role === "follower") return `${notCounted}, because it is a follower by now.`;
  if (before.votes.includes(from)) return `${notCounted} a second time.`;
  return `${notCounted}, which belongs to another election.`;
}

function appendEntries({ self, before, after, sent }: RaftStep, m: AppendEntries, from: NodeId): Sentence {
  const reply = sent("AppendEntriesReply");
  if (reply === undefined) return undefined;
  if (!reply.success) return `${self} rejects AppendEntries from ${from}${whyRejected(before, m)}.`;

  const kept = after.log.commonPrefix(before.log);
  const changes: string[] = [];
  if (kept < before.log.length) changes.push(`removes ${entryRange(kept + 1, before.log.length)}`);
  if (kept < after.log.length) changes.push(`appends ${entryRange(kept + 1, after.log.length)} from ${from}`);
  if (changes.length > 0) return `${self} ${changes.join(" and ")} (§5.3).`;
  if (m.entries.length === 0) return `${self} accepts a heartbeat from ${from} (§5.2).`;
  return `${self} accepts AppendEntries from ${from}, and its log does not change.`;
}

function whyRejected({ currentTerm, log }: State, { term, prevLogIndex, prevLogTerm }: AppendEntries): string {
  if (term < currentTerm) return `, because term ${term} is older than its term ${currentTerm} (§5.1)`;
  if (prevLogIndex > lastLogIndex(log)) return `, because it lacks entry ${prevLogIndex} (§5.3)`;
  const hasConflict = prevLogIndex > log.base && termAt(log, prevLogIndex) !== prevLogTerm;
  if (!hasConflict) return "";
  return `, because its entry ${prevLogIndex} has term ${termAt(log, prevLogIndex)} and not ${prevLogTerm} (§5.3)`;
}

function appendReply({ self, before, after, sent }: RaftStep, m: AppendEntriesReply, from: NodeId): Sentence {
  if (before.role !== "leader") return `${self} does not count the reply of ${from}, because it is not the leader.`;

  if (!m.success) {
    const rejection = `${self} learns that ${from} rejected its request`;
    const retry = sent("AppendEntries");
    const isRetry = retry !== undefined && after.nextIndex[from]! < before.nextIndex[from]!;
    return isRetry ? `${rejection}, and retries from entry ${retry.prevLogIndex + 1} (§5.3).` : `${rejection}.`;
  }

  const match = after.matchIndex[from] ?? 0;
  if (match <= (before.matchIndex[from] ?? 0)) return `${self} receives an acknowledgement from ${from}.`;

  const progress = `${self} records that ${from} has its log up to entry ${match}.`;
  const isUncommitted = match > after.commitIndex && match <= after.log.length;
  if (isUncommitted && termAt(after.log, match) !== after.currentTerm) {
    return `${progress} That entry is from an earlier term, and is not committed yet (§5.4.2).`;
  }
  return progress;
}

function installSnapshot(step: RaftStep, m: InstallSnapshot, from: NodeId): Sentence {
  const snapshot = `${from}'s snapshot up to entry ${m.lastIncludedIndex}`;
  if (step.emitted("snapshot.installed").length > 0) return `${step.self} installs ${snapshot} (§7).`;
  if (step.reached("snapshot.stale")) return `${step.self} does not need ${snapshot} (§7).`;
  const reply = step.sent("InstallSnapshotReply");
  return reply && `${step.self} has ${reply.received} of the ${m.total} items in ${snapshot} (§7).`;
}

function onRequest(step: RaftStep, { client, f }: Request): Sentence {
  const { self, before, after, reply } = step;
  const request = `${client}'s ${f}`;

  if (after.log.length > before.log.length) {
    const peers = step.to("AppendEntries");
    const replication = peers === "" ? "" : `, and sends AppendEntries to ${peers}`;
    return `${self} appends ${request} as entry ${after.log.length}${replication} (§5.3).`;
  }
  if (step.sent("ReadIndex")) {
    return `${self} requests the commit index for ${request} from ${step.to("ReadIndex")} (dissertation §6.4).`;
  }
  if (reply?.type === "redirect") {
    return before.role !== "leader" && `${self} cannot serve ${request}, because it is not the leader (§8).`;
  }
  if (step.reached("command.repeated")) return `${self} has already applied ${request}, and repeats the result (§8).`;
  if (step.reached("read.leased")) return `${self} serves ${request} under its lease (dissertation §6.4.1).`;
  if (after.reads.length > before.reads.length) {
    return `${self} queues ${request} until it has confirmed its leadership and commit index (dissertation §6.4).`;
  }

  const isServedLocally = reply?.type === "ok" && !step.sent("AppendEntries");
  return isServedLocally && `${self} serves ${request} without contacting another node.`;
}

/** The sentences that follow the main one, for changes that any step can cause. */
function consequences(step: RaftStep): Sentence[] {
  const { before, after } = step;
  const term = after.currentTerm;
  const startsElection = step.emitted("election.started").length > 0;
  const adoptsTerm = !startsElection && term > before.currentTerm;
  const becomes = (role: State["role"]): boolean => before.role !== role && after.role === role;
  const voters = step.to("RequestVote");
  const voteRequests = voters === "" ? "" : `, and sends RequestVote to ${voters}`;

  return [
    startsElection && `It becomes a candidate in term ${term}${voteRequests} (§5.2).`,
    adoptsTerm && `It adopts the higher term ${term} (§5.1).`,
    becomes("follower") && "It becomes a follower.",
    becomes("leader") && `It becomes the leader of term ${term} (§5.2).`,
    commitSentence(step),
    ...step.emitted("snapshot.taken").map(({ index }) => `It takes a snapshot up to entry ${index} (§7).`),
  ];
}

function commitSentence({ before, after, emitted }: RaftStep): Sentence {
  if (after.commitIndex <= before.commitIndex) return false;
  const committed = entryRange(before.commitIndex + 1, after.commitIndex);
  if (emitted("entry.committed").length > 0) return `It commits ${committed} (§5.3).`;
  return `It marks ${committed} as committed.`;
}

/** Whether a reply grants its request or refuses it. Undefined for other messages. */
function grants(m: Message): boolean | undefined {
  if ("voteGranted" in m) return m.voteGranted;
  return m.type === "AppendEntriesReply" ? m.success : undefined;
}

export const sentences: Sentences<State, Message, Options> = {
  onMessage: {
    RequestVote: requestVote,
    RequestVoteReply: voteReply,
    PreVote: preVote,
    PreVoteReply: voteReply,
    AppendEntries: appendEntries,
    AppendEntriesReply: appendReply,
    InstallSnapshot: installSnapshot,
    TimeoutNow: ({ self }, _, from) => `${self} receives ${from}'s request to take over (dissertation §3.10).`,
  },
  onTimer: {
    election({ self, before, to }) {
      const outcome = before.role === "candidate" ? ` before it has won term ${before.currentTerm}` : "";
      const preVotes =
        to("PreVote") && ` It keeps its term, and sends PreVote to ${to("PreVote")} (dissertation §9.6).`;
      return `${self}'s election timer fires${outcome}.${preVotes}`;
    },
    heartbeat: ({ self, to }) =>
      to("AppendEntries") && `${self} sends AppendEntries to ${to("AppendEntries")} as a heartbeat (§5.2).`,
    quorum({ self, before, after }) {
      if (before.role !== "leader") return false;
      const quorum = after.role === "leader" ? "a quorum" : "no quorum";
      return `${self} finds that ${quorum} has responded since its last check (dissertation §6.2).`;
    },
  },
  onRequest,
  onStart: ({ self, after, count }) =>
    `${self} starts in term ${after.currentTerm}, with ${count(after.log.length, "entry")} in its log.`,
  consequences,
  grants,
};
