/**
 * Loads the subject of `export` and `explain`: a scenario, or the scenario stored in a trace. To rerun a trace, it
 * finds the folder with the user's modules, and checks that the rerun gives the recorded run.
 */
import { existsSync } from "node:fs";
import { basename, dirname, posix, resolve } from "node:path";
import { readData } from "../../campaign/shrink/data.ts";
import { InputError, inputError } from "../../scenario/reading/diagnostics.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { TraceHeader } from "../../trace/event.ts";
import { openTraceFile } from "../../trace/file.node.ts";
import { UsageError } from "../../input/usage-error.ts";
import { loadScenario, loadSource, type LoadOptions } from "./load-scenario.node.ts";
import { isModuleName } from "../../input/module-name.ts";
import { refuseStoredCommands } from "./stored-commands.ts";
import { checkTrace, isTraceFile } from "./trace-file.node.ts";
import type { LoadedScenario } from "./loaded.ts";
import type { RunResult } from "../../result/result.ts";
import { isSameRun } from "../../result/same-run.ts";
import { upgradedResult } from "../../scenario/outcome/stored-result.ts";
import { isBefore } from "../../scenario/versions/release.ts";
import { rootsFor } from "./project.node.ts";
import { asFile, type ScenarioSource } from "./scenario-source.node.ts";

/**
 * `what` is a scenario's name or a trace's path. Unless `mayHaveCommands`, a trace whose scenario would run commands is
 * refused. Throws an error for the user if the subject is missing or invalid.
 */
export function loadSubject(what: string, options: LoadOptions, mayHaveCommands: boolean): Promise<LoadedScenario> {
  return isTraceFile(what) ? scenarioIn(what, options, mayHaveCommands) : loadScenario(what, options);
}

async function scenarioIn(
  path: string,
  { say, cpuLimitMs, overrides }: LoadOptions,
  mayHaveCommands: boolean,
): Promise<LoadedScenario> {
  checkTrace(path);
  const header = headerOf(path);
  const { seed, scenario: name, host } = header;
  if (host === "real") {
    throw new UsageError(
      `${path} was recorded on real processes, so the run cannot be repeated`,
      "This command reruns the scenario. Open the trace with `view`, or pass the scenario to use a simulated run.",
    );
  }

  const slug = basename(path).replace(/\.trace(\.part)?$/, "");
  const loaded = await loadSource(
    { ...sourceOfTrace(header, path), slug },
    { seed, mutant: undefined, overrides, say, cpuLimitMs },
  );
  refuseStoredCommands(loaded.scenario, path, mayHaveCommands);
  return { ...loaded, scenario: { ...loaded.scenario, name } };
}

export function sourceOfTrace(header: TraceHeader, path: string): ScenarioSource {
  const folder = folderOfTrace(header, path);
  return {
    text: asFile(header.source, folder),
    file: `the scenario in ${path}`,
    folder,
    slug: undefined,
    writtenBy: header.program,
  };
}

/** The folder in which to rerun a trace's scenario. Throws an InputError if its services' files are not there. */
export function folderOfTrace({ protocol, source, origin }: TraceHeader, path: string): string {
  // First try the folder that the trace recorded, relative to each possible root of the project.
  const recorded = origin === undefined ? [] : rootsFor(dirname(path)).map((root) => resolve(root, origin.folder));
  const names =
    protocol === SERVICES
      ? [servicesFileIn(source, path)]
      : [protocol, ...(origin?.modules ?? []).map(({ name }) => name)];
  const hasModule = (folder: string): boolean =>
    names.some((name) => isModuleName(name) && existsSync(resolve(folder, name)));
  const found = recorded.find(hasModule);
  if (found !== undefined) return found;

  // Otherwise guess, by a file that the scenario names.
  if (isModuleName(protocol)) return guessFolder(protocol, path);
  if (protocol !== SERVICES) return guessFolder(String(readData(source)["invariants"] ?? protocol), path);

  const entry = servicesFileIn(source, path);
  const folder = guessFolder(entry, path);
  if (existsSync(resolve(folder, entry))) return folder;
  throw inputError(
    path,
    `its services' file ${posix.normalize(entry)} is not here`,
    "To rerun it, use the scenario's folder. `view`, `logs`, `export`, and `diff` of two traces need no files.",
  );
}

