/**
 * PostgreSQL's binary arrays. Their header names the type of the elements, so decoding needs no separate array type.
 */
import { Cursor } from "../cursor.ts";

export interface BinaryArray {
  readonly elementType: number;
  readonly dimensions: readonly { readonly length: number; readonly first: number }[];
  /** Row by row. */
  readonly elements: readonly (string | null)[];
}

/** As in the server. */
const MAX_DIMENSIONS = 6;
const HEADER_BYTES = 12;

/** Undefined unless the bytes are exactly one array. */
export function readArray(bytes: string): BinaryArray | undefined {
  const cursor = new Cursor(bytes);
  const rank = cursor.unsigned(4);
  const flags = cursor.unsigned(4);
  const elementType = cursor.unsigned(4);
  if (rank > MAX_DIMENSIONS || flags > 1 || elementType === 0 || bytes.length < HEADER_BYTES + 8 * rank) {
    return undefined;
  }
  // Each dimension has its length and its first index.
  const dimensions = cursor.repeat(rank, () => ({ length: cursor.unsigned(4), first: cursor.signed(4) }));
  const count = rank === 0 ? 0 : dimensions.reduce((product, { length }) => product * length, 1);
  const elements: (string | null)[] = [];
  while (elements.length < count) {
    // A length of -1 means NULL.
    const length = cursor.left < 4 ? Infinity : cursor.signed(4);
    if (length < -1 || length > cursor.left) return undefined;
    elements.push(length < 0 ? null : cursor.take(length));
  }
  return cursor.left === 0 ? { elementType, dimensions, elements } : undefined;
}

function quoted(element: string | null): string {
  if (element === null) return "NULL";
  return /^$|^null$|[{}",\\ \t-\r]/i.test(element) ? `"${element.replace(/["\\]/g, "\\$&")}"` : element;
}

/**
 * As the server writes it: `{{1,2},{3,4}}`, or `[0:1]={1,2}` if an index does not start at 1. `texts` are the
 * elements.
 */
export function arrayText({ dimensions }: BinaryArray, texts: readonly (string | null)[]): string {
  if (texts.length === 0) return "{}";
  let items = texts.map(quoted);
  for (const { length } of dimensions.toReversed()) {
    const inner = items;
    items = Array.from({ length: inner.length / length }, (_, at) => {
      return `{${inner.slice(at * length, (at + 1) * length).join()}}`;
    });
  }
  const bounds = dimensions.map(({ length, first }) => `[${first}:${first + length - 1}]`).join("");
  return `${dimensions.every(({ first }) => first === 1) ? "" : `${bounds}=`}${items.join()}`;
}
