/**
 * Builds the data from which the HTML page of a sweep is rendered. For each cell and metric it has the summary, the
 * distribution over the runs, and the command that repeats the worst run.
 *
 * An axis is a setting that the sweep varies, and a cell is one value for each axis. `reference` is a measured
 * distribution to compare with, and `published` a table of figures from a source. `page-data.ts` has the page's
 * types.
 */
import { comparedWith, comparisonsOf } from "./difference.ts";
import { besidePublished, type Beside, type PublishedTable } from "./published.ts";
import { compareWith, curveOf, type Comparison, type Reference } from "./reference.ts";
import { numbersOf } from "./scale.ts";
import { isLowerBound, isWelcome, preferenceOf, tailOf } from "./summary.ts";
import { percentileOf, resultName, shownUnitOf } from "./names.ts";
import { sweepVerdict, type SweepReport, type SweptCell } from "./sweep.ts";
import { consistencyOf } from "./held.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { isLevel, levels } from "../../scenario/format/index.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Axis } from "../../scenario/scenario.ts";
import { VERSION } from "../../version.ts";
import type {
  AxisData,
  CellData,
  Extreme,
  Figures,
  MetricData,
  PublishedData,
  ReferenceData,
  ReplayData,
  Steps,
  SweepPage,
} from "./page-data.ts";
import { splitSlice } from "../../metrics/slices.ts";
import { noteTexts } from "./notes.ts";
import { overTimeFigure } from "./over-time.ts";
import { distinctMetrics } from "./shown.ts";
import { plotsFor } from "./plots.ts";
import type { PlannedSweep } from "./plan.ts";
import { shellQuoted } from "../../text/shell.ts";
import { withDesign } from "../design/page.ts";
import { knownLevel } from "../../check/known-levels.ts";
import { sweepGaps, sweepReservation, sweepReservations } from "./reservation.ts";
import { notTestedText } from "../ledger/words.ts";

/** How the user called the program. */
export interface SweepCall {
  readonly program: string;
  readonly scenario: string;
  readonly mutant?: string | undefined;
  /** The arguments of `--set`. */
  readonly set?: readonly string[];
}

export function pageData(planned: PlannedSweep, report: SweepReport, call: SweepCall): SweepPage {
  const { scenario, sweep, experiment, reference, published, protocol } = planned;
  const { cells, campaign } = report;
  // The requested metrics and the common ones that are `added` by default, if any cell has a value for them.
  const measured = distinctMetrics(sweep, cells).filter((metric) =>
    cells.some(({ metrics }) => metrics[metric] != null),
  );
  const { runs, events, failures, outcomes } = campaign;
  const mutant = scenario.mutant === undefined ? "" : ` with the mutant ${scenario.mutant}`;
  const overTime = overTimeFigure(planned, cells);
  const passed =
    outcomes.pass === runs && runs > 1
      ? `all ${formatCount(runs)} runs`
      : `${formatCount(outcomes.pass)} of ${countOf(runs, "run")}`;

  const page: SweepPage = {
    title: scenario.name,
    description: scenario.description.replace(/\s+/g, " ").trim(),
    facts: [
      `${protocol}${mutant}`,
      `${countOf(cells.length, "cell")} × ${countOf(sweep.repeat, "seed")}, starting at seed ${sweep.firstSeed}`,
      `${countOf(runs, "run")}, ${countOf(events, "event")}`,
    ],
    verdict: sweepVerdict(report),
    outcomes: `${passed} passed${sweepReservation(report)}`,
    failures: failures.map(({ name, message, runs: times, job }) => {
      // Jobs cycle through the cells, so the job's index gives its cell.
      const settings = Object.values(cells[job.index % cells.length]?.settings ?? {});
      const firstRun = [job.seed, ...settings].join(", ");
      return `${name}: ${message} (${formatCount(times)} of ${countOf(runs, "run")}, first with seed ${firstRun})`;
    }),
    notes: noteTexts(sweep, cells, Infinity),
    axes: experiment.axes.map(axisData),
    cells: cells.map((cell, at) => ({
      ...cellData(cell, planned, measured, call),
      consistency: consistencyOf(cell.metrics, planned.guarantees[at] ?? []),
    })),
    comparedWith: comparedWith(cells),
    metrics: Object.fromEntries(measured.map((metric) => [metric, metricData(metric, cells)])),
    overTime,
    plots: plotsFor(experiment, measured, { runs: sweep.repeat, hasFigure: overTime !== undefined }),
    reference: reference && referenceData(reference, compareWith(reference, cells), cells),
    published: published && publishedData(published, besidePublished(published, cells), cells),
    command: `${call.program} sweep ${shellQuoted(call.scenario)} --runs ${sweep.repeat} --seed ${sweep.firstSeed}${callFlags(call)}`,
    program: VERSION,
  };

  // For a design search, this adds its ranking.
  const fullPage = withDesign(page, planned, report);
  // Reservations are the caveats of the verdict. A design search's page has no verdict line, so its notes show them.
  const untested = notTestedText([
    ...(report.ranking ? sweepReservations(report) : []),
    ...sweepGaps(report, protocol),
  ]);
  return untested === undefined ? fullPage : { ...fullPage, notes: [...(fullPage.notes ?? []), untested] };
}

