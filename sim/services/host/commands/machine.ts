/**
 * One of the test's machines, on which several commands can run at once. Each has a slot, which is the lowest free
 * index and the key of its timers. A segment goes to the command that has sent from its socket, or else to one that
 * listens, or else to the first.
 */
import type { AnyMessage } from "../../../protocol.ts";
import { refuseSegment } from "../../../guests/common/sockets.ts";
import type { ClientCtx } from "../test-process.ts";
import { RunningCommand, type CommandRequest, type TestSite } from "./running-command.ts";

const WAKE = "wake";

export class TestMachine {
  static readonly timers = [WAKE, ...RunningCommand.timers];
  /** Valid only during an event of this machine. */
  ctx: ClientCtx;
  readonly #site: TestSite;
  readonly #slots: (RunningCommand | undefined)[] = [];
  readonly #queued: (() => void)[] = [];

  constructor(site: TestSite, ctx: ClientCtx) {
    this.#site = site;
    this.ctx = ctx;
  }

  get #commands(): RunningCommand[] {
    return this.#slots.filter((command) => command !== undefined);
  }

  get running(): number {
    return this.#commands.length;
  }

  /** A fault has ended the machine's commands. */
  onReboot(ctx: ClientCtx): void {
    this.ctx = ctx;
    for (const command of this.#commands) this.#end(command, false);
    this.onTimer(WAKE, "");
  }

  onRunEnd(): void {
    for (const command of this.#commands) command.onRunEnd();
  }

  /** Queues an action for a new event of this machine, at the current time. */
  wake(action: () => void): void {
    if (this.#queued.push(action) === 1) this.#site.run.orchestrator.setTimer(this.ctx.self, WAKE, 0);
  }

  start(request: CommandRequest): void {
    const slot = [...this.#slots, undefined].indexOf(undefined);
    const command = new RunningCommand(this.#site, this.ctx, String(slot), request);
    this.#slots[slot] = command;
    command.boot();
  }

  kill(isMeant: (request: CommandRequest) => boolean): void {
    for (const command of this.#commands) if (isMeant(command.request)) this.#end(command);
  }

  owns(message: AnyMessage): boolean {
    return this.#commands.some((command) => command.owns(message));
  }

  onMessage(message: AnyMessage, from: string): void {
    const commands = this.#commands;
    const command =
      commands.find((candidate) => candidate.owns(message)) ??
      commands.find(({ isListening }) => isListening) ??
      commands[0];
    if (command !== undefined) return this.#enter(command, () => command.onMessage(message, from));
    const reset = refuseSegment(message);
    if (reset !== undefined) this.ctx.send(from, reset);
  }

  onTimer(name: string, slot: string): void {
    if (name === WAKE) return this.#queued.splice(0).forEach((action) => action());
    const command = this.#slots[Number(slot)];
    if (command !== undefined) this.#enter(command, () => command.onTimer(name));
  }

  #enter(command: RunningCommand, act: () => void): void {
    act();
    if (command.hasExited) this.#end(command);
  }

  #end(command: RunningCommand, isUp = true): void {
    this.#slots[this.#slots.indexOf(command)] = undefined;
    command.request.onEnd(command.end(isUp));
  }
}
