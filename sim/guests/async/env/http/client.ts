/**
 * `http.ClientRequest`. A request gets a socket from its agent, and an `Exchange` then reads the response from it.
 *
 * Not modelled: Unix domain sockets (refused), Nagle's algorithm (`setNoDelay` does nothing), and the option
 * `insecureHTTPParser`.
 */
import { Buffer } from "../library/buffer.ts";
import { abortError, codedError } from "../errors.ts";
import { refuse } from "../host.ts";
import { Agent, keepAliveHints } from "./agent.ts";
import { connectionReset, MessageReader, type IncomingMessage, type MessageListener } from "./incoming.ts";
import { OutgoingMessage } from "./outgoing.ts";
import type { Socket } from "../network/net.ts";
import { current } from "../scheduling/tasks.ts";
import { nextTick } from "../scheduling/timers.ts";
import { noteResponse } from "../service/oversights.ts";
import { URL, urlToHttpOptions } from "../library/url.ts";

type Callback = (...parameters: any[]) => void;

/** The options of `request`, from any of its signatures. */
export function optionsOf([first, second]: any[]): any {
  if (typeof first !== "string" && !(first instanceof URL)) return { ...first };
  return { ...urlToHttpOptions(first), ...(typeof second === "object" && second) };
}

/** Undefined if the request makes its own connection. */
function agentOf({ agent, createConnection, protocol, _defaultAgent: defaultAgent }: any): Agent | undefined {
  // `agent: false` asks for a new agent that no other request shares.
  let chosen = agent === false ? new defaultAgent.constructor() : agent;
  chosen ??= createConnection ? undefined : defaultAgent;

  const requested = protocol || defaultAgent.protocol;
  const expected = chosen?.protocol ?? defaultAgent.protocol;
  if (requested === expected) return chosen;
  throw codedError("ERR_INVALID_PROTOCOL", `Protocol "${requested}" not supported. Expected "${expected}"`, TypeError);
}

/**
 * Gives the agent for a request that names none. `http.ts` replaces this function by one that gives the global agent.
 */
export const defaults = { agent: (): Agent => new Agent() };

export class ClientRequest extends OutgoingMessage {
  readonly protocol: string;
  readonly method: string;
  readonly host: string;
  readonly agent: Agent | undefined;
  readonly maxHeaderSize: number | undefined;
  path: string;
  timeout: number | undefined;
  res: IncomingMessage | null = null;
  aborted = false;
  reusedSocket = false;
  #error: Error | undefined;

  constructor(...parameters: any[]) {
    super();
    const options = optionsOf(parameters);
    options._defaultAgent ??= defaults.agent();
    this.agent = agentOf(options);

    const defaultPort = options.defaultPort || this.agent?.defaultPort || options._defaultAgent.defaultPort;
    const port = Number(options.port || defaultPort);
    this.protocol = options.protocol || options._defaultAgent.protocol;
    this.method = String(options.method || "GET").toUpperCase();
    this.host = options.hostname || options.host || "localhost";
    this.path = options.path || "/";
    this.timeout = options.timeout;
    this.maxHeaderSize = options.maxHeaderSize;
    if (/[^\u0021-\u00ff]/.test(this.path)) {
      throw codedError("ERR_UNESCAPED_CHARACTERS", "Request path contains unescaped characters", TypeError);
    }

    this.shouldKeepAlive = this.agent !== undefined && (this.agent.keepAlive || Number.isFinite(this.agent.maxSockets));
    this.setAll(options.headers);
    if (!this.hasHeader("host") && options.setHost !== false) {
      this.setHeader("Host", port === Number(defaultPort) ? this.host : `${this.host}:${port}`);
    }
    if (options.auth && !this.hasHeader("authorization")) {
      this.setHeader("Authorization", `Basic ${Buffer.from(options.auth).toString("base64")}`);
    }

    if (typeof parameters.at(-1) === "function") this.once("response", parameters.at(-1));
    if (this.hasHeader("expect")) this.flushHeaders();
    this.#abortOn(options.signal);
    this.#connect(Object.assign(options, { host: this.host, port, path: options.socketPath, signal: undefined }));
  }

  #connect(options: any): void {
    if (options.socketPath) refuse("a Unix domain socket", "Use a TCP port.");
    if (this.agent !== undefined) return this.agent.addRequest(this, options);

