/** The options, and the rules that mutants replace. */
import { ms } from "../../sim/protocol.ts";
import type { Cluster, Ctx, NodeId, OptionProblem, OptionShapes, Request } from "../../sim/protocol.ts";
import { batchOptions, leaderByTurn, leaderOptions } from "../consensus/index.ts";
import type { BatchOptions, LeaderOptions, SessionRules } from "../consensus/index.ts";
import type { DoViewChange, Message } from "./messages.ts";
import type { State } from "./state.ts";

export interface Options extends BatchOptions, LeaderOptions {
  readonly viewChangeTimeout: readonly [number, number];
  readonly heartbeat: number;
}

export const options: OptionShapes<Options> = {
  viewChangeTimeout: {
    type: "durationRange",
    min: ms(1),
    default: [ms(150), ms(300)],
    summary:
      "How long a node waits without hearing from a primary before it moves to the next view. Sampled each time. It grows if view changes keep failing.",
  },
  heartbeat: {
    type: "duration",
    min: ms(1),
    default: ms(50),
    summary: "How often the primary sends Commit, and other nodes retransmit during a view change or a recovery.",
  },
  ...batchOptions,
  ...leaderOptions,
};

export function validate(_: Options, { nodes, joining }: Cluster): OptionProblem[] {
  const error = (message: string): OptionProblem[] => [{ option: "", severity: "error", message }];
  if (joining.length > 0) return error(`${joining[0]!.name} cannot join, because viewstamped has a fixed membership`);
  if (nodes.length >= 3) return [];
  return error("viewstamped needs at least 3 nodes, because a node recovers from a majority that does not include it");
}

export interface Rules extends SessionRules {
  /** How many backups must have an operation before it commits. */
  backupsNeeded(ctx: ViewCtx): number;
  /** Chooses which of two logs the new view starts with. */
  preferred(this: void, a: DoViewChange, b: DoViewChange): DoViewChange;
  /** Whether the node may replace its log with one of this view. */
  isNewView(state: State, view: number): boolean;
  /** Starts the state transfer into a view whose StartView the node has missed. */
  requestView(state: State, view: number, ctx: ViewCtx): void;
  /** Whether a replica runs the recovery protocol. Called at each start. */
  mustRecover(state: State): boolean;
  /** Whether a response belongs to this recovery. Called for each one. */
  isOwnNonce(state: State, nonce: number): boolean;
  /** Whether a request is new, and so is prepared. Called on the primary for each command. */
  admit(state: State, request: Request): boolean;
  /** Whether the log that a peer needs is already on its way. Called before it is sent again. */
  isLogInFlight(state: State, peer: NodeId, echo: number): boolean;
  /** How many entries a view change can omit from the log that it sends to this peer. */
  sharedPrefix(state: State, peer: NodeId): number;
  /** The multiple of `viewChangeTimeout` that the node waits. */
  backoff(state: State, ctx: ViewCtx): number;
}

export type Timer = "viewChange" | "heartbeat" | "takeover";
export type ViewCtx = Ctx<Message, Timer, Options, Rules>;

/** f + 1 of 2f + 1 nodes. */
export const quorumOf = (nodes: readonly NodeId[]): number => Math.floor(nodes.length / 2) + 1;

export const primaryOf = leaderByTurn;

export function broadcast(message: Message, ctx: ViewCtx): void {
  for (const peer of ctx.peers) ctx.send(peer, message);
}
