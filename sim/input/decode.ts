/**
 * Decodes a user's file to text, chunk by chunk, on Node.js and in the browser. It accepts UTF-8, and UTF-16 as
 * PowerShell and Excel save it. Other text is an input error, which for invalid UTF-8 has the line and the column.
 */
import { LOOKED_AT } from "../check/index.ts";
import { inputError } from "../scenario/reading/diagnostics.ts";
import { kindOf } from "./kinds.ts";
import { utf8Decoder } from "./utf8.ts";

export type Encoding = "utf-8" | "utf-16le" | "utf-16be" | "utf-32" | "binary";

/** Called with each chunk in turn, and without one at the end. */
export type Decode = (chunk?: Uint8Array) => string;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** The text of a whole file. Throws an InputError if the file is binary. */
export function wholeText(chunks: readonly Uint8Array[], file: string): string {
  const [firstChunk = new Uint8Array()] = chunks;
  if (encodingOf(firstChunk) === "binary") throw notTextError(firstChunk, file);

  const decode = textDecoder(firstChunk, file);
  const texts = chunks.map((chunk) => decode(chunk));
  return texts.join("") + decode();
}

function notTextError(firstChunk: Uint8Array, file: string): Error {
  const kind = kindOf(byCharacters(firstChunk.subarray(0, LOOKED_AT)));
  if (kind === undefined) return inputError(file, "this is a binary file, not text");
  return inputError(file, `this is ${kind.what}, not text`, kind.cure);
}

/** The decoder for a file that starts with these bytes. It accepts lone carriage returns, which Excel can still write. */
export function textDecoder(firstChunk: Uint8Array, file: string): Decode {
  const encoding = encodingOf(firstChunk);
  const decode = decoderOf(encoding, file);

  const hasLoneReturns = firstChunk.includes(CARRIAGE_RETURN) && !firstChunk.includes(LINE_FEED);
  if (encoding === "binary" || !hasLoneReturns) return decode;
  return (chunk) => decode(chunk).replaceAll("\r", "\n");
}

/** Detects a file's encoding from its byte order mark, or else from its zero bytes. */
export function encodingOf(firstChunk: Uint8Array): Encoding {
  const mark = Array.from(firstChunk.subarray(0, 4), (byte) => byte.toString(16).padStart(2, "0")).join("");
  if (mark === "fffe0000" || mark === "0000feff") return "utf-32";
  if (mark.startsWith("fffe")) return "utf-16le";
  if (mark.startsWith("feff")) return "utf-16be";

  const evenLength = firstChunk.length - (firstChunk.length % 2);
  return encodingByZeros(firstChunk.subarray(0, Math.min(LOOKED_AT, evenLength)));
}

/** UTF-8 text has no zero bytes. In UTF-16, "A" is `41 00` (little-endian) or `00 41` (big-endian). */
function encodingByZeros(bytes: Uint8Array): Encoding {
  let leadingZeros = 0;
  let trailingZeros = 0;
  for (let offset = 0; offset < bytes.length; offset += 2) {
    const startsWithZero = bytes[offset] === 0;
    const endsWithZero = bytes[offset + 1] === 0;
    // Text never has the character 0, while binary formats start with numbers that have several zero bytes.
    if (startsWithZero && endsWithZero) return "binary";
    if (startsWithZero) leadingZeros += 1;
    if (endsWithZero) trailingZeros += 1;
  }

  // In UTF-16, most characters have a zero byte. A few stray ones do not make a file UTF-16.
  if (leadingZeros + trailingZeros <= bytes.length / 8) return "utf-8";
  if (leadingZeros === trailingZeros) return "binary";
  return leadingZeros < trailingZeros ? "utf-16le" : "utf-16be";
}

export function decoderOf(encoding: Encoding, file: string): Decode {
  if (encoding === "binary") return byCharacters;
  if (encoding === "utf-8") return utf8Decoder(file);
  if (encoding === "utf-32") {
    throw inputError(file, "this file is encoded in UTF-32, which is not supported", "save it as UTF-8");
  }
  return utf16Decoder(encoding, file);
}

function utf16Decoder(encoding: "utf-16le" | "utf-16be", file: string): Decode {
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw inputError(file, "this file starts in UTF-16 and continues in another encoding", "save it as UTF-8");
    }
  };
}

/** Every engine accepts a call with this many arguments. */
const MAX_ARGUMENTS = 8192;

/** Turns each byte into the character with that code. The `latin1` of `TextDecoder` is a different encoding. */
export function byCharacters(chunk: Uint8Array = new Uint8Array()): string {
  let text = "";
  for (let offset = 0; offset < chunk.length; offset += MAX_ARGUMENTS) {
    const codes = chunk.subarray(offset, offset + MAX_ARGUMENTS);
    text += String.fromCharCode.apply(null, codes as unknown as number[]);
  }
  return text;
}
