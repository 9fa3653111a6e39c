/**
 * What the faults `hold` and `reset` do to single TCP connections of services. `hold` picks the first connection on
 * which one of its senders has data, and keeps that direction's segments until `release`. `reset` sends both ends an
 * RST, and drops their later segments.
 *
 * The network calls `onSend` when a message (a `Flight`) leaves, and `intercepts` when it is due to arrive. Endpoints
 * and faults are numbers.
 */
import type { AnyMessage } from "../../protocol.ts";
import type { Flight } from "./message.ts";

interface Segment {
  readonly type: string;
  readonly port: number;
  readonly fromPort: number;
  readonly id: number;
  readonly seq?: number;
}

/** One direction of a connection, with its first segment. */
export interface Direction {
  readonly from: number;
  readonly to: number;
  readonly segment: Segment;
}

interface Hold {
  readonly senders: readonly number[];
  /** The direction that it holds, once a sender's data has chosen one. */
  key: string | undefined;
  readonly flights: Flight[];
}

interface Carrier {
  /** Sends a segment on behalf of an endpoint. */
  send(from: number, to: number, segment: AnyMessage, cause: number): void;
  drop(flight: Flight, fault: number): void;
}

const WITHOUT_DATA = ["SYN", "SYN-ACK", "FIN"];

function segmentOf({ body }: Flight): Segment | undefined {
  const message = body.type === "message" ? (body.message as Partial<Segment>) : undefined;
  return message?.id === undefined || message.type === "UDP" ? undefined : (message as Segment);
}

const keyOf = ({ from, to, segment }: Direction): string =>
  `${from}:${segment.fromPort} ${to}:${segment.port} ${segment.id}`;

const reversed = ({ from, to, segment }: Direction): Direction => ({
  from: to,
  to: from,
  segment: { ...segment, port: segment.fromPort, fromPort: segment.port },
});

export class TcpFaults {
  readonly #carrier: Carrier;
  /** The connections that have been accepted, by the direction from the server. */
  readonly #open = new Map<string, Direction>();
  /** Both directions of each connection that was reset, with the fault. */
  readonly #broken = new Map<string, number>();
  readonly #holds = new Map<number, Hold>();

  constructor(carrier: Carrier) {
    this.#carrier = carrier;
  }

  /** The connections that no end has closed. */
  get open(): Direction[] {
    return [...this.#open.values()];
  }

  onSend(flight: Flight): void {
    const segment = segmentOf(flight);
    if (segment === undefined) return;
    const direction = { from: flight.from, to: flight.to, segment };
    if (segment.type === "SYN-ACK") this.#open.set(keyOf(direction), direction);
    if (segment.type !== "FIN" && segment.type !== "RST") return;
    this.#open.delete(keyOf(direction));
    this.#open.delete(keyOf(reversed(direction)));
  }

  /** Takes a segment that is due if its connection is reset or held. True means that it must not be delivered now. */
  intercepts(flight: Flight): boolean {
    const segment = this.#broken.size + this.#holds.size === 0 ? undefined : segmentOf(flight);
    if (segment === undefined) return false;

    const direction = { from: flight.from, to: flight.to, segment };
    const key = keyOf(direction);
    const fault = this.#broken.get(key);
    if (fault !== undefined && segment.type !== "RST") {
      this.#carrier.drop(flight, fault);
      // A partition may have dropped the first reset.
      if (segment.seq !== undefined) this.#sendReset(reversed(direction), flight.sentBy);
      return true;
    }

    const holds = [...this.#holds.values()];
    const hasData = segment.seq !== undefined && !WITHOUT_DATA.includes(segment.type);
    const hold =
      holds.find((candidate) => candidate.key === key) ??
      holds.find((candidate) => hasData && candidate.key === undefined && candidate.senders.includes(flight.from));
    if (hold === undefined) return false;
    hold.key = key;
    hold.flights.push(flight);
    return true;
  }

  reset(connection: Direction, fault: number, cause: number): void {
    for (const direction of [connection, reversed(connection)]) {
      this.#broken.set(keyOf(direction), fault);
      this.#sendReset(direction, cause);
    }
  }

  hold(fault: number, senders: readonly number[]): void {
    this.#holds.set(fault, { senders, key: undefined, flights: [] });
  }

  /** Returns what the fault has held, oldest first. */
  release(fault: number): readonly Flight[] {
    const { flights = [] } = this.#holds.get(fault) ?? {};
    this.#holds.delete(fault);
    return flights;
  }

  #sendReset({ from, to, segment: { port, fromPort, id } }: Direction, cause: number): void {
    this.#carrier.send(from, to, { type: "RST", port, fromPort, id } as AnyMessage, cause);
  }
}
