/**
 * Whether a match of a pattern explains a wrong value. A repeated insert cannot explain a missing member, and a lost
 * increment cannot explain a number that is too high. Each family of patterns has a function that asks two things:
 * do the match's steps concern the wrong row or member, and does their effect point in the right direction?
 *
 * A wrong value is a difference between what the assertion read and what it reads in a passing rerun. Its `fact.type`
 * is "missing", "extra" or "repeated" for members of a list, and "changed" for a value. For a number, `excess` is
 * by how much it is too high. A match's `roles` are its steps. In a race or a repeat, `write` is the later write,
 * and `otherWrite` the earlier.
 */
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import type { PatternName } from "../../../explain/data/story.ts";
import { treeOf } from "../data/focus.ts";
import { meet, type Match } from "../data/patterns/match.ts";
import { tokensIn } from "../data/tokens.ts";
import { amountOf, computedAmountOf, isIdempotentFor, isOfOtherColumns, writeTo } from "./amounts.ts";
import type { WrongValue } from "./results.ts";
import { dataOf, includesValue } from "./runs.ts";

/** `yes`: its steps have that very effect. `no`: they cannot have it. `maybe`: they may lead to it. */
export type Fit = "yes" | "maybe" | "no";

/**
 * `repeat`: a write took effect twice. `omission`: it never did. `loss`: it did, and was then lost or not seen.
 * `race`: two requests act on stale reads. `order`: any other wrong order of steps.
 */
export type Family = "repeat" | "omission" | "loss" | "race" | "order";

export const FAMILIES: { readonly [name in PatternName]: Family } = {
  retry: "repeat",
  duplicate: "repeat",
  "partial-write": "omission",
  "early-ack": "omission",
  "unsynced-write": "loss",
  "unsynced-response": "loss",
  "unsynced-rename": "loss",
  overwrite: "loss",
  "memory-only": "loss",
  "lost-write": "loss",
  "failover-loss": "loss",
  "replica-lag": "loss",
  "lost-update": "race",
  "check-then-insert": "race",
  "check-then-act": "race",
  "write-skew": "race",
  "expired-lock": "order",
  "shared-transaction": "order",
  "outside-transaction": "order",
  "skipped-row": "order",
  "stale-cache": "order",
  "stale-message": "order",
};

/** The step, and those with which a service handled it. */
const withHandlerSteps = (step: Exchange): Exchange[] => [
  step,
  ...(step.handler ? treeOf(step.handler) : []).flatMap(({ exchanges }) => exchanges),
];

const stepsOf = (works: readonly Work[]): Exchange[] =>
  works.flatMap(({ request, exchanges }) => [...(request ? [request] : []), ...exchanges.flatMap(withHandlerSteps)]);

/**
 * Which rows or members the steps mention: "wrong" if one that has the wrong value (`ids`), "other" if only correct
 * ones (`otherIds`), and "none" otherwise.
 */
function subjectOf(steps: readonly Exchange[], { ids, otherIds, source }: WrongValue): "wrong" | "other" | "none" {
  const delivered = tokensIn(steps.flatMap(({ work }) => work.delivery?.values ?? []));
  const tokens = new Set([...steps.flatMap(dataOf), ...delivered]);
  if (ids.some((id) => includesValue(tokens, id))) return "wrong";
  // A word of a response may be the name of a field, which any request can have.
  const isId = (id: string): boolean => source.read.protocol !== "http" || /\d/.test(id);
  return otherIds.some((id) => isId(id) && includesValue(tokens, id)) ? "other" : "none";
}

/** The steps that write the wrong value's key or table. For a number, they must not be about another row or column. */
function writersOf(steps: readonly Exchange[], wrong: WrongValue): Exchange[] {
  const { source, number } = wrong;
  const isElsewhere = (step: Exchange): boolean =>
    number !== undefined && (isOfOtherColumns(step, number.quantity) || subjectOf([step], wrong) === "other");
  return steps.filter((step) => writeTo(source.accesses, step) !== undefined && !isElsewhere(step));
}

const areInserts = (steps: readonly Exchange[]): boolean =>
  steps.length > 0 && steps.every((step) => writesOf(step).every(({ verb }) => verb === "insert"));

/**
 * Whether the writes move the number in the direction of its error. `sign` is 1 for surplus writes, and -1 for lost
 * ones. With an excess of 5, a write that adds 5 gives "yes" if it was repeated, and "no" if it was lost.
 */
function byAmounts(steps: readonly Exchange[], sign: number, { number }: WrongValue): Fit {
  if (number === undefined) return "maybe";
  const amounts = steps.flatMap((step) => amountOf(step, number.quantity) ?? []);
  if (amounts.length === 0) return "maybe";
  return amounts.some((amount) => sign * amount * number.excess > 0) ? "yes" : "no";
}

