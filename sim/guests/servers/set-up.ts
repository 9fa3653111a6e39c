/** Runs a server outside any simulation, to load its initial state. Virtual time passes only while it sleeps. */
import { outputOf, type Engine } from "./engine.ts";
import { ServerError } from "./errors.ts";
import type { ServerEvent, ServerOperation, Supervisor } from "./supervisor.ts";

const MAX_TICKS = 10_000;

export class SetUpServer {
  nowNs = 0;
  readonly #engine: Engine;
  readonly #supervisor: Supervisor;
  #deadlineNs = Infinity;
  #requests = 0;
  #connection = 0;

  constructor(engine: Engine, supervisor: Supervisor) {
    this.#engine = engine;
    this.#supervisor = supervisor;
    this.#requireRunning(this.#request("start", engine.command));
  }

  /** Replaces the connection that `send` uses. */
  connect(): void {
    this.#request("close");
    this.#connection += 1;
    this.#requireRunning(this.#request("connect", [this.#engine.socket]));
  }

  /** Returns the reply once it is complete, or the server has closed the connection. */
  send(bytes: Buffer, isComplete: (reply: Buffer) => boolean): Buffer {
    let events = this.#request("write", bytes);
    let reply = Buffer.alloc(0);
    for (let ticks = 0; ticks < MAX_TICKS; ticks += 1) {
      this.#requireRunning(events);
      reply = Buffer.concat([reply, outputOf(events, this.#connection)]);
      if (isComplete(reply) || events.some(({ kind }) => kind === "closed")) return reply;
      events = this.#tick();
    }
    throw new ServerError("it did not reply during its set-up");
  }

  stop(): void {
    this.#request("close");
    let events = this.#request("signal", [], this.#engine.stopSignal);
    for (let ticks = 0; !events.some(({ kind }) => kind === "exited"); ticks += 1) {
      if (ticks === MAX_TICKS) throw new ServerError("it did not shut down after its set-up", this.#supervisor.log());
      events = this.#tick();
    }
  }

  requireVirtualTime(isFollowed: boolean): void {
    if (isFollowed) return;
    const { version, path } = this.#engine.program;
    const hint = "Use a build from Debian or conda-forge.";
    throw new ServerError(`${version} (${path}) does not follow virtual time, so runs would not be repeatable`, hint);
  }

  #tick(): readonly ServerEvent[] {
    if (this.#deadlineNs < Infinity) this.nowNs = this.#deadlineNs;
    return this.#request("tick");
  }

  #request(operation: ServerOperation, data?: Buffer | readonly string[], id = this.#connection) {
    const moment = { steadyNs: this.nowNs, clockNs: this.nowNs, seed: (this.#requests += 1) };
    const { events, deadlineNs } = this.#supervisor.request(operation, data, id, moment);
    this.#deadlineNs = deadlineNs;
    return events;
  }

  #requireRunning(events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "stuck")) throw new ServerError("it was stuck during its set-up");
    if (events.some(({ kind }) => kind === "exited"))
      throw failedToStart(this.#engine.program.version, this.#supervisor);
  }
}

export function failedToStart(what: string, supervisor: Supervisor): ServerError {
  const log = supervisor.log();
  const isDenied = process.geteuid?.() === 0 && log.includes("Permission denied");
  const hint = "Under root the server runs as `nobody`. Install it in a folder that every user can read.";
  return new ServerError(`${what} failed: ${log}`, isDenied ? hint : undefined);
}
