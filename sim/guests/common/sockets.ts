/**
 * A machine's view of its process's TCP connections, with which it closes them once the process is gone, as a kernel
 * does. It follows every segment that the process sends or receives. Sequence numbers count segments, from 0 for
 * the SYN or SYN-ACK.
 */
import type { AnyMessage } from "../../protocol.ts";
import type { Packet } from "../../runtime/process.ts";
import { segmentTypes } from "../../wire/types.ts";

interface Segment extends AnyMessage {
  readonly port: number;
  readonly fromPort: number;
  readonly id: number;
  readonly seq?: number;
  readonly ack: number;
  readonly probe?: boolean;
}

interface Connection {
  readonly to: string;
  /** The last segment that was sent. Its `ack` is 0 until the peer has answered. */
  last: Segment;
  nextSeq: number;
  readonly unacknowledged: Segment[];
  /** Whether this side has sent its FIN, and whether the peer has. */
  hasEnded: boolean;
  hasPeerEnded: boolean;
}

const SEGMENTS = new Set(segmentTypes);
const isSegment = (message: AnyMessage): message is Segment => SEGMENTS.has(message.type);

export class SocketTable {
  readonly #connections = new Map<string, Connection>();

  onSent(to: string, segment: AnyMessage): void {
    if (!isSegment(segment)) return;
    const key = `${to}:${segment.port}:${segment.fromPort}:${segment.id}`;
    if (segment.type === "RST") {
      this.#connections.delete(key);
      return;
    }

    if (segment.seq === 0 && !this.#connections.has(key)) {
      this.#connections.set(key, {
        to,
        last: segment,
        nextSeq: 0,
        unacknowledged: [],
        hasEnded: false,
        hasPeerEnded: false,
      });
    }

    const connection = this.#connections.get(key);
    if (connection === undefined) return;
    connection.last = segment;
    // A plain ACK or a retransmission.
    if (segment.seq !== connection.nextSeq) return;
    connection.nextSeq += 1;
    connection.unacknowledged.push(segment);
    connection.hasEnded = segment.type === "FIN";
  }

  onReceived(from: string, segment: AnyMessage): void {
    if (!isSegment(segment)) return;
    const key = `${from}:${segment.fromPort}:${segment.port}:${segment.id}`;
    const connection = this.#connections.get(key);
    if (connection === undefined) return;

    const { unacknowledged } = connection;
    while ((unacknowledged[0]?.seq ?? Infinity) < segment.ack) unacknowledged.shift();
    connection.hasPeerEnded ||= segment.type === "FIN";
    const isClosed = connection.hasEnded && connection.hasPeerEnded && unacknowledged.length === 0;
    if (isClosed || segment.type === "RST") this.#connections.delete(key);
  }

  /**
   * Returns the packets that close each established connection. Unacknowledged data is sent once more, because no later
   * retransmission can fill a gap before the FIN.
   */
  close(): Packet[] {
    const established = [...this.#connections.values()].filter(({ last }) => last.ack > 0);
    this.#connections.clear();
    return established.flatMap(({ to, last: { port, fromPort, id, ack }, nextSeq, unacknowledged, hasEnded }) => {
      const fin = hasEnded ? [] : [{ type: "FIN", port, fromPort, id, seq: nextSeq, ack }];
      return [...unacknowledged, ...fin].map((message) => ({ to, message }));
    });
  }
}

/**
 * The answer to a packet for a closed port, if any. A plain ACK gets no reset: it may acknowledge the FIN, which
 * the peer must see as an orderly close.
 */
export function refuseSegment(segment: AnyMessage): AnyMessage | undefined {
  // A real program's connected UDP socket is notified that the port is unreachable.
  const { type, port, fromPort, connected } = segment as Segment & { readonly connected?: true };
  if (type === "UDP" && connected) return { type, port: fromPort, fromPort: port, unreachable: true } as AnyMessage;
  if (!isSegment(segment) || (segment.seq === undefined && segment.probe !== true)) return undefined;
  return { type: "RST", port: segment.fromPort, fromPort: segment.port, id: segment.id } as AnyMessage;
}