/**
 * Whether the failed run has fewer writes of this shape than the passing rerun, with no fewer calls. A repeat of such
 * a write then cannot explain a surplus.
 */
function isOutnumbered({ shape }: Exchange, { source: { failed, passed, fewerCalls } }: WrongValue): boolean {
  const countIn = (writes: readonly Exchange[]): number => writes.filter((step) => step.shape === shape).length;
  return fewerCalls === 0 && countIn(failed.writes) < countIn(passed.writes);
}

function fitOfRepeat({ name, roles }: Match, wrong: WrongValue): Fit {
  const write = roles.write as Exchange;
  const attempts = [write, roles.otherWrite as Exchange].flatMap(withHandlerSteps);
  // Duplicate work repeats its other steps too.
  const steps = name === "retry" ? attempts : [...attempts, ...stepsOf([write.work])];

  // Sending the same upsert twice is harmless if its `DO UPDATE` assigns no column that the query uses.
  const isHarmless = (step: Exchange): boolean =>
    isIdempotentFor(step, wrong.source.read) && attempts.filter(({ text }) => text === step.text).length > 1;
  const writers = writersOf(steps, wrong).filter((step) => !isHarmless(step));
  const subject = subjectOf(wrong.fact.type === "changed" ? steps : attempts, wrong);
  if (subject === "other") return "no";

  const innermostWrites = attempts.filter((step) => writesOf(step).length > 0 && !step.handler?.exchanges.length);
  if (wrong.fact.type === "missing") return areInserts(innermostWrites) || writers.length === 0 ? "no" : "maybe";
  if (wrong.fact.type !== "changed") return subject === "wrong" ? "yes" : "maybe";

  // Other work may have acted on what was inserted twice.
  if (writers.length === 0) return subject === "wrong" && areInserts(innermostWrites) ? "maybe" : "no";
  const fit = byAmounts(writers, 1, wrong);
  if (fit !== "maybe" || !wrong.number) return fit;
  return writers.every((step) => isOutnumbered(step, wrong)) ? "no" : "maybe";
}

/** For the families `omission` and `loss`. */
function fitOfLoss({ name, works, roles, missing }: Match, wrong: WrongValue): Fit {
  const isOmission = FAMILIES[name] === "omission";
  const write = isOmission ? (roles.failed ?? missing) : (roles.otherWrite ?? roles.write);
  const affectsWholeWork = write === undefined || isOmission || write.protocol === "file";
  const affected = affectsWholeWork ? stepsOf(works) : [write];
  const lostSteps = [...(write ? withHandlerSteps(write) : []), ...(isOmission ? [] : affected)];
  const lost = writersOf(lostSteps, wrong);

  const subject = subjectOf(affected, wrong);
  if (subject === "other") return "no";
  if (wrong.fact.type === "missing") return subject === "wrong" ? "yes" : "maybe";
  if (wrong.fact.type !== "changed") return areInserts(lost) ? "no" : "maybe";
  return byAmounts(lost, -1, wrong);
}

function fitOfLostUpdate({ roles: { read, otherRead = read, otherWrite } }: Match, wrong: WrongValue): Fit {
  const { number, fact } = wrong;
  const lost = otherWrite as Exchange;
  if (fact.type === "missing") return subjectOf([lost], wrong) === "wrong" ? "yes" : "maybe";

  const amount = number && computedAmountOf(otherRead as Exchange, lost, number.quantity);
  if (number === undefined || !amount) return "maybe";
  return amount * number.excess < 0 ? "yes" : "no";
}

/** For the families `race` and `order`. */
function fitOfRace(match: Match, wrong: WrongValue): Fit {
  const { name, works, roles } = match;
  const subject = subjectOf(stepsOf(works), wrong);
  if (subject === "other") return "no";

  const racing = [roles.write, roles.otherWrite].filter((step) => step !== undefined);
  const writers = writersOf(racing, wrong).filter((step) => meet(writesOf(step), wrong.source.accesses));
  if (writers.length === 0) return "maybe";
  if (name === "lost-update") return fitOfLostUpdate(match, wrong);
  if (FAMILIES[name] !== "race") return "maybe";

  // Both requests wrote, where in a serial order only one would have. So a race acts like a surplus write.
  if (wrong.fact.type === "changed") return byAmounts(writers, 1, wrong);
  if (wrong.fact.type === "missing") return areInserts(writers) ? "no" : "maybe";
  return subject === "wrong" ? "yes" : "maybe";
}

export function fitOf(match: Match, wrong: WrongValue): Fit {
  if (wrong.isDoubtful === true) return "maybe";
  const family = FAMILIES[match.name];
  if (family === "repeat") return fitOfRepeat(match, wrong);
  return family === "omission" || family === "loss" ? fitOfLoss(match, wrong) : fitOfRace(match, wrong);
}
