/** One boot of a real server: forwards simulated connections to its Unix socket, and turns its deadlines into timers. */
import type { AnyMessage, Value } from "../../protocol.ts";
import type { Packet } from "../../runtime/process.ts";
import { SERVER_STARTED } from "../../scenario/services/servers.ts";
import type { Crash, GuestCtx } from "../async/guest.ts";
import { refuseSegment, SocketTable } from "../async/sockets.ts";
import type { ServiceProcess } from "../services/kind.ts";
import { outputOf, type Boot, type Engine, type Observer } from "./engine.ts";
import { ServerError } from "./errors.ts";
import { timeLimitSeconds, type ServerEvent, type ServerOperation, type Supervisor } from "./supervisor.ts";
import { Socket, socketKey, TCP_TIMER, type Segment, type SocketOwner } from "./tcp.ts";

/** One instance in one run, over all its boots. */
export interface Server {
  readonly engine: Engine;
  readonly supervisor: Supervisor;
  readonly observe: (boot: Boot) => Observer;
  /** When its last process ended, on the steady clock. */
  endedAtNs: number | undefined;
}

const SERVER_TIMER = "server";
/** The runtime takes shorter timers for a confusion of units. */
const MIN_WAIT_NS = 10_000;

export class ServerProcess implements ServiceProcess, SocketOwner {
  crash: Crash | undefined;
  readonly isListening = true;
  readonly mayListen = true;
  readonly ctx: GuestCtx;
  readonly keepAliveNs: number;
  readonly #server: Server;
  readonly #observer: Observer;
  readonly #locate: (error: unknown) => unknown;
  readonly #table = new SocketTable();
  readonly #sockets = new Map<string, Socket>();
  /** The sockets that are connected to the server, by number. */
  readonly #connected = new Map<number, Socket>();
  readonly #ownConnections = new Map<string, number>();
  readonly #backlog: ServerEvent[] = [];
  readonly #emitted: string[] = [];
  #lastNumber = 0;
  #deadlineNs = Infinity;
  #armedNs = Infinity;
  /** A fault ends the process at an event that it has emitted, so nothing after that event leaves the machine. */
  #isKilled = false;

