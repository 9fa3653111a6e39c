/** `node:buffer`: the `buffer` package, with the encoding `base64url` and a few functions that it lacks. */
import type * as NodeBuffer from "node:buffer";
import { invalidType } from "../errors.ts";

const base = require("buffer/") as typeof NodeBuffer;

export const { Buffer } = base;
export type Buffer = NodeBuffer.Buffer;

const plain = <Encoding>(encoding: Encoding): Encoding | "base64" => (encoding === "base64url" ? "base64" : encoding);
const { from, byteLength, isEncoding } = Buffer;
const { toString, write } = Buffer.prototype;

Object.assign(Buffer, {
  from: (value: unknown, encoding: unknown, length: unknown) =>
    Reflect.apply(from, Buffer, [value, plain(encoding), length]),
  byteLength: (value: string, encoding?: BufferEncoding) => byteLength(value, plain(encoding)),
  isEncoding: (encoding: string) => isEncoding(plain(encoding)),
});
Object.assign(Buffer.prototype, {
  toString(this: Buffer, encoding?: string, start?: number, end?: number): string {
    const text: string = toString.call(this, plain(encoding), start, end);
    return encoding === "base64url" ? text.replace(/=+$/, "").replaceAll("+", "-").replaceAll("/", "_") : text;
  },
  write(this: Buffer, text: string, ...parameters: unknown[]): number {
    return write.call(this, text, ...parameters.map(plain));
  },
});
// Node.js accepts any Uint8Array in these, and the package only a Buffer.
for (const name of ["copy", "equals", "fill", "includes", "indexOf", "lastIndexOf"]) {
  const original = Buffer.prototype[name];
  Buffer.prototype[name] = function (this: Buffer, other: unknown, ...rest: unknown[]) {
    return original.call(this, other instanceof Uint8Array ? toBuffer(other) : other, ...rest);
  };
}
for (const encoding of ["ascii", "base64", "hex", "latin1", "ucs2", "utf8"] as const) {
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
for (const name of Object.keys(Buffer.prototype).filter((one) => one.includes("BigUInt")))
  Buffer.prototype[name.replace("UInt", "Uint")] = Buffer.prototype[name];

/** A string's bytes, or a view of the same memory. */
export function toBuffer(data: unknown, encoding?: string | null, name = "data"): Buffer {
  if (typeof data === "string") return Buffer.from(data, (encoding ?? "utf8") as BufferEncoding);
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  if (data instanceof ArrayBuffer) return Buffer.from(data);
  throw invalidType(name, "of type string or an instance of Buffer, TypedArray, or DataView", data);
}

export const isUtf8 = (bytes: Uint8Array): boolean => Buffer.from(toBuffer(bytes).toString()).equals(toBuffer(bytes));

export const buffer = {
  ...base,
  kStringMaxLength: 536_870_888,
  isUtf8,
  isAscii: (bytes: Uint8Array) => toBuffer(bytes).every((byte) => byte < 128),
  atob: (text: unknown) => Buffer.from(String(text), "base64").toString("latin1"),
  btoa: (text: unknown) => Buffer.from(String(text), "latin1").toString("base64"),
  constants: { MAX_LENGTH: base.kMaxLength, MAX_STRING_LENGTH: 536_870_888 },
  get Blob() {
    return Blob;
  },
  get File() {
    return File;
  },
};
