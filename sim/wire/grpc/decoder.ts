/** gRPC's calls over HTTP/2 without TLS: their methods, the text in their messages, and their statuses. */
import { printable, utf8, withoutIds } from "../bytes.ts";
import { Cursor, Framer } from "../cursor.ts";
import { answer, message, type Access, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";
import { HeaderReader } from "./hpack.ts";

const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
export const isHttp2 = (bytes: string): boolean => bytes.startsWith(PREFACE);
/** A server may send its SETTINGS before it has read the preface. */
export const isHttp2Settings = (bytes: string): boolean => /^\0\0[^]\x04\0{5}/.test(bytes);

const FRAME = { data: 0, headers: 1, reset: 3, continuation: 9 };
const FLAG = { endStream: 1, endHeaders: 4, padded: 8, priority: 0x20 };

const STATUSES = `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
  RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS
  UNAUTHENTICATED`.split(/\s+/);
const READING_METHOD =
  /\/(Get|List|Read|Range|Find|Search|Query|Describe|Watch|Check|Poll)(?![a-z]|.*(Or|And)[A-Z])\w*$/;

interface Frame {
  readonly stream: number;
  readonly headers?: ReadonlyMap<string, string>;
  readonly data?: string;
  readonly isEnd: boolean;
  readonly isReset?: boolean;
}

/** One direction. */
class FrameReader {
  readonly #frames = new Framer(9, (header) => 9 + header.unsigned(3));
  readonly #headers = new HeaderReader();
  #block = "";
  #endsStream = false;

  read(bytes: string): Frame[] {
    return this.#frames.read(bytes).flatMap((frame) => this.#frameOf(new Cursor(frame.slice(3))) ?? []);
  }

  #frameOf(cursor: Cursor): Frame | undefined {
    const [type, flags, stream] = [cursor.unsigned(1), cursor.unsigned(1), cursor.unsigned(4)];
    if (type === FRAME.reset) return { stream, isEnd: true, isReset: true };
    if (type !== FRAME.data && type !== FRAME.headers && type !== FRAME.continuation) return undefined;
    const padding = (flags & FLAG.padded) === 0 ? 0 : cursor.unsigned(1);
    if (type === FRAME.headers && (flags & FLAG.priority) !== 0) cursor.take(5);
    const [payload, isEnd] = [cursor.take(cursor.left - padding), (flags & FLAG.endStream) !== 0];
    if (type === FRAME.data) return { stream, data: payload, isEnd };
    if (type === FRAME.headers) [this.#block, this.#endsStream] = ["", isEnd];
    this.#block += payload;
    if ((flags & FLAG.endHeaders) === 0) return undefined;
    return { stream, headers: this.#headers.read(this.#block), isEnd: this.#endsStream };
  }
}

interface Call {
  /** `shop.Orders/Create`, or `GET /orders` for other uses of HTTP/2. */
  readonly method: string;
  readonly isGrpc: boolean;
  readonly requests: Framer;
  readonly responses: Framer;
  /** Its first message, which the status answers. */
  operation?: Operation;
  response?: string;
  httpStatus?: string | undefined;
}

const messageFramer = (): Framer => new Framer(5, (header) => 5 + new Cursor(header.take().slice(1)).unsigned(4));

const COMPRESSED = "(compressed)";

/** Without its schema, a message shows only its text. */
const textOf = (framed: string): string =>
  framed.startsWith("\0") ? printable(framed.slice(5).replace(/[\t-\r]/g, "\0")).replace(/^·|·$/g, "") : COMPRESSED;

const percentDecoded = (text: string): string =>
  utf8(text.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCodePoint(Number.parseInt(hex, 16))));

function replyOf({ response = "", httpStatus }: Call, { headers, isReset }: Frame): Reply {
  if (isReset === true) return { type: "error", message: "the stream was reset" };
  const code = headers?.get("grpc-status");
  if (code === undefined) return { type: "status", status: Number(httpStatus ?? 0), body: "" };
  if (code === "0") return { type: "value", value: `OK ${response}`.trim() };
  const details = percentDecoded(headers?.get("grpc-message") ?? "");
  return { type: "error", message: `${STATUSES[Number(code)] ?? `status ${code}`} ${details}`.trim() };
}

export class GrpcDecoder implements Decoder {
  readonly #service: string;
  readonly #requests = new FrameReader();
  readonly #replies = new FrameReader();
  readonly #calls = new Map<number, Call>();
  #prefaceLeft = PREFACE.length;

  constructor(service: string) {
    this.#service = service;
  }

  onRequest(bytes: string): Operation[] {
    const frames = this.#requests.read(bytes.slice(this.#prefaceLeft));
    this.#prefaceLeft = Math.max(0, this.#prefaceLeft - bytes.length);
    return frames.flatMap(({ stream, headers, data = "", isEnd, isReset }) => {
      if (isReset === true) this.#calls.delete(stream);
      const path = headers?.get(":path");
      if (headers !== undefined && path !== undefined) this.#calls.set(stream, callOf(path, headers));
      const call = this.#calls.get(stream);
      if (call === undefined) return [];
      const texts = call.isGrpc ? call.requests.read(data).map(textOf) : [];
      if (call.operation === undefined && texts.length === 0 && (isEnd || !call.isGrpc)) texts.push("");
      return texts.map((text) => this.#operationOf(call, text));
    });
  }

  #operationOf(call: Call, text: string): Operation {
    const { method, isGrpc, operation: first } = call;
    const verb = (isGrpc ? READING_METHOD : /^(GET|HEAD) /).test(method) ? "read" : "change";
    const access: Access = { store: "service", name: this.#service, verb, where: {} };
    const statement = isGrpc ? method : withoutIds(method.replace(/\?.*/, ""));
    const operation = message("grpc", `${method} ${text}`, statement, { accesses: [access], values: [text] });
    if (text === COMPRESSED || !isGrpc) operation.isUndecoded = true;
    // The messages of a stream have no individual replies.
    if (first !== undefined) first.isOneWay = operation.isOneWay = true;
    call.operation ??= operation;
    return operation;
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#replies.read(bytes).flatMap((frame) => {
      const call = this.#calls.get(frame.stream);
      if (call === undefined) return [];
      call.httpStatus ??= frame.headers?.get(":status");
      for (const framed of call.isGrpc ? call.responses.read(frame.data ?? "") : []) {
        if (call.response !== undefined && call.operation !== undefined) call.operation.isOneWay = true;
        call.response ??= textOf(framed);
      }
      if (!frame.isEnd) return [];
      this.#calls.delete(frame.stream);
      return call.operation === undefined ? [] : answer(call.operation, replyOf(call, frame), at);
    });
  }
}

function callOf(path: string, headers: ReadonlyMap<string, string>): Call {
  const isGrpc = headers.get("content-type")?.startsWith("application/grpc") === true;
  const method = isGrpc ? path.slice(1) : `${headers.get(":method")} ${path}`;
  return { method, isGrpc, requests: messageFramer(), responses: messageFramer() };
}
