/** One command of the test, from its start to its exit. It is a real program that uses a part of a client's machine. */
import type { Crash, GuestCtx } from "../../../guests/common/guest.ts";
import type { AnyMessage, Value } from "../../../protocol.ts";
import type { Orchestrator } from "../../../runtime/process.ts";
import type { Command, ServiceConfig } from "../../../scenario/services/config.ts";
import { timers, type ProgramProcess } from "../../../guests/programs/process.ts";
import type { OpenService, TestCall } from "../../../guests/contract/kind.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import { OperationRecorder } from "./operations.ts";
import type { SharedFolder } from "./shared-folder.ts";

/** What a command has left when it ended. */
export interface Ending {
  /** Undefined if it was killed. */
  readonly exit: Crash | undefined;
  /** Its last lines. */
  readonly output: readonly string[];
  /** The real paths of the XML files that it wrote. */
  readonly xmlFiles: readonly string[];
  readonly systemCalls: number;
  /** It has sent a packet to another machine. */
  readonly hasSent: boolean;
  /** How many it recorded. */
  readonly operations: number;
}

export interface CommandRequest {
  readonly command: Command;
  readonly env: { readonly [name: string]: string };
  /** The workload's operation that its messages belong to. */
  readonly operation?: number | undefined;
  readonly copyStdout?: TestCall["copyStdout"];
  onEnd(ending: Ending): void;
}

/** What all commands of one run share: the test as a service, and their common folder. */
export interface TestSite {
  readonly run: RunningServices;
  readonly service: ServiceConfig;
  readonly program: OpenService;
  readonly folder: SharedFolder;
  /** How many segments with data they have sent. */
  sent: number;
}

const SYNCED = "fs";
const KEPT_LINES = 2_000;

/** Identifies a TCP connection or a UDP port. The local port is `port` in an incoming message, and else `fromPort`. */
const socketOf = (message: AnyMessage, port: "port" | "fromPort"): string => {
  const fields = message as AnyMessage & { readonly [name: string]: unknown };
  return `${fields[port]} ${fields["id"]}`;
};

export class RunningCommand {
  /** The key of each of these is the command's slot. */
  static readonly timers = [...Object.values(timers), SYNCED];
  readonly request: CommandRequest;
  readonly #site: TestSite;
  readonly #ctx: ClientCtx;
  readonly #slot: string;
  readonly #process: ProgramProcess;
  readonly #operations: OperationRecorder;
  readonly #sockets = new Set<string>();
  readonly #xmlFiles = new Set<string>();
  readonly #syncs: Value[] = [];
  #output: string[] = [];

  /** Commands in the same slot of a machine follow each other, and share their private files. */
  constructor(site: TestSite, ctx: ClientCtx, slot: string, request: CommandRequest) {
    const { run, service, program } = site;
    this.request = request;
    this.#site = site;
    this.#ctx = ctx;
    this.#slot = slot;
    this.#operations = new OperationRecorder(ctx, run.options.deployment);
    const call: TestCall = {
      slot: `${ctx.self} ${slot}`,
      command: request.command,
      env: request.env,
      copyStdout: request.copyStdout,
      onOperation: (record) => this.#operations.add(record),
      onXmlFile: (path) => void this.#xmlFiles.add(path),
    };
    const state = { shown: {}, syncs: 0 };
    this.#process = program.start({ service, ctx: this.#ownCtx(), state, run, call }) as ProgramProcess;
  }

  get hasExited(): boolean {
    return this.#process.crash !== undefined;
  }

  get isListening(): boolean {
    return this.#process.isListening;
  }

  owns(message: AnyMessage): boolean {
    return this.#sockets.has(socketOf(message, "port"));
  }

  boot(): void {
    this.#enter().boot();
  }

  onMessage(message: AnyMessage, from: string): void {
    this.#enter().onMessage(message, from);
  }

  onTimer(name: string): void {
    const process = this.#enter();
    if (name !== SYNCED) return process.onTimer(name);
    for (const token of this.#syncs.splice(0)) process.onSynced(token);
  }

  /** Kills the command, unless it has exited. `isUp` is false if its machine has crashed. */
  end(isUp: boolean): Ending {
    const { crash: exit, systemCalls, sandbox } = this.#process;
    const packets = this.#process.close();
    // Its parked threads would keep their locks in the shared folder.
    if (exit === undefined) sandbox.supervisor.request([{ kind: "kill" }]);
    if (isUp) {
      for (const name of RunningCommand.timers) this.#ctx.cancelTimer(name, this.#slot);
      for (const { to, message } of packets) this.#ctx.send(to, message);
      this.#operations.abandon();
    }
    return {
      exit,
      output: this.#output,
      xmlFiles: [...this.#xmlFiles],
      systemCalls,
      hasSent: this.#sockets.size > 0,
      operations: this.#operations.count,
    };
  }

  onRunEnd(): void {
    this.#process.close();
  }

  /** Begins an event of this command: gives it the shared folder, and attributes its messages to its operation. */
  #enter(): ProgramProcess {
    const { folder, run } = this.#site;
    const { operation } = this.request;
    folder.moveTo(`${this.#process.sandbox.folder}/disk`);
    if (operation !== undefined) run.orchestrator.serving = { operation, attempt: 1 };
    return this.#process;
  }

  #send(to: string, message: AnyMessage): void {
    this.#sockets.add(socketOf(message, "fromPort"));
    if ("text" in message || "base64" in message) this.#site.sent += 1;
    this.#ctx.send(to, message);
  }

  #log(...[level, text]: Parameters<GuestCtx["log"]>): void {
    if (level === "info" && this.#output.push(text) > 2 * KEPT_LINES) this.#output = this.#output.slice(-KEPT_LINES);
    this.#ctx.log(level, text);
  }

  /** The context of its process. Timers are keyed by its slot. Its clock is exact, and no fault affects its disk. */
  #ownCtx(): GuestCtx {
    const ctx = this.#ctx;
    const slot = this.#slot;
    const orchestrator = ctx.machine.orchestrator as Orchestrator;
    const sync = (token: Value): void => {
      this.#syncs.push(token);
      ctx.setTimer(SYNCED, 10_000, slot);
    };
    const commandCtx: Partial<GuestCtx> = {
      self: ctx.self,
      nodes: ctx.nodes,
      get now() {
        return orchestrator.now;
      },
      machine: {
        get steadyNow() {
          return orchestrator.now;
        },
        lostUnsynced: false,
        diskWipes: 0,
        random: () => ctx.machine.random(),
        hasNode: (name) => ctx.machine.hasNode(name),
        orchestrator,
      },
      disk: { sync } as GuestCtx["disk"],
      setTimer: (name, after) => ctx.setTimer(name, after, slot),
      cancelTimer: (name) => ctx.cancelTimer(name, slot),
      send: (to, message) => this.#send(to, message),
      emit: (event, fields) => ctx.emit(event, fields),
      sometimes: (name) => ctx.sometimes(name),
      log: (level, text) => this.#log(level, text),
    };
    return commandCtx as GuestCtx;
  }
}
