/**
 * `http.Agent`, with the fields and methods that packages read and override.
 *
 * Connections are pooled by destination. Three tables are indexed by the pool's name: `sockets` (in use),
 * `freeSockets` (idle, kept alive) and `requests` (waiting for a socket). A pool's name omits the address family, the
 * socket path and TLS options.
 */
import { adoptable } from "../callable.ts";
import { EventEmitter } from "../library/events.ts";
import { connect, type Socket } from "../network/net.ts";
import { currentMachine } from "../service/machine.ts";
import type { ClientRequest } from "./client.ts";

type Done = (error: Error | null, socket?: Socket) => void;
type Table<Item> = { [name: string]: Item[] | undefined };

/** The `timeout` of the last response's `Keep-Alive` header on each socket, in milliseconds. */
export const keepAliveHints = new WeakMap<Socket, number>();

/** A socket is closed this long before the server would close it. */
const HINT_MARGIN_MS = 1_000;

/** Removes an item. A table never holds an empty list, so `name in table` means that the pool has items. */
function remove<Item>(table: Table<Item>, name: string, item: Item | undefined): void {
  const rest = table[name]?.filter((other) => other !== item) ?? [];
  if (rest.length > 0) table[name] = rest;
  else delete table[name];
}

/** The test's clients run on different machines but share their agents, so each machine gets its own pool. */
const poolNameOf = (agent: Agent, options: any): string =>
  agent.getName(options) + (options.machine === undefined ? "" : `@${options.machine}`);

/** Listens on an idle socket, which is unusable after an error or unexpected data. */
function dropFreeSocket(this: Socket): void {
  this.destroy();
}

export class Agent extends adoptable(EventEmitter) {
  static defaultMaxSockets = Infinity;
  declare defaultPort: number;
  declare protocol: string;
  options: any;
  keepAlive: boolean;
  keepAliveMsecs: number;
  maxSockets: number;
  maxFreeSockets: number;
  maxTotalSockets: number;
  scheduling: string;
  totalSocketCount = 0;
  readonly requests: Table<ClientRequest> = Object.create(null);
  readonly sockets: Table<Socket> = Object.create(null);
  readonly freeSockets: Table<Socket> = Object.create(null);
  readonly #queuedOptions = new WeakMap<ClientRequest, object>();

  constructor(options: any = {}) {
    super();
    this.defaultPort = 80;
    this.protocol = "http:";
    this.options = { ...options, path: null };
    this.keepAlive = options?.keepAlive ?? false;
    this.keepAliveMsecs = options?.keepAliveMsecs || 1_000;
    this.maxSockets = options?.maxSockets || Agent.defaultMaxSockets;
    this.maxFreeSockets = options?.maxFreeSockets || 256;
    this.maxTotalSockets = options?.maxTotalSockets ?? Infinity;
    this.scheduling = options?.scheduling ?? "lifo";
    this.on("free", (socket: Socket, target: object) => this.#onFree(socket, target));
  }

  getName({ host, port, localAddress }: any = {}): string {
    return `${host || "localhost"}:${port ?? ""}:${localAddress ?? ""}`;
  }

  createConnection(options: any, _done?: Done): Socket | undefined {
    return connect({ ...options, keepAlive: false });
  }

  /** Gives the request an idle socket, or a new one if the limits allow it, or else queues the request. */
  addRequest(request: ClientRequest, given: object): void {
    const options = { machine: currentMachine(), ...given, ...this.options };
    const name = poolNameOf(this, options);
    const usable = this.freeSockets[name]?.filter((free) => free.writable && free.readable) ?? [];
    const socket = usable.at(this.scheduling === "fifo" ? 0 : -1);
    if (socket !== undefined) {
      remove(this.freeSockets, name, socket);
      (this.sockets[name] ??= []).push(socket);
      this.reuseSocket(socket, request);
      request.onSocket(socket);
      return;
    }

    const socketsInUse = this.sockets[name]?.length ?? 0;
    if (socketsInUse < this.maxSockets && this.totalSocketCount < this.maxTotalSockets) {
      this.createSocket(request, options, (error, created) => request.onSocket(created, error));
    } else {
      this.#queuedOptions.set(request, options);
      (this.requests[name] ??= []).push(request);
    }
  }

  createSocket(_request: ClientRequest, options: any, done: Done): void {
    const name = poolNameOf(this, options);
    let isCreated = false;
    const onCreated: Done = (error, socket) => {
      if (isCreated) return;
      isCreated = true;
      if (error || socket === undefined) return done(error);
      (this.sockets[name] ??= []).push(socket);
      this.totalSocketCount += 1;
      this.#watch(socket, name, options);
      done(null, socket);
    };
    // An overriding `createConnection` may return its socket, pass it to the callback, or do both.
    const socket = this.createConnection({ ...options, signal: undefined }, onCreated);
    if (socket) onCreated(null, socket);
  }

  #watch(socket: Socket, name: string, options: object): void {
    const onFree = (): unknown => this.emit("free", socket, options);
    const onTimeout = (): unknown => this.freeSockets[name]?.includes(socket) && socket.destroy();
    const onRemoved = (): void => {
      socket.off("free", onFree).off("timeout", onTimeout).off("close", onRemoved).off("agentRemove", onRemoved);
      this.totalSocketCount -= 1;
      this.removeSocket(socket, options);
    };
    socket.on("free", onFree).on("timeout", onTimeout).on("close", onRemoved).on("agentRemove", onRemoved);
  }

