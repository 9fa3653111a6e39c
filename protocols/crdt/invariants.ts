/**
 * The invariants of every CRDT. Convergence, which scenarios check with `converged`, is not enough, because replicas
 * can agree on a wrong value. So each value is also checked against the specification of its type.
 *
 * An update is identified by its dot: its replica and its sequence number there (`nth`). A version vector has the
 * highest `nth` of each replica. The invariants record each update with `saw`, the vector that its node had before it.
 */
import type { Breach, Invariant, NodeId, SortedMap, Value, View } from "../../sim/protocol.ts";
import { covers, dotOf } from "./context.ts";
import type { Dot, Vector } from "./context.ts";
import { hasSeen, isLater } from "./type.ts";
import type { DataType, Seen, Update } from "./type.ts";
import { balanceOf } from "./types/pn-counter.ts";

export interface Shown {
  /** By key: what a read returns. */
  readonly values: SortedMap<string, Value>;
  /** The version vector of the updates that the node has applied. */
  readonly seen: Vector;
  /** The last update that the node made itself. */
  readonly latest: Update | null;
  /** The payload of each key, for the viewer. A long run stops showing those that grow. */
  readonly objects?: SortedMap<string, unknown> | null;
}

/** Every update so far, by dot. If a crash loses an update that never left its node, the next one reuses its dot. */
type Updates = Map<Dot, Seen>;

/** Records and returns the node's own update, if it has just made one. */
function recordOwnUpdate(updates: Updates, node: NodeId, view: View<Shown>): Seen | undefined {
  const { latest } = view.shown(node)!;
  const before = view.before(node);
  if (latest === null || latest === before?.latest) return undefined;

  // A spread with an added field would give each update its own hidden class in V8, which slows every specification.
  const { f, key, value, client, dot, replica, nth, time } = latest;
  const made = { f, key, value, client, dot, replica, nth, time, saw: before?.seen ?? {} };
  updates.set(made.dot, made);
  return made;
}

/** The updates that the node applied in its latest step. */
function newlyApplied(updates: Updates, node: NodeId, view: View<Shown>): Seen[] {
  const { seen } = view.shown(node)!;
  const before = view.before(node)?.seen ?? {};
  const applied: Seen[] = [];
  for (const replica in seen) {
    for (let nth = (before[replica] ?? 0) + 1; nth <= seen[replica]!; nth += 1) {
      applied.push(updates.get(dotOf(replica, nth))!);
    }
  }
  return applied;
}

export const causesComeFirst: Invariant<Shown, Updates> = {
  name: "causes come first",
  summary: "Delivery is causal: a node that has applied an update has also applied every update that it depends on.",
  begin: () => new Map(),
  onChange(updates, node, view) {
    recordOwnUpdate(updates, node, view);
    const { seen } = view.shown(node)!;
    const early = newlyApplied(updates, node, view).find(({ saw }) => !covers(seen, saw));
    if (early === undefined) return undefined;
    return { message: `${node} applied ${early.f} ${early.dot} before an update that it depends on`, nodes: [node] };
  },
};

export const namesAreUsedOnce: Invariant<Shown, {}> = {
  name: "names are used once",
  summary: "Update identifiers are unique. A reused identifier would make peers discard the update as a duplicate.",
  begin: () => ({}),
  onChange(_, node, view) {
    const { latest } = view.shown(node)!;
    if (latest === null || latest === view.before(node)?.latest) return undefined;

    const { dot, replica, nth, f } = latest;
    const hasAppliedDot = (peer: NodeId): boolean => (view.shown(peer)?.seen[replica] ?? 0) >= nth;
    const witness = view.nodes.find((peer) => peer !== node && hasAppliedDot(peer));
    if (witness === undefined) return undefined;

    const message = `${node} reused the identifier ${dot} for its ${f}, but ${witness} has already applied a different update with that identifier`;
    return { message, nodes: [node] };
  },
};

/** Timestamp order must respect causality. Otherwise an update could lose to one that it was meant to replace. */
export const effectsComeLater: Invariant<Shown, Updates> = {
  name: "effects come later",
  summary: "An update's timestamp is later than that of every update that its replica had already applied.",
  begin: () => new Map(),
  onChange(updates, node, view) {
    const made = recordOwnUpdate(updates, node, view);
    if (made === undefined) return undefined;

    for (const [replica, nth] of Object.entries(made.saw)) {
      const cause = updates.get(dotOf(replica, nth))!;
      if (!isLater(cause, made)) continue;
      const message = `${node} made ${made.f} ${made.dot} after applying ${cause.f} ${cause.dot}, but gave it an earlier timestamp`;
      return { message, nodes: [node] };
    }
    return undefined;
  },
};

interface UpdatesByKey {
  readonly updates: Updates;
  readonly keys: Map<string, Updates>;
}

