/**
 * Reads a trace piece by piece from the browser's storage or from a server, so that only the requested pieces are in
 * memory. Only the worker imports this file.
 */
import { maxOf, sumBy } from "../../sim/data/sum.ts";
import type { ByteSource } from "../../sim/trace/source.ts";
import type { ServedTrace, TraceFile } from "../model/indexing/served.ts";
import { readInto } from "./stream.ts";

/** A fetch is slow, so it gets at least a block's worth of bytes. Its size doubles while the reads are sequential. */
const MIN_FETCH = 2 ** 18;
const MAX_FETCH = 2 ** 22;
/** A fetch that reaches the end of the file gets at least this many of its last bytes. */
const END = 2 ** 19;
/** The number of pieces that are prefetched while one is read. */
const AHEAD = 2;
/** The size of the cache in bytes. Several panels ask for the same few blocks in turn. */
const CACHE_BYTES = 2 ** 23;

type Bytes = Uint8Array<ArrayBuffer>;

/** The source of the bytes. `load` is synchronous, and `stream` fetches in the background. */
interface Backend {
  load(from: number, to: number): Bytes;
  stream?(from: number, to: number): Promise<ReadableStream<Bytes>>;
}

interface CachedPiece {
  readonly start: number;
  readonly bytes: Bytes;
}

export class FileSource implements ByteSource {
  readonly name: string;
  readonly size: number;
  readonly #backend: Backend;
  /** The cached pieces, the latest first. */
  #cache: CachedPiece[] = [];

  constructor(file: TraceFile, name: string) {
    this.name = name;
    this.size = file instanceof Uint8Array ? file.length : file.size;
    if (file instanceof Uint8Array) this.#backend = ofBytes(file);
    else this.#backend = file instanceof Blob ? ofBlob(file) : ofServer(file);
  }

  read(offset: number, length: number): Uint8Array {
    const { bytes, start } = this.#cache.find((piece) => covers(piece, offset, length)) ?? this.#load(offset, length);
    return bytes.subarray(offset - start, offset - start + length);
  }

  /** Fetches a piece that covers the range, and evicts the oldest pieces that no longer fit into the cache. */
  #load(offset: number, length: number): CachedPiece {
    const [last] = this.#cache;
    const wanted =
      last !== undefined && covers(last, offset, 0) ? Math.min(MAX_FETCH, 2 * last.bytes.length) : MIN_FETCH;
    const to = Math.min(this.size, offset + Math.max(length, wanted));
    const start = to === this.size ? Math.min(offset, Math.max(0, to - END)) : offset;
    const piece = { start, bytes: this.#backend.load(start, to) };
    let cacheBytesLeft = CACHE_BYTES - piece.bytes.length;
    this.#cache = [piece, ...this.#cache.filter(({ bytes }) => (cacheBytesLeft -= bytes.length) >= 0)];
    return piece;
  }

  /** Calls `use` for each piece in turn, once its bytes are in memory, and prefetches the next ones meanwhile. */
  async readAhead<Piece extends { readonly offset: number; readonly bytes: number }>(
    pieces: readonly Piece[],
    use: (piece: Piece) => void,
  ): Promise<void> {
    if (this.#backend.stream === undefined) return pieces.forEach(use);
    const pendingStreams: Promise<ReadableStream<Bytes>>[] = [];
    // One buffer is reused for all pieces, so each replaces the whole cache.
    let buffer = new ArrayBuffer(maxOf(pieces, ({ bytes }) => bytes, 0) + 1);
    for (const [at, piece] of pieces.entries()) {
      for (const { bytes, offset } of pieces.slice(at + pendingStreams.length, at + 1 + AHEAD)) {
        const fetched = this.#backend.stream(offset, offset + bytes);
        fetched.catch(() => {}); // The error is thrown below, when this piece is awaited.
        pendingStreams.push(fetched);
      }
      const bytes = await readInto(buffer, await pendingStreams.shift()!);
      buffer = bytes.buffer;
      this.#cache = [{ start: piece.offset, bytes }];
      use(piece);
    }
  }
}

const covers = ({ bytes, start }: CachedPiece, offset: number, length: number): boolean =>
  offset >= start && offset + length <= start + bytes.length;

const ofBytes = (bytes: Bytes): Backend => ({ load: (from, to) => bytes.subarray(from, to) });

export function joined(chunks: readonly Bytes[]): Bytes {
  const bytes = new Uint8Array(sumBy(chunks, ({ length }) => length));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}

function ofBlob(blob: Blob): Backend {
  const reader = new FileReaderSync();
  return {
    load: (from, to) => new Uint8Array(reader.readAsArrayBuffer(blob.slice(from, to))),
    stream: async (from, to) => blob.slice(from, to).stream(),
  };
}

/** Reads a trace with range requests. Both methods throw if the server no longer has the same trace. */
function ofServer({ size, url }: ServedTrace): Backend {
  const require = (status: number, range: string | null): void => {
    if (status !== 206 || range?.endsWith(`/${size}`) !== true) {
      throw new Error("The server no longer has this trace. Reload the page.");
    }
  };
  return {
    load(from, to) {
      const request = new XMLHttpRequest();
      request.open("GET", url, false);
      request.responseType = "arraybuffer";
      request.setRequestHeader("range", `bytes=${from}-${to - 1}`);
      try {
        request.send();
      } catch {
        throw new Error("The server for this trace is not responding. Restart it, then reload the page.");
      }
      require(request.status, request.getResponseHeader("content-range"));
      return new Uint8Array(request.response as ArrayBuffer);
    },
    async stream(from, to) {
      // The cache is bypassed, because it would make requests for the same URL wait for each other.
      const response = await fetch(url, { cache: "no-store", headers: { range: `bytes=${from}-${to - 1}` } });
      require(response.status, response.headers.get("content-range"));
      return response.body as ReadableStream<Bytes>;
    },
  };
}
