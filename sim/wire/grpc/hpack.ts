/** HPACK, the compression of HTTP/2's headers (RFC 7541). It names only the headers that gRPC's calls need. */
import { Cursor } from "../cursor.ts";

type Header = readonly [name: string, value: string];

/** The length of each byte's Huffman code in Appendix B, in base 36. The code is canonical, so they determine it. */
const CODE_LENGTHS = [
  "dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca",
  "d67777777777777777777777878djde6f56565666577666567655677777fbeds",
  "kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn",
  "qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq",
].join("");

/**
 * Each byte by its code, with a 1 before the code's first bit, so that codes of different lengths differ as numbers.
 */
const BYTES = new Map<number, string>();
let nextCode = 2;
for (let length = 1; length <= 30; length += 1) {
  for (let byte = 0; byte < 256; byte += 1) {
    if (Number.parseInt(CODE_LENGTHS.charAt(byte), 36) !== length) continue;
    BYTES.set(nextCode, String.fromCodePoint(byte));
    nextCode += 1;
  }
  nextCode *= 2;
}

export function huffmanDecoded(bytes: string): string {
  let text = "";
  let code = 1;
  for (let bit = 0; bit < 8 * bytes.length; bit += 1) {
    code = 2 * code + ((bytes.charCodeAt(bit >> 3) >> (7 - (bit & 7))) & 1);
    const byte = BYTES.get(code);
    if (byte === undefined) continue;
    text += byte;
    code = 1;
  }
  return text;
}

const STATIC_ENTRIES = 61;
/** From Appendix A, by index. */
const STATIC: { readonly [index: number]: Header } = {
  2: [":method", "GET"],
  3: [":method", "POST"],
  4: [":path", "/"],
  5: [":path", "/index.html"],
  ...Object.fromEntries([200, 204, 206, 304, 400, 404, 500].map((status, at) => [8 + at, [":status", `${status}`]])),
  31: ["content-type", ""],
};
/** Far more than fit in the usual 4 KiB. An entry's index does not depend on which older ones were evicted. */
const MAX_ENTRIES = 2_048;

/** Reads a prefixed integer (§5.1). `mask` has the bits of the first byte that belong to it. */
const integer = (first: number, mask: number, cursor: Cursor): number =>
  (first & mask) < mask ? first & mask : mask + cursor.varint();

/** Reads a string (§5.2). Its top bit says that it is Huffman-coded. */
function literal(cursor: Cursor): string {
  const first = cursor.unsigned(1);
  const bytes = cursor.take(integer(first, 0x7f, cursor));
  return first >= 0x80 ? huffmanDecoded(bytes) : bytes;
}

/** One direction of a connection. */
export class HeaderReader {
  /** The newest first. */
  readonly #table: Header[] = [];

  read(block: string): Map<string, string> {
    const cursor = new Cursor(block);
    return new Map(cursor.repeat(Infinity, () => this.#header(cursor)));
  }

  #at(index: number): Header {
    return (index > STATIC_ENTRIES ? this.#table[index - STATIC_ENTRIES - 1] : STATIC[index]) ?? ["", ""];
  }

  /**
   * Reads one header (§6). The first bits give its form: 1 is a table entry, 01 a literal that is added to the table,
   * 001 a change of the table's size, and 000 a literal that is not added. A literal with the index 0 spells out its
   * name.
   */
  #header(cursor: Cursor): Header {
    const first = cursor.unsigned(1);
    if (first >= 0x80) return this.#at(integer(first, 0x7f, cursor));

    const isIndexed = first >= 0x40;
    const isNewSize = first >> 5 === 1;
    if (isNewSize) return ["", `${integer(first, 0x1f, cursor)}`];
    const index = integer(first, isIndexed ? 0x3f : 0x0f, cursor);
    const header: Header = [index === 0 ? literal(cursor) : this.#at(index)[0], literal(cursor)];
    if (isIndexed) this.#table.unshift(header);
    if (this.#table.length > MAX_ENTRIES) this.#table.pop();
    return header;
  }
}
