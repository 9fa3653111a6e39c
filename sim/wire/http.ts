/**
 * Pairs the requests of an HTTP/1 connection with their responses, in order. It does not decompress bodies or read
 * trailers, and keeps only the start of a long body.
 *
 * A message's head is its first line and its headers. A message is reported as soon as its head is complete, and
 * again as more of its body arrives, so an operation is filled in gradually.
 */
import { awsActionOf, isSqs, sqsRequest, sqsResponse, verbOfAction } from "./aws.ts";
import { abridge, isBinary, MAX_STATEMENT, printable, utf8, withoutIds } from "./bytes.ts";
import type { Access, Decoder, Moment, Operation } from "./operation.ts";

const MAX_BODY = 4_000;
/** A body of SQS is parsed, so all of it is kept: up to ten messages of 1 MiB. */
const MAX_SQS_BODY = 12 << 20;

interface Message {
  readonly head: string;
  /** What has arrived of its body. */
  readonly body: string;
  /** This is the first report of the message. */
  readonly isNew: boolean;
  /** More of its body is due. */
  readonly isPartial: boolean;
  /** The body's bytes, as far as they are kept. */
  readonly bytes: string;
}

const isUpgrade = (head: string): boolean => head.startsWith("HTTP/1.1 101") && /^upgrade: *websocket/im.test(head);

const isDecodable = ({ head, bytes }: Message): boolean =>
  isSqs(head) || (bytes.length <= MAX_BODY && !isBinary(bytes));

/** A chunk's size in hexadecimal and its extensions, after the line break that ends the previous chunk. */
const CHUNK_HEAD = /^(?:\r\n)?0*([1-9a-f][\da-f]*)[^\r]*\r\n/i;
/** The empty chunk that ends a body, its trailer fields and an empty line (RFC 9112, §7.1). */
const LAST_CHUNK = /^(?:\r\n)?0+(?:[ \t]*;[^\r]*)?\r\n(?:[^\r]+\r\n)*\r\n/;

/** One direction of a connection. */
class MessageReader {
  maxBody = MAX_BODY;
  /** The bytes that have arrived and are not parsed yet. */
  #rest = "";
  #head: string | undefined;
  #body = "";
  /** The bytes that are left of the body, or of the chunk. Infinity for a body that ends with the connection. */
  #left = 0;
  #isChunked = false;

