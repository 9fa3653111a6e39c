/**
 * Counters. Whoever found a sum that lies outside what it can have been, by what had ended before he began and what had begun before he
 * ended, has no order: that refutes most wrong counters without a search, and Jepsen's checker of counters asks for no more. Where each
 * change answers with a sum, and all go in one direction, the answers also say in which order they came.
 */
import type { Operation } from "../history.ts";
import type { Count } from "../models/model.ts";
import { compareWhole, negative, plus, type Whole } from "../whole.ts";
import { Precedence } from "./precedence.ts";
import { FAIL, type FastOutcome, type FastWay, UNDECIDED } from "./way.ts";
import { countBelow } from "../../data/count-below.ts";

type CountOf = (operation: Operation) => Count;

export function sumWay(countOf: CountOf): FastWay {
  return { name: "bounds on the sum", judge: (part) => (isWithinBounds(part, countOf) ? byAnswers(part, countOf) : FAIL) };
}

function isWithinBounds(part: readonly Operation[], countOf: CountOf): boolean {
  const changes = part.filter((operation) => countOf(operation).change !== 0);
  const deltas = changes.map((operation) => countOf(operation).change);
  const begun = new Sums(changes.map(({ invoked }) => invoked), deltas);
  const ended = new Sums(changes.map(({ returned }) => returned), deltas);
  return part.every((operation) => {
    const { change, found } = countOf(operation);
    if (found === undefined) return true;
    const [certain, may] = [ended.before(operation.invoked), begun.before(operation.returned)];
    // What had ended counts in full; of the others those that add, or those that take away. Its own change came after.
    const [up, down] = change > 0 ? [plus(may.up, negative(change)), may.down] : [may.up, change === 0 ? may.down : plus(may.down, negative(change))];
    return found >= plus(certain.up, down) && found <= plus(certain.down, up);
  });
}

/** What was added, and what was taken away, up to a position. */
class Sums {
  readonly #at: readonly number[];
  readonly #up: readonly Whole[];
  readonly #down: readonly Whole[];

  constructor(positions: readonly number[], deltas: readonly Whole[]) {
    const order = [...positions.keys()].sort((a, b) => (positions[a] === positions[b] ? 0 : positions[a]! - positions[b]!));
    const summed = (counts: (delta: Whole) => boolean): Whole[] => {
      let sum: Whole = 0;
      return [0, ...order.map((at) => (sum = counts(deltas[at]!) ? plus(sum, deltas[at]!) : sum))];
    };
    this.#at = order.map((at) => positions[at]!);
    this.#up = summed((delta) => delta > 0);
    this.#down = summed((delta) => delta < 0);
  }

  before(position: number): { readonly up: Whole; readonly down: Whole } {
    const count = countBelow(this.#at, position);
    return { up: this.#up[count]!, down: this.#down[count]! };
  }
}

/** Each change comes after all who found less than it left, and before all who found as much. */
function byAnswers(part: readonly Operation[], countOf: CountOf): FastOutcome {
  const changes = part.filter((operation) => countOf(operation).change !== 0);
  const isUp = changes.every((operation) => countOf(operation).change > 0);
  const isTold = changes.length > 0 && changes.every((operation) => countOf(operation).found !== undefined);
  if (!isTold || !(isUp || changes.every((operation) => countOf(operation).change < 0))) return UNDECIDED;
  const told = part.filter((operation) => countOf(operation).found !== undefined);
  // At one sum come first those who only read it.
  const rank = (operation: Operation): number => (countOf(operation).change === 0 ? 0 : 1);
  told.sort((a, b) => compareWhole(countOf(a).found!, countOf(b).found!) * (isUp ? 1 : -1) || rank(a) - rank(b));
  const precedence = new Precedence();
  let sum: Whole = 0;
  let last = precedence.add();
  let looks: number[] = [];
  for (const operation of told) {
    const { change, found } = countOf(operation);
    if (found !== sum) return FAIL;
    const number = precedence.add(operation);
    precedence.before(last, number);
    if (change === 0) looks.push(number);
    else {
      for (const look of looks) precedence.before(look, number);
      [last, looks, sum] = [number, [], plus(sum, change)];
    }
  }
  const order = precedence.order();
  return order === undefined ? FAIL : { verdict: "pass", order: () => order };
}
