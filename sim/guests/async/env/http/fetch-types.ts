/**
 * `Headers`, `Request` and `Response` of the Fetch standard.
 *
 * Not modelled: immutable and forbidden headers, the range check of a status, and the fields that matter only in a
 * browser (`mode`, `credentials`, `cache`, `referrer`).
 */
import { Buffer, toBuffer } from "../library/buffer.ts";
import { Blob, blobBytes, FormData, formOf, multipartOf } from "./blob.ts";
import { AbortSignal } from "../library/event-target.ts";
import { consumers, webStreamOf } from "../library/stream.ts";
import { URL, URLSearchParams } from "../library/url.ts";

type Pair = [name: string, value: string];

export class Headers {
  readonly #values = new Map<string, string[]>();

  constructor(init?: any) {
    if (init === undefined) return;
    const pairs = Symbol.iterator in Object(init) ? init : Object.entries(init ?? {});
    for (const [name, value] of pairs) this.append(name, value);
  }

  append(name: string, value: unknown): void {
    const key = String(name).toLowerCase();
    if (!/^[\^_`a-z\-0-9!#$%&'*+.|~]+$/.test(key)) {
      throw new TypeError(`Headers.append: "${name}" is an invalid header name.`);
    }
    const text = String(value).trim();
    if (/[\0\r\n]/.test(text)) throw new TypeError(`Headers.append: "${text}" is an invalid header value.`);

    const values = this.#values.get(key);
    if (values === undefined) this.#values.set(key, [text]);
    else values.push(text);
  }

  set(name: string, value: unknown): void {
    this.delete(name);
    this.append(name, value);
  }

  get(name: string): string | null {
    return this.#values.get(name.toLowerCase())?.join(", ") ?? null;
  }

  has(name: string): boolean {
    return this.#values.has(name.toLowerCase());
  }

  delete(name: string): void {
    this.#values.delete(name.toLowerCase());
  }

  getSetCookie(): string[] {
    return [...(this.#values.get("set-cookie") ?? [])];
  }

  /** Sorted by name. The values of one name are joined, except those of `Set-Cookie`. */
  entries(): IterableIterator<Pair> {
    const valuesOf = (name: string): string[] =>
      name === "set-cookie" ? this.getSetCookie() : [this.get(name) as string];
    return [...this.#values.keys()]
      .sort()
      .flatMap((name) => valuesOf(name).map((value): Pair => [name, value]))
      .values();
  }

  keys(): Iterator<string> {
    return [...this].map(([name]) => name).values();
  }

  values(): Iterator<string> {
    return [...this].map(([, value]) => value).values();
  }

  forEach(visit: (value: string, name: string, headers: this) => void, self?: unknown): void {
    for (const [name, value] of this) visit.call(self, value, name, this);
  }

  [Symbol.iterator](): IterableIterator<Pair> {
    return this.entries();
  }

  get [Symbol.toStringTag](): string {
    return "Headers";
  }
}

type Content = Buffer | AsyncIterable<Uint8Array> | null;

/** Converts a body to bytes or a stream, and sets the `Content-Type` that it implies unless there is one. */
function contentOf(body: any, headers: Headers): Content {
  if (body === undefined || body === null) return null;
  if (Symbol.asyncIterator in Object(body)) return body;
  if (ArrayBuffer.isView(body) || body instanceof ArrayBuffer) return Buffer.from(toBuffer(body));
  if (body instanceof FormData) return contentOf(multipartOf(body), headers);

  const textType =
    body instanceof URLSearchParams ? "application/x-www-form-urlencoded;charset=UTF-8" : "text/plain;charset=UTF-8";
  const type = body instanceof Blob ? body.type : textType;
  if (type !== "" && !headers.has("content-type")) headers.set("content-type", type);
  return blobBytes.get(body) ?? Buffer.from(String(body));
}

/** Decodes UTF-8, without a leading byte order mark. */
const textOf = (bytes: Buffer): string => bytes.toString().replace(/^\uFEFF/, "");

/**
 * The body of a request or a response. Its web stream is created on first use, because that package is slow to
 * load.
 */
class Body {
  readonly headers: Headers;
  #content: Content;
  #stream: ReadableStream | undefined;
  #isUsed = false;

  constructor(body: unknown, headers: unknown) {
    this.headers = new Headers(headers);
    this.#content = contentOf(body, this.headers);
  }

  static contentOf(body: Body): Content {
    return body.#content;
  }

  get bodyUsed(): boolean {
    return this.#isUsed;
  }

  get body(): ReadableStream | null {
    const content = this.#content;
    if (content === null) return null;
    this.#stream ??= webStreamOf(content instanceof Buffer ? [new Uint8Array(content)] : content);
    // From now on, the content is read through the stream.
    this.#content = this.#stream as unknown as Content;
    return this.#stream;
  }

  /** The content for a clone. A stream can be read only once, so it is split in two. */
  protected copyContent(): Content {
    if (this.#isUsed) throw new TypeError("Body has already been consumed.");
    if (this.#content === null || this.#content instanceof Buffer) return this.#content;

    const [kept, copy] = (this.body as ReadableStream).tee();
    this.#stream = kept;
    this.#content = kept as unknown as Content;
    return copy as unknown as Content;
  }

  #read(): Buffer | Promise<Buffer> {
    if (this.#isUsed) throw new TypeError("Body is unusable: Body has already been read");
    const content = this.#content;
    this.#isUsed = content !== null;
    if (content === null) return Buffer.alloc(0);
    return content instanceof Buffer ? content : consumers.buffer(content as AsyncIterable<Uint8Array>);
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#read());
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return (await this.bytes()).buffer;
  }

  async blob(): Promise<Blob> {
    return new Blob([await this.#read()], { type: this.headers.get("content-type") ?? "" });
  }

  async formData(): Promise<FormData> {
    return formOf(await this.#read(), this.headers.get("content-type") ?? "");
  }

  async text(): Promise<string> {
    return textOf(await this.#read());
  }

  async json(): Promise<any> {
    return JSON.parse(textOf(await this.#read()));
  }
}

export const { contentOf: contentOfBody } = Body;

export class Request extends Body {
  readonly url: string;
  readonly method: string;
  readonly signal: AbortSignal;
  readonly redirect: string;
  readonly duplex = "half";

  constructor(input: any, init: any = {}) {
    const original = input instanceof Request ? input : undefined;
    super(init?.body ?? (original && Body.contentOf(original)), init?.headers ?? original?.headers);
    if (original === undefined && !URL.canParse(input)) throw new TypeError(`Failed to parse URL from ${input}`);

    this.url = original?.url ?? new URL(input).href;
    this.method = String(init?.method ?? original?.method ?? "GET").toUpperCase();
    this.signal = init?.signal ?? original?.signal ?? new AbortSignal();
    this.redirect = init?.redirect ?? original?.redirect ?? "follow";

    if (Body.contentOf(this) !== null && /^(GET|HEAD)$/.test(this.method)) {
      throw new TypeError("Request with GET/HEAD method cannot have body.");
    }
  }

  clone(): Request {
    return new Request(this, { method: this.method, body: this.copyContent() });
  }
}

export class Response extends Body {
  readonly status: number;
  readonly statusText: string;
  readonly type: string = "default";
  readonly url: string = "";
  readonly redirected: boolean = false;

  constructor(body?: unknown, init: any = {}) {
    super(body, init.headers);
    this.status = init.status ?? 200;
    this.statusText = init.statusText ?? "";
  }

  static json(value: unknown, init: any = {}): Response {
    const headers = new Headers(init.headers);
    if (!headers.has("content-type")) headers.set("content-type", "application/json");
    return new Response(JSON.stringify(value), { ...init, headers });
  }

  static error(): Response {
    return Object.assign(new Response(), { type: "error", status: 0 });
  }

  static redirect(location: unknown, status = 302): Response {
    return new Response(null, { status, headers: { location: new URL(location).href } });
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  clone(): Response {
    return Object.assign(new Response(this.copyContent(), this), {
      type: this.type,
      url: this.url,
      redirected: this.redirected,
    });
  }
}