  /** `lengthOf` overrides the headers' length for a message that cannot have a body, such as a 204 response. */
  read(bytes: string, lengthOf: (head: string) => number | undefined): Message[] {
    const messages: Message[] = [];
    this.#rest += bytes;
    while (this.#rest !== "") {
      const isNew = this.#head === undefined;
      if (isNew && !this.#readHead(lengthOf)) break;

      // Stop reporting a message once `maxBody` is reached. A stream, as between etcd's members, may go on for long.
      const isKept = isNew || this.#body.length < this.maxBody;
      const isComplete = this.#readBody();
      const isPartial = !isComplete && this.#left !== Infinity;
      const bytes = this.#body;
      if (isKept) messages.push({ head: this.#head as string, body: printable(bytes), isNew, isPartial, bytes });
      if (!isComplete) break;

      // After an upgrade, the remaining bytes are WebSocket frames. They stay in `unread`.
      const isLast = isUpgrade(this.#head as string);
      this.#head = undefined;
      if (isLast) break;
    }
    return messages;
  }

  get unread(): string {
    return this.#rest;
  }

  /** Consumes a head, and sets how its body is read. Returns false if the head is incomplete. */
  #readHead(lengthOf: (head: string) => number | undefined): boolean {
    const end = this.#rest.indexOf("\r\n\r\n");
    if (end < 0) return false;
    const head = this.#rest.slice(0, end).trimStart();
    this.#head = head;
    this.#rest = this.#rest.slice(end + 4);
    this.#body = "";

    const contentLength = /^content-length: *(\d+)/im.exec(head)?.[1];
    const fixedLength = lengthOf(head);
    if (isSqs(head)) this.maxBody = MAX_SQS_BODY;
    this.#isChunked = fixedLength === undefined && /^transfer-encoding: *chunked/im.test(head);
    this.#left = fixedLength ?? Number(contentLength ?? (this.#isChunked ? 0 : this.#unstatedLength(head)));
    return true;
  }

  /**
   * The length of a body whose head states none. A response lasts until the connection closes. After a request, the
   * bytes that have arrived are its body, unless they look like the start of the next request.
   */
  #unstatedLength(head: string): number {
    if (head.startsWith("HTTP/")) return Infinity;
    // A request starts with a method in capitals, such as `GET `.
    return /^\s*[A-Z-]*( |$)/.test(this.#rest) ? 0 : this.#rest.length;
  }

  /** Consumes what has arrived of the body. Returns whether the body is complete. */
  #readBody(): boolean {
    for (;;) {
      const part = this.#rest.slice(0, this.#left);
      if (this.#body.length < this.maxBody) this.#body += part;
      this.#rest = this.#rest.slice(part.length);
      this.#left -= part.length;
      if (this.#left > 0 || !this.#isChunked) return this.#left === 0;

      const [line, size] = CHUNK_HEAD.exec(this.#rest) ?? LAST_CHUNK.exec(this.#rest) ?? [];
      if (line === undefined) return false;
      this.#rest = this.#rest.slice(line.length);
      if (size === undefined) return true;
      this.#left = parseInt(size, 16);
    }
  }
}

const VERBS: { readonly [method: string]: Access["verb"] } = {
  GET: "read",
  HEAD: "read",
  OPTIONS: "read",
  PUT: "set",
  DELETE: "delete",
};

/**
 * RPC-style services send reads by POST, too: `/get`, `/v1/getUser`, `/orders/search`. It matches neither `/reader` nor
 * `/getOrCreate`.
 */
const READING_PATH =
  /\/_?([Gg]et|[Rr]ead|[Ff]ind|[Ll]ist|[Ss]earch|[Qq]uery|[Ll]ookup|[Ss]how)(?![a-z]|.*(Or|And)[A-Z])[^/]*$/;

function verbOf(method: string, path: string): Access["verb"] {
  if (Object.hasOwn(VERBS, method)) return VERBS[method] as Access["verb"];
  return method === "POST" && READING_PATH.test(path) ? "read" : "change";
}

export const isHttp = (bytes: string): boolean => /^[A-Z-]+ \S+ HTTP\/1\.\d\r/.test(bytes);

export class HttpDecoder implements Decoder {
  /** Set once the server has switched to WebSocket: the bytes that followed its response. */
  afterUpgrade: string | undefined;
  readonly #service: string;
  readonly #requests = new MessageReader();
  readonly #responses = new MessageReader();
  readonly #pending: Operation[] = [];
  /** The request whose body is arriving, and the one whose response is. */
  #sending: Operation | undefined;
  #answering: Operation | undefined;
  /** The bodies of the requests to SQS. */
  readonly #inputs = new WeakMap<Operation, string>();

  constructor(service: string) {
    this.#service = service;
  }

  /** Reads bytes from the client, and returns the requests that begin in them. */
  onRequest(bytes: string): Operation[] {
    return this.#requests
      .read(bytes, () => undefined)
      .flatMap((message) => {
        if (message.isNew) {
          this.#sending = this.#operationOf(message);
          this.#pending.push(this.#sending);
        }
        const request = this.#sending as Operation;
        Object.assign(request, this.#contentOf(message));
        if (!isDecodable(message)) request.isUndecoded = true;

        const action = awsActionOf(message.head, message.body);
        if (action !== undefined && isSqs(message.head) && !message.isPartial) {
          this.#responses.maxBody = MAX_SQS_BODY;
          this.#inputs.set(request, utf8(message.bytes));
          Object.assign(request, sqsRequest(action, this.#inputs.get(request) as string));
        }
        return message.isNew ? [request] : [];
      });
  }

  /**
   * Creates the operation for a new request. An injected fault may be triggered by the request's first segment, so the
   * `statement` that names it depends on nothing later.
   */
  #operationOf({ head, body }: Message): Operation {
    const [method = "", target = ""] = head.split(" ", 2);
    const path = target.replace(/\?.*/, "");
    // The first segment after any `api` or version: `/api/v1/orders` of `/api/v1/orders/7`.
    const route = /^\/(?:(?:api|v\d+)\/)*[a-z_-]*(?=\/|$)/i.exec(path)?.[0] ?? "";
    const statement = abridge(`${method} ${withoutIds(path)}`, MAX_STATEMENT);
    const key = /^(?:x-)?idempotency-key: *([^\r]*)/im.exec(head)?.[1];
    const action = awsActionOf(head, body);

    return {
      protocol: "http",
      shape: `${action ?? method} ${this.#service}${route}`,
      statement: action ?? statement,
      text: "",
      accesses: [],
      values: [],
      ...(action && { formerStatement: statement }),
      ...(action === "ReceiveMessage" && { isPoll: true }),
      ...(key && { idempotencyKey: key }),
    };
  }

  /** The parts of an operation that depend on how much of the body has arrived. */
  #contentOf({ head, body }: Message): Pick<Operation, "text" | "accesses" | "values"> {
    const [method = "", target = ""] = head.split(" ", 2);
    const path = target.replace(/\?.*/, "");
    const action = awsActionOf(head, body);
    const verb = action === undefined ? verbOf(method, path) : verbOfAction(action);
    let name = `${method} ${target}`;
    if (action !== undefined) name = target === "/" ? action : `${action} ${target}`;
    const access: Access = { store: "service", name: this.#service, verb, where: { path }, values: { value: body } };
    return { text: `${name} ${abridge(body, 200)}`.trim(), accesses: [access], values: [target, body] };
  }

  /** Reads bytes from the server, and returns the requests that they answer. `at` is the trace event and its time. */
  onReply(bytes: string, at: Moment): Operation[] {
    const lengthOf = (head: string): number | undefined => {
      const isBodiless = /^\S+ (1..|204|304)/.test(head) || this.#pending[0]?.shape.startsWith("HEAD ");
      return isBodiless ? 0 : undefined;
    };
    return this.#responses.read(bytes, lengthOf).flatMap((response) => this.#onResponse(response, at) ?? []);
  }

  /** Updates the request that a response answers. Returns the request if it now counts as answered. */
  #onResponse({ head, body, isNew, isPartial, bytes }: Message, at: Moment): Operation | undefined {
    const status = Number(head.split(" ", 2)[1]);
    const isFinal = status >= 200;
    if (isUpgrade(head)) this.afterUpgrade = this.#responses.unread;
    else if (!isFinal) return undefined;

    if (isNew) this.#answering = this.#pending.shift();
    const request = this.#answering;
    if (request === undefined) return undefined;
    request.reply = { type: "status", status, body };
    request.replySummary = abridge(`${/ ([^\r]*)/.exec(head)?.[1]} ${body}`, 200);

    // Only the whole response of SQS says which messages it has.
    const sqsInput = status === 200 ? this.#inputs.get(request) : undefined;
    if (sqsInput !== undefined) {
      if (isPartial) return undefined;
      Object.assign(request, sqsResponse(request, sqsInput, utf8(bytes)));
    }
    // A response counts once: at its head, or for SQS when it is complete.
    const wasReported = !isNew && (sqsInput === undefined || request.replied !== undefined);
    if (wasReported) return undefined;

    // `applied` is when a write became visible. A poll that received nothing wrote nothing.
    const mayHaveWritten = request.accesses[0]?.verb !== "read" && request.deliveries?.length !== 0;
    if (status < 400 && mayHaveWritten) request.applied = at;
    return Object.assign(request, { replied: at });
  }
}
