/**
 * Looks for data outside the state. The search runs each step once and memoises it, which is wrong if the step reads a
 * variable that another step writes. So steps are run again in random orders, and must give the same results.
 */
import { ExploreError } from "../refusal.ts";
import { mixHigh, mixLow } from "../search/fingerprint.ts";
import type { Setup } from "../setup.ts";

/** Runs a step or an invariant again with the code of this setup. Returns what differs from the first time. */
export type Repeat = (setup: Setup) => string | undefined;

const KEPT_PER_KIND = 500;
const ORDERS = 16;
const [LENGTH_PER_STEP, MAX_LENGTH] = [4, 250];

export const outsideState = ({ scenario }: Setup, difference: string): ExploreError =>
  new ExploreError(
    `${scenario.protocolName} is not deterministic: ${difference} depends on something outside its state`,
    "Move module-level variables into the state that `boot` returns, or into the memory that an invariant's `begin` returns.",
  );

export class Audit {
  /** By handler and node, or by invariant, so that a rare one is repeated as often as the others. */
  readonly #repeats = new Map<string, Repeat[]>();

  add(kind: string, repeat: Repeat): void {
    const repeats = this.#repeats.get(kind) ?? [];
    if (repeats.length < KEPT_PER_KIND) repeats.push(repeat);
    this.#repeats.set(kind, repeats);
  }

  /** The random orders. Each should run on a newly loaded module, in which no variable has been written yet. */
  orders(): Repeat[][] {
    const kinds = [...this.#repeats.values()];
    const length = Math.min(MAX_LENGTH, LENGTH_PER_STEP * kinds.flat().length);
    let picks = 0;
    const random = (): number => mixHigh(mixLow((picks += 1))) >>> 0;
    const pick = <Item>(items: readonly Item[]): Item => items[random() % items.length] as Item;
    return Array.from({ length: ORDERS }, () => Array.from({ length }, () => pick(pick(kinds))));
  }
}
