/** A history in which no operation succeeded. Failed operations are not checked, but the verdict counts them. */
import type { Verdict } from "./verdict.ts";
import { count } from "./words.ts";

/** `incomplete` operations timed out or were still in progress when the history ended. */
export function allFailed(verdict: Verdict, noun: string, failed: number, incomplete: number): Verdict {
  const total = failed + incomplete;
  let subject = `all ${count(total, noun)}`;
  if (total === 1) subject = `the only ${noun}`;
  if (total === 2) subject = `both ${noun}s`;

  const what =
    incomplete === 0
      ? `${subject} failed`
      : `no ${noun} succeeded: ${count(failed, noun)} failed and ${count(incomplete, noun)} never completed`;
  return { ...verdict, operations: total, detail: `${what}, so there is nothing to check` };
}
