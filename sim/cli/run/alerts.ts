/** The sections of a run's report that grade its alerts and give the error budget. */
import { alertMoments, describeBlind, describeDetection, type AlertMoment } from "../../explain/alerts.ts";
import {
  countOf,
  formatCount,
  formatDuration,
  formatMetric,
  formatRatio,
  formatTimeColumn,
} from "../../explain/index.ts";
import { isMissed, type AlertGrades } from "../../metrics/alerts/grade.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { fitRows, paragraph } from "../output/terminal.ts";
import type { ReportStyle } from "./report.ts";

const MOST_ROWS = 16;
const MOST_BLIND_ROWS = 30;
/** When rows are left out, the first kinds are kept. */
const KINDS = ["missed", "unknown", "caught", "fault", "false alarm", "alert"] as const;

type Row = Omit<AlertMoment, "kind"> & { readonly kind: (typeof KINDS)[number] };

export function alertSummary({ outages, fired, minOutageNs }: AlertGrades): string {
  const missed = outages.filter(isMissed).length;
  const unknown = outages.filter((outage) => outage.unknown !== undefined).length;
  const needless = fired.filter(({ isFalseAlarm }) => isFalseAlarm).length;
  const graded = outages.length - unknown;
  const sentences = [
    outages.length === 0 && `There was no outage of ${formatDuration(minOutageNs)} or more.`,
    graded > 0 &&
      `The alerts ${missed > 0 ? `missed ${formatCount(missed)}` : `caught ${formatCount(graded)}`} of ${countOf(outages.length, "outage")}.`,
    unknown > 0 && `${countOf(unknown, "outage")} could not be graded.`,
  ];
  const caught = sentences.filter(Boolean).join(" ");
  if (fired.length === 0) return `${caught} No alert fired.`;
  return `${caught} ${countOf(fired.length, "alert")} fired${needless === 0 ? "" : `, ${formatCount(needless)} without an outage`}.`;
}

/** Faults, outages and alerts in order of time. */
export function alertRows({ alerts, faults }: RunResult): Row[] {
  if (alerts === undefined) return [];
  const ofFaults = alerts.faults.map(({ fault, fromNs, detection }): Row => {
    const { name, fault: kind, nodes } = faults[fault]!;
    const called = name === kind ? `${name} ${nodes.join(", ")}`.trimEnd() : name;
    return { timeNs: fromNs, kind: "fault", text: `${called}: ${describeDetection(detection)}` };
  });
  return [...ofFaults, ...alertMoments(alerts)].sort((a, b) => a.timeNs - b.timeNs);
}

export function mostImportant(rows: readonly Row[]): Row[] {
  const kept = new Set(rows.toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind)).slice(0, MOST_ROWS));
  return rows.filter((row) => kept.has(row));
}

export function alertLines(result: RunResult, { paint, columns }: ReportStyle): string[] {
  const { alerts } = result;
  if (alerts === undefined) return [];
  const all = alertRows(result);
  const rows = mostImportant(all);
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
  const more = all.length > rows.length ? ` ${formatCount(all.length - rows.length)} more rows are in --json.` : "";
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

const DAY_NS = 86_400e9;

export function sloRows({ slo, metrics }: RunResult): [what: string, value: string][] {
  if (slo === undefined) return [];
  const { objective, windowNs, latencyNs, operations, bad } = slo;
  const window = windowNs % DAY_NS === 0 ? countOf(windowNs / DAY_NS, "day") : formatDuration(windowNs);
  const within = latencyNs === undefined ? "" : ` within ${formatDuration(latencyNs)}`;
  const spent = metrics["slo.budgetSpent"] ?? null;
  return [
    ["objective", `${Number((objective * 100).toPrecision(10))}% of operations succeed${within}, over ${window}`],
    [
      "bad operations",
      `${formatCount(bad)} of ${formatCount(operations)}${bad === 0 ? "" : ` (${formatRatio(bad / operations)})`}`,
    ],
    ["burn rate", formatMetric(metrics["slo.burnRate"] ?? null, "number")],
    ["error budget spent", spent === null ? formatMetric(null, "ratio") : `${Number((spent * 100).toPrecision(3))}%`],
  ];
}

export function sloLines(result: RunResult, { columns }: ReportStyle): string[] {
  return fitRows(
    sloRows(result).map(([what, value]) => [`  ${what}`, value]),
    columns,
  );
}
