/** The runs of an experiment as a tidy table: a line for each run, a column for each thing that is known of it. */
import { csvCell } from "../../scenario/values/csv.ts";
import { resultName } from "./names.ts";
import type { SweptCell } from "./sweep.ts";

/** CSV by RFC 4180, but for its line ends. Durations are in nanoseconds, in columns whose names end in `Ns`. */
export function tableOf(cells: readonly SweptCell[], measure: readonly string[]): string {
  const paths = Object.keys(cells[0]?.settings ?? {});
  const metrics = measure.map(resultName);
  const bounded = metrics.filter((metric) => cells.some(({ samples }) => samples.column(metric).bounded.size > 0));
  const number = paths.includes("cell") ? "cellNumber" : "cell";
  const flagNames = bounded.map((metric) => `${metric}.isLowerBound`);
  const lines = [[number, ...paths, "seed", "verdict", ...metrics, "digest", ...flagNames]];
  cells.forEach(({ settings, samples }, at) => {
    const columns = metrics.map((metric) => samples.of(metric));
    samples.outcomes.forEach(({ seed, kind, digest }, run) => {
      const values = columns.map((column) => textOf(column[run] as number));
      const flags = bounded.map((metric) => String(samples.column(metric).bounded.has(run)));
      lines.push([String(at + 1), ...paths.map((path) => settings[path] as string), String(seed), kind, ...values, digest, ...flags]);
    });
  });
  return `${lines.map((line) => line.map(csvCell).join(",")).join("\n")}\n`;
}

/** What was not measured is left empty. */
const textOf = (value: number): string => (Number.isNaN(value) ? "" : String(value));
