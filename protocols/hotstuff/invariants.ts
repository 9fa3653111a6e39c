/**
 * HotStuff's safety theorem, and the two lemmas from which it follows. A block is certified once a quorum has voted
 * for it, and committed when it heads a three-chain: three certified blocks in a row. A block's view is its term and
 * round; the parameter `view` is something else, the invariant's access to the nodes' states.
 */
import { SortedMap } from "../../sim/protocol.ts";
import type { Invariant, NodeId, View } from "../../sim/protocol.ts";
import { GENESIS, isAfter, viewText } from "./blocks.ts";
import type { Shown, TreeNode } from "./state.ts";

/** A block, and the first node on which it was seen. */
interface Seen {
  readonly id: string;
  readonly node: NodeId;
}

function newlyCertified(node: NodeId, view: View<Shown>): (Seen & TreeNode)[] {
  const isCertified = (block: TreeNode | undefined): boolean => block !== undefined && block.status !== "proposed";
  return view
    .shown(node)!
    .tree.changes(view.before(node)?.tree ?? SortedMap.of())
    .filter(({ before, after }) => isCertified(after) && !isCertified(before))
    .map(({ key, after }) => ({ ...after!, id: key, node }));
}

const agreement: Invariant<Shown, Seen[]> = {
  name: "agreement",
  summary: "No two correct nodes commit different blocks at the same height.",
  fields: ["committed"],
  begin: () => [],
  onChange(first, node, view) {
    const { committed } = view.shown(node)!;
    while (first.length < committed.length) first.push({ id: committed.at(first.length)!, node });
    for (let at = view.before(node)?.committed.length ?? 0; at < committed.length; at += 1) {
      const other = first[at]!;
      if (other.id === committed.at(at)) continue;
      const message = `${node} committed block ${committed.at(at)} at height ${at + 1}, where ${other.node} had committed ${other.id}`;
      return { message, nodes: [other.node, node] };
    }
    return undefined;
  },
};

const oneCertificatePerView: Invariant<Shown, Map<string, Seen>> = {
  name: "one certified block per view",
  summary: "At most one block is certified in each view, even if its leader equivocates.",
  fields: ["tree"],
  begin: () => new Map(),
  onChange(first, node, view) {
    for (const block of newlyCertified(node, view)) {
      const other = first.get(viewText(block)) ?? block;
      first.set(viewText(block), other);
      if (other.id === block.id) continue;
      const message = `${node} has a certificate for block ${block.id}, and ${other.node} for ${other.id} of the same view`;
      return { message, nodes: [...new Set([other.node, node])] };
    }
    return undefined;
  },
};

/** The memory of the invariant below. Both maps are keyed by block id. */
interface Commits {
  /** The blocks that headed a three-chain, as opposed to their ancestors. */
  readonly decided: Map<string, Seen & TreeNode>;
  /** The certified blocks whose parent is not from the previous view, with that parent. */
  readonly leaps: Map<string, readonly [block: Seen & TreeNode, parent: TreeNode]>;
}

/** A branch that avoids a block must leap over its view, so only such leaps are compared. */
const laterCertificatesExtendCommits: Invariant<Shown, Commits> = {
  name: "later certificates extend a commit",
  summary: "If three certificates commit a block, every block that is certified in a later view extends it.",
  fields: ["tree", "committed"],
  begin: () => ({ decided: new Map(), leaps: new Map() }),
  onChange({ decided, leaps }, node, view) {
    const { tree, committed } = view.shown(node)!;
    const knownLeaps = leaps.size;
    for (const block of newlyCertified(node, view)) {
      const parent = tree.get(block.parent)!;
      if (parent.term !== block.term || parent.round + 1 < block.round) leaps.set(block.id, [block, parent]);
    }

    const id = committed.length === 0 ? GENESIS.id : committed.at(committed.length - 1)!;
    const fresh = decided.has(id) ? [] : [{ ...tree.get(id)!, id, node }];
    for (const head of fresh) decided.set(id, head);
    for (const head of leaps.size > knownLeaps ? decided.values() : fresh) {
      for (const [block, parent] of leaps.values()) {
        if (!isAfter(block, head) || !isAfter(head, parent)) continue;
        const message = `${head.node} committed block ${head.id}, but ${block.node} has a certificate for the later block ${block.id} on another branch`;
        return { message, nodes: [...new Set([head.node, block.node])] };
      }
    }
    return undefined;
  },
};

export const invariants = [agreement, oneCertificatePerView, laterCertificatesExtendCommits];
