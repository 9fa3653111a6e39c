/** `node:fs` and `node:fs/promises`, on the node's simulated disk. */
import { callable } from "../callable.ts";
import { codedError } from "../errors.ts";
import { callbackCalls, pathCalls, promised, syncCalls } from "./async.ts";
import { constants, exists, optionsOf } from "./calls.ts";
import { Dir, Dirent, Stats } from "./stats.ts";
import { withRefused } from "../host.ts";
import { queueIo } from "../scheduling/loop.ts";
import { hiddenRoots } from "../reset.ts";

const streams = () => require("./streams.ts") as typeof import("./streams.ts");

class FileHandle {
  fd: number;
  readonly #running = new Set<Promise<unknown>>();

  constructor(fd: number) {
    this.fd = fd;
  }

  static {
    // Each method is a call on the descriptor: `handle.read` is `read`, and `handle.sync` is `fsync`.
    const same = ["read", "readv", "write", "writev", "readFile", "writeFile"].map((name) => [name, name]);
    const prefixed = ["sync", "datasync", "stat", "truncate", "chmod", "chown", "utimes"].map((name) => [
      name,
      `f${name}`,
    ]);
    for (const [method, call] of [...same, ...prefixed, ["appendFile", "writeFile"]] as [string, string][]) {
      Reflect.set(this.prototype, method, function (this: FileHandle, ...parameters: unknown[]) {
        return this.#call(call, parameters);
      });
    }
  }

  async #call(name: string, parameters: unknown[]): Promise<unknown> {
    if (this.fd === -1) throw Object.assign(codedError("EBADF", "file closed"), { syscall: name });
    const running =
      name === "writeFile"
        ? writeAny(name, this.fd, parameters[0], parameters[1])
        : promised(name, this.fd, ...parameters);
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  async close(): Promise<void> {
    const { fd } = this;
    this.fd = -1;
    await Promise.allSettled(this.#running);
    // A stream may have closed the descriptor already.
    if (fd !== -1) await promised("close", fd).catch(Object);
  }

  /** A stream closes the descriptor that it was given, so the handle forgets it then. */
  #owned<Stream extends NodeJS.EventEmitter>(stream: Stream): Stream {
    return stream.once("close", () => (this.fd = -1));
  }

  createReadStream(options?: object): NodeJS.EventEmitter {
    return this.#owned(new (streams().ReadStream)(undefined, { ...options, fd: this.fd }));
  }

  createWriteStream(options?: object): NodeJS.EventEmitter {
    return this.#owned(new (streams().WriteStream)(undefined, { ...options, fd: this.fd }));
  }

  readLines(options?: object): object {
    return new (require("../library/readline.ts") as typeof import("../library/readline.ts")).Interface(
      this.createReadStream(options),
    );
  }

  [Symbol.asyncDispose ?? Symbol.for("nodejs.asyncDispose")](): Promise<void> {
    return this.close();
  }
}

withRefused(FileHandle.prototype, "FileHandle", "on once readableWebStream");

hiddenRoots.push(FileHandle);

const targetOf = (file: unknown): unknown => (file instanceof FileHandle ? file.fd : file);

/** Unlike the other forms, the promise form also writes an iterable or a stream, chunk by chunk. */
function writeAny(name: string, file: unknown, data: unknown, given?: unknown): Promise<unknown> {
  const isChunks =
    typeof data === "object" &&
    data !== null &&
    !ArrayBuffer.isView(data) &&
    (Symbol.iterator in data || Symbol.asyncIterator in data);
  if (!isChunks) return promised(name, file, data, given);
  return writeChunks(file, data as AsyncIterable<unknown>, {
    flag: name === "appendFile" ? "a" : "w",
    ...optionsOf(given),
  });
}

async function writeChunks(
  file: unknown,
  chunks: AsyncIterable<unknown>,
  { flag, encoding, flush }: { flag: string; encoding?: string; flush?: boolean },
): Promise<void> {
  const fd = typeof file === "number" ? file : await promised("open", file, flag);
  try {
    for await (const chunk of chunks) await promised("writeFile", fd, chunk, encoding);
    if (flush === true) await promised("fsync", fd);
  } finally {
    if (fd !== file) await promised("close", fd);
  }
}

const promiseCalls = [
  ...pathCalls.map((name) => [name, (file: unknown, ...rest: unknown[]) => promised(name, targetOf(file), ...rest)]),
  ...["writeFile", "appendFile"].map((name) => [
    name,
    (file: unknown, data: unknown, options?: unknown) => writeAny(name, targetOf(file), data, options),
  ]),
];

const promises = {
  ...Object.fromEntries(promiseCalls),
  open: async (path: unknown, flags?: unknown, mode?: unknown) =>
    new FileHandle(await promised("open", path, flags, mode)),
  constants,
};

export const fs = {
  ...callbackCalls,
  ...syncCalls,
  exists: (path: unknown, callback: (found: boolean) => void) => queueIo(() => callback(exists(path))),
  createReadStream: (path: unknown, options?: unknown) => new (streams().ReadStream)(path, options),
  createWriteStream: (path: unknown, options?: unknown) => new (streams().WriteStream)(path, options),
  promises,
  constants,
  F_OK: constants.F_OK,
  R_OK: constants.R_OK,
  W_OK: constants.W_OK,
  X_OK: constants.X_OK,
  Dir,
  Dirent,
  Stats,
};

// graceful-fs wraps these, and calls them without `new`.
for (const name of ["ReadStream", "WriteStream"] as const) {
  let Kind: unknown;
  const get = (): unknown => (Kind ??= callable(streams()[name]));
  const set = (value: unknown): unknown => Object.defineProperty(fs, name, { value, writable: true });
  for (const key of [name, `File${name}`]) {
    Object.defineProperty(fs, key, { get, set, enumerable: true, configurable: true });
  }
}

for (const realpath of [callbackCalls["realpath"], syncCalls["realpathSync"]]) realpath.native = realpath;

export { mount } from "./journal.ts";
