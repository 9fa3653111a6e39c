/** Wire formats are read from strings with one character for each byte, which works in browsers too. */
import { shorten } from "../explain/shorten.ts";

const decoder = new TextDecoder();

export const utf8 = (bytes: string): string =>
  /^[\0-\x7f]*$/.test(bytes) ? bytes : decoder.decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));

/** One line of at most `length` characters. */
export function abridge(text: string, length: number): string {
  const line = text
    .slice(0, 8 * length)
    .replace(/\s+/g, " ")
    .trim();
  return shorten(line, length);
}

export const isBinary = (text: string): boolean => /[\0-\x08\x0e-\x1f\x7f\ufffd]/.test(text);
