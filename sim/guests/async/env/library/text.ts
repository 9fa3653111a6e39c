/** `TextEncoder` and `TextDecoder`. The host's own `TextDecoder` does the decoding. */
import { Buffer } from "./buffer.ts";
import { nativeHandle, nativeValue } from "../native.ts";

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

export class TextDecoder {
  readonly encoding: string;
  readonly fatal: boolean;
  readonly ignoreBOM: boolean;
  readonly #decoder: object;

  constructor(label?: string, options?: TextDecoderOptions) {
    this.#decoder = nativeHandle("util", "TextDecoder", label, options);
    this.encoding = nativeValue(this.#decoder, "encoding");
    this.fatal = nativeValue(this.#decoder, "fatal");
    this.ignoreBOM = nativeValue(this.#decoder, "ignoreBOM");
  }

  decode(input?: unknown, options?: TextDecodeOptions): string {
    return nativeValue(this.#decoder, "decode", input, options);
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
