/** Wire formats are read from strings with one character for each byte, which works in browsers too. */
import { shorten } from "../text/shorten.ts";

const decoder = new TextDecoder();

export function utf8(bytes: string): string {
  if (/^[\0-\x7f]*$/.test(bytes)) return bytes;
  // `Uint8Array.from` with a function is far slower.
  const array = new Uint8Array(bytes.length);
  for (let at = 0; at < bytes.length; at += 1) array[at] = bytes.charCodeAt(at);
  return decoder.decode(array);
}

/** One line of at most `length` characters. */
export function abridge(text: string, length: number): string {
  const line = text
    .slice(0, 8 * length)
    .replace(/\s+/g, " ")
    .trim();
  return shorten(line, length);
}

export const isBinary = (text: string): boolean => /[\0-\x08\x0e-\x1f\x7f\ufffd]/.test(text);

const MAX_PRINTABLE = 4_000;

/** The text in a payload, with `·` for each run of other bytes. */
export const printable = (bytes: string): string =>
  utf8(bytes.slice(0, MAX_PRINTABLE)).replace(/[\0-\x08\x0e-\x1f\x7f\ufffd]+/g, "·");

export const hexOf = (bytes: string): string =>
  Array.from(bytes, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join("");

/** The longest statement by which a fault is aimed. */
export const MAX_STATEMENT = 100;

/** `order:17` and `order:3f2a-9c` both become `order:?`. */
export const withoutIds = (name: string): string =>
  name.slice(0, 4 * MAX_STATEMENT).replace(/[\w.-]+/g, (word) => (/\d/.test(word) ? "?" : word));

/** The same for a name whose parts are separated by dots: `orders.17.paid` becomes `orders.?.paid`. */
export const withoutDottedIds = (name: string): string =>
  name.slice(0, MAX_STATEMENT).split(".").map(withoutIds).join(".");
