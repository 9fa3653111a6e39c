/**
 * `http.OutgoingMessage`: the headers and body framing that requests and responses share.
 *
 * The head is first "fixed" (serialized into `_header`, after which headers cannot change), and then sent together with
 * the first bytes of the body. Output is queued until the message has a writable socket.
 *
 * Not modelled: the option `uniqueHeaders`, validation of trailers, and corking before a socket is assigned.
 */
import { Buffer, toBuffer } from "../library/buffer.ts";
import { adoptable } from "../callable.ts";
import { codedError, invalidType } from "../errors.ts";
import type { Socket } from "../network/net.ts";
import { stream } from "../library/stream.ts";
import { nextTick } from "../scheduling/timers.ts";

type Callback = (error?: Error) => void;

export function validateHeaderName(name: unknown): void {
  if (typeof name === "string" && /^[\^_`a-zA-Z\-0-9!#$%&'*+.|~]+$/.test(name)) return;
  throw codedError("ERR_INVALID_HTTP_TOKEN", `Header name must be a valid HTTP token ["${String(name)}"]`, TypeError);
}

export function validateHeaderValue(name: string, value: unknown): void {
  if (value === undefined) {
    throw codedError("ERR_HTTP_INVALID_HEADER_VALUE", `Invalid value "undefined" for header "${name}"`, TypeError);
  }
  if (/[^\t\x20-\x7e\x80-\xff]/.test(String(value))) {
    throw codedError("ERR_INVALID_CHAR", `Invalid character in header content ["${name}"]`, TypeError);
  }
}

export const headersSentError = (verb: string): Error =>
  codedError("ERR_HTTP_HEADERS_SENT", `Cannot ${verb} headers after they are sent to the client`);

/** What a request or a response decides about its own head. */
export interface Framing {
  readonly firstLine: string;
  readonly hasBody: boolean;
  /** Whether to add `Content-Length` or `Transfer-Encoding` if the user has set neither. */
  readonly announcesBody: boolean;
  /** Lines to add unless the user has set `Connection`. */
  readonly connection: string;
  /** Further header lines, each with its line break. */
  readonly extra: string;
}

/** `adoptable` lets old-style subclasses call the constructor on an existing object, as in `Parent.call(this)`. */
export abstract class OutgoingMessage extends adoptable(stream.Stream) {
  socket: Socket | null = null;
  writable = true;
  finished = false;
  writableFinished = false;
  destroyed = false;
  closed = false;
  errored: Error | null = null;
  shouldKeepAlive = true;
  chunkedEncoding = false;
  strictContentLength = false;
  writableNeedDrain = false;
  /** The head, once it is fixed. Packages read this field. */
  _header: string | null = null;
  /** The length of a body that is passed to `end` as a whole. */
  protected contentLength: number | undefined;
  readonly #headers = new Map<string, [name: string, value: any]>();
  #output: [bytes: Buffer, done: Callback | undefined][] = [];
  #hasBody = true;
  #isHeadSent = false;
  #bodyBytes = 0;
  #trailers = "";

  /** Fixes the head, if the user has not. */
  abstract _implicitHeader(): void;

  get connection(): Socket | null {
    return this.socket;
  }

  get headersSent(): boolean {
    return this._header !== null;
  }

  get writableEnded(): boolean {
    return this.finished;
  }

  get writableLength(): number {
    return this.#output.reduce((sum, [bytes]) => sum + bytes.length, this.socket?.writableLength ?? 0);
  }

  get writableHighWaterMark(): number {
    return this.socket?.writableHighWaterMark ?? 16_384;
  }

  get writableCorked(): number {
    return this.socket?.writableCorked ?? 0;
  }

  get writableObjectMode(): boolean {
    return false;
  }

  assignSocket(socket: Socket): void {
    this.socket = socket;
  }

  detachSocket(socket: Socket): void {
    socket.off("drain", this.#onDrain);
    this.socket = null;
  }

  readonly #onDrain = (): void => {
    if (!this.writableNeedDrain || this.finished) return;
    this.writableNeedDrain = false;
    this.emit("drain");
  };

  addTrailers(trailers: any): void {
    const pairs: [string, unknown][] = Array.isArray(trailers) ? trailers : Object.entries(trailers);
    this.#trailers = "";
    for (const [name, values] of pairs) {
      validateHeaderName(name);
      for (const value of [values].flat()) {
        validateHeaderValue(name, String(value));
        this.#trailers += `${name}: ${value}\r\n`;
      }
    }
  }

  getRawHeaderNames(): string[] {
    return [...this.#headers.values()].map(([name]) => name);
  }

  setHeader(name: string, value: unknown): this {
    if (this.headersSent) throw headersSentError("set");
    validateHeaderName(name);
    validateHeaderValue(name, value);
    this.#headers.set(name.toLowerCase(), [name, value]);
    return this;
  }

  setHeaders(headers: Iterable<[string, unknown]>): this {
    for (const [name, value] of headers) this.setHeader(name, value);
    return this;
  }

  appendHeader(name: string, value: unknown): this {
    return this.setHeader(name, this.hasHeader(name) ? [this.getHeader(name), value].flat() : value);
  }

  getHeader(name: string): any {
    return this.#headers.get(name.toLowerCase())?.[1];
  }

  getHeaders(): object {
    return Object.setPrototypeOf(Object.fromEntries([...this.#headers].map(([key, [, value]]) => [key, value])), null);
  }

  getHeaderNames(): string[] {
    return [...this.#headers.keys()];
  }

  hasHeader(name: string): boolean {
    return this.#headers.has(name.toLowerCase());
  }

  removeHeader(name: string): void {
    if (this.headersSent) throw headersSentError("remove");
    this.#headers.delete(name.toLowerCase());
  }

  /** Takes an object, a flat list of names and values, or a list of pairs. */
  protected setAll(headers: any): void {
    if (!Array.isArray(headers)) {
      this.setHeaders(Object.entries(headers ?? {}));
      return;
    }

    // The list replaces earlier headers of the same names, but may itself repeat a name.
    const flat = Array.isArray(headers[0]) ? headers.flat() : headers;
    for (let at = 0; at < flat.length; at += 2) this.removeHeader(flat[at]);
    for (let at = 0; at < flat.length; at += 2) this.appendHeader(flat[at], flat[at + 1]);
  }

  /** Serializes the head, and decides whether the connection stays open and whether the body is chunked. */
  protected fixHead({ firstLine, hasBody, announcesBody, connection, extra }: Framing): void {
    let head = `${firstLine}\r\n`;
    for (const [name, value] of this.#headers.values()) {
      for (const item of Array.isArray(value) ? value : [value]) head += `${name}: ${item}\r\n`;
    }
    head += extra;

    if (this.hasHeader("connection")) this.shouldKeepAlive = !/close/i.test(this.getHeader("connection"));
    else head += connection;

    this.#hasBody = hasBody;
    this.chunkedEncoding = /chunked/i.test(this.getHeader("transfer-encoding") ?? "");
    const needsFramingHeader = hasBody && announcesBody && !this.chunkedEncoding && !this.hasHeader("content-length");
    if (needsFramingHeader) {
      // Trailers can follow only a chunked body.
      this.chunkedEncoding = this.contentLength === undefined || this.hasHeader("trailer");
      head += this.chunkedEncoding ? "Transfer-Encoding: chunked\r\n" : `Content-Length: ${this.contentLength}\r\n`;
    }
    this._header = `${head}\r\n`;
  }

  flushHeaders(): void {
    if (!this.headersSent) this._implicitHeader();
    this.#send(Buffer.alloc(0));
  }

  write(chunk: unknown, encoding?: any, callback?: Callback): boolean {
    const done = typeof encoding === "function" ? encoding : callback;
    const bytes = bodyOf(chunk, encoding);
    if (this.finished || this.destroyed) return this.#refuseWrite(done);

    if (!this.headersSent) this._implicitHeader();
    this.#countBody(bytes.length, false);
    const hasRoom = this.#send(this.#framed(bytes), done);
    if (!hasRoom) this.writableNeedDrain = true;
    return hasRoom;
  }

  /** With `strictContentLength`, throws if the body exceeds its `Content-Length`, or ends short of it. */
  #countBody(length: number, isLast: boolean): void {
    this.#bodyBytes += length;
    if (!this.strictContentLength || !this.#hasBody || !this.hasHeader("content-length")) return;
    const declared = Number(this.getHeader("content-length"));
    const isConsistent = isLast ? this.#bodyBytes === declared : this.#bodyBytes <= declared;
    if (isConsistent) return;
    const message = `Response body's content-length of ${this.#bodyBytes} byte(s) does not match the content-length of ${declared} byte(s) set in header`;
    throw codedError("ERR_HTTP_CONTENT_LENGTH_MISMATCH", message);
  }

  #refuseWrite(done: Callback | undefined): false {
    const error = this.finished
      ? codedError("ERR_STREAM_WRITE_AFTER_END", "write after end")
      : codedError("ERR_STREAM_DESTROYED", "Cannot call write after a stream was destroyed");
    const isOpen = !this.destroyed;
    nextTick(() => {
      done?.(error);
      if (isOpen && !this.closed) this.emit("error", error);
    });
    return false;
  }

  /** Bytes of the body as they go on the wire. An empty chunk is not framed, because it would end the body. */
  #framed(bytes: Buffer): Buffer {
    if (!this.#hasBody) return Buffer.alloc(0);
    if (!this.chunkedEncoding || bytes.length === 0) return bytes;
    return Buffer.concat([Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from("\r\n")]);
  }

  end(...parameters: any[]): this {
    const callback = parameters.find((parameter) => typeof parameter === "function");
    const hasChunk = parameters[0] && parameters[0] !== callback;
    const bytes = hasChunk ? bodyOf(parameters[0], parameters[1]) : Buffer.alloc(0);
    if (this.finished) {
      if (bytes.length > 0) this.#refuseWrite(callback);
      return this;
    }

    if (callback !== undefined) this.once("finish", callback);
    if (!this.headersSent) {
      this.contentLength = bytes.length;
      this._implicitHeader();
    }
    this.#countBody(bytes.length, true);

    this.finished = true;
    const isChunked = this.chunkedEncoding && this.#hasBody;
    const finalBytes = isChunked
      ? Buffer.concat([this.#framed(bytes), Buffer.from(`0\r\n${this.#trailers}\r\n`, "latin1")])
      : this.#framed(bytes);
    while (this.writableCorked > 0) this.uncork();
    this.#send(finalBytes, (error) => {
      if (error) return;
      this.writableFinished = true;
      this.emit("finish");
    });
    return this;
  }

  /** Returns false if the caller should wait for `drain`. */
  #send(bytes: Buffer, done?: Callback): boolean {
    const withHead = this.#isHeadSent ? bytes : Buffer.concat([Buffer.from(this._header as string, "latin1"), bytes]);
    this.#output.push([withHead, done]);
    this.#isHeadSent = true;
    return this.flushOutput();
  }

  /** Not part of Node.js's interface. Output waits until the message has its socket. */
  flushOutput(): boolean {
    const { socket } = this;
    if (!socket?.writable) return this.writableLength < this.writableHighWaterMark;
    let hasRoom = true;
    for (const [bytes, done] of this.#output.splice(0)) hasRoom = socket.write(bytes, done);
    if (!hasRoom) socket.off("drain", this.#onDrain).once("drain", this.#onDrain);
    else if (this.writableNeedDrain) nextTick(this.#onDrain);
    return hasRoom;
  }

  /** Not part of Node.js's interface. */
  emitClose(): void {
    if (this.closed) return;
    this.closed = true;
    this.destroyed = true;
    this.emit("close");
  }

  setTimeout(timeoutMs: number, callback?: () => void): this {
    if (callback !== undefined) this.once("timeout", callback);
    if (this.socket === null) this.once("socket", (socket: Socket) => socket.setTimeout(timeoutMs));
    else this.socket.setTimeout(timeoutMs);
    return this;
  }

  destroy(error?: Error): this {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.errored = error ?? null;
    this.socket?.destroy(error);
    return this;
  }

  cork(): void {
    this.socket?.cork();
  }

  uncork(): void {
    this.socket?.uncork();
  }
}

function bodyOf(chunk: unknown, encoding: unknown): Buffer {
  if (typeof chunk === "string" || chunk instanceof Uint8Array) {
    return toBuffer(chunk, typeof encoding === "string" ? encoding : null);
  }
  throw invalidType("chunk", "of type string or an instance of Buffer or Uint8Array", chunk);
}
