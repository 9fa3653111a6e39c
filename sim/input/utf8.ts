/** Decodes UTF-8 chunk by chunk. Unlike a streaming `TextDecoder`, it reports the line and column of an invalid byte. */
import { InputError } from "../scenario/reading/diagnostics.ts";

const BYTE_ORDER_MARK = "\uFEFF";
const LINE_FEED = 0x0a;
const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The returned function is called with each chunk in turn, and without one at the end. */
export function utf8Decoder(file: string): (chunk?: Uint8Array) => string {
  /** The first bytes of a character that continues in the next chunk. */
  let leftover: Uint8Array = new Uint8Array();
  let line = 1;
  let isAtStart = true;

  return (chunk) => {
    const bytes = chunk === undefined ? leftover : concat(leftover, chunk);
    const end = chunk === undefined ? bytes.length : endOfLastWholeCharacter(bytes);
    const wholeCharacters = bytes.subarray(0, end);
    const text = tryDecode(wholeCharacters);
    if (text === undefined) throw invalidByteError(wholeCharacters, line, file);

    leftover = bytes.slice(end);
    line += countLineFeeds(text);

    const startsWithMark = isAtStart && text.startsWith(BYTE_ORDER_MARK);
    if (text !== "") isAtStart = false;
    return startsWithMark ? text.slice(1) : text;
  };
}

/** Undefined if the bytes are not valid UTF-8. */
function tryDecode(bytes: Uint8Array): string | undefined {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return undefined;
  }
}

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  if (first.length === 0) return second;

  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}

function countLineFeeds(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) count += 1;
  return count;
}

/** A character has at most four bytes, so an incomplete one starts within the last three. */
function endOfLastWholeCharacter(bytes: Uint8Array): number {
  for (let fromEnd = 1; fromEnd <= Math.min(3, bytes.length); fromEnd++) {
    const byte = bytes[bytes.length - fromEnd]!;
    const isAscii = byte < 0x80;
    if (isAscii) break;

    const startsCharacter = byte >= 0xc0;
    if (startsCharacter) return characterLength(byte) > fromEnd ? bytes.length - fromEnd : bytes.length;
  }
  return bytes.length;
}

/** In bytes. */
function characterLength(firstByte: number): number {
  if (firstByte < 0x80) return 1;
  if (firstByte < 0xe0) return 2;
  return firstByte < 0xf0 ? 3 : 4;
}

/** `firstLine` is the line of the file in which `bytes` start. */
function invalidByteError(bytes: Uint8Array, firstLine: number, file: string): InputError {
  const offset = firstInvalidOffset(bytes);
  const validText = strictDecoder.decode(bytes.subarray(0, offset));
  const line = firstLine + countLineFeeds(validText);
  const startOfLine = validText.slice(validText.lastIndexOf("\n") + 1);

  const lineFeed = bytes.indexOf(LINE_FEED, offset);
  const endOfLine = lineFeed === -1 ? bytes.length : lineFeed;
  // Most text that is not UTF-8 comes from Windows in Western Europe.
  const restOfLine = new TextDecoder("windows-1252").decode(bytes.subarray(offset, endOfLine));
  const isLineStartKnown = line > firstLine || firstLine === 1;

  const byte = `0x${bytes[offset]!.toString(16)}`;
  return new InputError([
    {
      file,
      line,
      column: startOfLine.length + 1,
      message: `this file is not valid UTF-8: found the byte ${byte} (${restOfLine[0]} in Windows-1252)`,
      ...(isLineStartKnown && { excerpt: `${startOfLine}${restOfLine}`.replace(/\r$/, "") }),
      hint: "save the file as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8 OLD > NEW",
    },
  ]);
}

function firstInvalidOffset(bytes: Uint8Array): number {
  let offset = 0;
  while (offset < bytes.length) {
    const length = characterLength(bytes[offset]!);
    if (length > 1 && tryDecode(bytes.subarray(offset, offset + length)) === undefined) break;
    offset += length;
  }
  return offset;
}