    let isCreated = false;
    const onCreated = (error: Error | null, socket?: Socket): void => {
      if (!isCreated) this.onSocket(socket, error);
      isCreated = true;
    };
    // `createConnection` may return its socket, pass it to the callback, or do both.
    const socket = options.createConnection(options, onCreated);
    if (socket) onCreated(null, socket);
  }

  #abortOn(signal: AbortSignal | undefined): void {
    if (signal === undefined) return;
    const abort = (): void => void this.destroy(abortError(signal));
    if (signal.aborted) return abort();
    signal.addEventListener("abort", abort);
    this.once("close", () => signal.removeEventListener("abort", abort));
  }

  /** An agent calls this with the request's socket, or with why there is none. */
  onSocket(socket: Socket | undefined, error?: Error | null): void {
    nextTick(() => {
      if (socket === undefined) {
        this.emit("error", error ?? this.#error ?? connectionReset("socket hang up"));
        return this.emitClose();
      }

      // The exchange stays reachable through its listeners on the socket.
      void new Exchange(this, socket);
      this.assignSocket(socket);
      if (this.destroyed) {
        socket.destroy(this.#error);
        return;
      }

      const timeoutMs = this.timeout ?? this.agent?.options?.timeout ?? 0;
      if (timeoutMs > 0 || socket.timeout) socket.setTimeout(timeoutMs);
      this.emit("socket", socket);
      this.flushOutput();
    });
  }

  /** Unlike the option `timeout`, this starts once the socket has connected. */
  override setTimeout(timeoutMs: number, callback?: () => void): this {
    if (callback !== undefined) this.once("timeout", callback);
    this.#withSocket((socket) =>
      socket.connecting ? socket.once("connect", () => socket.setTimeout(timeoutMs)) : socket.setTimeout(timeoutMs),
    );
    return this;
  }

  #withSocket(act: (socket: Socket) => unknown): void {
    if (this.socket === null) this.once("socket", act);
    else act(this.socket);
  }

  override _implicitHeader(): void {
    this.fixHead({
      firstLine: `${this.method} ${this.path} HTTP/1.1`,
      hasBody: true,
      announcesBody: !/^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/.test(this.method),
      connection: `Connection: ${this.shouldKeepAlive ? "keep-alive" : "close"}\r\n`,
      extra: "",
    });
  }

  override destroy(error?: Error): this {
    this.#error ??= error;
    return super.destroy(error);
  }

  abort(): void {
    if (!this.aborted) nextTick(() => this.emit("abort"));
    this.aborted = true;
    this.destroy();
  }

  setNoDelay(): void {}

  setSocketKeepAlive(isEnabled?: boolean, delayMs?: number): void {
    this.#withSocket((socket) => socket.setKeepAlive(isEnabled, delayMs));
  }
}

/** One request and its response on a socket. */
class Exchange implements MessageListener {
  readonly #request: ClientRequest;
  readonly #socket: Socket;
  readonly #reader: MessageReader;
  readonly #scope = current.scope;
  #keepsAlive = false;
  #hasFailed = false;
  readonly #handlers: { readonly [event: string]: Callback } = {
    data: (bytes: Buffer) => {
      current.scope = this.#scope;
      this.#reader.read(bytes);
    },
    end: () => {
      this.#reader.end();
      this.#socket.destroy();
    },
    error: (error: Error) => this.onError(error),
    timeout: () => [this.#request, this.#request.res].forEach((message) => message?.emit("timeout")),
    close: () => this.#onClose(),
  };

  constructor(request: ClientRequest, socket: Socket) {
    this.#request = request;
    this.#socket = socket;
    this.#reader = new MessageReader("RESPONSE", socket, this, { maxHeaderSize: request.maxHeaderSize });
    for (const [event, handler] of Object.entries(this.#handlers)) socket.on(event, handler);
  }

  #detach(): void {
    for (const [event, handler] of Object.entries(this.#handlers)) this.#socket.off(event, handler);
  }

  /** Returns true if the response has no body, whatever its headers say. */
  onHead(response: IncomingMessage, keepsAlive: boolean): boolean {
    const request = this.#request;
    if (response.statusCode === 100) request.emit("continue");
    if ((response.statusCode as number) < 200) {
      request.emit("information", response);
      return true;
    }

    noteResponse(response.statusCode as number);
    // A header such as `Keep-Alive: timeout=5` says how many seconds the server keeps an idle connection.
    const hint = /^timeout=(\d+)/.exec(response.headers["keep-alive"] ?? "")?.[1];
    if (hint !== undefined) keepAliveHints.set(this.#socket, Number(hint) * 1000);
    this.#keepsAlive = keepsAlive && request.shouldKeepAlive;
    request.res = Object.assign(response, { req: request });
    // Without a listener for "response", the body is discarded.
    if (!request.emit("response", response)) response.resume();
    return request.method === "HEAD";
  }

  /** The whole response has arrived. Closes the socket, or returns it to the agent once the body has been read. */
  onComplete(response: IncomingMessage): void {
    const request = this.#request;
    // An informational response, such as 100 Continue, is not the request's `res`.
    if (response !== request.res) return;
    const isReusable = this.#keepsAlive && request.finished && !request.destroyed;
    if (!isReusable) {
      this.#socket.destroy();
      return;
    }

    this.#detach();
    request.detachSocket(this.#socket);
    response.once("end", () => nextTick(() => request.emitClose()));

    // A response whose body the caller has not read keeps its socket. This is how a pool gets exhausted.
    const release = (): void => nextTick(() => this.#socket.resume().emit("free"));
    if (request.agent === undefined) this.#socket.destroy();
    else if (response.readableLength === 0) release();
    else {
      const abandon = (): void => void this.#socket.destroy();
      this.#socket.on("error", abandon);
      response.once("close", () => {
        this.#socket.off("error", abandon);
        if (response.readableEnded) release();
        else abandon();
      });
    }
  }

  /** Whether the connection switches to another protocol after this response's head. */
  leavesHttp(response: IncomingMessage): boolean {
    return this.#request.method === "CONNECT" || (response.upgrade && this.#request.listenerCount("upgrade") > 0);
  }

  onUpgrade(response: IncomingMessage, rest: Buffer): void {
    this.#detach();
    Reflect.set(this.#socket, "readableFlowing", null);
    this.#request.detachSocket(this.#socket);
    this.#socket.emit("agentRemove");

    const event = this.#request.method === "CONNECT" ? "connect" : "upgrade";
    const isHandled = this.#request.emit(event, response, this.#socket, rest);
    if (!isHandled) this.#socket.destroy();
    this.#request.emitClose();
  }

  onError(error: Error): void {
    this.#socket.destroy();
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#request.emit("error", error);
  }

  #onClose(): void {
    const { res: response } = this.#request;
    if (response === null) this.onError(connectionReset("socket hang up"));
    else if (!response.complete) response.destroy(connectionReset("aborted"));
    this.#request.emitClose();
  }
}
