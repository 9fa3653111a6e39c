/**
 * Attaches gdb to a process, and lets the run go on unchanged. Virtual time needs no help to wait: while gdb holds a
 * thread, the instance's supervisor does not reply, and so the simulator stands still.
 */
import { spawn, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { findIn } from "../../guests/programs/search-path.ts";
import { UsageError } from "../../input/usage-error.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import { shellQuoted } from "../../platform/program.ts";
import { endingText, SLICE_STEPS } from "./rerun.ts";
import type { DebugConsole, DebugOptions } from "./session.ts";
import type { ProcessEntry, Target } from "./target.node.ts";

const POLL_MS = 20;

export function findGdb(): string {
  const gdb = findIn(["gdb"]);
  if (gdb !== undefined) return gdb;
  throw new UsageError("gdb is not installed", "Install it with `sudo apt-get install gdb`.");
}

/**
 * The file with the symbols of the shim, our program that loads every real program. gdb needs them to unwind a stack.
 * They get a prefix, or else `break dispatch` would stop in the shim's function too.
 */
function shimFor({ realId }: ProcessEntry, folder: string): string {
  const shim = `/proc/${realId}/exe`;
  const copy = `${folder}/shim`;
  const steps = [
    ["--prefix-symbols=splitbrain_", shim, copy],
    ["--redefine-sym=splitbrain___restore_rt=__restore_rt", copy],
  ];
  return steps.every((words) => spawnSync("objcopy", words).status === 0) ? copy : shim;
}

const quoted = (path: string): string => `"${path.replace(/["\\]/g, "\\$&")}"`;

/** Every process is really an execution of the shim, which has loaded the program. */
function argumentsFor(chosen: ProcessEntry, target: Target, marker: string): string[] {
  const { folder } = target.requireProgram().sandbox;
  const before = [
    "set exec-file-mismatch off",
    "set print thread-events off",
    `set sysroot ${target.root}`,
    `set solib-search-path ${folder}/machine/proc`,
  ];
  const after = [
    `with confirm off -- add-symbol-file ${quoted(shimFor(chosen, folder))}`,
    // The shim gets each system call as SIGSYS, and `rdtsc` and `cpuid` as a SIGSEGV with the code SI_KERNEL.
    "handle SIGSYS SIGSEGV nostop noprint pass",
    "catch signal SIGSEGV",
    "condition $bpnum $_siginfo.si_code > 0 && $_siginfo.si_code != 128",
    `set substitute-path /app ${quoted(target.project)}`,
    // An image was built elsewhere, so gdb can find its sources only by their names.
    `directory ${quoted(target.project)}`,
    `shell touch ${shellQuoted(marker)}`,
  ];
  const commands = [...before.flatMap((command) => ["-iex", command]), ...after.flatMap((command) => ["-ex", command])];
  return ["-q", ...commands, "-se", chosen.executable, "-p", String(chosen.realId)];
}

function statusOf(realId: number): { readonly isTraced: boolean; readonly isHeld: boolean } {
  try {
    const status = readFileSync(`/proc/${realId}/status`, "utf8");
    return { isTraced: /^TracerPid:\s*[1-9]/m.test(status), isHeld: /^State:\s*t/m.test(status) };
  } catch {
    return { isTraced: false, isHeld: false };
  }
}

/** Returns gdb's exit code, or null if a signal ended it. */
export async function runGdb(
  gdb: string,
  target: Target,
  options: DebugOptions,
  terminal: DebugConsole,
): Promise<number | null> {
  const { rerun } = target;
  const chosen = target.choose(options.process);
  const { sandbox, currentBoot } = target.requireProgram();
  const marker = `${sandbox.folder}/attached`;
  const words = [...argumentsFor(chosen, target, marker), ...options.words];
  currentBoot.isDebugged = true;
  let code: number | null | undefined;
  const child = spawn(gdb, words, { stdio: "inherit" });
  const exited = new Promise<void>((resolve, reject) => {
    child.on("error", reject).on("exit", (exitCode) => {
      code = exitCode;
      resolve();
    });
  });
  // The terminal sends Ctrl-C to gdb as well.
  const release = terminal.onInterrupt(() => undefined);
  try {
    // gdb creates `marker` when it has attached. Wait for that, and for the user to continue the process.
    while (code === undefined && (!existsSync(marker) || statusOf(chosen.realId).isHeld)) {
      await Promise.race([exited, sleep(POLL_MS)]);
    }
    let isGoingOn = true;
    while (code === undefined && statusOf(chosen.realId).isTraced) {
      isGoingOn = rerun.run.advance(SLICE_STEPS);
      if (!isGoingOn) break;
      await nextTurn();
    }
    if (!isGoingOn) {
      terminal.say(endingText(rerun.finish()));
      // Otherwise gdb would wait for the process for ever.
      sandbox.supervisor.close();
    }
    await exited;
    return code ?? null;
  } finally {
    release();
    if (code === undefined) child.kill("SIGKILL");
  }
}
