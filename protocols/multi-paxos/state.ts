/** Every node is an acceptor, a learner and, at times, the proposer. */
import { Log, SortedMap } from "../../sim/protocol.ts";
import type { NodeId, Request } from "../../sim/protocol.ts";
import { noRequests, noSessions, type Batch as Command, type Replica, type Takeover } from "../consensus/index.ts";

export type { Command };

/** A value for one slot. `term` is its ballot, under the name that the replay knows. A null command is a no-op. */
export interface Proposal {
  readonly term: number;
  readonly command: Command | null;
}

/** A proposal of this leader that is not in its log yet. */
export interface InFlight {
  readonly command: Command | null;
  readonly votes: readonly NodeId[];
  /** The heartbeat round in which it was proposed, and by peer, that of its latest retransmission. */
  readonly round: number;
  readonly resent?: { readonly [peer: NodeId]: number };
}

export interface PendingRead {
  readonly request: Request;
  /** The heartbeat round that must be confirmed first. */
  readonly round: number;
}

export interface State extends Replica, Takeover {
  // Durable.
  /** The acceptor ignores ballots below this one. */
  promised: number;
  /** By slot, the highest-ballot proposal that was accepted. A slot is removed when it enters `log`. */
  accepted: SortedMap<number, Proposal>;
  /** The chosen values of slots 1, 2, …, without gaps. */
  log: Log<Proposal>;

  // Volatile.
  /** A candidate is in phase 1, and a leader has completed it. */
  role: "follower" | "candidate" | "leader";
  /** The leader, if the node knows one. */
  leader: NodeId | null;
  applied: number;

  // On a candidate or leader, whose ballot is `promised`.
  /** The acceptors that have promised. */
  votes: readonly NodeId[];
  /** By slot, the proposal that phase 1 obliges the leader to repeat. */
  reported: SortedMap<number, Proposal>;
  inFlight: SortedMap<number, InFlight>;
  lastProposed: number;
  /** The last slot that an earlier leader may have used. */
  lastRecovered: number;
  /** `lastProposed` at the latest heartbeat. */
  lastAtHeartbeat: number;
  /** The slots up to this one have waited for a whole heartbeat interval, and are retransmitted. */
  lastOverdue: number;
  round: number;
  /** By peer, the latest heartbeat round that it has acknowledged. */
  acknowledged: Record<NodeId, number>;
  /** By peer, the heartbeat round in which it was last sent chosen values. */
  caughtUp: Record<NodeId, number>;
  /** The peers in the order in which they acknowledged the latest round, followed by those that did not. */
  fastest: readonly NodeId[];
  reads: PendingRead[];
}

export const durable = ["promised", "accepted", "log"] as const satisfies readonly (keyof State)[];

export const idleProposer = () => ({
  votes: [],
  reported: SortedMap.of<number, Proposal>(),
  inFlight: SortedMap.of<number, InFlight>(),
  lastProposed: 0,
  lastRecovered: 0,
  lastAtHeartbeat: 0,
  lastOverdue: 0,
  round: 0,
  acknowledged: {},
  caughtUp: {},
  fastest: [],
  reads: [],
});

export const boot = (): State => ({
  promised: 0,
  accepted: SortedMap.of(),
  log: Log.of(),
  role: "follower",
  leader: null,
  applied: 0,
  appliedCommands: 0,
  takeover: "idle",
  ...noSessions(),
  ...noRequests(),
  ...idleProposer(),
});

export interface Shown extends Pick<State, "role" | "leader" | "votes" | "accepted" | "log"> {
  /** The promised ballot. */
  readonly term: number;
  /** How many slots are chosen without a gap: the length of `log`. */
  readonly commitIndex: number;
  /** The highest slot that is chosen or accepted. */
  readonly lastSlot: number;
}

export function inspect({ role, promised, leader, votes, accepted, log }: State): Shown {
  const lastSlot = accepted.last()?.[0] ?? log.length;
  return { role, term: promised, leader, votes, accepted, log, commitIndex: log.length, lastSlot };
}
