/** Starts the test's commands on its machines, and records how each ends. */
import type { AssertionNote } from "../../../runtime/assertions.ts";
import type { Command } from "../../../scenario/services/config.ts";
import type { ClientCtx } from "../test-process.ts";
import { TestMachine } from "./machine.ts";
import { commandText, outcomeOf, type Outcome } from "./outcome.ts";
import type { CommandRequest, Ending, TestSite } from "./running-command.ts";
import { TEST_DIR } from "./shared-folder.ts";
import { summaryIn } from "./summary.ts";

export interface CommandStart {
  readonly stage: Extract<AssertionNote, { readonly type: "commandEnded" }>["stage"];
  readonly machine: string;
  readonly command: Command;
  /** Set for `client`. */
  readonly iteration?: number | undefined;
  readonly operation?: number | undefined;
}

export class Launcher {
  readonly #site: TestSite;
  readonly #machines = new Map<string, TestMachine>();
  readonly #running = new Map<CommandRequest, CommandStart>();

  constructor(site: TestSite) {
    this.#site = site;
  }

  get running(): CommandStart[] {
    return [...this.#running.values()];
  }

  /** How many machines there are besides the one for `setup` and `check`. */
  get clients(): number {
    return this.#machines.size - 1;
  }

  machine(name: string): TestMachine {
    return this.#machines.get(name) as TestMachine;
  }

  onBoot(ctx: ClientCtx): void {
    const known = this.#machines.get(ctx.self);
    if (known === undefined) this.#machines.set(ctx.self, new TestMachine(this.#site, ctx));
    else known.onReboot(ctx);
  }

  /** Must be called in an event of the command's machine. `onEnd` is called in one too. */
  start(launch: CommandStart, onEnd: (outcome: Outcome, ending: Ending) => void): void {
    const { stage, machine: node, command, iteration, operation } = launch;
    const { orchestrator } = this.#site.run;
    const startedNs = orchestrator.now;
    const clientVariables = iteration !== undefined && {
      SPLITBRAIN_CLIENT: /^c(\d+)$/.exec(node)?.[1] ?? "1",
      SPLITBRAIN_ITERATION: String(iteration),
    };
    const finish = (ending: Ending): void => {
      this.#running.delete(request);
      const { operations } = ending;
      // The replies that its machine received may cast doubt on an exit with 0, such as if all were errors.
      const { answers } = this.#site.run.requests;
      const { doubt, wasServed } = answers.since(node, startedNs);
      const rejection = stage === "check" ? answers.rejectionSince(node, startedNs) : undefined;
      const outcome = outcomeOf(command, ending, doubt ?? rejection);
      const facts = { stage, command: commandText(command), startedNs, iteration, operations, wasServed, ...outcome };
      const hasSummary = summaryIn(ending.output) === "passed";
      if (ending.exit !== undefined) {
        orchestrator.note({ type: "commandEnded", node, systemCalls: ending.systemCalls, hasSummary, ...facts });
      }
      onEnd(outcome, ending);
    };
    const request = { command, env: { SPLITBRAIN_TEST_DIR: TEST_DIR, ...clientVariables }, operation, onEnd: finish };
    this.#running.set(request, launch);
    this.machine(node).start(request);
  }

  /** Kills the command in a new event of its machine, at the current time. */
  kill(launch: CommandStart): void {
    const machine = this.machine(launch.machine);
    machine.wake(() => machine.kill((request) => this.#running.get(request) === launch));
  }

  onRunEnd(): void {
    for (const machine of this.#machines.values()) machine.onRunEnd();
  }
}
