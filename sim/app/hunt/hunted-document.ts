/** The document that a hunt starts from: the scenario's own, or for an experiment that of its first cell. */
import { cellsOf } from "../../campaign/sweep/matrix.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides, type Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export function huntedDocument({ experiment }: Scenario, source: { text: string; file: string }): ScenarioDocument {
  if (experiment === undefined) return new ScenarioDocument(source.text, source.file);

  // The experiment's text lacks every top-level key that a named cell sets, such as `protocol` or all of `options`.
  // Without named cells, it is the first cell already.
  const document = new ScenarioDocument(experiment.text, source.file);
  if (experiment.axes.some(({ path }) => path === CELL)) {
    const firstValues = experiment.axes.map((axis) => ({ ...axis, values: axis.values.slice(0, 1) }));
    const [firstCell] = cellsOf(firstValues);
    applyOverrides(document, firstCell!.overrides);
  }
  return document;
}

/** Overrides such as `experiment.cell` have already chosen the cell, and its document has no `experiment`. */
export function withoutExperiment(overrides: readonly Override[]): Override[] {
  return overrides.filter(({ path }) => path.split(".")[0] !== "experiment");
}
