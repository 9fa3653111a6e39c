/**
 * The lower half of a run's default report, with a label on each row:
 *
 *     operations  174, of which 2 failed
 *     latency     p50 4.45ms, p99 244ms
 *     also        3 of 80 reads were stale, by up to 12ms
 *     checks      ✓ invariants  ✓ linearizable
 */
import { clusterRows, figuresOf, outageScope } from "../../app/run/figures.ts";
import { sum } from "../../data/sum.ts";
import { formatDuration, formatInstant, countOf, formatCount } from "../../explain/index.ts";
import { staleReadsText } from "../../explain/facts/data.ts";
import { balanceText } from "../../explain/work.ts";
import { metricInfo } from "../../metrics/index.ts";
import type { RunResult } from "../../result/result.ts";
import { fitRows, paragraph, width } from "../output/terminal.ts";
import { floorsFor, lengthOf, totalOf, type Outage } from "../../metrics/outages/outage.ts";
import { checkLines, huntLines } from "./checks.ts";
import type { ReportInput, ReportStyle } from "./report.ts";
import { keepingFigures } from "./wrapping.ts";

const CHECKS = "  checks";
const LEAST_FOR_CHECKS = 48;

/** `facts` are the sentences that the headline had no room for. A verbose report has its totals elsewhere. */
export function summaryLines(input: ReportInput, facts: readonly string[], style: ReportStyle): string[] {
  const { result, isVerbose } = input;
  const { columns } = style;
  const work = (result.work ?? []).map(balanceText);
  if (isVerbose) {
    const staleReads = staleReadsText(result);
    const settings = staleReads === undefined ? [] : [staleReads];
    const sentences = [...facts, ...work, ...settings].map((text) => paragraph(text, columns, "  "));
    return [...sentences, ...huntLines(input, style), ...checkLines(input, style)];
  }

  const rows = [...workloadRows(result), ...labelled("work", work), ...summaryRows(input), ...labelled("also", facts)];
  // The checks of services are sentences of any length, which need the whole width.
  if (result.facts === undefined) return [...fitRows(rows, columns), ...checkLines(input, style)];

  // The empty row makes room for the label of the checks.
  const lines = keepingFigures(columns, (keep) =>
    fitRows([...rows.map(([label, text]) => [label!, keep(text!)]), [CHECKS, ""]], columns),
  );
  const labelWidth = Math.max(CHECKS.length, ...rows.map(([label]) => width(label!)));
  return [...lines.slice(0, -1), ...labelledChecks(input, style, labelWidth)];
}

/** Only the first row has the label. */
const labelled = (label: string, texts: readonly string[]): string[][] =>
  texts.map((text, position) => [position === 0 ? `  ${label}` : "", text]);

/** Each line of the checks has its own gap. In a narrow terminal, they have no room for a label. */
function labelledChecks(input: ReportInput, style: ReportStyle, labelWidth: number): string[] {
  const columns = style.columns - labelWidth;
  if (columns < LEAST_FOR_CHECKS) return checkLines(input, style);

  const lines = checkLines(input, { ...style, columns }).flatMap((text) => text.split("\n"));
  return lines.map((line, position) => (position === 0 ? CHECKS : "").padEnd(labelWidth) + line);
}

function workloadRows(result: RunResult): string[][] {
  const { number, text, isShown } = figuresOf(result);
  const invoked = number("operations.invoked");
  if (invoked === 0) return [];

  const totals = [`${formatCount(invoked)}, ${outcomesText(result)}`];
  const late = lateSuccesses(result);
  if (late > 0) {
    totals.push(`availability and latency include ${formatCount(late)} that would succeed if the run went on`);
  }

  const latency = isShown("latency.p50") ? [`p50 ${text("latency.p50")}, p99 ${text("latency.p99")}`] : [];
  const isBound = latency.length > 0 && result.lowerBounds?.["latency.p99"] !== undefined;
  if (isBound && result.pending?.unanswered) latency.push("pending operations count with their wait after the end");

  return [...labelled("operations", [...totals, ...blockedOperationsNote(result)]), ...labelled("latency", latency)];
}

