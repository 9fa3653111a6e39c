/**
 * Proposals and certificates as they arrive, and the fetching of the blocks that they refer to.
 *
 * A quorum certificate (`qc`) proves that a quorum voted for a block, and `block.justify` is that of a block's parent.
 * A timeout certificate (`tc`) starts a term. `highQC` and `highTC` are the latest of each that this replica knows.
 * `update` applies a QC to the replica's state, which may lock and commit blocks (`safety.ts`).
 *
 * An orphan is a proposal whose parent is not stored yet. A fetch asks for a certified block and its ancestors
 * `above` a height, which arrive in pages of `maxBlocks`, lowest first.
 */
import type { NodeId } from "../../sim/protocol.ts";
import { isAfter, type Block, type QuorumCertificate } from "./blocks.ts";
import { leaderOf, type HotStuffCtx } from "./context.ts";
import type { Blocks, Fetch, NewView, Propose, Status } from "./messages.ts";
import { enterTerm, sendNewView, takeOverIfPreferred } from "./pacemaker.ts";
import { update, vote } from "./safety.ts";
import { branchOf, lastCommitted, store, termOf, type State } from "./state.ts";

/** How many orphans are kept. If those that arrive during a fetch were dropped, a replica might never catch up. */
const MAX_ORPHANS = 32;

export function onPropose(state: State, { block, tc }: Propose, from: NodeId, ctx: HotStuffCtx): void {
  if (from !== leaderOf(block.term, ctx)) return;
  enterTerm(state, tc, ctx);
  learnCertificate(state, block.justify, from, ctx);
  const others = state.orphans.filter(({ id }) => id !== block.id).slice(1 - MAX_ORPHANS);
  state.orphans = [...others, block].toSorted((a, b) => a.height - b.height);
  processProposals(state, ctx);
  takeOverIfPreferred(state, ctx);
}

/** Stores the orphans whose parents have arrived, and votes for those of the current term. */
function processProposals(state: State, ctx: HotStuffCtx): void {
  const orphans: Block[] = [];
  for (const block of state.orphans) {
    if (!attach(state, block, ctx)) {
      orphans.push(block);
    } else if (block.term === termOf(state) && vote(state, block, ctx)) {
      ctx.persist();
      ctx.send(leaderOf(block.term, ctx), state.lastVote);
    }
  }
  state.orphans = orphans.filter(({ height }) => height > state.committed.length);
  finishFetch(state, ctx);
}

/** Stores a block, and applies its parent's certificate. Returns false, and does nothing, if the parent is missing. */
function attach(state: State, block: Block, ctx: HotStuffCtx): boolean {
  if (!state.blocks.has(block.justify.block)) return false;
  store(state, block);
  update(state, block.justify, ctx);
  return true;
}

export function onNewView(state: State, m: NewView, from: NodeId, ctx: HotStuffCtx): void {
  enterTerm(state, m.tc, ctx);
  learnCertificate(state, m.qc, from, ctx);
  if (state.role === "candidate" && m.tc.term === state.highTC.term) {
    state.signers = ctx.rules.addSigner(state.signers, from);
  }
}

export function onStatus(state: State, m: Status, from: NodeId, ctx: HotStuffCtx): void {
  enterTerm(state, m.tc, ctx);
  learnCertificate(state, m.qc, from, ctx);
  if (from === leaderOf(termOf(state), ctx) && (m.needsNewView || isAfter(state.highQC, m.qc))) sendNewView(state, ctx);
  takeOverIfPreferred(state, ctx);
}

/** Applies a certificate, or fetches its block first. One fetch runs at a time. */
function learnCertificate(state: State, qc: QuorumCertificate, from: NodeId, ctx: HotStuffCtx): void {
  if (state.blocks.has(qc.block)) return update(state, qc, ctx);
  // A block that is not after the last commit, and not stored, is on a branch that can no longer be committed.
  if (!isAfter(qc, lastCommitted(state))) return;
  if (state.fetching === null) fetchFrom(from, state, { qc, above: state.committed.length }, ctx);
  else if (isAfter(qc, state.fetching.qc)) state.fetching = { ...state.fetching, qc };
}

function fetchFrom(peer: NodeId, state: State, fetching: NonNullable<State["fetching"]>, ctx: HotStuffCtx): void {
  state.fetching = fetching;
  ctx.send(peer, { type: "Fetch", block: fetching.qc.block, above: fetching.above });
  ctx.setTimer("fetch", ctx.options.heartbeat);
}

/** Ends the fetch if its block has arrived, or if a commit has made it obsolete. */
function finishFetch(state: State, ctx: HotStuffCtx): void {
  if (state.fetching === null) return;
  const { qc } = state.fetching;
  if (state.blocks.has(qc.block)) update(state, qc, ctx);
  else if (isAfter(qc, lastCommitted(state))) return;
  state.fetching = null;
  ctx.cancelTimer("fetch");
}

/** Repeats the fetch at a random signer of the certificate, because every correct signer has the block on its disk. */
export function onFetchTimeout(state: State, ctx: HotStuffCtx): void {
  finishFetch(state, ctx);
  if (state.fetching !== null) fetchFrom(ctx.pick(state.fetching.qc.signers), state, state.fetching, ctx);
}

export function onFetch(state: State, { block, above }: Fetch, from: NodeId, ctx: HotStuffCtx): void {
  const tip = state.blocks.get(block);
  if (tip === undefined) return;
  ctx.send(from, { type: "Blocks", above, blocks: branchOf(state, tip, above).slice(0, ctx.options.maxBlocks) });
}

export function onBlocks(state: State, m: Blocks, from: NodeId, ctx: HotStuffCtx): void {
  // Ignore a page that is not the one awaited.
  if (m.above !== state.fetching?.above) return;
  ctx.sometimes("blocks.fetched");
  const lastAttached = m.blocks.every((block) => attach(state, block, ctx)) ? m.blocks.at(-1) : undefined;
  processProposals(state, ctx);
  if (state.fetching === null) return;
  // A page that does not attach belongs to another branch than the earlier ones. The timer then restarts the fetch
  // from the last commit.
  if (lastAttached === undefined) state.fetching = { ...state.fetching, above: state.committed.length };
  else fetchFrom(from, state, { ...state.fetching, above: lastAttached.height }, ctx);
}
