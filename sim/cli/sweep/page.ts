/** The page of a sweep: one file with everything in it, that opens without a network and without a server. */
import { readFileSync } from "node:fs";
import { comparedWith, comparisonsOf } from "../../campaign/sweep/difference.ts";
import type { Beside, PublishedTable } from "../../campaign/sweep/published.ts";
import type { Comparison } from "../../campaign/sweep/reference.ts";
import { curveOf, type Reference } from "../../campaign/sweep/reference.ts";
import { numbersOf } from "../../campaign/sweep/scale.ts";
import { tailOf } from "../../campaign/sweep/summary.ts";
import { resultName, shownUnitOf, type SweptCell } from "../../campaign/sweep/sweep.ts";
import { consistencyOf } from "../../campaign/sweep/held.ts";
import { sweepVerdict } from "../../campaign/sweep/json.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { isLevel, levels } from "../../scenario/format/index.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Axis, Plot } from "../../scenario/scenario.ts";
import { VERSION } from "../../version.ts";
import type { AxisData, CellData, Extreme, Figures, PlotData, PublishedData, ReferenceData, Steps, SweepPage } from "../../../viz/sweep/data.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import type { Args } from "../command.ts";
import { packagePath } from "../package.ts";
import type { SweepCampaign } from "./campaign.ts";
import type { PlannedSweep } from "./plan.ts";

/** How the user called the program. */
export interface SweepCall {
  readonly program: string;
  readonly scenario: string;
  readonly args: Args;
}

export function pageOf(planned: PlannedSweep, campaign: SweepCampaign, comparisons: readonly Comparison[], besides: readonly Beside[], call: SweepCall): string {
  const template = readFileSync(packagePath(".dist", "sweep.html"), "utf8");
  const data = JSON.stringify(dataOf(planned, campaign, comparisons, besides, call)).replaceAll("<", "\\u003c");
  return withPolicy(template).replace("/*data*/", () => data);
}

function dataOf(planned: PlannedSweep, { report }: SweepCampaign, comparisons: readonly Comparison[], besides: readonly Beside[], call: SweepCall): SweepPage {
  const { scenario, sweep, experiment, reference, published, protocol } = planned;
  const { cells, campaign } = report;
  const measured = sweep.measure.filter((metric) => cells.some(({ metrics }) => metrics[metric] != null));
  const { runs, events, failures, outcomes } = campaign;
  const mutant = scenario.mutant === undefined ? "" : ` with the mutant ${scenario.mutant}`;
  return {
    title: scenario.name,
    description: scenario.description.replace(/\s+/g, " ").trim(),
    facts: [`${protocol}${mutant}`, `${countOf(cells.length, "cell")} × ${countOf(sweep.repeat, "seed")}, starting at seed ${sweep.firstSeed}`, `${countOf(runs, "run")}, ${countOf(events, "event")}`],
    verdict: sweepVerdict(report),
    outcomes: outcomes.pass === runs && runs > 1 ? `all ${formatCount(runs)} runs passed` : `${formatCount(outcomes.pass)} of ${countOf(runs, "run")} passed`,
    failures: failures.map(({ name, message, runs: times, job }) => `${name}: ${message} (${formatCount(times)} of ${countOf(runs, "run")}, first with seed ${[job.seed, ...Object.values(cells[job.index % cells.length]?.settings ?? {})].join(", ")})`),
    axes: experiment.axes.map(axisData),
    cells: cells.map((cell, at) => ({ ...cellData(cell, planned, measured, call), consistency: consistencyOf(cell.metrics, planned.guarantees[at] ?? []) })),
    comparedWith: comparedWith(cells),
    metrics: Object.fromEntries(measured.map((metric) => [metric, { unit: shownUnitOf(metric), summary: metricInfo(metric)?.summary ?? levelSummary(metric), extreme: extremeOf(metric), percentiles: tailOf(metric) }])),
    plots: plotsFor(planned, measured),
    reference: reference && referenceData(reference, comparisons, cells),
    published: published && publishedData(published, besides, cells),
    command: `${call.program} sweep ${quoted(call.scenario)} --runs ${sweep.repeat} --seed ${sweep.firstSeed}${givenText(call.args)}`,
    program: VERSION,
  };
}

function axisData({ path, values }: Axis): AxisData {
  const labels = values.map(({ label }) => label);
  const { numbers, unit } = numbersOf(labels);
  return { path, values: labels, unit, ...(numbers !== undefined && { numbers }) };
}

function cellData(cell: SweptCell, planned: PlannedSweep, measured: readonly string[], call: SweepCall): CellData {
  const { axes } = planned.experiment;
  const figures = measured.map((metric): [string, Figures | null] => [metric, figuresOf(cell, metric, planned, call)]);
  const at = axes.map(({ path, values }) => values.findIndex(({ label }) => label === cell.settings[path]));
  return { at, runs: cell.runs, passed: cell.kinds.pass, figures: Object.fromEntries(figures) };
}

