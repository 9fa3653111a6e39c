/**
 * `node:dgram`. Each datagram is one message of the simulated network.
 *
 * Not modelled: multicast (refused), broadcast, TTLs, fragmentation, `reuseAddr`, and socket buffers, so a datagram is
 * never dropped because its receiver is slow. A port belongs to one socket, whatever address that is bound to.
 */
import { nodeAt, resolveHost, warnOutside } from "./addresses.ts";
import { Buffer, toBuffer } from "../library/buffer.ts";
import { codedError, socketError } from "../errors.ts";
import { EventEmitter } from "../library/events.ts";
import { withRefused } from "../host.ts";
import { accepts, bindAddress, ephemeralPort, familyOf } from "./packets.ts";
import { refuseDatagram, requirePort, sendPacket, transports, type Packet } from "./packets.ts";
import { bytesOf, payloadOf } from "../payload.ts";
import { perBoot } from "../reset.ts";
import { Reference } from "../scheduling/loop.ts";
import { nextTick } from "../scheduling/timers.ts";

type Callback = (...parameters: any[]) => void;
type Address = { address: string; family: string; port: number };

const MAX_DATAGRAM_BYTES = 65_507;
/** Only reported, as the size of a socket's buffers. */
const BUFFER_BYTES = 212_992;
const socketsByPort = perBoot(new Map<number, Socket>());

const popCallback = (parameters: any[]): Callback | undefined =>
  typeof parameters.at(-1) === "function" ? parameters.pop() : undefined;

class Socket extends EventEmitter {
  readonly type: string;
  #local: Address | undefined;
  #remote: Address | undefined;
  #isClosed = false;
  /** Keeps the process alive while the socket is bound (`isActive`), unless `unref` was called (`isWanted`). */
  readonly #reference = new Reference();

