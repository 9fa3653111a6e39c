/** Reads tar files, compressed or not. */
import { createReadStream } from "node:fs";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { Decompress } from "fzstd";
import { extract, type Header } from "tar-stream";
import { Refusal } from "./refusal.ts";

export type Bytes = AsyncIterable<Uint8Array>;

/** A real file, or a part of one. */
export interface Extent {
  readonly path: string;
  readonly start: number;
  readonly size: number;
}

const CHUNK_BYTES = 1 << 20;
const MAGIC = { gzip: "1f8b", zstd: "28b52ffd", bzip2: "425a68", xz: "fd377a585a" };

export function bytesOf({ path, start, size }: Extent): Bytes {
  if (size === 0) return Readable.from([]);
  return createReadStream(path, { start, end: start + size - 1, highWaterMark: CHUNK_BYTES });
}

export async function collect(bytes: Bytes): Promise<Buffer> {
  const chunks = [];
  for await (const chunk of bytes) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** By the first bytes, because archives do not record it, and manifests are sometimes wrong. */
export async function compressionOf(extent: Extent): Promise<string | undefined> {
  const start = await collect(bytesOf({ ...extent, size: Math.min(extent.size, 512) }));
  // A tar file starts with a name, which may look like anything.
  if (start.toString("latin1", 257, 262) === "ustar") return undefined;
  return Object.entries(MAGIC).find(([, magic]) => start.toString("hex").startsWith(magic))?.[0];
}

async function* withoutZstd(bytes: Bytes): Bytes {
  const ready: Uint8Array[] = [];
  const decoder = new Decompress((chunk) => void ready.push(chunk));
  for await (const chunk of bytes) {
    decoder.push(chunk);
    yield* ready.splice(0);
  }
  decoder.push(new Uint8Array(0), true);
  yield* ready;
}

export async function* decompressed(extent: Extent): Bytes {
  const compression = await compressionOf(extent);
  if (compression === undefined) yield* bytesOf(extent);
  else if (compression === "zstd") yield* withoutZstd(bytesOf(extent));
  // An error ends the iteration, so the callback has nothing to do.
  else if (compression === "gzip") yield* pipeline(bytesOf(extent), createGunzip({ chunkSize: CHUNK_BYTES }), () => {});
  else throw new Refusal(`it is compressed with ${compression}, and only gzip and zstd are read`);
}

/** `byteOffset` is where the entry's content starts. */
export type EntryHeader = Header & { readonly byteOffset: number };

/** Calls `visit` for each entry in turn. It need not read the content. */
export async function readTar(
  bytes: Bytes,
  visit: (header: EntryHeader, content: Bytes) => Promise<void> | void,
): Promise<void> {
  const parser = extract();
  pipeline(Readable.from(bytes), parser as unknown as NodeJS.WritableStream, () => {});
  for await (const entry of parser) {
    await visit(entry.header as EntryHeader, entry as Bytes);
    entry.resume();
  }
}
