/** Histories on disk and the verdicts on them. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { CheckError, formatAliases, formats, knownLevels, models, mustJudge, transactionModels, worst } from "../../check/index.ts";
import type { VerdictKind } from "../../check/index.ts";
import { formatCount } from "../../explain/index.ts";
import { closest, didYouMean, InputError, oneOf, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../exit.ts";
import { whileDeaf } from "../interrupt.ts";
import type { ModelModule } from "../../app/load/model-module.node.ts";
import { isModuleName } from "../../input/module-name.ts";
import { judge, type JudgedHistory, type JudgeOptions } from "../../input/judgement.ts";
import { listed } from "../../../viz/history/judged.ts";
import { readHistoryFile, sessionLogsIn, type ShowProgress } from "./read.ts";

export type { JudgedHistory };

export interface Judged {
  /** The worst of all. */
  readonly verdict: VerdictKind;
  readonly histories: readonly JudgedHistory[];
  /** True where several files or a folder were named, so that the answer is a list. */
  readonly isList: boolean;
  /** Of the histories that could not be judged. */
  readonly mistakes: readonly Diagnostic[];
}

/** Reads and judges every history. Throws an InputError where none can be judged. */
export async function judgeHistories(names: readonly string[], options: JudgeOptions, progress: ShowProgress = () => undefined): Promise<Judged> {
  checkNames(options);
  const files = names.flatMap(filesOf);
  const own = await ownModel(options.model);
  const histories: JudgedHistory[] = [];
  const mistakes: Diagnostic[] = [];
  for (const file of files) {
    try {
      const history = await readHistoryFile(file, options, progress);
      progress(`  checking ${file}, ${formatCount(history.recording.lines.length)} events`);
      const judged = whileDeaf(() => judge(history, options, own));
      histories.push(files.length > 1 && judged.verdict.failure === undefined ? withoutOperations(judged) : judged);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      mistakes.push(...error.diagnostics);
    }
  }
  if (histories.length === 0 && mistakes.length > 0) throw new InputError(mistakes);
  const isList = names.length > 1 || files.length !== 1 || files[0] !== names[0];
  return { verdict: worst(histories.map((one) => one.verdict.verdict)), histories, isList, mistakes };
}

/** Of many histories, only those that fail are looked at again. Orders that are still to be made would keep the operations. */
function withoutOperations(judged: JudgedHistory): JudgedHistory {
  return { ...judged, operations: judged.operations.slice(0, 1), verdict: { ...judged.verdict, witness: listed(judged.verdict.witness) } };
}

/** The model of the user's own that the option names, where it names a module. */
async function ownModel(name: string | undefined): Promise<ModelModule | undefined> {
  if (name === undefined || !isModuleName(name)) return undefined;
  const { loadModelModule } = await import("../../app/load/model-module.node.ts");
  return loadModelModule(name);
}

/** Names that are wrong are wrong for every file: they are told once, before anything is read. */
function checkNames({ model, consistency, format }: JudgeOptions): void {
  if (model === undefined || !isModuleName(model)) {
    mustBeKnown(model, (name) => mustJudge({ model: name }), [...Object.keys(models), ...Object.keys(transactionModels)]);
    mustBeKnown(consistency, (name) => mustJudge({ model, consistency: name }), Object.keys(knownLevels));
  }
  if (format === undefined || Object.hasOwn(formats, format) || Object.hasOwn(formatAliases, format)) return;
  throw new UsageError(`unknown format '${format}'${didYouMean(format, [...Object.keys(formats), ...Object.keys(formatAliases)])}`, `The formats are ${oneOf(Object.keys(formats), "and")}.`);
}

function mustBeKnown(name: string | undefined, find: (name: string) => void, known: readonly string[]): void {
  if (name === undefined) return;
  try {
    find(name);
  } catch (error) {
    if (!(error instanceof CheckError)) throw error;
    const meant = closest(name, known);
    throw new UsageError(error.message, meant === undefined || meant === name ? undefined : `did you mean \`${meant}\`?`);
  }
}

/** Endings of histories; anything else in a folder (a trace, a scenario) is none. */
const endings = [".jsonl", ".json", ".edn", ".log", ".txt", ".hist", ".bincode"];
/** Journals of campaigns, which lie beside the histories of their failures. */
const JOURNAL = /\.(hunt|sweep)\.jsonl$/;
/** What Jepsen leaves of a run: the same history up to three times, and what was thought of it. The first that is there stands for the others. */
const JEPSENS: readonly string[] = ["history.edn", "history.txt", "jepsen.log", "results.edn"];

function filesOf(name: string): string[] {
  if (name === "-") return [name];
  if (!existsSync(name)) throw new UsageError(`the history ${name} does not exist`, "`splitbrain run` writes a history next to its trace.");
  if (!statSync(name).isDirectory() || sessionLogsIn(name) !== undefined) return [name];
  const files = historiesIn(name);
  if (files.length === 0) throw new UsageError(`the folder ${name} contains no history`, `A history's file name ends in ${oneOf(endings)}.`);
  return files;
}

/** Those of the folder, then those of its folders, as Jepsen's store has one a test and one a run in it. Links are not followed: they lead to the same. */
function historiesIn(folder: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  const ofJepsen = JEPSENS.filter((file) => entries.some(({ name }) => name === file));
  const isHistory = (file: string): boolean => endings.some((ending) => file.replace(/\.gz$/, "").endsWith(ending)) && !JOURNAL.test(file) && !ofJepsen.slice(1).includes(file);
  const files = entries.filter((entry) => !entry.isDirectory() && isHistory(entry.name)).map(({ name }) => join(folder, name));
  const folders = entries.filter((entry) => entry.isDirectory() && entry.name !== "node_modules").map(({ name }) => join(folder, name));
  return [...files, ...folders.flatMap((one) => (sessionLogsIn(one) === undefined ? historiesIn(one) : [one]))];
}
