/** The connections of `fetch`, with undici's pooling, timeouts and errors. They use TCP directly, without streams. */
import { codedError, socketError, type SystemCode } from "../errors.ts";
import type { Buffer } from "../library/buffer.ts";
import type { AbortSignal } from "../library/event-target.ts";
import { isLoopback, LOOPBACK, nodeAt, resolveHost, warnOutside } from "../network/addresses.ts";
import { keepAliveAfter, openConnection, type Connection, type Endpoint } from "../network/tcp.ts";
import { perBoot } from "../reset.ts";
import { MS, queueIo, Reference } from "../scheduling/loop.ts";
import { setInternalTimeout, type Timeout } from "../scheduling/timers.ts";
import { currentMachine } from "../service/machine.ts";
import { HTTPParser, MAX_READ_BYTES } from "./incoming.ts";

const CONNECT_TIMEOUT_MS = 10_000;
const RESPONSE_TIMEOUT_MS = 300_000;
const KEEP_ALIVE_NS = 60_000 * MS;
/** How long an idle connection is kept: without a hint from the server, before the hinted time, and at most. */
const IDLE_MS = { usual: 4_000, margin: 1_000, max: 600_000 };
/** A body that is not read stops its connection beyond this size. */
const MAX_UNREAD_BYTES = 65_536;

export interface Head {
  readonly statusCode: number;
  readonly statusMessage: string;
  /** Names and values in turn. */
  readonly headers: readonly string[];
  readonly shouldKeepAlive: boolean;
}

/** One response, as it arrives. */
export class Reply {
  head: Head | undefined;
  readonly chunks: Buffer[] = [];
  isComplete = false;
  failure: { readonly error: unknown } | undefined;
  /** Called after each change. */
  onChange: () => void = Object;
  /** Asks for more of the body. */
  resume: () => void = Object;
  /** Closes the connection, unless the response is complete. */
  cancel: (error: unknown) => void = Object;
}

/** By machine, host and port. The most recently used is last. */
const idle = perBoot(new Map<string, Client[]>());

const undiciError = (code: string, name: string, message: string): Error =>
  Object.assign(codedError(code, message), { name });
const closedError = (): Error => undiciError("UND_ERR_SOCKET", "SocketError", "other side closed");

class Client implements Endpoint {
  readonly #pool: Client[];
  readonly #connection: Connection;
  readonly #parser = new HTTPParser("RESPONSE");
  readonly #reference = new Reference();
  #isConnected = false;
  #timer: Timeout;
  #reply: Reply | undefined;
  #isHeadRequest = false;
  #onDone: () => void = Object;

