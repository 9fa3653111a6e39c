/**
 * `Blob`, `File` and `FormData`, and the encodings of a form.
 *
 * A blob's bytes are all in memory, and its stream has one chunk. The option `endings` is not modelled.
 */
import { host } from "../host.ts";
import { Buffer, toBuffer } from "../library/buffer.ts";
import { webStreamOf } from "../library/stream.ts";
import { TextDecoder } from "../library/text.ts";
import { URLSearchParams } from "../library/url.ts";

/** Each blob's bytes, kept outside the object so that the user's code cannot see them. */
export const blobBytes = new WeakMap<object, Buffer>();
const bytesOf = (blob: Blob): Buffer => blobBytes.get(blob) as Buffer;

export class Blob {
  readonly size: number;
  readonly type: string;

  constructor(parts: Iterable<any> = [], { type = "" } = {}) {
    const toBytes = (part: any): Buffer =>
      toBuffer(ArrayBuffer.isView(part) || part instanceof ArrayBuffer ? part : String(part));
    const bytes = Buffer.concat([...parts].map((part) => blobBytes.get(part) ?? toBytes(part)));
    blobBytes.set(this, bytes);
    this.size = bytes.length;
    this.type = type.toLowerCase();
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(bytesOf(this));
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return new Uint8Array(bytesOf(this)).buffer;
  }

  async text(): Promise<string> {
    return new TextDecoder().decode(bytesOf(this));
  }

  slice(start?: number, end?: number, type = ""): Blob {
    return new Blob([bytesOf(this).subarray(start, end)], { type });
  }

  stream(): ReadableStream {
    return webStreamOf([new Uint8Array(bytesOf(this))]);
  }

  get [Symbol.toStringTag](): string {
    return this instanceof File ? "File" : "Blob";
  }
}

export class File extends Blob {
  readonly name: string;
  readonly lastModified: number;

  constructor(parts: Iterable<unknown>, name: string, options: { type?: string; lastModified?: number } = {}) {
    super(parts, options);
    this.name = String(name);
    this.lastModified = options.lastModified ?? Date.now();
  }
}

type Field = [name: string, value: string | File];

/** A blob becomes a `File` with the same type, and any other value a string. */
function fieldOf(name: string, value: unknown, filename?: string): Field {
  if (!(value instanceof Blob)) return [String(name), String(value)];
  const fieldName = String(name);
  const fileName = filename ?? (value instanceof File ? value.name : "blob");
  return [fieldName, new File([value], fileName, value)];
}

export class FormData {
  #fields: Field[] = [];

  append(name: string, value: unknown, filename?: string): void {
    this.#fields.push(fieldOf(name, value, filename));
  }

  /** Replaces all fields of that name, at the position of the first. */
  set(name: string, value: unknown, filename?: string): void {
    const at = this.#fields.findIndex(([key]) => key === name);
    this.delete(name);
    this.#fields.splice(at < 0 ? Infinity : at, 0, fieldOf(name, value, filename));
  }

  delete(name: string): void {
    this.#fields = this.#fields.filter(([key]) => key !== name);
  }

  getAll(name: string): Field[1][] {
    return this.#fields.flatMap(([key, value]) => (key === name ? value : []));
  }

  get(name: string): Field[1] | null {
    return this.getAll(name)[0] ?? null;
  }

  has(name: string): boolean {
    return this.get(name) !== null;
  }

  entries(): IterableIterator<Field> {
    return this.#fields.map((field): Field => [...field]).values();
  }

  keys(): Iterator<string> {
    return this.#fields.map(([name]) => name).values();
  }

  values(): Iterator<Field[1]> {
    return this.#fields.map(([, value]) => value).values();
  }

  forEach(visit: (value: Field[1], name: string, form: this) => void, self?: unknown): void {
    for (const [name, value] of this) visit.call(self, value, name, this);
  }

  [Symbol.iterator](): IterableIterator<Field> {
    return this.entries();
  }

  get [Symbol.toStringTag](): string {
    return "FormData";
  }
}

/** Encodes a form as `multipart/form-data` (RFC 7578). */
export function multipartOf(form: FormData): Blob {
  const boundary = `----formdata-undici-${Math.floor((1 + host.random()) * 1e11)}`;
  const quoted = (text: string): string => `"${text.replace(/["\r\n]/g, encodeURIComponent)}"`;
  const parts = [...form].flatMap(([name, value]) => {
    const fileHeaders =
      value instanceof File
        ? `; filename=${quoted(value.name)}\r\nContent-Type: ${value.type || "application/octet-stream"}`
        : "";
    return [
      `--${boundary}\r\nContent-Disposition: form-data; name=${quoted(name)}${fileHeaders}\r\n\r\n`,
      value,
      "\r\n",
    ];
  });
  return new Blob([...parts, `--${boundary}--\r\n`], { type: `multipart/form-data; boundary=${boundary}` });
}

/** Parses a URL-encoded or multipart body. */
export function formOf(body: Buffer, contentType: string): FormData {
  const form = new FormData();
  const boundary = /^multipart\/form-data;.*boundary="?([^";]+)/i.exec(contentType)?.[1];
  const isUrlEncoded = /^application\/x-www-form-urlencoded/i.test(contentType);
  if (isUrlEncoded) {
    new URLSearchParams(body.toString()).forEach((value, name) => form.append(name, value));
    return form;
  }
  if (boundary === undefined) throw new TypeError("Could not parse content as FormData.");

  // Latin-1 maps each byte to one character, so binary content survives the split.
  // The first piece precedes the first boundary, and the last is the closing `--`. Each part ends in CRLF.
  for (const part of body.toString("latin1").split(`--${boundary}`).slice(1, -1)) {
    const headEnd = part.indexOf("\r\n\r\n");
    const head = Buffer.from(part.slice(0, headEnd), "latin1").toString();
    const bytes = Buffer.from(part.slice(headEnd + 4, -2), "latin1");
    const name = /\bname="([^"]*)"/.exec(head)?.[1] ?? "";
    const filename = /filename="([^"]*)"/.exec(head)?.[1];
    const type = /content-type: *(.*)/i.exec(head)?.[1] ?? "";
    form.append(name, filename === undefined ? bytes.toString() : new File([bytes], filename, { type }));
  }
  return form;
}
