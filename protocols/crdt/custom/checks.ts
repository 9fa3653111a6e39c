/**
 * The three checks of a user's CRDT. Simulated runs and bare sequences both apply them after each change of an object.
 * Each returns a message if it fails.
 *
 * - `wrongValue`: the value must match the type's specification.
 * - `unequalValues`: replicas that have the same updates must have the same value (strong convergence).
 * - `brokenLaw`: `merge` must be idempotent, commutative and associative, and ignore older states.
 */
import { equal, type Value } from "../../../sim/protocol.ts";
import type { Vector } from "../context.ts";
import { textOf } from "../elements.ts";
import { hasSeen } from "../type.ts";
import { isEncoded, type Definition } from "./definition.ts";
import { stateAfter, valueAfter, type Saved } from "./replica.ts";
import { specViolation, positionsIn } from "./specs.ts";
import type { Applied } from "./update.ts";
import { clockText, contrast, show, updateName } from "./words.ts";

/** One object on one node, at one moment. */
export interface Snapshot {
  readonly node: string;
  /** The version vector of the updates that it contains. */
  readonly seen: Vector;
  readonly saved: Saved;
  readonly value: Value;
}

export interface Change {
  readonly key: string;
  readonly after: Snapshot;
  /** The object before the change. Undefined if the node did not have it. */
  readonly before: Snapshot | undefined;
  /** The local update that caused the change. Undefined after a merge. */
  readonly made: Applied | undefined;
  /** The object on the other nodes that have it. */
  readonly others: readonly Snapshot[];
  /** Every update of this object so far, from all nodes. */
  readonly updates: readonly Applied[];
}

export function wrongValue(type: Definition, change: Change): string | undefined {
  if (type.spec === undefined) return undefined;
  const { key, after, updates } = change;

  const isFirstUpdate = updates.length === 1;
  if (isFirstUpdate) {
    const initialProblem = specViolation(type, valueAfter(type, undefined), []);
    if (initialProblem !== undefined) return `the value before any update is wrong: ${initialProblem}`;
  }

  const visible = updates.filter((update) => hasSeen({ saw: after.seen }, update));
  let problem = specViolation(type, after.value, visible);
  if (type.spec === "list") {
    problem ??= change.made === undefined ? wrongOrder(change) : misplacedEdit(change, change.made);
  }
  return problem && `${after.node} has a wrong value for ${key}: ${problem}${skewNote(visible)}`;
}

/** A local insert or delete must have the same result as on an array. */
function misplacedEdit({ after, before }: Change, { f, index, value }: Applied): string | undefined {
  const oldList = (before?.value ?? []) as readonly Value[];
  const expected = f === "insert" ? oldList.toSpliced(index!, 0, value) : oldList.toSpliced(index!, 1);
  if (equal(after.value, expected)) return undefined;

  const [actualText, expectedText] = contrast(after.value, expected);
  return `${actualText}, but its ${f} at index ${index} should give ${expectedText}`;
}

/** The weak list specification of Attiya et al. (PODC 2016): no two lists order two elements differently. */
function wrongOrder({ after, before, others, updates }: Change): string | undefined {
  const positions = positionsIn(after.value as readonly Value[], updates);
  const otherLists = before === undefined ? others : [before, ...others];

  for (const { node, value } of otherLists) {
    const elements = [value].flat().map(textOf);
    const shared = elements.filter((element) => positions.has(element));
    for (let index = 1; index < shared.length; index += 1) {
      const first = shared[index - 1]!;
      const second = shared[index]!;
      const isReversed = positions.get(second)! < positions.get(first)!;
      if (isReversed) return `${show(after.value)}, but ${node} has shown ${first} before ${second}`;
    }
  }
  return undefined;
}

/** A hint to append to a failure, if an update read a clock that was not ahead of an update that it had seen. */
function skewNote(updates: readonly Applied[]): string {
  const timed = updates.filter(({ readsClock }) => readsClock);
  for (const later of timed.toReversed()) {
    const earlier = timed.findLast((update) => hasSeen(later, update) && update.time >= later.time);
    if (earlier === undefined) continue;
    return (
      `. Clocks are skewed: ${updateName(later)} read ${clockText(later.time)}, ` +
      `although it followed ${updateName(earlier)}, which read ${clockText(earlier.time)}. ` +
      "A timestamp must exceed those that its replica has seen"
    );
  }
  return "";
}

/** For each set of updates, the first value that any node computed from it. */
export type FirstValues = Map<string, Pick<Snapshot, "node" | "value">>;