function figuresOf(cell: SweptCell, metric: string, { sweep, experiment }: PlannedSweep, { program, scenario, args }: SweepCall): Figures | null {
  const summary = cell.metrics[metric];
  if (summary == null) return null;
  const values = cell.samples.of(resultName(metric));
  const value = extremeOf(metric) === "least" ? summary.min : summary.max;
  const seed = cell.samples.outcomes[values.indexOf(value)]?.seed ?? sweep.firstSeed;
  const settings = settingsOf(experiment.axes, cell).map(({ path, value }) => ` --set ${quoted(`${path}=${plain(value)}`)}`).join("");
  const { measured, missing, mean, ci95 } = summary;
  const percentiles = tailOf(metric).map((name) => ({ value: summary[name], ci95: summary[`${name}Ci95`] }));
  const differences = comparisonsOf(sweep.cells, summary).map((one) => (one === undefined ? null : { mean: one.mean, ci95: one.ci95 }));
  const inOrder = values.filter((value) => !Number.isNaN(value)).sort((a, b) => a - b);
  const command = `${program} run ${quoted(scenario)} --seed ${seed}${settings}${givenText(args)}`;
  return { measured, missing, mean, ci95, percentiles, differences, curve: stepsOf(inOrder, cell.runs), extreme: { value, seed, command } };
}

const levelSummary = (metric: string): string => (isLevel(metric) ? `The share of runs that did not violate this level.${levels[metric] === undefined ? "" : ` ${levels[metric]}`}` : "");

/** A cell as the command line says it: one that is listed goes by its name. */
function settingsOf(axes: readonly Axis[], { settings }: SweptCell): Override[] {
  return axes.map(({ path, values }) => (path === CELL ? { path: `experiment.${CELL}`, value: JSON.stringify(settings[path]) } : { path, value: values.find(({ label }) => label === settings[path])?.text ?? "" }));
}

const extremeOf = (metric: string): Extreme => (metricInfo(metric)?.isWelcome === true ? "least" : "greatest");

/** More steps than a screen has columns cannot be seen. */
const MOST_STEPS = 1000;

/** Evenly over the ranks, the last included. */
function stepsOf(inOrder: readonly number[], total: number): Steps {
  const count = Math.min(MOST_STEPS, inOrder.length);
  const ranks = Array.from({ length: count }, (_, at) => Math.ceil(((at + 1) / count) * inOrder.length));
  return { values: ranks.map((rank) => inOrder[rank - 1] as number), shares: ranks.map((rank) => rank / total) };
}

/** As the experiment asks; where it asks for none, what suits the number of settings that vary. */
function plotsFor({ experiment: { plots, axes } }: PlannedSweep, measured: readonly string[]): PlotData[] {
  const asked = plots.filter(({ metric }) => measured.includes(metric));
  const usual = (): Plot[] => measured.map((metric) => ({ kind: usualKind(axes), metric, by: axes.map(({ path }) => path), x: "linear", y: "linear" }));
  return (plots.length > 0 ? asked : usual()).map(({ by, ...plot }) => ({ ...plot, by: by.map((path) => axes.findIndex((axis) => axis.path === path)) }));
}

function usualKind(axes: readonly Axis[]): Plot["kind"] {
  if (axes.length === 2) return "heat";
  const isLine = axes.length > 2 || (axes.length === 1 && numbersOf(axes[0]?.values.map(({ label }) => label) ?? []).numbers !== undefined);
  return isLine ? "line" : "cdf";
}

function referenceData(reference: Reference, comparisons: readonly Comparison[], cells: readonly SweptCell[]): ReferenceData {
  const { title, source, notes, metric } = reference;
  const shown = comparisons.flatMap(({ settings, distance, criticalDistance, quantiles, trials }) => {
    const curve = curveOf(reference, settings);
    const cell = cells.findIndex((one) => one.settings === settings);
    if (curve === undefined || cell < 0) return [];
    return [{ cell, curve: { values: [...curve.steps.values], shares: [...curve.steps.shares] }, isSparse: !curve.isWhole, trials, distance, criticalDistance, quantiles }];
  });
  return { title, source, notes, metric, cells: shown };
}

function publishedData({ title, source, notes, metrics }: PublishedTable, besides: readonly Beside[], cells: readonly SweptCell[]): PublishedData {
  const tables = metrics.map((metric) => ({
    metric,
    rows: besides.filter((one) => one.metric === metric).map(({ settings, published, mean, ci95 }) => ({ cell: cells.findIndex((one) => one.settings === settings), published, mean, ci95 })),
  }));
  return { title, source, notes, tables: tables.filter(({ rows }) => rows.length > 0) };
}

/** What was given besides, as it would be typed. */
function givenText(args: Args): string {
  const mutant = args.text("mutant");
  const settings = args.texts("set").map((text) => ` --set ${quoted(text)}`).join("");
  return `${mutant === undefined ? "" : ` --mutant ${quoted(mutant)}`}${settings}`;
}

/** A JSON text as YAML has it without quotes, where it needs none. */
const plain = (value: string): string => (/^"[\w.%/()\s-]*"$/.test(value) && !/^"[-\d.]*"$|^"(true|false|null)"$/.test(value) ? value.slice(1, -1) : value);

/** For a shell. */
const quoted = (text: string): string => (/^[\w./=%,:@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`);
