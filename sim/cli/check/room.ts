/** Long histories take more memory than Node.js has by itself: they are judged by a process that may have more, where the machine has it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { exitCodes, UsageError } from "../exit.ts";
import { onInterrupt } from "../interrupt.ts";
import { restoreBlocking } from "../output/blocking.ts";

const MIB = 2 ** 20;
/** What judging takes, by the size of the file: three times as much for registers. */
const TIMES = 3;
/** Of the machine's memory. */
const SHARE = 0.75;
const FATAL_SIGNALS = process.platform === "win32" ? [] : (["SIGHUP", "SIGQUIT"] as const);

/** How many MiB such a process may have; undefined where this one is as good. All in bytes. */
export function roomFor(history: number, own: number, machine: number): number | undefined {
  return history * TIMES > own && machine * SHARE > own ? Math.floor((machine * SHARE) / MIB) : undefined;
}

/** The exit code of another process that has done all there is to do; undefined where none is needed. Who has said how much memory there is has decided. */
export async function judgedWithRoom(names: readonly string[]): Promise<number | undefined> {
  if ([process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].some((option) => /max.old.space.size/.test(option))) return undefined;
  const sizes = names.map((name) => statSync(name, { throwIfNoEntry: false })).map((file) => (file?.isFile() === true ? file.size : 0));
  const room = roomFor(Math.max(...sizes), getHeapStatistics().heap_size_limit, totalmem());
  if (room === undefined) return undefined;
  return (await withMemory(room)) ?? tooLarge();
}

function tooLarge(): never {
  throw new UsageError("checking this history needs more memory than this machine has", "Check a part of it instead, such as one key or the period around the suspected anomaly.");
}

/** Does the same command in a process with so many MiB. Its exit code; undefined where even that was not enough. */
export async function withMemory(mib: number): Promise<number | undefined> {
  const words = [`--max-old-space-size=${mib}`, ...process.execArgv, ...process.argv.slice(1)];
  const child = spawn(process.execPath, words, { stdio: "inherit" });
  // On Windows `kill` cannot be caught, and Ctrl-C reaches the child anyway.
  const release = onInterrupt(() => void (process.platform !== "win32" && child.kill("SIGTERM")));
  // These end a process at once, which would leave the child running. Without its listener, the signal ends this one too.
  const passOn = (signal: NodeJS.Signals): void => {
    child.kill(signal);
    restoreBlocking();
    process.kill(process.pid, signal);
  };
  for (const fatal of FATAL_SIGNALS) process.once(fatal, passOn);
  const [status, signal] = await once(child, "exit").finally(() => {
    release();
    for (const fatal of FATAL_SIGNALS) process.off(fatal, passOn);
  });
  return signal === "SIGABRT" || signal === "SIGKILL" ? undefined : (status ?? exitCodes.interrupted);
}
