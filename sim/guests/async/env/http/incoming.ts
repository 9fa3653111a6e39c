/** Parsing HTTP/1.1 from a socket, and `http.IncomingMessage`. */
import type { Buffer } from "../library/buffer.ts";
import { adoptable } from "../callable.ts";
import { codedError } from "../errors.ts";
import type { Socket } from "../network/net.ts";
import { stream } from "../library/stream.ts";
import { nextTick } from "../scheduling/timers.ts";

export const { HTTPParser } = require("http-parser-js");
HTTPParser.encoding = "latin1";

export const METHODS: string[] = [...HTTPParser.methods].sort();

/** Node.js keeps only the first of these headers. */
const single = new Set(
  "age authorization content-length content-type etag expires from host if-modified-since if-unmodified-since last-modified location max-forwards proxy-authorization referer retry-after server user-agent".split(
    " ",
  ),
);

/** Messages whose unread body has paused their socket. */
const pausing = new WeakSet<IncomingMessage>();

function distinct(raw: readonly string[]): object {
  const headers: { [name: string]: unknown[] } = Object.create(null);
  for (let at = 0; at < raw.length; at += 2) (headers[String(raw[at]).toLowerCase()] ??= []).push(raw[at + 1]);
  return headers;
}

function joinInto(headers: { [name: string]: any }, raw: readonly string[], joinsAll = false): void {
  for (let at = 0; at < raw.length; at += 2) {
    const name = (raw[at] as string).toLowerCase();
    const value = raw[at + 1];
    if (name === "set-cookie") (headers[name] ??= []).push(value);
    else if (typeof headers[name] !== "string") headers[name] = value;
    else if (joinsAll || !single.has(name)) headers[name] += `${name === "cookie" ? ";" : ","} ${value}`;
  }
}

export class IncomingMessage extends adoptable(stream.Readable) {
  socket: Socket;
  httpVersionMajor = 1;
  httpVersionMinor = 1;
  httpVersion = "1.1";
  complete = false;
  aborted = false;
  upgrade = false;
  rawHeaders: string[] = [];
  headers: { [name: string]: any } = {};
  rawTrailers: string[] = [];
  trailers: { [name: string]: any } = {};
  url = "";
  method: string | null = null;
  statusCode: number | null = null;
  statusMessage: string | null = null;

  constructor(socket: Socket) {
    super();
    this.socket = socket;
  }

  get connection(): Socket {
    return this.socket;
  }

  set connection(socket: Socket) {
    this.socket = socket;
  }

  get headersDistinct(): object {
    return distinct(this.rawHeaders);
  }

  get trailersDistinct(): object {
    return distinct(this.rawTrailers);
  }

  setTimeout(timeoutMs: number, callback?: () => void): this {
    if (callback !== undefined) this.on("timeout", callback);
    this.socket.setTimeout(timeoutMs);
    return this;
  }

  override _read(): void {
    if (pausing.delete(this)) this.socket.resume();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    if (!this.readableEnded || !this.complete) {
      this.aborted = true;
      this.emit("aborted");
      if (!this.complete) this.socket?.destroy();
    }
    nextTick(done, this.listenerCount("error") > 0 ? error : null);
  }
}

export const connectionReset = (message: string): Error => codedError("ECONNRESET", message);

export const MAX_HEADER_BYTES = 16_384;

export interface ReaderOptions {
  readonly IncomingMessage?: typeof IncomingMessage | undefined;
  readonly maxHeaderSize?: number | undefined;
  readonly maxHeadersCount?: number | null | undefined;
  readonly joinDuplicateHeaders?: boolean | undefined;
}

function messageOf(socket: Socket, head: any, options: ReaderOptions): IncomingMessage {
  const Kind = options.IncomingMessage ?? IncomingMessage;
  const message = new Kind(socket);
  message.httpVersionMajor = head.versionMajor;
  message.httpVersionMinor = head.versionMinor;
  message.httpVersion = `${head.versionMajor}.${head.versionMinor}`;
  message.upgrade = head.upgrade;
  message.rawHeaders = head.headers;
  if (head.url === undefined) [message.statusCode, message.statusMessage] = [head.statusCode, head.statusMessage];
  else [message.method, message.url] = [HTTPParser.methods[head.method], head.url];
  const count = options.maxHeadersCount;
  joinInto(message.headers, count ? head.headers.slice(0, 2 * count) : head.headers, options.joinDuplicateHeaders);
  return message;
}

