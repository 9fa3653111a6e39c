/** `sweep`: planned, run, and its files written. */
import { ExecutorError } from "../../campaign/jobs/executor.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import { overTimeFigure } from "../../campaign/sweep/over-time.ts";
import { overTimeSvg } from "../../explain/over-time/svg.ts";
import { join } from "node:path";
import { cellsJson, publishedJson, referenceJson, type SweepJson } from "../../campaign/sweep/json.ts";
import { besidePublished, type Beside } from "../../campaign/sweep/published.ts";
import { compareWith, type Comparison } from "../../campaign/sweep/reference.ts";
import { tableOf } from "../../campaign/sweep/table.ts";
import { sweepVerdict, type SweepReport } from "../../campaign/sweep/sweep.ts";
import { UsageError } from "../../input/usage-error.ts";
import { prepareFolder, writeWhole } from "../files/output.node.ts";
import { runSweep, type SweepCampaign } from "./campaign.node.ts";
import { planSweep, type NamedSweep, type SweepTarget } from "./plan.node.ts";
import { isDesignSweep } from "../../campaign/design/design.ts";
import { designJson } from "../../campaign/design/json.ts";
import { planResumable } from "../load/resumed-source.node.ts";
import { resumedSweep } from "./resume.node.ts";
import { writeWinner } from "./winner.node.ts";
import type { Caller } from "../caller.ts";
import type { CampaignSettings } from "../hunt/settings.ts";
import type { PlannedSweep } from "../../campaign/sweep/plan.ts";
import { sweepGaps, sweepReservations } from "../../campaign/sweep/reservation.ts";
import { freeName } from "../files/ownership.ts";

export type SweepSubject = Pick<PlannedSweep, "sweep" | "protocol" | "reference" | "published" | "guarantees"> & {
  readonly scenario: Pick<PlannedSweep["scenario"], "name" | "description" | "mutant">;
};

export interface Swept {
  readonly planned: NamedSweep;
  readonly campaign: SweepCampaign;
  readonly comparisons: readonly Comparison[];
  readonly besides: readonly Beside[];
  readonly json: SweepJson;
  /** The path of its files, without their endings. The caller renders the page and the Markdown. */
  readonly base: string;
}

/** The files of a sweep, besides its journal. */
const ENDINGS = [".csv", ".json", ".html", ".replay.html", ".svg", ".md", ".best.yaml"];

/** Throws before anything is written if the input is wrong. */
export async function sweep(name: string, target: SweepTarget, settings: CampaignSettings,
  caller: Caller): Promise<Swept> {
  const named = await planResumable(name, settings, (find) => planSweep(name, target, find));
  const planned = resumedSweep(named, settings);
  // The journal and the JSON quote the services' output, which may have secrets.
  const removeFolder = prepareFolder(settings.folder, planned.scenario.deployment ? "serviceSweep" : "runs");
  const base = freeName(join(settings.folder, `${planned.slug}-seed${planned.sweep.firstSeed}.sweep`), ENDINGS);
  try {
    return written(planned, await runSweep(planned, settings, caller), base);
  } catch (error) {
    removeFolder();
    if (error instanceof JournalError || error instanceof ExecutorError) throw new UsageError(error.message, error.hint);
    throw error;
  }
}

function written(planned: NamedSweep, campaign: SweepCampaign, base: string): Swept {
  const comparisons = planned.reference === undefined ? [] : compareWith(planned.reference, campaign.report.cells);
  const besides = planned.published === undefined ? [] : besidePublished(planned.published, campaign.report.cells);
  const best = writeWinner(planned, campaign.report, `${base}.best.yaml`);
  const figure = writeFigure(planned, campaign.report, base);
  // A search for a design has a ranking in place of a comparison.
  const markdown = campaign.report.ranking === undefined && { markdown: `${base}.md` };
  const files = { table: `${base}.csv`, page: `${base}.html`, result: `${base}.json`, ...(best && { best }), ...figure,
    ...markdown };
  const json = jsonOf(planned, campaign, comparisons, besides, files);
  writeWhole(files.table, tableOf(campaign.report.cells, planned.sweep.measure), "the table");
  writeWhole(files.result, `${JSON.stringify(json, null, 2)}\n`, "the result");
  return { planned, campaign, comparisons, besides, json, base };
}

/** Writes the figure over time, if the runs have one. */
export function writeFigure(subject: SweepSubject, { cells }: SweepReport, base: string): { figure?: string } {
  const figure = overTimeFigure(subject, cells);
  if (figure === undefined) return {};
  writeWhole(`${base}.svg`, overTimeSvg(figure), "the figure");
  return { figure: `${base}.svg` };
}

export function jsonOf({ scenario, sweep: matrix, reference, published, protocol }: SweepSubject, { report: swept, isInterrupted, elapsedMs }: SweepCampaign, comparisons: readonly Comparison[], besides: readonly Beside[], files: SweepJson["files"]): SweepJson {
  const { campaign, cells, ranking } = swept;
  const reservations = sweepReservations(swept);
  const notTested = sweepGaps(swept, protocol);
  const verdict = sweepVerdict(swept);
  return {
    version: 1,
    scenario: scenario.name,
    protocol,
    mutant: scenario.mutant,
    seed: matrix.firstSeed,
    runs: campaign.runs,
    events: campaign.events,
    // The runs that are missing could have failed.
    verdict: isInterrupted && verdict === "pass" ? "unknown" : verdict,
    ...(ranking && isDesignSweep(matrix) && designJson(matrix, ranking)),
    ...(isInterrupted && { interrupted: true }),
    ...(reservations.length > 0 && { reservations }),
    ...(notTested.length > 0 && { notTested }),
    outcomes: campaign.outcomes,
    cells: cellsJson(cells),
    failures: campaign.failures.map(({ name, message, runs, job }) => ({ name, message, runs, seed: job.seed, settings: cells[job.index % cells.length]?.settings ?? {} })),
    reference: reference && referenceJson(reference, comparisons),
    published: published && publishedJson(published, besides),
    wallTimeMs: Math.round(elapsedMs),
    files,
  };
}
