/**
 * Which nodes are members, and what counts as a quorum (dissertation §4.1, §4.3).
 *
 * A configuration lists the voters, and the learners, which receive the log but do not vote. During joint consensus it
 * also lists the old voters. `state.configuration` is null until the first change: the scenario's nodes are the voters.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import type { RaftCtx } from "../context.ts";
import type { AppendEntries } from "../messages.ts";
import { entryAt, lastLogIndex, nobody, reachedByMajority } from "../state.ts";
import type { Configuration, State } from "../state.ts";

/** A decision needs a majority of each of these sets. */
export type Quorums = readonly (readonly NodeId[])[];

export type Configured = Pick<State, "configuration" | "configurationIndex">;

export const orInitial = (configuration: Configuration | null, ctx: RaftCtx): Configuration =>
  configuration ?? { voters: ctx.nodes, oldVoters: nobody, learners: nobody, removed: nobody };

export const isJoint = ({ oldVoters }: Configuration): boolean => oldVoters.length > 0;

export const isVoter = ({ voters, oldVoters }: Configuration, node: NodeId): boolean =>
  voters.includes(node) || oldVoters.includes(node);

export const membersOf = ({ voters, oldVoters, learners }: Configuration): NodeId[] => [
  ...new Set([...oldVoters, ...voters, ...learners]),
];

/** The nodes that a leader replicates to. */
export const peersOf = ({ configuration }: State, ctx: RaftCtx): readonly NodeId[] =>
  configuration === null ? ctx.peers : membersOf(configuration).filter((node) => node !== ctx.self);

/** The nodes that a candidate asks for votes. */
export function votingPeersOf({ configuration }: State, ctx: RaftCtx): readonly NodeId[] {
  if (configuration === null) return ctx.peers;
  return membersOf(configuration).filter((node) => node !== ctx.self && isVoter(configuration, node));
}

/** A joint configuration needs separate majorities of the old and the new voters (§4.3). Learners never count. */
export const quorums = (configuration: Configuration): Quorums =>
  isJoint(configuration) ? [configuration.oldVoters, configuration.voters] : [configuration.voters];

/** Whether these nodes can elect a leader. A candidate's own vote counts only if it is a voter (§4.2.2). */
export function isQuorum({ configuration }: State, nodes: readonly NodeId[], ctx: RaftCtx): boolean {
  if (configuration === null) return nodes.length >= ctx.rules.majority(ctx.nodes.length);

  return ctx.rules.electionQuorums(configuration).every((voters) => {
    const votes = nodes.filter((node) => voters.includes(node)).length;
    return votes >= ctx.rules.majority(voters.length);
  });
}

/** Whether this node is the only voter, and so waits for nothing but its own disk. */
export const isAlone = (state: State, ctx: RaftCtx): boolean =>
  votingPeersOf(state, ctx).length === 0 && state.membership === "voter";

/** The highest index or round that a quorum has reached, and at least `floor`. */
export function reachedByQuorum(
  { configuration }: State,
  ofLeader: number,
  ofPeers: Readonly<Record<NodeId, number>>,
  ctx: RaftCtx,
  floor = 0,
): number {
  if (configuration === null) return reachedByMajority(ofLeader, ofPeers, ctx.rules.majority(ctx.nodes.length), floor);

  let reachedByEverySet = Infinity;
  for (const voters of ctx.rules.commitQuorums(configuration, ctx.self)) {
    const highestFirst = voters.map((node) => (node === ctx.self ? ofLeader : (ofPeers[node] ?? 0)));
    highestFirst.sort((a, b) => b - a);
    const majority = ctx.rules.majority(voters.length);
    reachedByEverySet = Math.min(reachedByEverySet, highestFirst[majority - 1] ?? ofLeader);
  }
  return Math.max(floor, reachedByEverySet);
}

/** The last configuration up to an index, which must not be below the snapshot's. */
export function configurationAt({ log, snapshot }: State, index: number): Configured {
  for (let at = index; at > (snapshot?.index ?? 0); at -= 1) {
    const configuration = entryAt(log, at)?.configuration;
    if (configuration !== undefined) return { configuration, configurationIndex: at };
  }
  return { configuration: snapshot?.configuration ?? null, configurationIndex: snapshot?.configurationIndex ?? 0 };
}

/** A node uses the last configuration in its log, committed or not (§4.1). */
export function adoptLatestConfiguration(state: State, ctx: RaftCtx): void {
  Object.assign(state, configurationAt(state, lastLogIndex(state.log)));
  const configuration = orInitial(state.configuration, ctx);
  if (isVoter(configuration, ctx.self)) state.membership = "voter";
  else if (configuration.learners.includes(ctx.self)) state.membership = "learner";
  else state.membership = "none";
}

/** Whether merging a message can have added a configuration, or truncated the current one. */
export function affectsConfiguration(state: State, { prevLogIndex, entries }: AppendEntries): boolean {
  for (let at = 0; at < entries.length; at += 1) {
    if (entries[at]!.configuration !== undefined) return true;
  }
  return state.configurationIndex > prevLogIndex;
}
