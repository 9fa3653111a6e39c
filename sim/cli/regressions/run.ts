/**
 * `splitbrain regressions`: runs each kept failure as it is, and then its variations until one fails. A variation has
 * another seed, and its faults may be moved in time. `nearby` is the number of variations.
 *
 * A kept failure is a scenario that once failed, and that `splitbrain keep` saved as a test. After a change to the
 * code, its one seed may pass although the bug remains, which is what the variations test. Shrinking
 * removes all margin, so a partial fix passes a shrunk file. Its original, `NAME.original.yaml`, is therefore run too.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { huntingOf } from "../../campaign/subject.ts";
import { RunTally } from "../../campaign/tally/tally.ts";
import type { RunResult } from "../../result/result.ts";
import { errorMessage } from "../../text/errors.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import { huntSettings } from "../hunt/options.ts";
import { loadSource } from "../../app/load/load-scenario.node.ts";
import { findScenario } from "../../app/load/namesake.node.ts";
import { DEFAULT_FOLDER, prepareFolder, writeWhole } from "../../app/files/output.node.ts";
import { reportFailure } from "../output/failure.ts";
import type { Terminal } from "../output/terminal.ts";
import { KEPT_FOLDER } from "../../platform/folders.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { variationOf } from "./nearby.ts";
import { attemptRemarks, keptLines, summaryLine, unusableLine, type Attempt, type Kept } from "./report.ts";
import { runVariations } from "./variations.ts";
import { savedText } from "../../app/files/scenario-file.node.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { probeInvariants } from "../../app/run/run.node.ts";
import { simulate } from "../../app/run/simulate.node.ts";
import { callerOf } from "../caller.ts";
import { budgetOf, loadOptionsOf } from "../load/options.ts";
import { originalLast, originalOf } from "./originals.ts";

const DEFAULT_NEARBY = 6;
const MAX_NEARBY = 1_000;

/** The scenario files at these paths. A folder without any is an error, so that it cannot pass. */
function filesOf(paths: readonly string[]): string[] {
  const hint = "Save a hunt's failure with `splitbrain keep FAILURE`.";
  const files = paths.flatMap((path) => {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) throw new UsageError(`there is no file or folder ${path}`, hint);
    if (!status.isDirectory()) return [path, ...[originalOf(path)].filter((original) => existsSync(original))];
    const names = readdirSync(path, { recursive: true, encoding: "utf8" }).filter((name) => /\.ya?ml$/.test(name));
    if (names.length === 0) throw new UsageError(`${path} has no kept failures`, hint);
    return names.toSorted(originalLast).map((name) => join(path, name));
  });
  return [...new Set(files)];
}

/** Read before any file runs, so that a wrong flag is not blamed on each file. */
function flagsOf(args: Args) {
  const budget = budgetOf(args);
  return {
    nearby: args.whole("nearby", 0, MAX_NEARBY) ?? DEFAULT_NEARBY,
    options: loadOptionsOf(args),
    budget,
    settings: { ...huntSettings(args), mostEvents: budget.mostEvents },
    folder: args.text("out") ?? DEFAULT_FOLDER,
  };
}

type Flags = ReturnType<typeof flagsOf>;

/** Summarizes one run. Its `detail` says why the run was aborted (`givenUp`), or else which check did not pass. */
function attemptOf(result: RunResult, { scenario }: LoadedScenario): Attempt {
  const { seed, verdict, expectations, givenUp } = result;
  const remarks = attemptRemarks(huntingOf(scenario.protocol).remarksOf?.(result, scenario) ?? result.remarks);
  const findings = expectations.flatMap((check) => (check.verdict === verdict ? `${check.name}: ${check.detail}` : []));
  const detail = verdict === "pass" ? undefined : (givenUp ?? findings[0]);
  return { seed, shiftNs: 0, verdict, ...(detail !== undefined && { detail }), ...remarks };
}

/**
 * Runs one file and its variations. A variation that fails is saved as a scenario. Undefined if it was interrupted.
 */
