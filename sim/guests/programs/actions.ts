/** Carries out the faults `exec` and `stall` in one boot of a real program. */
import { EXEC_SUCCEEDED, type Orchestrator, type ProgramAction } from "../../runtime/process.ts";
import type { GuestCtx } from "../async/guest.ts";
import type { Boot } from "./boot.ts";
import { failureText } from "./health.ts";

export class Actions {
  readonly #ctx: GuestCtx;
  readonly #orchestrator: Orchestrator;
  readonly #boot: Boot;
  readonly #running: string[] = [];

  constructor(ctx: GuestCtx, boot: Boot) {
    this.#ctx = ctx;
    this.#orchestrator = ctx.machine.orchestrator as Orchestrator;
    this.#boot = boot;
  }

  /** It takes effect when the boot next settles. */
  start(action: ProgramAction): void {
    if (action.type === "exec") this.#exec(action.command);
    // To the program, the fault 0 would be none.
    else this.#boot.setStall(action.fault + 1, action.type === "stall" ? action.call : 0);
  }

  onRunEnd(node: string): void {
    for (const command of this.#running)
      this.#orchestrator.note({ type: "failedExec", node, command, failure: "was still running when the run ended" });
  }

  /** Commands run one at a time. */
  #exec(command: string): void {
    if (this.#running.push(command) === 1) this.#startNext(command);
  }

  #startNext(command: string): void {
    const ctx = this.#ctx;
    this.#boot.startProbe(["/bin/sh", "-c", command]);
    this.#boot.onProbed = (result) => {
      for (const line of result.output.split("\n")) if (line !== "") ctx.log("info", `exec: ${line}`);
      if (result.status === 0) ctx.emit(EXEC_SUCCEEDED, { command });
      else this.#orchestrator.note({ type: "failedExec", node: ctx.self, command, failure: failureText(result) });
      this.#running.shift();
      if (this.#running[0] !== undefined) this.#startNext(this.#running[0]);
    };
  }
}
