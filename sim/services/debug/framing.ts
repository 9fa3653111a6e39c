/** Splits one direction of a debugger's connection into its messages. The bytes themselves are passed on untouched. */

/** The first unit in `bytes`, or undefined while it is incomplete. Without a payload it is no message. */
type Unit = { readonly length: number; readonly payload?: Buffer; readonly isContinued?: boolean } | undefined;

const HEADER_END = "\r\n\r\n";

/** HTTP's header, which the Debug Adapter Protocol uses too, with its body. */
function headedUnit(bytes: Buffer): Unit {
  const end = bytes.indexOf(HEADER_END);
  if (end < 0) return undefined;
  const start = end + HEADER_END.length;
  const length = start + Number(/^content-length: *(\d{1,9})/im.exec(bytes.toString("latin1", 0, end))?.[1] ?? 0);
  return bytes.length < length ? undefined : { length, payload: bytes.subarray(start, length) };
}

/** RFC 6455, section 5.2. */
function webSocketFrame(bytes: Buffer): Unit {
  const [first = 0, second = 0] = bytes;
  const short = second & 127;
  const isMasked = second >= 128;
  // A length of 126 or 127 means that the real one follows, in 2 or 8 bytes.
  let maskAt = 2;
  if (short === 126) maskAt = 4;
  if (short === 127) maskAt = 10;
  const start = maskAt + (isMasked ? 4 : 0);
  if (bytes.length < start) return undefined;

  let size = short;
  if (short === 126) size = bytes.readUInt16BE(2);
  if (short === 127) size = Number(bytes.readBigUInt64BE(2));
  if (bytes.length < start + size) return undefined;

  // In the first byte, the bit 8 marks a control frame such as a ping, and the bit 128 the last fragment.
  const isControl = (first & 8) !== 0;
  if (isControl) return { length: start + size };
  const payload = Buffer.from(bytes.subarray(start, start + size));
  if (isMasked) for (let at = 0; at < size; at += 1) payload[at] = payload[at]! ^ bytes[maskAt + (at % 4)]!;
  return { length: start + size, payload, isContinued: first < 128 };
}

export type Message = { readonly [field: string]: unknown };

function parse(payload: Buffer): Message {
  try {
    return Object(JSON.parse(String(payload))) as Message;
  } catch {
    return {};
  }
}

export class MessageReader {
  #bytes: Buffer = Buffer.alloc(0);
  #fragments: Buffer[] = [];
  #isWebSocket = false;

  /** What is not JSON, such as a plain HTTP request, gives a message without fields. */
  add(bytes: Buffer): Message[] {
    const messages: Message[] = [];
    this.#bytes = Buffer.concat([this.#bytes, bytes]);
    for (;;) {
      const unit = this.#isWebSocket ? webSocketFrame(this.#bytes) : headedUnit(this.#bytes);
      if (unit === undefined) break;
      const { length, payload, isContinued = false } = unit;
      this.#isWebSocket ||= /^upgrade: *websocket/im.test(this.#bytes.toString("latin1", 0, length));
      this.#bytes = this.#bytes.subarray(length);
      if (payload === undefined) continue;
      this.#fragments.push(payload);
      if (!isContinued) messages.push(parse(Buffer.concat(this.#fragments.splice(0))));
    }
    return messages;
  }
}