  static {
    // Receives each datagram for this machine. `address` is the sender's.
    transports.udp = (packet: Packet, address) => {
      const socket = socketsByPort.get(packet.port);
      if (socket === undefined || !accepts((socket.#local as Address).address, address)) {
        return refuseDatagram(packet, address);
      }

      // A connected socket ignores datagrams from anywhere but its peer.
      const remote = socket.#remote;
      const isFromOtherPeer = remote !== undefined && (remote.address !== address || remote.port !== packet.fromPort);
      if (isFromOtherPeer) return;

      const bytes = bytesOf(packet);
      socket.emit("message", bytes, { address, family: "IPv4", port: packet.fromPort, size: bytes.length });
    };
  }

  constructor(options: string | { type: string; signal?: AbortSignal }, onMessage?: Callback) {
    super();
    this.type = typeof options === "string" ? options : options?.type;
    if (this.type !== "udp4" && this.type !== "udp6") {
      throw codedError("ERR_SOCKET_BAD_TYPE", "Bad socket type specified. Valid types are: udp4, udp6", TypeError);
    }
    if (onMessage !== undefined) this.on("message", onMessage);
    if (typeof options === "object") options.signal?.addEventListener("abort", () => this.#isClosed || this.close());
  }

  #requireOpen(): void {
    if (this.#isClosed) throw codedError("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running");
  }

  bind(...parameters: any[]): this {
    this.#requireOpen();
    if (this.#local !== undefined) throw codedError("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound");
    const callback = popCallback(parameters);
    if (callback !== undefined) this.once("listening", callback);

    const hasOptions = Object(parameters[0]) === parameters[0];
    const options = hasOptions ? parameters[0] : { port: parameters[0], address: parameters[1] };
    const port = Number(options.port) || ephemeralPort((candidate) => socketsByPort.has(candidate));
    const address = bindAddress(options.address || (this.type === "udp4" ? "0.0.0.0" : "::"), port, "bind");
    // In this file, an `address` that is not a string is the error of a failed lookup or bind.
    if (typeof address !== "string") nextTick(() => this.emit("error", address));
    else if (socketsByPort.has(port)) {
      nextTick(() => this.emit("error", socketError("EADDRINUSE", "bind", address, port)));
    } else {
      this.#local = { address, family: familyOf(address), port };
      socketsByPort.set(port, this);
      this.#reference.isActive = true;
      nextTick(() => {
        if (!this.#isClosed) this.emit("listening");
      });
    }
    return this;
  }

  connect(port: number, ...parameters: any[]): void {
    this.#requireOpen();
    const callback = popCallback(parameters);
    if (callback !== undefined) this.once("connect", callback);
    const address = resolveHost(parameters[0]);
    if (this.#local === undefined) this.bind();
    if (typeof address !== "string") {
      return nextTick(() => (callback ? callback(address) : this.emit("error", address)));
    }

    this.#remote = { address, family: familyOf(address), port: requirePort(port, "Port", 1) };
    nextTick(() => this.emit("connect"));
  }

  disconnect(): void {
    this.#remote = undefined;
  }

  /** The signature is `send(message, [offset, length], [port], [address], [callback])`. */
  send(message: unknown, ...parameters: any[]): void {
    this.#requireOpen();
    const callback = popCallback(parameters);
    let bytes = Array.isArray(message)
      ? Buffer.concat(message.map((part) => toBuffer(part)))
      : toBuffer(message, undefined, "buffer");
    // A number in the second place is a length, so the first two parameters select a part of the message.
    if (typeof parameters[1] === "number") {
      const [offset, length] = parameters.splice(0, 2);
      bytes = bytes.subarray(offset, offset + length);
    }

    const port = this.#remote?.port ?? requirePort(parameters[0], "Port", 1);
    const address = this.#remote?.address ?? resolveHost(parameters[1]);
    if (this.#local === undefined) this.bind();

    const error = typeof address === "string" ? this.#transmit(bytes, address, port) : address;
    if (callback !== undefined) nextTick(() => (error === undefined ? callback(null, bytes.length) : callback(error)));
    else if (typeof address !== "string") nextTick(() => this.emit("error", error));
  }

  #transmit(bytes: Buffer, address: string, port: number): Error | undefined {
    if (bytes.length > MAX_DATAGRAM_BYTES) return socketError("EMSGSIZE", "send", address, port);
    if (nodeAt(address) === undefined) {
      warnOutside(address);
      return socketError("ENETUNREACH", "send", address, port);
    }

    sendPacket(address, { type: "UDP", port, fromPort: this.address().port, ...payloadOf(bytes) });
    return undefined;
  }

  close(callback?: Callback): this {
    this.#requireOpen();
    if (typeof callback === "function") this.once("close", callback);
    if (this.#local !== undefined) socketsByPort.delete(this.#local.port);
    this.#isClosed = true;
    this.#reference.isActive = false;
    nextTick(() => this.emit("close"));
    return this;
  }

  address(): Address {
    this.#requireOpen();
    if (this.#local === undefined) throw socketError("EBADF", "getsockname");
    return { ...this.#local };
  }

  ref(): this {
    this.#reference.isWanted = true;
    return this;
  }

  unref(): this {
    this.#reference.isWanted = false;
    return this;
  }

  remoteAddress(): Address {
    this.#requireOpen();
    if (this.#remote === undefined) throw codedError("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected");
    return { ...this.#remote };
  }
}

// These settings are accepted and have no effect.
for (const name of "setBroadcast setTTL setRecvBufferSize setSendBufferSize".split(" ")) {
  Reflect.set(Socket.prototype, name, function (this: Socket) {
    return this;
  });
}
Object.assign(Socket.prototype, {
  getRecvBufferSize: () => BUFFER_BYTES,
  getSendBufferSize: () => BUFFER_BYTES,
  getSendQueueSize: () => 0,
  getSendQueueCount: () => 0,
});
withRefused(
  Socket.prototype,
  "dgram.Socket",
  "addMembership dropMembership addSourceSpecificMembership dropSourceSpecificMembership setMulticastInterface setMulticastLoopback setMulticastTTL",
  "The simulated network has no multicast. Send to each of node.peers.",
);

export const dgram = {
  Socket,
  createSocket: (options: string, onMessage?: Callback) => new Socket(options, onMessage),
};
