/** Conditions on single steps, as in Ongaro's TLA+ specification. Breaking one only rarely breaks Figure 3 as well. */
import type { Invariant, NodeId } from "../../../sim/protocol.ts";
import { entryAt, type Shown } from "../state.ts";
import { nameEntry, newLeader } from "./entries.ts";

export const commitsInOwnTerm: Invariant<Shown, null> = {
  name: "leaders commit in their own term",
  summary: "A leader advances its commit index only to an entry of its own term (§5.4.2).",
  fields: ["commitIndex"],
  begin: () => null,
  onChange(_, node, view) {
    const { role, term, log, commitIndex } = view.shown(node)!;
    if (role !== "leader" || commitIndex <= (view.before(node)?.commitIndex ?? 0)) return undefined;
    const entry = entryAt(log, commitIndex);
    if (entry === undefined || entry.term === term) return undefined;
    const message = `${node}, leader of term ${term}, committed ${nameEntry(commitIndex, entry)} without an entry of its own term`;
    return { message, nodes: [node] };
  },
};

export const followsLeaderOfTerm: Invariant<Shown, Map<number, readonly NodeId[]>> = {
  name: "followers obey their term's leader",
  summary: "A node accepts as its leader only the winner of its current term (§5.1).",
  fields: ["role", "term", "leader"],
  begin: () => new Map(),
  onChange(winners, node, view) {
    const { term, leader } = view.shown(node)!;
    if (newLeader(node, view) !== undefined) winners.set(term, [...(winners.get(term) ?? []), node]);
    if (leader === null || winners.get(term)?.includes(leader) === true) return undefined;
    return { message: `${node} follows ${leader} in term ${term}, which ${leader} has not won`, nodes: [node, leader] };
  },
};

/** A crash may lose a vote that has not left its node, so only votes that a candidate has counted are checked. */
export const votesSurviveRestarts: Invariant<Shown, null> = {
  name: "votes survive restarts",
  summary: "A node that restarts in the same term still has the vote that another node has counted (Figure 2).",
  fields: ["votedFor"],
  begin: () => null,
  onChange(_, node, view) {
    const { term, votedFor, leader } = view.shown(node)!;
    const before = view.before(node);
    if (votedFor !== null || leader !== null || before?.term !== term || before.votedFor === null) return undefined;
    const candidate = view.shown(before.votedFor);
    if (candidate?.term !== term || candidate.role === "preCandidate" || !candidate.votes.includes(node)) {
      return undefined;
    }
    const message = `${node} restarted without its vote in term ${term}, which ${before.votedFor} had counted`;
    return { message, nodes: [node, before.votedFor] };
  },
};
