/**
 * The part of a run's report about the checks that held or were skipped. A check whose name says enough gets only a
 * mark, and so does a limit on a metric. Those share a line:
 *
 *     ✓ invariants  ✓ availability 100% (>= 99%)  – progress (skipped)
 *
 * Any other check gets a line with its detail.
 */
import { isStalenessUnknown } from "../../app/run/figures.ts";
import { staleReadsText } from "../../explain/facts/data.ts";
import { namesText } from "../../explain/impact.ts";
import { metricValue } from "../../metrics/result-key.ts";
import { withBounds } from "../../metrics/bounds.ts";
import { floorsFor } from "../../metrics/outages/outage.ts";
import { formatCompared } from "../../scenario/outcome/expectations.ts";
import { shellQuoted } from "../../platform/program.ts";
import { lastOperationNs } from "../../run/ending.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { ExpectationResult, NotAsked, RunResult } from "../../result/result.ts";
import { width } from "../output/terminal.ts";
import type { ReportInput, ReportStyle } from "./report.ts";
import { expectationLines, marksOf } from "./verdict.ts";

/** Whether a check did not pass, or passed because the scenario expects its problem. Those are reported elsewhere. */
export const isNotable = ({ verdict, harm }: ExpectationResult): boolean => verdict !== "pass" || harm === true;

export function checkLines(input: ReportInput, style: ReportStyle): string[] {
  const { result, isVerbose } = input;
  const { paint, columns } = style;
  const held = result.expectations.filter((check) => !isNotable(check));
  const skipped = skippedChecks(input);

  const marks: string[] = [];
  const detailed: ExpectationResult[] = [];
  for (const check of held) {
    if (needsOnlyMark(check, input)) marks.push(`${marksOf(check, paint)} ${labelOf(check, result)}`);
    else detailed.push(check);
  }

  // A skipped check may be why the verdict is unknown, so its reason is then printed, unless `promises` lists it.
  const hasReasonsBelow = result.expectations.some(({ name, verdict }) => name === "promises" && verdict === "unknown");
  const isBrief = !isVerbose && result.facts !== undefined && (result.verdict !== "unknown" || hasReasonsBelow);
  const explained = isBrief ? skipped.filter((check) => missesOutage(check, result)) : skipped;
  if (isBrief) {
    const unexplained = skipped.filter((check) => !explained.includes(check));
    for (const { name } of unexplained) marks.push(paint.dim(`  – ${name} (skipped)`));
    if (isStalenessUnknown(result)) marks.push(paint.dim("  – stale reads (not measured)"));
  }

  return [
    ...packIntoLines(marks, columns),
    ...expectationLines({ notAsked: explained, expectations: detailed }, style),
  ];
}

/** Whether the run passes with an outage that never ended, which the skipped check is meant to catch. */
function missesOutage({ name }: NotAsked, { verdict, outages = [] }: RunResult): boolean {
  return name === "progress" && verdict === "pass" && outages.some(({ isOpen }) => isOpen);
}

function needsOnlyMark(
  { name, warning, limit, detail }: ExpectationResult,
  { scenario, result, isVerbose }: ReportInput,
): boolean {
  if (isVerbose || warning !== undefined) return false;
  if (name === "invariants") return Boolean(scenario.protocol.invariants?.length);
  if (name === "progress") return !scenario.expect.some(({ type }) => type === name);

  // A test of services has no facts. Its report has more sentences, because its checks are the user's own.
  if (result.facts === undefined) return false;
  // After its limit, a metric's detail may have a note on the evidence.
  if (limit !== undefined) return detail.endsWith(`${limit.text}).`);
  return name === "converged" || isLevel(name);
}

/**
 * The check's name, with a metric's value and limit. `converged` adds the former replicas that it did not compare, except
 * those that left the cluster.
 */
function labelOf({ name, limit }: ExpectationResult, result: RunResult): string {
  const { conditions, lowerBounds = {} } = result;
  const value = limit && metricValue(withBounds(result), name);
  if (limit !== undefined && typeof value === "number") {
    const atLeast = Object.hasOwn(lowerBounds, name) ? "≥" : "";
    return `${name} ${atLeast}${formatCompared(name, value, limit.value)} (${limit.text})`;
  }
  if (name !== "converged") return name;

  const label = differedNotablyAtEnd(result) ? `${name} after the end` : name;
  const leftOut = (conditions?.formerReplicas ?? []).filter(({ why }) => why !== "left").map(({ node }) => node);
  return leftOut.length === 0 ? label : `${label} (left out: ${namesText(leftOut)})`;
}

/**
 * Replicas always differ a little at the end of a workload that lasts until then. Beside a long lag, or lost writes that
 * a replica still has, a bare `converged` would read as a contradiction.
 */
function differedNotablyAtEnd({ metrics, fates, services }: RunResult): boolean {
  // A store's replicas are compared by its final reads, within the run.
  if (services !== undefined) return false;
  if (metrics["convergence.timeNs"] !== null) return false;
  const lagNs = metrics["replication.lag.lastNs"] ?? 0;
  return lagNs > floorsFor(fates?.rules.timeoutNs).partialNs || Boolean(metrics["writes.lost"]);
}

/**
 * The skipped checks that are worth mentioning. A script that ends before its faults do is not about the recovery, so
 * `progress` is left out, unless the script saw something to recover from.
 */
function skippedChecks({ scenario, result, isVerbose }: ReportInput): readonly NotAsked[] {
  const { workload } = scenario.world;
  const skipped = result.notAsked ?? [];
  const isUndisturbedScript = workload.script !== undefined && result.metrics["availability"] === 1;
  if (isVerbose || !isUndisturbedScript) return skipped;

  const endsBeforeFaults = result.faults.some(({ untilNs }) => lastOperationNs(workload) < (untilNs ?? 0));
  return endsBeforeFaults ? skipped.filter(({ name }) => name !== "progress") : skipped;
}

function packIntoLines(marks: readonly string[], columns: number): string[] {
  const lines: string[] = [];
  for (const mark of marks) {
    const fitsLastLine = lines.length > 0 && width(lines.at(-1) + mark) <= columns;
    if (fitsLastLine) lines[lines.length - 1] += mark;
    else lines.push(mark);
  }
  return lines;
}

/** For `--verbose`: if the settings allow stale reads and none occurred, the command that looks for one. */
export function huntLines({ result, rerunWords }: ReportInput, { program }: ReportStyle): string[] {
  const hasNone = staleReadsText(result) !== undefined && result.metrics["staleness.share"] === 0;
  const hasScenarioArguments = rerunWords !== undefined && rerunWords[0] !== result.files.trace;
  if (!hasNone || result.verdict === "fail" || !hasScenarioArguments) return [];

  // The command is never wrapped.
  const huntArguments = [...rerunWords, "--set", "expect.linearizable=true"].map(shellQuoted).join(" ");
  return [`  to look for one: ${program} hunt ${huntArguments}`];
}
