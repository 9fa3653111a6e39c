/**
 * Invariants about configurations, the log entries that list the cluster's members (dissertation §4).
 *
 * Each is checked when one of its `fields` changes on a node. It has nothing to check until the first membership
 * change, when a node starts to show the field that `onceShown` names. A `configurationIndex` of 0 means the initial
 * configuration.
 */
import type { Invariant, NodeId, View } from "../../../sim/protocol.ts";
import { entryAt, termAt } from "../state.ts";
import type { Rules } from "../rules.ts";
import type { Configuration, Shown } from "../state.ts";
import { nameEntry, newLeader } from "./entries.ts";

interface Configurations {
  /** Every index at which some node has had a configuration. */
  readonly indexes: number[];
  /** Those of the indexes whose configuration some node has committed. */
  readonly committed: Set<number>;
}

export const latestConfigurationIsUsed: Invariant<Shown, Configurations> = {
  name: "the latest configuration is used",
  summary: "A node uses the last configuration in its log, or else the one in its snapshot (dissertation §4.1).",
  fields: ["log", "commitIndex"],
  onceShown: "configurationIndex",
  begin: () => ({ indexes: [], committed: new Set() }),
  onChange({ indexes, committed }, node, view) {
    const { log, commitIndex, configurationIndex = 0 } = view.shown(node)!;
    if (configurationIndex > 0 && !indexes.includes(configurationIndex)) indexes.push(configurationIndex);

    let latest = 0;
    for (const index of indexes) {
      // A compacted entry cannot be read, but a snapshot covers only committed entries.
      const isCompacted = index <= log.base;
      const hasConfiguration = isCompacted ? committed.has(index) : entryAt(log, index)?.configuration !== undefined;
      if (!hasConfiguration) continue;
      if (index <= commitIndex) committed.add(index);
      latest = Math.max(latest, index);
    }
    if (latest === configurationIndex) return undefined;
    const name = (index: number): string => (index === 0 ? "the initial configuration" : `that of ${nameEntry(index)}`);
    const message = `${node} uses the wrong configuration: ${name(configurationIndex)} instead of ${name(latest)}`;
    return { message, nodes: [node] };
  },
};

export const oneChangeAtATime: Invariant<Shown, null> = {
  name: "one membership change at a time",
  summary: "A leader appends a configuration only after the previous one is committed (dissertation §4.1).",
  fields: ["log"],
  onceShown: "configurationIndex",
  begin: () => null,
  onChange(_, node, view) {
    const { role, log, commitIndex, configurationIndex } = view.shown(node)!;
    if (configurationIndex === undefined || role !== "leader") return undefined;
    const hasNewConfiguration = configurationIndex !== view.before(node)?.configurationIndex;
    if (!hasNewConfiguration) return undefined;

    // No uncommitted entry before it may be a configuration.
    for (let index = configurationIndex - 1; index > commitIndex; index -= 1) {
      if (entryAt(log, index)?.configuration === undefined) continue;
      const message =
        `${node} appended a configuration as ${nameEntry(configurationIndex)} ` +
        `before the one in ${nameEntry(index)} was committed`;
      return { message, nodes: [node] };
    }
    return undefined;
  },
};

type QuorumRules = Pick<Rules, "majority" | "electionQuorums" | "commitQuorums">;

/** Written here again, so that a bug in Raft's own rules does not also change the invariant. */
const oldAndNew = ({ voters, oldVoters }: Configuration) => (oldVoters.length > 0 ? [voters, oldVoters] : [voters]);
const MAJORITIES: QuorumRules = {
  majority: (nodes) => Math.floor(nodes / 2) + 1,
  electionQuorums: oldAndNew,
  commitQuorums: oldAndNew,
};

const decisionsFollow = (rules: QuorumRules): Invariant<Shown, null> => ({
  name: "decisions have a quorum",
  summary:
    "Elections and commits need a majority of the voters, and in a joint configuration one of the old voters too (dissertation §4.3).",
  fields: ["role", "commitIndex"],
  onceShown: "voters",
  begin: () => null,
  onChange(_, node, view) {
    const now = view.shown(node)!;
    // The handler that commits one configuration may append the next, so the earlier one decided.
    const before = view.before(node);
    if (now.voters === undefined || before?.voters === undefined) return undefined;

    const isElection = newLeader(node, view) !== undefined;
    const wasLeaderOfTerm = before.role === "leader" && before.term === now.term;
    const isCommit = wasLeaderOfTerm && now.commitIndex > before.commitIndex;
    if (!isElection && !isCommit) return undefined;
    const agrees = (voter: NodeId): boolean =>
      isElection ? now.votes.includes(voter) : mayHaveAcknowledged(voter, now, view);

    const { oldVoters = [], learners = [] } = before;
    const configuration = { voters: before.voters, oldVoters, learners, removed: [] };
    const sets = isElection ? rules.electionQuorums(configuration) : rules.commitQuorums(configuration, node);
    const unmet = sets.find((voters) => voters.filter(agrees).length < rules.majority(voters.length));
    if (unmet === undefined) return undefined;

    const decision = isElection ? `was elected in term ${now.term}` : `committed ${nameEntry(now.commitIndex)}`;
    return { message: `${node} ${decision} without a majority of ${unmet.join(", ")}`, nodes: [node] };
  },
});

export const decisionsHaveAQuorum: Invariant<Shown, null> = {
  ...decisionsFollow(MAJORITIES),
  followsRules: {
    names: ["isQuorum", "majority", "electionQuorums", "commitQuorums"],
    // A variant's `isQuorum` may read the context, and the state at the moment of the decision. An invariant has neither.
    invariantFor: (rules: Rules, replaced) => (replaced.includes("isQuorum") ? undefined : decisionsFollow(rules)),
  },
};

/** Whether the voter may have acknowledged the entry that the leader has just committed. */
function mayHaveAcknowledged(voter: NodeId, leader: Shown, view: View<Shown>): boolean {
  const peer = view.shown(voter);
  if (peer === undefined) return false;

  // It may have acknowledged the entry and replaced it in a later term, or compacted it since.
  const index = leader.commitIndex;
  if (peer.term > leader.term || index <= peer.log.base) return true;
  return termAt(peer.log, index) === termAt(leader.log, index);
}
