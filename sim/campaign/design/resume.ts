/** A search that Splitbrain 0.10 or earlier began continues with the cells and losses of its journal. */
import { equal } from "../../data/equal.ts";
import { MATRIX, type JournalHeader } from "../journal/journal.ts";
import type { SweepCell } from "../sweep/matrix.ts";
import type { PlannedSweep } from "../sweep/plan.ts";
import type { SweepPlan } from "../sweep/sweep.ts";
import type { DesignPlan } from "./design.ts";
import { placedAxes } from "./positions.ts";

const sortedKeys = (_: string, value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/** What the user asked for, whatever the order of the nodes. */
function questionOf(cells: readonly SweepCell[], design: DesignPlan): unknown {
  const { chooses, objective, against, tolerance, survive, failoverNs } = design;
  const settings = cells.map(({ overrides, shard }) => {
    const values = overrides.map(({ path, value }) => [path, JSON.parse(value) as unknown]);
    return JSON.stringify([values, shard], sortedKeys);
  });
  const criteria = JSON.stringify([chooses, { ...objective, setting: undefined }, against, tolerance], sortedKeys);
  return [criteria, survive ?? "", failoverNs, [...new Set(settings)].sort()];
}

/** Unchanged unless the journal is such a search for the same question. */
export function asJournalled<Planned extends PlannedSweep>(planned: Planned, header?: JournalHeader): Planned {
  const { sweep, experiment } = planned;
  if (sweep.design === undefined || header?.steering?.startsWith(MATRIX) !== true) return planned;
  const { cells, design } = JSON.parse(header.steering.slice(MATRIX.length)) as Pick<SweepPlan, "cells" | "design">;
  if (design === undefined || design.revision !== undefined) return planned;
  if (!equal(questionOf(cells, design), questionOf(sweep.cells, sweep.design))) return planned;
  const place = experiment.design?.place;
  const axes = place ? placedAxes(experiment.axes, cells, place) : experiment.axes;
  return { ...planned, sweep: { ...sweep, cells, design }, experiment: { ...experiment, axes } };
}
