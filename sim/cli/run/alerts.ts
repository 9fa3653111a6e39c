/**
 * The sections of a run's report that grade its alerts against its outages, and give the error budget of its SLO.
 * A "blind" rule is an alerting rule that cannot fire in this simulation.
 */
import { describeBlind } from "../../explain/alerts.ts";
import { countOf, formatCount, formatDuration, formatTimeColumn } from "../../explain/index.ts";
import type { AlertGrades } from "../../metrics/alerts/grade.ts";
import type { RunResult } from "../../result/result.ts";
import { fitRows, paragraph } from "../output/terminal.ts";
import type { ReportStyle } from "./report.ts";
import { alertRows, alertSummary, mostImportant, sloRows } from "../../app/run/alert-rows.ts";

const MOST_BLIND_ROWS = 30;

export function alertLines(result: RunResult, { paint, columns }: ReportStyle): string[] {
  const { alerts } = result;
  if (alerts === undefined) return [];
  const allRows = alertRows(result);
  const rows = mostImportant(allRows);
  const times = formatTimeColumn(rows.map(({ timeNs }) => timeNs));
  const colours: { readonly [kind: string]: (text: string) => string } = {
    missed: paint.red,
    unknown: paint.yellow,
    "false alarm": paint.yellow,
  };
  const table = rows.map(({ kind, text }, at) => [
    `  ${paint.dim(times[at] as string)}`,
    colours[kind]?.(kind) ?? kind,
    text,
  ]);
  const more =
    allRows.length > rows.length ? ` ${formatCount(allRows.length - rows.length)} more rows are in --json.` : "";
  const count = (alerts.canFire ?? alerts.rules.length) + (alerts.blind?.length ?? 0);
  const before = alerts.before === undefined ? "" : ` ${BEFORE[alerts.before]}`;
  const settings = `${countOf(count, "alerting rule")}, scraped every ${formatDuration(alerts.scrapeIntervalNs)}.${before}`;
  return [
    paragraph(alertSummary(alerts), columns, "  "),
    ...fitRows(table, columns),
    ...blindLines(alerts, columns),
    paint.dim(paragraph(`${settings}${more}`, columns, "  ")),
  ];
}

/** By `alerts.before`: what a query finds for the time before the run began. */
const BEFORE = {
  steady: "Ranges and offsets treat the time before the run as healthy and steady.",
  empty: "Ranges and offsets find no samples before the run, so a long range holds only the run so far.",
};

function blindLines({ canFire = 0, blind = [] }: AlertGrades, columns: ReportStyle["columns"]): string[] {
  if (blind.length === 0) return [];
  const rows = blind.slice(0, MOST_BLIND_ROWS).map((rule) => [`    ${rule.name}`, describeBlind(rule)]);
  const more = blind.length > rows.length ? [`    ${formatCount(blind.length - rows.length)} more are in --json.`] : [];
  const title = `${formatCount(blind.length)} of ${countOf(canFire + blind.length, "rule")} cannot fire:`;
  return [paragraph(title, columns, "  "), ...fitRows(rows, columns), ...more];
}

export function sloLines(result: RunResult, { columns }: ReportStyle): string[] {
  return fitRows(
    sloRows(result).map(([what, value]) => [`  ${what}`, value]),
    columns,
  );
}
