/**
 * Joins a program's TCP sockets to the simulated TCP. A stream is one socket with its `Connection`. The program's
 * reports (listen, connect, data, close) become calls of the connection, and the connection's events become
 * operations for the program. While the program is paused, its connections still acknowledge data, and their events
 * are held.
 *
 * Reports and operations are the messages from and to the program's supervisor. An observer watches the connections
 * that other machines make to a built-in server. `#world` is the simulated machine: its address, clock and network.
 *
 * Not modelled: IPv6 beyond its loopback address, and Linux's hash for SO_REUSEPORT (the peer's port picks the
 * listener).
 */
import { increment } from "../../data/maps.ts";
import { seconds, ms, type AnyMessage } from "../../protocol.ts";
import { accepts, isLoopback, listenerOn, LOOPBACK } from "../tcp/addresses.ts";
import { Connection, RECEIVE_BUFFER_BYTES } from "../tcp/connection.ts";
import type { ConnectionError, Endpoint, Segment, TcpHost } from "../tcp/connection.ts";
import type { Alarm, EventLoop } from "./event-loop.ts";
import { HeldInput } from "./held-input.ts";
import { addressNumber, addressText, type Operation, type Report } from "./messages.ts";
import type { Observer, Surroundings } from "./surroundings.ts";

interface Listener {
  readonly id: number;
  readonly address: string;
  readonly port: number;
  /** How many more connections its queue takes. */
  room: number;
}

interface Stream {
  readonly connection: Connection;
  readonly observer: Observer | undefined;
  /** The program has not read what it was given. */
  isFull: boolean;
  /** It has unread input, or was not accepted yet, so killing the program would reset the connection. */
  wouldReset: boolean;
  /** What has arrived for a paused program. */
  heldBytes: number;
}

const errorNumbers: { readonly [Code in ConnectionError]: number } = {
  ECONNRESET: 104,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
};
/** The IPv4 address that stands for `::1`. It is `IPV6_LOOPBACK` in `native/common/network.h`. */
const IPV6_LOOPBACK = "127.0.0.6";
/** The local ports for `connectLocally`. They are below the ephemeral ports that programs get. */
const INTERNAL_PORTS = { first: 20_000, count: 10_000 };

const ignore = (): void => undefined;

export class Streams {
  observer: Observer | undefined;
  /** When the first connection to another machine was established. */
  connectedSinceNs = Infinity;
  readonly #world: Surroundings;
  readonly #request: (operation: Operation) => void;
  readonly #loop: EventLoop;
  readonly #held = new HeldInput();
  readonly #host: TcpHost<Alarm>;
  /** Several share a port with SO_REUSEPORT, or on different addresses. */
  readonly #listeners = new Map<number, Listener[]>();
  readonly #streams = new Map<number, Stream>();
  /** By stream, the bytes that the peer has acknowledged since the program last ran. */
  readonly #acknowledged = new Map<number, number>();
  readonly #refusedPorts = new Set<number>();
  /** Accepted sockets get odd ids. */
  #lastAcceptedId = -1;
  #internalConnections = 0;

  constructor(world: Surroundings, loop: EventLoop, request: (operation: Operation) => void) {
    this.#world = world;
    this.#request = request;
    this.#loop = loop;
    const { setAlarm, cancelAlarm, queueIo, whenIdle } = loop;
    const isLocal = (address: string): boolean => address === world.address || isLoopback(address);
    const send = (address: string, segment: Segment): void =>
      isLocal(address) ? queueIo(() => this.#take(segment, address)) : world.send(address, segment as AnyMessage);
    this.#host = {
      Buffer,
      connections: new Map(),
      steadyNs: world.steadyNs,
      setAlarm,
      cancelAlarm,
      queueIo,
      whenIdle,
      send,
      isLocal,
      hasServers: () => true,
      acceptorFor: this.#acceptorFor,
      isQueueFull: (port, address, fromPort) => this.#listenerFor(port, address, fromPort)?.room === 0,
    };
  }

  /** Whether other machines can connect. */
  get isListening(): boolean {
    return [...this.#listeners.values()].some((listeners) =>
      listeners.some(({ address }) => !isLoopback(address) || address === "0.0.0.0"),
    );
  }

