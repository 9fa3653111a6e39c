/**
 * Rebuilds a sweep's report from its journal alone. Nothing is run, so the journal of any release opens.
 * The journal is the file in which a sweep records the outcome of each run. A cell is one combination of the swept
 * values, and a round runs every cell with one seed, so a run's number is `round * cells.length + cell`.
 *
 * A design search (`design`) is a sweep whose cells are candidate configurations. It runs several `variants` of
 * each cell and seed, such as the healthy cluster and the loss of some nodes.
 */
import { join } from "node:path";
import { Tally } from "../../campaign/hunt/tally.ts";
import { MATRIX, type Journal, type JournalHeader } from "../../campaign/journal/journal.ts";
import type { FoundShard } from "../../campaign/journal/merge.ts";
import { stemOf, subjectOf } from "../../campaign/journal/subject.ts";
import type { SweepCell } from "../../campaign/sweep/matrix.ts";
import { USUAL_METRICS } from "../../campaign/sweep/plan.ts";
import { CellSamples } from "../../campaign/sweep/samples.ts";
import { metricOf, resultName } from "../../campaign/sweep/names.ts";
import { measuredIn, raceReport, sweptCells, type SweepPlan, type SweepReport } from "../../campaign/sweep/sweep.ts";
import { tableOf } from "../../campaign/sweep/table.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { UsageError } from "../exit.ts";
import type { HuntSettings } from "../hunt/options.ts";
import { prepareFolder, writeWhole } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { formatSweep } from "./report.ts";
import { jsonOf, writeFigure, type SweepSubject } from "../../app/sweep/sweep.node.ts";
import { isDesignSweep, LEAST_FRESH_SEEDS } from "../../campaign/design/design.ts";
import { recordedRace } from "../../campaign/design/race.ts";
import { sweepExitCode } from "./scenario.ts";
import { freeName } from "../../app/files/ownership.ts";

type Settings = Pick<HuntSettings, "reporter" | "quiet" | "folder">;

/** Prints the report and returns the exit code. */
export function reportStoredSweep({ name, journal }: FoundShard, settings: Settings, terminal: Terminal): number {
  const { reporter, quiet, folder } = settings;
  if (reporter !== "text" && reporter !== "json") {
    throw new UsageError(`a sweep has no ${reporter} report`, "Use --reporter text or --reporter json.");
  }

  const planned = sweepSubject(journal);
  const isInterrupted = !journal.isEnded || journal.damaged.length > 0;
  const campaign = { report: reportOf(journal, planned.sweep), isInterrupted, elapsedMs: journal.elapsedMs };

  // The suffix keeps the original sweep's files, which also have a comparison with a reference that these lack.
  const usual = join(folder, `${stemOf(name)}-seed${journal.header.firstSeed}.recorded`);
  prepareFolder(folder, planned.protocol === SERVICES ? "serviceSweep" : "masked");
  const base = freeName(usual, [".csv", ".json", ".svg"]);
  const files = { table: `${base}.csv`, result: `${base}.json`, ...writeFigure(planned, campaign.report, base) };

  const json = jsonOf(planned, campaign, [], [], files);
  const text = JSON.stringify(json, null, 2);
  writeWhole(files.table, tableOf(campaign.report.cells, planned.sweep.measure), "the table");
  writeWhole(files.result, `${text}\n`, "the result");

  if (!quiet) terminal.say(`note: these are the results that Splitbrain ${journal.header.program} recorded`);
  const style = { paint: terminal.paint, columns: terminal.columns, isQuiet: quiet };
  const input = { planned, campaign, comparisons: [], besides: [], json };
  terminal.print(reporter === "json" ? text : formatSweep(input, style));
  return sweepExitCode({ ...json, interrupted: false });
}

/** Reconstructs the plan of the sweep from the journal's header, and from the number of runs in it. */
function sweepSubject({ header, outcomes }: Journal): SweepSubject {
  // A sweep stores its cells as JSON in `steering`, after the prefix `MATRIX`. A design search adds its plan.
  const stored = JSON.parse(header.steering?.slice(MATRIX.length) ?? "") as
    | SweepCell[]
    | Pick<SweepPlan, "cells" | "design">;
  const { cells, design } = Array.isArray(stored) ? { cells: stored, design: undefined } : stored;

  let runs = 0;
  for (const index of outcomes.keys()) runs = Math.max(runs, index + 1);

  const measure = (header.plan.measure ?? []).map(metricOf);
  // An optional metric gets no warning if it has no value.
  const isEveryMetricOptional = design || USUAL_METRICS.every((metric) => measure.includes(metric));
  const optional = isEveryMetricOptional ? measure : [];

  const seeds = Math.ceil(runs / cells.length / (design?.variants ?? 1));
  // A search selects the best design with its first seeds, and confirms it with fresh ones. It may have been
  // resumed with more seeds than the header says, so the number of the former is derived from the recorded runs.
  const selectsDesign = design?.chooses && cells.length > 1;
  const selectionSeeds = selectsDesign ? Math.min(seeds - LEAST_FRESH_SEEDS, seeds >> 1) : seeds;
  const repeat = Math.max(header.repeat ?? 0, selectionSeeds);

  const extraMetrics = header.plan.alsoMeasure?.map(metricOf);
  const sweep = { cells, repeat, firstSeed: header.firstSeed, measure, optional, added: extraMetrics, design };
  const protocol = protocolsOf(cells, header);
  return { scenario: subjectOf(header), sweep, protocol, reference: undefined, published: undefined, guarantees: [] };
}

/** The names of the protocols that the sweep varied, or else the scenario's. */
function protocolsOf(cells: readonly SweepCell[], header: JournalHeader): string {
  const varied = cells.flatMap(({ overrides }) => overrides.filter(({ path }) => path === "protocol"));
  return [...new Set(varied.map(({ value }) => value.replaceAll('"', "")))].join(", ") || subjectOf(header).protocol;
}

function reportOf({ outcomes }: Journal, plan: SweepPlan): SweepReport {
  if (isDesignSweep(plan)) return raceReport(plan, recordedRace(plan, outcomes));

  const { cells, repeat } = plan;
  const samples = cells.map(() => new CellSamples(measuredIn(plan).map(resultName)));
  const tally = new Tally();

  for (let round = 0; round < repeat; round += 1) {
    const runs = cells.flatMap((_, cell) => outcomes.get(round * cells.length + cell) ?? []);
    for (const outcome of runs) tally.add(outcome, { index: outcome.index, seed: outcome.seed });
    // Cells are compared seed by seed, so a seed that any cell lacks is left out of the statistics.
    if (runs.length === cells.length) for (const [cell, outcome] of runs.entries()) samples[cell]?.add(outcome);
  }
  return { cells: sweptCells(plan, samples), campaign: tally.report() };
}
