/**
 * A HotStuff replica's state. Blocks form a tree, in which `block.justify` certifies a block's parent. A QC (quorum
 * certificate) is a quorum of votes for one block, and a TC (timeout certificate) a quorum of timeouts in one term.
 * A view is a term and a round.
 */
import { Log, SortedMap, type NodeId } from "../../sim/protocol.ts";
import { noSessions, type Sessions, type Takeover } from "../consensus/index.ts";
import { GENESIS, viewText } from "./blocks.ts";
import type { Block, Command, QuorumCertificate, TimeoutCertificate, View } from "./blocks.ts";
import type { Vote } from "./messages.ts";

export const STAGES = ["proposed", "certified", "locked", "committed"] as const;

/** A block as the invariants and the replay see it. */
export interface TreeNode extends View {
  readonly parent: string;
  readonly height: number;
  readonly label: string;
  readonly status: (typeof STAGES)[number];
}

export interface State extends Sessions, Takeover {
  // Durable.
  /** By id. A block is stored only after its parent. */
  blocks: SortedMap<string, Block>;
  /** The ids of the committed blocks at heights 1, 2, … */
  committed: Log<string>;
  lastVote: Vote;
  /** Certifies the locked block. It is never after `highQC`. */
  lockedQC: QuorumCertificate;
  /** The highest quorum certificate whose block is stored. */
  highQC: QuorumCertificate;
  /** The current term is the one after this certificate's. */
  highTC: TimeoutCertificate;

  // Volatile.
  /** A candidate is the term's leader while it waits for NewView messages. */
  role: "follower" | "candidate" | "leader";
  /** How many commands the committed blocks contain. */
  applied: number;
  /** By id: the tree of blocks. */
  tree: SortedMap<string, TreeNode>;
  /** By operation, the commands that are not executed yet. */
  pending: SortedMap<number, Command>;
  /** The operations that clients have retried since the last Forward. */
  retried: readonly number[];
  /** By node, the highest term in which it has timed out. */
  timeouts: Record<NodeId, number>;
  /** The highest certificate whose block is missing, and the height above which blocks were requested. */
  fetching: { readonly qc: QuorumCertificate; readonly above: number } | null;
  /** Proposals whose parents are missing, by height. */
  orphans: readonly Block[];

  // On a candidate or leader.
  /** The block that is not certified yet. */
  proposal: Block | null;
  /** A candidate's NewView senders, or the voters for `proposal`. */
  signers: readonly NodeId[];
  /** The round of its first proposal in this term, counted again after a restart. */
  firstRound: number | null;
}

export const durable = ["blocks", "committed", "lastVote", "lockedQC", "highQC", "highTC"] as const;

export const boot = (): State => ({
  blocks: SortedMap.of([[GENESIS.id, GENESIS]]),
  committed: Log.of(),
  lastVote: { type: "Vote", term: 0, round: 0, block: GENESIS.id },
  lockedQC: GENESIS.justify,
  highQC: GENESIS.justify,
  highTC: { term: 0, signers: [] },
  role: "follower",
  applied: 0,
  tree: SortedMap.of(),
  pending: SortedMap.of(),
  retried: [],
  timeouts: {},
  fetching: null,
  orphans: [],
  proposal: null,
  signers: [],
  firstRound: null,
  takeover: "idle",
  ...noSessions(),
});

export const termOf = ({ highTC }: State): number => highTC.term + 1;

export const blockOf = ({ blocks }: State, qc: QuorumCertificate): Block => blocks.get(qc.block)!;

export const parentOf = (state: State, block: Block): Block => blockOf(state, block.justify);

export const lastCommitted = ({ blocks, committed }: State): Block =>
  committed.length === 0 ? GENESIS : blocks.get(committed.at(committed.length - 1)!)!;

/** The block and its ancestors above a height, parents first. */
export function branchOf(state: State, tip: Block, above: number): Block[] {
  const branch: Block[] = [];
  for (let block = tip; block.height > above; block = parentOf(state, block)) branch.push(block);
  return branch.toReversed();
}

export function store(state: State, block: Block): void {
  if (!state.blocks.has(block.id)) state.blocks = state.blocks.set(block.id, block);
  mark(state, block, "proposed");
}

/** A status only advances. */
export function mark(state: State, block: Block, status: TreeNode["status"]): void {
  const known = state.tree.get(block.id);
  if (known !== undefined && STAGES.indexOf(known.status) >= STAGES.indexOf(status)) return;
  const { id, term, round, height, justify } = block;
  const label = known?.label ?? labelOf(block);
  state.tree = state.tree.set(id, { term, round, parent: justify.block, height, label, status });
}

function labelOf(block: Block): string {
  const { 0: first, length } = block.commands;
  if (block.height === 0) return block.id;
  if (first === undefined) return `${viewText(block)} empty`;
  return `${viewText(block)} ${length > 1 ? `${length} ops` : `${first.client} ${first.f}`}`;
}

export interface Shown extends Pick<State, "role" | "tree" | "committed"> {
  /** The current term, which has one leader. */
  readonly term: number;
  /** The id of the block that the node voted for last. */
  readonly voted: string;
  /** The id of the block that `lockedQC` certifies. */
  readonly locked: string;
  /** The id of the block that `highQC` certifies. */
  readonly certified: string;
  /** How many commands are not executed yet. */
  readonly pending: number;
}

export const inspect = (state: State): Shown => ({
  role: state.role,
  term: termOf(state),
  voted: state.lastVote.block,
  locked: state.lockedQC.block,
  certified: state.highQC.block,
  pending: state.pending.size,
  committed: state.committed,
  tree: state.tree,
});
