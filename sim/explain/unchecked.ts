/** Wording for the harm that no expectation covers. */
import { listOf } from "./index.ts";

const MOST_NAMED = 3;
/** These are mistakes in a test or scenario, for which there is no expectation to add. */
const MISTAKES = new Set<unknown>(["assertions", "client", "faults"]);

/** `46 acknowledged writes were lost, which no expectation checks` */
export function uncheckedText(harms: readonly { readonly name?: string; readonly text: string }[]): string {
  const named = listOf(harms.slice(0, MOST_NAMED).map(({ text }) => text));
  const more = harms.length > MOST_NAMED ? ` (and ${harms.length - MOST_NAMED} more)` : "";
  const isMistake = harms.every(({ name }) => MISTAKES.has(name));
  return `${named}${more}${isMistake ? "" : ", which no expectation checks"}`;
}
