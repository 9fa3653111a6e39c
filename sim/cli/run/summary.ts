/**
 * The totals in a run's default report: the whole workload in one sentence, and then rows for availability, limits that
 * were reached, and metrics that the scenario measures.
 *
 *     174 operations, 2 failed; p50 4.45ms, p99 244ms
 *     availability  98.9% of all operations completed; longest outage 310ms
 */
import { clusterRows, figuresOf, outageScope } from "../../app/run/figures.ts";
import { formatDuration, formatInstant, countOf, formatCount } from "../../explain/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { fitRows, paragraph } from "../output/terminal.ts";
import { floorsFor, lengthOf, totalOf, type Outage } from "../../metrics/outages/outage.ts";
import type { ReportInput } from "./report.ts";

/** `facts` are the sentences that the headline had no room for. A verbose report has only those. */
export function summaryLines(input: ReportInput, facts: readonly string[], columns: number): string[] {
  const sentences = input.isVerbose ? facts : [...workloadSentences(input.result), ...facts];
  const rows = input.isVerbose ? [] : summaryRows(input);
  return [...sentences.map((text) => paragraph(text, columns, "  ")), ...fitRows(rows, columns)];
}

function workloadSentences(result: RunResult): string[] {
  const { number, text, isShown } = figuresOf(result);
  const invoked = number("operations.invoked");
  if (invoked === 0) return [];

  let sentence = `${countOf(invoked, "operation")}, ${outcomesText(result)}`;
  if (isShown("latency.p50")) sentence += `; p50 ${text("latency.p50")}, p99 ${text("latency.p99")}`;
  const late = lateSuccesses(result);
  if (late > 0) {
    sentence += `. Availability and latency include ${formatCount(late)} that would succeed if the run went on`;
  }
  return [sentence, ...blockedOperationsNote(result)];
}

/** Such as `3 refused, 2 timed out`, or `all ok`. Operations that were merely in flight at the end get no mention. */
function outcomesText(result: RunResult): string {
  const { number, part } = figuresOf(result);
  const unfinished = Object.values(result.pending ?? {}).reduce((sum, count) => sum + count, 0);
  const hasNoneFinished = unfinished === number("operations.invoked");
  const pending = hasNoneFinished ? unfinished : stillWaiting(result, unfinished);

  // `operations.info` counts every operation whose outcome is unknown, including the unfinished ones.
  const finishedAsUnknown = number("operations.info") - unfinished;
  const timedOut = Math.min(result.fates?.outcomes?.timedOut ?? 0, finishedAsUnknown);
  const otherUnknown = finishedAsUnknown - timedOut;

  const parts = [
    ...mismatchPart(result),
    ...part("operations.refused", "refused"),
    ...part("operations.fail", "failed"),
  ];
  if (timedOut > 0) parts.push(`${formatCount(timedOut)} timed out`);
  if (otherUnknown > 0) parts.push(`${formatCount(otherUnknown)} with unknown outcome`);
  if (pending > 0) parts.push(`${formatCount(pending)} pending at the end`);

  if (parts.length > 0) return parts.join(", ");
  return unfinished > pending ? "none failed" : "all ok";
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

function mismatchPart(result: RunResult): string[] {
  const { number, part } = figuresOf(result);
  const mismatches = number("operations.mismatch");
  const hasCompareAndSet = result.metrics["latency.cas.p50Ns"] != null;

  if (hasCompareAndSet && mismatches > 0) return [`${countOf(mismatches, "compare-and-set")} found another value`];
  return part("operations.mismatch", "with a failed comparison");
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

/** Only for services, whose results have no facts. Undefined if every operation was served. */
function availabilityText(result: RunResult): string | undefined {
  const { outages = [], metrics, fates } = result;
  const share = metrics["availability"] ?? undefined;
  if (result.facts !== undefined || share === undefined) return undefined;
  // A script shows each result, and sends nothing in between.
  if (fates?.rules.isScript) return undefined;
  if (outages.length === 0 && share === 1) return undefined;

  const hasLateSuccesses = lateSuccesses(result) > 0;
  if (share === 1 && !hasLateSuccesses) {
    const hasRejections = metrics["operations.refused"] || metrics["operations.mismatch"];
    return `all ${hasRejections ? "completed" : "succeeded"}; ${outagesText(outages, "stall")}`;
  }

  const verb = hasLateSuccesses ? "would complete in the end" : "completed";
  return `${figuresOf(result).text("availability")} of all operations ${verb}; ${outagesText(outages, "outage")}`;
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
