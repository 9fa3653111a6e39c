/**
 * The part of a run's report about the checks that held or were skipped, and about stale reads that the settings allow.
 * A check whose name says enough gets only a mark, and those share a line:
 *
 *     ✓ invariants  ✓ linearizable  – progress (skipped: this scenario cannot test it)
 *
 * Any other check gets a line with its detail.
 */
import { isStalenessUnknown } from "../../app/run/figures.ts";
import { staleReadsText } from "../../explain/facts/headline.ts";
import { namesText } from "../../explain/impact.ts";
import { shellQuoted } from "../../platform/program.ts";
import { lastOperationNs } from "../../run/checks/calm.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { ExpectationResult, NotAsked, RunResult } from "../../scenario/outcome/result.ts";
import { paragraph, width } from "../output/terminal.ts";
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

  // A skipped check may be why the verdict is unknown, so its reason is then printed.
  const isBrief = !isVerbose && result.facts !== undefined && result.verdict !== "unknown";
  if (isBrief) {
    for (const { name } of skipped) marks.push(paint.dim(`  – ${name} (skipped: this scenario cannot test it)`));
    if (isStalenessUnknown(result)) marks.push(paint.dim("  – stale reads (not measured)"));
  }

  return [
    ...staleReadLines(input, style),
    ...packIntoLines(marks, columns),
    ...expectationLines({ notAsked: isBrief ? [] : skipped, expectations: detailed }, style),
  ];
}

function needsOnlyMark({ name, warning }: ExpectationResult, { scenario, result, isVerbose }: ReportInput): boolean {
  if (isVerbose || warning !== undefined) return false;
  if (name === "invariants") return Boolean(scenario.protocol.invariants?.length);
  if (name === "progress") return !scenario.expect.some(({ type }) => type === name);

  // A result of services has no facts. Its report has more sentences, because its checks are the user's own.
  if (result.facts === undefined) return false;
  return name === "converged" || isLevel(name);
}

/** The check's name. `converged` adds the former replicas that it did not compare, except those that left the cluster. */
function labelOf({ name }: ExpectationResult, { conditions }: RunResult): string {
  if (name !== "converged") return name;

  const leftOut = (conditions?.formerReplicas ?? []).filter(({ why }) => why !== "left").map(({ node }) => node);
  return leftOut.length === 0 ? name : `${name} (left out: ${namesText(leftOut)})`;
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

/** Says that the settings allow stale reads. If none occurred, `--verbose` adds the command that looks for one. */
function staleReadLines({ result, rerunWords, isVerbose }: ReportInput, { program, columns }: ReportStyle): string[] {
  const text = staleReadsText(result);
  if (text === undefined) return [];
  const line = paragraph(text, columns, "  ");

  const suggestsHunt = isVerbose && result.metrics["staleness.share"] === 0 && result.verdict !== "fail";
  const hasScenarioArguments = rerunWords !== undefined && rerunWords[0] !== result.files.trace;
  if (!suggestsHunt || !hasScenarioArguments) return [line];

  // The command is never wrapped.
  const huntArguments = [...rerunWords, "--set", "expect.linearizable=true"].map(shellQuoted).join(" ");
  return [line, `  to look for one: ${program} hunt ${huntArguments}`];
}
