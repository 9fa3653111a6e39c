/**
 * Reads a CSV table of published figures, to show beside a sweep's. For example:
 *
 *     # title: Election times
 *     nodes, election.time
 *     5,     150ms
 *
 * The comments `# title:`, `# source:` and `# note:` describe the table. A column whose heading is a metric's name has
 * figures, with their units. Any other column is a setting, headed by the path that the experiment varies.
 *
 * A `Cell` is a field of the CSV file. A `SweptCell` is one combination of the sweep's settings, with its results. It
 * is compared with the first row whose settings it has.
 */
import { metricInfo } from "../../metrics/index.ts";
import { readCsv, type Cell } from "../../scenario/values/csv.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { Source } from "../../scenario/reading/document.ts";
import { parseDuration, QuantityError } from "../../scenario/values/quantities.ts";
import { unitOf } from "./names.ts";
import type { SweptCell } from "./sweep.ts";

export interface PublishedTable {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly metrics: readonly string[];
  readonly rows: readonly {
    readonly settings: { readonly [path: string]: string };
    readonly figures: { readonly [metric: string]: number };
  }[];
}

/** A cell's figure beside the published one. Durations in nanoseconds. */
export interface Beside {
  readonly settings: SweptCell["settings"];
  readonly metric: string;
  readonly published: number;
  /** The mean over all runs. `ci95` is its 95% confidence interval, or null if there are too few runs. */
  readonly mean: number;
  readonly isLowerBound?: true;
  readonly ci95: readonly [number, number] | null;
}

/** Whether a file of published figures is a table. Other files name their metric in a `# metric:` comment. */
export const isPublishedTable = (text: string): boolean => !/^\s*"?#\s*metric\s*:/im.test(text);

/** Throws an InputError if the table is invalid. */
export function readPublished(name: string, file: string, text: string): PublishedTable {
  const source = new Source(file, text);
  const fail = (cell: Cell, message: string): never => {
    throw new InputError([source.diagnostic(cell.at, cell.at + cell.text.length, message)]);
  };
  const { rows, comments } = readCsv(text);
  const commentValues = (key: string): string[] =>
    comments.flatMap((comment) => new RegExp(`^${key}:\\s*(.*)$`, "is").exec(comment.text)?.[1] ?? []);

  const [heading, ...body] = rows;
  const headings = heading?.cells ?? [];
  const isMetric = headings.map((cell) => metricInfo(cell.text) !== undefined);
  if (heading === undefined || !isMetric.includes(true)) {
    fail(
      headings[0] ?? { text: "", at: 0 },
      "the reference table names no metric: use metric names as column headings, or add a line such as `# metric: election.time`",
    );
  }

  return {
    name,
    title: commentValues("title")[0] ?? name,
    source: commentValues("source")[0] ?? "",
    notes: commentValues("note"),
    metrics: headings.filter((_, at) => isMetric[at]).map((cell) => cell.text),
    rows: body.map(({ cells }) => {
      const filled = cells
        .slice(0, headings.length)
        .map((cell, at) => ({ cell, column: headings[at]!.text, isFigure: isMetric[at]! }))
        .filter(({ cell }) => cell.text !== "");
      const settings = filled.filter(({ isFigure }) => !isFigure).map(({ column, cell }) => [column, cell.text]);
      const figures = filled
        .filter(({ isFigure }) => isFigure)
        .map(({ column, cell }) => [column, figureIn(cell, column, fail)]);
      return { settings: Object.fromEntries(settings), figures: Object.fromEntries(figures) };
    }),
  };
}

/** Parses a figure: a duration in nanoseconds, or a number, which may be a percentage. */
function figureIn(cell: Cell, metric: string, fail: (cell: Cell, message: string) => never): number {
  if (unitOf(metric) !== "duration") {
    const [, digits, percent] = /^(\d+\.?\d*)\s*(%?)$/.exec(cell.text) ?? [];
    if (digits === undefined) return fail(cell, `expected a number, found \`${cell.text}\``);
    return Number(digits) / (percent === "%" ? 100 : 1);
  }

  try {
    return parseDuration(cell.text);
  } catch (error) {
    if (error instanceof QuantityError) return fail(cell, error.message);
    throw error;
  }
}

/** Pairs each cell's figure with the published one, where both exist. Ordered by metric. */
export function besidePublished(table: PublishedTable, cells: readonly SweptCell[]): Beside[] {
  return table.metrics.flatMap((metric) =>
    cells.flatMap(({ settings, metrics }): Beside[] => {
      const row = table.rows.find((candidate) =>
        Object.entries(candidate.settings).every(([path, value]) => settings[path] === value),
      );
      const published = row?.figures[metric];
      const summary = metrics[metric];
      if (published === undefined || summary == null) return [];

      const { mean, ci95, lowerBounds } = summary;
      return [{ settings, metric, published, mean, ci95, ...(lowerBounds && { isLowerBound: true }) }];
    }),
  );
}
