/**
 * Runs the built command line in this process, from its first line on. To start a process and load the program takes longer
 * than most of what it is asked, and here it is loaded once.
 */
import { Console } from "node:console";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { transform, transformSync } from "esbuild";
import type { Outcome } from "./cli.ts";
import { shareWorkers } from "./shared-workers.ts";
import { isWindows } from "../platform.ts";

export interface HereOptions {
  readonly program: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Called with each write to standard output. */
  readonly onOutput?: (text: string) => void;
}

/** esbuild's own process is started once, here: in the folder of a test it would soon stand in none, and find nothing. */
let last: Promise<unknown> = transform("");
// The synchronous calls have another process, and Windows cannot delete the folder that it was started in.
if (isWindows) transformSync("");
let runs = 0;

/** One after the other: folder, arguments and output are those of the process. */
export function runHere(args: readonly string[], options: HereOptions): Promise<Outcome> {
  const outcome = last.then(() => runAlone(args, options));
  last = outcome.catch(() => undefined);
  return outcome;
}

async function runAlone(args: readonly string[], { program, cwd, env, onOutput }: HereOptions): Promise<Outcome> {
  const said = { stdout: "", stderr: "" };
  const restore = [
    ...replaceStreams(said, onOutput),
    ...replaceProcess([process.execPath, program, ...args], cwd, env),
  ];
  try {
    runs += 1;
    await shareWorkers(program, args);
    // What an entry imports is loaded once; the entry itself runs anew under each address.
    await import(/* @vite-ignore */ `${pathToFileURL(entryOf(program)).href}?run=${runs}`);
    return { code: Number(process.exitCode ?? 0), ...said };
  } finally {
    for (const undo of restore.reverse()) undo();
  }
}

/** `cli.js` would load a second copy of the program, from the code cache. Releases before 0.20 have no other entry. */
function entryOf(program: string): string {
  const main = join(dirname(program), "main.js");
  return existsSync(main) ? main : program;
}

type Undo = () => void;

function replaceStreams(said: { stdout: string; stderr: string }, onOutput: HereOptions["onOutput"]): Undo[] {
  const undo = (["stdout", "stderr"] as const).map((name): Undo => {
    const { write } = process[name];
    process[name].write = (text: string | Uint8Array) => {
      const written = typeof text === "string" ? text : Buffer.from(text).toString();
      said[name] += written;
      if (name === "stdout") onOutput?.(written);
      return true;
    };
    return () => void (process[name].write = write);
  });
  const { console } = globalThis;
  globalThis.console = new Console(process.stdout, process.stderr);
  return [...undo, () => void (globalThis.console = console)];
}

function replaceProcess(argv: string[], cwd: string, env: NodeJS.ProcessEnv): Undo[] {
  const before = { argv: process.argv, cwd: process.cwd(), env: process.env, exitCode: process.exitCode };
  const heard = (["SIGINT", "SIGTERM", "uncaughtException"] as const).map(
    (event) => [event, process.rawListeners(event)] as const,
  );
  process.argv = argv;
  process.env = env;
  process.exitCode = undefined;
  process.chdir(cwd);
  return [
    () => {
      process.chdir(before.cwd);
      Object.assign(process, { argv: before.argv, env: before.env, exitCode: before.exitCode });
      for (const [event, listeners] of heard) {
        for (const listener of process.rawListeners(event))
          if (!listeners.includes(listener)) process.off(event, listener as () => void);
      }
    },
  ];
}
