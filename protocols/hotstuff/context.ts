/** The options, the quorums, and the rules that mutants replace. */
import { ms } from "../../sim/protocol.ts";
import type { Cluster, Ctx, NodeId, OptionProblem, OptionShapes } from "../../sim/protocol.ts";
import { leaderByTurn, leaderOptions, syncOptions } from "../consensus/index.ts";
import type { LeaderOptions, SessionRules, SyncOptions } from "../consensus/index.ts";
import type { Block, Command, View } from "./blocks.ts";
import type { Message } from "./messages.ts";
import type { State } from "./state.ts";

export interface Options extends LeaderOptions, SyncOptions {
  readonly quorum: number;
  readonly viewTimeout: number;
  readonly heartbeat: number;
  readonly clientTimeout: number;
  readonly newLeader: "waits" | "eager";
  readonly maxCommands: number;
  readonly maxBlocks: number;
}

const duration = { type: "duration", min: ms(1) } as const;

export const options: OptionShapes<Options> = {
  quorum: {
    type: "integer",
    min: 0,
    default: 0,
    weakens: true,
    summary: "The signatures in a certificate. With 0, the smallest safe number: 3 of 4 nodes, 4 of 5, or 5 of 7.",
  },
  viewTimeout: {
    ...duration,
    default: ms(200),
    summary:
      "How long a replica with pending commands waits for the next certificate. It is multiplied by the number " +
      "of terms since the last commit, if that is more than one.",
  },
  heartbeat: {
    ...duration,
    default: ms(50),
    summary:
      "How often the leader repeats its open proposal or its status, and a replica repeats a fetch or forwards retries.",
  },
  clientTimeout: {
    ...duration,
    default: ms(200),
    summary:
      "How long a client waits for f+1 matching replies before it sends its command again. It doubles with each of the first two retries.",
  },
  newLeader: {
    type: "choice",
    of: ["waits", "eager"],
    default: "waits",
    summary:
      "A new leader either waits for the highest certificates of a quorum, or eagerly extends its own, which locked replicas may refuse.",
  },
  maxCommands: { type: "integer", min: 1, max: 10_000, default: 64, summary: "The most commands in one block." },
  maxBlocks: { type: "integer", min: 4, max: 10_000, default: 64, summary: "The most blocks in a reply to a fetch." },
  ...leaderOptions,
  ...syncOptions,
};

/** f, the number of Byzantine nodes that the cluster tolerates. */
export const toleratedOf = (nodes: number): number => Math.floor((nodes - 1) / 3);

/** Any two quorums of this size share f+1 nodes, and so a correct one. */
export const safeQuorumOf = (nodes: number): number => Math.ceil((nodes + toleratedOf(nodes) + 1) / 2);

export function validate({ quorum }: Options, { nodes: { length: nodes }, joining }: Cluster): OptionProblem[] {
  if (joining.length > 0) {
    const message = `${joining[0]!.name} cannot join, because hotstuff has a fixed membership`;
    return [{ option: "", severity: "error", message }];
  }
  const option = "quorum";
  if (quorum > nodes) {
    return [{ option, severity: "error", message: `\`quorum\` is ${quorum}, but the cluster size is ${nodes}` }];
  }
  if (quorum === 0 || quorum >= safeQuorumOf(nodes)) return [];
  const message = `two quorums of ${quorum} among ${nodes} nodes need not share a correct node, so the chain can fork`;
  return [{ option, severity: "warning", message, hint: `safety needs at least ${safeQuorumOf(nodes)}` }];
}

export interface Rules extends SessionRules {
  /** The size of a quorum among this many nodes. Called whenever votes are counted, unless `quorum` is set. */
  safeQuorumOf(nodes: number): number;
  /** Whether a view is later than this node's last vote. Called for each proposal. */
  mayVoteIn(state: State, view: View): boolean;
  /** Whether the node's lock allows a vote for this block. Called for each proposal, after `mayVoteIn`. */
  safeNode(state: State, block: Block): boolean;
  /** Whether a block follows its parent without a gap. Called to find the three-chain that commits. */
  isDirectChild(block: Block, parent: Block): boolean;
  /** The signers so far, with one more. Called for each vote that is counted. */
  addSigner(signers: readonly NodeId[], signer: NodeId): readonly NodeId[];
  /** The multiple of `clientTimeout` that a client waits after so many retries. */
  backoff(retries: number): number;
  /** Handles a command that its client has sent again. Called when the copy arrives. */
  onRetried(state: State, command: Command, ctx: HotStuffCtx): void;
  /** How many views a leader skips, in case it had used them before a crash. Called for its first proposal. */
  viewsToSkip(ctx: HotStuffCtx): number;
  /** Whether this node waits for progress. Called before the view's timer is set. */
  needsViewTimer(state: State, ctx: HotStuffCtx): boolean;
}

export type Timer = "view" | "heartbeat" | "fetch" | "forward" | "takeover";
export type HotStuffCtx = Ctx<Message, Timer, Options, Rules>;

export const quorumOf = (ctx: HotStuffCtx): number => ctx.options.quorum || ctx.rules.safeQuorumOf(ctx.nodes.length);

export const leaderOf = leaderByTurn;