/** Where the scenario of an older trace most likely was: near the trace, in a folder that has the file `name`. */
function guessFolder(name: string, path: string): string {
  if (!isModuleName(name) && !name.startsWith("./")) return process.cwd();
  return foldersNear(path).find((folder) => existsSync(resolve(folder, name))) ?? process.cwd();
}

/** A file that a scenario with `services` names, by which its folder can be recognized. */
function servicesFileIn(source: string, path: string): string {
  const {
    folder = ".",
    test,
    services = {},
  } = readData(source) as { folder?: string; test?: string | object; services?: object };
  const module = typeof test === "string" ? test : Object.values(services).find((service) => "run" in service)?.run;

  // Without a module, any word of the commands that looks like a path will do, if that file exists.
  const exists = (word: string): boolean => foldersNear(path).some((near) => existsSync(resolve(near, folder, word)));
  // Words with a dot or a slash inside, such as `server.py` or `bin/api`.
  const words = JSON.stringify([test, services]).match(/(?<![\w./-])[\w.][\w-]*[./][\w./-]+/g) ?? [];
  return `./${folder}/${module ?? words.find(exists) ?? "."}`;
}

/** A run writes its trace one folder below the current one, so the trace's parent folder is included. */
function foldersNear(path: string): string[] {
  return [process.cwd(), dirname(resolve(path)), dirname(dirname(resolve(path)))];
}

export const headerOf = (path: string) => withTrace(path, ({ header }) => header);

/** Whether it is a trace of real processes or of services, which a browser cannot rerun. */
export function isRecordedOnly(what: string): boolean {
  if (!isTraceFile(what)) return false;
  checkTrace(what);
  const { host, protocol } = headerOf(what);
  return host === "real" || protocol === SERVICES;
}

function withTrace<Result>(path: string, read: (trace: ReturnType<typeof openTraceFile>["trace"]) => Result): Result {
  const { trace, close } = openTraceFile(path, { mayBeCut: true });
  try {
    return read(trace);
  } finally {
    close();
  }
}

/** False if `what` is a trace whose scenario now gives another run or another verdict. */
export function isRunOf(what: string, again: RunResult): boolean {
  if (!isTraceFile(what)) return true;
  const { complete, result } = withTrace(what, ({ footer }) => footer);
  return !complete || !result || isSameRun(upgradedResult(result as RunResult), again);
}

/** Throws a UsageError if `what` is a complete trace whose digest (the hash of its run) differs from the rerun's. */
export function mustBeRunOf(what: string, digest: string): void {
  if (!isTraceFile(what)) return;
  const { footer, header } = withTrace(what, (trace) => trace);
  if (footer.complete && footer.digest !== digest) throw notReproduced(what, header);
}

export const CODE_CHANGED = "your code or Splitbrain has changed, and a rerun does not reproduce the trace";

/** Why a trace's scenario cannot be loaded. Throws any error that is not the user's. */
export function cannotRerun(error: unknown): string {
  if (!(error instanceof InputError || error instanceof UsageError)) throw error;

  const diagnostic = error instanceof InputError ? error.diagnostics[0] : undefined;
  const { message, hint } = diagnostic ?? (error as UsageError);
  const isInCode = diagnostic !== undefined && /\.[cm]?[jt]s$/.test(diagnostic.file) && diagnostic.line > 1;
  const place = isInCode ? `${diagnostic.file}:${diagnostic.line}: ` : "";
  return `the trace's scenario cannot be rerun here: ${place}${message}${hint ? ` (${hint.replace(/\.$/, "")})` : ""}`;
}

export function notReproduced(what: string, { program: version, source }: TraceHeader): UsageError {
  const { transport = "datagram" } = Object(readData(source)["network"]);
  // Release 0.15 corrected the model of TCP, so an older run over TCP cannot be reproduced.
  const hasOldTcp = isBefore(version, 15) && transport !== "datagram";
  const change = hasOldTcp ? "TCP has been corrected" : "Splitbrain or the protocol module has changed";
  return new UsageError(
    `rerunning the scenario in ${what} does not reproduce the trace`,
    `${change} since version ${version} wrote it. Run the scenario again and use the new trace.`,
  );
}