  /** The ports on which it has refused other machines, and still would. */
  get refusedPorts(): number[] {
    return [...this.#refusedPorts].filter((port) => this.#acceptorFor(port, this.#world.address) === undefined);
  }

  /** Whether it has refused another machine on a port on which it now listens. */
  get hasRefused(): boolean {
    return this.#refusedPorts.size > this.refusedPorts.length;
  }

  get ports(): number[] {
    return [...this.#listeners.keys()];
  }

  get isIdle(): boolean {
    return this.#streams.size === 0;
  }

  /** A segment that was already taken while the program was paused only releases the events that were held for it. */
  receive(segment: Segment, from: string): void {
    if (!this.#held.release(segment)) this.#take(segment, from);
  }

  /**
   * Lets TCP handle a segment while the program is paused. The same segment is passed to `receive` when it resumes. No
   * timer fires until then, so `urgent` asks for an immediate acknowledgement.
   */
  receiveWhilePaused(segment: Segment, from: string): void {
    this.#held.holdFor(segment);
    this.#take({ ...segment, urgent: true }, from);
    do this.#loop.runIo();
    while (this.#loop.runIdle());
  }

  /** Passes a segment to its connection or listener. If there is neither, answers with a reset. */
  #take(segment: Segment, from: string): void {
    if (Connection.receive(this.#host, segment, from)) return;
    // A plain ACK gets no reset: it may acknowledge a FIN, which the peer must see as an orderly close.
    const isPlainAck = segment.seq === undefined && segment.probe !== true;
    if (isPlainAck) return;

    const { type, port, fromPort, id } = segment;
    if (type === "SYN" && !isLoopback(from)) this.#refusedPorts.add(port);
    this.#host.send(from, { type: "RST", port: fromPort, fromPort: port, id } as Segment);
  }

  /** A connection of Splitbrain's own over the loopback interface. No observer sees it, and it sends no message. */
  connectLocally(port: number, endpoint: Endpoint): Connection {
    this.#internalConnections += 1;
    const id = this.#internalConnections;
    const ends = { port, localPort: INTERNAL_PORTS.first + (id % INTERNAL_PORTS.count), id };
    return Object.assign(new Connection(this.#host, LOOPBACK, ends, "SYN"), { endpoint });
  }

  /** The program is killed. As on Linux, connections with unread input are reset. The others end with a FIN. */
  resetUnread(): void {
    for (const { connection, wouldReset, heldBytes } of this.#streams.values()) {
      if (wouldReset || heldBytes > 0) connection.reset();
    }
  }

  /**
   * Queues an operation that tells the program how many bytes were acknowledged. This usually waits until the program
   * runs anyway. Only a blocked writer is woken for it.
   */
  requestAcknowledgements(): void {
    if (this.#acknowledged.size === 0) return;
    for (const [id, bytes] of this.#acknowledged) this.#request({ kind: "acknowledged", id, values: [bytes] });
    this.#acknowledged.clear();
  }

  /** The meaning of the four values depends on the kind of report. See `native/common/messages.h`. */
  onReport({ kind, id, values: [first, second, third, fourth], bytes }: Report): void {
    const stream = this.#streams.get(id);
    if (kind === "listen") this.#onListening({ id, address: addressText(first), port: second, room: third });
    else if (kind === "connect") this.#connect(id, { address: addressText(first), port: second }, third);
    else if (kind === "closed") this.#onClosed(id, first !== 0);
    else if (stream === undefined) return;
    else if (kind === "data") this.#onOutput(id, stream, bytes);
    else if (kind === "blocked") stream.connection.isWriterBlocked = true;
    else if (kind === "end") stream.connection.end();
    else if (kind === "full") {
      stream.isFull = first !== 0;
      stream.wouldReset = second !== 0;
      if (!stream.isFull) stream.connection.resume();
    } else if (kind === "keepAlive") {
      stream.connection.userTimeoutNs = ms(fourth) || Infinity;
      stream.connection.setKeepAlive(
        first === 0 ? undefined : { idleNs: seconds(first), intervalNs: seconds(second), probes: third },
      );
    }
  }

  #connect(id: number, target: { readonly address: string; readonly port: number }, localPort: number): void {
    // A connection to a local port without a listener may be forwarded to a port that another service publishes.
    const mayForward = isLoopback(target.address) && !this.#listeners.has(target.port);
    const { address, port } = (mayForward && this.#world.forward?.(target.port)) || target;
    const ends = { port, localPort, id: Math.floor(this.#world.random() * 2 ** 24) };
    this.#attach(id, new Connection(this.#host, address, ends, "SYN"), undefined);
  }

  /** A listener is reported again whenever its queue changes. */
  #onListening(listener: Listener): void {
    const others = this.#listeners.get(listener.port) ?? [];
    const known = others.find(({ id }) => id === listener.id);
    if (known === undefined) this.#listeners.set(listener.port, [...others, listener]);
    else known.room = listener.room;
  }

  /** The listener that gets a connection from this address and port. */
  #listenerFor(port: number, from: string, fromPort: number): Listener | undefined {
    const reaches = ({ address }: Listener): boolean => {
      if (address === IPV6_LOOPBACK) return from === IPV6_LOOPBACK;
      if (from === IPV6_LOOPBACK) return address === "0.0.0.0";
      return accepts(address, from);
    };
    const listeners = listenerOn(this.#listeners, port)?.filter(reaches) ?? [];
    return listeners[fromPort % listeners.length];
  }

  readonly #acceptorFor = (port: number, from: string): ((connection: Connection) => void) | undefined => {
    if (this.#listenerFor(port, from, 0) === undefined) return undefined;
    return (connection) => {
      const listener = this.#listenerFor(port, from, connection.port) as Listener;
      this.#lastAcceptedId += 2;
      const id = this.#lastAcceptedId;
      const local = isLoopback(from) ? from : this.#world.address;
      listener.room -= 1;

      const values = [listener.id, addressNumber(from), connection.port, addressNumber(local)];
      const stream = this.#attach(id, connection, this.#host.isLocal(from) ? undefined : this.observer);
      stream.wouldReset = true;
      this.#held.pass(() => {
        stream.wouldReset = false;
        this.#request({ kind: "accept", id, values });
      });
    };
  };

  /** Creates the stream of a connection. `held.pass` runs its callback now, or once a paused program has resumed. */
  #attach(id: number, connection: Connection, observer: Observer | undefined): Stream {
    const held = this.#held;
    const stream: Stream = { connection, observer, isFull: false, wouldReset: false, heldBytes: 0 };
    this.#streams.set(id, stream);
    held.pass(() => observer?.onOpen(id, connection.address));

    connection.endpoint = {
      onConnect: () => {
        held.pass(() => this.#request({ kind: "connected", id }));
        if (!this.#host.isLocal(connection.address)) {
          this.connectedSinceNs = Math.min(this.connectedSinceNs, this.#world.steadyNs());
        }
      },
      onData: (data) => (held.isHolding ? this.#holdInput(id, stream, data) : this.#onInput(id, stream, data)),
      onAcknowledged: (bytes) => {
        increment(this.#acknowledged, id, bytes);
        if (connection.isWriterBlocked) this.requestAcknowledgements();
        connection.isWriterBlocked = false;
      },
      onEnd: () => held.pass(() => this.#request({ kind: "end", id })),
      onError: (code) =>
        held.pass(() => {
          this.#request({ kind: "fail", id, values: [errorNumbers[code]] });
          this.#forget(id);
        }),
    };
    return stream;
  }

  /** Returns whether the socket takes more. */
  #onInput(id: number, stream: Stream, data: Buffer): boolean {
    this.#request({ kind: "data", id, data });
    stream.observer?.onInput(id, data);
    if (data.length < RECEIVE_BUFFER_BYTES) return !stream.isFull;

    // Whether this much has filled the socket is known only after the program has run.
    this.#loop.whenIdle(() => {
      if (!stream.isFull) stream.connection.resume();
    });
    return false;
  }

  /** `#onInput` for a paused program. Up to a receive buffer's worth is held, and then the peer is stopped. */
  #holdInput(id: number, stream: Stream, data: Buffer): boolean {
    stream.heldBytes += data.length;
    this.#held.pass(() => {
      stream.heldBytes -= data.length;
      if (!this.#streams.has(id)) return;
      const takesMore = this.#onInput(id, stream, data);
      if (takesMore && stream.heldBytes === 0) stream.connection.resume();
    });
    return !stream.isFull && stream.heldBytes < RECEIVE_BUFFER_BYTES;
  }

  #onOutput(id: number, stream: Stream, bytes: Buffer): void {
    stream.connection.write(bytes, ignore);
    stream.observer?.onOutput(id, bytes);
  }

  /** The program has closed a listener or a connection. */
  #onClosed(id: number, isReset: boolean): void {
    for (const [port, listeners] of this.#listeners) {
      const others = listeners.filter((listener) => listener.id !== id);
      if (others.length === 0) this.#listeners.delete(port);
      else this.#listeners.set(port, others);
    }

    const connection = this.#streams.get(id)?.connection;
    if (isReset) connection?.reset();
    connection?.close();
    this.#forget(id);
  }

  #forget(id: number): void {
    this.#streams.get(id)?.observer?.onClose(id);
    this.#streams.delete(id);
    this.#acknowledged.delete(id);
  }
}
