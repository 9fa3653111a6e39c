/** Shortens a list or a record by counting the items that do not fit, so that no item or bracket is cut. */
import { countOf, formatCount } from "./units.ts";

/** Writes a whole value, with a list in square brackets and a record in braces. */
type Writer = (value: unknown) => string;

/** With less room, a count says more than the start of a nested value. */
const MIN_NESTED_LENGTH = 16;

/** A list or a plain record, or else undefined. */
export function structureOf(value: unknown): object | undefined {
  const plain = typeof Object(value).toJSON === "function" ? Object(value).toJSON() : value;
  if (typeof plain !== "object" || plain === null) return undefined;
  return Array.isArray(plain) || [Object.prototype, null].includes(Object.getPrototypeOf(plain)) ? plain : undefined;
}

/** `[1, 2, and 14 more]`, or `{3 fields}` if not even the first fits. Only such a count may exceed `atMost`. */
export function abridge(value: object, atMost: number, write: Writer): string {
  const isList = Array.isArray(value);
  const entries = Object.entries(value);
  const enclosed = (items: readonly string[]): string => {
    const rest = entries.length - items.length;
    const listed = rest === 0 ? items : [...items, `and ${formatCount(rest)} more`];
    return isList ? `[${listed.join(", ")}]` : `{${listed.join(", ")}}`;
  };

  const items: string[] = [];
  for (const [name, item] of entries) {
    const text = isList ? write(item) : write({ [name]: item }).slice(1, -1);
    const excess = enclosed([...items, text]).length - atMost;
    if (excess <= 0) {
      items.push(text);
      continue;
    }

    // This item is `excess` characters too long. If it is a list or a record, it is abridged in turn.
    const nested = structureOf(item);
    const { length } = write(item);
    if (nested !== undefined && length - excess >= MIN_NESTED_LENGTH) {
      items.push(text.slice(0, -length) + abridge(nested, length - excess, write));
    }
    break;
  }

  if (items.length > 0 || entries.length === 0) return enclosed(items);
  return isList ? `[${countOf(entries.length, "item")}]` : `{${countOf(entries.length, "field")}}`;
}

/**
 * `[1,2,… 14 more …,17,18]`, with at most `head` and `tail` characters at the ends. Undefined if the last item does
 * not fit.
 */
export function abridgeMiddle(list: readonly unknown[], head: number, tail: number, write: Writer): string | undefined {
  const fitting = (items: readonly unknown[], room: number): string[] => {
    const texts: string[] = [];
    for (const item of items) {
      const text = write(item);
      room -= text.length + 1;
      if (room < 0) break;
      texts.push(text);
    }
    return texts;
  };
  const first = fitting(list, head);
  const last = fitting(list.slice(first.length).toReversed(), tail).toReversed();
  if (last.length === 0) return undefined;
  const omitted = `… ${formatCount(list.length - first.length - last.length)} more …`;
  return `[${[...first, omitted, ...last].join(",")}]`;
}
