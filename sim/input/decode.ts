/** Turns a user's file into text, on Node.js and in the browser. It is UTF-8, or UTF-16 with a byte order mark. */
import { isBinaryHistory } from "../check/index.ts";
import { inputError } from "../scenario/reading/diagnostics.ts";
import { binaryKindOf } from "./kinds.ts";

/** Called with each chunk in turn, and without one at the end. */
type Decode = (chunk?: Uint8Array) => string;

/** The number of leading bytes by which a binary format is identified. */
export const IDENTIFYING_BYTES = 4096;

export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  return "utf-8";
}

/** The text of a whole file. Throws an InputError if it is not valid text. */
export function wholeText(chunks: Iterable<Uint8Array>, file: string): string {
  return [...decodedChunks(chunks, (firstChunk) => textDecoder(firstChunk, file))].join("");
}

/** A history in chunks. One in a binary format gives a character for each byte, and any other must be valid text. */
export function historyChunks(chunks: Iterable<Uint8Array>, file: string, format?: string): Generator<string> {
  return decodedChunks(chunks, (firstChunk) =>
    isBinaryHistory(headOf(firstChunk), format) ? byCharacters : textDecoder(firstChunk, file),
  );
}

function* decodedChunks(chunks: Iterable<Uint8Array>, choose: (firstChunk: Uint8Array) => Decode): Generator<string> {
  let decode: Decode | undefined;
  for (const chunk of chunks) {
    decode ??= choose(chunk);
    yield decode(chunk);
  }
  yield decode?.() ?? "";
}

/** It accepts lone carriage returns as line ends, which Excel can still write. */
function textDecoder(firstChunk: Uint8Array, file: string): Decode {
  const decoder = new TextDecoder(encodingOf(firstChunk), { fatal: true });
  let hasLoneReturns: boolean | undefined;

  return (chunk) => {
    let text: string;
    try {
      text = decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw notTextError(firstChunk, file);
    }
    hasLoneReturns ??= text.includes("\r") && !text.includes("\n");
    return hasLoneReturns ? text.replaceAll("\r", "\n") : text;
  };
}

function notTextError(firstChunk: Uint8Array, file: string): Error {
  const kind = binaryKindOf(headOf(firstChunk));
  const hint = kind === undefined ? "save it as UTF-8" : `it is ${kind.what}: ${kind.cure}`;
  return inputError(file, "this file is not valid text", hint);
}

/** A file's first bytes, as one character each. */
export const headOf = (firstChunk: Uint8Array): string => byCharacters(firstChunk.subarray(0, IDENTIFYING_BYTES));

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
