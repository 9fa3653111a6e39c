/** Wording for the harm that no expectation covers. */
import { listOf } from "./index.ts";

const MOST_NAMED = 3;
/** These are errors in a test or scenario, for which there is no expectation to add. */
const MISTAKES = new Set<unknown>(["assertions", "client", "faults"]);

/** Only these names are certain to be keys of `expect` that cover their harm. */
const isKey = (name = ""): boolean => name.includes(".") || name === "availability" || name === "converged";

type Harms = readonly { readonly name?: string; readonly text: string }[];

/** not checked (add `writes.lost` to `expect`). Undefined if no key covers any of them. */
export function keysText(harms: Harms): string | undefined {
  // After an outage that no key covers, the key of a lesser harm would read as the one that checks the outage.
  if (harms[0]?.name === "progress") return undefined;

  const keys = [...new Set(harms.slice(0, MOST_NAMED).flatMap(({ name }) => (isKey(name) ? `\`${name}\`` : [])))];
  return keys.length === 0 ? undefined : `not checked (add ${listOf(keys)} to \`expect\`)`;
}

/** 46 acknowledged writes were lost; not checked (add `writes.lost` to `expect`) */
export function uncheckedText(harms: Harms, hasKeys = true): string {
  const named = listOf(harms.slice(0, MOST_NAMED).map(({ text }) => text));
  const more = harms.length > MOST_NAMED ? ` (and ${harms.length - MOST_NAMED} more)` : "";
  const keys = keysText(harms);
  if (keys !== undefined) return `${named}${more}${hasKeys ? `; ${keys}` : ""}`;
  return `${named}${more}${harms.every(({ name }) => MISTAKES.has(name)) ? "" : ", which no expectation checks"}`;
}
