/** `fetch`, over `http.request`, with the errors and timeouts of Node.js's undici. */
import { Buffer } from "../library/buffer.ts";
import { codedError } from "../errors.ts";
import type { AbortSignal } from "../library/event-target.ts";
import { contentOfBody, Headers, Request, Response } from "./fetch-types.ts";
import { refuse } from "../host.ts";
import { perBoot } from "../reset.ts";
import { Agent, connectSecurely, HINT_MARGIN_MS, keepAliveHints } from "./agent.ts";
import { ClientRequest } from "./client.ts";
import type { IncomingMessage } from "./incoming.ts";
import type { Socket } from "../network/net.ts";
import { consumers } from "../library/stream.ts";
import { setTimeout } from "../scheduling/timers.ts";
import { URL } from "../library/url.ts";

const CONNECT_TIMEOUT_MS = 10_000;
const RESPONSE_TIMEOUT_MS = 300_000;
const MAX_REDIRECTS = 20;

/** undici's pool: it closes an idle connection by the server's hint, and frees one as soon as a response has arrived. */
class Dispatcher extends Agent {
  override getName(options: any): string {
    return `${options.protocol}//${options.host}:${options.port}`;
  }

  override createConnection(options: any): Socket | undefined {
    const socket = options.protocol === "https:" ? connectSecurely(options) : super.createConnection(options);
    return socket?.setKeepAlive(true, 60_000);
  }

  override keepSocketAlive(socket: Socket): boolean {
    const idleMs = Math.min(600_000, (keepAliveHints.get(socket) ?? 5_000) - HINT_MARGIN_MS);
    socket.setTimeout(idleMs).unref();
    return idleMs > 0;
  }
}

const agents = perBoot(new Map<string, Agent>());

function agentFor(protocol: string): Agent {
  const agent = agents.get(protocol) ?? new Dispatcher({ keepAlive: true, releasesEarly: true });
  agents.set(protocol, Object.assign(agent, { protocol, defaultPort: protocol === "https:" ? 443 : 80 }));
  return agent;
}

interface Hop {
  readonly url: string;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | null;
}

const failure = (cause: unknown, message = "fetch failed"): Error => new TypeError(message, { cause });

export async function fetch(input: unknown, init?: unknown): Promise<Response> {
  const request = new Request(input, init);
  const { signal, url, method, headers } = request;
  if ((init as RequestInit & { dispatcher?: unknown })?.dispatcher)
    refuse("fetch with a `dispatcher`", "Use the fetch of the package undici.");
  const content = contentOfBody(request);
  const body =
    content === null || content instanceof Buffer
      ? content
      : await consumers.buffer(content as AsyncIterable<Uint8Array>);
  let hop: Hop = { url, method, headers, body };
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    signal.throwIfAborted();
    const message = await exchange(hop, signal);
    const status = message.statusCode as number;
    const location = [301, 302, 303, 307, 308].includes(status) ? message.headers["location"] : undefined;
    if (location === undefined || request.redirect === "manual") return responseOf(message, hop, redirects > 0, signal);
    message.resume();
    if (request.redirect === "error") throw failure(new Error("unexpected redirect"));
    const becomesGet = status === 303 ? hop.method !== "HEAD" : status < 303 && hop.method === "POST";
    if (becomesGet) for (const name of ["content-type", "content-length"]) headers.delete(name);
    hop = { ...hop, url: new URL(location, hop.url).href, ...(becomesGet && { method: "GET", body: null }) };
  }
  throw failure(new Error("redirect count exceeded"));
}

function exchange({ url, method, headers, body }: Hop, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const protocol = /^https?:/.exec(url)?.[0];
    if (protocol === undefined) throw failure(new Error("unknown scheme"));
    const sent = {
      accept: "*/*",
      "user-agent": "node",
      ...Object.fromEntries(headers),
      ...(body && { "content-length": body.length }),
    };
    const agent = agentFor(protocol);
    const options = { method, headers: sent, agent, _defaultAgent: agent, timeout: RESPONSE_TIMEOUT_MS };
    const request = new ClientRequest(url, options, resolve);
    const abort = (): void => {
      reject(signal.reason);
      request.destroy();
    };
    signal.addEventListener("abort", abort);
    request.on("close", () => signal.removeEventListener("abort", abort));
    request.on("error", (error: Error) => reject(failure(error.message === "socket hang up" ? closedError() : error)));
    request.on("timeout", () => request.destroy(codedError("UND_ERR_HEADERS_TIMEOUT", "Headers Timeout Error")));
    request.on("socket", limitConnecting);
    request.end(body);
  });
}

const closedError = (): Error =>
  Object.assign(codedError("UND_ERR_SOCKET", "other side closed"), { name: "SocketError" });

function limitConnecting(socket: Socket): void {
  if (!socket.connecting) return;
  const timer = setTimeout(
    () => socket.destroy(codedError("UND_ERR_CONNECT_TIMEOUT", "Connect Timeout Error")),
    CONNECT_TIMEOUT_MS,
  );
  socket.once("connect", () => timer.close()).once("close", () => timer.close());
}

function responseOf(
  message: IncomingMessage,
  { url, method }: Hop,
  redirected: boolean,
  signal: AbortSignal,
): Response {
  const { statusCode: status, statusMessage: statusText, rawHeaders } = message;
  const headers = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name, rawHeaders[at + 1]]] : []));
  const isEmpty = method === "HEAD" || status === 204 || status === 304;
  const body = isEmpty ? null : message.complete ? (message.read() ?? Buffer.alloc(0)) : chunksOf(message, signal);
  if (isEmpty || message.complete) message.resume();
  const encoding = message.headers["content-encoding"] ?? "";
  const isZipped = body !== null && /^(gzip|deflate|br)$/.test(encoding);
  const response = new Response(isZipped ? unzipped(body, encoding) : body, { status, statusText, headers });
  return Object.assign(response, { type: "basic", url: url.replace(/#.*/, ""), redirected });
}

async function* chunksOf(message: IncomingMessage, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of message) yield new Uint8Array(chunk);
  } catch {
    throw signal.aborted ? signal.reason : failure(closedError(), "terminated");
  }
}

async function* unzipped(body: Buffer | AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<Uint8Array> {
  const bytes = body instanceof Buffer ? body : await consumers.buffer(body as AsyncIterable<Uint8Array>);
  yield (require("../library/zlib.ts") as typeof import("../library/zlib.ts")).zlib[
    encoding === "br" ? "brotliDecompressSync" : "unzipSync"
  ](bytes);
}
