/** Small debuggers that follow a script. */
import { once } from "node:events";
import { get } from "node:http";
import { connect, type Socket } from "node:net";
import { onTestFinished } from "vitest";

// oxlint-disable-next-line typescript/no-explicit-any
export type Json = any;

abstract class Client {
  readonly #unread: Json[] = [];
  #wake = (): void => undefined;

  /** Takes the first message that fits, and waits for one if it must. */
  async next(fits: (message: Json) => boolean): Promise<Json> {
    while (!this.#unread.some(fits)) await new Promise<void>((resolve) => (this.#wake = resolve));
    return this.#unread.splice(this.#unread.findIndex(fits), 1)[0];
  }

  protected onMessage(text: string): void {
    this.#unread.push(JSON.parse(text));
    this.#wake();
  }
}

/** The Debug Adapter Protocol, as VS Code speaks it. */
export class AdapterClient extends Client {
  readonly #socket;
  #seq = 0;

  constructor(port: number) {
    super();
    let text = "";
    this.#socket = connect(port, "127.0.0.1").on("error", () => undefined);
    this.#socket.setEncoding("latin1").on("data", (more) => {
      text += more;
      for (let match; (match = /^Content-Length: (\d+)\r\n\r\n/.exec(text));) {
        const end = match[0].length + Number(match[1]);
        if (text.length < end) return;
        this.onMessage(text.slice(match[0].length, end));
        text = text.slice(end);
      }
    });
    onTestFinished(() => void this.#socket.destroy());
  }

  async ask(command: string, values: object = {}): Promise<Json> {
    const seq = (this.#seq += 1);
    const body = JSON.stringify({ seq, type: "request", command, arguments: values });
    this.#socket.write(`Content-Length: ${body.length}\r\n\r\n${body}`);
    return (await this.next((message) => message.request_seq === seq)).body;
  }

  async event(name: string): Promise<Json> {
    return (await this.next(({ event }) => event === name)).body;
  }
}

/** The Chrome DevTools Protocol, over a WebSocket. Its frames are short, and their mask is zero. */
export class InspectorClient extends Client {
  readonly #socket;
  #id = 0;

  static async open(port: number): Promise<InspectorClient> {
    const [{ id }] = (await (await fetch(`http://127.0.0.1:${port}/json/list`)).json()) as Json;
    const key = Buffer.alloc(16).toString("base64");
    const headers = {
      Connection: "Upgrade",
      Upgrade: "websocket",
      "Sec-WebSocket-Key": key,
      "Sec-WebSocket-Version": 13,
    };
    const [, socket] = await once(get({ host: "127.0.0.1", port, path: `/${id}`, headers }), "upgrade");
    return new InspectorClient(socket);
  }

  constructor(socket: Socket) {
    super();
    let bytes = Buffer.alloc(0);
    this.#socket = socket.on("error", () => undefined);
    socket.on("data", (more: Buffer) => {
      for (bytes = Buffer.concat([bytes, more]); bytes.length >= 10;) {
        const short = bytes.readUInt8(1);
        const [start, size] =
          short === 127 ? [10, bytes.readUInt32BE(6)] : short === 126 ? [4, bytes.readUInt16BE(2)] : [2, short];
        if (bytes.length < start + size) return;
        this.onMessage(bytes.toString("utf8", start, start + size));
        bytes = bytes.subarray(start + size);
      }
    });
    onTestFinished(() => void socket.destroy());
  }

  async ask(method: string, params: object = {}): Promise<Json> {
    const id = (this.#id += 1);
    const body = Buffer.from(JSON.stringify({ id, method, params }));
    const size = body.length < 126 ? [0x80 + body.length] : [0xfe, body.length >> 8, body.length & 255];
    this.#socket.write(Buffer.concat([Buffer.from([0x81, ...size, 0, 0, 0, 0]), body]));
    return (await this.next((message) => message.id === id)).result;
  }

  close(): void {
    this.#socket.destroy();
  }
}
