/** The invariants of chain replication (§3). */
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

const changedFrom = (node: NodeId, { shown, before }: View<Shown>): number => {
  const [now, was] = [shown(node)!, before(node)];
  return was === undefined || was.epoch !== now.epoch ? 0 : now.history.commonPrefix(was.history);
};

const updatePropagation: Invariant<Shown> = {
  name: "update propagation",
  summary: "Each server's history is a prefix of its predecessor's (§3.1).",
  begin: () => ({}),
  onChange(_memory, node, view) {
    const own = view.shown(node)!;
    const at = own.chain.indexOf(node);
    if (at < 0) return undefined;
    const from = changedFrom(node, view);
    for (const [before, after] of [
      [own.chain[at - 1], node],
      [node, own.chain[at + 1]],
    ]) {
      const [first, second] = [before && view.shown(before), after && view.shown(after)];
      if (!first || !second || first.epoch !== second.epoch) continue;
      const { length } = second.history;
      if (length > first.history.length || !isSame(first.history, second.history, from, length))
        return {
          message: `${after} has updates that its predecessor ${before} lacks`,
          nodes: [before!, after!],
        };
    }
    return undefined;
  },
};

/** `answered` lists, in order, the updates that may have been acknowledged. */
const nothingLost: Invariant<Shown, { answered: number[]; epoch: number }> = {
  name: "what is answered is everywhere",
  summary: "Every caught-up server in the current chain has every acknowledged update.",
  begin: () => ({ answered: [], epoch: 1 }),
  onChange(memory, node, view) {
    const own = view.shown(node)!;
    if (own.role === "controller") return undefined;
    // A tail that crashes before it has saved some updates has not acknowledged them.
    if (own.stable < (view.before(node)?.stable ?? 0))
      memory.answered.length = Math.min(
        memory.answered.length,
        Math.max(...view.nodes.map((one) => view.shown(one)?.stable ?? 0)),
      );
    const hasAdvanced = own.stable > memory.answered.length;
    for (let at = memory.answered.length; at < own.stable; at += 1) memory.answered.push(own.history.at(at)?.id ?? -1);
    memory.epoch = Math.max(memory.epoch, own.epoch);
    const from = changedFrom(node, view);
    const servers = hasAdvanced ? own.chain : [node];
    return servers
      .map((server) =>
        lacks(memory, server, view.shown(server), hasAdvanced && server !== node ? memory.answered.length - 1 : from),
      )
      .find((breach) => breach !== undefined);
  },
};

function lacks(
  { answered, epoch }: { readonly answered: readonly number[]; readonly epoch: number },
  node: NodeId,
  shown: Shown | undefined,
  from: number,
): Breach | undefined {
  if (shown === undefined || shown.epoch < epoch || !shown.isWhole || !shown.chain.includes(node)) return undefined;
  for (let at = from; at < answered.length; at += 1)
    if (shown.history.at(at)?.id !== answered[at])
      return {
        message: `${node} lacks update ${answered[at]}, which was acknowledged`,
        nodes: [node],
      };
  return undefined;
}

const oneChainPerEpoch: Invariant<Shown, Map<number, { readonly chain: string; readonly node: NodeId }>> = {
  name: "one chain per epoch",
  summary: "All nodes in the same epoch have the same chain.",
  fields: ["epoch", "chain"],
  begin: () => new Map(),
  onChange(known, node, { shown }) {
    const { epoch, chain } = shown(node)!;
    const first = known.get(epoch) ?? { chain: chain.join(", "), node };
    known.set(epoch, first);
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
    const positions = (memory[node] ??= new Map());
    for (let at = changedFrom(node, view); at < history.length; at += 1) {
      const { id } = history.at(at)!;
      const earlier = positions.get(id) ?? at;
      if (earlier < at && history.at(earlier)?.id === id)
        return { message: `${node} applied update ${id} twice, at positions ${earlier} and ${at}`, nodes: [node] };
      positions.set(id, at);
    }
    return undefined;
  },
};

export const invariants = [updatePropagation, nothingLost, oneChainPerEpoch, appliedOnce];
