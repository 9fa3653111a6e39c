/**
 * `node:zlib`. For gzip and deflate, the `fflate` package compresses to the same bytes on every machine. They can
 * differ from zlib's bytes. Brotli is left to the host.
 *
 * Not modelled: compression levels and other tuning options (ignored); dictionaries, `params` and flushing a Brotli
 * stream (refused). Invalid or truncated input to gzip or deflate always has the error code `Z_DATA_ERROR`.
 */
import { Buffer, toBuffer } from "./buffer.ts";
import { codedError } from "../errors.ts";
import { refuse, refusing } from "../host.ts";
import { nativeValue } from "../native.ts";
import { queueIo } from "../scheduling/loop.ts";
import { stream } from "./stream.ts";

type Callback = (error: unknown, result?: Buffer) => void;

/** For each function of `node:zlib`, its name in `fflate` or, for Brotli, in the host. */
const methods = {
  gzip: "gzipSync",
  gunzip: "gunzipSync",
  deflate: "zlibSync",
  inflate: "unzlibSync",
  deflateRaw: "deflateSync",
  inflateRaw: "inflateSync",
  unzip: "decompressSync",
  brotliCompress: "brotliCompressSync",
  brotliDecompress: "brotliDecompressSync",
};

/** A marker that `flush` writes to the stream, so that the flush happens after the data written before it. */
const FLUSH = Buffer.alloc(0);

function withZlibErrors<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    throw Object.assign(new Error((error as Error).message), { errno: -3, code: "Z_DATA_ERROR" });
  }
}

/** Compresses or decompresses all of the data at once. */
function convert(method: string, data: unknown): Buffer {
  const bytes = new Uint8Array(toBuffer(data));
  if (method.startsWith("brotli")) return nativeValue("zlib", method, bytes);
  // `mtime: 0` keeps the time out of gzip's header.
  return withZlibErrors(() =>
    Buffer.from(require("fflate")[method](bytes, method === "gzipSync" ? { mtime: 0 } : undefined)),
  );
}

function convertInto(callback: Callback, method: string, data: unknown, options?: object): void {
  let result: Buffer;
  try {
    result = withinOutputLimit(convert(method, data), options);
  } catch (error) {
    return callback(error);
  }
  callback(null, result);
}

const fflateStreamClasses: { readonly [method: string]: string } = {
  gzipSync: "Gzip",
  gunzipSync: "Gunzip",
  zlibSync: "Zlib",
  unzlibSync: "Unzlib",
  deflateSync: "Deflate",
  inflateSync: "Inflate",
  decompressSync: "Decompress",
};

/**
 * A compressor buffers its input until it ends or is flushed. A decompressor emits output after each chunk, except
 * Brotli's, which waits for the end. If no streaming engine was needed by then, the input is converted in one call.
 */
function streamOf(method: string): object {
  const pendingInput: Buffer[] = [];
  let fflateStream: any;

  // Passes the pending input to fflate's stream, which is created on first use. `isLast` ends that stream.
  const feed = (isLast: boolean): void => {
    const onData = (bytes: Uint8Array): unknown => bytes.length > 0 && transform.push(Buffer.from(bytes));
    const Engine = require("fflate")[fflateStreamClasses[method] ?? refuse("flushing a Brotli stream")];
    fflateStream ??= isDecompressor ? new Engine(onData) : new Engine({ mtime: 0 }, onData);
    withZlibErrors(() => fflateStream.push(new Uint8Array(Buffer.concat(pendingInput.splice(0))), isLast));
  };

  const attempt = (act: () => void, done: (error?: any) => void): void => {
    try {
      act();
    } catch (error) {
      return done(error);
    }
    done();
  };

  const isDecompressor = /^(gunzip|unzlib|inflate|decompress)/.test(method);
  const transform = new stream.Transform({
    transform: (chunk, _encoding, done) =>
      attempt(() => {
        pendingInput.push(chunk);
        if (isDecompressor || chunk === FLUSH) feed(false);
        if (!isDecompressor && chunk === FLUSH) fflateStream.flush(true);
      }, done),
    flush: (done) =>
      fflateStream === undefined
        ? convertInto(done as Callback, method, Buffer.concat(pendingInput))
        : attempt(() => feed(true), done),
  });

  return Object.assign(transform, {
    // `Object` serves as a function that does nothing.
    close: (done?: () => void) => void transform.destroy().once("close", done ?? Object),
    flush(...parameters: any[]): void {
      const done = parameters.find((parameter) => typeof parameter === "function");
      if (!transform.writableEnded) transform.write(FLUSH, done);
      else if (done !== undefined) queueIo(done);
    },
    reset: () => {
      fflateStream = undefined;
    },
    params: refusing("zlib.params"),
  });
}

/** The options that change only the compressed size, such as `level`, are accepted and have no effect. */
function requireSupportedOptions(method: string, options: any): string {
  if (options?.dictionary !== undefined || options?.info === true) refuse("zlib with `dictionary` or `info`");
  return method;
}

function withinOutputLimit(bytes: Buffer, options: any): Buffer {
  // Without the option, the comparison is false.
  if (!(bytes.length > options?.maxOutputLength)) return bytes;
  throw codedError(
    "ERR_BUFFER_TOO_LARGE",
    `Cannot create a Buffer larger than ${options.maxOutputLength} bytes`,
    RangeError,
  );
}

/** The three forms of each method, such as `gzip`, `gzipSync` and `createGzip`. */
const functions = Object.entries(methods).flatMap(([name, method]) => [
  [
    name,
    (data: unknown, ...rest: any[]) =>
      queueIo(() => convertInto(rest.at(-1), requireSupportedOptions(method, rest[0]), data, rest[0])),
  ],
  [
    `${name}Sync`,
    (data: unknown, options?: object) =>
      withinOutputLimit(convert(requireSupportedOptions(method, options), data), options),
  ],
  [
    `create${name[0]?.toUpperCase()}${name.slice(1)}`,
    (options?: object) => streamOf(requireSupportedOptions(method, options)),
  ],
]);

function crc32(data: unknown, start = 0): number {
  let crc = ~start;
  for (const byte of toBuffer(data)) {
    crc ^= byte;
    // 0xedb88320 is the CRC-32 polynomial, with its bits reversed.
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
}

const flushes = { Z_NO_FLUSH: 0, Z_PARTIAL_FLUSH: 1, Z_SYNC_FLUSH: 2, Z_FULL_FLUSH: 3, Z_FINISH: 4 };
const levels = { Z_NO_COMPRESSION: 0, Z_BEST_SPEED: 1, Z_BEST_COMPRESSION: 9, Z_DEFAULT_COMPRESSION: -1 };
const brotli = { BROTLI_OPERATION_FLUSH: 1, BROTLI_OPERATION_FINISH: 2, BROTLI_PARAM_MODE: 0, BROTLI_PARAM_QUALITY: 1 };
const constants = { ...flushes, ...levels, Z_DEFAULT_WINDOWBITS: 15 };

export const zlib = { ...Object.fromEntries(functions), ...constants, constants: { ...constants, ...brotli }, crc32 };
