/**
 * `http.Server` and `http.ServerResponse`, for HTTP/1.0 and 1.1 with keep-alive and pipelining.
 *
 * Not modelled: pausing a connection whose pipelined responses pile up, and `httpAllowHalfOpen`. The periodic check for
 * overdue requests is replaced by one timer for each connection, which fires when that check would have.
 */
import type { Buffer } from "../library/buffer.ts";
import { beginTask } from "../service/origins.ts";
import { codedError, outOfRange } from "../errors.ts";
import {
  connectionReset,
  type IncomingMessage,
  MessageReader,
  type MessageListener,
  type ReaderOptions,
} from "./incoming.ts";
import { headersSentError, OutgoingMessage } from "./outgoing.ts";
import { STATUS_CODES } from "./status.ts";
import { Server as NetServer, type Socket } from "../network/net.ts";
import { MS, steadyNs } from "../scheduling/loop.ts";
import { nextTick, setInternalTimeout, type Timeout } from "../scheduling/timers.ts";

type Callback = (...parameters: any[]) => void;

export class ServerResponse extends OutgoingMessage {
  declare statusCode: number;
  declare statusMessage: string | undefined;
  sendDate = true;
  req: IncomingMessage;
  _keepAliveTimeout = 0;
  /** The client waits for `100 Continue`, and has not been sent it. */
  _expect_continue = false;
  maxRequestsOnConnectionReached = false;

  constructor(request: IncomingMessage) {
    super();
    this.req = request;
  }

  override _implicitHeader(): void {
    this.writeHead(this.statusCode);
  }

  writeHead(status: number, reason?: any, headers?: unknown): this {
    if (this.headersSent) throw headersSentError("write");
    const code = status | 0;
    if (code < 100 || code > 999) {
      throw codedError("ERR_HTTP_INVALID_STATUS_CODE", `Invalid status code: ${status}`, RangeError);
    }

    this.statusCode = code;
    this.statusMessage = typeof reason === "string" ? reason : this.statusMessage || (STATUS_CODES[code] ?? "unknown");
    // The client may still send the body that the server has not asked for.
    if (this._expect_continue) this.shouldKeepAlive = false;
    this.setAll(typeof reason === "string" ? headers : (headers ?? reason));

    const keepAliveHeader =
      this._keepAliveTimeout > 0 ? `Keep-Alive: timeout=${Math.floor(this._keepAliveTimeout / 1000)}\r\n` : "";
    this.fixHead({
      firstLine: `HTTP/1.1 ${code} ${this.statusMessage}`,
      hasBody: this.req.method !== "HEAD" && code !== 204 && code !== 304 && code >= 200,
      announcesBody: this.req.httpVersionMinor > 0 || this.shouldKeepAlive,
      connection:
        this.shouldKeepAlive && !this.maxRequestsOnConnectionReached
          ? `Connection: keep-alive\r\n${keepAliveHeader}`
          : "Connection: close\r\n",
      extra: this.sendDate && !this.hasHeader("date") ? `Date: ${new Date().toUTCString()}\r\n` : "",
    });
    return this;
  }

  override assignSocket(socket: Socket): void {
    super.assignSocket(socket);
    this.emit("socket", socket);
    this.flushOutput();
  }

  writeContinue(done?: Callback): void {
    this._expect_continue = false;
    this.req.socket.write("HTTP/1.1 100 Continue\r\n\r\n", done);
  }

  writeProcessing(done?: Callback): void {
    this.req.socket.write("HTTP/1.1 102 Processing\r\n\r\n", done);
  }

  writeEarlyHints({ link, ...others }: { link?: string | string[] }, done?: Callback): void {
    const lines = Object.entries({ Link: [link].flat().join(", "), ...others }).map(
      ([name, value]) => `${name}: ${value}\r\n`,
    );
    if (link?.length) this.req.socket.write(`HTTP/1.1 103 Early Hints\r\n${lines.join("")}\r\n`, done);
  }
}

Object.assign(ServerResponse.prototype, { statusCode: 200, statusMessage: undefined });

/** The status with which the server rejects a request that it could not read. */
function statusOfClientError({ code }: NodeJS.ErrnoException): number {
  if (code === "HPE_HEADER_OVERFLOW") return 431;
  return code === "ERR_HTTP_REQUEST_TIMEOUT" ? 408 : 400;
}

/**
 * One client's connection. Invariant: `#responses` holds the unfinished responses in the order of their requests, and
 * only the first has the socket. The others queue their output, so pipelined responses leave in order.
 */
