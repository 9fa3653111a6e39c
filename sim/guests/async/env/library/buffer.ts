/**
 * `node:buffer`: the `buffer` package, patched. Text is encoded and decoded by the host, the most frequent functions
 * are replaced by faster ones, and functions that the package lacks are added.
 *
 * Not modelled: uninitialized memory, and the errors that `atob` and `btoa` throw for invalid characters.
 */
import type * as NodeBuffer from "node:buffer";
import type { Codec } from "../../bridge.ts";
import { codedError, invalidType, outOfRange } from "../errors.ts";
import { host } from "../host.ts";
import { onReset } from "../reset.ts";

const bufferPackage = require("buffer/") as typeof NodeBuffer;

export const { Buffer } = bufferPackage;
export type Buffer = NodeBuffer.Buffer;

const codecs = new Map<unknown, Codec>([
  [undefined, "utf8"],
  ["utf-8", "utf8"],
  ["binary", "latin1"],
  ...["ucs-2", "utf16le", "utf-16le"].map((name) => [name, "ucs2"] as const),
  ...(["ascii", "base64", "base64url", "hex", "latin1", "ucs2", "utf8"] as const).map((name) => [name, name] as const),
]);

const findCodec = (encoding: unknown): Codec | undefined =>
  codecs.get(encoding) ?? codecs.get(String(encoding).toLowerCase());

function codecOf(encoding: unknown): Codec {
  const codec = findCodec(encoding);
  if (codec === undefined) throw codedError("ERR_UNKNOWN_ENCODING", `Unknown encoding: ${encoding}`, TypeError);
  return codec;
}

/** A subclass, as in Node.js. The package instead changes each new `Uint8Array`'s prototype, which is much slower. */
class FastBuffer extends Uint8Array {
  // oxlint-disable-next-line no-useless-constructor -- the implicit one spreads its arguments
  constructor(memory: ArrayBuffer, offset: number, length: number) {
    super(memory, offset, length);
  }
}

Object.defineProperties(FastBuffer.prototype, Object.getOwnPropertyDescriptors(Buffer.prototype));
Object.assign(Buffer, { prototype: FastBuffer.prototype });

const view = (memory: ArrayBufferLike, offset: number, length: number): Buffer =>
  new FastBuffer(memory as ArrayBuffer, offset, length) as Buffer;

/** As in Node.js, small buffers share their memory. */
const POOL_BYTES = 8192;
let pool: ArrayBuffer | undefined;
let poolOffset = 0;
onReset(() => (pool = undefined));

function allocate(size: number): Buffer {
  if (size >= POOL_BYTES / 2) return view(new ArrayBuffer(size), 0, size);
  if (pool === undefined || poolOffset + size > POOL_BYTES) {
    pool = new ArrayBuffer(POOL_BYTES);
    poolOffset = 0;
  }

  const bytes = view(pool, poolOffset, size);
  poolOffset += (size + 7) & ~7; // Keeps each buffer aligned to 8 bytes.
  return bytes;
}

function fromText(text: string, codec: Codec): Buffer {
  const bytes = allocate(codec === "latin1" ? text.length : host.byteLength(text, codec));
  const written = bytes.length === 0 ? 0 : host.encode(bytes, codec, text, 0, bytes.length);
  return written === bytes.length ? bytes : bytes.subarray(0, written);
}

