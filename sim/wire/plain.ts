/** A protocol that we do not know, or cannot read because it is encrypted. */
import { countOf } from "../text/units.ts";
import { abridge, printable } from "./bytes.ts";
import type { Access, Decoder, Moment, Operation } from "./operation.ts";

/** A record of TLS's handshake. PostgreSQL, MySQL and NATS switch to TLS after a greeting. */
export const isTls = (bytes: string): boolean => /^\x16\x03[\0-\x04][^]{2}\x01/.test(bytes);

/** Takes each segment from the client for a request, and the server's next one for its reply. */
export class PlainDecoder implements Decoder {
  readonly #service: string;
  readonly #port: number;
  readonly #textOf: (bytes: string) => string;
  #last: Operation | undefined;

  constructor(service: string, port = 0, isEncrypted = false) {
    this.#service = service;
    this.#port = port;
    this.#textOf = isEncrypted ? (bytes) => `${countOf(bytes.length, "byte")} of TLS` : printable;
  }

  onRequest(bytes: string): Operation[] {
    const text = abridge(this.#textOf(bytes), 200);
    const access: Access = { store: "service", name: this.#service, verb: "change", where: {} };
    const shape = `${this.#service} ${/[A-Za-z]+/.exec(text)?.[0] ?? ""}`;
    const statement = `port ${this.#port}`;
    const facts = { accesses: [access], values: [text], isOneWay: true, isUndecoded: true };
    this.#last = { protocol: "tcp", text, shape, statement, ...facts };
    return [this.#last];
  }

  onReply(bytes: string, at: Moment): Operation[] {
    const request = this.#last;
    this.#last = undefined;
    const reply: Operation["reply"] = { type: "value", value: this.#textOf(bytes) };
    return request === undefined ? [] : [Object.assign(request, { reply, replied: at })];
  }
}
