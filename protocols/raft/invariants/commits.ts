/** Invariants about what is committed, applied and acknowledged. */
import { Log, type Breach, type ClientId, type Invariant, type NodeId, type Request, type View } from "../../../sim/protocol.ts";
import type { Command, Entry, Shown } from "../state.ts";
import { isSameEntry, nameEntry, newLeader } from "./entries.ts";
import { noHoldings, numberOf, type Holdings } from "./holdings.ts";
import { append, numberAt, runsBy, type Runs } from "./runs.ts";

/** How far a node has come, and in which incarnation. */
interface Reached {
  index: number;
  readonly incarnation: number;
}

/** Notes how far a node has come, and returns how far it was before in this incarnation. */
function advance(reached: { [node: NodeId]: Reached }, node: NodeId, incarnation: number, index: number): number {
  let last = reached[node];
  if (last?.incarnation !== incarnation) reached[node] = last = { index: 0, incarnation };
  const before = last.index;
  last.index = index;
  return before;
}

interface Applied extends Holdings {
  /** By position: the number of the log of which the entry was applied there first. */
  readonly first: Runs;
  readonly reached: { [node: NodeId]: Reached };
}

export const stateMachineSafety: Invariant<Shown, Applied> = {
  name: "state machine safety",
  summary: "No two nodes ever apply different entries at the same index (§5.4.3).",
  fields: ["lastApplied"],
  begin: () => ({ first: runsBy(0), reached: {}, ...noHoldings() }),
  memoryKey: ({ all, first, reached }) => [reached, Array.from({ length: first.length }, (_, position) => all[numberAt(first, position)!]!.log.at(position))],
  onChange(memory, node, view) {
    const { first, reached } = memory;
    const { log, lastApplied } = view.shown(node)!;
    const from = advance(reached, node, view.incarnation(node), lastApplied);
    if (lastApplied === from) return undefined;
    const number = numberOf(memory, node, log);
    // A breach ends this loop early, so entries before `from` may not have been noted yet.
    for (let position = Math.min(Math.max(from, log.base), first.length); position < lastApplied; position += 1) {
      const entry = log.at(position);
      if (entry === undefined) return { message: `${node} applied ${nameEntry(position + 1)}, which is not in its log`, nodes: [node] };
      if (position === first.length) append(first, number);
      const other = memory.all[numberAt(first, position)!]!;
      const applied = other.log.at(position)!;
      if (isSameEntry(applied, entry)) continue;
      const instead = `where ${other.node} had applied an entry of term ${applied.term}`;
      return { message: `${node} applied ${nameEntry(position + 1, entry)}, ${instead}`, nodes: [other.node, node] };
    }
    return undefined;
  },
};

export const commitIndexNeverGoesBack: Invariant<Shown, { readonly reached: { [node: NodeId]: Reached } }> = {
  name: "commit index never goes back",
  summary: "While a node is up, its commit index never decreases and never exceeds the length of its log.",
  fields: ["commitIndex", "log"],
  begin: () => ({ reached: {} }),
  onChange({ reached }, node, view) {
    const { commitIndex, log } = view.shown(node)!;
    const before = advance(reached, node, view.incarnation(node), commitIndex);
    if (commitIndex < before) return { message: `${node}'s commit index decreased from ${before} to ${commitIndex}`, nodes: [node] };
    if (commitIndex <= log.length) return undefined;
    return { message: `${node}'s commit index is ${commitIndex}, but its log ends at ${log.length}`, nodes: [node] };
  },
};

interface Acknowledgements {
  /** What was committed first at each index. */
  committed: Log<Entry>;
  /** By session and sequence number: the index at which a command was committed first. */
  readonly indexes: { [client: ClientId]: { [sequence: number]: number } };
  /** The indexes of the writes that clients were told of, and the terms of the nodes that told: each was committed in its term or earlier. */
  readonly acknowledged: Runs;
  readonly terms: Runs;
  /** By node, requests whose replies left before what the node shows was looked at. */
  readonly early: { [node: NodeId]: Request[] | undefined };
}

export const nothingAcknowledgedIsLost = (isCommand: (request: Request) => boolean): Invariant<Shown, Acknowledgements> => ({
  name: "nothing acknowledged is lost",
  summary: "An acknowledged write is committed, and is in the log of every later leader.",
  begin: () => ({ committed: Log.of(), indexes: {}, acknowledged: runsBy(1), terms: runsBy(0), early: {} }),
  onReply(memory, node, request, reply, view) {
    if (reply.type !== "ok" || !isCommand(request)) return undefined;
    // A reply may leave in the very event that commits the entry: it is looked at again when that event is over.
    if (!acknowledge(memory, node, request, view)) postpone(memory, node, request);
    return undefined;
  },
  onChange(memory, node, view) {
    noteCommitted(memory, view.shown(node)!);
    const early = memory.early[node];
    if (early !== undefined) {
      memory.early[node] = undefined;
      const untrue = firstUntrue(memory, node, early, view);
      const message = untrue && `${node} acknowledged ${nameRequest(untrue)}, which was not committed`;
      if (message !== undefined) return { message, nodes: [node] };
    }
    const leader = newLeader(node, view);
    return leader === undefined ? undefined : lostBy(memory, node, leader);
  },
});

function firstUntrue(memory: Acknowledgements, node: NodeId, requests: readonly Request[], view: View<Shown>): Request | undefined {
  return requests.find((request) => !acknowledge(memory, node, request, view));
}

function postpone({ early }: Acknowledgements, node: NodeId, request: Request): void {
  const requests = early[node];
  if (requests === undefined) early[node] = [request];
  else requests.push(request);
}

function noteCommitted(memory: Acknowledgements, { log, commitIndex }: Shown): void {
  while (memory.committed.length < commitIndex) {
    const entry = log.at(memory.committed.length);
    if (entry === undefined) return;
    memory.committed = memory.committed.append(entry);
    if (entry.command === null) continue;
    const { client, sequence } = entry.command;
    (memory.indexes[client] ??= {})[sequence] ??= memory.committed.length;
  }
}

/** Notes a write that was acknowledged; false if nobody has shown it as committed. */
function acknowledge(memory: Acknowledgements, node: NodeId, request: Request, view: View<Shown>): boolean {
  const index = memory.indexes[request.client]?.[request.sequence];
  if (index === undefined) return false;
  append(memory.acknowledged, index);
  append(memory.terms, view.shown(node)!.term);
  return true;
}

function lostBy({ committed, acknowledged, terms }: Acknowledgements, node: NodeId, leader: Shown): Breach | undefined {
  for (let at = 0; at < acknowledged.length; at += 1) {
    const index = numberAt(acknowledged, at)!;
    const entry = committed.at(index - 1)!;
    if (numberAt(terms, at)! >= leader.term || index <= leader.log.base || isSameEntry(entry, leader.log.at(index - 1))) continue;
    const what = `${nameRequest(entry.command!)}, acknowledged as ${nameEntry(index, entry)}`;
    return { message: `${node} was elected in term ${leader.term} without ${what}`, nodes: [node] };
  }
  return undefined;
}

const nameRequest = ({ client, f, key, sequence }: Command | Request): string => `${client}'s ${f}${key === "" ? "" : ` of ${key}`} (sequence number ${sequence})`;
