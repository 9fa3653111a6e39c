/** A program's UDP and netlink sockets. Queries about names and interfaces are answered on the machine itself. */
import type { AnyMessage } from "../../protocol.ts";
import { accepts, isLoopback } from "../tcp/addresses.ts";
import { bytesOf, payloadOf, type Payload } from "../tcp/payload.ts";
import { answerQuery } from "./dns.ts";
import { DNS_ADDRESS } from "./machine-files.ts";
import { addressNumber, addressText, type Operation, type Report } from "./messages.ts";
import { answerNetlink } from "./netlink.ts";
import type { Surroundings } from "./surroundings.ts";

export interface Datagram extends Payload {
  readonly type: "UDP";
  readonly port: number;
  readonly fromPort: number;
}

interface Binding {
  readonly address: string;
  readonly port: number;
  readonly isNetlink: boolean;
}

const DNS_PORT = 53;
const ENDPOINT_BYTES = 8;

export class Datagrams {
  readonly #world: Surroundings;
  readonly #request: (operation: Operation) => void;
  readonly #sockets = new Map<number, Binding>();

  constructor(world: Surroundings, request: (operation: Operation) => void) {
    this.#world = world;
    this.#request = request;
  }

  /** False if the report is about another kind of socket. */
  onReport({ kind, id, values: [address, port, isNetlink], bytes }: Report): boolean {
    if (kind === "bind") this.#sockets.set(id, { address: addressText(address), port, isNetlink: isNetlink !== 0 });
    const socket = this.#sockets.get(id);
    if (socket === undefined) return false;
    if (kind === "closed") this.#sockets.delete(id);
    if (kind === "data")
      this.#send(id, socket, addressText(bytes.readUInt32LE(0)), bytes.readUInt32LE(4), bytes.subarray(ENDPOINT_BYTES));
    return true;
  }

  receive(datagram: Datagram, from: string): void {
    for (const [id, { address, port }] of this.#sockets)
      if (port === datagram.port && accepts(address, from))
        return this.#deliver(id, from, datagram.fromPort, bytesOf(datagram, Buffer));
  }

  #send(id: number, socket: Binding, address: string, port: number, bytes: Buffer): void {
    if (socket.isNetlink) return this.#deliver(id, address, port, answerNetlink(bytes, this.#world.address));
    if (address === DNS_ADDRESS && port === DNS_PORT)
      return this.#deliver(id, address, port, answerQuery(bytes, this.#lookUp));
    const datagram: Datagram = { type: "UDP", ...payloadOf(bytes), port, fromPort: socket.port };
    if (address === this.#world.address || isLoopback(address)) this.receive(datagram, address);
    else this.#world.send(address, datagram as AnyMessage);
  }

  readonly #lookUp = (host: string): readonly string[] => {
    const addresses = this.#world.lookUp(host);
    if (addresses.length === 0 && !host.endsWith(".arpa")) this.#world.warn({ type: "unknownHost", host });
    return addresses;
  };

  #deliver(id: number, from: string, port: number, bytes: Buffer | undefined): void {
    const endpoint = Buffer.from(new Uint32Array([addressNumber(from), port]).buffer);
    if (bytes !== undefined) this.#request({ kind: "data", id, data: Buffer.concat([endpoint, bytes]) });
  }
}
