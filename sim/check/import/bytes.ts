/**
 * Reads a binary history, which comes as a text: each of its characters is a byte.
 */
import type { Whole } from "../whole.ts";
import type { Sink } from "./format.ts";
import { attempt, Mistake } from "./mistake.ts";
import type { Piece } from "./pieces.ts";

/** Whether the highest byte of a number comes first, or the lowest. */
type Order = "big" | "little";

/** Has a piece read, and tells the mistake at which that ended. */
export function readBytes(piece: Piece, order: Order, sink: Sink, read: (bytes: Bytes) => void): void {
  attempt(piece, sink, () => read(new Bytes(piece.text, order)));
}

export class Bytes {
  at = 0;
  readonly #text: string;
  readonly #order: Order;

  constructor(text: string, order: Order) {
    this.#text = text;
    this.#order = order;
  }

  get left(): number {
    return this.#text.length - this.at;
  }

  /** To be thrown. Lines and columns say little of a binary file: the mistake names its byte, from 0. */
  mistake(at: number, expected: string): Mistake {
    return new Mistake(at, `${expected} (at byte ${at})`);
  }

  byte(expected: string): number {
    this.#must(1, expected);
    return this.#text.charCodeAt(this.at++);
  }

  boolean(expected: string): boolean {
    const byte = this.byte(expected);
    if (byte > 1) throw this.mistake(this.at - 1, expected);
    return byte === 1;
  }

  /** A whole number from 0. */
  word(expected: string): Whole {
    this.#must(8, expected);
    const [first, second] = [this.#half(this.at), this.#half(this.at + 4)];
    this.at += 8;
    const [high, low] = this.#order === "big" ? [first, second] : [second, first];
    return high < 2 ** 21 ? high * 2 ** 32 + low : BigInt(high) * 2n ** 32n + BigInt(low);
  }

  /** How many things of at least so many bytes follow: no more than there is room for. */
  count(expected: string, leastBytes: number): number {
    const at = this.at;
    const word = this.word(expected);
    if (typeof word !== "number" || word * leastBytes > this.left) throw this.mistake(at, `${expected}; ${word} items do not fit in the rest of the file`);
    return word;
  }

  /** So many characters, as they stand. */
  take(length: number, expected: string): string {
    this.#must(length, expected);
    this.at += length;
    return this.#text.slice(this.at - length, this.at);
  }

  #half(at: number): number {
    const [a, b, c, d] = [0, 1, 2, 3].map((offset) => this.#text.charCodeAt(at + offset)) as [number, number, number, number];
    return this.#order === "big" ? ((a << 24) | (b << 16) | (c << 8) | d) >>> 0 : ((d << 24) | (c << 16) | (b << 8) | a) >>> 0;
  }

  #must(length: number, expected: string): void {
    if (this.left < length) throw this.mistake(this.#text.length, `unexpected end of file: ${expected}`);
  }
}
