/** Reading binary messages. Malformed input gives wrong values, but never an exception or an endless loop. */

/** Past the end it reads zeros and empty strings. */
export class Cursor {
  readonly #bytes: string;
  #at = 0;

  constructor(bytes: string) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  take(count = this.left): string {
    const bytes = this.#bytes.slice(this.#at, this.#at + Math.max(0, count));
    this.#at += bytes.length;
    return bytes;
  }

  /** Up to the next zero byte, which it skips. */
  terminated(): string {
    const end = this.#bytes.indexOf("\0", this.#at);
    return end < 0 ? this.take() : this.take(end + 1 - this.#at).slice(0, -1);
  }

  /** Big-endian. */
  unsigned(count: number): number {
    const bytes = this.take(count);
    let value = 0;
    for (let at = 0; at < bytes.length; at += 1) value = value * 256 + bytes.charCodeAt(at);
    return value;
  }

  /** Big-endian, of 2, 4 or 8 bytes. */
  signed(count: number): number {
    if (count === 8) return this.signed(4) * 0x1_00_00_00_00 + this.unsigned(4);
    const unused = 32 - 8 * count;
    return (this.unsigned(count) << unused) >> unused;
  }

  view(count: number): DataView {
    return new DataView(Uint8Array.from(this.take(count).padEnd(count, "\0"), (byte) => byte.charCodeAt(0)).buffer);
  }

  /** Little-endian and signed. */
  int32(): number {
    return this.view(4).getInt32(0, true);
  }

  /** Seven bits in each byte, the lowest first. */
  varint(): number {
    let value = 0;
    for (let [scale, count] = [1, 0]; count < 10; [scale, count] = [scale * 128, count + 1]) {
      const byte = this.unsigned(1);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) break;
    }
    return value;
  }

  /** Stops early at the end of the bytes, so each item must read at least one. */
  repeat<Item>(count: number, read: () => Item): Item[] {
    const items: Item[] = [];
    while (items.length < count && this.left > 0) items.push(read());
    return items;
  }
}

/** No server accepts a larger message by default. */
const MAX_MESSAGE_BYTES = 1 << 27;

/** Cuts one direction of a connection into messages whose first bytes give their length. */
export class Framer {
  readonly #headerBytes: number;
  readonly #lengthOf: (header: Cursor) => number;
  #rest = "";
  #needed: number;

  /** `lengthOf` includes the header. */
  constructor(headerBytes: number, lengthOf: (header: Cursor) => number) {
    this.#headerBytes = this.#needed = headerBytes;
    this.#lengthOf = lengthOf;
  }

  /** The messages that these bytes complete. After an impossible length there are no more. */
  read(bytes: string): string[] {
    if (this.#needed === Infinity) return [];
    const messages: string[] = [];
    for (this.#rest += bytes; this.#rest.length >= this.#needed;) {
      const length = this.#lengthOf(new Cursor(this.#rest.slice(0, this.#headerBytes)));
      this.#needed = length < this.#headerBytes || length > MAX_MESSAGE_BYTES ? Infinity : length;
      if (this.#rest.length < this.#needed) break;
      messages.push(this.#rest.slice(0, length));
      [this.#rest, this.#needed] = [this.#rest.slice(length), this.#headerBytes];
    }
    return messages;
  }
}
