/** The graded alerts and the error budget of a run, as rows for its report and its post-mortem. */
import { alertMoments, describeDetection, type AlertMoment } from "../../explain/alerts.ts";
import { countOf, formatCount, formatDuration, formatMetric, formatRatio } from "../../explain/index.ts";
import { isMissed, type AlertGrades } from "../../metrics/alerts/grade.ts";
import type { RunResult } from "../../result/result.ts";

const MOST_ROWS = 16;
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
