/** What a comparison must know of a run besides the test's reads: its writes, and which of its calls succeeded. */
import { increment } from "../../../data/maps.ts";
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import { ancestryOf, tokensOf } from "../data/focus.ts";
import { hasGoneWrong } from "../data/suspects.ts";
import { tokensIn } from "../data/tokens.ts";

/** The words by which a value is recognized in a request: those with a digit, if it has any. */
export function keyTokensOf(value: string): string[] {
  const tokens = tokensIn([value]);
  return /\d/.test(value) ? tokens.filter((token) => /\d/.test(token)) : tokens;
}

/** The tokens of a step's data. Redis answers most writes with a count, which may equal an id, so that is left out. */
export function dataOf(step: Exchange): string[] {
  const isCounted = step.protocol === "redis" && writesOf(step).some(({ verb }) => /^(insert|set|delete)$/.test(verb));
  return isCounted ? tokensIn(step.values) : tokensOf(step);
}

export function includesValue(tokens: ReadonlySet<string>, value: string): boolean {
  const wanted = keyTokensOf(value);
  return wanted.length > 0 && wanted.every((token) => tokens.has(token));
}

export function countsOf(values: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const value of values) increment(counts, value);
  return counts;
}

/** Such as a UUID or a time, which may differ between two runs that make the same calls. */
const GENERATED = /[\da-f][\da-f:.TZ-]{9,}/gi;

export class ComparedRun {
  /** The writes that took effect, or were confirmed. */
  readonly writes: readonly Exchange[];
  readonly succeededCalls: number;
  /** How many calls succeeded, by the text of their requests without generated values. */
  readonly #succeeded: ReadonlyMap<string, number>;
  readonly #failedCalls: number;
  readonly #written: ReadonlySet<string>;

  constructor(works: readonly Work[]) {
    const steps = works.flatMap((work) => (ancestryOf(work).at(-1)?.kind === "check" ? [] : work.exchanges));
    const calls = works.filter(({ kind, exchanges }) => kind === "call" && exchanges.length > 0);
    const succeeded = calls.filter(({ exchanges }) => !hasGoneWrong(exchanges.at(-1) as Exchange));
    const textOf = ({ exchanges }: Work): string =>
      [...new Set(exchanges.flatMap((step) => (step.accesses[0] ? step.text.replace(GENERATED, "") : [])))].join();
    this.writes = steps.filter(({ applied }) => applied !== undefined);
    this.succeededCalls = succeeded.length;
    this.#succeeded = countsOf(succeeded.map(textOf));
    this.#failedCalls = calls.length - succeeded.length;
    this.#written = new Set(this.writes.flatMap(dataOf));
  }

  hasWritten(value: string): boolean {
    return includesValue(this.#written, value);
  }

  /**
   * How many of its calls may have had an effect that the other run rightly lacks: extra successes, and all
   * failures.
   */
  callsBeyond(other: ComparedRun): number {
    const surplus = [...this.#succeeded].map(([text, count]) => Math.max(0, count - (other.#succeeded.get(text) ?? 0)));
    return surplus.reduce((sum, count) => sum + count, this.#failedCalls);
  }
}
