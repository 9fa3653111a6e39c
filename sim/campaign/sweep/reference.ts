/**
 * Published figures, as a table: lines `# name: value` say what they are, then comes a line with the names of the curves,
 * which are the values of the setting that `by` names, and then a line a trial (the order of a column means nothing), or,
 * where the first column is called `quantile`, a line a quantile. A spreadsheet may have saved it.
 */
import { metricInfo, metrics } from "../../metrics/index.ts";
import { isErrorValue, readCsv, type Cell, type Row } from "../../scenario/values/csv.ts";
import { DECIMAL_HINT, decimalOf, plainNumber, statedDecimal, type Decimal } from "../../scenario/values/decimals.ts";
import { didYouMean, InputError } from "../../scenario/reading/diagnostics.ts";
import { Source } from "../../scenario/reading/document.ts";
import { criticalDistance, distance, staircaseOf, type Staircase } from "../statistics/distance.ts";
import { percentile, sorted } from "../statistics/sample.ts";
import { resultName, unitOf } from "./names.ts";
import type { SweptCell } from "./sweep.ts";

export interface Reference {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly metric: string;
  /** The path whose values tell the curves apart; "" where there is one curve. */
  readonly by: string;
  readonly curves: readonly Curve[];
}

export interface Curve {
  /** The setting's value, as the experiment calls it. */
  readonly label: string;
  /** In the metric's unit: durations in nanoseconds. */
  readonly steps: Staircase;
  /** How many trials there were; null where that is not known. */
  readonly trials: number | null;
  /** False: the steps are quantiles, and between them nothing is known. */
  readonly isWhole: boolean;
}

/** A cell beside its published curve. */
export interface Comparison {
  readonly settings: SweptCell["settings"];
  readonly metric: string;
  readonly trials: number | null;
  readonly runs: number;
  /** The largest difference of the shares of all that are at most a value; of quantiles, the largest at one of them. */
  readonly distance: number;
  /** Two samples of these sizes from one distribution are farther apart in 5 % of all cases; null where a size is not known. */
  readonly criticalDistance: number | null;
  readonly quantiles: readonly { readonly quantile: number; readonly reference: number; readonly measured: number | null }[];
}

const SCALES: { readonly [unit: string]: number } = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, "": 1, "%": 0.01 };
const QUANTILES = [0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99];

type Fail = (at: Cell, message: string, hint?: string) => never;

/** Throws an InputError with what is wrong. */
export function readReference(name: string, file: string, text: string): Reference {
  const source = new Source(file, text);
  const { rows, comments, separator } = readCsv(text);
  const fail: Fail = (at, message, hint) => {
    throw new InputError([source.diagnostic(at.at, at.at + at.text.length, message, hint)]);
  };
  const facts = new Facts(comments);
  const unit = facts.of("unit");
  const metric = metricOf(facts, fail);
  const scale = Object.hasOwn(SCALES, unit) ? (SCALES[unit] as number) : fail(facts.placeOf("unit"), `unknown unit \`${unit}\`: use ns, us, ms, s or %`);
  const trials = trialsOf(facts, fail);
  const [heading, ...body] = rows.slice(headingOf(rows));
  if (heading === undefined || body.length === 0) return fail(heading?.cells[0] ?? NOWHERE, "the reference table has no data rows");
  const labels = withoutEnd(heading.cells).map((cell) => cell.text);
  const columns = columnsOf(body, labels.length, statedDecimal(comments) ?? decimalOf(body.flatMap(({ cells }) => cells), separator), fail);
  const curves = labels[0] === "quantile" ? quantileCurves(labels, columns, scale, trials) : labels.map((label, at) => sampleCurve(label, columns[at] as number[], scale));
  return { name, title: facts.of("title") || name, source: facts.of("source"), notes: facts.all("note"), metric, by: facts.of("by"), curves };
}

const NOWHERE: Cell = { text: "", at: 0 };

/** The lines `# name: value`. */
class Facts {
  readonly #found: readonly { readonly key: string; readonly value: string; readonly at: Cell }[];

  constructor(comments: readonly Cell[]) {
    this.#found = comments.flatMap((at) => {
      const [, key, value] = /^(\w+):\s*(.*)$/s.exec(at.text) ?? [];
      return key === undefined ? [] : [{ key: key.toLowerCase(), value: value as string, at }];
    });
  }

  all(key: string): string[] {
    return this.#found.filter((one) => one.key === key).map(({ value }) => value);
  }

  /** Empty where the table does not say. */
  of(key: string): string {
    return this.all(key)[0] ?? "";
  }

  placeOf(key: string): Cell {
    return this.#found.find((one) => one.key === key)?.at ?? NOWHERE;
  }
}

function metricOf(facts: Facts, fail: Fail): string {
  const metric = facts.of("metric");
  const at = facts.placeOf("metric");
  if (metric === "") fail(NOWHERE, "the reference table names no metric: add a line such as `# metric: election.time`");
  if (metricInfo(metric) === undefined) fail(at, `unknown metric \`${metric}\`${didYouMean(metric, Object.keys(metrics))}`);
  if (unitOf(metric) === "duration" && facts.of("unit") === "") fail(at, "a table of durations needs a unit: add a line such as `# unit: ms`");
  return metric;
}

function trialsOf(facts: Facts, fail: Fail): number | null {
  const trials = facts.of("trials");
  if (trials === "") return null;
  return /^\d+$/.test(trials) ? Number(trials) : fail(facts.placeOf("trials"), `expected the number of trials, such as 1000, found \`${trials}\``);
}

