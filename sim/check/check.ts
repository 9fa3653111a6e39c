/**
 * Checks any history, which is the record of the clients' operations. It chooses the *model*, the data type that says
 * what each operation should return, such as a register or a queue. It then calls the checker for that model.
 *
 * A checker sees only the history. `known-levels.ts` describes the consistency levels, and `levels.ts` and
 * `isolation/levels.ts` select a checker: `fast/` needs no search, `search/` is Wing–Gong/Lowe with memoization,
 * `order/` handles sessions and causality, `session/` the session guarantees of registers, `replicated/` eventual
 * consistency and the sessions of other types, `transactions/` dependency graphs, and `isolation/` axioms. `refute/`
 * builds counterexamples, and `verify/` checks them independently.
 */
import { allFailed } from "./all-failed.ts";
import { isAnswered, unanswered } from "./answered.ts";
import { type HistoryEvent, HistoryError, isOperations, type Operation, operationsOf, problemAt } from "./history.ts";
import { judgeOf, mustBeLevel } from "./levels.ts";
import { modelOf } from "./models/index.ts";
import type { Model } from "./models/model.ts";
import { recognise } from "./models/recognise.ts";
import { checkObjects } from "./objects.ts";
import { placeTransactions } from "./placing.ts";
import { checkTransactions, hasOneLevel, transactionalLevel, transactionModels } from "./transactional.ts";
import { asIfNew } from "./transactions/began.ts";
import type { VersionOrders } from "./transactions/list-append.ts";
import type { TransactionModel } from "./transactions/transaction.ts";
import type { Verdict } from "./verdict.ts";
import { briefOf, sentenceOf } from "./worded.ts";

export interface CheckOptions {
  /** A model's name, or a custom model. By default it is the run's own model, or is inferred from the operations. */
  readonly model?: string | Model | undefined;
  /**
   * The level to check. The default is `linearizable`, or `strictSerializable` for transactions. Without real time, it
   * is `sequential` or `strongSessionSerializable`.
   */
  readonly consistency?: string | undefined;
  /** How many configurations (partial orderings of the operations) a search may try before the verdict is `unknown`. */
  readonly budget?: number | undefined;
  /** Whether to spend extra time on evidence: a minimal counterexample for a failure, or a witness order for a pass. */
  readonly minimal?: boolean | undefined;
  /** The line of each event in its file, from 1, for messages. The default is the event's position. */
  readonly lines?: readonly number[] | undefined;
  /** False if the order of events means nothing across sessions. A `Recording` reports this. */
  readonly hasRealTime?: boolean | undefined;
  /**
   * The initial state, if the history is part of a longer one: a value for each key, or a list for a container. With
   * `"unknown"`, any initial state that explains the history is accepted.
   */
  readonly initial?: unknown;
  /**
   * By default, the versions that the protocol reports are used where they add to what clients saw: for session
   * guarantees, to order concurrent writes, and for transactions whose verdict would otherwise be unknown. `ignore`
   * treats the system as a black box. For transactions, this can also be each key's known version order.
   */
  readonly versions?: VersionOrders | "ignore" | undefined;
  /** Whether the verdict also lists the strongest levels that hold and the weakest that do not. */
  readonly lattice?: boolean | undefined;
  /** How many operations failed. Only for a history given as `Operation`s, a form that leaves out the failed ones. */
  readonly failed?: number | undefined;
  /** Whether a client of the workload is missing from the history, such as a consumer that never received anything. */
  readonly hasIdleClients?: boolean | undefined;
}

/** The model of each run's history, as its protocol declares it. */
const declaredModels = new WeakMap<readonly unknown[], string | Model>();

/** Records a history's model, for {@link check}. */
export function noteModel(history: readonly HistoryEvent[], model: string | Model): void {
  declaredModels.set(history, model);
}

/**
 * The verdict on a history. Throws a {@link CheckError} for a name that it does not know, and a {@link HistoryError}
 * for a history that is malformed or does not fit the model.
 */
