/** A sweep's report for the terminal: how it compares with what was published, what failed, and its table. */
import type { OutcomeKind } from "../../campaign/jobs/job.ts";
import { consistencyOf, consistencyText } from "../../campaign/sweep/held.ts";
import type { SweepJson } from "../../campaign/sweep/json.ts";
import type { Beside } from "../../campaign/sweep/published.ts";
import type { Comparison, Reference } from "../../campaign/sweep/reference.ts";
import { shownUnitOf } from "../../campaign/sweep/names.ts";
import type { SweptCell } from "../../campaign/sweep/sweep.ts";
import { countOf, formatCount, formatDuration, NOTHING } from "../../explain/index.ts";
import { figure, interval } from "../../explain/estimates.ts";
import { sweepNotes, type NoteText } from "../../campaign/sweep/notes.ts";
import type { ShownUnit } from "../../metrics/index.ts";
import type { SweepCampaign } from "../../app/sweep/campaign.node.ts";
import { alignRows, fitRows, wrap, type Paint } from "../output/terminal.ts";
import { overrideLines } from "../output/overrides.ts";
import { isDesignSweep } from "../../campaign/design/design.ts";
import { runOverrides } from "../../campaign/design/winner.ts";
import { designNotes, factsOf } from "../../campaign/design/words.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { comparison } from "./comparison.ts";
import { answerSection, rankingSection, standingsText } from "./design.ts";
import type { SweepSubject } from "../../app/sweep/sweep.node.ts";
import { notTestedText } from "../../campaign/ledger/words.ts";
import { assumesText, setupRows } from "../../campaign/sweep/setup-words.ts";
import { shownMetrics } from "../../campaign/sweep/shown.ts";
import { sweepReservation } from "../../campaign/sweep/reservation.ts";

/** What a report says about the experiment itself. A journal has enough for it. */
export interface SweepReportInput {
  readonly planned: SweepSubject;
  readonly campaign: SweepCampaign;
  readonly comparisons: readonly Comparison[];
  readonly besides: readonly Beside[];
  readonly json: SweepJson;
  /** The values of `--set`. */
  readonly set?: readonly string[] | undefined;
  /** The command that repeats a run without a verdict. */
  readonly rerun?: (cell: SweptCell, seed: number, kind: OutcomeKind, more?: readonly Override[]) => string;
}

interface Style {
  readonly paint: Paint;
  readonly columns: number;
  readonly isQuiet: boolean;
}

const NS_PER_MS = 1_000_000;
const MAX_UNTESTED_LINES = 3;

export function formatSweep(input: SweepReportInput, style: Style): string {
  const { sweep } = input.planned;
  const { cells, ranking } = input.campaign.report;
  if (style.isQuiet) return summaryLine(input.json);
  if (ranking && isDesignSweep(sweep)) {
    const rest = [notes, notTested, violations, published, beside, header, ending]
      .map((section) => section(input, style));
    const sections = [answerSection(sweep, ranking, style), rankingSection(sweep, ranking, style), ...rest];
    return sections.filter((section) => section !== "").join("\n\n");
  }
  const above = [header, simulated, published, beside, notes, notTested, outcomes, consistency]
    .map((section) => section(input, style));
  // A metric that the user asked for keeps its place, even without a value.
  const isAsked = (metric: string): boolean => sweep.measure.includes(metric) && !sweep.optional?.includes(metric);
  const metrics = shownMetrics(sweep, cells).filter((name) => isAsked(name) || cells.some((cell) => cell.metrics[name]));
  const sections = [...above, comparison(metrics, cells, style, sweep.added !== undefined), ending(input, style)];
  return sections.filter((section) => section !== "").join("\n\n");
}

function header(
  { planned: { scenario, sweep, protocol }, campaign: { report, elapsedMs }, set }: SweepReportInput,
  { paint, columns }: Style,
): string {
  const { runs, events } = report.campaign;
  const mutant = scenario.mutant === undefined ? "" : ` with the mutant ${scenario.mutant}`;
  const cells = countOf(sweep.cells.length, "cell");
  const matrix = `${cells} × ${countOf(sweep.repeat, "seed")}, starting at seed ${sweep.firstSeed}`;
  const facts = [
    `${protocol}${mutant} · ${isDesignSweep(sweep) ? factsOf(sweep) : matrix}`,
    `${countOf(runs, "run")} · ${countOf(events, "event")} in ${formatDuration(elapsedMs * NS_PER_MS)}`,
  ];
  const about = scenario.description === "" ? [] : [wrap(scenario.description.replace(/\s+/g, " ").trim(), columns)];
  const overrides = overrideLines(set, { paint, columns });
  return [paint.bold(scenario.name), ...about, ...facts.map((line) => paint.dim(line)), ...overrides].join("\n");
}

