/**
 * Integers of any size. A safe integer is always a number and a larger one always a bigint, so equal integers are
 * identical. JSON allows any size, but `JSON.stringify` refuses a bigint: {@link jsonText} writes its digits.
 */
export type Whole = number | bigint;

export function isWhole(value: unknown): value is Whole {
  return typeof value === "bigint" || Number.isSafeInteger(value);
}

/** Parses an integer, with or without a sign. */
export function wholeOf(digits: string): Whole {
  const number = Number(digits);
  return Number.isSafeInteger(number) ? number : normalized(BigInt(digits.replace(/^\+/, "")));
}

export function plus(a: Whole, b: Whole): Whole {
  if (typeof a === "number" && typeof b === "number") {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  return normalized(BigInt(a) + BigInt(b));
}

/** Negates an integer, and never returns -0. */
export function negative(whole: Whole): Whole {
  return typeof whole === "number" ? 0 - whole : normalized(-whole);
}

/** A comparator for ascending order. */
export function compareWhole(a: Whole, b: Whole): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

function normalized(whole: bigint): Whole {
  return whole >= Number.MIN_SAFE_INTEGER && whole <= Number.MAX_SAFE_INTEGER ? Number(whole) : whole;
}

/** Marks a string that stands for a bigint. It is a noncharacter, which Unicode reserves for internal use. */
const MARK = "\uFDD0";
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");

/** As `JSON.stringify`, with whole numbers of any size. */
export function jsonText(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, null, indent) ?? "null";
  } catch {
    // `JSON.stringify` throws on a bigint. Write each as a marked string, and then remove the quotes and the mark.
    return JSON.stringify(value, (_, inner: unknown) => marked(inner), indent).replace(MARKED, "$1");
  }
}

/** For a replacer of `JSON.stringify`: turns a bigint into a marked string. */
export function marked(value: unknown): unknown {
  return typeof value === "bigint" ? `${MARK}${value}` : value;
}

/** An integer with fewer digits is always safe. */
const LONG = /\d{16}/;
/** Strings are matched too, so that the digits inside them are skipped. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** As `JSON.parse`, with whole numbers of any size. */
export function parseJson(text: string): unknown {
  if (!LONG.test(text)) return JSON.parse(text);
  let isMarked = false;
  const safe = text.replace(STRING_OR_NUMBER, (token) => {
    if (!/^-?[1-9]\d*$/.test(token) || Number.isSafeInteger(Number(token))) return token;
    isMarked = true;
    return `"${MARK}${token}"`;
  });
  if (!isMarked) return JSON.parse(text);
  return JSON.parse(safe, (_, value: unknown) =>
    typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(1)) : value,
  );
}
