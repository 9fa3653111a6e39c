/**
 * Checks a history of operations on objects with a sequential specification, such as registers, counters and queues.
 *
 * `checkObjects` validates the operations, checks them, minimizes the counterexample if asked to, and adds hints. A
 * model may allow several meanings of an operation's result, and the history passes if it does under any of them.
 * For example, a counter's `add` may return the old sum, the new sum or nothing. A verdict names the meaning in
 * `answers`.
 *
 * - A `Judge` checks operations against one consistency level.
 * - A `Judged` is a verdict with the model that gave it. `judgeBegun` gives a model its initial state, which may be
 *   `UNKNOWN`, and then checks it. `unbegun` is the model before that.
 * - A *part* is one independent object of the history, such as one key.
 * - The *culprit* is the last operation of a counterexample: the one whose result cannot be explained.
 * - *Versions* are what the protocol reports about the order of writes. A *black box* check ignores them.
 */
import { asFound, isAnswered, unanswered } from "./answered.ts";
import { hintFor, judgeBegun, type Judged, UNKNOWN, UNWRITTEN_VALUE_HINT } from "./beginnings.ts";
import { CheckError } from "./check-error.ts";
import { isEventual, settledOf } from "./eventual.ts";
import { mustFit, type Operation } from "./history.ts";
import { knownLevel, naturalLevel } from "./known-levels.ts";
import { type Judge, judgeOf } from "./levels.ts";
import { linearizable } from "./linearizable.ts";
import { type Model, valueText } from "./models/model.ts";
import { set } from "./models/set.ts";
import { placeObjects } from "./placing.ts";
import { minimal } from "./refute/minimal.ts";
import { CONFIGURATIONS } from "./search/decide.ts";
import { setAnomaly } from "./set-anomalies.ts";
import type { Verdict } from "./verdict.ts";
import { VERSIONS, withUsableVersions } from "./version.ts";
import { kindOf, shown, twinOf } from "./words.ts";
import { BY_VISIBILITY } from "./replicated/visibility.ts";
import { say } from "./sentence.ts";
import { sentenceOf, worded } from "./worded.ts";

export interface ObjectOptions {
  readonly consistency?: string | undefined;
  readonly budget?: number | undefined;
  readonly minimal?: boolean | undefined;
  readonly lines?: readonly number[] | undefined;
  readonly hasRealTime?: boolean | undefined;
  /** Whether to ignore the versions that the protocol reported. */
  readonly isBlackBox: boolean;
  readonly lattice?: boolean | undefined;
  readonly initial?: unknown;
}

/** The settings of one check. */
interface CheckSettings {
  readonly consistency: string;
  readonly judge: Judge;
  readonly budget: number;
  readonly initial: unknown;
}

export function checkObjects(recorded: readonly Operation[], model: Model, options: ObjectOptions): Verdict {
  const { budget = CONFIGURATIONS, hasRealTime = true, initial } = options;
  const consistency = options.consistency ?? naturalLevel(model, hasRealTime);
  const judge = judgeOf(consistency, model);
  if (!hasRealTime && knownLevel(consistency)!.needsTime === true) {
    throw new CheckError(
      `${consistency} needs real-time order, but this history only records the order within each session; use ${naturalLevel(model, false)} or a weaker level`,
    );
  }
  mustFit(recorded, (operation) => misfitOf(operation, model), options.lines);
  // A history in which no operation completed says nothing.
  if (!isAnswered(recorded, model.name)) return unanswered({ consistency, model: model.name }, recorded);

  const versioned = options.isBlackBox ? withoutVersions(recorded) : withUsableVersions(recorded, false);
  // A null result becomes the model's empty value, such as the empty set.
  const operations = asFound(versioned, model);
  // Sets are checked for common anomalies first, before the general search.
  const anomaly = model === set ? setAnomaly(operations, model, consistency) : undefined;
  if (anomaly !== undefined) return anomaly;

  const settings: CheckSettings = { consistency, judge, budget, initial };
  const shouldMinimize = options.minimal === true;
  let judged = judgeEachMeaning(operations, model, settings);
  if (shouldMinimize) judged = minimized(judged, operations, settings);
  const { verdict: reviewed, model: interpreted } = reviewInitialState(
    judged,
    operations,
    model,
    settings,
    shouldMinimize,
  );
  const verdict = reviewed.verdict === "fail" ? withTypeHint(reviewed, operations, interpreted) : reviewed;
  // The option `lattice` also asks for the strongest levels that hold and the weakest that do not (`placeObjects`).
  if (options.lattice !== true || !hasRealTime) return verdict;

  // The implications between levels hold only for what clients saw, so versions are ignored.
  const blackBox = withoutVersions(operations);
  // `basis` is set if the verdict rests on more than what clients saw.
  const blackBoxVerdict = verdict.basis === undefined ? verdict : judge(blackBox, interpreted, budget);
  return { ...verdict, ...placeObjects(blackBoxVerdict, blackBox, interpreted) };
}

