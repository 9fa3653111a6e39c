/** Trace files on disk: written beside their final place and moved there when complete; read whole or in pieces. */
import { accessSync, closeSync, constants, fstatSync, openSync, readFileSync, readSync, renameSync, rmSync, statSync, writeSync } from "node:fs";
import { readTrace, Trace, type TraceOptions } from "./decode.ts";

const BUFFER_BYTES = 256 * 1024;

/** A trace file that cannot be written or read: which, and why, in one sentence. */
export class TraceFileError extends Error {
  override readonly name = "TraceFileError";
  readonly path: string;

  constructor(doing: "write" | "read", path: string, cause: unknown) {
    super(`cannot ${doing} the trace ${path}: ${inWords(cause)}`, { cause });
    this.path = path;
  }
}

const words: { readonly [code: string]: string } = {
  ENOSPC: "the disk is full",
  EDQUOT: "the disk quota is exceeded",
  EFBIG: "the file would be too large",
  EACCES: "permission denied",
  EPERM: "permission denied",
  EROFS: "the file system is read-only",
  ENOENT: "no such file or folder",
  ENOTDIR: "the path leads through a file",
  EISDIR: "it is a folder",
  EMFILE: "too many files are open",
  ENFILE: "too many files are open",
  ENAMETOOLONG: "the name is too long",
  EIO: "the disk reported an I/O error",
};

function inWords(cause: unknown): string {
  const { code, message } = cause as NodeJS.ErrnoException;
  return (code === undefined ? undefined : words[code]) ?? message;
}

/** How a file gets to its place. */
export interface Placement {
  /** Creates the temporary file for a path, and returns its name. */
  begin(path: string): string;
  finish(temporaryPath: string, path: string): void;
}

const RENAMING: Placement = { begin: (path) => `${path}.part`, finish: renameSync };

/**
 * Takes the bytes of a trace as an encoder writes them. They go to `<path>.part`, which takes the place of `path` when it
 * is finished; until then, and after any error, a file that stood there is as it was.
 */
export class TraceFile {
  readonly path: string;
  readonly #placement: Placement;
  #part = "";
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #used = 0;
  #file: number | undefined;

  /** Throws a {@link TraceFileError} where the file cannot be made. */
  constructor(path: string, placement = RENAMING) {
    this.path = path;
    this.#placement = placement;
    this.#try(() => {
      const stat = statSync(path, { throwIfNoEntry: false });
      if (stat?.isDirectory() === true) throw Object.assign(new Error("it is a folder"), { code: "EISDIR" });
      if (stat !== undefined) accessSync(path, constants.W_OK); // Renaming would replace a read-only file.
      this.#part = placement.begin(path);
      this.#file = openSync(this.#part, "w");
    });
  }

  /** Throws a {@link TraceFileError} where the bytes cannot be stored; the file is given up then. */
  write = (bytes: Uint8Array): void => {
    if (this.#used + bytes.length > BUFFER_BYTES) this.#flush();
    if (bytes.length >= BUFFER_BYTES) return this.#store(bytes);
    this.#buffer.set(bytes, this.#used);
    this.#used += bytes.length;
  };

  /** Puts the file in its place. */
  finish(): void {
    this.#flush();
    this.#try(() => {
      closeSync(this.#opened());
      this.#file = undefined;
      this.#placement.finish(this.#part, this.path);
    });
  }

  /** Gives the file up, and leaves nothing of it. Does nothing after the end. */
  abort(): void {
    if (this.#file === undefined) return;
    const file = this.#file;
    this.#file = undefined;
    try {
      closeSync(file);
    } finally {
      rmSync(this.#part, { force: true });
    }
  }

  #flush(): void {
    const bytes = this.#buffer.subarray(0, this.#used);
    this.#used = 0;
    if (bytes.length > 0) this.#store(bytes);
  }

  #store(bytes: Uint8Array): void {
    this.#try(() => {
      const file = this.#opened();
      for (let done = 0; done < bytes.length; ) done += writeSync(file, bytes, done);
    });
  }

  #opened(): number {
    if (this.#file === undefined) throw new Error("it is already closed");
    return this.#file;
  }

  #try(act: () => void): void {
    const wasOpen = this.#file !== undefined;
    try {
      act();
    } catch (error) {
      this.abort();
      if (wasOpen) rmSync(this.#part, { force: true }); // Also where it was the renaming that failed.
      throw new TraceFileError("write", this.path, error);
    }
  }
}

/** Reads a trace file whole. Throws a {@link TraceFileError}, or a TraceError about its contents. */
export function readTraceFile(path: string): Trace {
  return readTrace(tryToRead(path, () => readFileSync(path)), path);
}

/** A trace file that stays open, of which only the pieces that are asked for are read. */
export interface OpenTraceFile {
  readonly trace: Trace;
  close(): void;
}

/** Opens a trace file and reads its header and footer. Throws as {@link readTraceFile} does. */
export function openTraceFile(path: string, options?: TraceOptions): OpenTraceFile {
  const file = tryToRead(path, () => openSync(path, "r"));
  try {
    const stat = tryToRead(path, () => fstatSync(file));
    // On Windows a folder has the size 0, so no read would fail.
    if (stat.isDirectory()) throw new TraceFileError("read", path, { code: "EISDIR" });
    const { size } = stat;
    const read = (offset: number, length: number): Uint8Array => tryToRead(path, () => readPiece(file, offset, length));
    return { trace: new Trace({ name: path, size, read }, undefined, options), close: () => closeSync(file) };
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

function readPiece(file: number, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let done = 0; done < length; ) {
    const count = readSync(file, bytes, done, length - done, offset + done);
    if (count === 0) throw new Error("it was truncated while being read");
    done += count;
  }
  return bytes;
}

function tryToRead<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new TraceFileError("read", path, error);
  }
}
