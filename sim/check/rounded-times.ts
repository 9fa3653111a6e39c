/** Checkers write exact times. A finished sentence has them rounded, because only then is it known which must differ. */
import { formatInstant } from "../text/times.ts";

const NS_PER_S = 1_000_000_000;

/** A quoted value, which is left alone, or a time. */
const QUOTED_OR_TIME = /"[^"]{0,60}"|(?<= )(-?\d+(?:\.\d+)?)(n?s)\b/g;

const nanoseconds = (amount: string, unit: string): number =>
  Math.round(Number(amount) * (unit === "s" ? NS_PER_S : 1));

/** Rounds each time to the millisecond, with more digits where two times in the sentence would look equal. */
export function withRoundedTimes(sentence: string): string {
  const times = [...sentence.matchAll(QUOTED_OR_TIME)].flatMap(([, amount, unit]) =>
    amount === undefined || unit === undefined ? [] : [nanoseconds(amount, unit)],
  );
  return sentence.replace(QUOTED_OR_TIME, (match, amount: string | undefined, unit: string) =>
    amount === undefined ? match : formatInstant(nanoseconds(amount, unit), times),
  );
}
