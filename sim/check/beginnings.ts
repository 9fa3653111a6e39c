/**
 * Checks a history that does not start from the model's empty state, such as a piece of a longer history. The user
 * either gives the initial state or declares it unknown. If it is unknown, candidates are tried, and the first from
 * which the check passes is used. If a register's first read returns 7 and no client wrote 7, it is taken to start at
 * 7.
 *
 * - A *part* is a subset of the operations that the model checks independently, such as those on one key.
 * - A *beginning* is an initial state, and a model is *begun* once it has one. A state *explains* a part if the part
 *   passes from that state.
 * - `Began` is one part's initial state in a verdict. It has no `value` if no client saw that state (`UNSEEN`).
 * - `Judge` is the function that checks operations against one consistency level.
 * - `budget` is the number of configurations that a search may explore before its verdict is unknown.
 */
import { CheckError } from "./check-error.ts";
import { isEventual, settledOf } from "./eventual.ts";
import type { Operation } from "./history.ts";
import { knownLevel } from "./known-levels.ts";
import type { Judge } from "./levels.ts";
import { type Beginning, type Model, UNSEEN } from "./models/model.ts";
import { decide, partsOf } from "./search/decide.ts";
import { jsonText } from "./whole.ts";
import type { Began, Verdict } from "./verdict.ts";
import { shellQuoted } from "../text/shell.ts";

/** The value of `initial` that allows any initial state. */
export const UNKNOWN = "unknown";

/** A verdict and its model. `unbegun` is that model before an initial state was set. */
export interface Judged {
  readonly verdict: Verdict;
  readonly model: Model;
  readonly unbegun: Model;
}

/** Checks a history from an initial state. Throws a {@link CheckError} if the model does not accept one. */
export function judgeBegun(
  operations: readonly Operation[],
  model: Model,
  initial: unknown,
  checkLevel: Judge,
  consistency: string,
  budget: number,
): Judged {
  if (initial === undefined) return { verdict: checkLevel(operations, model, budget), model, unbegun: model };
  if (initial === UNKNOWN) return judgeUnknown(operations, model, checkLevel, consistency, budget);
  const begun = begunWith(model, () => initial);
  return {
    verdict: { ...checkLevel(operations, begun, budget), initial: [{ value: initial }] },
    model: begun,
    unbegun: model,
  };
}

/** The hint for a failure that depends on the initial state. */
export function hintFor({ part = "", ...partState }: Began): string {
  const ofPart = part === "" ? "" : ` of ${part}`;
  const argument = "value" in partState ? shellArgument(partState.value) : "VALUE";
  return `This result depends on the initial state${ofPart}. Set it with \`--initial ${argument}\`, or use \`--initial unknown\` to allow any.`;
}

/** The hint for a read of the initial state, in a history that has another anomaly or is undecided without it. */
export const UNWRITTEN_VALUE_HINT =
  "This value may have been there before the history began. Use `--initial unknown` to allow that, and to check the rest.";

/** Formats a value as a shell argument. */
function shellArgument(value: unknown): string {
  // A word such as `abc` is passed as it is. One such as `null` or `unknown` would be read as something else.
  const isPlain =
    typeof value === "string" && /^[A-Za-z][\w.-]*$/.test(value) && !/^(nil|null|true|false|unknown)$/.test(value);
  if (isPlain) return value;
  return shellQuoted(jsonText(value));
}

/** The model with the initial state and the meaning of results that a verdict used. */
export function asJudged(model: Model, { initial, answers }: Verdict, operations: readonly Operation[]): Model {
  // `answers` says whether a counter's updates return the sum before or after their change.
  const meaning = model.meanings?.(operations).find(([name]) => name === answers);
  const interpreted = meaning?.[1] ?? model;
  return initial === undefined ? interpreted : begunWith(interpreted, beginningOf(initial));
}

function begunWith(model: Model, beginning: Beginning): Model {
  if (model.begunWith !== undefined) return model.begunWith(beginning);
  throw new CheckError(`the ${model.name} model has no initial state, so \`--initial\` does not apply`);
}

