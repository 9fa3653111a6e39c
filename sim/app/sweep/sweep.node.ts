/** One sweep for the command line: planned, run, and its files written. */
import { join } from "node:path";
import { ExecutorError } from "../../campaign/jobs/executor.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import { cellsJson, publishedJson, referenceJson, type SweepJson } from "../../campaign/sweep/json.ts";
import { pageData, runCommand } from "../../campaign/sweep/page.ts";
import { besidePublished, type Beside } from "../../campaign/sweep/published.ts";
import { compareWith, type Comparison } from "../../campaign/sweep/reference.ts";
import { tableOf } from "../../campaign/sweep/table.ts";
import { verdictOfRuns } from "../../campaign/tally/tally.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../../cli/command.ts";
import { huntSettings, type HuntSettings } from "../../cli/hunt/options.ts";
import { exitCodeOf, exitCodes, UsageError } from "../../cli/exit.ts";
import { prepareFolder, writeWhole } from "../files/output.node.ts";
import { programName, shellQuoted } from "../../platform/program.ts";
import { loadOptionsOf } from "../run/run.node.ts";
import { runSweep, type SweepCampaign } from "./campaign.node.ts";
import { pageOf, withReplay } from "../../cli/sweep/page.ts";
import { planSweep, type NamedSweep } from "./plan.node.ts";
import { formatSweep, type SweepReportInput, type SweepSubject } from "../../cli/sweep/report.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { limitFlags } from "../hunt/undecided.ts";
import { isDesignSweep } from "../../campaign/design/design.ts";
import { designJson } from "../../campaign/design/json.ts";
import { resumedSweep } from "./resume.node.ts";
import { writeWinner } from "./winner.node.ts";

/** Throws before anything is written where the input is wrong. */
export async function sweepScenario(name: string, args: Args, terminal: Terminal): Promise<SweepJson> {
  const settings = huntSettings(args);
  const given = await planSweep(name, {
    ...loadOptionsOf(args),
    runs: args.whole("runs", 1, 10_000_000),
    budget: settings.budget,
    mostEvents: settings.mostEvents,
  });
  const planned = resumedSweep(given, settings);
  const removeFolder = prepareFolder(settings.folder);
  try {
    const campaign = await runSweep(planned, { ...settings, quiet: settings.quiet || args.flag("json") }, terminal);
    const wrong = campaign.report.campaign.withoutVerdict.find(({ diagnostics }) => diagnostics !== undefined);
    // What a protocol must not do, such as to read the machine's clock, is told as `run` tells it.
    if (wrong?.diagnostics !== undefined) throw new InputError(wrong.diagnostics.map((one) => ({ ...one, message: `${one.message} (with seed ${wrong.seed})` })));
    return report(name, planned, campaign, settings, args, terminal);
  } catch (error) {
    removeFolder();
    if (error instanceof JournalError || error instanceof ExecutorError) throw new UsageError(error.message, error.hint);
    throw error;
  }
}

export function sweepExitCode({ verdict, interrupted, outcomes }: SweepJson): number {
  if (interrupted === true) return exitCodes.interrupted;
  return verdict !== "fail" && outcomes.error > 0 ? exitCodes.internal : exitCodeOf(verdict);
}

function report(name: string, planned: NamedSweep, campaign: SweepCampaign, settings: HuntSettings, args: Args, terminal: Terminal): SweepJson {
  const comparisons = planned.reference === undefined ? [] : compareWith(planned.reference, campaign.report.cells);
  const besides = planned.published === undefined ? [] : besidePublished(planned.published, campaign.report.cells);
  const base = join(settings.folder, `${planned.slug}-seed${planned.sweep.firstSeed}.sweep`);
  const best = writeWinner(planned, campaign.report, `${base}.best.yaml`);
  const files = { table: `${base}.csv`, page: `${base}.html`, result: `${base}.json`, ...(best && { best }) };
  const json = jsonOf(planned, campaign, comparisons, besides, files);
  const command = { program: programName(), scenario: name, mutant: args.text("mutant"), set: args.texts("set") };
  writeWhole(files.table, tableOf(campaign.report.cells, planned.sweep.measure), "the table");
  const page = withReplay(pageData(planned, campaign.report, command), planned, `${base}.replay.html`);
  writeWhole(files.page, pageOf(page), "the page");
  const text = JSON.stringify(json, null, 2);
  writeWhole(files.result, `${text}\n`, "the result");
  const style = { paint: terminal.paint, columns: terminal.columns, isQuiet: args.flag("quiet") };
  const rerun: SweepReportInput["rerun"] = (cell, seed, kind, more) => [
    runCommand(command, planned.experiment.axes, cell, seed, more),
    ...limitFlags(kind, settings.mostEvents, settings.command).map((word) => shellQuoted(word)),
  ].join(" ");
  terminal.print(args.flag("json") ? text : formatSweep({ planned, campaign, comparisons, besides, json, rerun }, style));
  return json;
}

export function jsonOf({ scenario, sweep, reference, published, protocol }: SweepSubject, { report: swept, isInterrupted, elapsedMs }: SweepCampaign, comparisons: readonly Comparison[], besides: readonly Beside[], files: SweepJson["files"]): SweepJson {
  const { campaign, cells, ranking } = swept;
  return {
    version: 1,
    scenario: scenario.name,
    protocol,
    ...(scenario.mutant !== undefined && { mutant: scenario.mutant }),
    seed: sweep.firstSeed,
    runs: campaign.runs,
    events: campaign.events,
    verdict: ranking?.verdict ?? verdictOfRuns(campaign),
    ...(ranking && isDesignSweep(sweep) && designJson(sweep, ranking)),
    ...(isInterrupted && { interrupted: true }),
    outcomes: campaign.outcomes,
    cells: cellsJson(cells),
    failures: campaign.failures.map(({ name, message, runs, job }) => ({ name, message, runs, seed: job.seed, settings: cells[job.index % cells.length]?.settings ?? {} })),
    ...(reference !== undefined && { reference: referenceJson(reference, comparisons) }),
    ...(published !== undefined && { published: publishedJson(published, besides) }),
    wallTimeMs: Math.round(elapsedMs),
    files,
  };
}