/** Such as `of which 3 refused, 2 timed out`, or `all answered`. A failed comparison is an answer like any other. */
function outcomesText(result: RunResult): string {
  const { number } = figuresOf(result);
  const unfinished = sum(Object.values(result.pending ?? {}));
  const hasNoneFinished = unfinished === number("operations.invoked");
  const pending = hasNoneFinished ? unfinished : stillWaiting(result, unfinished);

  // `operations.info` counts every operation whose outcome is unknown, including the unfinished ones.
  const finishedAsUnknown = number("operations.info") - unfinished;
  const timedOut = Math.min(result.fates?.outcomes?.timedOut ?? 0, finishedAsUnknown);
  const otherUnknown = finishedAsUnknown - timedOut;

  // `operations.refused` includes the refusals that a timeout caused, which a report shows as failures.
  const refused = Math.min(number("operations.refused"), result.fates?.outcomes?.refused ?? Infinity);
  const failed = number("operations.fail") + number("operations.refused") - refused;

  const parts: string[] = [];
  if (refused > 0) parts.push(`${formatCount(refused)} ${refusalText(result)}`);
  if (failed > 0) parts.push(`${formatCount(failed)} failed`);
  if (timedOut > 0) parts.push(`${formatCount(timedOut)} timed out`);
  if (otherUnknown > 0) parts.push(`${formatCount(otherUnknown)} with unknown outcome`);
  if (pending > 0) parts.push(`${formatCount(pending)} pending at the end`);

  return parts.length > 0 ? `of which ${parts.join(", ")}` : "all answered";
}

/** A busy consumer declines its own `dequeue`, and sends nothing. Any other refusal has a fact. */
function refusalText({ facts, work = [] }: RunResult): string {
  const hasOnlyBusyConsumers = work.length > 0 && facts?.every(({ kind }) => kind !== "refused") === true;
  return hasOnlyBusyConsumers ? "not sent (consumer busy)" : "refused";
}

/** How many of the unfinished operations were waiting at the end, and not merely in flight. */
function stillWaiting(result: RunResult, unfinished: number): number {
  const fact = result.facts?.find((candidate) => candidate.kind === "unfinished");
  const { inFlight = 0, completed = 0 } = result.pending ?? {};
  return fact?.count ?? unfinished - inFlight - completed + lateSuccesses(result);
}

/** The operations that waited until the run's end, and would succeed after it. */
function lateSuccesses({ disruptions = [], pending }: RunResult): number {
  const haveWaited = disruptions.some(
    (disruption) => disruption.type === "unserved" && disruption.counts.some((counts) => counts.pending > 0),
  );
  return haveWaited ? (pending?.completed ?? 0) : 0;
}

/** `availability@during` counts an operation as failed if a fault blocked it for long. This says how many it did. */
function blockedOperationsNote({ impact, metrics, fates }: RunResult): string[] {
  let blocked = 0;
  for (const group of impact?.groups ?? []) {
    for (const { during } of group.operations) blocked += during.blocked;
  }
  if (blocked === 0 || metrics["availability@during"] === undefined) return [];

  const limit = formatDuration(floorsFor(fates?.rules.timeoutNs).partialNs);
  return [`availability@during counts ${formatCount(blocked)} as failed, which a fault blocked for over ${limit}`];
}

/** Availability, limits that were reached, and the metrics that the scenario measures without a check. */
function summaryRows({ result, scenario }: ReportInput): string[][] {
  const { text } = figuresOf(result);
  const availability = availabilityText(result);
  const rows = availability === undefined ? [] : [["  availability", availability]];
  rows.push(...clusterRows(result, true));

  for (const name of scenario.experiment?.measure ?? []) {
    const hasRow = name === "availability" && availability !== undefined;
    const hasCheck = result.expectations.some((expectation) => expectation.name === name);
    if (metricInfo(name) && !hasRow && !hasCheck) rows.push([`  ${name}`, text(name)]);
  }
  return rows;
}

/** Only for a test of services, whose result has no facts. Undefined if every operation was served. */
function availabilityText(result: RunResult): string | undefined {
  const { outages = [], metrics, fates } = result;
  const share = metrics["availability"] ?? undefined;
  if (result.facts !== undefined || share === undefined) return undefined;
  // A script shows each result, and sends nothing in between.
  if (fates?.rules.isScript) return undefined;
  if (outages.length === 0 && share === 1) return undefined;

  if (share === 1) return `all succeeded; ${outagesText(outages, "stall")}`;
  return `${figuresOf(result).text("availability")} of all operations completed; ${outagesText(outages, "outage")}`;
}

/** Such as `longest outage 2s, from 3s; 2 outages took 2.5s in all`. */
function outagesText(outages: readonly Outage[], noun: "stall" | "outage"): string {
  const [longest] = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) return "no outage";

  let text = `longest ${noun} ${longest.isOpen ? "≥" : ""}${formatDuration(lengthOf(longest))}`;
  // The timeline has a line for a single total outage, and may count the others' operations over a longer period.
  if (outages.length > 1 || longest.scope !== "all") text += `, from ${formatInstant(longest.fromNs)}`;
  text += outageScope(longest);
  if (outages.length > 1) text += `; ${countOf(outages.length, noun)} took ${formatDuration(totalOf(outages))} in all`;
  return text;
}
