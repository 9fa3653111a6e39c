/**
 * Eventual consistency: the final reads return a value that the type allows when it sees every acknowledged update.
 *
 * 1. Keep only the updates and the final reads, and search for one order of them that is legal. This is the
 *    linearizability checker, and its verdict is called `searched` below. An order that it finds is the witness.
 * 2. Revise that verdict. A replicated type has more outcomes than any single order gives: if A adds x and removes y
 *    while B adds y and removes x, an add-wins set keeps both. So a key without a legal order is checked by visibility,
 *    that is, by what each update can have seen.
 *
 * There are three levels. `eventual` is the weakest. `eventual(causal)` also respects each session's order.
 * `eventual(realTime)` skips step 2, so it requires one legal order that agrees with real time.
 */
import { changesOf, EVENTUAL, settledOf } from "../eventual.ts";
import type { Operation } from "../history.ts";
import { linearizable } from "../linearizable.ts";
import type { Model } from "../models/model.ts";
import { same } from "../models/plain.ts";
import { partsOf } from "../search/decide.ts";
import { failureAt, type Verdict, type VerdictKind } from "../verdict.ts";
import { worded } from "../worded.ts";
import { count, Words } from "../words.ts";
import { Elements } from "./elements.ts";
import { diverged, wrongFinalValue, type WrongValue } from "./final-value.ts";
import { someInterleaving } from "./interleavings.ts";
import { overwritten } from "./overwritten.ts";
import { atReplica, atReplicaOrInSession, BY_VISIBILITY } from "./visibility.ts";

const CAUSAL = "eventual(causal)";
const REAL_TIME = "eventual(realTime)";

/**
 * Step 2 decides most collections without a search, and searches the remaining keys again with the whole budget. For
 * them, step 1 only looks for a witness, which a replicated set often lacks.
 */
const WITNESS_BUDGET = 2_000;

/** The operations on one key. */
interface KeyHistory {
  readonly operations: readonly Operation[];
  /** Only its updates and final reads. */
  readonly settled: readonly Operation[];
  readonly finalReads: readonly Operation[];
}

interface EventualCheck {
  readonly level: string;
  readonly model: Model;
  /** Limits the searches. */
  readonly budget: number;
  /** Describes operations in messages. */
  readonly words: Words;
}

export function eventual(level: string, operations: readonly Operation[], model: Model, budget: number): Verdict {
  const settled = settledOf(operations, model, level);
  const isUpdate = changesOf(operations, model);
  const check = { level, model, budget, words: new Words(operations) };

  const hasRules = model.collection !== undefined && level !== REAL_TIME;
  const searched = linearizable(settled, model, hasRules ? Math.min(budget, WITNESS_BUDGET) : budget);
  const revised = revise(searched, () => splitByKey(operations, model, isUpdate), check);
  const verdict = { ...revised, consistency: level, operations: operations.length };
  if (verdict.verdict !== "pass") return verdict;

  const finalReads = settled.filter((operation) => !isUpdate(operation));
  if (finalReads.length === 0) {
    const detail = "no final read succeeded after the last write had completed";
    return { ...verdict, verdict: "unknown", witness: undefined, detail };
  }

  const sessions = new Set(finalReads.map(({ client }) => client)).size;
  return { ...verdict, detail: `the final reads of ${count(sessions, "session")} ${describePass(check, verdict)}` };
}

function splitByKey(
  operations: readonly Operation[],
  model: Model,
  isUpdate: (operation: Operation) => boolean,
): KeyHistory[] {
  const operationsByKey = partsOf(operations, model);
  // At this level, `settledOf` leaves the operations' times unchanged.
  const settledByKey = partsOf(settledOf(operations, model, REAL_TIME), model);

  return [...settledByKey].map(([key, settled]) => ({
    operations: operationsByKey.get(key)!,
    settled,
    finalReads: settled.filter((operation) => !isUpdate(operation)),
  }));
}

const isRegister = (model: Model): boolean => model.access !== undefined;

/** Completes the sentence "the final reads of 3 sessions …". */
function describePass({ level, model }: EventualCheck, { algorithm }: Verdict): string {
  if (isRegister(model) && level === EVENTUAL) {
    return "agree on a written value; any order of the writes is allowed, and `eventual(causal)` is stricter";
  }
  if (isRegister(model) && level === CAUSAL) return "agree on a value that no session overwrote";
  if (algorithm === BY_VISIBILITY && model.collection === "set") {
    return "reflect all writes, as in an add-wins set, where a remove affects only the adds it saw";
  }
  return "reflect all writes";
}