export function check(history: readonly HistoryEvent[] | readonly Operation[], options: CheckOptions = {}): Verdict {
  // `sentence` is dropped from the result. The algorithm is "none" if there was nothing to check.
  const { sentence: _, ...verdict } = checkByModel(history, options);
  return verdict.algorithm === "none" ? withFailures(verdict, history, options.failed ?? 0) : verdict;
}

/**
 * If a verdict had nothing to check, says how many operations failed. `omitted` is their number if `history` leaves
 * them out.
 */
function withFailures(
  verdict: Verdict,
  history: readonly HistoryEvent[] | readonly Operation[],
  omitted: number,
): Verdict {
  const noun = history[0]?.f === "txn" ? "transaction" : "operation";
  const hasEvents = history.length > 0 && !isOperations(history);
  const failed = hasEvents ? history.filter(({ type }) => type === "fail").length : omitted;
  if (failed === 0) return verdict;

  // A count of transactions includes the failed ones. A count of other operations does not.
  const countIncludesFailed = hasEvents && Object.hasOwn(transactionModels, verdict.model);
  const incomplete = Math.max(0, verdict.operations - (countIncludesFailed ? failed : 0));
  return allFailed(verdict, noun, failed, incomplete);
}

function checkByModel(history: readonly HistoryEvent[] | readonly Operation[], options: CheckOptions): Verdict {
  const declared = options.model ?? declaredModels.get(history);
  const model = declared ?? recognise(history) ?? "kv";
  if (typeof model === "string" && Object.hasOwn(transactionModels, model)) {
    return checkAndPlace(history, { ...options, model });
  }

  const operations = isOperations(history) ? history : operationsOf(history, options.lines);
  if (declared === undefined) mustHaveModel(operations, options.lines);
  const verdict = checkObjects(operations, typeof model === "object" ? model : modelOf(model), {
    ...options,
    isBlackBox: options.versions === "ignore",
  });
  if (verdict.failure === undefined) return verdict;

  const involved = verdict.failure.operations.flatMap((position) => operations[position] ?? []);
  return { ...verdict, brief: briefOf(sentenceOf(verdict), involved) };
}

/** Checks transactions and, with `lattice`, also finds the strongest levels that hold and the weakest that do not. */
function checkAndPlace(
  history: readonly HistoryEvent[] | readonly Operation[],
  options: CheckOptions & { readonly model: string },
): Verdict {
  const { model, hasRealTime = true } = options;
  const verdict = checkTransactions(history, options);
  if (!isAnswered(history, model)) return unanswered(verdict, history);
  if (options.lattice !== true || isOperations(history) || hasOneLevel(model)) return verdict;

  // The levels are compared only on what clients saw. If the verdict also used the protocol's versions (it then has a
  // `basis`), it is computed again without them.
  const blackBox =
    verdict.basis === undefined ? verdict : checkTransactions(history, { ...options, versions: "ignore" });
  // `asIfNew` rewrites the history as if every key had started empty.
  const events = verdict.initial === undefined ? history : asIfNew(history, verdict.initial, model as TransactionModel);
  return { ...verdict, ...placeTransactions(blackBox, events, hasRealTime) };
}

/** Validates the options. Throws a {@link CheckError} for an unknown model or level, or for an incompatible pair. */
export function mustJudge({
  model,
  consistency,
}: Pick<CheckOptions, "consistency"> & { readonly model?: string | undefined }): void {
  if (model !== undefined && Object.hasOwn(transactionModels, model)) transactionalLevel({ model, consistency });
  else if (model !== undefined) judgeOf(consistency ?? "linearizable", modelOf(model));
  else if (consistency !== undefined) mustBeLevel(consistency);
}

/** If no model fits the operations, reports that once, instead of rejecting each operation. */
function mustHaveModel(operations: readonly Operation[], lines: readonly number[] | undefined): void {
  const [first] = operations;
  if (first === undefined || recognise(operations) !== undefined) return;
  const used = [...new Set(operations.map(({ f }) => f))].join(", ");
  throw new HistoryError([
    problemAt(
      first.invoked,
      `no built-in model supports ${used}; use --model to name a model or your own module`,
      lines,
    ),
  ]);
}
