/** `fs.ReadStream` and `fs.WriteStream`. */
import { adoptable } from "../callable.ts";
import { Buffer } from "../library/buffer.ts";
import { callbackCalls as fs, type Callback } from "./async.ts";
import { optionsOf } from "./calls.ts";
import { stream } from "../library/stream.ts";

type FileStream = ReadStream | WriteStream;

function openFile(
  self: FileStream,
  { flags, mode }: { flags: string; mode?: number },
  done: (error?: any) => void,
): void {
  if (self.fd !== null) return done();
  fs["open"](self.path, flags, mode, (error: unknown, fd: number) => {
    if (error) return done(error);
    self.fd = fd;
    done();
    self.emit("open", fd);
    self.emit("ready");
  });
}

function closeFile(self: FileStream, error: Error | null, done: (error: any) => void): void {
  const { fd } = self;
  self.fd = null;
  if (fd === null) done(error);
  else fs["close"](fd, (closing: unknown) => done(error ?? closing));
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
    [this.path, this.fd, this.#options] = [path, options.fd?.fd ?? options.fd ?? null, options];
  }

  get pending(): boolean {
    return this.fd === null;
  }

  override _construct(done: () => void): void {
    openFile(this, { ...this.#options, flags: this.#options.flags ?? "r" }, done);
  }

  override _read(size: number): void {
    const { start, end = Infinity } = this.#options;
    const length = Math.min(size, end - (start ?? 0) - this.bytesRead + 1);
    if (length <= 0) return void this.push(null);
    const onRead: Callback = (error, count: number, bytes: Buffer) => {
      if (error) return void this.destroy(error as Error);
      this.bytesRead += count;
      this.push(count === 0 ? null : bytes.subarray(0, count));
    };
    fs["read"](this.fd, Buffer.alloc(length), 0, length, start === undefined ? null : start + this.bytesRead, onRead);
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
    [this.path, this.fd, this.#options] = [path, options.fd?.fd ?? options.fd ?? null, options];
  }

  get pending(): boolean {
    return this.fd === null;
  }

  override _construct(done: () => void): void {
    openFile(this, { ...this.#options, flags: this.#options.flags ?? "w" }, done);
  }

  override _write(bytes: Buffer, _encoding: string, done: (error?: any) => void): void {
    const { start } = this.#options;
    fs["write"](
      this.fd,
      bytes,
      0,
      bytes.length,
      start === undefined ? null : start + this.bytesWritten,
      (error: unknown, count: number) => {
        this.bytesWritten += count;
        done(error);
      },
    );
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), "buffer", done);
  }

  override _destroy(error: Error | null, done: () => void): void {
    if (this.#options.flush && this.fd !== null)
      fs["fsync"](this.fd, (failure: Error | null) => closeFile(this, error ?? failure, done));
    else closeFile(this, error, done);
  }

  close(callback?: () => void): void {
    if (callback !== undefined) this.once("close", callback);
    this.end();
  }
}
