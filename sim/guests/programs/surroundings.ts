/** What one boot of a real program needs from the simulator, or from a server's set-up. */
import type { Flood } from "../../runtime/process.ts";
import type { AnyMessage } from "../../protocol.ts";
import type { ProgramSettings } from "../../runtime/program-settings.ts";
import type { FileStep } from "../../scenario/services/steps.ts";
import type { Operation, Report } from "./messages.ts";
import type { Clocks, Restarts } from "./restarts/restarts.ts";

export interface Surroundings extends ProgramSettings {
  readonly name: string;
  readonly address: string;
  readonly cpuLimitMs: number;
  steadyNs(): number;
  clocks(): Clocks;
  /** For the order of its threads, until the next request. */
  readonly seed: () => number;
  /** Set if the scenario has `restartSeed`. */
  readonly restarts?: Restarts | undefined;
  /** A number in [0, 1). */
  random(): number;
  /** The addresses of a host name; none if it is unknown. */
  lookUp(host: string): readonly string[];
  /** Set for a test, if services publish ports: where a connection to this port of localhost leads. */
  readonly forward?: ((port: number) => { readonly address: string; readonly port: number } | undefined) | undefined;
  /** A packet to an address that no machine has is lost. */
  send(address: string, packet: AnyMessage): void;
  /** A line of the program's output. */
  print(line: string): void;
  /** A signal has ended one of its processes, which may be the first. */
  readonly onKilled?: ((name: string, signal: number) => void) | undefined;
  /** It has printed so many lines in one burst. Without this, output past the limit is an error. */
  readonly onFlood?: ((flood: Flood) => void) | undefined;
  /** Something that the user probably did not intend. */
  warn(warning: Warning): void;
  /** A thread waits for the disk. False if the sync takes no time; otherwise `Boot.onSynced` ends it. */
  startSync(thread: number): boolean;
  /** Whether its syncs and renames are to be reported from now on. */
  readonly watchesFiles?: (() => boolean) | undefined;
  /** If it returns true, the thread waits until `Boot.onSynced`. */
  readonly onFileStep?: ((step: FileStep, path: string, thread: number) => boolean) | undefined;
  /** A `stall` has suspended a thread before this system call. */
  readonly onStalled?: ((thread: number, call: string) => void) | undefined;
  /** Set if the program gets a pipe as its input. Its standard output then comes here, and `print` gets only stderr. */
  readonly onStdout?: ((text: string) => void) | undefined;
  /** Gets the standard output without stderr. `print` still gets both, and the program's input stays empty. */
  readonly copyStdout?: ((text: string) => void) | undefined;
  /** Gets what the program writes to the channel for assertions. */
  readonly onChannel?: ((report: Report) => void) | undefined;
  /** Set if the run records marks. */
  readonly marks?:
    | { start(): Operation; takeWanted(steadyNs: number): Operation[]; onReport(report: Report): void }
    | undefined;
  /** Set if the files that the program reads are to be reported, by their real paths. */
  readonly onInput?: ((path: string) => void) | undefined;
}

export type Warning =
  | { readonly type: "unknownHost"; readonly host: string }
  | { readonly type: "outputDropped"; readonly megabytes: number };

/** Watches the connections that other machines open. It sees the data after it has been passed on, and cannot change it. */
export interface Observer {
  onOpen(connection: number, address: string): void;
  onInput(connection: number, bytes: Buffer): void;
  onOutput(connection: number, bytes: Buffer): void;
  onClose(connection: number): void;
  /** The process with this id has started a sync. */
  onSync(process: number): void;
  /** Every thread waits. What they have written has not left the machine yet. */
  onIdle(): void;
  /** The last statement or command that was received. */
  readonly lastRequest: string;
}
