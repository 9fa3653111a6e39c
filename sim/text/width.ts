import stringWidth from "string-width";

const PRINTABLE_ASCII = /^[ -~]*$/;

/** The columns that a text takes in a terminal. `string-width` segments it into graphemes, which is slow. */
export default function width(text: string): number {
  return PRINTABLE_ASCII.test(text) ? text.length : stringWidth(text);
}