class Session implements MessageListener {
  readonly #server: Server;
  readonly #socket: Socket;
  readonly #reader: MessageReader;
  readonly #responses: ServerResponse[] = [];
  #requestCount = 0;
  #headsReceived = 0;
  /** When the request that is being read began. The first one begins with the connection. */
  #startedNs: number | undefined = steadyNs();
  #deadline: Timeout | undefined;
  readonly #handlers: { readonly [event: string]: Callback } = {
    data: (bytes: Buffer) => this.#onData(bytes),
    end: () => this.#socket.end(),
    error: (error: Error) => this.#server.emit("clientError", error, this.#socket),
    timeout: () => this.#onTimeout(),
    close: () => this.#onClose(),
  };

  constructor(server: Server, socket: Socket) {
    this.#server = server;
    this.#socket = socket;
    this.#reader = new MessageReader("REQUEST", socket, this, {
      ...server.options,
      maxHeadersCount: server.maxHeadersCount,
    });
    for (const [event, handler] of Object.entries(this.#handlers)) socket.on(event, handler);
    socket.setTimeout(server.timeout);
    server.sessions.set(socket, this);
    this.#watchRequest();
  }

  get isIdle(): boolean {
    return this.#responses.length === 0 && this.#reader.reading === undefined;
  }

  #onData(bytes: Buffer): void {
    this.#reader.read(bytes);
    if (this.#reader.reading !== undefined) this.#startedNs ??= steadyNs();
    this.#watchRequest();
  }

  /** Node.js looks for requests that are overdue only once in every `connectionsCheckingInterval`. */
  #watchRequest(): void {
    const { headersTimeout, requestTimeout, connectionsCheckingInterval: interval, listeningSinceNs } = this.#server;
    this.#deadline?.close();

    // A timeout of 0 is disabled.
    const headersLimitMs = this.#reader.reading === "body" ? Infinity : headersTimeout || Infinity;
    const limitMs = Math.min(headersLimitMs, requestTimeout || Infinity);
    if (this.#startedNs === undefined || limitMs === Infinity || this.#socket.destroyed) return;

    // These times are relative to when the server began to listen.
    const overdueAtMs = (this.#startedNs - listeningSinceNs) / MS + limitMs;
    const nextCheckAtMs = (Math.floor(overdueAtMs / interval) + 1) * interval;
    const nowMs = (steadyNs() - listeningSinceNs) / MS;
    const onOverdue = (): void => this.onError(codedError("ERR_HTTP_REQUEST_TIMEOUT", "Request timeout"));
    this.#deadline = setInternalTimeout(onOverdue, Math.ceil(nextCheckAtMs - nowMs)).unref();
  }

  onHead(request: IncomingMessage, keepsAlive: boolean): boolean {
    this.#headsReceived += 1;
    // Attribute what the handler does from here on to this request.
    beginTask(`${this.#socket.remotePort}#${this.#headsReceived}`, this.#socket);

    const response = new (this.#server.options.ServerResponse ?? ServerResponse)(request);
    response.shouldKeepAlive = keepsAlive;
    response._keepAliveTimeout = this.#server.keepAliveTimeout;
    response.on("finish", () => this.#onFinish(response));
    this.#responses.push(response);
    if (this.#responses.length === 1) response.assignSocket(this.#socket);
    this.#socket.setTimeout(this.#server.timeout);

    if (request.httpVersion !== "1.1" || this.#admits(request, response)) {
      this.#server.emit("request", request, response);
    }
    return false;
  }

  /**
   * Applies the HTTP/1.1 checks: the `Host` header, the limit of requests for a socket, and `Expect`. Returns whether
   * to emit `request`. Otherwise the server, or a `checkContinue` or `checkExpectation` listener, answers.
   */
  #admits(request: IncomingMessage, response: ServerResponse): boolean {
    const server = this.#server;
    const { host, expect } = request.headers;
    const limit = server.maxRequestsPerSocket || Infinity;
    this.#requestCount += 1;
    response.maxRequestsOnConnectionReached = this.#requestCount >= limit;

    if (host === undefined && server.options.requireHostHeader !== false) {
      response.writeHead(400, { Connection: "close" }).end();
      return false;
    }
    if (this.#requestCount > limit) {
      server.emit("dropRequest", request, this.#socket);
      response.writeHead(503).end();
      return false;
    }

    if (expect === undefined) return true;
    if (!/100-continue/i.test(expect)) {
      if (!server.emit("checkExpectation", request, response)) response.writeHead(417).end();
      return false;
    }
    response._expect_continue = true;
    if (server.emit("checkContinue", request, response)) return false;
    response.writeContinue();
    return true;
  }

  onComplete(): void {
    this.#startedNs = undefined;
  }

  /** Whether the connection switches to another protocol after this request's head. */
  leavesHttp({ upgrade, method }: IncomingMessage): boolean {
    return method === "CONNECT" || (upgrade && this.#server.listenerCount("upgrade") > 0);
  }

  onUpgrade(request: IncomingMessage, rest: Buffer): void {
    for (const [event, handler] of Object.entries(this.#handlers)) this.#socket.off(event, handler);
    this.#startedNs = undefined;
    this.#server.sessions.delete(this.#socket);
    Reflect.set(this.#socket, "readableFlowing", null);

    const event = request.method === "CONNECT" ? "connect" : "upgrade";
    const isHandled = this.#server.emit(event, request, this.#socket, rest);
    if (!isHandled) this.#socket.destroy();
  }

  onError(error: NodeJS.ErrnoException): void {
    if (this.#server.emit("clientError", error, this.#socket)) return;
    const status = statusOfClientError(error);
    if (this.#socket.writable && this.#responses[0]?.headersSent !== true) {
      this.#socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
    }
    this.#socket.destroy();
  }

  #onFinish(response: ServerResponse): void {
    this.#responses.shift();
    // An unread body is discarded.
    if (response.req.readableFlowing === null) response.req.resume();
    response.detachSocket(this.#socket);
    nextTick(() => response.emitClose());

    const [next] = this.#responses;
    if (!response.shouldKeepAlive) this.#socket.destroySoon();
    else if (next !== undefined) next.assignSocket(this.#socket);
    else {
      // An idle connection is closed one second after the advertised timeout. 0 disables the timeout.
      const { keepAliveTimeout } = this.#server;
      this.#socket.setTimeout(keepAliveTimeout && keepAliveTimeout + 1000);
    }
  }

  /** The socket is destroyed unless the unfinished request, its response or the server has a listener. */
  #onTimeout(): void {
    const [response] = this.#responses;
    const unfinishedRequest = response?.req.complete === false ? response.req : undefined;
    const handled = [unfinishedRequest, response, this.#server].map((target) => target?.emit("timeout", this.#socket));
    if (!handled.includes(true)) this.#socket.destroy();
  }

  #onClose(): void {
    this.#deadline?.close();
    this.#server.sessions.delete(this.#socket);
    for (const response of this.#responses.splice(0)) {
      response.req.destroy(connectionReset("aborted"));
      response.emitClose();
    }
  }
}

interface ServerOptions extends ReaderOptions {
  readonly ServerResponse?: typeof ServerResponse;
  readonly requireHostHeader?: boolean;
}

export class Server extends NetServer {
  timeout = 0;
  keepAliveTimeout: number;
  headersTimeout: number;
  requestTimeout: number;
  connectionsCheckingInterval: number;
  maxHeadersCount: number | null = null;
  maxRequestsPerSocket = 0;
  // These are not part of Node.js's interface.
  readonly sessions = new Map<Socket, Session>();
  readonly options: ServerOptions;
  listeningSinceNs = 0;

  constructor(given?: any, onRequest?: Callback) {
    const options = typeof given === "object" ? { ...given } : {};
    super({ ...options, allowHalfOpen: true });
    const listener = typeof given === "function" ? given : onRequest;

    this.options = options;
    this.keepAliveTimeout = options.keepAliveTimeout ?? 5_000;
    this.requestTimeout = options.requestTimeout ?? 300_000;
    this.headersTimeout = options.headersTimeout ?? Math.min(60_000, this.requestTimeout);
    this.connectionsCheckingInterval = options.connectionsCheckingInterval ?? 30_000;
    if (this.requestTimeout > 0 && this.headersTimeout > this.requestTimeout) {
      throw outOfRange("headersTimeout", "<= requestTimeout", this.headersTimeout);
    }

    if (listener !== undefined) this.on("request", listener);
    this.on("listening", () => (this.listeningSinceNs = steadyNs()));
    this.on("connection", (socket: Socket) => void new Session(this, socket));
  }

  setTimeout(timeoutMs: number, callback?: Callback): this {
    this.timeout = timeoutMs;
    return callback === undefined ? this : this.on("timeout", callback);
  }

  override close(callback?: Callback): this {
    this.closeIdleConnections();
    return super.close(callback);
  }

  closeIdleConnections(): void {
    for (const [socket, session] of this.sessions) if (session.isIdle) socket.destroy();
  }

  closeAllConnections(): void {
    for (const socket of this.sessions.keys()) socket.destroy();
  }
}
