/** The plan that `--resume` continues. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isSameCell } from "../../campaign/journal/given.ts";
import { isSameScenario, JournalError, MATRIX, type JournalHeader } from "../../campaign/journal/journal.ts";
import { cellsOf } from "../../campaign/sweep/matrix.ts";
import type { SweepPlan } from "../../campaign/sweep/sweep.ts";
import { readJournalFile } from "../../campaign/workers/journal-file.ts";
import { equal } from "../../data/equal.ts";
import { VERSION } from "../../version.ts";
import { resumedSlug } from "../files/resumed-slug.ts";
import type { NamedSweep } from "./plan.node.ts";

type Named = Pick<NamedSweep, "plan" | "sweep" | "slug">;
type Resuming = { readonly resume: boolean; readonly folder: string };

export const journalPath = ({ slug, sweep }: Named, folder: string): string =>
  join(folder, `${slug}-seed${sweep.firstSeed}.sweep.jsonl`);

/** The sweep under the name that its journal has. */
export function withResumedSlug<Sweep extends Named>(named: Sweep, { resume, folder }: Resuming): Sweep {
  const headerOf = (slug: string) => {
    const path = journalPath({ ...named, slug }, folder);
    return existsSync(path) ? readJournalFile(path)?.header : undefined;
  };
  return resume ? { ...named, slug: resumedSlug(named.slug, named.plan.file, headerOf) } : named;
}

export function resumedSweep(named: NamedSweep, { resume, folder }: Resuming): NamedSweep {
  const renamed = withResumedSlug(named, { resume, folder });
  if (!resume) return renamed;
  try {
    const header = readJournalFile(journalPath(renamed, folder))?.header;
    return header === undefined || header.program === VERSION ? renamed : asJournalled(renamed, header);
  } catch (error) {
    // The campaign reports a journal that is missing or damaged when it opens it.
    if (error instanceof JournalError) return renamed;
    throw error;
  }
}

type Matrix = Pick<SweepPlan, "cells" | "design">;

/** If the user's input is unchanged, the sweep goes on with what the journal's release derived from it. */
function asJournalled(named: NamedSweep, { plan: begun, steering = "" }: JournalHeader): NamedSweep {
  if (!steering.startsWith(MATRIX)) return named;
  const stored = JSON.parse(steering.slice(MATRIX.length)) as Matrix | Matrix["cells"];
  const matrix = "cells" in stored ? stored : { cells: stored };

  const labelsOf = ({ cells }: Matrix) => cells.map(({ settings }) => settings);
  const isSameInput =
    begun.given === undefined ? hasSameSettings(named, begun.text, matrix) : begun.given === named.plan.given;
  if (!isSameInput || !equal(labelsOf(matrix), labelsOf(named.sweep))) return named;

  const { text, overrides, question, storedBy } = begun;
  const plan = { ...named.plan, text, overrides, question, storedBy };
  return { ...named, plan, sweep: { ...named.sweep, ...matrix } };
}

/** For a journal that has no digest of its input. */
function hasSameSettings({ plan, sweep, experiment }: NamedSweep, text: string, { cells, design }: Matrix): boolean {
  if (!isSameScenario(text, plan.text)) return false;
  if (sweep.design === undefined) {
    const given = cellsOf(experiment.axes);
    return !design && cells.length === given.length && cells.every((cell, at) => isSameCell(cell, given[at]!));
  }

  return JSON.stringify([cells, design]) === JSON.stringify([sweep.cells, sweep.design]);
}
