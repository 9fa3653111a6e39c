/**
 * `verify` runs a scenario as one assertion in an ordinary test. It starts the command line with `--json`, so that a
 * hunt (many seeds with random faults) can use all cores. If a hunt finds a failure, it shrinks it to a minimal
 * scenario. That scenario is run once more, and the error describes that run.
 */
import { huntPassed, passed } from "./app/hunt/passed.ts";
import type { HuntResult } from "./app/hunt/result.ts";
import { checkSignal, requireKnownOptions, type OptionNames } from "./app/known-options.ts";
import { ScenarioError, type Verified } from "./app/verified.ts";
import { builtin } from "./platform/machine.ts";
import type { RunResult } from "./result/result.ts";
import { describeFailure, type Described } from "./scenario/outcome/thrown.ts";
import { overridesOf, type Settings } from "./scenario/reading/overrides.ts";
import { shellQuoted } from "./text/shell.ts";

export interface VerifyOptions {
  /** Hunts with this many runs under random faults. Without it and `time`, the scenario runs once as it is. */
  readonly runs?: number;
  /** Hunts for this long, such as "30s". */
  readonly time?: string;
  /** False leaves out the runs with long faults, as `hunt --no-long-faults` does. Default: true. */
  readonly longFaults?: boolean;
  readonly seed?: number;
  /** Overrides settings by their path: `{ "services.api.count": 3 }`. */
  readonly set?: Settings;
  /** The number of processes for a hunt. Default: one per core. */
  readonly workers?: number;
  /** The folder for traces and failure files. Default: .splitbrain. */
  readonly out?: string;
  /** Ends the run or the hunt. Pass that of your test, so that a timeout does. */
  readonly signal?: AbortSignal;
}

const VERIFY_OPTIONS: OptionNames<VerifyOptions> = {
  runs: true,
  time: true,
  longFaults: true,
  seed: true,
  set: true,
  workers: true,
  out: true,
  signal: true,
};

/**
 * Runs or hunts a scenario file, and throws unless it passes. A relative path starts at the calling file's folder,
 * or else at the current one.
 *
 *     test("orders are charged once", ({ signal }) => verify("./shop.yaml", { runs: 100, signal }), 120_000);
 */
export async function verify(scenario: string | URL, options: VerifyOptions = {}): Promise<Verified> {
  requireKnownOptions("verify", options, VERIFY_OPTIONS);
  const file = pathOf(scenario, new Error().stack ?? "");
  const { runs, time, workers, seed, set, out, signal } = options;
  checkSignal(signal);
  const settings = [...flags({ seed }), ...overridesOf(set).map(({ path, value }) => `--set=${path}=${value}`)];
  if (runs === undefined && time === undefined) return verifyRun([file, ...settings], options);

  if (options.longFaults === false) settings.push("--no-long-faults");
  const hunt = await runCli<HuntResult>(["hunt", file, ...settings, ...flags({ runs, time, workers, out })], signal);
  const [failure] = hunt.failures;
  if (failure === undefined) return huntPassed(hunt);

  // `original` is set if the shrunk run fails with another message than the run that was found.
  const { original } = failure;
  const earlierFailure =
    original === undefined ? "" : ` Before that, ${original.scenario} failed otherwise: ${original.message}`;
  const found = `Found with seed ${failure.seed}, and shrunk.${earlierFailure}`;
  // This throws if the failure is reproduced.
  await verifyRun([failure.scenario], options, found);
  throw new ScenarioError(`${failure.name}: ${failure.message}\n\nIt failed with seed ${failure.seed}, but not again.`);
}

/**
 * Runs a scenario once. `target` is its file and the flags that reproduce the run, and `origin` says how it was
 * found.
 */
async function verifyRun(
  target: readonly string[],
  { out, signal }: VerifyOptions,
  origin?: string,
): Promise<Verified> {
  const result = await runCli<RunResult>(["run", ...target, ...flags({ out })], signal);
  // `notAsked` lists the checks that the run skipped.
  const skipped = result.notAsked?.map(({ name, reason }) => `${name} (${reason.replace(/\.$/, "")})`);
  if (result.verdict === "pass") return passed(1, result.remarks, skipped);

  const folder = builtin("path").resolve(target[0] as string, "..", result.services?.folder ?? ".");
  throw errorOf(describeFailure(result, `npx splitbrain run ${target.map(shellQuoted).join(" ")}`, folder, origin));
}

function errorOf({ message, frames }: Described): ScenarioError {
  const error = new ScenarioError(message);
  if (frames.length > 0) error.stack = [`${error.name}: ${error.message}`, ...frames].join("\n");
  return error;
}

const flags = (values: { readonly [name: string]: string | number | undefined }): string[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]));

/** Looks for the scenario beside the file that called `verify`, which is the second frame of `stack`. */
function pathOf(scenario: string | URL, stack: string): string {
  const { dirname, relative, resolve } = builtin("path");
  const { fileURLToPath } = builtin("url");
  if (typeof scenario !== "string") return relative(".", fileURLToPath(scenario));

  // A frame is "    at name (/a/b.test.ts:3:7)", or the same without the name and the parentheses.
  const caller = /^ +at (?:.*? \()?(.+?):\d+:\d+\)?$/.exec(stack.split("\n")[2] ?? "")?.[1] ?? ".";
  const beside = resolve(dirname(caller.startsWith("file:") ? fileURLToPath(caller) : caller), scenario);
  return builtin("fs").existsSync(beside) ? relative(".", beside) : scenario;
}

function programPath(): string {
  const manifest = builtin("module")
    .createRequire(import.meta.url)
    .resolve("splitbrain/package.json");
  return builtin("path").join(manifest, "..", ".dist", "cli.js");
}

/** The exit codes for pass, fail and unknown. Any other means that there is no result. */
const VERDICT_CODES = new Set([0, 1, 3]);

/** The child's standard input is a pipe that closes when this process ends, however it ends. The child then stops. */
function runCli<Result>(commandWords: readonly string[], signal: AbortSignal | undefined): Promise<Result> {
  signal?.throwIfAborted();
  const env = { ...process.env, NO_COLOR: "1", FORCE_COLOR: "0", SPLITBRAIN_ENDS_WITH_INPUT: "1" };
  const settings = { maxBuffer: Infinity, env, ...(signal && { signal }) };
  const args = [programPath(), ...commandWords, "--json", "--quiet"];
  return new Promise((resolve, reject) => {
    builtin("child_process").execFile(process.execPath, args, settings, (error, stdout, stderr) => {
      const exitCode = error === null ? 0 : Number(error.code ?? NaN);
      const hasResult = VERDICT_CODES.has(exitCode) && stdout.startsWith("{");
      if (signal?.aborted) reject(signal.reason);
      else if (hasResult) resolve(JSON.parse(stdout) as Result);
      else reject(new ScenarioError(stderr.trim() || stdout.trim() || String(error)));
    });
  });
}
