/**
 * Writes a run in one of the data formats of `export --to`, such as spans or tables. A format with `text` is one
 * file, and any other is a folder. The output replaces an earlier one only when it is complete.
 */
import { closeSync, mkdirSync, openSync, readdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { countOf, formatBytes, listOf } from "../../explain/index.ts";
import type { Chunks, Counts } from "../../export/stream.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { discard, prepareFolder, requireWritable, systemReason } from "../../app/files/output.node.ts";
import { wrap, type Terminal } from "../output/terminal.ts";
import type { Format, FormatOptions } from "./formats.ts";
import { drain, withSharedRecording, type Recording } from "./recording.ts";
import { durationOption, startOf } from "./start.ts";
import { figureOptions } from "./figure-options.ts";
import { exportTarget } from "./target.ts";

const OTHER_FOLDER = "Choose another folder with --out.";

export async function exportData(to: string, format: Format, args: Args, terminal: Terminal): Promise<number> {
  const startMs = startOf(args);
  const intervalNs = durationOption(args, "step");
  if (intervalNs !== undefined && intervalNs < 1e6) {
    throw new UsageError("--step must be at least 1ms", "Prometheus keeps one sample per series and millisecond.");
  }
  const figure = figureOptions(args);
  const { folder, file: namedFile } = exportTarget(to, args);
  const removeEmptyFolder = prepareFolder(folder, { isShared: !args.flag("show-secrets") });
  const written = await withSharedRecording(args, terminal, async (recording) => {
    const path = namedFile ?? join(folder, `${recording.name}${figure.isSequence ? ".sequence" : ""}${format.suffix}`);
    const loadScenario = async () => recording.scenario ?? scenarioOfTrace(args, terminal);
    const counts = await write(format, recording, { startMs, intervalNs, figure, loadScenario }, path);
    return counts === "interrupted" ? counts : { path, counts, footer: recording.trace.footer };
  }).finally(removeEmptyFolder);
  if (written === "interrupted") return exitCodes.interrupted;
  const { path, counts, footer } = written;
  const files = "text" in format ? [path] : readdirSync(path).map((name) => join(path, name));
  const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0);
  const start = new Date(startMs).toISOString();
  if (args.flag("json")) {
    const where = "text" in format ? { file: path } : { folder: path };
    const plurals = Object.fromEntries(Object.entries(counts).map(([noun, count]) => [`${noun}s`, count]));
    const run = { digest: footer.digest, events: footer.events };
    terminal.print(JSON.stringify({ version: 1, to, ...where, bytes, start, counts: plurals, ...run }, null, 2));
  } else if (args.flag("quiet")) terminal.print(path);
  else {
    const content = listOf(Object.entries(counts).map(([noun, count]) => countOf(count, noun)));
    const when = format.isTimeless ? "" : `, starting at ${start}`;
    const summary = `${content} (${formatBytes(bytes)})${when}. ${format.hint}`;
    terminal.print(`${terminal.paint.bold(path)}\n${wrap(summary, terminal.columns)}`);
  }
  return exitCodes.pass;
}

/**
 * Loads the scenario that a trace was recorded from. If that fails, it warns, and the export continues without it.
 */
async function scenarioOfTrace(args: Args, terminal: Terminal): Promise<Scenario | undefined> {
  const { subjectOf } = await import("../load/subject.ts");
  try {
    return (await subjectOf(args)).scenario;
  } catch (error) {
    const [why] = (error as Error).message.split("\n");
    terminal.say(`${terminal.sayPaint.yellow("warning")}: the protocol's own metrics and wording are left out: ${why}`);
    return undefined;
  }
}

/** Writes to a temporary path, and then renames. Returns the counts of what was written, or "interrupted". */
async function write(format: Format, { trace }: Recording, options: FormatOptions, path: string) {
  const temporaryPath = `${path}.${process.pid}.part`;
  try {
    if ("text" in format) return await writeText(await format.text(trace, options), temporaryPath, path);
    mkdirSync(temporaryPath);
    const counts = await drain(await format.files(trace, options, temporaryPath), () => undefined);
    if (counts === "interrupted") return counts;
    mkdirSync(path, { recursive: true });
    for (const name of readdirSync(temporaryPath)) renameSync(join(temporaryPath, name), join(path, name));
    return counts;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).errno === undefined) throw error;
    throw new UsageError(`cannot write the export ${path}: ${systemReason(error)}`, OTHER_FOLDER);
  } finally {
    discard(temporaryPath, { recursive: true });
  }
}

async function writeText(chunks: Chunks, temporaryPath: string, path: string): Promise<Counts | "interrupted"> {
  requireWritable(path, "the export", OTHER_FOLDER);
  const file = openSync(temporaryPath, "w");
  const counts = await drain(chunks, (chunk) => writeFileSync(file, chunk)).finally(() => closeSync(file));
  if (counts !== "interrupted") renameSync(temporaryPath, path);
  return counts;
}
