/** `fs.Stats`, `fs.Dirent` and `fs.Dir`. */
import { queueIo } from "../scheduling/loop.ts";
import { linkCount, type Inode } from "./tree.ts";

class Kind {
  readonly #isDirectory: boolean;

  constructor(inode: Inode) {
    this.#isDirectory = inode.isDirectory;
  }

  isFile(): boolean {
    return !this.#isDirectory;
  }

  isDirectory(): boolean {
    return this.#isDirectory;
  }
}

for (const name of ["SymbolicLink", "FIFO", "Socket", "BlockDevice", "CharacterDevice"]) {
  Reflect.set(Kind.prototype, `is${name}`, () => false);
}

export class Dirent extends Kind {}
export class Stats extends Kind {}

export function statsOf(inode: Inode, options?: { readonly bigint?: boolean }): object {
  const { isDirectory, modifiedMs } = inode;
  const size = isDirectory ? 4096 : inode.size;
  const times = ["atime", "mtime", "ctime", "birthtime"];
  const numbers = Object.entries({
    dev: 1,
    mode: (isDirectory ? 0o40000 : 0o100000) | inode.mode,
    nlink: isDirectory ? 2 : linkCount(inode),
    uid: 1000,
    gid: 1000,
    rdev: 0,
    blksize: 4096,
    ino: inode.number,
    size,
    blocks: Math.ceil(size / 4096) * 8,
    ...Object.fromEntries(times.map((name) => [`${name}Ms`, modifiedMs])),
  });
  const fields =
    options?.bigint === true
      ? [
          ...numbers.map(([name, value]) => [name, BigInt(Math.floor(value))]),
          ...times.map((name) => [`${name}Ns`, BigInt(Math.floor(modifiedMs)) * 1_000_000n]),
        ]
      : numbers;
  return Object.assign(
    new Stats(inode),
    Object.fromEntries([...fields, ...times.map((name) => [name, new Date(modifiedMs)])]),
  );
}

type Callback = (error: null, result: unknown) => void;

const answer = (result: unknown, done?: Callback): unknown =>
  done === undefined ? new Promise((resolve) => queueIo(() => resolve(result))) : queueIo(() => done(null, result));

/** It lists the entries that the folder had when it was opened. */
export class Dir {
  readonly path: unknown;
  readonly #entries: unknown[];

  constructor(path: unknown, entries: unknown[]) {
    this.path = path;
    this.#entries = entries;
  }

  readSync(): unknown {
    return this.#entries.shift() ?? null;
  }

  read(done?: Callback): unknown {
    return answer(this.readSync(), done);
  }

  closeSync(): void {
    this.#entries.length = 0;
  }

  close(done?: Callback): unknown {
    return answer(this.closeSync(), done);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator {
    for (let entry; (entry = await this.read()) !== null;) yield entry;
  }
}
