/** An error of a service or of its test, on one line. */
import type { UserError } from "../../runtime/process.ts";
import { plainText } from "../../scenario/services/describe.ts";

export const MAX_LINE_LENGTH = 300;

/** Each frame as `file:line`. */
export const placesIn = (stack: string): string[] =>
  [...stack.matchAll(/^ *at (?:.*? \()?(.+?:\d+):\d+\)?$/gm)].map((match) => match[1] as string);

/** The first frame outside packages. */
export function placeIn(stack: string): string | undefined {
  const places = placesIn(stack);
  return places.find((place) => !place.includes("node_modules/")) ?? places[0];
}

/** An error on one line, with its place. */
export function summaryOf({ message, stack }: UserError, maxLength = MAX_LINE_LENGTH): string {
  const text = plainText(message).replace(/\s+/g, " ").trim();
  const place = placeIn(stack);
  return `${text.length > maxLength ? `${text.slice(0, maxLength)}…` : text}${place ? ` (${place})` : ""}`;
}
