/** Bugs in membership changes. */
import { ignoresCandidate } from "../lease.ts";
import type { RaftMutant } from "../mutants.ts";
import type { Configuration } from "../state.ts";
import { isJoint, quorums } from "./configuration.ts";
import { keepsLiveQuorum } from "./live-quorum.ts";
import { mayCampaign } from "./removal.ts";

const union = ({ voters, oldVoters }: Configuration) => [[...new Set([...oldVoters, ...voters])]];
const withLearners = (configuration: Configuration) =>
  quorums(configuration).map((voters) => [...voters, ...configuration.learners]);

export const membershipMutants: { readonly [name: string]: RaftMutant } = {
  "change-before-no-op": {
    summary:
      "A new leader starts a single-server change before it has committed an entry of its own term (the 2015 bug).",
    needs: { membership: "single" },
    rules: { mayChangeConfiguration: (state) => state.configurationIndex <= state.commitIndex },
  },
  "overlapping-changes": {
    summary: "A leader starts a membership change before the previous one is committed, so majorities can be disjoint.",
    rules: { mayChangeConfiguration: (state) => state.termStart <= state.commitIndex },
  },
  "joint-union-majority": {
    summary: "A joint configuration needs one majority of all its voters, instead of one each of the old and the new.",
    needs: { membership: "joint" },
    rules: { electionQuorums: union, commitQuorums: union },
  },
  "joint-commits-with-new": {
    summary: "In a joint configuration, a majority of the new voters alone commits an entry.",
    needs: { membership: "joint" },
    rules: { commitQuorums: ({ voters }) => [voters] },
  },
  "joint-commits-with-old": {
    summary: "In a joint configuration, a majority of the old voters alone commits an entry.",
    needs: { membership: "joint" },
    rules: { commitQuorums: (current) => [isJoint(current) ? current.oldVoters : current.voters] },
  },
  "truncated-configuration-kept": {
    summary: "A follower keeps using a configuration after a new leader has truncated its entry.",
    rules: { affectsConfiguration: (_, { entries }) => entries.some((entry) => entry.configuration !== undefined) },
  },
  "wiped-node-readded": {
    summary:
      "A removed voter is added again with an empty disk, and then votes for a node that lacks committed entries.",
    requires: "a node that loses its disk, which Raft tolerates only if the node stays down",
    rules: { mustProveIdentity: () => false },
  },
  "checks-old-quorum-only": {
    summary: "The strict reconfiguration check counts the current voters' quorum, although the change needs another.",
    requires: "a voter that stays down during addVoter or removeMember",
    rules: { keepsLiveQuorum: (before, _, live) => keepsLiveQuorum(before, before, live) },
  },
  "learners-counted": {
    summary: "Learners count towards the majority that commits an entry.",
    rules: { commitQuorums: withLearners },
  },
  "learner-refuses-to-vote": {
    summary: "A learner ignores vote requests, so one that has missed its promotion can block every election.",
    rules: {
      ignoresCandidate: (state, m, from, ctx) =>
        state.membership === "learner" || ignoresCandidate(state, m, from, ctx),
    },
  },
  "removed-leader-counts-itself": {
    summary: "A leader that is not in the new configuration still counts its own copy of an entry.",
    rules: {
      commitQuorums: (current, leader) => quorums(current).map((voters) => [...new Set([...voters, leader])]),
    },
  },
  "removed-leader-quits-early": {
    summary:
      "A leader retires once it has appended its own removal, although its log may be the only one that can win.",
    rules: {
      mustResign: (state) => state.membership !== "voter",
      mayCampaign: (state, ctx) => state.membership === "voter" && mayCampaign(state, ctx),
    },
  },
  "removed-node-disrupts": {
    summary: "Nodes accept the higher term of a removed candidate, which deposes a working leader.",
    rules: {
      ignoresCandidate: (state, m, from, ctx) => ctx.options.reads === "lease" && ignoresCandidate(state, m, from, ctx),
    },
  },
};