/** Looks up each part's initial state. An entry that names no part is the default. */
function beginningOf(initial: readonly Began[]): Beginning {
  const byPart = new Map(
    initial.flatMap((partState) => (partState.part === undefined ? [] : [[partState.part, partState]])),
  );
  const fallback = initial.find(({ part }) => part === undefined);
  return (part) => {
    const partState = byPart.get(part) ?? fallback;
    if (partState === undefined) return undefined;
    return "value" in partState ? partState.value : UNSEEN;
  };
}

/**
 * Infers each part's initial state separately, because a level that holds for the whole history holds for each part.
 */
function judgeUnknown(
  operations: readonly Operation[],
  model: Model,
  checkLevel: Judge,
  consistency: string,
  budget: number,
): Judged {
  if (model.beginnings === undefined) {
    throw new CheckError(
      `the initial state of the ${model.name} model cannot be inferred; set it with \`--initial VALUE\``,
    );
  }

  const isTimed = knownLevel(consistency)?.needsTime === true;
  const initial: Began[] = [];
  let isCertain = true;
  // Eventual consistency constrains only the final reads, so the other reads say nothing about the initial state.
  const evidence = isEventual(consistency) ? settledOf(operations, model, consistency) : operations;
  for (const [part, partEvidence] of partsOf(evidence, model)) {
    // `values` are the candidates, the likeliest first. With `isAll`, one of them explains the part if any state does.
    const { values, isAll } = model.beginnings(partEvidence, isTimed);
    const partOperations = operations.filter((operation) => model.part(operation) === part);
    const found = values.length === 1 ? 0 : findExplainingState(values, partOperations, model, checkLevel, budget);
    // Without an explaining state, the likeliest one is used.
    const value = values[typeof found === "number" ? found : 0];
    initial.push(value === UNSEEN ? { part } : { part, value });

    const failsFromEveryState = isAll && found === "none";
    if (failsFromEveryState) {
      return judgeWith(partOperations, model, checkLevel, [{ ...initial.at(-1)!, part }], budget, operations.length);
    }
    // With other candidates, tried or not, a failure of the whole history may be due to this choice of state.
    if (!isAll || values.length > 1) isCertain = false;
  }

  const judged = judgeWith(operations, model, checkLevel, initial, budget, operations.length);
  if (judged.verdict.verdict !== "fail" || isCertain) return judged;

  const { failure: _, ...rest } = judged.verdict;
  return {
    ...judged,
    verdict: {
      ...rest,
      verdict: "unknown",
      detail: "none of the initial states tried explains the history, and there are too many to try them all",
    },
  };
}

/**
 * The index of an initial state that explains a part, `none`, or `open` if undecided. The candidates share the budget.
 */
function findExplainingState(
  values: readonly unknown[],
  part: readonly Operation[],
  model: Model,
  checkLevel: Judge,
  budget: number,
): number | "none" | "open" {
  const candidates = values.map((value) => begunWith(model, () => value));
  const budgetEach = Math.ceil(budget / values.length);

  // Try linearizability first: it implies every other level, and can usually be decided without a search.
  const linearizableIndex = candidates.findIndex((candidate) =>
    isLinearizable(part, candidate, Math.ceil(budgetEach / 8)),
  );
  if (linearizableIndex !== -1) return linearizableIndex;

  let isUndecided = false;
  for (const [index, candidate] of candidates.entries()) {
    const { verdict } = checkLevel(part, candidate, budgetEach);
    if (verdict === "pass") return index;
    isUndecided ||= verdict === "unknown";
  }
  return isUndecided ? "open" : "none";
}

function isLinearizable(part: readonly Operation[], model: Model, budget: number): boolean {
  const { failed, undecided } = decide(partsOf(part, model), model, budget);
  return failed.length === 0 && undecided.length === 0;
}

/** Checks from the given initial states. `operations` may be only one part of a history of `operationCount`. */
function judgeWith(
  operations: readonly Operation[],
  model: Model,
  checkLevel: Judge,
  initial: readonly Began[],
  budget: number,
  operationCount: number,
): Judged {
  const begun = begunWith(model, beginningOf(initial));
  return {
    verdict: { ...checkLevel(operations, begun, budget), operations: operationCount, initial },
    model: begun,
    unbegun: model,
  };
}
