/** What a node keeps: a map of registers, each with the stamp of the write that it holds, and whom it has told of what. */
import { ms, SortedMap } from "../../sim/protocol.ts";
import type { Ctx, NodeId, OptionShapes, Value } from "../../sim/protocol.ts";

/** A value, and when and where it was written, by the clock of that node, which may be wrong. */
export interface Register {
  readonly value: Value;
  /** Nanoseconds on the writer's clock. */
  readonly stamp: number;
  /** The node that took the write; it decides between equal stamps. */
  readonly node: NodeId;
}

export type Registers = SortedMap<string, Register>;

export interface State {
  registers: Registers;
  /** The number of this node's last round of gossip. */
  round: number;
  /** What it held at each of its last rounds. */
  held: SortedMap<number, Registers>;
  /** By peer: the last round of that peer up to which this node has been told everything. */
  heard: Record<NodeId, number>;
  /** By peer: the last round of this node up to which the peer says that it has been told everything. */
  told: Record<NodeId, number>;
  /** By peer: what it told this node in the round up to which that has been told everything. */
  latest: Record<NodeId, Gossip["registers"]>;
}

/** Stands for no round. */
export const NEVER = 0;

/** A life begins to count its rounds at one of these, so that nobody takes a round of another life for one of this. */
const lives: readonly number[] = Object.freeze(Array.from({ length: 1_000 }, (_, life) => (life + 1) * 1_000_000));

export function boot(ctx: GossipCtx): State {
  return { registers: SortedMap.of(), round: ctx.pick(lives), held: SortedMap.of(), heard: {}, told: {}, latest: {} };
}

/** What a node holds that the other may not know, from time to time. */
export interface Gossip {
  readonly type: "Gossip";
  readonly registers: { readonly [key: string]: Register };
  /** The sender's round. */
  readonly round: number;
  /** What the sender held at this round of its is left out; {@link NEVER}: nothing is. */
  readonly since: number;
  /** Up to which round of the receiver the sender has been told everything. */
  readonly heard: number;
}

export interface Options {
  /** Nanoseconds. */
  readonly gossipPeriod: readonly [number, number];
  readonly fanout: number;
}

export const options: OptionShapes<Options> = {
  gossipPeriod: {
    type: "durationRange",
    min: ms(1),
    default: [ms(200), ms(200)],
    summary: "How often a node gossips its recent writes to its peers.",
  },
  fanout: { type: "integer", min: 1, max: 1_000, default: 8, summary: "The maximum number of peers that a node gossips to in each round." },
};

/** The rules that mutants replace. */
export interface Rules {
  /** Whether one version wins over another. Called for each write, and each version that gossip brings. */
  isNewer(a: Register, b: Register | undefined): boolean;
  /** The comparison of a compare-and-set. */
  matches(current: Value, expected: Value): boolean;
  /** Up to which round of this node a peer has been told everything. */
  knownTo(state: State, peer: NodeId): number;
  /** What a node tells a peer that knows what it held at an earlier round. */
  news(state: State, peer: NodeId, since: number, ctx: GossipCtx): Gossip["registers"];
  /** Whom it tells. */
  confidants(ctx: GossipCtx): readonly NodeId[];
  /** What is kept of a register that came by gossip. */
  received(register: Register, ctx: GossipCtx): Register;
  /** Whether a peer's gossip leaves out something that this node has not heard either. */
  hasGap(state: State, gossip: Gossip, from: NodeId): boolean;
  /** Saves a write, and then replies. Called for each write. */
  acknowledge(answer: () => void, ctx: GossipCtx): void;
}

export type GossipCtx = Ctx<Gossip, "gossip", Options, Rules>;