/**
 * Adds a hint if a value that was read differs from a written one only in type, as "1" from 1. That is a harness
 * bug.
 */
function withTypeHint(verdict: Verdict, operations: readonly Operation[], model: Model): Verdict {
  const culprit = operations.find(({ index }) => index === verdict.failure?.operations.at(-1));
  if (culprit === undefined) return verdict;

  const part = model.part(culprit);
  const written = leavesOf(
    operations
      .filter((operation) => operation.f !== "read" && model.part(operation) === part)
      .map(({ input }) => input),
  );
  const writtenTexts = new Set(written.map(valueText));

  const observed = culprit.f === "cas" ? (culprit.input as readonly unknown[])[0] : culprit.output;
  for (const value of leavesOf(observed)) {
    const lookalike = writtenTexts.has(valueText(value)) ? undefined : twinOf(value, written);
    if (lookalike !== undefined) {
      return {
        ...verdict,
        ...worded(
          say`${sentenceOf(verdict)}; the types differ: ${shown(value)} is ${kindOf(value)}, but the value written was ${shown(lookalike.value)}, ${kindOf(lookalike.value)}`,
        ),
      };
    }
  }
  return verdict;
}

function leavesOf(value: unknown): unknown[] {
  return Array.isArray(value) ? (value as readonly unknown[]).flatMap(leavesOf) : [value];
}

/** Checks under each possible meaning of the results, until one passes. Eventual levels use only the final reads. */
function judgeEachMeaning(
  operations: readonly Operation[],
  model: Model,
  { consistency, judge, budget, initial }: CheckSettings,
): Judged {
  const meanings = isEventual(consistency) ? undefined : model.meanings?.(operations);
  let best: Judged | undefined;
  for (const [answers, interpreted] of meanings ?? [[undefined, model] as const]) {
    const judged = judgeBegun(operations, interpreted, initial, judge, consistency, budget);
    const checked: Judged =
      answers === undefined || answers === "nothing" ? judged : { ...judged, verdict: { ...judged.verdict, answers } };
    if (checked.verdict.verdict === "pass") return checked;

    // Without a pass, an unknown verdict wins over a failure, because that meaning may yet be right.
    const isInconclusive = checked.verdict.verdict === "unknown";
    if (best === undefined || (isInconclusive && best.verdict.verdict === "fail")) best = checked;
  }
  return best!;
}

/** Minimizes the verdict's counterexample. */
function minimized(judged: Judged, operations: readonly Operation[], settings: CheckSettings): Judged {
  const { consistency, judge, budget, initial } = settings;
  const { verdict, model, unbegun } = judged;
  // This verdict comes from the rules for CRDTs and not from a search, and keeps its own counterexample.
  if (verdict.algorithm === BY_VISIBILITY) return judged;

  // A verdict that rests on versions keeps them while it is minimized. Any other is minimized without them.
  const candidates = verdict.basis === VERSIONS ? operations : withoutVersions(operations);
  // An eventual level checks each session's last read. Select those first, or removing one would promote an earlier
  // read.
  if (isEventual(consistency)) {
    const settled = settledOf(candidates, model, consistency);
    return {
      ...judged,
      verdict: minimal(verdict, settled, model, (subset, subsetBudget) => linearizable(subset, model, subsetBudget)),
    };
  }
  if (initial !== UNKNOWN) {
    return {
      ...judged,
      verdict: minimal(verdict, candidates, model, (subset, subsetBudget) => judge(subset, model, subsetBudget)),
    };
  }

  // A subset may have a different initial state, so it is a counterexample only if it fails from every one.
  const judgeFromAnyState = (subset: readonly Operation[], subsetBudget: number): Verdict =>
    judgeBegun(subset, unbegun, UNKNOWN, judge, consistency, Math.min(subsetBudget, budget)).verdict;
  return { ...judged, verdict: minimal(verdict, candidates, model, judgeFromAnyState, true) };
}

/**
 * An imported history's initial state is only assumed. If a failure depends on it, this looks for a counterexample that
 * does not, or else adds a hint about `--initial`.
 */
