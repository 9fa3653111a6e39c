/**
 * Writes a run in one of the data formats of `export --to`, such as spans or tables. A format with `text` is one
 * file, and any other is a folder. The output replaces an earlier one only when it is complete.
 */
import { closeSync, openSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sumBy } from "../../data/sum.ts";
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
import { DraftFolder } from "../../app/files/draft-folder.node.ts";
import { freeName, publish } from "../../app/files/ownership.ts";
import { claimPartFile } from "../../app/files/part-file.ts";

const OTHER_FOLDER = "Choose another folder with --out.";

export async function exportData(to: string, format: Format, args: Args, terminal: Terminal): Promise<number> {
  const startMs = startOf(args);
  const intervalNs = durationOption(args, "step");
  if (intervalNs !== undefined && intervalNs < 1e6) {
    throw new UsageError("--step must be at least 1ms", "Prometheus keeps one sample per series and millisecond.");
  }
  const figure = figureOptions(args);
  const { folder, file: namedFile } = exportTarget(to, args);
  const removeEmptyFolder = prepareFolder(folder, "masked");
  const written = await withSharedRecording(args, terminal, async (recording) => {
    const usual = namedFile ?? join(folder, `${recording.name}${figure.isSequence ? ".sequence" : ""}${format.suffix}`);
    const loadScenario = async () => recording.scenario ?? scenarioOfTrace(args, terminal);
    const output = await write(format, recording, { startMs, intervalNs, figure, loadScenario }, usual);
    return output === "interrupted" ? output : { ...output, footer: recording.trace.footer };
  }).finally(removeEmptyFolder);
  if (written === "interrupted") return exitCodes.interrupted;
  const { path, files, counts, footer } = written;
  const bytes = sumBy(files, (file) => statSync(file).size);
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

interface Output {
  readonly path: string;
  readonly files: readonly string[];
  readonly counts: Counts;
}

/** `usual` is the path of the file or folder, unless that is taken. */
async function write(format: Format, { trace }: Recording, options: FormatOptions, usual: string) {
  try {
    if ("text" in format) return await writeText(await format.text(trace, options), freeName(usual));

    const draft = new DraftFolder(usual);
    try {
      const counts = await drain(await format.files(trace, options, draft.path), () => undefined);
      return counts === "interrupted" ? counts : { ...draft.publish(), counts };
    } finally {
      draft.discard();
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).errno === undefined) throw error;
    throw new UsageError(`cannot write the export ${usual}: ${systemReason(error)}`, OTHER_FOLDER);
  }
}

async function writeText(chunks: Chunks, path: string): Promise<Output | "interrupted"> {
  requireWritable(path, "the export", OTHER_FOLDER);
  const temporaryPath = claimPartFile(path);
  try {
    const file = openSync(temporaryPath, "w");
    const counts = await drain(chunks, (chunk) => writeFileSync(file, chunk)).finally(() => closeSync(file));
    if (counts === "interrupted") return counts;
    publish(temporaryPath, path);
    return { path, files: [path], counts };
  } finally {
    discard(temporaryPath);
  }
}
