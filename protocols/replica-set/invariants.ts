/**
 * The safety properties of replica-set. The oplog is the replicated log, and `committed` counts its majority-committed
 * entries. The primary shows the role "leader". Messages number the entries from 1.
 */
import type { Invariant, NodeId, View } from "../../sim/protocol.ts";
import { termAt } from "./oplog.ts";
import type { Shown } from "./state.ts";

const onePrimary: Invariant<Shown, Map<number, NodeId>> = {
  name: "one primary per term",
  summary: "At most one member is elected in a term.",
  fields: ["role", "term"],
  begin: () => new Map(),
  onChange(primaries, node, view) {
    const { role, term } = view.shown(node) as Shown;
    if (role !== "leader") return undefined;
    const first = primaries.get(term) ?? node;
    primaries.set(term, first);
    return first === node
      ? undefined
      : { message: `${first} and ${node} are both the primary of term ${term}`, nodes: [first, node] };
  },
};

/** For each committed entry: its term, and the member that first counted it as committed, with that member's term. */
type Committed = { readonly term: number; readonly node: NodeId; readonly inTerm: number }[];

function noteCommitted(known: Committed, node: NodeId, view: View<Shown>): void {
  // A single member shows an entry as committed while it is still syncing it. Its responses wait for the sync.
  const { oplog, committed, term, isOnlyReplica } = view.shown(node) as Shown;
  if (view.nodes.length === 1 || isOnlyReplica) return;
  while (known.length < committed) known.push({ term: termAt(oplog, known.length + 1), node, inTerm: term });
}

const oneCommittedHistory: Invariant<Shown, Committed> = {
  name: "members commit the same entries",
  summary: "No two members count different oplog entries at one position as majority-committed.",
  fields: ["committed", "oplog"],
  begin: () => [],
  onChange(known, node, view) {
    const shown = view.shown(node) as Shown;
    noteCommitted(known, node, view);
    const first = known[shown.committed - 1];
    const term = termAt(shown.oplog, shown.committed);
    if (first === undefined || first.term === term) return undefined;

    const other = `${first.node} committed one of term ${first.term}`;
    const message =
      `${node} committed an entry ${shown.committed} of term ${term} ` +
      `(oplog[${shown.committed - 1}]), but ${other}`;
    return { message, nodes: [...new Set([first.node, node])] };
  },
};

/** The position from which a member's oplog has just changed. */
function changedFrom(node: NodeId, { shown, before }: View<Shown>): number {
  const previous = before(node)?.oplog;
  return previous === undefined ? 0 : (shown(node) as Shown).oplog.commonPrefix(previous);
}

const majorityWritesSurvive: Invariant<Shown, Committed> = {
  name: "committed entries survive elections",
  summary: "A new primary has every entry that was majority-committed in an earlier term.",
  fields: ["committed", "role"],
  begin: () => [],
  onChange(known, node, view) {
    const shown = view.shown(node) as Shown;
    noteCommitted(known, node, view);
    if (shown.role !== "leader" || view.before(node)?.role === "leader") return undefined;

    const at = known.findIndex(
      ({ term, inTerm }, index) => inTerm < shown.term && termAt(shown.oplog, index + 1) !== term,
    );
    const lost = known[at];
    if (lost === undefined) return undefined;
    const message =
      `${node} was elected in term ${shown.term} without entry ${at + 1} (oplog[${at}]), ` +
      `which ${lost.node} committed in term ${lost.inTerm}`;
    return { message, nodes: [node] };
  },
};

const timeIncreases: Invariant<Shown, null> = {
  name: "cluster time increases",
  summary: "Each oplog entry has a later timestamp than the one before it.",
  fields: ["oplog"],
  begin: () => null,
  onChange(_, node, view) {
    const { oplog } = view.shown(node) as Shown;
    for (let at = Math.max(1, changedFrom(node, view)); at < oplog.length; at += 1) {
      if (oplog.at(at)!.time <= oplog.at(at - 1)!.time) {
        return {
          message: `on ${node}, entry ${at + 1} (oplog[${at}]) has no later timestamp than entry ${at}`,
          nodes: [node],
        };
      }
    }
    return undefined;
  },
};

/** By member and operation: where the write was last seen. */
const appliedOnce: Invariant<Shown, Map<string, number>> = {
  name: "each write is applied once",
  summary: "A retried write appears only once in an oplog.",
  fields: ["oplog"],
  begin: () => new Map(),
  onChange(positions, node, view) {
    const { oplog } = view.shown(node) as Shown;
    for (let at = changedFrom(node, view); at < oplog.length; at += 1) {
      const { write } = oplog.at(at)!;
      if (write === undefined) continue;
      const earlier = positions.get(`${node}/${write.operation}`) ?? at;
      if (earlier < at && oplog.at(earlier)?.write?.operation === write.operation) {
        return {
          message:
            `${node} has the same write to ${write.key} as entries ${earlier + 1} and ${at + 1} ` +
            `(oplog[${earlier}] and oplog[${at}])`,
          nodes: [node],
        };
      }
      positions.set(`${node}/${write.operation}`, at);
    }
    return undefined;
  },
};

export const invariants = [onePrimary, oneCommittedHistory, majorityWritesSurvive, timeIncreases, appliedOnce];