  /** `locate` turns a ServerError into the error that ends the run. */
  constructor(server: Server, ctx: GuestCtx, locate: (error: unknown) => unknown) {
    const { machine } = ctx;
    this.ctx = ctx;
    this.keepAliveNs = server.engine.keepAliveNs;
    this.#server = server;
    this.#locate = locate;
    this.#observer = server.observe({
      get steadyNs() {
        return machine.steadyNow;
      },
      crashedAtNs: machine.lostUnsynced ? server.endedAtNs : undefined,
      emit: (event, fields) => this.#emit(event, fields),
      ask: (connection, bytes) => this.#ask(connection, bytes),
    });
  }

  boot(): void {
    const { engine, supervisor } = this.#server;
    this.#handle(() => {
      supervisor.request("kill");
      this.ctx.emit(SERVER_STARTED, { version: engine.program.version });
      this.#forward("start", engine.command);
    });
  }

  onMessage(message: AnyMessage, from: string): void {
    const segment = message as Segment;
    const socket = this.#sockets.get(socketKey(from, segment));
    this.#table.onReceived(from, message);
    if (segment.port === this.#server.engine.port && segment.type !== "UDP") {
      if (socket !== undefined) return this.#handle(() => socket.receive(segment));
      if (segment.type === "SYN")
        return void this.#sockets.set(socketKey(from, segment), new Socket(this, from, segment, ++this.#lastNumber));
    }
    const reset = refuseSegment(message);
    if (reset !== undefined) this.ctx.send(from, reset);
  }

  onTimer(name: string, key: string): void {
    if (name === TCP_TIMER) return this.#handle(() => this.#sockets.get(key)?.onTimer());
    this.#handle(() => {
      // A timer on a drifting clock can fire a nanosecond early, and is then set again.
      this.#armedNs = NaN;
      this.#forward("tick");
    });
  }

  onSynced(): void {}

  terminate(): void {
    this.#handle(() => this.#forward("signal", [], this.#server.engine.stopSignal));
  }

  /** The processes stay parked until the next boot, or the end of the run, kills them. */
  close(): readonly Packet[] {
    this.#server.endedAtNs = this.ctx.machine.steadyNow;
    return this.#table.close();
  }

  send(to: string, segment: Segment): void {
    if (this.#isKilled) return;
    this.#table.onSent(to, segment);
    this.ctx.send(to, segment);
  }

  onEstablished(socket: Socket): void {
    this.#connected.set(socket.number, socket);
    this.#observer.onOpen(socket.number, socket.peer);
    this.#forward("connect", [this.#server.engine.socket], socket.number);
  }

  onData(socket: Socket, bytes: Buffer): void {
    if (!this.#connected.has(socket.number)) return;
    this.#observer.onInput(socket.number, bytes);
    this.#forward("write", bytes, socket.number);
  }

  onEnd(socket: Socket): void {
    if (this.#connected.has(socket.number)) this.#forward("end", [], socket.number);
  }

  onGone(socket: Socket): void {
    this.#sockets.delete(socket.key);
    if (!this.#connected.delete(socket.number)) return;
    this.#observer.onClose(socket.number);
    this.#forward("close", [], socket.number);
  }

  #handle(act: () => void): void {
    this.#emitted.length = 0;
    try {
      act();
    } catch (error) {
      throw this.#locate(error);
    }
    if (this.#deadlineNs === this.#armedNs) return;
    this.#armedNs = this.#deadlineNs;
    if (this.#armedNs === Infinity) this.ctx.cancelTimer(SERVER_TIMER);
    else this.ctx.setTimer(SERVER_TIMER, Math.max(MIN_WAIT_NS, this.#armedNs - this.ctx.machine.steadyNow));
  }

  #emit(event: string, fields: { readonly [name: string]: Value }): void {
    if (this.#isKilled) return;
    this.ctx.emit(event, fields);
    this.#emitted.push(event);
    const count = this.#emitted.filter((one) => one === event).length;
    this.#isKilled = this.ctx.machine.orchestrator?.isKilledAt(this.ctx.self, event, count) === true;
  }

  #request(operation: ServerOperation, data: Buffer | readonly string[], id: number): readonly ServerEvent[] {
    const { machine, now } = this.ctx;
    const moment = { steadyNs: machine.steadyNow, clockNs: now, seed: Math.floor(machine.random() * 2 ** 32) };
    const { events, deadlineNs } = this.#server.supervisor.request(operation, data, id, moment);
    this.#deadlineNs = deadlineNs;
    this.#backlog.push(...events);
    if (!events.some(({ kind }) => kind === "stuck")) return events;
    const last = this.#observer.lastRequest && ` after it received \`${this.#observer.lastRequest}\``;
    throw new ServerError(
      `it computed for more than ${timeLimitSeconds()}s of wall time without waiting${last}`,
      "Its clock stands still during a statement or script, so a loop that waits for the clock never ends. " +
        "SPLITBRAIN_SERVER_TIMEOUT sets the limit in seconds.",
    );
  }

  #forward(operation: ServerOperation, data: Buffer | readonly string[] = [], id = 0): void {
    if (this.crash !== undefined || this.#isKilled) return;
    this.#request(operation, data, id);
    // The observer's own queries can bring further events.
    do this.#dispatch(this.#backlog.splice(0));
    while (this.#backlog.length > 0);
  }

  /** Events are emitted before replies are sent, so that a fault at a commit can lose its reply. */
  #dispatch(events: readonly ServerEvent[]): void {
    const has = (kind: string, id: number): boolean => events.some((one) => one.kind === kind && one.id === id);
    const sockets = [...new Set(events.map(({ id }) => id))].flatMap((id) => this.#connected.get(id) ?? []);
    const outputs = sockets.map(({ number }) =>
      this.#observer.onOutput(number, outputOf(events, number), has("synced", number)),
    );
    const closed = sockets.filter(({ number }) => has("closed", number));
    for (const { number } of closed) {
      this.#connected.delete(number);
      this.#observer.onClose(number);
    }
    const exit = events.find(({ kind }) => kind === "exited");
    if (exit === undefined) this.#observer.onIdle();
    else this.#onExit(exit.id);
    sockets.forEach((socket, index) => socket.write(outputs[index] as Buffer));
    for (const socket of closed) socket.end();
  }

  #onExit(code: number): void {
    const reason = `exited with code ${code}`;
    this.crash = { reason, message: code === 0 ? reason : `${reason}: ${this.#server.supervisor.log(3)}`, stack: "" };
  }

  #ask(name: string, bytes: Buffer): Buffer {
    if (!this.#ownConnections.has(name)) {
      this.#ownConnections.set(name, ++this.#lastNumber);
      this.#request("connect", [this.#server.engine.socket], this.#lastNumber);
    }
    const number = this.#ownConnections.get(name) as number;
    return outputOf(this.#request("write", bytes, number), number);
  }
}
