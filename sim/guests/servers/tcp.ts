/** The accepting end of the TCP that `async/env/network/tcp.ts` speaks, for a server outside any simulated Node.js. */
import { serverMessageType } from "../../explain/wire/types.ts";
import { ms, seconds, type Ctx } from "../../protocol.ts";

export interface Segment {
  readonly type: string;
  readonly port: number;
  readonly fromPort: number;
  readonly id: number;
  readonly seq?: number;
  readonly ack?: number;
  readonly text?: string;
  readonly base64?: string;
  /** Its sender's receive buffer is full. */
  readonly full?: boolean;
  /** A keep-alive or zero-window probe, which is acknowledged. */
  readonly probe?: boolean;
}

export interface SocketOwner {
  readonly ctx: Pick<Ctx, "setTimer" | "cancelTimer">;
  readonly keepAliveNs: number;
  send(to: string, segment: Segment): void;
  onEstablished(socket: Socket): void;
  onData(socket: Socket, bytes: Buffer): void;
  onEnd(socket: Socket): void;
  /** The connection was reset, timed out, or closed by both ends. */
  onGone(socket: Socket): void;
}

export const TCP_TIMER = "tcp";

const MAX_SEGMENT_BYTES = 65_536;
/** Linux's defaults. */
const retransmission = { handshake: { firstNs: seconds(1), times: 5 }, data: { firstNs: ms(200), times: 15 } };
const MAX_TIMEOUT_NS = seconds(120);
const keepAlive = { intervalNs: seconds(75), probes: 9 };

export const socketKey = (peer: string, { fromPort, id }: Segment): string => `${peer}:${fromPort}:${id}`;

export class Socket {
  readonly peer: string;
  readonly key: string;
  /** The connection's number for the supervisor. */
  readonly number: number;
  readonly #header: Omit<Segment, "type">;
  readonly #owner: SocketOwner;
  readonly #early = new Map<number, Segment>();
  #unacknowledged: Segment[] = [];
  /** Segments that wait for room at the peer. */
  readonly #held: Segment[] = [];
  #nextSeq = 0;
  #expected = 1;
  #retries = 0;
  #isEstablished = false;
  #isPeerFull = false;
  #isAckOwed = false;
  #hasEnded = false;
  #hasPeerEnded = false;

  constructor(owner: SocketOwner, peer: string, syn: Segment, number: number) {
    this.#owner = owner;
    this.peer = peer;
    this.key = socketKey(peer, syn);
    this.number = number;
    this.#header = { port: syn.fromPort, fromPort: syn.port, id: syn.id };
    this.#sendReliably({ type: "SYN-ACK" });
  }

  write(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; at += MAX_SEGMENT_BYTES) {
      const part = bytes.subarray(at, at + MAX_SEGMENT_BYTES);
      const text = part.toString("latin1");
      this.#sendReliably({
        type: serverMessageType(this.#header.port, this.#header.fromPort) ?? "TCP",
        ...(/^[\t\n\r -~]*$/.test(text) ? { text } : { base64: part.toString("base64") }),
      });
    }
  }

  end(): void {
    if (!this.#hasEnded) this.#sendReliably({ type: "FIN" });
    this.#hasEnded = true;
  }

  receive(segment: Segment): void {
    if (segment.type === "RST") return this.#remove();
    if (segment.type === "SYN") return this.#isEstablished ? undefined : this.#retransmit();
    this.#onAcknowledged(segment);
    this.#isAckOwed = segment.seq !== undefined || segment.probe === true;
    if (!this.#isEstablished) {
      this.#isEstablished = true;
      this.#owner.onEstablished(this);
    }
    if (segment.seq !== undefined && segment.seq >= this.#expected) this.#early.set(segment.seq, segment);
    this.#deliver();
    if (this.#isAckOwed) this.#send({ ...this.#header, type: "ACK" });
    if (this.#hasEnded && this.#hasPeerEnded && this.#unacknowledged.length + this.#held.length === 0) this.#remove();
  }

  /** Retransmits, or probes an idle connection. */
  onTimer(): void {
    const isIdle = this.#unacknowledged.length === 0;
    this.#retries += 1;
    if (this.#retries > (isIdle ? keepAlive.probes : this.#schedule.times)) return this.#remove();
    if (isIdle) this.#send({ ...this.#header, type: "ACK", probe: true });
    else this.#retransmit();
    this.#setTimer();
  }

  get #schedule(): { firstNs: number; times: number } {
    return retransmission[this.#isEstablished ? "data" : "handshake"];
  }

  #deliver(): void {
    for (let next; (next = this.#early.get(this.#expected)) !== undefined;) {
      this.#early.delete(this.#expected);
      this.#expected += 1;
      this.#hasPeerEnded = next.type === "FIN";
      const { text, base64 = "" } = next;
      if (this.#hasPeerEnded) this.#owner.onEnd(this);
      else this.#owner.onData(this, text === undefined ? Buffer.from(base64, "base64") : Buffer.from(text, "latin1"));
    }
  }

  #onAcknowledged({ ack = 0, full = false }: Segment): void {
    const before = this.#unacknowledged.length;
    this.#unacknowledged = this.#unacknowledged.filter(({ seq = 0 }) => seq >= ack);
    this.#isPeerFull = full;
    if (before === 0 || this.#unacknowledged.length < before) {
      this.#retries = 0;
      this.#setTimer();
    }
    this.#sendHeld();
  }

  #sendReliably(content: Pick<Segment, "type" | "text" | "base64">): void {
    this.#held.push({ ...this.#header, ...content, seq: this.#nextSeq });
    this.#nextSeq += 1;
    if (this.#isPeerFull && this.#held.length === 1) this.#setTimer();
    this.#sendHeld();
  }

  #sendHeld(): void {
    if (this.#isPeerFull) return;
    for (const segment of this.#held.splice(0)) {
      if (this.#unacknowledged.push(segment) === 1) this.#setTimer();
      this.#send(segment);
    }
  }

  #retransmit(): void {
    for (const segment of this.#unacknowledged) this.#send(segment);
  }

  #send(segment: Segment): void {
    this.#isAckOwed = false;
    this.#owner.send(this.peer, { ...segment, ack: this.#expected });
  }

  #setTimer(): void {
    const { ctx, keepAliveNs } = this.#owner;
    const isWaiting = this.#unacknowledged.length + this.#held.length > 0;
    const backoffNs = Math.min(MAX_TIMEOUT_NS, this.#schedule.firstNs * 2 ** this.#retries);
    const afterNs = isWaiting ? backoffNs : this.#retries === 0 ? keepAliveNs : keepAlive.intervalNs;
    if (afterNs < Infinity) ctx.setTimer(TCP_TIMER, afterNs, this.key);
    else ctx.cancelTimer(TCP_TIMER, this.key);
  }

  #remove(): void {
    this.#owner.ctx.cancelTimer(TCP_TIMER, this.key);
    this.#owner.onGone(this);
  }
}
