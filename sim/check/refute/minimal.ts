/** A fail told by its smallest part: the same verdict, about operations of which none can be left out. */
import { knownLevel } from "../known-levels.ts";
import { beginning } from "./culprit.ts";
import { failingEnd } from "./failing-end.ts";
import type { Operation } from "../history.ts";
import { linearizable } from "../linearizable.ts";
import { type Attempt, minimise, type Minimised, without } from "./minimise.ts";
import type { Model } from "../models/model.ts";
import { circleOf } from "../order/reasons.ts";
import { decide, partsOf } from "../search/decide.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { Words } from "../words.ts";
import { say, type Text } from "../sentence.ts";
import { sentenceOf, worded } from "../worded.ts";

/** So many operations before and after are near, and so many times as many farther off; up to such a share of the history, one in so many. */
const NEAREST = 50;
const FARTHER = 8;
const MOST_NEAR = 8;

type Judge = (operations: readonly Operation[], budget: number) => Verdict;

/** An attempt may take some times what the whole took, and at least so many configurations. */
const TIMES = 4;
const LEAST = 20_000;

/** What a person reads at a glance. */
const FEW = 8;

/** Levels that are judged as linearizable: that something is wrong is known long before what it is, and an attempt asks no more. */
const ONE_ORDER = /^(linearizable|eventual.*)$/;

function isPrefixClosed(consistency: string): boolean {
  return knownLevel(consistency)?.isPrefixClosed === true;
}

/**
 * The verdict, if it is a fail, with the operations of a 1-minimal part of the history, and a sentence about them. `byJudge`: only `judge`
 * knows whether a part fails, because what it began with is not known.
 */
export function minimal(verdict: Verdict, operations: readonly Operation[], model: Model, judge: Judge, byJudge = false): Verdict {
  if (verdict.verdict !== "fail" || verdict.failure === undefined) return verdict;
  const budget = TIMES * verdict.explored + LEAST;
  const attempt = (some: readonly Operation[]): Attempt => {
    if (ONE_ORDER.test(verdict.consistency) && !byJudge) return hasNoOrder(some, model, budget);
    const { verdict: kind, explored } = judge(some, budget);
    return { fails: kind === "fail", explored };
  };
  const start = startOf(verdict, operations, model, attempt);
  // A checker may know a reason that it does not find again in a part: then the whole is all there is.
  if (!attempt(start).fails) return verdict;
  const { operations: few, isMinimal, since } = smallest(verdict, start, model, attempt);
  const again = judge(few, budget);
  if (again.verdict !== "fail" || again.failure === undefined) return verdict;
  const culprit = isPrefixClosed(verdict.consistency) ? lastReturned(few) : few.find(({ index }) => index === again.failure!.operations.at(-1))!;
  // Of many those that the sentence speaks of stand last, next to the culprit.
  const named = new Set(again.failure.operations);
  const involved = [...few].sort((a, b) => Number(named.has(a.index)) - Number(named.has(b.index)));
  const circle = circleOf(few, model, verdict.consistency);
  const isOrdered = verdict.consistency === "sequential" || (circle?.cycle.some(({ kind }) => kind === "ww") ?? false);
  // Only the whole history shows whether the value of a lone read was written later.
  const isAlone = few.length === 1 && verdict.failure.operations.every((index) => index === culprit.index);
  const detail = isOrdered ? (circle?.detail ?? noOrder(few, model, isMinimal)) : say`${ofFew(isAlone ? verdict : again, few)}${since === undefined ? "" : say`, all after ${new Words(operations).hadDone(since)}`}`;
  const title = isOrdered ? circle?.title : again.failure.title;
  const cycle = circle && { cycle: circle.cycle, ...(title !== undefined && { title }) };
  return { ...verdict, ...worded(detail), failure: { ...failureAt([...involved, culprit]), isMinimal, ...cycle } };
}

function hasNoOrder(operations: readonly Operation[], model: Model, budget: number): Attempt {
  const { failed, explored } = decide(partsOf(operations, model), model, budget);
  return { fails: failed.length > 0, explored };
}

/** There may have been more operations than those that remain. */
function ofFew(verdict: Verdict, few: readonly Operation[]): Text {
  const { failure } = verdict;
  if (failure?.isUnexplained !== true) return sentenceOf(verdict);
  const did = new Words(few).did(few.find(({ index }) => index === failure.operations.at(-1))!);
  if (few.length === 1) return say`${did}, and no earlier operation explains it`;
  return say`${did}, and no order of these ${few.length} operations explains the results`;
}

/** Where it is an end alone: the write with which that begins. */
type Since = Minimised & { readonly since?: Operation };