/** Step 2. `keys` is a function because most verdicts need no revision. */
function revise(searched: Verdict, keys: () => readonly KeyHistory[], check: EventualCheck): Verdict {
  const { level, model, words } = check;
  const isCounter = model.countOf !== undefined;
  if (level === REAL_TIME || isCounter) return searched;

  if (!isRegister(model)) return searched.verdict === "pass" ? searched : checkEachKey(searched, keys(), check);

  if (searched.failure !== undefined) return rewordIfReadsDisagree(searched, keys(), words);
  if (level === EVENTUAL) return searched;

  // At the causal level, a register must not end with a value that a session overwrote.
  for (const { operations, finalReads } of keys()) {
    if (finalReads.length === 0) continue;
    const wrongValue = overwritten(operations, finalReads.at(-1)!, model, words);
    if (wrongValue !== undefined) return failedVerdict(searched, wrongValue);
  }
  return searched;
}

/** If two final reads in a register's counterexample returned different values, the message says that. */
function rewordIfReadsDisagree(failed: Verdict, keys: readonly KeyHistory[], words: Words): Verdict {
  const counterexample = new Set(failed.failure!.operations);
  const reads = keys.flatMap((key) => key.finalReads).filter(({ index }) => counterexample.has(index));
  reads.sort((a, b) => a.returned - b.returned);

  const disagreement = findDisagreement(reads, words);
  return disagreement === undefined ? failed : { ...failed, ...worded(disagreement.detail) };
}

/**
 * A key passes if it passes by visibility, or has a legal order. A failing key takes precedence over an unknown one.
 */
function checkEachKey(searched: Verdict, keys: readonly KeyHistory[], check: EventualCheck): Verdict {
  const withoutFailure = { ...searched, algorithm: BY_VISIBILITY, failure: undefined };
  const budget = Math.ceil(check.budget / keys.length);
  const failedOperation = searched.failure?.operations.at(-1);

  let firstUnknown: Verdict | undefined;
  for (const key of keys) {
    const byVisibility = checkByVisibility(key, { ...check, budget });
    if (byVisibility === "pass") continue;

    const searchFailedHere = key.settled.some(({ index }) => index === failedOperation);
    const byOrder = searchFailedHere ? searched : linearizable(key.settled, check.model, budget);
    if (byOrder.verdict === "pass") continue;

    if (typeof byVisibility === "object") return failedVerdict(searched, byVisibility);
    if (byOrder.verdict === "unknown") {
      firstUnknown ??= byOrder;
      continue;
    }
    if (byVisibility === "fail") return byOrder;

    const detail =
      `in real-time order, ${byOrder.detail}; there are too many other orders to try, ` +
      "and `eventual(realTime)` requires this one";
    firstUnknown ??= { ...withoutFailure, verdict: "unknown", detail };
  }
  return firstUnknown ?? { ...withoutFailure, verdict: "pass" };
}

/** A plain "fail" has no counterexample. It leaves the verdict and its explanation to the search for one order. */
function checkByVisibility(key: KeyHistory, check: EventualCheck): WrongValue | VerdictKind {
  const { operations, settled, finalReads } = key;
  const { level, model, budget, words } = check;
  const follows = level === EVENTUAL ? atReplica : atReplicaOrInSession;
  const recordedUpdates = settled.filter((operation) => !finalReads.includes(operation));
  const updates = recordedUpdates.map((update) => model.withoutAnswer?.(update) ?? update);

  // Sets, lists and multi-value registers have rules for their final value.
  const elements = model.collection && new Elements(operations, model, follows);
  if (elements !== undefined && !readsListByPosition(elements, finalReads)) {
    const updatesCommute = recordedUpdates.every((update) => update.f === "add" && isBlind(update));
    if (updatesCommute) return "fail";
    return wrongFinalValue(elements, finalReads, words) ?? "pass";
  }

  // An update that returns something, such as a dequeue, is also a read, and no replicated type is defined for it.
  if (finalReads.length === 0 || !updates.every(isBlind)) return "fail";

  const verdict = someInterleaving(updates, finalReads, model, follows, budget);
  if (verdict !== "unknown") return verdict;
  return findDisagreement(finalReads, words) ?? "unknown";
}

const readsListByPosition = (elements: Elements, reads: readonly Operation[]): boolean =>
  elements.kind === "list" && !reads.every((read) => elements.isWhole(read));

/** A blind update reveals nothing of the state: it returns nothing, or its own input. */
const isBlind = ({ input, output }: Operation): boolean =>
  output === undefined || output === null || same(input, output);

/** Finds two reads with the same function, key and input that returned different values. */
function findDisagreement(reads: readonly Operation[], words: Words): WrongValue | undefined {
  for (const read of reads) {
    const first = reads.find(({ f, key, input }) => f === read.f && key === read.key && same(input, read.input))!;
    if (!same(first.output, read.output)) return diverged(first, read, words);
  }
  return undefined;
}

function failedVerdict(searched: Verdict, { detail, operations, symptom }: WrongValue): Verdict {
  const failure = { ...failureAt(operations), symptom };
  return { ...searched, verdict: "fail", algorithm: BY_VISIBILITY, witness: undefined, ...worded(detail), failure };
}