/** Like `recordOwnUpdate`, and also files the update under its key. */
function recordByKey({ updates, keys }: UpdatesByKey, node: NodeId, view: View<Shown>): Seen | undefined {
  const countBefore = updates.size;
  const made = recordOwnUpdate(updates, node, view);
  if (made === undefined) return undefined;

  // A dot that is reused after a crash replaces the lost update, which may have had another key.
  const isReused = updates.size === countBefore;
  if (isReused) {
    for (const ofKey of keys.values()) if (ofKey.has(made.dot)) ofKey.set(made.dot, made);
  }

  const ofKey = keys.get(made.key) ?? new Map();
  keys.set(made.key, ofKey.set(made.dot, made));
  return made;
}

/** A key with more updates than this is only sampled, which is enough because a wrong value stays wrong. */
const SAMPLING_THRESHOLD = 100;
const isDue = (updates: number): boolean => updates % Math.ceil(updates / SAMPLING_THRESHOLD) === 0;

const truncate = (text: string): string => (text.length <= 200 ? text : `${text.slice(0, 200)}…`);

export function valuesFollow(type: DataType): Invariant<Shown, UpdatesByKey> {
  const { specify, edited } = type;
  return {
    name: "values follow from updates",
    summary: "A node's value matches the type's specification, evaluated on the updates that the node has applied.",
    begin: () => ({ updates: new Map(), keys: new Map() }),
    onChange(memory, node, view) {
      const { updates, keys } = memory;
      const made = recordByKey(memory, node, view);

      const shown = view.shown(node)!;
      for (const key of touchedKeys(updates, node, view)) {
        if (!isDue(keys.get(key)?.size ?? 1)) continue;
        const breach = wrongValue(type, memory, node, key, shown);
        if (breach !== undefined) return breach;
      }

      // In a text, a local edit must also have the same result as on a plain array.
      const valuesBefore = view.before(node)?.values;
      if (made === undefined || edited === undefined || valuesBefore === undefined) return undefined;
      const expected = edited(valuesBefore.get(made.key) ?? specify([]), made);
      return misplacedEdit(node, made, expected, shown);
    },
  };
}

/** The keys that got an update, or whose value changed, in the node's latest step. */
function touchedKeys(updates: Updates, node: NodeId, view: View<Shown>): Set<string> {
  const touched = new Set(newlyApplied(updates, node, view).map(({ key }) => key));
  const valuesBefore = view.before(node)?.values;
  if (valuesBefore === undefined) return touched;
  for (const { key } of view.shown(node)!.values.changes(valuesBefore)) touched.add(key);
  return touched;
}

function wrongValue(
  { specify }: DataType,
  { keys }: UpdatesByKey,
  node: NodeId,
  key: string,
  { seen, values }: Shown,
): Breach | undefined {
  const recorded = [...(keys.get(key)?.values() ?? [])];
  // A dot that was reused after a crash may now belong to another key.
  const visible = recorded.filter((update) => update.key === key && hasSeen({ saw: seen }, update));
  const expected = JSON.stringify(specify(visible));
  const found = JSON.stringify(values.get(key) ?? specify([]));
  if (expected === found) return undefined;

  const applied = visible.length === 1 ? "update" : `${visible.length} updates`;
  const message = `${node} has ${truncate(found)} for ${key}, but after the ${applied} that it has applied, the value should be ${truncate(expected)}`;
  return { message, nodes: [node] };
}

function misplacedEdit(node: NodeId, { f, key }: Update, expected: unknown, { values }: Shown): Breach | undefined {
  const wanted = JSON.stringify(expected);
  const found = JSON.stringify(values.get(key) ?? []);
  if (wanted === found) return undefined;
  const message = `${node} has ${truncate(found)} for ${key}, but its ${f} at the requested position gives ${truncate(wanted)}`;
  return { message, nodes: [node] };
}

/** The bounded counter's invariant: the global total never goes below zero, even counting updates still in flight. */
export const nothingIsOversold: Invariant<Shown, Updates> = {
  name: "nothing is oversold",
  summary: "The total of all decrements of a key, across all nodes, never exceeds the total of its increments.",
  begin: () => new Map(),
  onChange(updates, node, view) {
    const made = recordOwnUpdate(updates, node, view);
    if (made === undefined) return undefined;

    // Later updates of this replica were lost in a crash before any client or peer saw them.
    for (let nth = made.nth + 1; updates.has(dotOf(made.replica, nth)); nth += 1) {
      updates.delete(dotOf(made.replica, nth));
    }
    if (made.f !== "decrement") return undefined;

    const total = balanceOf([...updates.values()].filter(({ key }) => key === made.key));
    if (total < 0) {
      const message = `${node} decremented ${made.key} below zero: its total across all nodes is ${total}`;
      return { message, nodes: [node] };
    }
    return undefined;
  },
};
