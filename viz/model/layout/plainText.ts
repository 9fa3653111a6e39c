/** Data as a phrase, such as `epoch 2, nodes (n1, n2)`. Nothing is cut: what does not fit is counted. */
import { withRoundedTimes } from "../../../sim/explain/time-fields.ts";
import { countOf, formatCount } from "../../../sim/text/units.ts";
import { formatValue } from "../../../sim/explain/value.ts";

const MOST_ITEMS = 10;
const LONGEST_STRING = 80;
/** A longer phrase is written again with fewer levels. */
const LONGEST = 160;
const DEEPEST = 4;

export function listText(items: readonly string[], separator = ", ", most = MOST_ITEMS): string {
  const rest = items.length > most ? [`and ${formatCount(items.length - most)} more`] : [];
  return [...items.slice(0, most), ...rest].join(separator);
}

export const sizeText = (value: object): string =>
  countOf(Object.keys(value).length, Array.isArray(value) ? "item" : "field");

/** `field` is the name under which the value is stored, which says whether a number is a time. */
export function plainText(value: unknown, field = "", longest = LONGEST): string {
  const readable = withRoundedTimes(value, field);
  // A list of sizes, such as `(2 fields), (2 fields)`, says less than its length.
  const shallowest = Array.isArray(readable) && readable.length > 1 && readable.every(hasItems) ? 2 : 1;
  for (let depth = DEEPEST; depth >= shallowest; depth -= 1) {
    const text = phraseOf(readable, depth);
    if (text.length <= longest) return text;
  }
  return phraseOf(readable, 0);
}

/** For a label: a short list as `[1, 2]`, and one that does not fit as `12 items`. */
export function briefText(value: unknown, longest: number): string {
  if (typeof value !== "object" || value === null) return formatValue(value, longest);
  const text = Array.isArray(value) && !value.some(hasItems) ? formatValue(value, Infinity) : plainText(value);
  return text.length <= longest ? text : countOf(Object.keys(value).length, Array.isArray(value) ? "item" : "value");
}

const hasItems = (value: unknown): value is object =>
  typeof value === "object" && value !== null && Object.keys(value).length > 0;

function phraseOf(value: unknown, depth: number): string {
  if (typeof value === "string" && value !== "" && value.length <= LONGEST_STRING) return value;
  if (typeof value !== "object" || value === null) return formatValue(value, LONGEST_STRING);
  if (!hasItems(value)) return "none";
  if (depth === 0) return sizeText(value);
  const inner = (item: unknown): string => (hasItems(item) ? `(${phraseOf(item, depth - 1)})` : phraseOf(item, 0));
  if (Array.isArray(value)) return listText(value.map(inner));
  // A key such as n1 would run into its value without the colon.
  return listText(Object.entries(value).map(([key, item]) => `${key}${/\d/.test(key) ? ":" : ""} ${inner(item)}`));
}
