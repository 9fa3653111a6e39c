/**
 * A reliable, ordered byte stream over the simulated network, which may lose, duplicate and reorder messages. Segments
 * are numbered and acknowledged cumulatively. Retransmission follows Linux's defaults. A reader that falls behind
 * stops its peer. A congestion window applies after a timeout, until everything is acknowledged.
 *
 * Sequence numbers count segments, not bytes: SYN or SYN-ACK is 0, and each data segment and the FIN takes the next
 * one. Data moves through these queues:
 *
 *     sender:    write → #written → #unacknowledged (sent, and kept for retransmission)
 *     receiver:  #outOfOrder → #unread → endpoint.onData
 *
 * Not modelled: round-trip estimation (timeouts start at fixed values), slow start on a new connection, Nagle's
 * algorithm, window sizes (a receiver is either full or not), and splitting by the MTU. Only real programs have
 * TIME_WAIT.
 *
 * This is the TCP of async nodes and real programs, whose socket states are in `programs/native/common/tcp.c`.
 * Protocols' TCP is in `world/network/tcp`, and both use `kernel/congestion-window.ts`.
 */
import { serverMessageType } from "../../wire/types.ts";
import { Recovery } from "./recovery.ts";
import { bytesOf, payloadOf, type Payload } from "./payload.ts";

export interface Segment extends Payload {
  readonly type: string;
  readonly port: number;
  readonly fromPort: number;
  /** Distinguishes connections between the same ports. */
  readonly id: number;
  /** Absent from `ACK` and `RST`. */
  readonly seq?: number;
  /** The next segment that its sender expects. */
  ack: number;
  /** Its sender's receive buffer is full, as a zero window says. */
  full?: true | undefined;
  /** A keep-alive or window probe, which asks for an acknowledgement. */
  probe?: true;
  /** Its sender's buffer is full, so the acknowledgement is not delayed. */
  urgent?: true;
  /** The gaps before the segments that its sender has received, as a selective acknowledgement shows them. */
  missing?: readonly number[];
  /** With `missing`: the highest of those segments. */
  highest?: number;
  /** The data of a segment that stays on the machine. */
  readonly bytes?: Buffer;
}

export type ConnectionError = "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT";

export interface Endpoint {
  onConnect(): void;
  /** Returns false to get no more until `resume`. */
  onData(bytes: Buffer): boolean;
  onEnd(): void;
  onError(code: ConnectionError): void;
  /** Set for a real program's socket, which has its own send buffer, and gets an error even while it does not read. */
  onAcknowledged?(bytes: number): void;
}

export interface KeepAlive {
  readonly idleNs: number;
  readonly intervalNs: number;
  readonly probes: number;
}

/**
 * What a connection needs from its machine: the simulated Node.js, or the host of a real program. An alarm is a
 * one-shot timer, and `steadyNs` reads the monotonic clock.
 */
export interface TcpHost<Alarm = unknown> {
  /** The simulated Node.js has its own class. */
  readonly Buffer: Pick<typeof Buffer, "from" | "concat">;
  /** By `keyOf`. */
  readonly connections: Map<string, Connection>;
  steadyNs(): number;
  setAlarm(afterNs: number, act: () => void): Alarm;
  cancelAlarm(alarm: Alarm | undefined): void;
  /** Calls `act` in a separate callback. */
  queueIo(act: () => void): void;
  /** Calls `act` once, when the process has nothing else to do at this instant. */
  whenIdle(act: () => void): void;
  send(address: string, segment: Segment): void;
  /** Called before the data of a write to the connection with this id is queued. */
  onWrite?(id: number): void;
  isLocal(address: string): boolean;
  /** Whether data on the ports of PostgreSQL and Redis has their message types. */
  hasServers(): boolean;
  /** What accepts a connection from this address to this port; undefined if it is refused. */
  acceptorFor(port: number, address: string): ((connection: Connection) => void) | undefined;
  /** Whether the listener's queue has no room for a connection from `fromPort`. */
  isQueueFull?(port: number, address: string, fromPort: number): boolean;
}

