/**
 * The invariants of chain replication (§3). They run after every change of a node, so most of them compare only the
 * part of its history that changed.
 *
 * `begin` creates an invariant's memory for the run. `view.shown(node)` is a node's current state, and
 * `view.before(node)` its state before the change.
 */
import type { Breach, Invariant, Log, NodeId, View } from "../../sim/protocol.ts";
import type { Update } from "./index.ts";

export interface Shown {
  /** `head`, `middle`, `tail`, `controller`, or `none` for a server outside the chain. */
  readonly role: string;
  /** The number of the configuration that the node uses. */
  readonly epoch: number;
  /** The servers of that configuration, from head to tail. */
  readonly chain: readonly NodeId[];
  /** Whether the server has every update that the chain had when it joined. */
  readonly isWhole: boolean;
  /** How many updates of `history` are known to have reached the tail. */
  readonly stable: number;
  /** The updates that the server has applied, in order. */
  readonly history: Log<Update>;
}

/** Whether two histories have the same updates from position `from` up to `to`. */
const isSame = (a: Log<Update>, b: Log<Update>, from: number, to: number): boolean => {
  for (let at = from; at < to; at += 1) if (a.at(at)?.id !== b.at(at)?.id) return false;
  return true;
};

/** The first position of the node's history to check: where it changed, or 0 in a new epoch. */
const changedFrom = (node: NodeId, { shown, before }: View<Shown>): number => {
  const current = shown(node)!;
  const previous = before(node);
  if (previous === undefined || previous.epoch !== current.epoch) return 0;
  return current.history.commonPrefix(previous.history);
};

const updatePropagation: Invariant<Shown> = {
  name: "update propagation",
  summary: "Each server's history is a prefix of its predecessor's (§3.1).",
  begin: () => ({}),
  onChange(_memory, node, view) {
    const current = view.shown(node)!;
    const at = current.chain.indexOf(node);
    if (at < 0) return undefined;

    const from = changedFrom(node, view);
    const incomingLink = [current.chain[at - 1], node];
    const outgoingLink = [node, current.chain[at + 1]];
    for (const [before, after] of [incomingLink, outgoingLink]) {
      const predecessor = before && view.shown(before);
      const successor = after && view.shown(after);
      // Only neighbours in the same configuration are compared.
      if (!predecessor || !successor || predecessor.epoch !== successor.epoch) continue;

      const { length } = successor.history;
      const isPrefix =
        length <= predecessor.history.length && isSame(predecessor.history, successor.history, from, length);
      if (!isPrefix) {
        return {
          message: `${after} has updates that its predecessor ${before} lacks`,
          nodes: [before!, after!],
        };
      }
    }
    return undefined;
  },
};

/**
 * The memory: `answered` has the ids, in order, of the updates that reached the tail and so may have been
 * acknowledged. `epoch` is the highest that any server has had.
 */
const nothingLost: Invariant<Shown, { answered: number[]; epoch: number }> = {
  name: "what is answered is everywhere",
  summary: "Every caught-up server in the current chain has every acknowledged update.",
  begin: () => ({ answered: [], epoch: 1 }),
  onChange(memory, node, view) {
    const current = view.shown(node)!;
    if (current.role === "controller") return undefined;

    // `stable` falls when a tail crashes before it has saved some updates. It never acknowledged those, so they are
    // forgotten, unless another server counts them as stable.
    if (current.stable < (view.before(node)?.stable ?? 0)) {
      const highestStable = Math.max(...view.nodes.map((server) => view.shown(server)?.stable ?? 0));
      memory.answered.length = Math.min(memory.answered.length, highestStable);
    }

    const hasAdvanced = current.stable > memory.answered.length;
    for (let at = memory.answered.length; at < current.stable; at += 1) {
      memory.answered.push(current.history.at(at)?.id ?? -1);
    }
    memory.epoch = Math.max(memory.epoch, current.epoch);

    // The changed node is checked from where its history changed. If the list of acknowledged updates grew, the other
    // servers of the chain are checked too, but only for the newest update.
    const from = changedFrom(node, view);
    const servers = hasAdvanced ? current.chain : [node];
    return servers
      .map((server) => {
        const checkFrom = hasAdvanced && server !== node ? memory.answered.length - 1 : from;
        return findMissingUpdate(memory, server, view.shown(server), checkFrom);
      })
      .find((breach) => breach !== undefined);
  },
};

/** Checks `answered` from position `from`. A server that is in an old epoch, or still joining, may lack updates. */
function findMissingUpdate(
  { answered, epoch }: { readonly answered: readonly number[]; readonly epoch: number },
  node: NodeId,
  shown: Shown | undefined,
  from: number,
): Breach | undefined {
  const isCaughtUpMember = shown !== undefined && shown.epoch >= epoch && shown.isWhole && shown.chain.includes(node);
  if (!isCaughtUpMember) return undefined;

  for (let at = from; at < answered.length; at += 1) {
    if (shown.history.at(at)?.id !== answered[at]) {
      return {
        message: `${node} lacks update ${answered[at]}, which was acknowledged`,
        nodes: [node],
      };
    }
  }
  return undefined;
}

const oneChainPerEpoch: Invariant<Shown, Map<number, { readonly chain: string; readonly node: NodeId }>> = {
  name: "one chain per epoch",
  summary: "All nodes in the same epoch have the same chain.",
  fields: ["epoch", "chain"],
  begin: () => new Map(),
  onChange(chains, node, { shown }) {
    const { epoch, chain } = shown(node)!;
    const first = chains.get(epoch) ?? { chain: chain.join(", "), node };
    chains.set(epoch, first);
    if (first.chain === chain.join(", ")) return undefined;
    const message = `the chain of epoch ${epoch} is ${chain.join(", ")} on ${node}, but ${first.chain} on ${first.node}`;
    return { message, nodes: [first.node, node] };
  },
};

/** The memory has, for each server, the position at which each update was last seen in its history. */
const appliedOnce: Invariant<Shown, { [node: NodeId]: Map<number, number> }> = {
  name: "each update is applied once",
  summary: "A retried update appears only once in a server's history.",
  fields: ["history"],
  begin: () => ({}),
  onChange(memory, node, view) {
    const { history } = view.shown(node)!;
    memory[node] ??= new Map();
    const positions = memory[node];
    for (let at = changedFrom(node, view); at < history.length; at += 1) {
      const { id } = history.at(at)!;
      const earlier = positions.get(id) ?? at;
      // The history may have been rewritten since, so the earlier position must still have this update.
      if (earlier < at && history.at(earlier)?.id === id) {
        return { message: `${node} applied update ${id} twice, at positions ${earlier} and ${at}`, nodes: [node] };
      }
      positions.set(id, at);
    }
    return undefined;
  },
};

export const invariants = [updatePropagation, nothingLost, oneChainPerEpoch, appliedOnce];
