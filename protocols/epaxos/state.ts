/** Each command is decided in its own instance of consensus, which the node that received it coordinates. */
import { SortedMap } from "../../sim/protocol.ts";
import type { NodeId } from "../../sim/protocol.ts";
import { noRequests, noSessions, type Requests, type Sessions } from "../consensus/index.ts";
import type { Command, Deps, Id, KeyIndex } from "./dependencies.ts";

/** What an instance decides. A null command is a no-op. */
export interface Decision {
  readonly command: Command | null;
  readonly deps: Deps;
}

/** What the coordinator first proposed, which is all that the fast path can commit. */
export interface Proposal extends Decision {
  readonly command: Command;
}

export interface Instance extends Decision {
  readonly phase: "initial" | "preaccepted" | "accepted" | "committed";
  /** The promised ballot. 0 belongs to the coordinator. */
  readonly ballot: number;
  /** The ballot of the latest Accept. `acceptedBallot <= ballot`. */
  readonly acceptedBallot: number;
  readonly proposal: Proposal | null;
}

export const NO_OP: Decision = Object.freeze({ command: null, deps: Object.freeze({}) });
const UNKNOWN: Instance = Object.freeze({ phase: "initial", ballot: 0, acceptedBallot: 0, ...NO_OP, proposal: null });

export type Replies<Reply> = { readonly [node: NodeId]: Reply };

/** A conflicting command that is not among a proposal's dependencies, and is not known to depend on it. */
export interface Rival {
  readonly id: Id;
  readonly isCommitted: boolean;
}

/** The recovery of a proposal that may have taken the fast path. */
export interface Validation {
  readonly step: "validate" | "wait";
  readonly proposal: Proposal;
  /** The nodes that replied to Recover first (Q). */
  readonly quorum: readonly NodeId[];
  /** How many of them voted for the proposal unchanged (the size of Rmax). */
  readonly support: number;
  readonly replies: Replies<readonly Rival[]>;
  /** The value that a RecoverOK from outside the quorum has shown to be safe. */
  readonly late: Decision | null;
}

/** What this node waits for while it owns an instance's promised ballot. */
export type Round =
  | { readonly step: "preaccept"; readonly replies: Replies<Deps> }
  | { readonly step: "accept"; readonly replies: Replies<true> }
  | { readonly step: "recover"; readonly replies: Replies<Instance> }
  | Validation;

export interface Submission {
  readonly command: Command;
  /** The first instance that it was proposed in, which names it in events. */
  readonly first: Id;
}

/** An instance as the replay renders it. */
export interface Vertex {
  readonly label: string;
  readonly status: Instance["phase"] | "executed";
  readonly deps: readonly Id[];
  /** Numbers the vertices in the order in which they reached this node. */
  readonly seenAt: number;
  /** How this node committed it, such as `fast`. Empty if it has not, or if it learned of the commit. */
  readonly path?: string;
}

export interface State extends Sessions, Requests {
  // Durable.
  /** By id: what this node has recorded of each instance. */
  instances: SortedMap<Id, Instance>;
  /** With `parallelSync`: this node has sent no instance with a higher number. */
  reserved: number | undefined;

  // Volatile.
  /** By coordinator, the instances that it may have sent and then lost in a crash. */
  forgotten: Deps;
  /** By operation, an instance that contains it and is not executed. */
  carriers: SortedMap<string, Id>;
  /** By key, the version of its latest write. */
  versions: SortedMap<string, number>;
  /** The submissions that are not committed. */
  proposing: number;
  byKey: KeyIndex;
  /** By coordinator, the latest instance that is known to exist. */
  known: Deps;
  knownAtHeartbeat: Deps;
  heartbeats: number;
  /** The known instances that are not committed here. Each has a recovery timer. */
  open: SortedMap<Id, true>;
  rounds: SortedMap<Id, Round>;
  /** Includes every instance whose round is at the step `wait`. */
  waiting: readonly Id[];
  /** The recoveries that count towards this node's limit. Some may have ended. */
  recovering: readonly Id[];
  /** The instances whose recovery is due but has not started, oldest first. */
  stalled: readonly Id[];
  /** The instances with so many votes for their proposal that no rival can have taken the fast path. */
  wellSupported: SortedMap<Id, true>;
  /** The committed instances that are not executed, each with an open one that it waits for, or null if not tried. */
  pending: SortedMap<Id, Id | null>;
  /** By coordinator, the instance up to which all are executed. */
  executed: Deps;
  submissions: SortedMap<Id, Submission>;
  /** The submissions that are being recovered, or wait for their recovery to start. */
  overdue: SortedMap<Id, true>;
  /** By id: the recent part of the dependency graph. */
  graph: SortedMap<Id, Vertex>;
  vertices: number;
}

export const boot = (): State => ({
  instances: SortedMap.of(),
  reserved: undefined,
  forgotten: {},
  carriers: SortedMap.of(),
  versions: SortedMap.of(),
  proposing: 0,
  byKey: SortedMap.of(),
  known: {},
  knownAtHeartbeat: {},
  heartbeats: 0,
  open: SortedMap.of(),
  rounds: SortedMap.of(),
  waiting: [],
  recovering: [],
  stalled: [],
  wellSupported: SortedMap.of(),
  pending: SortedMap.of(),
  executed: {},
  submissions: SortedMap.of(),
  overdue: SortedMap.of(),
  graph: SortedMap.of(),
  vertices: 0,
  ...noSessions(),
  ...noRequests(),
});

export const instanceOf = ({ instances }: State, id: Id): Instance => instances.get(id) ?? UNKNOWN;

export interface Shown extends Pick<State, "instances" | "graph"> {
  /** How many known instances are not committed here. */
  readonly uncommitted: number;
  /** How many are committed, but wait for a dependency. */
  readonly blocked: number;
}

export function inspect({ open, pending, instances, graph }: State): Shown {
  return { uncommitted: open.size, blocked: pending.size, instances, graph };
}