/** Checks strong convergence (Shapiro et al., 2011): replicas that have the same updates have the same value. */
export function unequalValues(
  firstValues: FirstValues,
  key: string,
  { node, seen, value }: Omit<Snapshot, "saved">,
): string | undefined {
  const replicas = Object.keys(seen).sort();
  const updateSet = replicas.map((replica) => `${replica}:${seen[replica]}`).join();
  const first = firstValues.get(updateSet);
  if (first === undefined) {
    firstValues.set(updateSet, { node, value });
    return undefined;
  }
  if (equal(first.value, value)) return undefined;

  const [current, earlier] = contrast(value, first.value);
  if (first.node === node) return `${key} changed without a new update: ${node} has ${current}, and had ${earlier}`;
  return `the same updates gave two values for ${key}: ${current} on ${node}, and ${earlier} on ${first.node}`;
}

/** The laws cost about ten merges, so a large object is sampled. */
function areLawsDue(type: Definition, updates: number): boolean {
  const alwaysCheckedUpTo = isEncoded(type) ? 8 : 40;
  const interval = 16 * Math.ceil(updates / 200);
  return updates <= alwaysCheckedUpTo || updates % interval === 0;
}

export function brokenLaw(type: Definition, change: Change): string | undefined {
  if (!areLawsDue(type, change.updates.length)) return undefined;
  const problem = lawsOfOne(type, change) ?? lawsOfSeveral(type, change) ?? exponentialGrowth(type, change);
  return problem && problem + skewNote(change.updates);
}

/** A value, and how a message refers to it, such as `merge(n1, n2)`. */
type NamedValue = readonly [name: string, value: Value];

/** The message for a broken law, if two values that it makes equal are not. */
function mismatch(law: string, [leftName, left]: NamedValue, [rightName, right]: NamedValue): string | undefined {
  if (equal(left, right)) return undefined;
  const [leftText, rightText] = contrast(left, right);
  return `${law}: ${leftName} has the value ${leftText}, but ${rightName} has ${rightText}`;
}

/** The laws that need one node: its value survives encoding, and a merge with its present or its previous state. */
function lawsOfOne(type: Definition, { key, after, before, made }: Change): string | undefined {
  const { node, saved, value } = after;
  const expectSameValue = (law: string, name: string, first: Saved, ...merged: Saved[]): string | undefined =>
    mismatch(`${law} for ${key}`, [node, value], [name, valueAfter(type, first, ...merged)]);
  const previous = before?.saved ?? stateAfter(type, undefined);

  if (isEncoded(type)) {
    const problem = expectSameValue("encoding changes the value", "a new document that merges its state", saved);
    if (problem !== undefined) return problem;
  }

  const olderStateMatters = `an older state changes the result of ${made?.f ?? "a merge"}`;
  return (
    expectSameValue("merge is not idempotent", `merge(${node}, ${node})`, saved, saved) ??
    expectSameValue(olderStateMatters, `merge(${node}, ${node}'s previous state)`, saved, previous) ??
    expectSameValue(olderStateMatters, `merge(${node}'s previous state, ${node})`, previous, saved)
  );
}

/** Commutativity and associativity, on the states of the changed node `a` and of the first two others. */
function lawsOfSeveral(type: Definition, { key, after: a, others }: Change): string | undefined {
  const merged = (into: Snapshot, from: Snapshot): NamedValue => [
    `merge(${into.node}, ${from.node})`,
    valueAfter(type, into.saved, from.saved),
  ];
  for (const other of others.slice(0, 2)) {
    const problem = mismatch(`merge is not commutative for ${key}`, merged(a, other), merged(other, a));
    if (problem !== undefined) return problem;
  }

  const [b, c] = others;
  if (b === undefined || c === undefined) return undefined;
  const leftFirst = valueAfter(type, a.saved, b.saved, c.saved);
  const rightFirst = valueAfter(type, a.saved, stateAfter(type, b.saved, c.saved));
  return mismatch(
    `merge is not associative for ${key}`,
    [`merge(merge(${a.node}, ${b.node}), ${c.node})`, leftFirst],
    [`merge(${a.node}, merge(${b.node}, ${c.node}))`, rightFirst],
  );
}

/** Detects a merge that concatenates, which would exhaust the memory long before a value is wrong. */
function exponentialGrowth(type: Definition, { key, after: { node, saved }, updates }: Change): string | undefined {
  if (!("state" in saved) || updates.length > 12) return undefined;

  // Merge the state with itself three times. Each must add at least 1.5 times as many bytes as the one before.
  const sizes = [JSON.stringify(saved).length];
  let state: Saved = saved;
  let minGrowth = 2;
  for (let round = 0; round < 3; round += 1) {
    state = stateAfter(type, state, state);
    const size = JSON.stringify(state).length;
    const growth = size - sizes.at(-1)!;
    if (growth < minGrowth) return undefined;
    minGrowth = 1.5 * growth;
    sizes.push(size);
  }
  return `the state of ${key} grows exponentially: merging ${node}'s state with itself repeatedly gives ${sizes.join(", ")} bytes, so \`merge\` must drop duplicates`;
}
