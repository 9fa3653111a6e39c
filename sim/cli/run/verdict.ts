/**
 * A run's verdict in one sentence, and its expectations as a list:
 *
 *     FAIL: 1 of 3 expectations did not hold (linearizable)
 *     PASS (expected problem reproduced): linearizable was violated
 *
 * A scenario can expect a problem, which results call `harm`. Such a run passes, but it must never look like good news,
 * so it is yellow and its expectation is marked with `!`.
 */
import type { VerdictKind } from "../../check/verdict.ts";
import { byCount, countOf, formatInstant, listOf } from "../../explain/index.ts";
import { summaryOfFacts } from "../../explain/facts/summary.ts";
import { remarksOf } from "../../explain/remarks/fields.ts";
import { keysText } from "../../explain/unchecked.ts";
import { possibleCauses, reservationOf } from "../../explain/remarks/words.ts";
import { metricInfo } from "../../metrics/index.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import { fitRows, paragraph, type Paint } from "../output/terminal.ts";
import { figuresOf } from "../../app/run/figures.ts";
import { abortedText } from "../../app/run/aborted.ts";

const MARKS = { pass: "✓", fail: "✗", unknown: "?" } as const;
const COLOURS = { pass: "green", fail: "red", unknown: "yellow" } as const;

interface Style {
  readonly paint: Paint;
  readonly columns: number;
}

/** `changed` is the second run of a question. The second run of an outage, with its fix, is `result.cured`. */
export function verdictSentence(result: RunResult, changed?: RunResult): string {
  if (result.interrupted === true) return interruptedSentence(result, result.cured ?? changed);
  if (result.verdict === "pass") return passSentence(result);

  const verdict = result.verdict.toUpperCase();
  const reasons = reasonsForVerdict(result, changed);
  const sentence = reasons.length === 0 ? verdict : `${verdict}: ${reasons.join("; ")}`;
  return sentence + possibleCauses(remarksOf(result));
}

function interruptedSentence(result: RunResult, secondRun: RunResult | undefined): string {
  if (secondRun !== undefined) return `INTERRUPTED at ${formatInstant(secondRun.virtualTimeNs)} of the second run`;
  return `INTERRUPTED at ${formatInstant(result.virtualTimeNs)}: the verdict so far is ${result.verdict}`;
}

/** A pass, with its warnings and its reservation: a remark that limits what the pass means. */
function passSentence(result: RunResult): string {
  const warned = namesWithWarning(result);
  const warning = warned.length === 0 ? "" : `, with a warning about ${listOf(warned)}`;
  const reservation = reservationOf(summaryOfFacts(result).remarks, result.facts === undefined);
  if (reservation === undefined) return `${passSummary(result)}${warning}`;

  const reproducesProblem = expectedProblems(result).length > 0 || result.incident !== undefined;
  if (reproducesProblem) return `${passSummary(result)}${warning}; also, ${reservation}`;
  return `PASS${warning}, but ${reservation}`;
}

function passSummary(result: RunResult): string {
  const problems = expectedProblems(result).map((expectation) => problemText(expectation, result));
  if (problems.length > 0) {
    const noun = byCount(problems.length, "problem", "problems");
    return `PASS (expected ${noun} reproduced): ${listOf([...new Set(problems)])}`;
  }

  const total = result.expectations.length;
  if (total === 0) return "PASS: the scenario has no expectations";
  const verdict = result.incident === undefined ? "PASS" : "PASS (outage reproduced)";
  if (total === 1) return `${verdict}: the expectation held`;
  if (total === 2) return `${verdict}: both expectations held`;
  return `${verdict}: all ${total} expectations held`;
}

function problemText({ name, withWarmup }: ExpectationResult, result: RunResult): string {
  if (withWarmup !== undefined) return `${name} was ${withWarmup} including the warm-up`;
  if (metricInfo(name) !== undefined) return `${name} was ${figuresOf(result).text(name)}`;
  if (name !== "invariants") return `${name} was violated`;

  const count = new Set(result.violations.map(({ invariant }) => invariant)).size;
  return count > 1 ? `${count} invariants were violated` : "an invariant was violated";
}

