/**
 * Eventual consistency: the final reads return a value that the type allows when it sees every acknowledged update.
 *
 * A key passes if one order of its updates explains the final reads, which gives a witness. A replicated type has more
 * outcomes than that: if A adds x and removes y while B adds y and removes x, an add-wins set keeps both. So a key
 * without such an order is checked by what each update can have seen.
 */
import { changesOf, EVENTUAL, settledOf } from "../eventual.ts";
import type { Operation } from "../history.ts";
import { linearizable } from "../linearizable.ts";
import type { Model } from "../models/model.ts";
import { same } from "../models/plain.ts";
import { partsOf } from "../search/decide.ts";
import { failureAt, type Verdict, type VerdictKind } from "../verdict.ts";
import { count, Words } from "../words.ts";
import { Elements } from "./elements.ts";
import { diverged, wrongFinalValue, type WrongValue } from "./final-value.ts";
import { someInterleaving } from "./interleavings.ts";
import { overwritten } from "./overwritten.ts";
import { atReplica, atReplicaOrInSession, BY_VISIBILITY } from "./visibility.ts";
import { worded } from "../worded.ts";

interface Key {
  readonly all: readonly Operation[];
  /** Its updates and final reads. */
  readonly settled: readonly Operation[];
  readonly reads: readonly Operation[];
}

interface Question {
  readonly level: string;
  readonly model: Model;
  readonly budget: number;
  readonly words: Words;
}

export function eventual(level: string, operations: readonly Operation[], model: Model, budget: number): Verdict {
  const settled = settledOf(operations, model, level);
  const isChange = changesOf(operations, model);
  const finalOf = (some: readonly Operation[]): Operation[] => some.filter((one) => !isChange(one));
  const keys = (): Key[] => {
    const parts = partsOf(operations, model);
    const timed = partsOf(settledOf(operations, model, "eventual(realTime)"), model);
    return [...timed].map(([name, some]) => ({ all: parts.get(name)!, settled: some, reads: finalOf(some) }));
  };
  const question = { level, model, budget, words: new Words(operations) };
  const found = reconsidered(linearizable(settled, model, budget), keys, question);
  const verdict = { ...found, consistency: level, operations: operations.length };
  if (verdict.verdict !== "pass") return verdict;
  const sessions = new Set(finalOf(settled).map(({ client }) => client)).size;
  if (sessions > 0)
    return { ...verdict, detail: `the final reads of ${count(sessions, "session")} ${claimOf(question, verdict)}` };
  const detail = "no final read succeeded after the last write had completed";
  return { ...verdict, verdict: "unknown", witness: undefined, detail };
}

function claimOf({ level, model }: Question, { algorithm }: Verdict): string {
  if (model.access !== undefined && level === EVENTUAL)
    return "agree on a written value; any order of the writes is allowed, and `eventual(causal)` is stricter";
  if (model.access !== undefined && level === "eventual(causal)") return "agree on a value that no session overwrote";
  const isAddWins = algorithm === BY_VISIBILITY && model.collection === "set";
  return `reflect all writes${isAddWins ? ", as in an add-wins set, where a remove affects only the adds it saw" : ""}`;
}

/** `ordered`: the verdict of the search for one order. */
function reconsidered(ordered: Verdict, keys: () => readonly Key[], question: Question): Verdict {
  const { level, model, words } = question;
  if (level === "eventual(realTime)" || model.countOf !== undefined) return ordered;
  if (model.access === undefined) return ordered.verdict === "pass" ? ordered : byKey(ordered, keys(), question);
  if (ordered.failure !== undefined) {
    const involved = new Set(ordered.failure.operations);
    const reads = keys().flatMap((key) => key.reads.filter(({ index }) => involved.has(index)));
    const wrong = differing(
      reads.sort((a, b) => a.returned - b.returned),
      words,
    );
    return wrong === undefined ? ordered : { ...ordered, ...worded(wrong.detail) };
  }
  if (level === EVENTUAL) return ordered;
  for (const { all, reads } of keys()) {
    const wrong = reads.length === 0 ? undefined : overwritten(all, reads.at(-1)!, model, words);
    if (wrong !== undefined) return refuted(ordered, wrong);
  }
  return ordered;
}

function byKey(ordered: Verdict, keys: readonly Key[], question: Question): Verdict {
  const base = { ...ordered, algorithm: BY_VISIBILITY, failure: undefined };
  let undecided: Verdict | undefined;
  const budget = Math.ceil(question.budget / keys.length);
  for (const key of keys) {
    const isNamed = key.settled.some(({ index }) => index === ordered.failure?.operations.at(-1));
    const found = byVisibility(key, { ...question, budget });
    if (found === "pass") continue;
    const inOrder = isNamed ? ordered : linearizable(key.settled, question.model, budget);
    if (inOrder.verdict === "pass") continue;
    if (typeof found === "object") return refuted(ordered, found);
    if (found === "fail" && inOrder.verdict === "fail") return inOrder;
    const detail =
      `in real-time order, ${inOrder.detail}; there are too many other orders to try, ` +
      "and `eventual(realTime)` requires this one";
    undecided ??= inOrder.verdict === "unknown" ? inOrder : { ...base, verdict: "unknown", detail };
  }
  return undecided ?? { ...base, verdict: "pass" };
}

/** `fail` leaves the verdict and its explanation to the search for one order. */
function byVisibility({ all, settled, reads }: Key, question: Question): WrongValue | VerdictKind {
  const { level, model, budget, words } = question;
  const follows = level === EVENTUAL ? atReplica : atReplicaOrInSession;
  const updates = settled.filter((one) => !reads.includes(one)).map((one) => model.withoutAnswer?.(one) ?? one);
  const elements = model.collection && new Elements(all, model, follows);
  if (elements !== undefined && (elements.kind !== "list" || reads.every((read) => elements.isWhole(read)))) {
    const commutes = settled.every((one) => reads.includes(one) || (one.f === "add" && isBlind(one)));
    return commutes ? "fail" : (wrongFinalValue(elements, reads, words) ?? "pass");
  }
  // An update that returns something, such as a dequeue, is also a read, and no replicated type is defined for it.
  if (reads.length === 0 || !updates.every(isBlind)) return "fail";
  const found = someInterleaving(updates, reads, model, follows, budget);
  return found === "unknown" ? (differing(reads, words) ?? found) : found;
}

const isBlind = ({ input, output }: Operation): boolean => (output ?? null) === null || same(input, output);

function differing(reads: readonly Operation[], words: Words): WrongValue | undefined {
  for (const read of reads) {
    const first = reads.find(({ f, key, input }) => f === read.f && key === read.key && same(input, read.input))!;
    if (!same(first.output, read.output)) return diverged(first, read, words);
  }
  return undefined;
}

function refuted(ordered: Verdict, { detail, operations, symptom }: WrongValue): Verdict {
  const failure = { ...failureAt(operations), symptom };
  return { ...ordered, verdict: "fail", algorithm: BY_VISIBILITY, witness: undefined, ...worded(detail), failure };
}
