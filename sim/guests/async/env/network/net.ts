/**
 * `node:net`: sockets and servers over the simulated TCP of `tcp.ts`.
 *
 * Not modelled: Unix domain sockets, `fd` and `localPort` (all refused); IPv6 peers, Nagle's algorithm, and the listen
 * backlog. A port has one listener, whatever address that is bound to.
 *
 * In this file, an `address` that is not a string is the error of a failed lookup or bind.
 */
import { isLoopback, LOOPBACK, nodeAt, resolveHost, warnOutside } from "./addresses.ts";
import type { Buffer } from "../library/buffer.ts";
import { adoptable, callable } from "../callable.ts";
import { codedError, socketError, systemError, type SystemCode } from "../errors.ts";
import { EventEmitter } from "../library/events.ts";
import { host, refuse } from "../host.ts";
import { nativeHandle, nativeValue } from "../native.ts";
import { MS, queueIo, Reference } from "../scheduling/loop.ts";
import { bindAddress, ephemeralPort, familyOf, localAddressFor, requirePort } from "./packets.ts";
import { stream } from "../library/stream.ts";
import { current } from "../scheduling/tasks.ts";
import { enterSocket, noteWrite } from "../service/origins.ts";
import { keepAliveAfter, listeners, openConnection, type Connection } from "./tcp.ts";
import { nextTick, setInternalTimeout, type Timeout } from "../scheduling/timers.ts";

type Callback = (...parameters: any[]) => void;

/** The options and callback of `connect` or `listen`, from any of their signatures. */
export function optionsOf(parameters: any[]): [options: any, callback: Callback | undefined] {
  const callback = typeof parameters.at(-1) === "function" ? parameters.pop() : undefined;
  const [first, second] = parameters;
  const isPath = typeof first === "string" && !(Number(first) >= 0);
  const options =
    Object(first) === first ? first : { port: first, host: typeof second === "string" ? second : undefined };
  if (isPath || (options.path && options.port === undefined)) refuse("a Unix domain socket", "Use a TCP port.");
  return [options, callback];
}

/** `adoptable` lets old-style code call the constructor on an existing object, as in `net.Socket.call(this)`. */
export class Socket extends adoptable(stream.Duplex) {
  /** Every stream has it, but its types do not. */
  declare private readonly _undestroy: () => void;
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  localFamily: string | undefined;
  server: Server | undefined;
  #connection: Connection | undefined;
  #idleTimer: Timeout | undefined;
  #hasPeerEnded = false;
  #keepAliveNs: number | undefined;
  /** The option `onread`: data goes to its callback, and not through the stream. */
  readonly #onread:
    | { buffer: Uint8Array | (() => Uint8Array); callback(size: number, buffer: Uint8Array): unknown }
    | undefined;
  /** Keeps the process alive while the socket is active, unless the user has called `unref`. */
  readonly #reference = new Reference();

  constructor(options: any = {}) {
    const { allowHalfOpen = false, highWaterMark, signal } = options;
    super({ allowHalfOpen, highWaterMark, signal, emitClose: false });
    if (options.fd !== undefined) refuse("net.Socket with `fd`");
    this.#onread = options.onread;
    if (options.keepAlive) this.setKeepAlive(true, options.keepAliveInitialDelay);
  }

  get pending(): boolean {
    return this.#connection === undefined || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return "opening";
    if (this.readable) return this.writable ? "open" : "readOnly";
    return this.writable ? "writeOnly" : "closed";
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  connect(...parameters: any[]): this {
    const [options, callback] = optionsOf(parameters);
    const port = requirePort(options.port);
    if (callback !== undefined) this.once("connect", callback);

    if (this.destroyed) this._undestroy();
    this.#reference.isActive = true;
    this.connecting = true;
    if (options.keepAlive) this.setKeepAlive(true, options.keepAliveInitialDelay);
    this.#hasPeerEnded = false;
    if (options.localPort) refuse("net.connect with `localPort`");

    const usesCustomLookup = options.lookup !== undefined && host.isIP(String(options.host)) === 0;
    if (!usesCustomLookup) {
      this.#open(resolveHost(options.host), port);
      return this;
    }
    // oxlint-disable-next-line id-denylist -- an option of `dns.lookup`
    options.lookup(options.host ?? "localhost", { all: true }, (error: Error | null, found: any) => {
      if (!this.connecting) return;
      this.#open(error ?? resolveHost(Array.isArray(found) ? found[0]?.address : found), port);
    });
    return this;
  }

  #open(resolved: string | Error, port: number): void {
    const address = typeof resolved === "string" && isLoopback(resolved) ? LOOPBACK : resolved;
    if (typeof address !== "string") queueIo(() => this.destroy(address));
    else if (nodeAt(address) !== undefined) this.attach(openConnection(address, port));
    else {
      warnOutside(address);
      queueIo(() => this.destroy(socketError("ENETUNREACH", "connect", address, port)));
    }
  }