/** An end that fails by itself is looked for where no sentence says what is wrong with all that came before, or where much is left. */
function smallest(verdict: Verdict, start: readonly Operation[], model: Model, attempt: (some: readonly Operation[]) => Attempt): Since {
  const small = verdict.failure?.isUnexplained ? undefined : minimise(start, model, attempt);
  if (verdict.consistency !== "linearizable" || (small !== undefined && small.operations.length <= FEW)) return small ?? minimise(start, model, attempt);
  const end = ofFailingEnd(small?.operations ?? start, model, attempt);
  if (end !== undefined && end.operations.length < (small?.operations.length ?? Infinity)) return end;
  return small ?? minimise(start, model, attempt);
}

/** An end of a history that fails by itself, with writes of what is seen in it and was gone by then. */
function ofFailingEnd(start: readonly Operation[], model: Model, attempt: (some: readonly Operation[]) => Attempt): Since | undefined {
  const end = failingEnd(start, model, (some) => attempt(some).fails);
  if (end === undefined) return undefined;
  const small = minimise(end.operations, model, (some) => (some.includes(end.write) ? attempt(some) : { fails: false, explored: 0 }));
  const ties = model.ties?.(start);
  const isMade = (what: string, by: number): boolean => small.operations.some((one) => one.invoked < by && ties?.makes(one)?.includes(what));
  // What never returned, and would have had to find what was gone, need not have happened.
  const gone = [...new Set(small.operations.flatMap((one) => (one.outcome === "info" ? [] : (ties?.needs(one) ?? []).filter((what) => !isMade(what, one.returned)))))];
  // Where the rest fails without the write, the reason is another one: what a comparison without an answer would have had to find.
  const takesWrite = (some: readonly Operation[]): boolean => {
    const rest = without(some, model, (one) => one !== end.write);
    return rest.length === some.length || !attempt(rest).fails;
  };
  if (gone.length === 0) return takesWrite(small.operations) ? { ...small, since: end.write } : undefined;
  const writes = gone.flatMap((what) => start.findLast((one) => one.returned < end.write.invoked && model.access?.(one)?.type === "write" && ties?.makes(one)?.includes(what)) ?? []);
  const operations = [...writes, ...small.operations];
  return writes.length === gone.length && attempt(operations).fails && takesWrite(operations) ? { ...small, operations } : undefined;
}

/** Of one session, whose order is that of time, in the words that there are for it. */
function noOrder(few: readonly Operation[], model: Model, isMinimal: boolean): Text {
  if (new Set(few.map(({ client }) => client)).size === 1) {
    const verdict = linearizable(few, model, LEAST);
    if (verdict.verdict === "fail") return ofFew(verdict, few);
  }
  const end = isMinimal && few.length > 1 ? "; this counterexample is minimal" : "";
  return `no order of ${few.length === 1 ? "this operation" : `these ${few.length} operations`} both preserves session order and explains the results${end}`;
}

/** Whose end ends the part: without it there would be an order. */
function lastReturned(operations: readonly Operation[]): Operation {
  return operations.filter(({ outcome }) => outcome !== "info").reduce((last, operation) => (operation.returned > last.returned ? operation : last));
}

/**
 * Where beginnings tell, the shortest that fails. The checker's culprit may come earlier than its end: it may have looked at
 * what operations were still to return.
 */
function startOf({ consistency, failure }: Verdict, operations: readonly Operation[], model: Model, attempt: (some: readonly Operation[]) => Attempt): readonly Operation[] {
  const culprit = operations.find(({ index }) => index === failure?.operations.at(-1));
  if (culprit === undefined) return operations;
  if (!isPrefixClosed(consistency)) return around(failure!.operations, operations, model, attempt);
  const name = model.part(culprit);
  const part = operations.filter((operation) => model.part(operation) === name);
  const ends = part.filter(({ outcome, returned }) => outcome !== "info" && returned >= culprit.returned).sort((a, b) => a.returned - b.returned);
  if (ends.length === 0) return part;
  let [low, high] = attempt(beginning(part, culprit)).fails ? [0, 0] : [1, ends.length - 1];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (attempt(beginning(part, ends[middle]!)).fails) high = middle;
    else low = middle + 1;
  }
  return beginning(part, ends[Math.min(low, ends.length - 1)]!);
}

/** What is near those that the verdict names often fails by itself, and is soon tried; else the whole. */
function around(named: readonly number[], operations: readonly Operation[], model: Model, attempt: (some: readonly Operation[]) => Attempt): readonly Operation[] {
  const position = new Map(operations.map(({ index }, at) => [index, at]));
  const places = named.map((index) => position.get(index)!);
  for (let reach = NEAREST; reach * places.length * MOST_NEAR < operations.length; reach *= FARTHER) {
    const near = new Set(places.flatMap((at) => operations.slice(Math.max(0, at - reach), at + reach + 1)));
    const some = without(operations, model, (operation) => near.has(operation));
    if (some.length < operations.length && attempt(some).fails) return some;
  }
  return operations;
}
