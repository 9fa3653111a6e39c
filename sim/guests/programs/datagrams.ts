/** A program's UDP and netlink sockets. Queries about names and interfaces are answered on the machine itself. */
import type { AnyMessage } from "../../protocol.ts";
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
  /** Only a connected socket notices that its datagram found no socket, so only then is that reported. */
  readonly connected?: true;
  /** This is that report, ICMP's "port unreachable". */
  readonly unreachable?: true;
}

const DNS_PORT = 53;

export class Datagrams {
  readonly #world: Surroundings;
  readonly #request: (operation: Operation) => void;

  constructor(world: Surroundings, request: (operation: Operation) => void) {
    this.#world = world;
    this.#request = request;
  }

  /** False if the report is about another kind of socket. */
  onReport(report: Report): boolean {
    const { kind, id, values, bytes } = report;
    if (kind === "datagram") this.#send(report);
    else if (kind === "unreachable") {
      const refusal: Datagram = { type: "UDP", port: values[1], fromPort: values[3], unreachable: true };
      this.#world.send(addressText(values[0]), refusal as AnyMessage);
    } else if (kind === "netlink") {
      const data = answerNetlink(bytes, this.#world.address);
      if (data !== undefined) this.#request({ kind: "data", id, data });
    } else return false;
    return true;
  }

  receive(datagram: Datagram, from: string): void {
    const theirs = [addressNumber(from), datagram.fromPort];
    const ours = [addressNumber(this.#world.address), datagram.port];
    if (datagram.unreachable) return this.#request({ kind: "unreachable", values: [...ours, ...theirs] });
    const values = [...theirs, ...ours, datagram.connected === true];
    this.#request({ kind: "datagram", values, data: bytesOf(datagram, Buffer) });
  }

  #send({ id: isConnected, values: [from, fromPort, to, port], bytes }: Report): void {
    const address = addressText(to);
    if (address !== DNS_ADDRESS || port !== DNS_PORT) {
      const datagram: Datagram = { type: "UDP", ...payloadOf(bytes), port, fromPort };
      return this.#world.send(address, (isConnected ? { ...datagram, connected: true } : datagram) as AnyMessage);
    }
    const data = answerQuery(bytes, this.#lookUp);
    if (data !== undefined) this.#request({ kind: "datagram", values: [to, port, from, fromPort], data });
  }

  readonly #lookUp = (host: string, isHost: boolean): readonly string[] => {
    const addresses = this.#world.lookUp(host);
    if (addresses.length === 0 && isHost) this.#world.warn({ type: "unknownHost", host });
    return addresses;
  };
}
