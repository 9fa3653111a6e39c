/**
 * The safety properties of transactions across shards. `view.shown(node)` is a node's state, which has the fields of
 * each shard that it hosts under names such as `shard-1/decisions`.
 *
 * A client's operation may be retried, and each attempt is a separate transaction, or *execution*. An execution's id is
 * its operation's id, then `#`, then a suffix.
 */
import { seconds, SortedMap } from "../../sim/protocol.ts";
import type { Invariant, NodeId, View } from "../../sim/protocol.ts";
import { conflictingKey, type Decision, type Prepared, type Shard } from "./shard.ts";

type Shown = { readonly [field: string]: unknown };

/** By shard: the value of this field in each shard that a node hosts. */
function fieldOfShards<Field extends keyof Shard>(shown: Shown | undefined, field: Field): Map<string, Shard[Field]> {
  const suffix = `/${field}`;
  const found = new Map<string, Shard[Field]>();
  for (const name in shown) if (name.endsWith(suffix)) found.set(name.slice(0, -suffix.length), shown[name] as never);
  return found;
}

type NewDecision = [shard: string, id: string, decision: Decision];

/** The decisions that the shards on a node have just applied. It runs after every change, and most apply none. */
function newDecisions(node: NodeId, view: View<Shown>): NewDecision[] {
  const shown = view.shown(node);
  const shownBefore = view.before(node);
  const found: NewDecision[] = [];
  for (const name in shown) {
    const value = shown[name];
    if (typeof value !== "object" || value === shownBefore?.[name] || !name.endsWith("/decisions")) continue;
    const before = (shownBefore?.[name] ?? SortedMap.of()) as Shard["decisions"];
    for (const { key, after } of (value as Shard["decisions"]).changes(before)) {
      if (after !== undefined) found.push([name.slice(0, name.lastIndexOf("/")), key, after]);
    }
  }
  return found;
}

const verb = ({ isCommitted }: Decision): string => (isCommitted ? "committed" : "aborted");

const atomicCommit: Invariant<Shown, Map<string, readonly [shard: string, node: NodeId, decision: Decision]>> = {
  name: "atomic commit",
  summary: "No transaction commits on one shard and aborts on another.",
  begin: () => new Map(),
  onChange(firstDecisions, node, view) {
    for (const [shard, id, decision] of newDecisions(node, view)) {
      if (!firstDecisions.has(id)) firstDecisions.set(id, [shard, node, decision]);
      const [otherShard, otherNode, other] = firstDecisions.get(id)!;
      if (other.isCommitted === decision.isCommitted) continue;
      const message = `transaction ${id} ${verb(decision)} on ${shard}, but ${verb(other)} on ${otherShard}`;
      return { message, nodes: [...new Set([otherNode, node])] };
    }
    return undefined;
  },
};

const commitsOnce: Invariant<Shown, Map<string, string>> = {
  name: "an operation commits once",
  summary: "However often a client retries an operation, at most one of its executions commits.",
  begin: () => new Map(),
  onChange(firstCommits, node, view) {
    for (const [, id, { isCommitted }] of newDecisions(node, view)) {
      if (!isCommitted) continue;
      const operation = id.slice(0, id.indexOf("#"));
      const first = firstCommits.get(operation) ?? id;
      firstCommits.set(operation, first);
      if (first !== id) {
        return { message: `operation ${operation} committed twice, as ${first} and ${id}`, nodes: [node] };
      }
    }
    return undefined;
  },
};

/** The end-of-run check follows two fault-free seconds. A lock with a longer timeout than this may outlast them. */
const LONGEST_CHECKED_TIMEOUT = seconds(0.5);

/** A final read may start just before the run ends, and is acknowledged before its locks are released. */
const isFinalRead = (id: string): boolean => id.startsWith("final-");

const noLocksRemain: Invariant<Shown, null> = {
  name: "no locks remain",
  summary:
    "At the end of a run, if no coordinator has work left, only final reads hold locks. Checked if `lockTimeout` is at most 500 ms.",
  begin: () => null,
  onEnd(_, view) {
    const upNodes = view.nodes.filter((node) => view.isUp(node));
    // `running` counts the transactions that a node still coordinates.
    if (upNodes.some((node) => (view.shown(node)?.["running"] as number) > 0)) return undefined;

    for (const node of upNodes) {
      const shown = view.shown(node);
      const isChecked = (shown?.["lockTimeout"] as number) <= LONGEST_CHECKED_TIMEOUT;
      if (!isChecked) continue;
      for (const [shard, prepared] of fieldOfShards(shown, "prepared")) {
        const id = [...prepared.keys()].find((candidate) => !isFinalRead(candidate));
        if (id !== undefined && shown?.[`${shard}/role`] === "leader") {
          return { message: `transaction ${id} still holds locks on ${shard} at the end`, nodes: [node] };
        }
      }
    }
    return undefined;
  },
};

export const invariants = [atomicCommit, commitsOnce, noLocksRemain];

export const exclusiveLocks: Invariant<Pick<Shard, "prepared">, null> = {
  name: "write locks are exclusive",
  summary: "While a prepared transaction holds a write lock on a key, no other holds any lock on it.",
  fields: ["prepared"],
  begin: () => null,
  onChange(_, node, view) {
    const earlier: (readonly [string, Prepared])[] = [];
    for (const [id, locks] of view.shown(node)!.prepared) {
      for (const [otherId, other] of earlier) {
        const key = conflictingKey(locks, other);
        if (key !== undefined) return { message: `${otherId} and ${id} both hold a lock on ${key}`, nodes: [node] };
      }
      earlier.push([id, locks]);
    }
    return undefined;
  },
};