function simulated({ planned, campaign }: SweepReportInput, { paint, columns }: Style): string {
  const rows = setupRows(planned.sweep, campaign.report.cells)
    .flatMap(([topic, lines]) => lines.map((line, at) => [`  ${at === 0 ? topic : ""}`, line]));
  return rows.length === 0 ? "" : [paint.bold(paint.cyan("Simulated")), ...fitRows(rows, columns)].join("\n");
}

const settingsOf = (settings: SweptCell["settings"]): string[] => Object.values(settings);

function notesOf({ sweep }: SweepSubject, { cells, ranking }: SweepCampaign["report"], most?: number): NoteText[] {
  return ranking && isDesignSweep(sweep) ? designNotes(sweep, ranking, cells, most) : sweepNotes(sweep, cells, most);
}

/** Of a search for a design. */
function violations({ planned, campaign: { report }, rerun }: SweepReportInput, { paint, columns }: Style): string {
  const lines = report.campaign.failures.flatMap(({ name, message, job }) => {
    const cell = job.index % report.cells.length;
    const run = report.ranking?.rows.find((row) => row.cell === cell)?.exclusion?.outcome;
    const command = run && rerun?.(report.cells[cell]!, run.seed, "fail", runOverrides(planned.sweep, run));
    const text = wrap(`${name}: ${message} (${planned.sweep.cells[cell]!.label})`, columns - 4, "    ");
    return [`  ${paint.red("✗")} ${text}`, ...(command ? [`    rerun   ${command}`] : [])];
  });
  return lines.length === 0 ? "" : [paint.bold(paint.cyan("Violated invariants")), ...lines].join("\n");
}

function notes({ planned, campaign }: SweepReportInput, { paint, columns }: Style): string {
  const all = notesOf(planned, campaign.report);
  const section = (title: string, mark: string, some: readonly NoteText[]): string[] => {
    const lines = some.map(({ text }) => `  ${mark} ${wrap(text, columns - 4, "    ")}`);
    return lines.length === 0 ? [] : [[paint.bold(paint.cyan(title)), ...lines].join("\n")];
  };
  return [
    ...section("Warnings", paint.yellow("!"), all.filter(({ isRoutine }) => !isRoutine)),
    ...section("Notes", paint.dim("·"), all.filter(({ isRoutine }) => isRoutine)),
  ].join("\n\n");
}

function notTested({ json }: SweepReportInput, { columns }: Style): string {
  const { notTested: gaps = [] } = json;
  const texts = gaps.map((_, at) => wrap(notTestedText(gaps, "the JSON result", at + 1)!, columns - 2, "  "));
  return texts.findLast((text) => text.split("\n").length <= MAX_UNTESTED_LINES) ?? texts[0] ?? "";
}

/** A line for each cell; empty if no consistency level was measured. */
function consistency({ planned, campaign }: SweepReportInput, { paint, columns }: Style): string {
  const rows = campaign.report.cells.flatMap(({ settings, metrics, runs }, at) => {
    const found = consistencyOf(metrics, planned.guarantees[at] ?? []);
    const setup = planned.sweep.setups?.[at];
    const text = found && consistencyText(found, runs, setup && assumesText(setup));
    return text === undefined ? [] : [[`  ${settingsOf(settings).join(", ")}`, text]];
  });
  return rows.length === 0 ? "" : [paint.bold(paint.cyan("Consistency")), ...fitRows(rows, columns)].join("\n");
}

const intervalText = (range: Parameters<typeof interval>[0], unit: ShownUnit): string => interval(range, unit, "..");

const kindWords: { readonly [Kind in OutcomeKind]: string } = {
  pass: "passed",
  fail: "failed",
  unknown: "inconclusive",
  endless: "aborted at the event limit",
  died: "did not finish",
  error: "ended in an error",
};

