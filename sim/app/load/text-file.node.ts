/** Reads a user's file, pipe or standard input in chunks. It decompresses gzip, and decodes the text. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { byCharacters, historyChunks, IDENTIFYING_BYTES, wholeText } from "../../input/decode.ts";
import { UsageError } from "../../input/usage-error.ts";

const CHUNK_BYTES = 1 << 20;

/** The progress of reading a file. */
export interface Watch {
  bytes: number;
  size: number;
}

/**
 * Yields a history in chunks, as {@link historyChunks} does. Throws an InputError if the text is not valid, and a
 * UsageError if the file cannot be read.
 */
export function chunksOf(file: string, format?: string, watch?: Watch): Generator<string> {
  return historyChunks(unpacked(bytesIn(file, watch), file), file, format);
}

/** The whole text of a text file. `shown` is its name in messages. Throws as {@link chunksOf} does. */
export function readText(file: string, shown = file): string {
  return wholeText(unpacked(bytesIn(file), shown), shown);
}

/** A file's first bytes, as one character each. */
export function bytesOf(file: string, most: number): string {
  const handle = open(file);
  try {
    const bytes = new Uint8Array(most);
    return byCharacters(bytes.subarray(0, read(handle, bytes, file)));
  } finally {
    closeSync(handle);
  }
}

function* bytesIn(file: string, watch?: Watch): Generator<Uint8Array> {
  const handle = file === "-" ? 0 : open(file);
  try {
    if (watch !== undefined && file !== "-") watch.size = fstatSync(handle).size;
    for (;;) {
      const bytes = fill(handle, file);
      if (bytes.length === 0) return;
      if (watch !== undefined) watch.bytes += bytes.length;
      yield bytes;
    }
  } finally {
    if (file !== "-") closeSync(handle);
  }
}

/** Reads the next chunk. From a pipe, it waits for enough bytes to identify the format. */
function fill(handle: number, file: string): Uint8Array {
  const bytes = new Uint8Array(CHUNK_BYTES);
  let filled = 0;
  while (filled < IDENTIFYING_BYTES) {
    const count = read(handle, bytes.subarray(filled), file);
    if (count === 0) break;
    filled += count;
  }
  return bytes.subarray(0, filled);
}

/** Decompresses gzip input, all at once. Other input passes through. */
function* unpacked(chunks: Iterable<Uint8Array>, file: string): Generator<Uint8Array> {
  let packed: Uint8Array[] | undefined;
  let isFirst = true;
  for (const chunk of chunks) {
    if (isFirst && chunk[0] === 0x1f && chunk[1] === 0x8b) packed = [];
    isFirst = false;
    if (packed === undefined) yield chunk;
    else packed.push(chunk);
  }
  if (packed === undefined) return;
  const whole = gunzip(Buffer.concat(packed), file);
  for (let at = 0; at < whole.length; at += CHUNK_BYTES) yield whole.subarray(at, at + CHUNK_BYTES);
}

function gunzip(packed: Uint8Array, file: string): Uint8Array {
  try {
    return gunzipSync(packed);
  } catch (error) {
    throw cannotRead(file, error);
  }
}

function open(file: string): number {
  try {
    return openSync(file, "r");
  } catch (error) {
    throw cannotRead(file, error);
  }
}

function read(handle: number, bytes: Uint8Array, file: string): number {
  for (;;) {
    try {
      return readSync(handle, bytes, 0, bytes.length, null);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EOF") return 0;
      // EAGAIN means that a pipe has no data yet.
      if (code !== "EAGAIN") throw cannotRead(file, error);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
  }
}

function cannotRead(file: string, error: unknown): UsageError {
  return new UsageError(`cannot read ${file}: ${(error as Error).message}`);
}
