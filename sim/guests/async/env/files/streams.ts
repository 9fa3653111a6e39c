/**
 * `fs.ReadStream` and `fs.WriteStream`, built on the callback forms of `node:fs`.
 *
 * `adoptable` gives a parent class that `callable.ts` can also apply to an existing object, in place of a new one.
 *
 * Not modelled: the options `fs` and `emitClose`.
 */
import { adoptable } from "../callable.ts";
import { Buffer } from "../library/buffer.ts";
import { callbackCalls as fs, type Callback } from "./async.ts";
import { optionsOf } from "./calls.ts";
import { stream } from "../library/stream.ts";

type FileStream = ReadStream | WriteStream;
/** The option `fd` is a descriptor or a `FileHandle`. */
const descriptorOf = (options: any): number | null => options.fd?.fd ?? options.fd ?? null;

/** Opens the stream's file, unless the stream was given a descriptor. */
function openFile(
  file: FileStream,
  { flags, mode }: { flags: string; mode?: number },
  done: (error?: any) => void,
): void {
  if (file.fd !== null) return done();
  fs["open"](file.path, flags, mode, (error: unknown, fd: number) => {
    if (error) return done(error);
    file.fd = fd;
    done();
    file.emit("open", fd);
    file.emit("ready");
  });
}

function closeFile(file: FileStream, error: Error | null, done: (error: any) => void): void {
  const { fd } = file;
  file.fd = null;
  if (fd === null) done(error);
  else fs["close"](fd, (closeError: unknown) => done(error ?? closeError));
}

export class ReadStream extends adoptable(stream.Readable) {
  readonly path: unknown;
  fd: number | null;
  bytesRead = 0;
  readonly #options: any;

  constructor(path: unknown, given?: unknown) {
    const options = optionsOf(given);
    const { encoding, highWaterMark = 65_536, signal, autoClose = true } = options;
    super({ encoding, highWaterMark, signal, autoDestroy: autoClose });
    this.path = path;
    this.fd = descriptorOf(options);
    this.#options = options;
  }

  get pending(): boolean {
    return this.fd === null;
  }

  override _construct(done: () => void): void {
    openFile(this, { ...this.#options, flags: this.#options.flags ?? "r" }, done);
  }

  override _read(size: number): void {
    const { start, end = Infinity } = this.#options;
    // `end` is inclusive.
    const length = Math.min(size, end - (start ?? 0) - this.bytesRead + 1);
    if (length <= 0) {
      this.push(null);
      return;
    }

    const onRead: Callback = (error, count: number, bytes: Buffer) => {
      if (error) {
        this.destroy(error as Error);
        return;
      }
      this.bytesRead += count;
      this.push(count === 0 ? null : bytes.subarray(0, count));
    };
    const position = start === undefined ? null : start + this.bytesRead;
    fs["read"](this.fd, Buffer.alloc(length), 0, length, position, onRead);
  }

  override _destroy(error: Error | null, done: () => void): void {
    closeFile(this, error, done);
  }

  close(callback?: () => void): void {
    if (callback !== undefined) stream.finished(this, callback);
    this.destroy();
  }
}

export class WriteStream extends adoptable(stream.Writable) {
  readonly path: unknown;
  fd: number | null;
  bytesWritten = 0;
  readonly #options: any;

  constructor(path: unknown, given?: unknown) {
    const options = optionsOf(given);
    const { encoding: defaultEncoding, highWaterMark, signal, autoClose = true } = options;
    super({ defaultEncoding, highWaterMark, signal, autoDestroy: autoClose });
    this.path = path;
    this.fd = descriptorOf(options);
    this.#options = options;
  }

  get pending(): boolean {
    return this.fd === null;
  }

  override _construct(done: () => void): void {
    openFile(this, { ...this.#options, flags: this.#options.flags ?? "w" }, done);
  }

  override _write(bytes: Buffer, _encoding: string, done: (error?: any) => void): void {
    const { start } = this.#options;
    const position = start === undefined ? null : start + this.bytesWritten;
    fs["write"](this.fd, bytes, 0, bytes.length, position, (error: unknown, count: number) => {
      this.bytesWritten += count;
      done(error);
    });
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), "buffer", done);
  }

  override _destroy(error: Error | null, done: () => void): void {
    if (this.#options.flush && this.fd !== null) {
      fs["fsync"](this.fd, (syncError: Error | null) => closeFile(this, error ?? syncError, done));
    } else closeFile(this, error, done);
  }

  close(callback?: () => void): void {
    if (callback !== undefined) this.once("close", callback);
    this.end();
  }
}