/** What did not pass. */
function outcomes({ campaign: { report }, rerun }: SweepReportInput, { paint, columns }: Style): string {
  const { campaign, cells } = report;
  const lines = campaign.failures.map(({ name, message, runs, job }) => {
    const settings = Object.entries(cells[job.index % cells.length]?.settings ?? {})
      .map(([path, value]) => `${path}=${value}`)
      .join(", ");
    const where = `${formatCount(runs)} of ${countOf(campaign.runs, "run")}, first with seed ${job.seed}${settings === "" ? "" : ` and ${settings}`}`;
    return `  ${paint.red("✗")} ${wrap(`${name}: ${message} (${where})`, columns - 4, "    ")}`;
  });
  for (const { kind, message, runs, seed, job } of campaign.withoutVerdict) {
    lines.push(`  ${paint.yellow("?")} ${wrap(`${formatCount(runs)} of ${countOf(campaign.runs, "run")} ${kindWords[kind]}${message === "" ? "" : `: ${message}`} (first with seed ${seed})`, columns - 4, "    ")}`);
    if (rerun !== undefined) lines.push(`    rerun   ${rerun(cells[(job?.index ?? 0) % cells.length]!, seed, kind)}`);
  }
  return lines.length === 0 ? "" : [paint.bold(paint.cyan("Runs that did not pass")), ...lines, ...passedByCell(cells, paint)].join("\n");
}

/** Which settings it was: a line for each cell of which not every run passed. */
function passedByCell(cells: readonly SweptCell[], paint: Paint): string[] {
  if (cells.length < 2) return [];
  const rows = cells.filter(({ kinds, runs }) => kinds.pass < runs).map(({ settings, kinds, runs }) => [...settingsOf(settings), `${formatCount(kinds.pass)} of ${formatCount(runs)}`]);
  const [heading, ...lines] = alignRows([[...Object.keys(cells[0]?.settings ?? {}), "passed"], ...rows]);
  return ["", `  ${paint.dim(heading as string)}`, ...lines.map((line) => `  ${line}`)];
}

/** What the figures are and where they come from, as far as their table says so. */
const sourceOf = ({ title, source }: Pick<Reference, "title" | "source">): string => [title, source].filter((part) => part !== "").map((part) => `${part}.`).join(" ");

const SHOWN_QUANTILES = [0.5, 0.95, 0.99];

/** Every cell beside its published curve. */
function published({ planned: { reference }, comparisons }: SweepReportInput, { paint, columns }: Style): string {
  if (reference === undefined) return "";
  const heading = paint.bold(paint.cyan("Compared with the reference"));
  const about = wrap(sourceOf(reference), columns - 2, "  ");
  if (comparisons.length === 0) return [heading, `  ${about}`, "  The reference has no distribution for any of these cells."].join("\n");
  const unit = shownUnitOf(reference.metric);
  const paths = Object.keys(comparisons[0]?.settings ?? {});
  const rows = comparisons.map(({ settings, quantiles, distance, criticalDistance, trials }) => {
    const shown = SHOWN_QUANTILES.map((share) => quantiles.find(({ quantile }) => quantile === share));
    const texts = shown.map((one) => (one === undefined ? NOTHING : ratioText(one.measured, one.reference, unit)));
    const critical = criticalDistance === null ? "" : ` (${criticalDistance.toFixed(3)})`;
    return [...settingsOf(settings), ...texts, `${distance.toFixed(3)}${critical}`, trials === null ? NOTHING : formatCount(trials)];
  });
  const [titles, ...lines] = alignRows([[...paths, "p50", "p95", "p99", "distance", "trials"], ...rows]);
  const isWhole = reference.curves.every((curve) => curve.isWhole);
  const legend = wrap(`Each percentile is followed by its deviation from the reference. The distance is the Kolmogorov-Smirnov statistic${isWhole ? "" : " at the reference's quantiles"}, with its critical value at the 5% level in brackets.`, columns - 2, "  ");
  return [heading, `  ${about}`, `  ${paint.dim(titles as string)}`, ...lines.map((line) => `  ${line}`), `  ${paint.dim(legend)}`].join("\n");
}

