/**
 * The initial state of a history that is part of a longer one. The user either gives it or declares it unknown. If it
 * is unknown, each part is checked against its candidate initial states, and the first that explains it is used.
 *
 * A part is a subset of the operations that the model checks independently, such as those on one key. A "beginning"
 * is an initial state, and a model is "begun" once it has one. A state explains a part if the part passes from it.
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
  judge: Judge,
  consistency: string,
  budget: number,
): Judged {
  if (initial === undefined) return { verdict: judge(operations, model, budget), model, unbegun: model };
  if (initial === UNKNOWN) return judgeUnknown(operations, model, judge, consistency, budget);
  const begun = begunWith(model, () => initial);
  return {
    verdict: { ...judge(operations, begun, budget), initial: [{ value: initial }] },
    model: begun,
    unbegun: model,
  };
}

/** The hint for a failure that depends on the initial state. */
export function hintFor({ part = "", ...began }: Began): string {
  const ofPart = part === "" ? "" : ` of ${part}`;
  const argument = "value" in began ? shellArgument(began.value) : "VALUE";
  return `This result depends on the initial state${ofPart}. Set it with \`--initial ${argument}\`, or use \`--initial unknown\` to allow any.`;
}

/** Formats a value as a shell argument. */
function shellArgument(value: unknown): string {
  const isPlain =
    typeof value === "string" && /^[A-Za-z][\w.-]*$/.test(value) && !/^(nil|null|true|false|unknown)$/.test(value);
  if (isPlain) return value;
  return shellQuoted(jsonText(value));
}

/** The model with the initial state and the meaning of results that a verdict used. */
export function asJudged(model: Model, { initial, answers }: Verdict, operations: readonly Operation[]): Model {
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
  const byPart = new Map(initial.flatMap((began) => (began.part === undefined ? [] : [[began.part, began]])));
  const fallback = initial.find(({ part }) => part === undefined);
  return (part) => {
    const began = byPart.get(part) ?? fallback;
    if (began === undefined) return undefined;
    return "value" in began ? began.value : UNSEEN;
  };
}

/**
 * Infers each part's initial state separately, because a level that holds for the whole history holds for each part.
 */
function judgeUnknown(
  operations: readonly Operation[],
  model: Model,
  judge: Judge,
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
  const evidence = isEventual(consistency) ? settledOf(operations, model, consistency) : operations;
  for (const [part, partEvidence] of partsOf(evidence, model)) {
    const { values, isAll } = model.beginnings(partEvidence, isTimed);
    const partOperations = operations.filter((operation) => model.part(operation) === part);
    const found = values.length === 1 ? 0 : findExplainingState(values, partOperations, model, judge, budget);
    const value = values[typeof found === "number" ? found : 0];
    initial.push(value === UNSEEN ? { part } : { part, value });

    const failsFromEveryState = isAll && found === "none";
    if (failsFromEveryState) {
      return judgeWith(partOperations, model, judge, [{ ...initial.at(-1)!, part }], budget, operations.length);
    }
    // If this initial state fails, another candidate might still pass.
    if (!isAll || values.length > 1) isCertain = false;
  }

  const judged = judgeWith(operations, model, judge, initial, budget, operations.length);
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
  judge: Judge,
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
    const { verdict } = judge(part, candidate, budgetEach);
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
  judge: Judge,
  initial: readonly Began[],
  budget: number,
  operationCount: number,
): Judged {
  const begun = begunWith(model, beginningOf(initial));
  return {
    verdict: { ...judge(operations, begun, budget), operations: operationCount, initial },
    model: begun,
    unbegun: model,
  };
}
