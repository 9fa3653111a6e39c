/**
 * Attaches gdb to a process, and lets the run go on unchanged. Virtual time needs no help to wait: while gdb holds a
 * thread, the instance's supervisor does not reply, and so the simulator stands still.
 */
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { findIn } from "../../guests/programs/search-path.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { onInterrupt } from "../interrupt.ts";
import type { Terminal } from "../output/terminal.ts";
import type { DebugOptions } from "./options.ts";
import { endingText, nextTurn, SLICE_STEPS } from "./rerun.ts";
import type { ProcessEntry, Target } from "./target.ts";

const POLL_MS = 20;

export function findGdb(): string {
  const gdb = findIn(["gdb"]);
  if (gdb !== undefined) return gdb;
  throw new UsageError("gdb is not installed", "Install it with `sudo apt-get install gdb`.");
}

/** Every process is really an execution of the shim, which has loaded the program, and handles these two signals. */
function argumentsFor({ realId, executable }: ProcessEntry, root: string, project: string, marker: string): string[] {
  const before = ["set exec-file-mismatch off", `set sysroot ${root}`, "set print thread-events off"];
  const after = [
    "handle SIGSYS SIGSEGV nostop noprint pass",
    `with confirm off -- add-symbol-file /proc/${realId}/exe`,
    `set substitute-path /app "${project.replace(/["\\]/g, "\\$&")}"`,
    `shell touch '${marker.replaceAll("'", "'\\''")}'`,
  ];
  const commands = [...before.flatMap((one) => ["-iex", one]), ...after.flatMap((one) => ["-ex", one])];
  return ["-q", ...commands, "-se", executable, "-p", String(realId)];
}

function statusOf(realId: number): { readonly isTraced: boolean; readonly isHeld: boolean } {
  try {
    const status = readFileSync(`/proc/${realId}/status`, "utf8");
    return { isTraced: /^TracerPid:\s*[1-9]/m.test(status), isHeld: /^State:\s*t/m.test(status) };
  } catch {
    return { isTraced: false, isHeld: false };
  }
}

/** Returns gdb's exit code. */
export async function runGdb(gdb: string, target: Target, options: DebugOptions, terminal: Terminal): Promise<number> {
  const { rerun } = target;
  const chosen = target.choose(options.process);
  const { sandbox, currentBoot } = target.requireProgram();
  const marker = `${sandbox.folder}/attached`;
  const words = [...argumentsFor(chosen, target.root, target.project, marker), ...options.words];
  currentBoot.isDebugged = true;
  let code: number | undefined;
  const child = spawn(gdb, words, { stdio: "inherit" });
  const exited = new Promise<void>((resolve, reject) => {
    child.on("error", reject).on("exit", (exitCode) => resolve(void (code = exitCode ?? exitCodes.unknown)));
  });
  // The terminal sends Ctrl-C to gdb as well.
  const release = onInterrupt(() => undefined);
  try {
    while (code === undefined && (!existsSync(marker) || statusOf(chosen.realId).isHeld))
      await Promise.race([exited, sleep(POLL_MS)]);
    let isGoingOn = true;
    while (code === undefined && statusOf(chosen.realId).isTraced && (isGoingOn = rerun.run.advance(SLICE_STEPS)))
      await nextTurn();
    if (!isGoingOn) {
      terminal.say(endingText(rerun.finish()));
      // Otherwise gdb would wait for the process for ever.
      sandbox.supervisor.close();
    }
    await exited;
    return code as number;
  } finally {
    release();
    if (code === undefined) child.kill("SIGKILL");
  }
}
