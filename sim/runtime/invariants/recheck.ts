/**
 * Repeats an invariant's evaluation if our proxies may have changed its verdict.
 *
 * A user's invariant reads each `Log` and `SortedMap` through a proxy, so that `node.log[0]` works. But a proxy is
 * neither `===` nor deeply equal to the collection itself, and `===` cannot be observed. So `node.log === EMPTY_LOG` is
 * false even when it should be true. The recheck has two steps:
 *
 * 1. Evaluate again, with the **originals** of the collections that look as if they were only compared.
 * 2. If that changes the verdict, evaluate once more with **decoys**, which look like the originals but equal nothing.
 *    The new verdict counts only if the decoys give the first verdict again. Otherwise the difference has another cause,
 *    such as an outer variable or `Array.isArray`.
 *
 * Each evaluation starts from the memory that the invariant had before the first.
 */
import { equal } from "../../data/equal.ts";
import { originalOf } from "../../data/readable/original.ts";
import type { StateReader } from "../../data/readable/reader.ts";
import { noteComparisons, Uses, type Use } from "../../data/readable/uses.ts";
import type { Breach } from "../../protocol.ts";
import { Checkpoint } from "./checkpoint.ts";

/** An evaluation that has run once. */
export interface Repeatable {
  readonly reader: StateReader;
  readonly memory: unknown;
  /** The memory before the first evaluation. */
  readonly before: Checkpoint;
  /** How the first evaluation used each collection. */
  readonly uses: Uses;
  /** Evaluates through `reader`. */
  readonly evaluate: () => Breach | undefined;
  /** Evaluates exactly as the first time. */
  readonly repeatFirst: () => void;
}

interface ResultWithOriginals {
  /** The collections that were passed without a proxy. */
  readonly originals: ReadonlySet<object>;
  readonly result: Breach | undefined;
}

/** Decides by a collection's use whether to pass its original. */
type Selection = (use: Use) => boolean;

/** The original would have given the same results. A deep comparison lists keys, which does not count. */
const isReplaceable: Selection = (use) => {
  const wasEnumerated = use.isListed && !use.isClassified;
  return !use.needsProxy && !wasEnumerated;
};

/** `===` touches nothing of a collection, and a deep comparison starts by looking up its class. */
export const looksCompared: Selection = (use) => {
  const wasRead = use.isTouched && !use.isClassified;
  return isReplaceable(use) && !wasRead;
};

/** A failed assertion also reads the entries, to print them. */
const mayBeAsserted: Selection = (use) => isReplaceable(use) || use.isClassified === true;

/** A violation is doubted more widely than a pass. Each selection includes the one before it. */
const SELECTIONS_AFTER_PASS = [looksCompared];
const SELECTIONS_AFTER_VIOLATION = [looksCompared, isReplaceable, mayBeAsserted];

/** `a === A && b === B` reaches one more collection in each round. */
const MAX_ROUNDS = 32;

/** Returns the verdict that counts, and leaves the memory as that evaluation left it. */
export function recheck(first: Breach | undefined, evaluation: Repeatable): Breach | undefined {
  const { memory, before, uses } = evaluation;
  const hasPassed = first === undefined;
  const agreesWithFirst = (result: Breach | undefined): boolean => (result === undefined) === hasPassed;

  const memoryAfterFirst = new Checkpoint(memory);
  for (const collection of before.remembered) uses.note(collection, "isReached");

  for (const selection of hasPassed ? SELECTIONS_AFTER_PASS : SELECTIONS_AFTER_VIOLATION) {
    const second = evaluateWithOriginals(evaluation, selection);
    if (second === undefined || agreesWithFirst(second.result)) continue;
    const memoryAfterSecond = new Checkpoint(memory);

    const control = evaluateWithDecoys(evaluation, second.originals);
    if (!agreesWithFirst(control)) continue;

    memoryAfterSecond.restore((value) => withUsualProxy(value, second.originals, evaluation.reader));
    return second.result;
  }

  if (hasPassed) {
    before.restore();
    evaluation.repeatFirst(); // An outer variable must not keep a substitute.
  }
  memoryAfterFirst.restore();
  return first;
}

/** A value that the second evaluation has remembered, as later evaluations will see it in a state. */
function withUsualProxy(value: unknown, originals: ReadonlySet<object>, reader: StateReader): unknown {
  const isFromState = originals.has(value as object) || originalOf(value) !== value;
  return isFromState ? reader.restore(originalOf(value)) : value;
}

/** Repeats until the selected collections stay the same. Undefined if there are none, or they keep changing. */
function evaluateWithOriginals(evaluation: Repeatable, selection: Selection): ResultWithOriginals | undefined {
  const { reader, uses } = evaluation;
  let originals = selectedIn(uses, selection);

  for (let round = 0; round < MAX_ROUNDS && originals.size > 0; round += 1) {
    const substitutes = new Map([...originals].map((collection) => [collection, collection]));
    const deeplyCompared = new Set<object>();
    reader.uses = uses;
    const result = noteComparisons(deeplyCompared, () => evaluateWith(substitutes, evaluation));

    for (const collection of deeplyCompared) {
      const needsItsProxy = originals.has(collection) && mayMatchFalsely(collection, deeplyCompared, uses);
      if (needsItsProxy) uses.note(collection, "isUnequal");
    }

    const next = selectedIn(uses, selection);
    if (haveSameElements(next, originals)) return { originals, result };
    originals = next;
  }
  return undefined;
}

function selectedIn(uses: Uses, selection: Selection): Set<object> {
  const selected = new Set<object>();
  for (const [collection, use] of uses) {
    if (use.isReached && !use.isUnequal && selection(use)) selected.add(collection);
  }
  return selected;
}

function haveSameElements(a: ReadonlySet<object>, b: ReadonlySet<object>): boolean {
  return a.size === b.size && [...a].every((element) => b.has(element));
}

/** A collection's entries are private, so Node.js's deep comparison of two originals compares only their sizes. */
function mayMatchFalsely(collection: object, compared: ReadonlySet<object>, uses: Uses): boolean {
  const lookAlike = [...compared].filter((other) => other !== collection && equal({ ...collection }, { ...other }));
  const trulyEqual = lookAlike.filter((other) => equal(collection, other));

  const hasFalseMatch = trulyEqual.length < lookAlike.length;
  const equalsUsersValue = trulyEqual.some((other) => !uses.has(other));
  return hasFalseMatch && !equalsUsersValue;
}

/** Nothing that this evaluation reads is recorded. */
function evaluateWithDecoys(evaluation: Repeatable, originals: ReadonlySet<object>): Breach | undefined {
  const { reader } = evaluation;
  reader.listener = undefined;
  reader.uses = new Uses();

  const decoys = new Map([...originals].map((collection) => [collection, reader.decoy(collection)]));
  return evaluateWith(decoys, evaluation);
}

/** The substitutes replace their collections' proxies, in the states and in the memory. */
function evaluateWith(substitutes: ReadonlyMap<object, object>, evaluation: Repeatable): Breach | undefined {
  evaluation.before.restore((value) => {
    const original = originalOf(value);
    const isProxy = original !== value;
    return isProxy ? (substitutes.get(original as object) ?? value) : value;
  });
  return evaluation.reader.withSubstitutes(substitutes, evaluation.evaluate);
}