  /** Not part of Node.js's interface. The connection's events will run in the async context of this call. */
  attach(connection: Connection): void {
    const { scope } = current;
    const inScope =
      <Value, Result>(act: (value: Value) => Result) =>
      (value?: Value): Result => {
        current.scope = scope;
        // Tracks which request the socket's events belong to (see `service/origins.ts`).
        enterSocket(this);
        return act(value as Value);
      };

    this.#connection = connection;
    this.localAddress = localAddressFor(connection.address);
    this.localPort = connection.localPort;
    this.localFamily = "IPv4";
    this.#reference.isActive = true;
    connection.setKeepAlive(keepAliveAfter(this.#keepAliveNs));
    if (!this.connecting) this.#describePeer(connection);

    connection.endpoint = {
      onConnect: inScope(() => this.#onConnect(connection)),
      onData: inScope((bytes: Buffer) => this.#onData(bytes)),
      onEnd: inScope(() => this.#onEnd()),
      onError: inScope((code: SystemCode) => this.#onError(code, connection)),
    };
  }

  /** Not part of Node.js's interface. Continues on another socket's connection, as a TLS upgrade does. */
  takeOver(other: Socket): void {
    const connection = other.#connection;
    if (connection === undefined) {
      this.destroy(codedError("ECONNRESET", "socket hang up"));
      return;
    }

    this.connecting = other.connecting;
    this.#keepAliveNs = other.#keepAliveNs;
    other.#connection = undefined;
    other.#reference.isActive = false;

    this.attach(connection);
    if (other.readableLength > 0) this.push(other.read());
    other.once("close", () => this.destroy());
    this.once("close", () => other.destroy());
  }

  #describePeer({ address, port }: Connection): void {
    this.remoteAddress = address;
    this.remotePort = port;
    this.remoteFamily = "IPv4";
  }

  #onConnect(connection: Connection): void {
    this.connecting = false;
    this.#describePeer(connection);
    this.#idleTimer?.refresh();
    this.emit("connect");
    this.emit("ready");
  }

  /** Returns false if the connection should stop delivering data until it is resumed. */
  #onData(bytes: Buffer): boolean {
    this.bytesRead += bytes.length;
    this.#idleTimer?.refresh();
    if (this.#onread === undefined) return this.push(bytes);

    const { buffer, callback } = this.#onread;
    for (let at = 0; at < bytes.length && !this.destroyed;) {
      const target = typeof buffer === "function" ? buffer() : buffer;
      const size = bytes.copy(target, 0, at);
      at += size;
      if (callback.call(this, size, target) === false) this.pause();
    }
    return !this.isPaused();
  }

  override resume(): this {
    if (this.#onread !== undefined) this.#connection?.resume();
    return super.resume();
  }

  #onEnd(): void {
    this.#hasPeerEnded = true;
    if (this.writableLength === 0) this.#reference.isActive = false;
    this.push(null);
    this.read(0);
  }

  #onError(code: SystemCode, { address, port }: Connection): void {
    if (this.connecting) this.destroy(socketError(code, "connect", address, port));
    else this.destroy(this.#hasPeerEnded ? socketError("EPIPE", "write") : socketError(code, "read"));
  }

  override write(chunk: any, encoding?: any, callback?: any): boolean {
    const isEndedByPeer = this.#hasPeerEnded && this.writableEnded && !this.allowHalfOpen;
    if (!isEndedByPeer) return super.write(chunk, encoding, callback);

    const error = codedError("EPIPE", "This socket has been ended by the other party");
    const done = typeof encoding === "function" ? encoding : callback;
    if (done !== undefined) nextTick(done, error);
    this.destroy(error);
    return false;
  }

  override _read(): void {
    if (this.#onread === undefined) this.#connection?.resume();
  }

  override _write(bytes: Buffer, encoding: BufferEncoding, done: Callback): void {
    if (this.connecting) return this.#afterConnect(() => this._write(bytes, encoding, done), done);
    if (this.#connection === undefined) return done(codedError("ERR_SOCKET_CLOSED", "Socket is closed"));
    this.bytesWritten += bytes.length;
    this.#idleTimer?.refresh();
    if (this.server === undefined) noteWrite(this);
    this.#connection.write(bytes, done);
  }

  /** Runs `act` once the socket has connected, or calls `done` with an error if it closes first. */
  #afterConnect(act: () => void, done: Callback): void {
    const onClose = (): void =>
      done(codedError("ERR_SOCKET_CLOSED_BEFORE_CONNECTION", "Socket closed before the connection was established"));
    this.once("close", onClose);
    this.once("connect", () => {
      this.off("close", onClose);
      act();
    });
  }

  override _final(done: Callback): void {
    if (this.connecting) {
      this.once("connect", () => this._final(done));
      return;
    }
    this.#connection?.end();
    queueIo(done);
  }

  override _destroy(error: Error | null, done: Callback): void {
    this.#reference.isActive = false;
    this.connecting = false;
    this.#idleTimer?.close();
    this.#connection?.close();
    this.#connection = undefined;

    done(error);
    this.server?.release(this);
    queueIo(() => this.emit("close", Boolean(error)));
  }

  setTimeout(timeoutMs: number, callback?: Callback): this {
    this.timeout = timeoutMs;
    this.#idleTimer?.close();
    const isEnabled = timeoutMs > 0;
    this.#idleTimer = undefined;
    if (isEnabled && !this.destroyed) {
      this.#idleTimer = setInternalTimeout(() => this.emit("timeout"), timeoutMs).unref();
    }

    if (callback === undefined) return this;
    if (isEnabled) this.once("timeout", callback);
    else this.off("timeout", callback);
    return this;
  }

  /** A delay under one second leaves the previous one, or Linux's default of two hours. */
  setKeepAlive(isEnabled = false, delayMs = 0): this {
    const idleNs = delayMs >= 1000 ? Math.floor(delayMs / 1000) * 1000 * MS : (this.#keepAliveNs ?? 7_200_000 * MS);
    const keepAliveNs = isEnabled ? idleNs : undefined;
    if (keepAliveNs === this.#keepAliveNs) return this;

    this.#keepAliveNs = keepAliveNs;
    this.#connection?.setKeepAlive(keepAliveAfter(this.#keepAliveNs));
    return this;
  }

  /** Nagle's algorithm is not simulated, so every socket already sends at once. */
  setNoDelay(): this {
    return this;
  }

  ref(): this {
    this.#reference.isWanted = true;
    return this;
  }

  unref(): this {
    this.#reference.isWanted = false;
    return this;
  }

  address(): object {
    return this.localPort === undefined ? {} : { address: this.localAddress, family: "IPv4", port: this.localPort };
  }

  resetAndDestroy(): this {
    this.#connection?.reset();
    return this.destroy();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once("finish", () => this.destroy());
  }
}

export class Server extends adoptable(EventEmitter) {
  maxConnections: number | undefined;
  protected readonly sockets = new Set<Socket>();
  readonly #options: { readonly pauseOnConnect?: boolean };
  readonly #reference = new Reference();
  #address: { address: string; family: string; port: number } | null = null;
  #isClosing = false;

  constructor(options?: any, onConnection?: Callback) {
    super();
    const listener = typeof options === "function" ? options : onConnection;
    this.#options = typeof options === "object" ? { ...options, signal: undefined } : {};
    if (listener !== undefined) this.on("connection", listener);
  }

  get listening(): boolean {
    return this.#address !== null;
  }

  listen(...parameters: any[]): this {
    if (this.listening) {
      throw codedError("ERR_SERVER_ALREADY_LISTEN", "Listen method has been called more than once without closing.");
    }
    const [options, callback] = optionsOf(parameters);
    if (callback !== undefined) this.once("listening", callback);

    const port =
      requirePort(options.port ?? 0, "options.port") || ephemeralPort((candidate) => listeners.has(candidate));
    const address = bindAddress(options.host || "::", port, "listen");
    if (typeof address !== "string") nextTick(() => this.emit("error", address));
    else if (listeners.has(port)) {
      const message = `listen EADDRINUSE: address already in use ${address}:${port}`;
      nextTick(() => this.emit("error", systemError("EADDRINUSE", "listen", message, { address, port })));
    } else {
      this.#address = { address, family: familyOf(address), port };
      this.#reference.isActive = true;
      listeners.set(port, { address, accept: (connection) => this.#accept(connection) });
      options.signal?.addEventListener("abort", () => this.close());
      nextTick(() => {
        if (this.listening) this.emit("listening");
      });
    }
    return this;
  }

  #accept(connection: Connection): void {
    if (this.sockets.size >= (this.maxConnections ?? Infinity)) {
      this.emit("drop", {
        localPort: connection.localPort,
        remoteAddress: connection.address,
        remotePort: connection.port,
      });
      return connection.close();
    }

    const socket = this.createSocket(this.#options);
    if (this.#options.pauseOnConnect) socket.pause();
    socket.server = this;
    socket.attach(connection);
    this.sockets.add(socket);
    this.emit("connection", socket);
  }

  protected createSocket(options: object): Socket {
    return new Socket(options);
  }

  /** Not part of Node.js's interface. Forgets a closed socket. A closing server emits `close` once it has none left. */
  release(socket?: Socket): void {
    this.sockets.delete(socket as Socket);
    if (!this.#isClosing || this.sockets.size > 0) return;
    this.#isClosing = false;
    nextTick(() => this.emit("close"));
  }

  close(callback?: Callback): this {
    const callbackArguments = this.listening ? [] : [codedError("ERR_SERVER_NOT_RUNNING", "Server is not running.")];
    if (typeof callback === "function") this.once("close", () => callback(...callbackArguments));

    if (this.#address !== null) listeners.delete(this.#address.port);
    this.#address = null;
    this.#reference.isActive = false;
    this.#isClosing = true;
    this.release();
    return this;
  }

  address(): object | null {
    return this.#address && { ...this.#address };
  }

  getConnections(callback: Callback): this {
    nextTick(callback, null, this.sockets.size);
    return this;
  }

  ref(): this {
    this.#reference.isWanted = true;
    return this;
  }

  unref(): this {
    this.#reference.isWanted = false;
    return this;
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return new Promise((resolve) => this.close(resolve));
  }
}

export function connect(...parameters: any[]): Socket {
  const [options] = optionsOf([...parameters]);
  const socket = new Socket(options);
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.connect(...parameters);
}

const isIP = (text: unknown): number => host.isIP(String(text));
const CallableSocket = callable(Socket);

/** Wraps the host's `BlockList`, which only compares addresses and so is deterministic. */
class BlockList {
  readonly #rules = nativeHandle("net", "BlockList");

  static {
    for (const name of ["addAddress", "addRange", "addSubnet", "check"]) {
      Reflect.set(this.prototype, name, function (this: BlockList, ...parameters: unknown[]) {
        return nativeValue(this.#rules, name, ...parameters);
      });
    }
  }

  get rules(): string[] {
    return nativeValue(this.#rules, "rules");
  }
}

export const net = {
  Socket: CallableSocket,
  Stream: CallableSocket,
  Server: callable(Server),
  BlockList,
  connect,
  createConnection: connect,
  createServer: (options?: unknown, onConnection?: Callback) => new Server(options, onConnection),
  isIP,
  isIPv4: (text: unknown) => isIP(text) === 4,
  isIPv6: (text: unknown) => isIP(text) === 6,
  // Every host has only IPv4 addresses, so there is no family to select.
  getDefaultAutoSelectFamily: () => true,
  setDefaultAutoSelectFamily() {},
  getDefaultAutoSelectFamilyAttemptTimeout: () => 250,
  setDefaultAutoSelectFamilyAttemptTimeout() {},
};
