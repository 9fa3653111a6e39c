/** Runs the templates that are commands, each on its client's machine. */
import type { TestOutcome } from "../../../guests/async/service-bridge.ts";
import type { AnyMessage } from "../../../protocol.ts";
import type { TestCommands } from "../../../scenario/services/test-commands.ts";
import { TestMachine } from "../commands/machine.ts";
import { placementOf } from "../commands/placement.ts";
import type { CommandRequest, Ending, TestSite } from "../commands/running-command.ts";
import { SharedFolder } from "../commands/shared-folder.ts";
import type { Loader } from "../loader.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import { unknownOutcome } from "./replies.ts";

/** The key of this timer is the command's number. */
const DEADLINE = "deadline";
/** A reply's value comes last, so only the end of a longer output is kept. */
const MAX_STDOUT_LENGTH = 1_000_000;

function outcomeOf({ exit, output }: Ending, stdout: string): TestOutcome {
  if (exit === undefined) return unknownOutcome("no reply in time");
  if (exit.ending.type !== "exit") return unknownOutcome(`the command ${exit.message}`);
  return { reply: { status: exit.ending.code, text: output.join("\n"), stdout } };
}

export class RequestCommands {
  static readonly timers = [DEADLINE, ...TestMachine.timers];
  readonly #site: TestSite;
  readonly #machines = new Map<string, TestMachine>();
  readonly #running = new Map<string, CommandRequest>();
  #count = 0;

  constructor(run: RunningServices, test: TestCommands, loader: Loader) {
    const { service } = placementOf(test, run.workspace);
    this.#site = { run, service, program: loader.open(service, run.workspace), folder: new SharedFolder(), sent: 0 };
  }

  /** How many segments with data they have sent. */
  get sent(): number {
    return this.#site.sent;
  }

  onBoot(ctx: ClientCtx): void {
    const known = this.#machines.get(ctx.self);
    if (known === undefined) this.#machines.set(ctx.self, new TestMachine(this.#site, ctx));
    else known.onReboot(ctx);
  }

  start(ctx: ClientCtx, command: string, timeoutNs: number, onEnd: (outcome: TestOutcome) => void): void {
    const number = String((this.#count += 1));
    const { operation } = this.#site.run.orchestrator.serving;

    let stdout = "";
    const copyStdout = (text: string): void => {
      stdout = (stdout + text).slice(-MAX_STDOUT_LENGTH);
    };
    const finish = (ending: Ending): void => {
      this.#running.delete(number);
      onEnd(outcomeOf(ending, stdout));
    };

    const request = { command, env: {}, operation: operation < 0 ? undefined : operation, copyStdout, onEnd: finish };
    this.#running.set(number, request);
    ctx.setTimer(DEADLINE, timeoutNs, number);
    this.#machines.get(ctx.self)?.start(request);
  }

  /** The test's JavaScript has timers of the same names, but without a key. Returns false for those. */
  onTimer(ctx: ClientCtx, name: string, key: string): boolean {
    const machine = this.#machines.get(ctx.self) as TestMachine;
    if (key === "" || !RequestCommands.timers.includes(name)) return false;
    if (name === DEADLINE) machine.kill((request) => request === this.#running.get(key));
    else machine.onTimer(name, key);
    return true;
  }

  /** Returns false if the message is not for one of the commands. */
  onMessage(ctx: ClientCtx, message: AnyMessage, from: string): boolean {
    const machine = this.#machines.get(ctx.self) as TestMachine;
    const isOwn = machine.owns(message);
    if (isOwn) machine.onMessage(message, from);
    return isOwn;
  }

  onRunEnd(): void {
    for (const machine of this.#machines.values()) machine.onRunEnd();
  }
}
