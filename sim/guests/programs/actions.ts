/** Carries out the faults `exec`, `killChild` and `stall` in one boot of a real program. */
import { CHILD_KILLED, EXEC_SUCCEEDED, type Orchestrator, type ProgramAction } from "../../runtime/process.ts";
import type { GuestCtx } from "../common/guest.ts";
import type { Boot } from "./boot.ts";
import { failureText } from "./health.ts";

const MAX_LOGGED_LINES = 1_000;
const SIGKILL = 9;
const SHELL = /\/((ba|da|a|k|z)?sh|busybox)$/;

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

  /** The action takes effect when the boot next settles, that is, when its program next runs. */
  start(action: ProgramAction): void {
    if (action.type === "exec") this.#exec(action.command);
    else if (action.type === "killChild") this.#killChild();
    // The supervisor takes the id 0 for no fault, so the ids are shifted by one.
    else if (action.type === "stall") this.#boot.setStall(action.fault + 1, action.call, action.countsAll);
    else if (action.type === "resume") this.#boot.setStall(action.fault + 1, 0);
  }

  onRunEnd(node: string): void {
    for (const { command } of this.#running) {
      this.#orchestrator.note({ type: "failedExec", node, command, failure: "was still running when the run ended" });
    }
  }

  /**
   * Kills the newest worker: a process that runs the same executable as its parent. The newest is chosen because a pool
   * starts its helpers, such as Python's resource tracker, before its workers.
   */
  #killChild(): void {
    const processes = this.#boot.processes().filter(({ executable }) => !SHELL.test(executable));
    const workers = processes.filter((child) =>
      processes.some((other) => other.id === child.parent && other.executable === child.executable),
    );
    if (workers.length === 0) return this.#orchestrator.note({ type: "childless", node: this.#ctx.self });
    const pid = Math.max(...workers.map(({ id }) => id));
    this.#boot.request({ kind: "signal", id: SIGKILL, values: [false, pid] });
    this.#ctx.emit(CHILD_KILLED, { pid });
  }

  #exec(command: string): void {
    const ctx = this.#ctx;
    const entry = { command };
    const decoder = new TextDecoder();
    let rest = "";
    let lineCount = 0;
    const log = (line: string): void => {
      lineCount += 1;
      if (lineCount <= MAX_LOGGED_LINES) ctx.log("info", `exec: ${line}`);
    };

    this.#running.add(entry);
    this.#boot.execute({
      argv: ["/bin/sh", "-c", command],
      onOutput: (bytes) => {
        const outputLines = (rest + decoder.decode(bytes, { stream: true })).split(/\r?\n/);
        rest = (outputLines.pop() as string).slice(0, 16_384);
        outputLines.forEach(log);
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
