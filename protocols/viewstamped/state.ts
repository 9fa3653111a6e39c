import { Log, SortedMap } from "../../sim/protocol.ts";
import type { NodeId } from "../../sim/protocol.ts";
import { noRequests, noSessions, type Batch, type Replica, type Takeover } from "../consensus/index.ts";
import type { DoViewChange, RecoveryResponse } from "./messages.ts";

/** `term` is the view in which it was first prepared, under the name that the replay knows. */
export interface Entry {
  readonly term: number;
  readonly command: Batch;
}

export interface State extends Replica, Takeover {
  // Durable.
  view: number;
  /** Distinguishes a restart from the first start, and is the nonce of a recovery. */
  boots: number;

  // Volatile.
  status: "normal" | "view-change" | "recovering";
  /** Whether the status is normal in a view that this node leads. */
  isPrimary: boolean;
  /** The log is a prefix of the log of this view's primary. `lastNormalView <= view`. */
  lastNormalView: number;
  /** Its length is the op-number. */
  log: Log<Entry>;
  /** The operations up to this one are executed. `commit <= log.length`. */
  commit: number;
  /** The latest view whose state this node has requested. */
  requestedView: number;
  /** Since a backup last joined its view: the view changes that timed out although a majority took part. */
  failedChanges: number;

  // Cleared with each change of view or status.
  /** On a backup, by op-number: entries that arrived before their predecessors. */
  early: SortedMap<number, Entry>;
  /** On the primary: each backup's op-number. */
  acknowledged: Record<NodeId, number>;
  opAtHeartbeat: number;
  /** The other nodes that have started this view change, with their commit-numbers. */
  changing: Record<NodeId, number>;
  /** By peer, see pacing.ts. */
  logsSent: Record<NodeId, number>;
  logsAnnounced: Record<NodeId, number>;
  votes: Record<NodeId, DoViewChange>;
  responses: Record<NodeId, RecoveryResponse>;
}

export const perView = () => ({
  early: SortedMap.of<number, Entry>(),
  acknowledged: {},
  opAtHeartbeat: 0,
  changing: {},
  logsSent: {},
  logsAnnounced: {},
  votes: {},
  responses: {},
});

export const boot = (): State => ({
  view: 1,
  boots: 0,
  status: "recovering",
  isPrimary: false,
  lastNormalView: 0,
  log: Log.of(),
  commit: 0,
  requestedView: 0,
  failedChanges: 0,
  ...perView(),
  appliedCommands: 0,
  takeover: "idle",
  ...noSessions(),
  ...noRequests(),
});

export const isNormalIn = (state: State, view: number): boolean => state.status === "normal" && state.view === view;

/** Selectors and the replay know the roles by Raft's names. */
const ROLES = { normal: "follower", "view-change": "candidate", recovering: "recovering" } as const;

export interface Shown extends Pick<State, "lastNormalView" | "log"> {
  /** The primary is a `leader`, a backup a `follower`, and a node in a view change a `candidate`. */
  readonly role: "leader" | (typeof ROLES)[State["status"]];
  /** The view. */
  readonly term: number;
  /** How many entries are known to be committed. The last of them is `log[commitIndex - 1]`. */
  readonly commitIndex: number;
  /** During a view change: the nodes whose DoViewChange has arrived. */
  readonly votes?: readonly NodeId[];
}

export function inspect({ isPrimary, status, view, lastNormalView, log, commit, votes }: State): Shown {
  const shown: Shown = {
    role: isPrimary ? "leader" : ROLES[status],
    term: view,
    lastNormalView,
    log,
    commitIndex: commit,
  };
  const voters = status === "view-change" ? Object.keys(votes) : undefined;
  return voters?.length ? { ...shown, votes: voters } : shown;
}
