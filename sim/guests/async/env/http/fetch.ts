/**
 * `fetch`: requests, redirects and responses. `dispatcher.ts` manages the connections.
 *
 * Not modelled: streaming uploads (the body is read completely first), streaming decompression, custom dispatchers
 * (refused), and schemes other than `http:` and `https:`. No `Accept-Encoding` header is added.
 */
import { refuse } from "../host.ts";
import { Buffer } from "../library/buffer.ts";
import type { AbortSignal } from "../library/event-target.ts";
import { consumers } from "../library/stream.ts";
import { URL } from "../library/url.ts";
import { noteResponse } from "../service/oversights.ts";
import { dispatch, type Head, type Reply } from "./dispatcher.ts";
import { contentOfBody, Request, Response, type Headers } from "./fetch-types.ts";

const MAX_REDIRECTS = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

/** One request in a chain of redirects. */
interface Hop {
  readonly url: string;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | null;
}

const fetchError = (cause: unknown, message = "fetch failed"): Error => new TypeError(message, { cause });

export async function fetch(input: unknown, init?: { readonly dispatcher?: unknown }): Promise<Response> {
  const request = new Request(input, init);
  const { signal, url, method, headers } = request;
  if (init?.dispatcher) refuse("fetch with a `dispatcher`", "Use the fetch of the package undici.");

  const content = contentOfBody(request);
  const body =
    content === null || content instanceof Buffer
      ? content
      : await consumers.buffer(content as AsyncIterable<Uint8Array>);

  let hop: Hop = { url, method, headers, body };
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    signal.throwIfAborted();
    const reply = await exchange(hop, signal);
    const response = responseOf(reply, hop, redirects > 0, signal);
    const { status } = response;
    const location = REDIRECT_STATUSES.includes(status) ? response.headers.get("location") : null;
    if (location === null || request.redirect === "manual") return response;
    reply.cancel(undefined);
    if (request.redirect === "error") throw fetchError(new Error("unexpected redirect"));

    // 303 turns every method but HEAD into GET. 301 and 302 change only POST, and 307 and 308 change nothing.
    const becomesGet = status === 303 ? hop.method !== "HEAD" : status < 303 && hop.method === "POST";
    const target = new URL(location, hop.url);
    if (becomesGet) for (const name of ["content-type", "content-length"]) headers.delete(name);
    const isCrossOrigin = target.origin !== new URL(hop.url).origin;
    if (isCrossOrigin) for (const name of ["authorization", "cookie"]) headers.delete(name);
    hop = { ...hop, url: target.href, ...(becomesGet && { method: "GET", body: null }) };
  }
  throw fetchError(new Error("redirect count exceeded"));
}

function serializeRequest({ method, headers, body }: Hop, { pathname, search, host }: URL): Buffer {
  let head = `${method} ${pathname}${search} HTTP/1.1\r\naccept: ${headers.get("accept") ?? "*/*"}\r\n`;
  head += `user-agent: ${headers.get("user-agent") ?? "node"}\r\n`;
  for (const [name, value] of headers) {
    if (!/^(accept|user-agent|content-length|host)$/.test(name)) head += `${name}: ${value}\r\n`;
  }
  if (body !== null) head += `content-length: ${body.length}\r\n`;
  head += `Host: ${host}\r\n${headers.has("connection") ? "" : "Connection: keep-alive\r\n"}`;
  const expectsBody = !/^(GET|HEAD|DELETE|OPTIONS)$/.test(method);
  if (body === null && expectsBody) head += "Content-Length: 0\r\n";

  const bytes = Buffer.from(`${head}\r\n`, "latin1");
  return body === null ? bytes : Buffer.concat([bytes, body]);
}

/** Resolves once the response's head has arrived. */
function exchange(hop: Hop, signal: AbortSignal): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const url = new URL(hop.url);
    if (url.protocol !== "http:" && url.protocol !== "https:") throw fetchError(new Error("unknown scheme"));

    const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
    const reply = dispatch(url.hostname, port, serializeRequest(hop, url), hop.method === "HEAD", signal);
    reply.onChange = () => {
      if (reply.head !== undefined) resolve(reply);
      else if (reply.failure !== undefined) reject(signal.aborted ? signal.reason : fetchError(reply.failure.error));
    };
  });
}

function responseOf(reply: Reply, { url, method }: Hop, redirected: boolean, signal: AbortSignal): Response {
  const { statusCode: status, statusMessage: statusText, headers: rawHeaders } = reply.head as Head;
  // Records the status for the test's current call, so that a report can say that the test ignored an HTTP error.
  noteResponse(status);
  // Names and values alternate in the list.
  const isEncodingValue = (_: string, at: number): boolean =>
    at % 2 === 1 && /^content-encoding$/i.test(rawHeaders[at - 1] as string);
  const encoding = rawHeaders.find(isEncodingValue) ?? "";

  const isEmpty = method === "HEAD" || status === 204 || status === 304;
  let body: Buffer | AsyncIterableIterator<Uint8Array> | null = null;
  if (!isEmpty) body = reply.isComplete ? Buffer.concat(reply.chunks) : chunksOf(reply, signal);
  if (body !== null && /^(gzip|deflate|br)$/.test(encoding)) body = decompressed(body, encoding);
  const response = new Response(body, { status, statusText });

  for (let at = 0; at < rawHeaders.length; at += 2) {
    response.headers.append(rawHeaders[at] as string, rawHeaders[at + 1]);
  }
  return Object.assign(response, { type: "basic", url: url.replace(/#.*/, ""), redirected });
}

/** The body as it arrives. Cancelling the iterator closes the connection, even before the first read or during one. */
function chunksOf(reply: Reply, signal: AbortSignal): AsyncIterableIterator<Uint8Array> {
  return {
    async next() {
      while (reply.chunks.length === 0 && !reply.isComplete && reply.failure === undefined) {
        reply.resume();
        await new Promise<void>((resolve) => (reply.onChange = resolve));
      }

      const chunk = reply.chunks.shift();
      if (chunk !== undefined) return { done: false, value: new Uint8Array(chunk) };
      if (reply.failure?.error === undefined) return { done: true, value: undefined };
      throw signal.aborted ? signal.reason : fetchError(reply.failure?.error, "terminated");
    },
    async return() {
      reply.cancel(undefined);
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

async function* decompressed(body: Buffer | AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<Uint8Array> {
  const bytes = body instanceof Buffer ? body : await consumers.buffer(body as AsyncIterable<Uint8Array>);
  const { zlib } = require("../library/zlib.ts") as typeof import("../library/zlib.ts");
  yield encoding === "br" ? zlib.brotliDecompressSync(bytes) : zlib.unzipSync(bytes);
}