  constructor(pool: Client[], address: string, port: number) {
    this.#pool = pool;
    this.#connection = openConnection(address, port);
    this.#connection.endpoint = this;
    this.#connection.setKeepAlive(keepAliveAfter(KEEP_ALIVE_NS));
    const onTimeout = (): void =>
      this.#close(undiciError("UND_ERR_CONNECT_TIMEOUT", "ConnectTimeoutError", "Connect Timeout Error"));
    this.#timer = setInternalTimeout(onTimeout, CONNECT_TIMEOUT_MS).unref();
    this.#parser[HTTPParser.kOnHeadersComplete] = (head: Head): number => {
      if (head.statusCode >= 200 && this.#reply !== undefined) this.#reply.head = head;
      return Number(this.#isHeadRequest);
    };
    this.#parser[HTTPParser.kOnBody] = (chunk: Buffer): unknown => this.#reply?.chunks.push(chunk);
    this.#parser[HTTPParser.kOnMessageComplete] = (): unknown => this.#reply?.head && this.#onComplete(this.#reply);
  }

  send(request: Buffer, isHeadRequest: boolean, reply: Reply, signal: AbortSignal): void {
    const onAbort = (): void => this.#close(signal.reason);
    signal.addEventListener("abort", onAbort);
    this.#onDone = () => signal.removeEventListener("abort", onAbort);
    this.#reply = reply;
    this.#isHeadRequest = isHeadRequest;
    this.#reference.isActive = true;
    reply.resume = () => this.#connection.resume();
    reply.cancel = (error) => this.#reply === reply && this.#close(error);
    if (this.#isConnected) this.#awaitResponse();
    this.#connection.write(request, Object);
  }

  #awaitResponse(): void {
    const onTimeout = (): void => {
      const part = this.#reply?.head === undefined ? "Headers" : "Body";
      this.#close(undiciError(`UND_ERR_${part.toUpperCase()}_TIMEOUT`, `${part}TimeoutError`, `${part} Timeout Error`));
    };
    this.#timer.close();
    this.#timer = setInternalTimeout(onTimeout, RESPONSE_TIMEOUT_MS).unref();
  }

  onConnect(): void {
    this.#isConnected = true;
    this.#awaitResponse();
  }

  onData(bytes: Buffer): boolean {
    const reply = this.#reply;
    if (reply === undefined) this.#close(undefined);
    for (let at = 0; at < bytes.length && this.#reply !== undefined; at += MAX_READ_BYTES) {
      const result: unknown = this.#parser.execute(bytes.subarray(at, at + MAX_READ_BYTES));
      if (result instanceof Error) this.#close(Object.assign(result, { name: "HTTPParserError" }));
    }
    reply?.onChange();
    if (this.#reply === undefined) return true;
    this.#timer.refresh();
    return this.#reply.chunks.reduce((sum, chunk) => sum + chunk.length, 0) < MAX_UNREAD_BYTES;
  }

  #onComplete(reply: Reply): void {
    const { headers, shouldKeepAlive } = reply.head as Head;
    const hint = headers.find((_, at) => at % 2 === 1 && /^keep-alive$/i.test(headers[at - 1] as string));
    const seconds = /timeout=(\d+)/.exec(hint ?? "")?.[1];
    const idleMs =
      seconds === undefined ? IDLE_MS.usual : Math.min(IDLE_MS.max, Number(seconds) * 1000 - IDLE_MS.margin);
    reply.isComplete = true;
    this.#release();
    if (!shouldKeepAlive || idleMs <= 0) return this.#close(undefined);
    this.#timer = setInternalTimeout(() => this.#close(undefined), idleMs).unref();
    this.#pool.push(this);
  }

  onEnd(): void {
    const reply = this.#reply;
    // This completes a body without a length.
    this.#parser.finish();
    reply?.onChange();
    this.#close(this.#reply && closedError());
  }

  onError(code: SystemCode): void {
    const { address, port } = this.#connection;
    this.#close(this.#isConnected ? socketError(code, "read") : socketError(code, "connect", address, port));
  }

  #release(): void {
    this.#reply = undefined;
    this.#reference.isActive = false;
    this.#timer.close();
    this.#onDone();
  }

  #close(error: unknown): void {
    const reply = this.#reply;
    if (this.#pool.includes(this)) this.#pool.splice(this.#pool.indexOf(this), 1);
    this.#release();
    this.#connection.close();
    if (reply !== undefined) fail(reply, error);
  }
}

function fail(reply: Reply, error: unknown): void {
  reply.failure = { error };
  reply.onChange();
}

function connect(pool: Client[], hostname: string, port: number): Client | Error {
  const address = resolveHost(hostname);
  if (typeof address !== "string") return address;
  if (nodeAt(address) !== undefined) return new Client(pool, isLoopback(address) ? LOOPBACK : address, port);
  warnOutside(address);
  return socketError("ENETUNREACH", "connect", address, port);
}

/** Sends a request's bytes on an idle connection, or on a new one. */
export function dispatch(
  hostname: string,
  port: number,
  request: Buffer,
  isHeadRequest: boolean,
  signal: AbortSignal,
): Reply {
  const key = `${currentMachine()} ${hostname}:${port}`;
  const pool = idle.get(key) ?? [];
  idle.set(key, pool);
  const reply = new Reply();
  const client = pool.pop() ?? connect(pool, hostname, port);
  if (client instanceof Client) client.send(request, isHeadRequest, reply, signal);
  else queueIo(() => fail(reply, client));
  return reply;
}
