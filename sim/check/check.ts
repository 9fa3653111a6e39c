/** The verdict on any history: which model it is held against, and who judges that. */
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
  /** By its name, or one of one's own. A run's history knows its own; of others the operations tell, unless said otherwise. */
  readonly model?: string | Model | undefined;
  /**
   * The model's natural level unless said otherwise: `linearizable`, of transactions `strictSerializable`; without real time
   * `sequential` and `strongSessionSerializable`.
   */
  readonly consistency?: string | undefined;
  /** How many configurations may be explored before the verdict is `unknown`. */
  readonly budget?: number | undefined;
  /** Whether a verdict is to show itself where that takes another look: a fail by a part from which nothing can be left out, a pass by orders. */
  readonly minimal?: boolean | undefined;
  /** The line of each event in its file, from 1, for messages; else its position counts. */
  readonly lines?: readonly number[] | undefined;
  /** False where the order of the history's events says nothing about two sessions, as a `Recording` says. */
  readonly hasRealTime?: boolean | undefined;
  /**
   * What everything began with, where the history is a piece of a longer one: a value for each key, of a container a list. `"unknown"`:
   * nobody knows, and whatever explains the history will do.
   */
  readonly initial?: unknown;
  /**
   * The versions that the protocol reports in the history are used where they tell more than what the clients saw: by
   * session guarantees, for the order of writes that were open together, and of transactions where the verdict would be
   * unknown without. `ignore`: a verdict on a black box. Of transactions also the orders themselves, by key, where they are
   * known for certain.
   */
  readonly versions?: VersionOrders | "ignore" | undefined;
  /** Whether the verdict says, too, the strongest levels that hold and the weakest that do not. */
  readonly lattice?: boolean | undefined;
  /** How many operations failed, if the history is a list of operations, which omits them. */
  readonly failed?: number | undefined;
  /** Whether a client of the workload is missing from the history, such as a consumer that never received anything. */
  readonly hasIdleClients?: boolean | undefined;
}

/** What the histories of runs mean, as their protocols say. */
const known = new WeakMap<readonly unknown[], string | Model>();

/** Notes what a history means, for {@link check}. */
export function noteModel(history: readonly HistoryEvent[], model: string | Model): void {
  known.set(history, model);
}

/**
 * The verdict on a history. Throws a {@link CheckError} for a name that it does not know, and a {@link HistoryError}
 * for a history that is malformed or does not fit the model.
 */
export function check(history: readonly HistoryEvent[] | readonly Operation[], options: CheckOptions = {}): Verdict {
  const { sentence: _, ...verdict } = checkByModel(history, options);
  return verdict.algorithm === "none" ? withFailures(verdict, history, options.failed ?? 0) : verdict;
}

/** `omitted`: failed operations that a list of operations does not contain. */
function withFailures(
  verdict: Verdict,
  history: readonly HistoryEvent[] | readonly Operation[],
  omitted: number,
): Verdict {
  const noun = history[0]?.f === "txn" ? "transaction" : "operation";
  const failed =
    isOperations(history) || history.length === 0 ? omitted : history.filter(({ type }) => type === "fail").length;
  if (failed === 0) return verdict;
  const isCounted = history.length > 0 && !isOperations(history) && Object.hasOwn(transactionModels, verdict.model);
  return allFailed(verdict, noun, failed, Math.max(0, verdict.operations - (isCounted ? failed : 0)));
}

function checkByModel(history: readonly HistoryEvent[] | readonly Operation[], options: CheckOptions): Verdict {
  const said = options.model ?? known.get(history);
  const model = said ?? recognise(history) ?? "kv";
  if (typeof model === "string" && Object.hasOwn(transactionModels, model))
    return checkAndPlace(history, { ...options, model });
  const operations = isOperations(history) ? history : operationsOf(history, options.lines);
  if (said === undefined) mustHaveModel(operations, options.lines);
  const verdict = checkObjects(operations, typeof model === "object" ? model : modelOf(model), {
    ...options,
    isBlackBox: options.versions === "ignore",
  });
  if (verdict.failure === undefined) return verdict;
  const involved = verdict.failure.operations.flatMap((position) => operations[position] ?? []);
  return { ...verdict, brief: briefOf(sentenceOf(verdict), involved) };
}

function checkAndPlace(
  history: readonly HistoryEvent[] | readonly Operation[],
  options: CheckOptions & { readonly model: string },
): Verdict {
  const { model, hasRealTime = true } = options;
  const verdict = checkTransactions(history, options);
  if (!isAnswered(history, model)) return unanswered(verdict, history);
  if (options.lattice !== true || isOperations(history) || hasOneLevel(model)) return verdict;
  const placed = verdict.basis === undefined ? verdict : checkTransactions(history, { ...options, versions: "ignore" });
  const events = verdict.initial === undefined ? history : asIfNew(history, verdict.initial, model as TransactionModel);
  return { ...verdict, ...placeTransactions(placed, events, hasRealTime) };
}

/** Throws a {@link CheckError} for a name of a model, or of a level, that nothing here judges, or for two that do not go together. */
export function mustJudge({
  model,
  consistency,
}: Pick<CheckOptions, "consistency"> & { readonly model?: string | undefined }): void {
  if (model !== undefined && Object.hasOwn(transactionModels, model)) transactionalLevel({ model, consistency });
  else if (model !== undefined) judgeOf(consistency ?? "linearizable", modelOf(model));
  else if (consistency !== undefined) mustBeLevel(consistency);
}

/** Where nobody named a model and there is none, it is not single operations that are wrong. */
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
