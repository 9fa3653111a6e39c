/** Wording for the harm that no expectation covers. */
import { listOf } from "./index.ts";

const MOST_NAMED = 3;

/** `46 acknowledged writes were lost, which no expectation checks` */
export function uncheckedText(harms: readonly { readonly text: string }[]): string {
  const named = listOf(harms.slice(0, MOST_NAMED).map(({ text }) => text));
  const more = harms.length > MOST_NAMED ? ` (and ${harms.length - MOST_NAMED} more)` : "";
  return `${named}${more}, which no expectation checks`;
}