const MS = 1_000_000;
const MAX_SEGMENT_BYTES = 65_536;
/** A write completes at once while fewer bytes than this are unacknowledged. */
const SEND_BUFFER_BYTES = 2_500_000;
/** Linux's default. */
export const RECEIVE_BUFFER_BYTES = 131_072;
const DELAYED_ACK_NS = 40 * MS;
/**
 * How long a gap may be due to reordering. RFC 8985 starts with a quarter of the round trip and widens that on a path
 * that reorders, which the simulated network does all the time.
 */
const REORDERING_NS = 10 * MS;
const MAX_TIMEOUT_NS = 120_000 * MS;
/** The first timeout, which doubles with each retry, and the number of retries before ETIMEDOUT. */
const retransmission = { handshake: { firstNs: 1_000 * MS, times: 6 }, data: { firstNs: 200 * MS, times: 15 } };

/** `id` distinguishes connections between the same ports. */
interface Ends {
  readonly port: number;
  readonly localPort: number;
  readonly id: number;
}

const keyOf = (address: string, port: number, localPort: number, id: number): string =>
  `${address}:${port}:${localPort}:${id}`;

/** The type under which traces show a data segment. */
function messageTypeOfText(text: string): string {
  if (text.startsWith("HTTP/1.")) return "HTTPResponse";
  return /^[A-Z-]+ \S+ HTTP\/1\.\d\r/.test(text) ? "HTTP" : "TCP";
}

export class Connection {
  endpoint: Endpoint | undefined;
  readonly address: string;
  readonly port: number;
  readonly localPort: number;
  /** TCP_USER_TIMEOUT: the longest that data may stay unacknowledged. */
  userTimeoutNs = Infinity;
  /** A writer waits for the peer to acknowledge what it has written. */
  isWriterBlocked = false;
  readonly #host: TcpHost;
  readonly #id: number;
  #isEstablished = false;
  /** Written, and not sent yet. */
  #written: Buffer[] = [];
  /**
   * Sent segments, with consecutive numbers. `resentBefore` is the value that `#nextSeq` had at the last fast
   * retransmission.
   */
  #unacknowledged: { readonly segment: Segment; readonly bytes: number; resentBefore?: number }[] = [];
  /** The bytes of both those queues, and of the second alone. */
  #bufferedBytes = 0;
  #bytesInFlight = 0;
  #isPeerFull = false;
  /** The callback of a write that waits for room in the send buffer. */
  #onRoom: (() => void) | undefined;
  #nextSeq = 0;
  /** The number of the next segment to take in order, which is what outgoing segments acknowledge. */
  #expected = 0;
  /** Received segments that wait for a gap to close, or for room in the receive buffer. */
  readonly #outOfOrder = new Map<number, Segment>();
  /** Received in order, and not read yet. */
  #unread: Buffer[] = [];
  #unreadBytes = 0;
  #isPaused = false;
  #hasReportedEnd = false;
  /** Why the connection failed while its reader was paused. */
  #error: ConnectionError | undefined;
  #fin: "no" | "wanted" | "sent" = "no";
  #hasPeerEnded = false;
  #isRemoved = false;
  /** Timeouts since an acknowledgement last made progress. */
  #retries = 0;
  /** Set from a retransmission timeout until all is acknowledged. It has the congestion window, and new data waits. */
  #recovery: Recovery<Segment> | undefined;
  #retransmitAlarm: unknown;
  #ackAlarm: unknown;
  #gapAlarm: unknown;
  #keepAliveAlarm: unknown;
  #lastReceivedNs = 0;
  /** When the current wait for an acknowledgement began, for `userTimeoutNs`. */
  #waitingSinceNs = 0;