/** Where the names of the curves stand: a title above them has one cell, where the table has more. */
function headingOf(rows: readonly Row[]): number {
  const isFilled = (cell: Cell): boolean => cell.text !== "";
  const wide = rows.findIndex(({ cells }) => cells.filter(isFilled).length > 1);
  return wide !== -1 ? wide : Math.max(0, rows.findIndex(({ cells }) => /^[-+]?[\d.,]+$/.test(cells.find(isFilled)?.text ?? "")) - 1);
}

/** A spreadsheet gives every row as many cells as the longest has. */
const withoutEnd = (cells: readonly Cell[]): readonly Cell[] => cells.slice(0, cells.findLastIndex(({ text }) => text !== "") + 1);

/** Each column's numbers; NaN where a cell is empty. */
function columnsOf(rows: readonly Row[], width: number, written: ReturnType<typeof decimalOf>, fail: Fail): number[][] {
  if ("doubtful" in written) return fail(written.doubtful, written.why, DECIMAL_HINT);
  const columns: number[][] = Array.from({ length: width }, () => []);
  for (const { cells } of rows) {
    const surplus = cells.slice(width).find(({ text }) => text !== "");
    if (surplus !== undefined || cells.length < width) fail(surplus ?? (cells[0] as Cell), `this line has ${cells.length} ${cells.length === 1 ? "cell" : "cells"}, but the header has ${width}`);
    columns.forEach((column, at) => column.push(numberIn(cells[at] as Cell, written.decimal, fail)));
  }
  return columns;
}

function numberIn(cell: Cell, decimal: Decimal, fail: Fail): number {
  if (cell.text === "") return NaN;
  const [, digits, percent] = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*(%?)$/i.exec(plainNumber(cell.text, decimal)) ?? [];
  if (digits !== undefined) return Number(digits) / (percent === "%" ? 100 : 1);
  const hint = isErrorValue(cell.text) ? "leave the cell empty if there is no value" : undefined;
  return fail(cell, `expected a number, found \`${cell.text}\``, hint);
}

function sampleCurve(label: string, column: readonly number[], scale: number): Curve {
  const values = column.filter((value) => !Number.isNaN(value));
  return { label, steps: staircaseOf(sorted(values.map((value) => value * scale))), trials: values.length, isWhole: true };
}

function quantileCurves(labels: readonly string[], columns: readonly number[][], scale: number, trials: number | null): Curve[] {
  const shares = columns[0] as number[];
  return labels.slice(1).map((label, at) => {
    const steps = (columns[at + 1] as number[]).map((value, row) => [shares[row] as number, value * scale] as const).filter((step) => !step.some(Number.isNaN));
    steps.sort(([a], [b]) => a - b);
    return { label, trials, isWhole: false, steps: { values: Float64Array.from(steps, ([, value]) => value), shares: Float64Array.from(steps, ([share]) => share) } };
  });
}

/** Every cell that has a published curve, beside it. */
export function compareWith(reference: Reference, cells: readonly SweptCell[]): Comparison[] {
  return cells.flatMap((cell) => {
    const curve = curveOf(reference, cell.settings);
    const { values: all, bounded } = cell.samples.column(resultName(reference.metric));
    const values = all.filter((value, run) => !Number.isNaN(value) && !bounded.has(run));
    return curve === undefined || values.length === 0 ? [] : [compareOne(reference.metric, curve, cell, sorted(values))];
  });
}

export function curveOf({ by, curves }: Reference, settings: SweptCell["settings"]): Curve | undefined {
  return by === "" ? curves[0] : curves.find(({ label }) => isSame(label, settings[by]));
}

/** Spreadsheets write numbers in their own way: 3 is 3.0, and 3.00E+00. */
function isSame(label: string, setting: string | undefined): boolean {
  const isNumber = (text: string | undefined): boolean => text !== undefined && /^[-+]?\d+(\.\d*)?(e[-+]?\d+)?$/i.test(text);
  return label === setting || (isNumber(label) && isNumber(setting) && Number(label) === Number(setting));
}

function compareOne(metric: string, { steps, trials, isWhole }: Curve, { settings, runs }: SweptCell, inOrder: Float64Array): Comparison {
  const measured = staircaseOf(inOrder, runs);
  const far = isWhole ? distance(steps, measured) : Math.max(...Array.from(steps.values, (value, at) => Math.abs(shareAt(measured, value) - (steps.shares[at] as number))));
  const quantiles = isWhole
    ? QUANTILES.map((quantile) => ({ quantile, reference: percentile(steps.values, Math.round(quantile * 1000)) }))
    : Array.from(steps.shares, (quantile, at) => ({ quantile, reference: steps.values[at] as number }));
  const isReached = (quantile: number): boolean => quantile * runs <= inOrder.length;
  return {
    settings,
    metric,
    trials,
    runs,
    distance: far,
    criticalDistance: trials === null ? null : criticalDistance(trials, runs),
    // Among all runs, those without a value included: they would have come later than all others.
    quantiles: quantiles.map(({ quantile, reference }) => ({ quantile, reference, measured: isReached(quantile) ? (inOrder[Math.max(1, Math.ceil(quantile * runs)) - 1] as number) : null })),
  };
}

/** The share of all that is at most a value. */
function shareAt({ values, shares }: Staircase, value: number): number {
  let share = 0;
  for (let at = 0; at < values.length && (values[at] as number) <= value; at += 1) share = shares[at] as number;
  return share;
}
