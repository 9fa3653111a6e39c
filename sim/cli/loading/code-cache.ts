/**
 * A file with the chunks that a command has loaded, each as a script with its bytecode.
 *
 * The cache changes only the time. A chunk whose file has changed is compiled again, a damaged cache is ignored, and
 * one that cannot be written is left out. Its folder must be as trusted as the program, because it contains code.
 */
import { accessSync, constants, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedDataVersionTag, deserialize, serialize } from "node:v8";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

interface CachedChunk {
  /** Identifies the version of the chunk's file. It includes the file's address, as the bytecode does. */
  readonly stamp: string;
  readonly text: string;
  readonly bytecode?: Uint8Array;
}

const CHECKSUM_BYTES = 4;

/** By the name of the chunk's file. */
function readChunks(path: string): Map<string, CachedChunk> {
  try {
    const bytes = readFileSync(path);
    const content = bytes.subarray(CHECKSUM_BYTES);
    // V8 does not verify bytecode, and aborts the process if it is damaged.
    if (bytes.readUInt32LE() === crc32(content)) return deserialize(content);
  } catch {
    // There is no cache yet, or it is unreadable.
  }
  return new Map();
}

function writeChunks(path: string, chunks: Map<string, CachedChunk>): void {
  // Another process may be reading the cache, so it is replaced in one step.
  const draft = `${path}.${process.pid}`;
  try {
    const content = serialize(chunks);
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(content));
    writeFileSync(draft, Buffer.concat([checksum, content]));
    renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Creates the cache's folder. False in a read-only installation. */
export function canWriteCache(prefix: string): boolean {
  try {
    mkdirSync(dirname(prefix), { recursive: true });
    accessSync(dirname(prefix), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Node.js 20.19 and 20.20 have the same tag for V8, and still crash on each other's bytecode. */
function nodeBuild(): number {
  return crc32(`${process.version} ${process.execPath} ${statSync(process.execPath).size}`);
}

export class CodeCache {
  /** V8 accepts bytecode only from its own version, with the same flags. */
  readonly #engine = cachedDataVersionTag();
  readonly #path: string;
  readonly #chunks: Map<string, CachedChunk>;
  readonly #scripts = new Map<string, Script>();
  #isOutdated = false;

  /** The file's name is `prefix`, followed by numbers for the engine and for the build of Node.js. */
  constructor(prefix: string) {
    this.#path = `${prefix}-${this.#engine}-${nodeBuild()}`;
    this.#chunks = readChunks(this.#path);
  }

  async scriptAt(url: URL): Promise<Script> {
    const path = fileURLToPath(url);
    const name = basename(path);
    const { ctimeMs, size } = statSync(path);
    const stamp = `${url.href} ${ctimeMs} ${size}`;

    let chunk = this.#chunks.get(name);
    if (chunk?.stamp !== stamp) {
      const { scriptOf } = await import("./script-form.ts");
      chunk = { stamp, text: scriptOf(readFileSync(path, "utf8")) };
      this.#chunks.set(name, chunk);
    }

    const script = new Script(chunk.text, { filename: url.href, cachedData: chunk.bytecode });
    this.#isOutdated ||= script.cachedDataRejected !== false;
    this.#scripts.set(name, script);
    return script;
  }

  /** Call it after the work: V8 compiles a function at its first call, and saves only those that it has compiled. */
  save(): void {
    if (!this.#isOutdated || cachedDataVersionTag() !== this.#engine) return;
    try {
      writeChunks(this.#path, this.#chunksWithBytecode());
    } catch {
      // The next command compiles the chunks again.
    }
  }

  #chunksWithBytecode(): Map<string, CachedChunk> {
    for (const [name, script] of this.#scripts) {
      this.#chunks.set(name, { ...this.#chunks.get(name)!, bytecode: script.createCachedData() });
    }
    return this.#chunks;
  }
}
