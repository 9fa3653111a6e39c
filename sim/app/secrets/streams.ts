/**
 * Rewrites the bytes that one side of a TCP connection sent. A search for a secret would miss it in two encodings that
 * the replay decodes: a WebSocket client's frames and HTTP/2's headers. TLS and compressed bodies are left as they are.
 */
import { Cursor } from "../../wire/cursor.ts";
import { huffmanDecoded } from "../../wire/grpc/hpack.ts";
import type { Rewrite } from "./secrets.ts";

const HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/** After a frame's length: the type SETTINGS, no flags, and stream 0. An HTTP/2 server starts with it. */
const FIRST_SETTINGS = "\u0004\0\0\0\0\0";

export const isHttp2 = (bytes: string): boolean =>
  bytes.startsWith(HTTP2_PREFACE) || bytes.startsWith(FIRST_SETTINGS, 3);

/** `bytes` has one character for each byte. */
export function rewriteStream(bytes: string, rewrite: Rewrite): string {
  if (bytes.startsWith(HTTP2_PREFACE)) return rewrite(rewriteHttp2(bytes, HTTP2_PREFACE.length, rewrite));
  if (bytes.startsWith(FIRST_SETTINGS, 3)) return rewrite(rewriteHttp2(bytes, 0, rewrite));

  const upgradeAt = bytes.search(/\r\nsec-websocket-key:/i);
  const headEnd = upgradeAt < 0 ? -1 : bytes.indexOf("\r\n\r\n", upgradeAt);
  return rewrite(headEnd < 0 ? bytes : rewriteWebSocket(bytes, headEnd + 4, rewrite));
}

/** A cursor that also builds a copy of its bytes, in which some are replaced by as many others. */
class Patcher extends Cursor {
  readonly #original: string;
  #patched = "";

  constructor(bytes: string) {
    super(bytes);
    this.#original = bytes;
  }

  /** Replaces the bytes that were read last. */
  replaceLast(bytes: string): void {
    const start = this.#original.length - this.left - bytes.length;
    this.#patched += this.#original.slice(this.#patched.length, start) + bytes;
  }

  get patched(): string {
    return this.#patched + this.#original.slice(this.#patched.length);
  }
}

const xor = (bytes: string, key: string): string =>
  Array.from(bytes, (byte, at) => String.fromCharCode(byte.charCodeAt(0) ^ key.charCodeAt(at % 4))).join("");

/** RFC 6455, section 5.2. */
function rewriteWebSocket(bytes: string, start: number, rewrite: Rewrite): string {
  const frames = new Patcher(bytes);
  frames.take(start);
  while (frames.left > 0) {
    const head = frames.unsigned(2);
    const shortLength = head & 0x7f;
    const length = shortLength < 126 ? shortLength : frames.unsigned(shortLength === 126 ? 2 : 8);
    const key = frames.take((head & 0x80) === 0 ? 0 : 4);
    const payload = frames.take(length);
    if (key !== "") frames.replaceLast(xor(rewrite(xor(payload, key)), key));
  }
  return frames.patched;
}

const FRAME = { headers: 1, continuation: 9 };
const FLAG = { endHeaders: 0x04, padded: 0x08, priority: 0x20 };

/** RFC 9113, sections 4.1 and 6.2. */
function rewriteHttp2(bytes: string, start: number, rewrite: Rewrite): string {
  const frames = new Patcher(bytes);
  const headers = new HeaderRewriter(rewrite);
  frames.take(start);
  while (frames.left > 0) {
    const length = frames.unsigned(3);
    const type = frames.unsigned(1);
    const flags = frames.unsigned(1);
    frames.take(4); // The stream.
    const payload = new Patcher(frames.take(length));
    if (type !== FRAME.headers && type !== FRAME.continuation) continue;

    const padding = (flags & FLAG.padded) === 0 ? 0 : payload.unsigned(1);
    if ((flags & FLAG.priority) !== 0) payload.take(5);
    const block = payload.take(payload.left - padding);
    // A header may span the frames of a block that is continued, so all of that is masked.
    const isWhole = type === FRAME.headers && (flags & FLAG.endHeaders) !== 0;
    payload.replaceLast(isWhole ? headers.rewritten(block) : "*".repeat(block.length));
    frames.replaceLast(payload.patched);
  }
  return frames.patched;
}

/** RFC 7541, appendix A. */
const STATIC_ENTRIES = 61;
const STATIC_NAMES: { readonly [index: number]: string } = {
  23: "authorization",
  32: "cookie",
  49: "proxy-authorization",
  55: "set-cookie",
};

/** `mask` has the bits of the first byte that belong to it. */
const integer = (first: number, mask: number, cursor: Cursor): number =>
  (first & mask) < mask ? first & mask : mask + cursor.varint();

/** RFC 7541, section 6. A value that has a secret is masked in full, because its Huffman code is not in whole bytes. */
class HeaderRewriter {
  /** Those of the dynamic table, the newest last. */
  readonly #names: string[] = [];
  readonly #rewrite: Rewrite;

  constructor(rewrite: Rewrite) {
    this.#rewrite = rewrite;
  }

  rewritten(bytes: string): string {
    const block = new Patcher(bytes);
    while (block.left > 0) {
      const first = block.unsigned(1);
      const isReference = first >= 0x80;
      const isTableSize = first >> 5 === 1;
      if (isReference || isTableSize) integer(first, isReference ? 0x7f : 0x1f, block);
      else this.#rewriteLiteral(first, block);
    }
    return block.patched;
  }

  #rewriteLiteral(first: number, block: Patcher): void {
    const isIndexed = first >= 0x40;
    const index = integer(first, isIndexed ? 0x3f : 0x0f, block);
    const name = index === 0 ? readString(block).text : this.#nameAt(index);
    if (isIndexed) this.#names.push(name);

    const { text, size, isHuffman } = readString(block);
    const line = `${name}: ${text}`;
    // The Huffman code of an asterisk is exactly one byte.
    if (this.#rewrite(line) !== line) block.replaceLast((isHuffman ? "\u00f9" : "*").repeat(size));
  }

  #nameAt(index: number): string {
    return (index > STATIC_ENTRIES ? this.#names.at(STATIC_ENTRIES - index) : STATIC_NAMES[index]) ?? "";
  }
}

function readString(block: Cursor): { text: string; size: number; isHuffman: boolean } {
  const first = block.unsigned(1);
  const bytes = block.take(integer(first, 0x7f, block));
  const isHuffman = first >= 0x80;
  return { text: isHuffman ? huffmanDecoded(bytes) : bytes, size: bytes.length, isHuffman };
}
