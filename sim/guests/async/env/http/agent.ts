/** `http.Agent`, with the fields and methods that packages read and override. */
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

function remove<Item>(table: Table<Item>, name: string, item: Item | undefined): void {
  const rest = table[name]?.filter((one) => one !== item) ?? [];
  if (rest.length > 0) table[name] = rest;
  else delete table[name];
}

/** The test's clients share their agents, and must not share connections. */
const nameOf = (agent: Agent, options: any): string =>
  agent.getName(options) + (options.machine === undefined ? "" : `@${options.machine}`);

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
  readonly #waiting = new WeakMap<ClientRequest, object>();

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

  addRequest(request: ClientRequest, given: object): void {
    const options = { machine: currentMachine(), ...given, ...this.options };
    const name = nameOf(this, options);
    const usable = this.freeSockets[name]?.filter((one) => one.writable && one.readable) ?? [];
    const socket = usable.at(this.scheduling === "fifo" ? 0 : -1);
    if (socket !== undefined) {
      remove(this.freeSockets, name, socket);
      (this.sockets[name] ??= []).push(socket);
      this.reuseSocket(socket, request);
      request.onSocket(socket);
    } else if ((this.sockets[name]?.length ?? 0) < this.maxSockets && this.totalSocketCount < this.maxTotalSockets)
      this.createSocket(request, options, (error, created) => request.onSocket(created, error));
    else {
      this.#waiting.set(request, options);
      (this.requests[name] ??= []).push(request);
    }
  }

  createSocket(_request: ClientRequest, options: any, done: Done): void {
    const name = nameOf(this, options);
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
    const socket = this.createConnection({ ...options, signal: undefined }, onCreated);
    if (socket) onCreated(null, socket);
  }

  #watch(socket: Socket, name: string, options: object): void {
    const onFree = (): unknown => this.emit("free", socket, options);
    const onTimeout = (): unknown => this.freeSockets[name]?.includes(socket) && socket.destroy();
    const onGone = (): void => {
      socket.off("free", onFree).off("timeout", onTimeout).off("close", onGone).off("agentRemove", onGone);
      this.totalSocketCount -= 1;
      this.removeSocket(socket, options);
    };
    socket.on("free", onFree).on("timeout", onTimeout).on("close", onGone).on("agentRemove", onGone);
  }

  #onFree(socket: Socket, options: object): void {
    const name = nameOf(this, options);
    const request = this.requests[name]?.[0];
    if (!socket.writable) return void socket.destroy();
    if (request !== undefined) {
      remove(this.requests, name, request);
      request.reusedSocket = true;
      return request.onSocket(socket);
    }
    const hasRoom =
      (this.freeSockets[name]?.length ?? 0) < this.maxFreeSockets && Object.keys(this.requests).length === 0;
    if (!this.keepAlive || !hasRoom || !this.keepSocketAlive(socket)) return void socket.destroy();
    remove(this.sockets, name, socket);
    (this.freeSockets[name] ??= []).push(socket);
    socket.on("error", dropFreeSocket).on("data", dropFreeSocket);
  }

  removeSocket(socket: Socket, options: object): void {
    const name = nameOf(this, options);
    remove(this.sockets, name, socket);
    remove(this.freeSockets, name, socket);
    const next = name in this.requests ? name : Object.keys(this.requests).find((other) => !(other in this.sockets));
    const request = next === undefined ? undefined : this.requests[next]?.[0];
    if (next === undefined || request === undefined) return;
    remove(this.requests, next, request);
    this.addRequest(request, this.#waiting.get(request) ?? options);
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
    for (const table of [this.freeSockets, this.sockets])
      for (const socket of Object.values(table).flat()) socket?.destroy();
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