export interface MessageListener {
  /** Returns true if the message has no body, whatever its headers say. */
  onHead(message: IncomingMessage, keepsAlive: boolean): boolean;
  onComplete(message: IncomingMessage): void;
  /** The connection leaves HTTP. `rest` followed the message's head. */
  onUpgrade(message: IncomingMessage, rest: Buffer): void;
  onError(error: Error): void;
  /** Whether the bytes after this head belong to another protocol. */
  leavesHttp(message: IncomingMessage): boolean;
}

/** The parser counts all of a read that completes a message against its own limit for the next one's head. */
export const MAX_READ_BYTES = 65_536;

const parseError = (code: string, reason: string): Error =>
  Object.assign(codedError(code, `Parse Error: ${reason}`), { reason });
const overflow = (): Error => parseError("HPE_HEADER_OVERFLOW", "Header overflow");

export class MessageReader {
  readonly #parser: any;
  readonly #listener: MessageListener;
  readonly #limit: number;
  #message: IncomingMessage | undefined;
  #error: Error | undefined;

  constructor(type: "REQUEST" | "RESPONSE", socket: Socket, listener: MessageListener, options: ReaderOptions) {
    const parser = (this.#parser = new HTTPParser(type));
    const limit = options.maxHeaderSize ?? MAX_HEADER_BYTES;
    this.#listener = listener;
    this.#limit = limit;
    parser[HTTPParser.kOnHeadersComplete] = (head: any): number => {
      const size = (head.headers as string[]).reduce((sum, text) => sum + text.length, head.url?.length ?? 0);
      if (size >= limit) this.#error = overflow();
      if (this.#error !== undefined) return 2;
      const message = (this.#message = messageOf(socket, head, options));
      message.upgrade = listener.leavesHttp(message);
      return message.upgrade ? 2 : Number(listener.onHead(message, head.shouldKeepAlive));
    };
    parser[HTTPParser.kOnBody] = (chunk: Buffer): void => {
      const message = this.#message as IncomingMessage;
      if (message.push(chunk) || message.destroyed) return;
      pausing.add(message);
      socket.pause();
    };
    parser[HTTPParser.kOnHeaders] = (trailers: string[]): void => {
      const message = this.#message as IncomingMessage;
      joinInto(message.trailers, (message.rawTrailers = trailers));
    };
    parser[HTTPParser.kOnMessageComplete] = (): void => {
      if (this.#error !== undefined) return;
      const message = this.#message as IncomingMessage;
      message.complete = true;
      message.push(null);
      if (pausing.delete(message)) socket.resume();
      if (!message.upgrade) listener.onComplete(message);
    };
  }

  /** The part of a message that has begun to arrive and is incomplete. */
  get reading(): "head" | "body" | undefined {
    const { state, line } = this.#parser as { state: string; line: string };
    if (state.startsWith("BODY")) return "body";
    return state === "HEADER" || line !== "" ? "head" : undefined;
  }

  read(bytes: Buffer): void {
    for (let at = 0; at < bytes.length && this.#error === undefined; at += MAX_READ_BYTES) {
      this.#parser.maxHeaderSize = this.#limit + MAX_READ_BYTES;
      const consumed = this.#parser.execute(
        bytes.length > MAX_READ_BYTES ? bytes.subarray(at, at + MAX_READ_BYTES) : bytes,
      );
      if (consumed instanceof Error) {
        const { code = "HPE_INVALID_CONSTANT", message } = consumed as NodeJS.ErrnoException;
        this.#error = message.startsWith("max header") ? overflow() : parseError(code, "Invalid HTTP");
      }
      if (this.#error !== undefined) return this.#listener.onError(this.#error);
      if (this.#message?.upgrade) return this.#listener.onUpgrade(this.#message, bytes.subarray(at + consumed));
    }
  }

  /** The peer has ended the connection, which completes a body without a length. */
  end(): void {
    this.#parser.finish();
  }
}
