/** Why what was counted cannot be so: sums of a counter, permits of a semaphore, where a sentence can say it. */
import { sumBy } from "../../data/sum.ts";
import type { Operation } from "../history.ts";
import type { Count, Refutation } from "../models/model.ts";
import { plus, type Whole } from "../whole.ts";
import { count, type Words } from "../words.ts";
import { say } from "../sentence.ts";

/** `startOf`: the sum with which the operation's counter began. */
export function refuteSum(countOf: (operation: Operation) => Count, startOf: (operation: Operation) => Whole): (until: readonly Operation[], culprit: Operation, words: Words) => Refutation | undefined {
  return (until, culprit, words) => lostUpdate(until, culprit, words, countOf) ?? outOfBounds(until, culprit, words, countOf, startOf(culprit));
}

/** Two changes found the same sum, though none ever led back to it: one of them was lost. */
function lostUpdate(until: readonly Operation[], culprit: Operation, words: Words, countOf: (operation: Operation) => Count): Refutation | undefined {
  const { change, found } = countOf(culprit);
  if (change === 0 || found === undefined) return undefined;
  const isOneWay = until.every((other) => (change > 0 ? countOf(other).change >= 0 : countOf(other).change <= 0));
  const other = until.find((one) => one !== culprit && countOf(one).change !== 0 && countOf(one).found === found);
  if (!isOneWay || other === undefined) return undefined;
  return { detail: say`${words.did(culprit)}, although ${words.hadDone(other)} and observed the same value: one of the two updates was lost`, operations: [other, culprit] };
}

/** A sum that is not between what had certainly come together before the operation began and what may have by its end. */
function outOfBounds(until: readonly Operation[], culprit: Operation, words: Words, countOf: (operation: Operation) => Count, start: Whole): Refutation | undefined {
  const { found } = countOf(culprit);
  if (found === undefined) return undefined;
  const changes = until.filter((operation) => operation !== culprit && countOf(operation).change !== 0);
  const sum = (some: readonly Operation[]): Whole => some.reduce<Whole>((total, operation) => plus(total, countOf(operation).change), 0);
  const certain = sum(changes.filter(({ returned }) => returned < culprit.invoked));
  const open = changes.filter(({ returned }) => returned >= culprit.invoked);
  const [least, most] = [plus(certain, sum(open.filter((one) => countOf(one).change < 0))), plus(certain, sum(open.filter((one) => countOf(one).change > 0)))];
  if (found >= least && found <= most) return undefined;
  const [from, to] = [plus(start, least), plus(start, most)];
  const sums = start === 0 ? "the counter" : `the counter, which started at ${start},`;
  return { detail: say`${words.did(culprit)}, although ${sums} was ${from === to ? from : `between ${from} and ${to}`} at that point`, operations: [...changes, culprit] };
}

/** More permits held than there are, or more free. `of`: how many an operation takes or gives. */
export function refutePermits(permits: number, of: (operation: Operation) => number): (until: readonly Operation[], culprit: Operation, words: Words) => Refutation | undefined {
  return (until, culprit, words) => {
    const sum = (some: readonly Operation[]): number => sumBy(some, (operation) => of(operation));
    const done = until.filter(({ f, returned }) => f === culprit.f && returned <= culprit.returned);
    const opposite = until.filter(({ f }) => f !== culprit.f);
    const before = sum(done) - of(culprit);
    if (culprit.f === "acquire" && sum(done) - sum(opposite) > permits) {
      return { detail: say`${words.did(culprit)}, although ${sum(opposite) === 0 ? `${before} of ${count(permits, "permit")} had been acquired and none released` : `${count(before, "permit")} had been acquired and only ${sum(opposite)} released, with a limit of ${permits}`}`, operations: [...opposite, ...done.filter((one) => one !== culprit), culprit] };
    }
    if (culprit.f !== "release" || sum(done) <= sum(opposite)) return undefined;
    return { detail: say`${words.did(culprit)}, although ${sum(opposite) === 0 ? "none" : `only ${sum(opposite)}`} had been acquired${before === 0 ? "" : `, and ${before} released`}`, operations: [...opposite, ...done.filter((one) => one !== culprit), culprit] };
  };
}
