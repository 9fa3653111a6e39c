/** The decisions that a variant or a mutant can replace. `splitbrain describe raft rules` prints these comments. */
import type { ClientId, DurationRange, Log, NodeId, Reply, Request } from "../../sim/protocol.ts";
import type { Query } from "../consensus/index.ts";
import type { Options, RaftCtx, Tuning } from "./context.ts";
import type { QuorumPurpose, Quorums } from "./membership/configuration.ts";
import type { AppendEntries, AppendEntriesReply, InstallSnapshot, RequestVote, RequestVoteReply } from "./messages.ts";
import type { Command, Configuration, Entry, MachineData, Snapshot, State } from "./state.ts";

/** Raft always passes a last parameter `state`. It is optional so that a rule can wrap another without passing it on. */
export interface Rules {
  /** The options about the preferred leader and `parallelSync`. Called whenever one of them is read. */
  tuning(options: Options): Tuning;
  // Elections.
  /** How long a node waits for a leader. Called each time the election timer is reset. */
  electionTimeout(options: Options): DurationRange;
  /** The term in which a node campaigns. Called when it starts an election. */
  nextTerm(state: State): number;
  /** The votes that a candidate starts with: its own. Called when it starts an election. */
  firstVotes(state: State, self: NodeId): readonly NodeId[];
  /** Saves the term and the vote, and sends RequestVote. Called once a node has become a candidate. */
  canvass(state: State, ctx: RaftCtx, isTransfer?: boolean): void;
  /** How many of this number of voters are a quorum. The default `isQuorum` calls it for each set of voters. */
  majority(nodes: number): number;
  /** Whether a candidate's log is at least as recent as the voter's `log`. Called for a RequestVote or PreVote. */
  isUpToDate(log: Log<Entry>, lastIndex: number, lastTerm: number, state?: State): boolean;
  /** Whether this node has voted for no other candidate. Called for a RequestVote of the current term. */
  isFreeToVote(state: State, candidate: NodeId): boolean;
  /** The voters so far, with one more. Called on a candidate for each granted vote or pre-vote. */
  countVote(votes: readonly NodeId[], voter: NodeId, state?: State): readonly NodeId[];
  /** Whether a granted vote belongs to this election. Called on a candidate before `countVote`. */
  isVoteForThisTerm(state: State, reply: RequestVoteReply): boolean;
  /** Starts the real election. Called when a quorum has granted pre-votes. */
  afterPreVotes(state: State, ctx: RaftCtx): void;
  /** Does nothing by default. Called when a node refuses a vote, before it replies. */
  afterDenial(ctx: RaftCtx, state?: State): void;
  /** Steps down if the term is higher. Called for each reply to a RequestVote, AppendEntries or snapshot. */
  adoptTermOfReply(state: State, term: number, ctx: RaftCtx): void;
  /** The log with which a new leader starts: all of its own. Called when it wins, before `beginTerm`. */
  logAtElection(state: State): Log<Entry>;
  /** Appends the term's no-op, and sends it. Called once when a node has become leader. */
  beginTerm(state: State, ctx: RaftCtx): void;
  /**
   * Whether these nodes are a quorum. The purpose is `election` after each vote or pre-vote. It is `commit` when the
   * leader checks an entry, a round of heartbeats for reads, or `checkQuorum`. The nodes may include learners. The
   * default needs a `majority` of each of `electionQuorums` or `commitQuorums`. It must have no side effects, because
   * liveness checks call it too.
   */
  isQuorum(state: State, nodes: readonly NodeId[], purpose: QuorumPurpose, ctx: RaftCtx): boolean;
  // Replication.
  /**
   * Appends an entry to the leader's log. Called for every entry that a leader creates: a command, a no-op or a
   * configuration. To add an entry of your own, call this, `replicate` and `requestCommit`.
   */
  appendEntry(state: State, entry: Entry, ctx: RaftCtx): void;
  /** Whether to refuse an AppendEntries because its sender was deposed. Called first for each one. */
  isOfEarlierTerm(state: State, message: AppendEntries): boolean;
  /** Records the leader and resets the election timer. Called for an AppendEntries or snapshot of the current term. */
  follow(state: State, leader: NodeId, ctx: RaftCtx): void;
  /** Whether the log has an entry with this index and term. Called for the previous entry of an AppendEntries. */
  holdsEntry(log: Log<Entry>, index: number, term: number, state?: State): boolean;
  /** The follower's log with the received entries, without those that conflict. Called after `holdsEntry`. */
  mergeEntries(log: Log<Entry>, prevLogIndex: number, entries: readonly Entry[], state?: State): Log<Entry>;
  /** The index that a follower acknowledges. Called when it has accepted an AppendEntries. */
  matchAfter(state: State, message: AppendEntries): number;
  /** The follower's new commit index. Called when it has acknowledged an AppendEntries. */
  commitAfter(state: State, message: AppendEntries): number;
  /** Saves the durable state, and then sends the reply. Called for each reply to RequestVote or AppendEntries. */
  acknowledge(ctx: RaftCtx, to: NodeId, reply: RequestVoteReply | AppendEntriesReply, state?: State): void;
  /** Whether the leader ignores an AppendEntriesReply as too old. Called for each one. */
  isReplyOfEarlierTerm(state: State, reply: AppendEntriesReply): boolean;
  /** A follower's new `matchIndex`. Called on the leader for each reply of the current term. */
  matchAfterReply(known: number, reply: AppendEntriesReply, state?: State): number;
  /** Whether the leader has already reacted to this mismatch. Called for each refused AppendEntries. */
  isOutdated(state: State, refusal: AppendEntriesReply, from: NodeId): boolean;
  /** The last index that counts as replicated on a peer. Called for each peer when the leader tries to commit. */
  heldBy(state: State, peer: NodeId): number;
  /**
   * Whether the leader commits up to this index: only if the entry is of its own term. Called when a quorum has the
   * index. After you have refused, call `requestCommit` to have it checked again.
   */
  mayCommit(state: State, index: number, ctx: RaftCtx): boolean;
  /**
   * Makes the leader try to commit again, once its saved log is on disk. Raft calls it after an append if the leader's
   * own disk can complete the quorum.
   */
  requestCommit(state: State, ctx: RaftCtx): void;
  /**
   * Applies the entries up to `commitIndex`, and replies to their clients. Called on every node whenever that index may
   * have grown, also by a snapshot.
   */
  applyCommitted(state: State, ctx: RaftCtx): void;
  /** The last index of each unacknowledged message to a peer. Called after its reply, if `maxInflight` is set. */
  stillInFlight(state: State, peer: NodeId): readonly number[];
  /** If defined, it is called for each peer in place of sending an empty AppendEntries. */
  heartbeat?(state: State, peer: NodeId, ctx: RaftCtx): void;
  // Snapshots.
  /** The snapshot of what this node has applied. Called by `snapshotEvery` and the command `snapshot`. */
  snapshotOf(state: State, ctx: RaftCtx): Snapshot;
  /** The log without its entries up to an index. Called after a node has taken a snapshot. */
  compact(log: Log<Entry>, index: number, state?: State): Log<Entry>;
  /** Whether a peer's next entry was compacted. Called before each send to it, once the log is compacted. */
  needsSnapshot(state: State, peer: NodeId): boolean;
  /** Whether a follower already has what a snapshot covers. Called for an InstallSnapshot. */
  isSnapshotStale(state: State, message: InstallSnapshot): boolean;
  /** Whether a chunk continues the snapshot that is being received. Called for an InstallSnapshot. */
  isSameSnapshot(state: State, message: InstallSnapshot): boolean;
  /** The entries that a follower keeps. Called when it installs a complete snapshot. */
  logAfterSnapshot(log: Log<Entry>, snapshot: Snapshot, state?: State): Log<Entry>;
  // Membership.
  /** The sets of voters of which an election needs a majority each. The default `isQuorum` calls it. */
  electionQuorums(configuration: Configuration): Quorums;
  /** The sets of voters of which a commit or a read needs a majority each. The default `isQuorum` calls it. */
  commitQuorums(configuration: Configuration, leader: NodeId): Quorums;
  /** Whether a follower must look for the latest configuration again. Called after `mergeEntries`. */
  affectsConfiguration(state: State, message: AppendEntries): boolean;
  /** Whether the leader may append a configuration now. Called while a membership command waits. */
  mayChangeConfiguration(state: State): boolean;
  /** Whether the old and the new voters both have a live majority. Called by `strictReconfigCheck`. */
  keepsLiveQuorum(before: readonly NodeId[], after: readonly NodeId[], live: readonly NodeId[], state?: State): boolean;
  /** Whether this node may start an election. Called at its election timeout, and for a TimeoutNow. */
  mayCampaign(state: State, ctx: RaftCtx): boolean;
  /** Whether a leader steps down because its removal is committed. Called as a membership change advances. */
  mustResign(state: State): boolean;
  /** Whether a former voter must show that it still has its data. Called before it is added again. */
  mustProveIdentity(state: State, node: NodeId): boolean;
  /** Whether to ignore a RequestVote, and its term, because a leader is alive. Called first for each one. */
  ignoresCandidate(state: State, message: RequestVote, from: NodeId, ctx: RaftCtx): boolean;
  // Leadership transfer.
  /** Whether a transfer's target has caught up. Called at the start of a transfer, and after each reply. */
  isReadyToLead(state: State, node: NodeId): boolean;
  /** Starts an election at once, without a pre-vote. Called on a transfer's target for a TimeoutNow. */
  takeOver(state: State, ctx: RaftCtx): void;
  // Clients.
  /** Saves the leader's log, and sends its new entries. Called after a client's command is appended. */
  replicate(state: State, ctx: RaftCtx): void;
  /** Redirects the commands and reads that are waiting. Called when a leader steps down. */
  sendClientsAway(state: State, ctx: RaftCtx): void;
  /** Serves or redirects a read, as the option `reads` says. Called on whichever node receives it. */
  serveRead(state: State, request: Request, ctx: RaftCtx): void;
  /** The round of heartbeats that must confirm a read: the next. Called when the leader queues it without a lease. */
  roundFor(state: State, roundIsUnderWay: boolean): number;
  /** The index that must be applied before a read is answered. Called when the leader queues the read. */
  readIndex(state: State): number;
  /** The latest round of heartbeats that a quorum has acknowledged. Called on the leader while reads wait. */
  confirmedRound(state: State, ctx: RaftCtx): number;
  /** How long a confirmed round allows local reads. Called at each read and round with `reads: lease`. */
  leaseDuration(options: Options): number;
  /** Whether a transfer has ended the leader's lease. Called for each read with `reads: lease`. */
  isLeaseRevoked(state: State): boolean;
  /** Whether a follower may answer a read. Called with `followerReads`, while a read with its index waits. */
  hasApplied(state: State, readIndex: number): boolean;
  /** Forgets a client's cached replies. Called on every node when `sessionTimeout` expires the session. */
  closeSession(state: State, client: ClientId): void;
  // The state machine. `ctx` is optional for replacement rules that wrap these and do not pass it on.
  /** Runs a command through `execute`, unless its session has already. Called for each applied command. */
  applyCommand(state: State, command: Command, ctx?: RaftCtx): Reply | undefined;
  /** Changes the state machine, and returns the reply. Called on every node, once for each command. */
  execute(state: State, command: Command, ctx?: RaftCtx): Reply;
  /** The reply to a read from this node's state machine, without any check. Called once the read is safe to serve. */
  query(state: State, query: Query, ctx?: RaftCtx): Reply;
  /** The state machine's data. Called when a node takes a snapshot. */
  captureMachine(state: State): MachineData;
  /** Replaces the state machine's data. Called when a node installs a snapshot, or restarts with one. */
  restoreMachine(state: State, data: MachineData): void;
}