  /** Sends the `opening` at once: `SYN` to connect, or `SYN-ACK` to accept the peer's SYN. */
  constructor(host: TcpHost, address: string, ends: Ends, opening: "SYN" | "SYN-ACK") {
    this.#host = host;
    this.address = address;
    this.port = ends.port;
    this.localPort = ends.localPort;
    this.#id = ends.id;
    this.#expected = opening === "SYN" ? 0 : 1;
    host.connections.set(this.#key, this);
    this.#sendReliably(this.#numbered(opening), 0);
  }

  /** False if there is neither a connection nor a listener for the segment. */
  static receive(host: TcpHost, segment: Segment, address: string): boolean {
    const { fromPort: port, port: localPort, id } = segment;
    const known = host.connections.get(keyOf(address, port, localPort, id));
    if (known !== undefined) {
      known.#receive(segment);
      return true;
    }
    if (segment.type !== "SYN" || host.acceptorFor(localPort, address) === undefined) return false;

    // With a full queue the SYN is dropped, and its sender will retry. A new connection registers itself with the host.
    if (!host.isQueueFull?.(localPort, address, port)) {
      void new Connection(host, address, { port, localPort, id }, "SYN-ACK");
    }
    return true;
  }

  get #key(): string {
    return keyOf(this.address, this.port, this.localPort, this.#id);
  }

  /** Writes of one turn of the event loop share a segment. */
  write(bytes: Buffer, done: () => void): void {
    if (this.#error !== undefined) return this.endpoint?.onError(this.#error);
    this.#host.onWrite?.(this.#id);
    this.#written.push(this.#host.Buffer.from(bytes));
    this.#bufferedBytes += bytes.length;
    this.#host.whenIdle(this.#flush);
    if (this.#bufferedBytes < SEND_BUFFER_BYTES) done();
    else this.#onRoom = done;
  }

  end(): void {
    if (this.#fin === "no") this.#fin = "wanted";
    this.#host.whenIdle(this.#flush);
  }

  /** As `close(2)`: what was written is still delivered, and data that arrives later is answered with a reset. */
  close(): void {
    this.endpoint = undefined;
    if (this.#unreadBytes > 0) this.reset();
    else if (this.#isEstablished) this.end();
    else this.#remove();
  }

  /** The reader wants data again. */
  resume(): void {
    if (this.#isPaused) this.#host.queueIo(() => this.#afterResume());
  }

  /** After a pause: takes the segments that had no room, tells the peer that there is room again, and delivers. */
  #afterResume(): void {
    const wasFull = this.#isFull;
    this.#isPaused = false;
    if ((wasFull || this.#outOfOrder.has(this.#expected)) && !this.#isRemoved) {
      this.#takeInOrder();
      this.#acknowledge();
    }
    this.#deliver();
  }

  get #isFull(): boolean {
    return this.#isPaused && this.#unreadBytes >= RECEIVE_BUFFER_BYTES;
  }

  /** A gap that closes may release megabytes at once. A real program's socket takes only a buffer's worth at a time. */
  get #hasRoom(): boolean {
    if (this.#unreadBytes < RECEIVE_BUFFER_BYTES) return true;
    return !this.#isPaused && !this.#isProgram;
  }

  get #isProgram(): boolean {
    return this.endpoint?.onAcknowledged !== undefined;
  }

  /** Probes a peer that has been silent for `idleNs` (RFC 1122, 4.2.3.6). Without an argument, stops that. */
  setKeepAlive(keepAlive?: KeepAlive): void {
    this.#host.cancelAlarm(this.#keepAliveAlarm);
    if (keepAlive === undefined || this.#isRemoved) return;

    const { idleNs } = keepAlive;
    let probes = 0;
    let probedNs = -1;
    const check = (): void => {
      const silentNs = this.#host.steadyNs() - this.#lastReceivedNs;
      if (this.#lastReceivedNs >= probedNs) probes = 0;
      if (silentNs < idleNs) return wait(idleNs - silentNs);
      // Retransmission watches a connection that has unacknowledged data.
      if (this.#unacknowledged.length > 0) return wait(idleNs);

      // tcp(7): TCP_USER_TIMEOUT overrides the number of probes.
      const hasTimedOut =
        this.userTimeoutNs < Infinity ? probes > 0 && silentNs >= this.userTimeoutNs : probes >= keepAlive.probes;
      if (hasTimedOut) return this.#fail("ETIMEDOUT");

      probes += 1;
      probedNs = this.#host.steadyNs();
      wait(keepAlive.intervalNs);
      this.#probe();
    };
    const wait = (afterNs: number): void => {
      this.#keepAliveAlarm = this.#host.setAlarm(afterNs, check);
    };
    wait(idleNs);
  }

  #probe(): void {
    this.#send(Object.assign(this.#control("ACK"), { probe: true as const }));
  }

  reset(): void {
    this.#flush();
    if (!this.#isRemoved) this.#send(this.#control("RST"));
    this.#remove();
  }

  /**
   * Sends as much of the written data as it may. The rest goes back to `#written`, and a FIN waits until all is sent.
   */
  readonly #flush = (): void => {
    if (!this.#isEstablished || this.#isRemoved) return;

    const written = this.#written.splice(0);
    const bytes = written.length === 1 ? (written[0] as Buffer) : this.#host.Buffer.concat(written);
    for (let at = 0; at < bytes.length; at += MAX_SEGMENT_BYTES) {
      const isWindowFull = this.#bytesInFlight >= SEND_BUFFER_BYTES || (this.#isPeerFull && this.#bytesInFlight > 0);
      if (isWindowFull || this.#recovery !== undefined) {
        this.#written.push(bytes.subarray(at));
        return;
      }
      const part = bytes.length > MAX_SEGMENT_BYTES ? bytes.subarray(at, at + MAX_SEGMENT_BYTES) : bytes;
      this.#sendReliably(this.#dataSegment(part), part.length);
    }

    if (this.#fin !== "wanted") return;
    this.#fin = "sent";
    this.#sendReliably(this.#numbered("FIN"), 0);
  };

  // Segments are object literals, because V8 gives each result of a spread a separate shape, which is slow to read.

  #control(type: string): Segment {
    return { type, port: this.port, fromPort: this.localPort, id: this.#id, ack: 0 };
  }

  #numbered(type: string): Segment {
    return { type, port: this.port, fromPort: this.localPort, id: this.#id, seq: this.#nextSeq, ack: 0 };
  }

  #dataSegment(bytes: Buffer): Segment {
    const { port, localPort: fromPort } = this;
    const id = this.#id;
    const seq = this.#nextSeq;
    if (this.#host.isLocal(this.address)) return { type: "TCP", bytes, port, fromPort, id, seq, ack: 0 };

    const { text, base64 = "" } = payloadOf(bytes);
    const type = this.#host.hasServers() ? serverMessageType(port, fromPort) : undefined;
    if (text === undefined) return { type: type ?? "TCP", base64, port, fromPort, id, seq, ack: 0 };
    return { type: type ?? messageTypeOfText(text), text, port, fromPort, id, seq, ack: 0 };
  }

  /** Sends a numbered segment, and keeps it until it is acknowledged. */
  #sendReliably(segment: Segment, bytes: number): void {
    this.#nextSeq += 1;
    this.#bytesInFlight += bytes;
    if (this.isWriterBlocked) segment.urgent = true;
    this.#unacknowledged.push({ segment, bytes });
    if (this.#unacknowledged.length === 1) this.#awaitAck();
    this.#send(segment);
  }

  /** Every segment carries the current acknowledgement, which makes a delayed one unnecessary. */
  #send(segment: Segment): void {
    this.#host.cancelAlarm(this.#ackAlarm);
    this.#ackAlarm = undefined;

    segment.ack = this.#expected;
    // A retransmitted segment may still have the flag from when it was first sent.
    if (this.#isFull || segment.full) segment.full = this.#isFull || undefined;
    this.#host.send(this.address, segment);
  }

  readonly #acknowledge = (): void => this.#send(this.#control("ACK"));

  /** Sets the retransmission timer, with exponential backoff. It is set whenever a segment is unacknowledged. */
  #awaitAck(): void {
    const { firstNs, times } = retransmission[this.#isEstablished ? "data" : "handshake"];
    const sinceNs = this.#host.steadyNs();
    if (this.#retries === 0) this.#waitingSinceNs = sinceNs;
    const limitNs = this.#waitingSinceNs + this.userTimeoutNs;

    const retransmit = (): void => {
      this.#retries += 1;
      // A peer that answers window probes is alive, however long it does not read, unless there is a user timeout.
      const isAlive = this.#isPeerFull && this.#lastReceivedNs >= sinceNs;
      const hasTimedOut =
        this.userTimeoutNs < Infinity ? this.#host.steadyNs() >= limitNs : this.#retries > times && !isAlive;
      if (hasTimedOut) return this.#fail("ETIMEDOUT");

      if (this.#isPeerFull) this.#probe();
      else {
        this.#recovery ??= new Recovery();
        for (const segment of this.#recovery.onTimeout(this.#unacknowledged)) this.#send(segment);
      }
      this.#awaitAck();
    };

    const backoffNs = firstNs * 2 ** this.#retries;
    const untilUserTimeoutNs = limitNs > sinceNs ? limitNs - sinceNs : Infinity;
    this.#retransmitAlarm = this.#host.setAlarm(Math.min(MAX_TIMEOUT_NS, backoffNs, untilUserTimeoutNs), retransmit);
  }

  #receive(segment: Segment): void {
    if (segment.type === "RST") return this.#fail(this.#isEstablished ? "ECONNRESET" : "ECONNREFUSED");
    // Linux also drops the handshake's last segment while the queue is full, and repeats its SYN-ACK.
    const isBeingAccepted = !this.#isEstablished && this.#expected > 0;
    if (isBeingAccepted && this.#host.isQueueFull?.(this.localPort, this.address, this.port)) return;

    this.#lastReceivedNs = this.#host.steadyNs();
    this.#isPeerFull = segment.full === true;
    this.#onAcknowledged(segment.ack);
    if (segment.missing !== undefined) this.#retransmitFast(segment);
    if (segment.probe === true && this.#isEstablished) this.#acknowledge();

    if (segment.type === "SYN-ACK" && !this.#isEstablished) return this.#onAccepted();
    if (segment.ack > 0 && !this.#isEstablished) return this.#onHandshakeCompleted(segment);
    if (segment.seq !== undefined) this.#onNumbered(segment, segment.seq);

    const haveBothEnded = this.#hasPeerEnded && this.#fin === "sent";
    if (haveBothEnded && this.#unacknowledged.length === 0) this.#remove();
  }

  /** The connecting side has received the SYN-ACK. Its first data acknowledges that, or else a plain ACK does. */
  #onAccepted(): void {
    this.#isEstablished = true;
    this.#expected = 1;
    this.endpoint?.onConnect();
    this.#host.whenIdle(() => {
      this.#flush();
      // Only the SYN has been numbered, so no data has carried the acknowledgement.
      if (this.#nextSeq === 1 && !this.#isRemoved) this.#acknowledge();
    });
  }

  /** The accepting side's SYN-ACK has been acknowledged. Data in that segment arrives in a later callback. */
  #onHandshakeCompleted(segment: Segment): void {
    this.#isEstablished = true;
    const accept = this.#host.acceptorFor(this.localPort, this.address);
    if (accept === undefined) return this.reset();
    if (segment.seq !== undefined) {
      this.#host.queueIo(() => {
        if (!this.#isRemoved) this.#receive(segment);
      });
    }
    accept(this);
  }

  /**
   * Releases the segments below `ack`. If there are any, restarts the retransmission timer and may unblock a writer.
   */
  #onAcknowledged(ack: number): void {
    const unacknowledged = this.#unacknowledged;
    const isProgress = (unacknowledged[0]?.segment.seq ?? Infinity) < ack;
    if (!isProgress) return;

    while ((unacknowledged[0]?.segment.seq ?? Infinity) < ack) {
      const bytes = unacknowledged.shift()?.bytes ?? 0;
      this.#bufferedBytes -= bytes;
      this.#bytesInFlight -= bytes;
      if (bytes > 0) this.endpoint?.onAcknowledged?.(bytes);
    }

    for (const segment of this.#recovery?.onAcknowledged(unacknowledged, this.#host.steadyNs()) ?? []) {
      this.#send(segment);
    }
    if (unacknowledged.length === 0) this.#recovery = undefined;
    if (this.#written.length > 0) this.#host.whenIdle(this.#flush);

    this.#retries = 0;
    this.#host.cancelAlarm(this.#retransmitAlarm);
    if (unacknowledged.length > 0) this.#awaitAck();

    if (this.#bufferedBytes >= SEND_BUFFER_BYTES) return;
    const onRoom = this.#onRoom;
    this.#onRoom = undefined;
    onRoom?.();
  }

  /** Handles data, a FIN, or a duplicate of any numbered segment. */
  #onNumbered(segment: Segment, seq: number): void {
    if (seq < this.#expected) {
      if (this.#isEstablished) return this.#acknowledge();
      // A repeated SYN means that the SYN-ACK was lost.
      return this.#unacknowledged.forEach((sent) => this.#send(sent.segment));
    }

    this.#outOfOrder.set(seq, segment);
    this.#takeInOrder();
    // Data for a closed socket is answered with a reset.
    if (this.#unreadBytes > 0 && this.endpoint === undefined) return this.reset();

    if (this.#hasPeerEnded || this.#isFull || segment.urgent) this.#acknowledge();
    else this.#ackAlarm ??= this.#host.setAlarm(DELAYED_ACK_NS, this.#acknowledge);
    this.#watchGaps(seq);
    this.#deliver();
  }

  /** `seq` has just arrived. A gap before it is reported unless it closes within `REORDERING_NS`. */
  #watchGaps(seq: number): void {
    if (this.#outOfOrder.size === 0) {
      this.#host.cancelAlarm(this.#gapAlarm);
      this.#gapAlarm = undefined;
    } else if (!this.#outOfOrder.has(this.#expected)) {
      this.#gapAlarm ??= this.#host.setAlarm(REORDERING_NS, () => this.#reportGaps(seq));
    }
  }

  /** Sends a selective acknowledgement of the gaps below `highest`, and goes on watching those above it. */
  #reportGaps(highest: number): void {
    this.#gapAlarm = undefined;
    const missing: number[] = [];
    for (let seq = this.#expected; seq < highest; seq += 1) if (!this.#outOfOrder.has(seq)) missing.push(seq);
    if (missing.length > 0) this.#send(Object.assign(this.#control("ACK"), { missing, highest }));

    const latest = [...this.#outOfOrder.keys()].reduce((a, b) => Math.max(a, b), highest);
    if (latest > highest) this.#watchGaps(latest);
  }

  /**
   * A transmission is lost if a later one has arrived (RFC 8985, §6.2). After a timeout, only the timer retransmits.
   */
  #retransmitFast({ missing = [], highest = 0 }: Segment): void {
    if (this.#retries > 0) return;
    const first = this.#unacknowledged[0]?.segment.seq ?? 0;
    for (const seq of missing) {
      const lost = this.#unacknowledged[seq - first];
      // A segment that was already resent is lost again only if one sent after that has arrived.
      if (lost === undefined || highest < (lost.resentBefore ?? 0)) continue;
      lost.resentBefore = this.#nextSeq;
      this.#send(lost.segment);
    }
  }

  /**
   * Moves consecutive segments into `#unread`. A segment for which there is no room stays unacknowledged, so it keeps
   * filling its sender's buffer.
   */
  #takeInOrder(): void {
    while (this.#hasRoom) {
      const next = this.#outOfOrder.get(this.#expected);
      if (next === undefined) return;

      this.#outOfOrder.delete(this.#expected);
      if (next.type === "FIN") this.#hasPeerEnded = true;
      else {
        const bytes = next.bytes ?? bytesOf(next, this.#host.Buffer);
        this.#unread.push(bytes);
        this.#unreadBytes += bytes.length;
      }
      this.#expected += 1;
    }
  }

  /** Unless the reader is paused, gives it the unread data, then the end of the stream, then a pending error. */
  #deliver(): void {
    if (this.#isPaused) return;
    const parts = this.#unread.splice(0);
    this.#unreadBytes = 0;
    if (parts.length > 0) {
      const bytes = parts.length === 1 ? (parts[0] as Buffer) : this.#host.Buffer.concat(parts);
      this.#isPaused = this.endpoint?.onData(bytes) === false;
    }

    if (this.#hasPeerEnded && !this.#hasReportedEnd) {
      this.#hasReportedEnd = true;
      this.endpoint?.onEnd();
    }
    if (this.#error !== undefined) this.endpoint?.onError(this.#error);
  }

  #fail(code: ConnectionError): void {
    this.#remove();

    // Both sides have ended and no write is waiting, so the error need not be reported.
    if (this.#hasPeerEnded && this.#fin !== "no" && this.#onRoom === undefined) return;
    // A real program's socket gets its unread data and the error even while it does not read.
    if (this.#isPaused && this.#isProgram) {
      this.#isPaused = false;
      this.#error = code;
      return this.#deliver();
    }
    // A socket that neither reads nor writes gets the error only at its next read or write.
    if (this.#isPaused && this.#onRoom === undefined) this.#error = code;
    else this.endpoint?.onError(code);
  }

  #remove(): void {
    this.#isRemoved = true;
    this.#host.connections.delete(this.#key);
    this.#host.cancelAlarm(this.#retransmitAlarm);
    this.#host.cancelAlarm(this.#ackAlarm);
    this.#host.cancelAlarm(this.#gapAlarm);
    this.#host.cancelAlarm(this.#keepAliveAlarm);
  }
}