async function runKept(file: string, flags: Flags, terminal: Terminal): Promise<Kept | undefined> {
  const { nearby, options, budget, settings, folder } = flags;
  const source = await findScenario(file);
  const loaded = await loadSource(source, options);
  // The `false` is `isQuiet`.
  const { result } = await simulate(loaded, { purpose: "report" }, budget, callerOf(terminal, false));
  if (result.interrupted === true) return undefined;

  const isDone = result.verdict === "fail" || nearby === 0;
  const variationAttempts = isDone
    ? []
    : await runVariations(loaded, nearby, settings, (text) => terminal.progress(text));
  if (variationAttempts === undefined) return undefined;

  // After a pass, `probeInvariants` adds remarks about user invariants that seem unable to fail.
  const originalAttempt = attemptOf(await probeInvariants(result, loaded), loaded);
  const attempts = [originalAttempt, ...variationAttempts.map(({ number: _, ...attempt }) => attempt)];
  const failed = variationAttempts.find(({ verdict }) => verdict === "fail");
  // Only a failing variation changes the verdict. One with an unknown verdict may just have had too little time.
  if (failed === undefined) return { file, verdict: result.verdict, attempts, rerun: file };

  const { seed, overrides } = variationOf(loaded.scenario, failed.number);
  const changes = { images: undefined, seed, overrides };
  const varied = await loadSource({ ...source, text: loaded.scenario.source }, { ...options, ...changes });
  return { file, verdict: "fail", attempts, rerun: saveVariation(varied, file, folder) };
}

/** Writes the variation that failed as a scenario, marked with this release's version, and returns its path. */
function saveVariation({ scenario, folder: from }: LoadedScenario, file: string, folder: string): string {
  const path = join(folder, `${basename(file).replace(/\.ya?ml$/, "")}-nearby.failure.yaml`);
  prepareFolder(folder, "masked");
  const text = savedText(scenario, from, folder);
  return writeWhole(path, text, "the variation", "Choose another folder with --out.");
}

/** A file that cannot run. `errors` are in the form that every command's `--json` has. */
interface Unusable {
  readonly file: string;
  readonly code: number;
  readonly errors: readonly object[];
}

function reportUnusable(file: string, error: unknown, args: Args, terminal: Terminal): Unusable {
  if (!args.flag("json")) terminal.print(unusableLine(file, terminal));
  const code = reportFailure(error, { argv: ["regressions", file], isJson: false, terminal });
  const message = errorMessage(error);
  return { file, code, errors: error instanceof InputError ? error.diagnostics : [{ file, message }] };
}

export async function runRegressions(args: Args, terminal: Terminal): Promise<number> {
  const flags = flagsOf(args);
  const paths = args.texts("paths");
  const files = filesOf(paths.length > 0 ? paths : [KEPT_FOLDER]);
  const results: Kept[] = [];
  const unusable: Unusable[] = [];

  for (const [index, file] of files.entries()) {
    const progress = (text: string): void => {
      const isHidden = text === "" || args.flag("quiet");
      terminal.progress(isHidden ? "" : `  ${file} (${index + 1} of ${files.length}): ${text.trim()}`);
    };
    try {
      const kept = await runKept(file, flags, { ...terminal, progress }).finally(() => progress(""));
      if (kept === undefined) return exitCodes.interrupted;
      results.push(kept);
      if (!args.flag("json")) terminal.print(keptLines(kept, terminal).join("\n"));
    } catch (error) {
      unusable.push(reportUnusable(file, error, args, terminal));
    }
  }

  // Combine the files' verdicts as a hunt combines those of its runs.
  const tally = new RunTally(results.map((kept) => ({ seed: kept.attempts[0]!.seed, kind: kept.verdict })));
  const isIncomplete = unusable.length > 0 && tally.verdict !== "fail";
  const verdict = isIncomplete ? "unknown" : tally.verdict;

  const errors = unusable.flatMap((failed) => failed.errors);
  const notRun = unusable.map(({ file }) => file);
  const json = { version: 1, verdict, kept: results, ...(notRun.length > 0 && { notRun, errors }) };
  terminal.print(args.flag("json") ? JSON.stringify(json, null, 2) : `\n${summaryLine(results, notRun)}`);
  return isIncomplete ? unusable[0]!.code : exitCodeOf(verdict);
}
