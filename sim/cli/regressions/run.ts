/** Runs each kept failure as it is, and then its variations until one fails. */
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { worst, type VerdictKind } from "../../check/verdict.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import { loadSource, type LoadedScenario } from "../load/load-scenario.ts";
import { readScenario } from "../load/scenario-source.ts";
import { DEFAULT_FOLDER, prepareFolder } from "../output/output.ts";
import type { Terminal } from "../output/terminal.ts";
import { budgetOf } from "../run/budget.ts";
import { explicitText, loadOptionsOf, simulate } from "../run/scenario.ts";
import { KEPT_FOLDER } from "./keep.ts";
import { variationOf } from "./nearby.ts";
import { keptLines, summaryLine, type Attempt, type Kept } from "./report.ts";

const DEFAULT_NEARBY = 6;
const MAX_NEARBY = 1_000;

/** No kept failure is no pass. */
function filesOf(paths: readonly string[]): string[] {
  const hint = "Save a hunt's failure with `splitbrain keep FAILURE`.";
  return paths.flatMap((path) => {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) throw new UsageError(`there is no file or folder ${path}`, hint);
    if (!status.isDirectory()) return path;
    const names = readdirSync(path, { recursive: true, encoding: "utf8" }).filter((name) => /\.ya?ml$/.test(name));
    if (names.length === 0) throw new UsageError(`${path} has no kept failures`, hint);
    return names.toSorted().map((name) => join(path, name));
  });
}

function attemptOf({ seed, verdict, expectations, unchecked, givenUp }: RunResult, shiftNs: number): Attempt {
  const findings = expectations.flatMap((one) => (one.verdict === verdict ? `${one.name}: ${one.detail}` : []));
  const detail = verdict === "pass" ? undefined : (givenUp ?? findings[0]);
  return { seed, shiftNs, verdict, ...(detail !== undefined && { detail }), ...(unchecked && { unchecked }) };
}

/** Undefined if it was interrupted. */
async function runKept(file: string, nearby: number, args: Args): Promise<Kept | undefined> {
  const [source, options, budget] = [readScenario(file), loadOptionsOf(args), budgetOf(args)];
  const loaded = await loadSource(source, options);
  const attempts: Attempt[] = [];
  for (let number = 0; number <= nearby; number += 1) {
    const { shiftNs = 0, ...changes } = number === 0 ? {} : variationOf(loaded.scenario, number);
    // The images are there by now, and the faults that `random` stood for are written out.
    const varied = (): Promise<LoadedScenario> =>
      loadSource({ ...source, text: loaded.scenario.source }, { ...options, images: undefined, ...changes });
    const one = number === 0 ? loaded : await varied().catch(skipInvalid);
    if (one === undefined) continue;
    const { result } = await simulate(one.scenario, {}, budget, undefined);
    if (result.interrupted === true) return undefined;
    attempts.push(attemptOf(result, shiftNs));
    if (result.verdict === "fail")
      return { file, verdict: "fail", attempts, rerun: number === 0 ? file : saved(one, file, args) };
  }
  // A variation may have too little time for a verdict, which says nothing about the bug.
  return { file, verdict: attempts[0]?.verdict as VerdictKind, attempts, rerun: file };
}

/** A moved fault may no longer fit into the run. */
function skipInvalid(error: unknown): undefined {
  if (error instanceof InputError) return undefined;
  throw error;
}

function saved({ scenario, folder: from }: LoadedScenario, file: string, args: Args): string {
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  const path = join(folder, `${basename(file).replace(/\.ya?ml$/, "")}-nearby.failure.yaml`);
  prepareFolder(folder);
  writeFileSync(path, explicitText(scenario, from, folder));
  return path;
}

export async function runRegressions(args: Args, terminal: Terminal): Promise<number> {
  const nearby = args.whole("nearby", 0, MAX_NEARBY) ?? DEFAULT_NEARBY;
  const paths = args.texts("paths");
  const all: Kept[] = [];
  for (const file of filesOf(paths.length > 0 ? paths : [KEPT_FOLDER])) {
    const kept = await runKept(file, nearby, args);
    if (kept === undefined) return exitCodes.interrupted;
    all.push(kept);
    if (!args.flag("json")) terminal.print(keptLines(kept, terminal).join("\n"));
  }
  const verdict = worst(all.map((one) => one.verdict));
  terminal.print(
    args.flag("json") ? JSON.stringify({ version: 1, verdict, kept: all }, null, 2) : `\n${summaryLine(all)}`,
  );
  return exitCodeOf(verdict);
}