/** For a verdict other than pass: one phrase for each run that contributes to it. */
function reasonsForVerdict(result: RunResult, changed: RunResult | undefined): string[] {
  const { verdict, cured } = result;
  const reasons: string[] = [];

  const mainReason = reasonIn(result, verdict);
  if (mainReason !== undefined) reasons.push(cured === undefined ? mainReason : `without the fix, ${mainReason}`);

  const reasonWithFix = cured && reasonIn(cured, verdict);
  if (reasonWithFix !== undefined) reasons.push(`with the fix, ${reasonWithFix}`);

  if (changed?.givenUp) reasons.push(`the run with the changed settings was ${abortedText(changed)}`);
  return reasons;
}

/** Undefined if this run does not contribute to the verdict. */
function reasonIn(result: RunResult, verdict: VerdictKind): string | undefined {
  if (result.givenUp !== undefined) return `the run was ${abortedText(result)}`;

  const names = result.expectations.filter((expectation) => expectation.verdict === verdict).map(({ name }) => name);
  if (names.length === 0) return undefined;
  const outcome = verdict === "fail" ? "did not hold" : "could not be decided";
  return `${names.length} of ${countOf(result.expectations.length, "expectation")} ${outcome} (${names.join(", ")})`;
}

function expectedProblems({ expectations }: RunResult): ExpectationResult[] {
  return expectations.filter(({ harm }) => harm === true);
}

function namesWithWarning({ expectations }: RunResult): string[] {
  return expectations.filter(({ warning }) => warning !== undefined).map(({ name }) => name);
}

/** Paints a text in the colour of a run's verdict. */
export function paintVerdict(result: RunResult, paint: Paint, text: string): string {
  const isQualifiedPass = result.verdict === "pass" && hasCaveat(result);
  const colour = isQualifiedPass ? "yellow" : COLOURS[result.verdict];
  return paint[colour](text);
}

function hasCaveat(result: RunResult): boolean {
  return (
    expectedProblems(result).length > 0 ||
    result.incident !== undefined ||
    result.interrupted === true ||
    reservationOf(summaryOfFacts(result).remarks) !== undefined ||
    namesWithWarning(result).length > 0
  );
}

/** One entry per expectation, wrapped to the terminal, followed by the guarantees that were skipped. */
export function expectationLines(
  { expectations, notAsked = [] }: Pick<RunResult, "expectations" | "notAsked">,
  { paint, columns }: Style,
): string[] {
  const checkedRows = expectations.map((expectation) => {
    const { name, detail, missedWrite } = expectation;
    return [`${marksOf(expectation, paint)} ${name}`, missedWrite === undefined ? detail : `${detail} ${missedWrite}`];
  });
  const skippedRows = notAsked.map(({ name, reason }) => [paint.dim(`  – ${name}`), `Skipped: ${reason}`]);
  return fitRows([...checkedRows, ...skippedRows], columns);
}

/** `✓`, `✗` or `?` after a two-column gutter, which has `!` for a problem that was expected and occurred. */
export function marksOf({ verdict, harm }: ExpectationResult, paint: Paint, label = ""): string {
  if (harm === true) return paint.yellow(`! ${label}${MARKS[verdict]}`);
  return `  ${label}${paint[COLOURS[verdict]](MARKS[verdict])}`;
}

/**
 * For a pass with problems that no expectation covers: which keys to add to `expect`. A result of services, which has no
 * facts, says that in its verdict sentence.
 */
export function keysLines(result: RunResult, { paint, columns }: Style): string[] {
  const problems = remarksOf(result).filter(({ severity }) => severity === "harm");
  const advice = keysText(problems.map(({ subject, text }) => ({ name: subject, text })));
  if (advice === undefined || result.facts === undefined || result.verdict !== "pass") return [];
  return paragraph(advice, columns, "  ").split("\n").map(paint.dim);
}