function concatenate(parts: readonly Uint8Array[]): Buffer {
  const bytes = allocate(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  parts.forEach((part) => {
    bytes.set(part, offset);
    offset += part.length;
  });
  return bytes;
}

const isBytes = (value: unknown): value is Uint8Array => value instanceof Uint8Array;
const clamp = (index: number, max: number): number => (index > 0 ? Math.min(Math.trunc(index), max) : 0);
/** A negative index counts from the end. */
const resolveIndex = (index: number, length: number): number =>
  clamp(index < 0 ? Math.trunc(index) + length : index, length);

const { from, byteLength, concat } = Buffer;

function subarray(this: Uint8Array, start = 0, end = this.length): Buffer {
  const first = resolveIndex(start, this.length);
  return view(this.buffer, this.byteOffset + first, Math.max(0, resolveIndex(end, this.length) - first));
}

Object.assign(Buffer, {
  from(value: unknown, encoding: unknown, length: unknown) {
    if (typeof value === "string") {
      const hasEncoding = typeof encoding === "string" && encoding !== "";
      return fromText(value, codecOf(hasEncoding ? encoding : undefined));
    }
    return isBytes(value) ? concatenate([value]) : Reflect.apply(from, Buffer, [value, encoding, length]);
  },
  concat: (parts: Uint8Array[], size?: number) => {
    const isSimple = size === undefined && Array.isArray(parts) && parts.every(isBytes);
    return isSimple ? concatenate(parts) : concat(parts, size);
  },
  copyBytesFrom: (items: Uint8Array, offset = 0, length = Infinity) =>
    Buffer.from(items.slice(offset, offset + length).buffer),
  byteLength: (value: any, encoding?: string) =>
    typeof value === "string" ? host.byteLength(value, findCodec(encoding) ?? "utf8") : byteLength(value),
  isEncoding: (encoding: unknown) => typeof encoding === "string" && findCodec(encoding) !== undefined,
});

Object.assign(Buffer.prototype, {
  subarray,
  slice: subarray,
  toString(this: Buffer, encoding?: string, start = 0, end = this.length): string {
    const first = clamp(start, this.length);
    const last = clamp(end, this.length);
    return last > first ? host.decode(this, codecOf(encoding ?? undefined), first, last) : "";
  },
  write(this: Buffer, text: string, ...parameters: any[]): number {
    if (typeof text !== "string") throw invalidType("argument", "of type string", text);
    // The signature is `write(text, [offset, [length]], [encoding])`.
    const encoding = parameters.find((parameter) => typeof parameter === "string" && parameter !== "");
    const [offset = 0, length = this.length] = parameters.map((parameter) =>
      typeof parameter === "number" ? parameter : undefined,
    );
    if (!(offset >= 0 && offset <= this.length)) throw outOfRange("offset", `>= 0 && <= ${this.length}`, offset);

    const room = clamp(length, this.length - offset);
    return room === 0 ? 0 : host.encode(this, codecOf(encoding), text, offset, room);
  },
});

// Node.js accepts any Uint8Array in these, and the package only a Buffer.
for (const name of ["copy", "equals", "fill", "includes", "indexOf", "lastIndexOf"]) {
  const original = Buffer.prototype[name];
  Buffer.prototype[name] = function (this: Buffer, other: unknown, ...rest: unknown[]) {
    return original.call(this, isBytes(other) && !(other instanceof Buffer) ? toBuffer(other) : other, ...rest);
  };
}
// Node.js's undocumented methods, such as `utf8Slice` and `hexWrite`.
for (const encoding of ["ascii", "base64", "base64url", "hex", "latin1", "ucs2", "utf8"] as const) {
  Buffer.prototype[`${encoding}Slice`] = function (this: Buffer, start?: number, end?: number) {
    return this.toString(encoding, start, end);
  };
  Buffer.prototype[`${encoding}Write`] = function (
    this: Buffer,
    text: string,
    offset = 0,
    length = this.length - offset,
  ) {
    return this.write(text, offset, length, encoding);
  };
}
// Node.js has both spellings, as in `readBigUInt64BE` and `readBigUint64BE`.
for (const name of Object.keys(Buffer.prototype).filter((method) => method.includes("BigUInt"))) {
  Buffer.prototype[name.replace("UInt", "Uint")] = Buffer.prototype[name];
}

/** A string's bytes, or a view of the same memory. */
export function toBuffer(data: unknown, encoding?: string | null, name = "data"): Buffer {
  if (typeof data === "string") return Buffer.from(data, (encoding ?? "utf8") as BufferEncoding);
  if (ArrayBuffer.isView(data)) return view(data.buffer, data.byteOffset, data.byteLength);
  if (data instanceof ArrayBuffer) return Buffer.from(data);
  throw invalidType(name, "of type string or an instance of Buffer, TypedArray, or DataView", data);
}

const isUtf8 = (bytes: Uint8Array): boolean => Buffer.from(toBuffer(bytes).toString()).equals(toBuffer(bytes));

export const buffer = {
  ...bufferPackage,
  kStringMaxLength: 536_870_888,
  isUtf8,
  isAscii: (bytes: Uint8Array) => toBuffer(bytes).every((byte) => byte < 128),
  atob: (text: unknown) => Buffer.from(String(text), "base64").toString("latin1"),
  btoa: (text: unknown) => Buffer.from(String(text), "latin1").toString("base64"),
  constants: { MAX_LENGTH: bufferPackage.kMaxLength, MAX_STRING_LENGTH: 536_870_888 },
  get Blob() {
    return Blob;
  },
  get File() {
    return File;
  },
};