/** What the page needs to run any cell again: the scenario's text, and each cell's overrides. */
export function replayData({ plan, sweep }: PlannedSweep): ReplayData {
  return { text: plan.text, overrides: sweep.cells.map(({ overrides }) => [...plan.overrides, ...overrides]) };
}

function metricData(metric: string, cells: readonly SweptCell[]): MetricData {
  const { metric: of, slice } = splitSlice(metric);
  return {
    unit: shownUnitOf(metric),
    summary: metricInfo(of)?.summary ?? levelSummary(metric),
    extreme: extremeOf(metric),
    preference: preferenceOf(metric),
    percentiles: tailOf(metric),
    ...(knownLevel(metric) && { isLevel: true }),
    ...(percentileOf(metric) && { kind: cells.some(({ metrics }) => metrics[metric]?.pooled) ? "pooled" : "perRun" }),
    ...(slice !== undefined && { slice: { of, name: slice } }),
  };
}

function axisData({ path, values }: Axis): AxisData {
  const labels = values.map(({ label }) => label);
  const { numbers, unit } = numbersOf(labels);
  const hasNames = path === CELL || path === "protocol";
  return { path, values: labels, hasNames, unit, ...(numbers !== undefined && { numbers }) };
}

function cellData(cell: SweptCell, planned: PlannedSweep, measured: readonly string[], call: SweepCall): CellData {
  const { axes } = planned.experiment;
  const figures = measured.map((metric): [string, Figures | null] => [metric, figuresOf(cell, metric, planned, call)]);
  const at = axes.map(({ path, values }) => values.findIndex(({ label }) => label === cell.settings[path]));
  return { at, runs: cell.runs, passed: cell.kinds.pass, figures: Object.fromEntries(figures) };
}

/**
 * The command that repeats one run of a cell. The cell's `lengths` are overrides that make it as long as the others.
 */
export function runCommand(
  call: SweepCall,
  axes: readonly Axis[],
  cell: SweptCell,
  seed: number,
  more: readonly Override[] = [],
): string {
  const flags = (overrides: readonly Override[]): string =>
    overrides.map(({ path, value }) => ` --set ${shellQuoted(`${path}=${withoutNeedlessQuotes(value)}`)}`).join("");
  const settings = flags([...settingsOf(axes, cell).filter(({ value }) => value !== ""), ...(cell.lengths ?? [])]);
  return `${call.program} run ${shellQuoted(call.scenario)} --seed ${seed}${settings}${callFlags(call)}${flags(more)}`;
}

/** One metric in one cell: its summary, its distribution and its worst run. Null if no run has a value. */
function figuresOf(
  cell: SweptCell,
  metric: string,
  { sweep, experiment }: PlannedSweep,
  call: SweepCall,
): Figures | null {
  const summary = cell.metrics[metric];
  if (summary == null) return null;

  // One value for each run, or NaN. `bounded` has the indexes of the runs whose value is only a lower bound.
  const { values, bounded } = cell.samples.column(resultName(metric));
  const value = extremeOf(metric) === "least" ? summary.min : summary.max;
  const seed = cell.samples.outcomes[values.indexOf(value)]?.seed ?? sweep.firstSeed;
  const { measured, missing, mean, ci95, pooled } = summary;
  // The percentiles on the bad side: the high ones, or the low ones of a metric such as availability.
  const percentiles = tailOf(metric).map((name) => ({
    value: summary[name],
    ci95: summary[`${name}Ci95`],
    isLowerBound: isLowerBound(summary, name),
  }));
  // The differences from the cells that this one is compared with.
  const differences = comparisonsOf(sweep.cells, summary).map((difference) => difference ?? null);

  const sortedRuns = cell.samples.outcomes
    .map(({ seed }, run) => ({ seed, value: values[run]!, isExact: !bounded.has(run) }))
    .filter((run) => !Number.isNaN(run.value))
    .sort((a, b) => a.value - b.value);
  const exactRuns = sortedRuns.filter(({ isExact }) => isExact);
  const medianSeed = sortedRuns[(sortedRuns.length - 1) >> 1]?.seed;
  const command = runCommand(call, experiment.axes, cell, seed);
  return {
    measured,
    missing,
    lowerBounds: bounded.size,
    mean,
    ci95,
    pooled,
    percentiles,
    differences,
    fromFirst: summary.difference,
    medianSeed,
    curve: stepsOf(exactRuns, cell.runs),
    extreme: { value, seed, command, isLowerBound: isLowerBound(summary, isWelcome(metric) ? "min" : "max") },
  };
}

