/** Starts the built command line as a user would. */
import { spawn, type ChildProcess } from "node:child_process";
import { readdirSync, mkdtempSync, realpathSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { runHere } from "./here.ts";
import { isNightly } from "../cases.ts";
import { withForwardSlashes } from "../platform.ts";

export const root = fileURLToPath(new URL("../..", import.meta.url));
export const program = join(root, ".dist/cli.js");

/** Node.js flags for a process that ends before optimized code pays off. See short-lived.mjs. */
const shortLived = new URL("short-lived.mjs", import.meta.url).href;
export const nodeFlags: string[] = isNightly
  ? []
  : [...(await import(/* @vite-ignore */ shortLived)).UNOPTIMIZED, "--import", shortLived];

export interface Outcome {
  /** As a shell reports it: 130 after SIGINT, and 143 after SIGTERM. Null if another signal ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Start {
  readonly cwd: string;
  readonly input?: string;
  readonly env?: { readonly [name: string]: string };
}

/** An empty folder that is gone after the test. */
export function emptyFolder(): string {
  // On macOS the temporary folder is behind a link. On Windows, a killed process holds its folder a little longer.
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "splitbrain-test-")));
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }));
  return folder;
}

/** The environment of a plain terminal-less shell: what npm and vitest add must not change what is tested. Extra certificates double the time that Node.js takes to start. */
export function plainEnvironment(added: { readonly [name: string]: string } = {}): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !/^(npm_|VITEST|NODE_OPTIONS|NODE_ENV|NODE_EXTRA_CA_CERTS|FORCE_COLOR|NO_COLOR|CI$)/i.test(name));
  return { ...Object.fromEntries(kept), ...added };
}

/** Starts a program, and leaves it running. It is ended with the test. */
export function startProgram(file: string, args: readonly string[], cwd: string, env?: { readonly [name: string]: string }): ChildProcess {
  const child = spawn(file, args, { cwd, env: plainEnvironment(env), stdio: ["pipe", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

/** Starts the command line of the checkout. */
export function start(args: readonly string[], { cwd, env }: Omit<Start, "input">): ChildProcess {
  return startProgram(process.execPath, [...nodeFlags, program, ...args], cwd, env);
}

/** Runs it to its end: in this process, unless it reads what it is given, or is to have a process of its own. */
export async function splitbrain(args: readonly string[], options: Start & { readonly isApart?: boolean }): Promise<Outcome> {
  if (options.isApart !== true && options.input === undefined && !args.includes("-")) return asOnAnyMachine(await runHere(withFewWorkers(args), { program, cwd: options.cwd, env: plainEnvironment(options.env) }));
  const child = start(args, options);
  child.stdin?.end(options.input ?? "");
  return outcomeOf(child);
}

/** A worker takes longer to start than the few runs of a test. */
function withFewWorkers(args: readonly string[]): readonly string[] {
  const isCampaign = args[0] === "hunt" || args[0] === "sweep";
  return isCampaign && !args.includes("--workers") && !args.includes("--queue") ? [...args, "--workers", "1"] : args;
}

const SIGNAL_CODES: { readonly [signal: string]: number } = { SIGINT: 130, SIGTERM: 143 };

/** Everything that it prints, and how it ends. */
export async function outcomeOf(child: ChildProcess): Promise<Outcome> {
  let stdout = "";
  let stderr = "";
  child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const code = await new Promise<number | null>((resolve) => child.on("close", resolve));
  const signalCode = SIGNAL_CODES[child.signalCode ?? ""] ?? null;
  return asOnAnyMachine({ code: code ?? signalCode, stdout, stderr });
}

/** A command prints progress lines only after ten seconds, so they depend on the machine's speed. */
function asOnAnyMachine({ code, stdout, stderr }: Outcome): Outcome {
  const said = stderr.replace(/^progress: .*\n/gm, "");
  return { code, stdout: withForwardSlashes(stdout), stderr: withForwardSlashes(said) };
}

/** Resolves when what it has printed on a stream matches. */
export function printed(child: ChildProcess, stream: "stdout" | "stderr", pattern: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = "";
    child[stream]?.setEncoding("utf8").on("data", (chunk: string) => {
      text += chunk;
      if (pattern.test(text)) resolve(text);
    });
    child.on("close", (code) => reject(new Error(`it ended with ${code} before it printed ${pattern}: ${text}`)));
  });
}

/** The sorted names in an output folder, without its `.gitignore` and its record of written files. */
export const outputsIn = (folder: string): string[] =>
  readdirSync(folder).filter((name) => ![".gitignore", ".splitbrain-files"].includes(name)).sort();
