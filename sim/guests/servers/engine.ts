/** What differs between PostgreSQL and Redis. */
import type { Value } from "../../protocol.ts";
import { ServerError } from "./errors.ts";
import type { Program } from "./programs.ts";
import type { ServerEvent, Supervisor } from "./supervisor.ts";

export type Settings = { readonly [name: string]: string | number };

export interface Engine {
  readonly program: Program;
  readonly port: number;
  /** The socket's path in the supervisor's folder. */
  readonly socket: string;
  readonly command: readonly string[];
  /** The signal for a graceful shutdown. */
  readonly stopSignal: number;
  /** The idle time after which the server probes a connection. */
  readonly keepAliveNs: number;
  /** Leaves the state that every run starts from in `data`, and checks that the server follows virtual time. */
  prepare(supervisor: Supervisor): void;
  /** Called for each run. The result is called before each boot. */
  observers(supervisor: Supervisor): (boot: Boot) => Observer;
}

/** One boot of a server, as an observer sees it. */
export interface Boot {
  readonly steadyNs: number;
  /** When the machine crashed, if that is what ended the previous boot. */
  readonly crashedAtNs: number | undefined;
  emit(event: string, fields: { readonly [name: string]: Value }): void;
  /** Sends bytes over a connection that is no client's, and returns the immediate reply. */
  ask(connection: string, bytes: Buffer): Buffer;
}

/** Follows the conversations with clients, and emits events about them. */
export interface Observer {
  onOpen(connection: number, client: string): void;
  onInput(connection: number, bytes: Buffer): void;
  /** Returns what the client receives. */
  onOutput(connection: number, bytes: Buffer, hasSynced: boolean): Buffer;
  onClose(connection: number): void;
  /** Every process waits, and their output has been passed to `onOutput`. */
  onIdle(): void;
  /** The last statement or command that was received. */
  readonly lastRequest: string;
}

export function refuseSettings(settings: Settings, reserved: RegExp): void {
  const name = Object.keys(settings).find((one) => reserved.test(one) || !/^\w[\w.-]*$/.test(one));
  if (name === undefined) return;
  const hint = "Splitbrain chooses the server's files, sockets and parallelism.";
  throw new ServerError(`the setting \`${name}\` cannot be changed`, hint);
}

export const outputOf = (events: readonly ServerEvent[], connection: number): Buffer =>
  Buffer.concat(events.flatMap(({ kind, id, bytes }) => (kind === "output" && id === connection ? [bytes] : [])));
