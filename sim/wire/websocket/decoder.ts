/** The messages of a connection that HTTP has upgraded to a WebSocket (RFC 6455, section 5). */
import { countOf } from "../../text/units.ts";
import { printable, withoutIds } from "../bytes.ts";
import { message, type Decoder, type Operation } from "../operation.ts";
import { cborText } from "./cbor.ts";

const OPCODES = { continuation: 0, text: 1, close: 8, ping: 9 };
/** Only this many bytes at the start of a message are kept. */
const MAX_KEPT = 65_536;

/** A message, which may span several frames. `length` counts all its bytes, although `payload` may be truncated. */
interface Content {
  readonly opcode: number;
  readonly isCompressed: boolean;
  payload: string;
  length: number;
}

interface Frame {
  readonly content: Content;
  readonly isFinal: boolean;
  readonly mask: string;
  readonly length: number;
  read: number;
}

/** One direction. */
class WebSocketReader {
  #rest = "";
  #frame: Frame | undefined;
  /** The message whose last frame has not arrived. Control frames may come between its fragments. */
  #fragmented: Content | undefined;

  read(bytes: string): Content[] {
    const complete: Content[] = [];
    this.#rest += bytes;
    for (;;) {
      this.#frame ??= this.#readHeader();
      const frame = this.#frame;
      if (frame === undefined) break;

      const { content, mask } = frame;
      const count = Math.min(this.#rest.length, frame.length - frame.read);
      for (let at = 0; at < count && content.payload.length < MAX_KEPT; at += 1) {
        content.payload += String.fromCharCode(this.#rest.charCodeAt(at) ^ mask.charCodeAt((frame.read + at) % 4));
      }
      this.#rest = this.#rest.slice(count);
      content.length += count;
      frame.read += count;
      if (frame.read < frame.length) break;

      if (frame.isFinal) complete.push(content);
      this.#frame = undefined;
    }
    return complete;
  }

  /**
   * Consumes a frame's header, or returns undefined if it is incomplete. The first byte has the final bit (0x80), the
   * compression bit (0x40) and the opcode. The second has the mask bit (0x80) and the length.
   */
  #readHeader(): Frame | undefined {
    const first = this.#rest.charCodeAt(0);
    const second = this.#rest.charCodeAt(1);
    const short = second & 0x7f;
    // The lengths 126 and 127 mean that the real one follows, in 2 or 8 bytes.
    let maskAt = 2;
    if (short === 126) maskAt = 4;
    if (short === 127) maskAt = 10;
    const end = maskAt + (second & 0x80 ? 4 : 0);
    if (this.#rest.length < end) return undefined;

    let length = maskAt === 2 ? short : 0;
    for (let at = 2; at < maskAt; at += 1) length = 256 * length + this.#rest.charCodeAt(at);
    const mask = this.#rest.slice(maskAt, end).padEnd(4, "\0");
    this.#rest = this.#rest.slice(end);

    const opcode = first & 0x0f;
    const isFinal = (first & 0x80) !== 0;
    const continued = opcode === OPCODES.continuation ? this.#fragmented : undefined;
    const content = continued ?? { opcode, isCompressed: (first & 0x40) !== 0, payload: "", length: 0 };
    if (opcode < OPCODES.close) this.#fragmented = isFinal ? undefined : content;
    return { content, isFinal, mask, length, read: 0 };
  }
}

function textOf({ opcode, isCompressed, payload, length }: Content): string {
  if (isCompressed) return `(${countOf(length, "byte")}, compressed)`;
  if (opcode === OPCODES.text) return printable(payload);
  // A binary message is shown as CBOR if it is that, and otherwise by its size and its readable words.
  const words = payload.slice(0, 1_000).match(/[ -~]{4,}/g) ?? [];
  return cborText(payload) ?? [`(${countOf(length, "byte")})`, ...words].join(" ");
}

function operationOf(content: Content, isPushed: boolean): Operation {
  const { opcode, payload } = content;
  const facts = { isOneWay: true, isPushed };
  if (opcode > OPCODES.close) {
    return message("websocket", opcode === OPCODES.ping ? "WS ping" : "WS pong", undefined, {
      ...facts,
      isSetup: true,
    });
  }
  if (opcode === OPCODES.close) {
    const code = payload.length < 2 ? "" : 256 * payload.charCodeAt(0) + payload.charCodeAt(1);
    return message("websocket", `WS close ${code} ${printable(payload.slice(2))}`, undefined, facts);
  }
  const text = textOf(content);
  // A message such as `{"type": "join"}` is named by that field.
  const type = /"(?:type|event|action|method|op)": ?"([\w.:/-]{1,40})"/.exec(text)?.[1] ?? "message";
  return message("websocket", `WS ${text}`, withoutIds(type), {
    ...facts,
    values: [text],
    ...(content.isCompressed && { isUndecoded: true }),
  });
}

export class WebSocketDecoder implements Decoder {
  readonly #fromClient = new WebSocketReader();
  readonly #fromServer = new WebSocketReader();

  onRequest(bytes: string): Operation[] {
    return this.#fromClient.read(bytes).map((content) => operationOf(content, false));
  }

  onReply(bytes: string): Operation[] {
    return this.#fromServer.read(bytes).map((content) => operationOf(content, true));
  }
}
