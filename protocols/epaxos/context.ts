/**
 * The options, the quorum sizes, and the rules that mutants replace. Of n nodes, the protocol tolerates f failures,
 * and keeps its fast path with up to e. So a slow quorum has n − f nodes, and a fast quorum n − e.
 */
import { ms } from "../../sim/protocol.ts";
import type { Cluster, Ctx, OptionProblem, OptionShapes } from "../../sim/protocol.ts";
import { batchOptions, syncOptions } from "../consensus/index.ts";
import type { Access, BatchOptions, Query, SessionRules, SyncOptions } from "../consensus/index.ts";
import type { Command, Deps, Id } from "./dependencies.ts";
import type { Message } from "./messages.ts";
import type { Instance, Proposal, Rival, State } from "./state.ts";

export interface Options extends BatchOptions, SyncOptions {
  readonly fastQuorum: number;
  readonly slowQuorum: number;
  readonly fastPathTimeout: number;
  readonly retransmitTimeout: number;
  readonly recoveryTimeout: readonly [number, number];
  readonly heartbeat: number;
  readonly maxEntries: number;
}

const quorum = { type: "integer", min: 0, default: 0 } as const;
const duration = { type: "duration", min: ms(1) } as const;

export const options: OptionShapes<Options> = {
  fastQuorum: {
    ...quorum,
    summary: "How many matching votes commit a command in one round trip (n − e). With 0, the smallest safe number.",
  },
  slowQuorum: { ...quorum, summary: "How many nodes the slow path and recovery need (n − f). With 0, a majority." },
  fastPathTimeout: {
    ...duration,
    default: ms(100),
    summary: "How long a coordinator that has a slow quorum of votes waits for the rest of a fast quorum.",
  },
  retransmitTimeout: {
    ...duration,
    default: ms(150),
    summary: "How long a node waits for a reply before it sends its message again.",
  },
  recoveryTimeout: {
    type: "durationRange",
    min: ms(1),
    default: [ms(300), ms(600)],
    summary:
      "How long an instance may make no progress before a node recovers it. Keep it above a quorum's round trip.",
  },
  heartbeat: {
    ...duration,
    default: ms(50),
    summary: "How often a node asks one peer, in rotation, for the commits that it has missed.",
  },
  maxEntries: {
    type: "integer",
    min: 1,
    max: 10_000,
    default: 64,
    summary: "The maximum number of commits in one catch-up message.",
  },
  ...batchOptions,
  ...syncOptions,
};

export const majorityOf = (nodes: number): number => Math.floor(nodes / 2) + 1;

/** From n ≥ 2e + f − 1 and e ≤ f. */
export const leastFastQuorum = (slow: number, nodes: number): number => Math.max(slow, nodes - Math.ceil(slow / 2));

export interface Quorums {
  readonly fast: number;
  readonly slow: number;
  /** How many nodes the two have in common, at least (n − f − e). */
  readonly overlap: number;
}

export function quorumsOf({ fastQuorum, slowQuorum }: Options, nodes: number): Quorums {
  const slow = slowQuorum || majorityOf(nodes);
  const fast = fastQuorum || leastFastQuorum(slow, nodes);
  return { fast, slow, overlap: fast + slow - nodes };
}

export function validate(chosen: Options, { nodes: { length: nodes }, joining }: Cluster): OptionProblem[] {
  const { fast, slow } = quorumsOf(chosen, nodes);
  const error = (option: string, message: string): OptionProblem[] => [{ option, severity: "error", message }];
  if (joining.length > 0) return error("", `${joining[0]!.name} cannot join, because epaxos has a fixed membership`);
  const ranges = [
    ["slowQuorum", slow, majorityOf(nodes), "so that any two quorums intersect"],
    ["fastQuorum", fast, leastFastQuorum(slow, nodes), `with a slow quorum of ${slow}`],
  ] as const;
  for (const [option, size, least, reason] of ranges) {
    if (size > nodes) return error(option, `\`${option}\` is ${size}, but the cluster size is ${nodes}`);
    if (size < least) {
      return error(option, `\`${option}\` is ${size}, but ${nodes} nodes need at least ${least} ${reason}`);
    }
  }
  return [];
}

export interface Rules extends SessionRules {
  /** The keys that the state machine declares for an operation, if it does. */
  accesses(operation: Query): readonly Access[] | undefined;
  /** Makes a vote on a PreAccept durable before the reply leaves. */
  saveVote(ctx: EPaxosCtx): void;
  /** Whether this many matching replies commit on the fast path. Called for each reply to a PreAccept. */
  isFastQuorum(votes: number, ctx: EPaxosCtx): boolean;
  /** The dependencies for the slow path. The coordinator's vote is the first. */
  mergeVotes(votes: readonly Deps[]): Deps;
  /** Whether a replica may accept in this ballot. Called for each Accept. */
  mayAccept(instance: Instance, ballot: number): boolean;
  /** The ballot that a RecoverOK reports with the node's vote. */
  ballotOfVote(instance: Instance): number;
  /** Whether so many unchanged votes in a recovery's quorum leave open that the command committed on the fast path. */
  mayHaveBeenFast(support: number, ctx: EPaxosCtx): boolean;
  /** The instances that conflict with the proposal, such that neither depends on the other. */
  rivalsOf(state: State, id: Id, proposal: Proposal): readonly Rival[];
  /** The order of execution among instances that depend on each other. */
  orderCycle(ids: readonly Id[], state: State): readonly Id[];
  /** The session in which a command is deduplicated. Called when it arrives, and when it is executed. */
  sessionOf(command: Command): string;
}

export type Timer = "fastPath" | "retransmit" | "recover" | "heartbeat";
export type EPaxosCtx = Ctx<Message, Timer, Options, Rules>;

export const quorums = (ctx: EPaxosCtx): Quorums => quorumsOf(ctx.options, ctx.nodes.length);