/** Every cell's figure beside the published one, a table a metric. */
function beside({ planned: { published: table }, besides }: SweepReportInput, { paint, columns }: Style): string {
  if (table === undefined) return "";
  const heading = [paint.bold(paint.cyan("Compared with the reference")), `  ${wrap(sourceOf(table), columns - 2, "  ")}`, ...table.notes.map((note) => `  ${wrap(note, columns - 2, "  ")}`)];
  const tables = table.metrics.flatMap((metric) => {
    const unit = shownUnitOf(metric);
    const rows = besides.filter((one) => one.metric === metric).map(({ settings, published: figureThere, mean, ci95, isLowerBound: isBound }) => [
      ...settingsOf(settings), figure(figureThere, unit), figure(mean, unit, isBound), intervalText(ci95, unit), offText(mean, figureThere, unit),
    ]);
    if (rows.length === 0) return [];
    const [titles, ...lines] = alignRows([[...Object.keys(besides[0]?.settings ?? {}), "reference", "measured", "95% CI", "deviation"], ...rows]);
    return ["", `  ${paint.bold(metric)}`, `  ${paint.dim(titles as string)}`, ...lines.map((line) => `  ${line}`)];
  });
  return [...heading, ...(tables.length === 0 ? ["  The reference has no figure for any of these cells."] : tables)].join("\n");
}

/** Shares differ by points, all else by percent. */
function offText(mean: number, there: number, unit: ShownUnit): string {
  const off = unit === "ratio" ? (mean - there) * 100 : (mean / there - 1) * 100;
  return Number.isFinite(off) ? `${off > 0 ? "+" : ""}${off.toFixed(1)}${unit === "ratio" ? " points" : "%"}` : NOTHING;
}

/** `273ms -4.9%`. */
function ratioText(measured: number | null, reference: number, unit: ShownUnit): string {
  if (measured === null) return `${NOTHING} (reference ${figure(reference, unit)})`;
  const percent = (measured / reference - 1) * 100;
  return `${figure(measured, unit)} ${percent > 0 ? "+" : ""}${percent.toFixed(1)}%`;
}

/** One line for scripts. Its keys stay, and stay in this order; new ones come at its end. */
function summaryLine({ verdict, cells, runs, outcomes, events, seed, interrupted }: SweepJson): string {
  const missing = runs - outcomes.pass - outcomes.fail;
  return `sweep: verdict=${verdict} cells=${cells.length} runs=${runs} failed-runs=${outcomes.fail} without-verdict=${missing} events=${events} first-seed=${seed} ended=${interrupted === true ? "interrupted" : "runs"}`;
}

function verdictLine({ json, planned, campaign: { report, isInterrupted } }: SweepReportInput, { paint }: Style): string {
  const { runs, outcomes: kinds } = report.campaign;
  const colour = { pass: paint.green, fail: paint.red, unknown: paint.yellow }[json.verdict];
  const word = isInterrupted ? `INTERRUPTED, ${json.verdict}` : json.verdict.toUpperCase();
  const what = (Object.keys(kindWords) as OutcomeKind[]).filter((kind) => kinds[kind] > 0).map((kind) => `${formatCount(kinds[kind])} ${kindWords[kind]}`);
  const { length } = notesOf(planned, report, Infinity).filter(({ isRoutine }) => !isRoutine);
  const warnings = (length === 0 ? "" : `, with ${countOf(length, "warning")}`) + sweepReservation(report);
  if (report.ranking) return paint.bold(colour(`${word}: ${standingsText(report.ranking)}${warnings}`));
  return paint.bold(colour(`${word}: ${runs === 0 ? "no run finished" : `${countOf(runs, "run")} (${what.join(", ")})${warnings}`}`));
}

/** Without `expect`, a run must check one of its protocol's guarantees, which a lasting fault can prevent. */
function expectAdvice({ json, planned, campaign: { report } }: SweepReportInput, { columns }: Style): string[] {
  const hasSkipped = ({ kinds, samples }: SweptCell): boolean =>
    kinds.unknown > 0 && [...samples.notes.values()].some(({ kind }) => kind === "skipped");
  if (json.verdict !== "unknown" || isDesignSweep(planned.sweep) || !report.cells.some(hasSkipped)) return [];
  return [`  ${wrap("To measure without the skipped checks, write `guarantees: off`.", columns - 2, "  ")}`];
}

function ending(input: SweepReportInput, style: Style): string {
  const { files } = input.json;
  const rows = [["  table", files.table ?? ""], ["  result", files.result ?? ""], ["  page", style.paint.bold(files.page ?? "")]].filter((row) => row[0] !== "  page" || files.page !== undefined);
  if (files.figure !== undefined) rows.splice(2, 0, ["  figure", files.figure]);
  if (files.markdown !== undefined) rows.splice(2, 0, ["  report", files.markdown]);
  if (files.best !== undefined) rows.unshift(["  best", files.best]);
  const lines = [verdictLine(input, style), ...expectAdvice(input, style), ...alignRows(rows)];
  return `${lines.join("\n")}\n\n${summaryLine(input.json)}`;
}
