/** `TextEncoder` and `TextDecoder`, for UTF-8, UTF-16LE and Latin-1. */
import type { StringDecoder } from "node:string_decoder";
import { Buffer, isUtf8, toBuffer } from "./buffer.ts";
import { codedError } from "../errors.ts";
import { refuse } from "../host.ts";

export class TextEncoder {
  readonly encoding = "utf-8";

  encode(text = ""): Uint8Array {
    return new Uint8Array(Buffer.from(String(text)));
  }

  encodeInto(text: string, target: Uint8Array): { read: number; written: number } {
    const bytes = Buffer.from(text);
    let written = Math.min(bytes.length, target.length);
    // A character is written whole or not at all.
    while (((bytes[written] ?? 0) & 0xc0) === 0x80) written -= 1;
    target.set(bytes.subarray(0, written));
    return { read: written === bytes.length ? text.length : bytes.toString("utf8", 0, written).length, written };
  }
}

const encodings: { readonly [label: string]: readonly [name: string, decoder: BufferEncoding] } = {
  utf8: ["utf-8", "utf8"],
  utf16le: ["utf-16le", "utf16le"],
  utf16: ["utf-16le", "utf16le"],
  latin1: ["windows-1252", "latin1"],
  iso88591: ["windows-1252", "latin1"],
  ascii: ["windows-1252", "latin1"],
};

export class TextDecoder {
  readonly encoding: string;
  readonly fatal: boolean;
  readonly ignoreBOM: boolean;
  readonly #decoder: StringDecoder;
  /** Whether a stream has produced text yet. A byte order mark is dropped only before that. */
  #hasBegun = false;

  constructor(label = "utf-8", { fatal = false, ignoreBOM = false } = {}) {
    const [name, decoder] = encodings[label.toLowerCase().replaceAll("-", "")] ?? refuse(`new TextDecoder("${label}")`);
    this.encoding = name;
    this.fatal = fatal;
    this.ignoreBOM = ignoreBOM;
    this.#decoder = new (require("string_decoder/").StringDecoder)(decoder);
  }

  decode(input: unknown = new Uint8Array(), { stream = false } = {}): string {
    const bytes = toBuffer(input, undefined, "input");
    const text = this.#decoder.write(bytes) + (stream ? "" : this.#decoder.end());
    if (this.fatal && text.includes("\uFFFD") && !isUtf8(bytes)) {
      throw codedError(
        "ERR_ENCODING_INVALID_ENCODED_DATA",
        `The encoded data was not valid for encoding ${this.encoding}`,
        TypeError,
      );
    }
    const hasMark = !this.#hasBegun && !this.ignoreBOM && text.startsWith("\uFEFF");
    this.#hasBegun = stream && (this.#hasBegun || text !== "");
    return hasMark ? text.slice(1) : text;
  }
}

/** Passes on what `convert` returns for each chunk, and for the end, unless that is empty. */
function converting<From, To extends { length: number }>(convert: (chunk?: From) => To): TransformStream<From, To> {
  const pass = (converted: To, controller: TransformStreamDefaultController<To>): void => {
    if (converted.length > 0) controller.enqueue(converted);
  };
  return new TransformStream({
    transform: (chunk, controller) => pass(convert(chunk), controller),
    flush: (controller) => pass(convert(), controller),
  });
}

export function TextDecoderStream(...parameters: ConstructorParameters<typeof TextDecoder>): TransformStream {
  const decoder = new TextDecoder(...parameters);
  return converting((chunk) => decoder.decode(chunk, { stream: chunk !== undefined }));
}

export function TextEncoderStream(): TransformStream {
  const encoder = new TextEncoder();
  let held = "";
  return converting((chunk?: string) => {
    const text = held + (chunk ?? "");
    // A surrogate pair may be split between two chunks.
    held = chunk !== undefined && /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : "";
    return encoder.encode(text.slice(0, text.length - held.length));
  });
}
