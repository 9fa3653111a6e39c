/** Carries out the faults `exec` and `stall` in one boot of a real program. */
import { EXEC_SUCCEEDED, type Orchestrator, type ProgramAction } from "../../runtime/process.ts";
import type { GuestCtx } from "../common/guest.ts";
import type { Boot } from "./boot.ts";
import { failureText } from "./health.ts";

const MAX_LOGGED_LINES = 1_000;

export class Actions {
  readonly #ctx: GuestCtx;
  readonly #orchestrator: Orchestrator;
  readonly #boot: Boot;
  readonly #running = new Set<{ readonly command: string }>();

  constructor(ctx: GuestCtx, boot: Boot) {
    this.#ctx = ctx;
    this.#orchestrator = ctx.machine.orchestrator as Orchestrator;
    this.#boot = boot;
  }

  /** It takes effect when the boot next settles. */
  start(action: ProgramAction): void {
    if (action.type === "exec") this.#exec(action.command);
    // To the program, the fault 0 would be none.
    else if (action.type === "stall") this.#boot.setStall(action.fault + 1, action.call, action.countsAll);
    else this.#boot.setStall(action.fault + 1, 0);
  }

  onRunEnd(node: string): void {
    for (const { command } of this.#running)
      this.#orchestrator.note({ type: "failedExec", node, command, failure: "was still running when the run ended" });
  }

  #exec(command: string): void {
    const [ctx, entry, decoder] = [this.#ctx, { command }, new TextDecoder()];
    let [rest, lines] = ["", 0];
    const log = (line: string): void => {
      if ((lines += 1) <= MAX_LOGGED_LINES) ctx.log("info", `exec: ${line}`);
    };
    this.#running.add(entry);
    this.#boot.execute({
      argv: ["/bin/sh", "-c", command],
      onOutput: (bytes) => {
        const all = (rest + decoder.decode(bytes, { stream: true })).split(/\r?\n/);
        rest = (all.pop() as string).slice(0, 16_384);
        all.forEach(log);
      },
      onExit: (result) => {
        this.#running.delete(entry);
        if (rest !== "") log(rest);
        if (result.status === 0) return ctx.emit(EXEC_SUCCEEDED, { command });
        const failure = failureText(result);
        ctx.log("warn", `\`${command}\` ${failure}`);
        this.#orchestrator.note({ type: "failedExec", node: ctx.self, command, failure });
      },
    });
  }
}