function levelSummary(metric: string): string {
  if (!isLevel(metric)) return "";
  const description = levels[metric] === undefined ? "" : ` ${levels[metric]}`;
  return `The share of runs that did not violate this level.${description}`;
}

/** A cell's settings as `--set` overrides. A cell that the experiment lists is selected by its name. */
function settingsOf(axes: readonly Axis[], { settings }: SweptCell): Override[] {
  return axes.map(({ path, values }) =>
    path === CELL
      ? { path: `experiment.${CELL}`, value: JSON.stringify(settings[path]) }
      : { path, value: values.find(({ label }) => label === settings[path])?.text ?? "" },
  );
}

/** Which end is the worst: the least for a metric of which more is better. */
const extremeOf = (metric: string): Extreme => (isWelcome(metric) ? "least" : "greatest");

/** More steps than a screen has columns cannot be seen. */
const MOST_STEPS = 1000;

/** The steps of a cumulative distribution, sampled evenly over the ranks and including the last. */
function stepsOf(inOrder: readonly { readonly value: number; readonly seed: number }[], total: number): Steps {
  const count = Math.min(MOST_STEPS, inOrder.length);
  const ranks = Array.from({ length: count }, (_, at) => Math.ceil(((at + 1) / count) * inOrder.length));
  const runs = ranks.map((rank) => inOrder[rank - 1]!);
  const shares = ranks.map((rank) => rank / total);
  return { values: runs.map(({ value }) => value), shares, seeds: runs.map(({ seed }) => seed) };
}

function referenceData(
  reference: Reference,
  comparisons: readonly Comparison[],
  cells: readonly SweptCell[],
): ReferenceData {
  const { title, source, notes, metric } = reference;
  const shown = comparisons.flatMap(({ settings, distance, criticalDistance, quantiles, trials }) => {
    const curve = curveOf(reference, settings);
    const cell = cells.findIndex((candidate) => candidate.settings === settings);
    if (curve === undefined || cell < 0) return [];
    return [
      {
        cell,
        curve: { values: [...curve.steps.values], shares: [...curve.steps.shares] },
        isSparse: !curve.isWhole,
        trials,
        distance,
        criticalDistance,
        quantiles,
      },
    ];
  });
  return { title, source, notes, metric, cells: shown };
}

function publishedData(
  { title, source, notes, metrics }: PublishedTable,
  comparisons: readonly Beside[],
  cells: readonly SweptCell[],
): PublishedData {
  const tables = metrics.map((metric) => ({
    metric,
    rows: comparisons
      .filter((comparison) => comparison.metric === metric)
      .map(({ settings, published, mean, ci95 }) => ({
        cell: cells.findIndex((cell) => cell.settings === settings),
        published,
        mean,
        ci95,
      })),
  }));
  return { title, source, notes, tables: tables.filter(({ rows }) => rows.length > 0) };
}

/** The `--mutant` and `--set` flags of the user's command. */
function callFlags({ mutant, set = [] }: SweepCall): string {
  const settings = set.map((text) => ` --set ${shellQuoted(text)}`).join("");
  return `${mutant === undefined ? "" : ` --mutant ${shellQuoted(mutant)}`}${settings}`;
}

/** Removes the quotes of a JSON string, if YAML would still read it as that string. */
function withoutNeedlessQuotes(value: string): string {
  const isSimpleString = /^"[\w.%/()\s-]*"$/.test(value);
  const looksLikeOtherType = /^"[-\d.]*"$|^"(true|false|null)"$/.test(value);
  return isSimpleString && !looksLikeOtherType ? value.slice(1, -1) : value;
}