  /** A request has released its socket. It goes to the next queued request, or becomes idle, or is closed. */
  #onFree(socket: Socket, options: object): void {
    const name = poolNameOf(this, options);
    const request = this.requests[name]?.[0];
    if (!socket.writable) {
      socket.destroy();
      return;
    }
    if (request !== undefined) {
      remove(this.requests, name, request);
      request.reusedSocket = true;
      return request.onSocket(socket);
    }

    const idleCount = this.freeSockets[name]?.length ?? 0;
    // If requests wait in other pools, close the socket to free a slot for them.
    const hasRoom = idleCount < this.maxFreeSockets && Object.keys(this.requests).length === 0;
    const staysOpen = this.keepAlive && hasRoom && this.keepSocketAlive(socket);
    if (!staysOpen) {
      socket.destroy();
      return;
    }

    remove(this.sockets, name, socket);
    (this.freeSockets[name] ??= []).push(socket);
    socket.on("error", dropFreeSocket).on("data", dropFreeSocket);
  }

  removeSocket(socket: Socket, options: object): void {
    const name = poolNameOf(this, options);
    remove(this.sockets, name, socket);
    remove(this.freeSockets, name, socket);
    // The freed slot goes to a request queued for the same pool, or else to a pool that has no socket in use.
    const next = name in this.requests ? name : Object.keys(this.requests).find((other) => !(other in this.sockets));
    const request = next === undefined ? undefined : this.requests[next]?.[0];
    if (next === undefined || request === undefined) return;
    remove(this.requests, next, request);
    this.addRequest(request, this.#queuedOptions.get(request) ?? options);
  }

  /** As in Node.js 20, the server's hint only shortens a `timeout` that the agent has. */
  keepSocketAlive(socket: Socket): boolean {
    const hintMs = (keepAliveHints.get(socket) ?? Infinity) - HINT_MARGIN_MS;
    if (hintMs <= 0) return false;
    socket.setKeepAlive(true, this.keepAliveMsecs).unref();
    socket.setTimeout(Math.min(this.options.timeout || 0, hintMs));
    return true;
  }

  reuseSocket(socket: Socket, request: ClientRequest): void {
    socket.off("error", dropFreeSocket).off("data", dropFreeSocket).ref();
    request.reusedSocket = true;
  }

  destroy(): void {
    for (const table of [this.freeSockets, this.sockets]) {
      for (const socket of Object.values(table).flat()) socket?.destroy();
    }
  }
}

const connectSecurely = (options: object): Socket =>
  (require("../network/tls.ts") as typeof import("../network/tls.ts")).connect({ ...options, keepAlive: false });

/** `https.Agent`. */
export class SecureAgent extends Agent {
  constructor(options?: object) {
    super(options);
    this.defaultPort = 443;
    this.protocol = "https:";
  }

  override createConnection(options: object): Socket {
    return connectSecurely(options);
  }
}
