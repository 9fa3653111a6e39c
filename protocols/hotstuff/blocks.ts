/** Views, blocks and certificates. */
import type { NodeId, Request } from "../../sim/protocol.ts";

/** A client's operation, with the session that identifies its retries. */
export type Command = Pick<Request, "operation" | "f" | "key" | "value" | "client" | "sequence" | "firstOpen">;

/** One block is proposed in each view. A leader has the views 2.1, 2.2, … of its term, and a timeout skips to 3.1. */
export interface View {
  readonly term: number;
  readonly round: number;
}

/** Signatures are modelled as the names of their signers. */
export interface QuorumCertificate extends View {
  readonly block: string;
  readonly signers: readonly NodeId[];
}

/** A quorum has timed out in this term or a later one. */
export interface TimeoutCertificate {
  readonly term: number;
  readonly signers: readonly NodeId[];
}

export interface Block extends View {
  readonly id: string;
  readonly height: number;
  /** Certifies its parent. Skipped views have no dummy blocks. */
  readonly justify: QuorumCertificate;
  readonly commands: readonly Command[];
}

export const isAfter = (a: View, b: View): boolean => a.term > b.term || (a.term === b.term && a.round > b.round);

export const viewText = ({ term, round }: View): string => `${term}.${round}`;

/** It is its own parent, so every block has the ancestors that the rules look at. */
export const GENESIS: Block = {
  id: "genesis",
  term: 0,
  round: 0,
  height: 0,
  justify: { term: 0, round: 0, block: "genesis", signers: [] },
  commands: [],
};

/** FNV-1a. No node searches for collisions, and only blocks of the same view could collide. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(36);
}

/** The id depends on the contents, so that votes for the blocks of an equivocating leader do not add up. */
export function createLeaf(view: View, parent: Block, justify: QuorumCertificate, commands: readonly Command[]): Block {
  const id = `${viewText(view)}-${hashOf(viewText(view) + parent.id + JSON.stringify(commands))}`;
  return { id, term: view.term, round: view.round, height: parent.height + 1, justify, commands };
}
