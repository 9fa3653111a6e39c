/**
 * The report's section for a scenario that reproduces a real outage: the reported figures, this run, and the run
 * with the fix. `cure` lists the fix's settings, and `cured` is the result with them. `fitted` maps a metric to the
 * setting that was chosen to match its reported value, so that metric is no prediction.
 */
import { NOTHING } from "../../explain/index.ts";
import { formatMeasured, metricInfo } from "../../metrics/index.ts";
import type { RunResult } from "../../result/result.ts";
import type { Incident } from "../../scenario/scenario.ts";
import { alignRows, paragraph, width } from "../output/terminal.ts";
import { figuresOf } from "../../app/run/figures.ts";
import type { ReportStyle } from "./report.ts";
import { expectationLines } from "./verdict.ts";

/** The lines of the section; none if the scenario has no `incident`. */
export function incidentLines(result: RunResult, incident: Incident | undefined, style: ReportStyle): string[] {
  const { cured } = result;
  if (incident === undefined || cured === undefined) return [];
  const { date, source, note, fitted = {}, differences, cure } = incident;
  const sentence = (text: string): string => paragraph(text.replace(/[.\s]*$/, "."), style.columns, "  ");
  const tuned = Object.entries(fitted).map(([name, setting]) => `${setting} to match ${name}`);
  return [
    paragraph(`${date} · ${source}`, style.columns, "  "),
    ...(note === undefined ? [] : [sentence(`Reported: ${note}`)]),
    ...comparison(result, cured, incident, style.columns),
    ...(tuned.length === 0 ? [] : [sentence(`Fitted, not predicted: we chose ${tuned.join("; ")}`)]),
    ...(differences === undefined ? [] : [sentence(`Differences: ${differences}`)]),
    paragraph(`With the fix (${cure.map(({ path, value }) => `${path}: ${value}`).join(", ")}):`, style.columns, "  "),
    ...expectationLines(cured, style),
  ];
}

/** A table of the reported and expected metrics, or one entry per metric where the table is too wide. */
function comparison(result: RunResult, cured: RunResult, incident: Incident, columns: number): string[] {
  const { reported, fitted = {} } = incident;
  const expected = [...result.expectations, ...cured.expectations].map(({ name }) => name);
  const names = [...new Set([...Object.keys(reported), ...expected])].filter((name) => metricInfo(name) !== undefined);
  if (names.length === 0) return [];
  const thisRun = (name: string): string => `${figuresOf(result).text(name)}${name in fitted ? " (fitted)" : ""}`;
  const table: (readonly [heading: string, cell: (name: string) => string])[] = [
    ["reported", (name) => text(name, reported[name])],
    ["this run", thisRun],
    ["with the fix", (name) => figuresOf(cured).text(name)],
  ];
  if (Object.keys(reported).length === 0) table.shift();
  const lines = alignRows([
    ["  ", ...table.map(([heading]) => heading)],
    ...names.map((name) => [`  ${name}`, ...table.map(([, cell]) => cell(name))]),
  ]);
  if (lines.every((line) => width(line) <= columns)) return lines;
  return names.flatMap((name) => [
    `  ${name}`,
    ...alignRows(table.map(([heading, cell]) => [`    ${heading}`, cell(name)])),
  ]);
}

const text = (name: string, value: number | null | undefined): string =>
  value === undefined ? NOTHING : formatMeasured(name, value);