function reviewInitialState(
  judged: Judged,
  operations: readonly Operation[],
  model: Model,
  settings: CheckSettings,
  shouldMinimize: boolean,
): Judged {
  const { verdict } = judged;
  // Only a simulated operation has the id of a trace event. An imported one has -1.
  const isSimulated = operations.some(({ invokeEvent }) => invokeEvent >= 0);
  const isInitialStateAssumed = settings.initial === undefined && !isSimulated;
  if (verdict.verdict !== "fail" || !isInitialStateAssumed || model.beginnings === undefined) return judged;

  const withUnknownInitial = { ...settings, initial: UNKNOWN };
  // If the counterexample fails from every initial state, it stands.
  const counterexample = judgeEachMeaning(counterexampleHistory(verdict, operations), model, withUnknownInitial);
  if (counterexample.verdict.verdict === "fail") {
    const isWholeHistory = verdict.failure?.isMinimal === undefined;
    return isWholeHistory ? withUnwrittenValueHint(judged, operations, model, withUnknownInitial) : judged;
  }

  const wholeHistory = judgeEachMeaning(operations, model, withUnknownInitial);
  // The whole history fails from every initial state, but with another counterexample. For a counter (`answers` is
  // set), that one is better: two results that contradict each other, and not one that contradicts an assumed 0.
  // For other objects, the original is better: a value that no client wrote.
  if (wholeHistory.verdict.verdict === "fail" && verdict.answers !== undefined) {
    return withoutInitialState(
      shouldMinimize ? minimized(wholeHistory, operations, withUnknownInitial) : wholeHistory,
      judged,
    );
  }
  if (wholeHistory.verdict.verdict !== "pass") {
    return withUnwrittenValueHint(judged, operations, model, withUnknownInitial);
  }

  // The history passes from another initial state, so the hint names that state.
  const culprit = operations.find(({ index }) => index === verdict.failure?.operations.at(-1));
  const initialOfPart = wholeHistory.verdict.initial?.find(
    ({ part }) => culprit !== undefined && part === model.part(culprit),
  );
  return { ...judged, verdict: { ...verdict, hint: hintFor(initialOfPart ?? {}) } };
}

/** For a history that passes from no initial state. One may still explain the culprit, which hides a later anomaly. */
function withUnwrittenValueHint(
  judged: Judged,
  operations: readonly Operation[],
  model: Model,
  withUnknownInitial: CheckSettings,
): Judged {
  const { verdict } = judged;
  const culprit = operations.find(({ index }) => index === verdict.failure?.operations.at(-1));
  if (culprit === undefined) return judged;

  const earlier = operations.filter(
    (operation) => model.part(operation) === model.part(culprit) && operation.invoked <= culprit.returned,
  );
  const { verdict: upToCulprit } = judgeEachMeaning(asOf(culprit.returned, earlier), model, withUnknownInitial);
  return upToCulprit.verdict === "pass" ? { ...judged, verdict: { ...verdict, hint: UNWRITTEN_VALUE_HINT } } : judged;
}

/** Drops the initial state from a verdict that fails from every one. */
function withoutInitialState({ verdict: { initial: _, ...verdict } }: Judged, judged: Judged): Judged {
  return { ...judged, verdict };
}

/** The counterexample as a history. It ends when its last operation returns. */
function counterexampleHistory({ failure }: Verdict, operations: readonly Operation[]): readonly Operation[] {
  if (failure?.isMinimal === undefined) return operations;
  const named = new Set(failure.operations);
  const subset = operations.filter(({ index }) => named.has(index));
  const end = subset.find(({ index }) => index === failure.operations.at(-1))?.returned ?? Infinity;
  return asOf(end, subset);
}

/** Operations that had not returned by `end` become indeterminate. */
function asOf(end: number, operations: readonly Operation[]): readonly Operation[] {
  return operations.map((operation): Operation =>
    operation.returned <= end ? operation : { ...operation, outcome: "info", output: null, returned: Infinity },
  );
}

function withoutVersions(operations: readonly Operation[]): readonly Operation[] {
  return operations.some(({ version }) => version !== undefined)
    ? operations.map(({ version: _, ...operation }) => operation)
    : operations;
}

/** Why an operation does not fit the model, if it does not. */
function misfitOf(operation: Operation, model: Model): string | undefined {
  const isKnown = model.anyFunction === true || model.functions.includes(operation.f);
  if (!isKnown) {
    return `the ${model.name} model does not support ${operation.f}; its operations are ${model.functions.join(", ")}`;
  }

  const isEmptyResult =
    operation.outcome === "ok" && (operation.output ?? null) === null && model.foundNothing?.(operation) !== undefined;
  const problem = isEmptyResult ? undefined : model.misfit(operation);
  if (problem === undefined || operation.outcome !== "ok") return problem;

  // If the operation fits without its result, the result is at fault.
  const isInReply = model.misfit({ ...operation, outcome: "info", output: null }) === undefined;
  return isInReply ? `${problem}, but it returned ${shown(operation.output)}` : problem;
}
